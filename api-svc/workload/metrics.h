/* Scrapes the metrics of a gateway's pods. api-svc learns from them whether a pod can fetch the
 * keys of JWT issuers, and whether it has found the other replicas. */
#ifndef API_SVC_WORKLOAD_METRICS_H
#define API_SVC_WORKLOAD_METRICS_H

#include "lib/base/vec.h"

struct arena;
struct err;
struct json;
struct needs;
struct world;

void metrics_need(const struct world *w, struct needs *n);

/* Returns the selector's ready pods (const struct json *) that are not being deleted. */
struct vec pods_ready(const struct world *w, const char *selector);

/* Returns the gateway's ready pods. The list is empty unless metrics_need was called. */
struct vec metrics_pods(const struct world *w);

/* Returns whether one of those pods became ready less than a minute ago. */
bool metrics_have_new_pods(const struct world *w);

char *address_url(struct arena *a, const char *ip, int port, const char *path);

/* Returns a URL on the pod's metrics port. A shared pod is asked to leave out other members. */
char *metrics_port_url(const struct world *w, const struct json *pod, const char *path);

/* Returns the URLs (const char *) of all new pods, or else that of one ready pod. */
struct vec metrics_urls(const struct world *w);

/* Does the service's I/O (scrape.c), and sets w->observed to {"metrics": [text of each pod]}. It
 * stops at the first pod that does not respond, and adds "error". It also adds the "reports" of
 * reports.h, and the "document" of follow/follow.h. */
bool metrics_scrape(struct world *w, struct err *err);

#endif
