/* Condition KeysAvailable. Only a gateway knows whether it can fetch the keys of an issuer: it has
 * its own network policies and trusted certificates. So api-svc reads the metrics of one pod. */
#ifndef API_SVC_ISSUERS_H
#define API_SVC_ISSUERS_H

#include <stdbool.h>

struct err;
struct inputs;
struct needs;
struct plan;
struct world;

void issuers_need(const struct inputs *in, struct needs *n);

/* The metrics URL of a ready pod. Returns NULL if no pod is ready or no issuer has a jwksURL. */
const char *issuers_metrics_url(const struct world *w);

/* The effect (scrape.c): w->observed becomes {"metrics":…} or {"error":…}. */
bool issuers_scrape(struct world *w, struct err *err);

void issuers_judge(struct plan *p, const struct inputs *in);

#endif
