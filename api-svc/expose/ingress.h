/* An API behind an Ingress. route_kinds.h describes the functions. */
#ifndef API_SVC_EXPOSE_INGRESS_H
#define API_SVC_EXPOSE_INGRESS_H

#include "api-svc/expose/route.h"
#include "lib/plan/check.h"

struct needs;

bool ingress_is_wanted(const struct inputs *in);
bool ingress_calls_http(const struct inputs *in);

/* Returns whether the API has an Ingress whose backend is the gateway's https port. */
bool ingress_calls_https(const struct inputs *in);

/* Returns whether the configured ingress controller may derive its health check from the readiness
 * probe, as those of GKE and Azure do. Such a probe must use a port that serves calls. */
bool ingress_may_copy_probe(const struct inputs *in);

bool ingress_ends_tls(const struct inputs *in);
const char *ingress_common_host(const struct inputs *in);
const char *ingress_host(const struct inputs *in);
struct route ingress_make(const struct inputs *in, const char *const *paths, size_t n);
const char *ingress_port(const struct json *object);
void ingress_need(const struct inputs *in, struct needs *n);
struct check ingress_refs_check(const struct inputs *in, const struct route *r);
struct check ingress_check(const struct inputs *in, const struct route *r);

#endif
