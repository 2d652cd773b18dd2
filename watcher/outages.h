/* Finds the objects that an alert should name. It does no I/O. */
#ifndef WATCHER_OUTAGES_H
#define WATCHER_OUTAGES_H

struct index;
struct json;
struct node;
struct str;

/* Records whether the object is a gateway or the portal without an available pod. */
void outages_read_deployment(struct node *n, const struct json *deployment);

/* Appends the metrics of outages in Prometheus' text format. Only affected objects have a series,
 * so a healthy installation has the same few series at any size. */
void outages_export(const struct index *ix, struct str *text);

#endif
