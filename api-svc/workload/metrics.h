/* The metrics of a gateway's pods. Only a pod knows whether it can fetch an issuer's keys and
 * whether it has found the other replicas. */
#ifndef API_SVC_WORKLOAD_METRICS_H
#define API_SVC_WORKLOAD_METRICS_H

#include <stdbool.h>

#include "lib/base/vec.h"

struct arena;
struct err;
struct needs;
struct world;

void metrics_need(const struct world *w, struct needs *n);

/* const struct json *: the ready pods of a list that are not being deleted. */
struct vec pods_ready(const struct world *w, const char *selector);

/* Those of the gateway. Empty without metrics_need. */
struct vec metrics_pods(const struct world *w);

/* Some of them became ready less than a minute ago. */
bool metrics_have_new_pods(const struct world *w);

char *address_url(struct arena *a, const char *ip, int port, const char *path);
char *metrics_port_url(struct arena *a, const char *ip, const char *path);

/* const char *: the URLs to read: those of the new pods, else that of one ready pod. */
struct vec metrics_urls(const struct world *w);

/* The effect (scrape.c): w->observed becomes {"metrics": [text of each pod]}. It stops at the first
 * pod that does not respond, and adds "error". It also adds the "reports" of reports.h, and the
 * "document" of follow/follow.h. */
bool metrics_scrape(struct world *w, struct err *err);

#endif
