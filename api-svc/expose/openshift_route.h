/* An API behind Routes of OpenShift. route_kinds.h describes the functions. */
#ifndef API_SVC_EXPOSE_OPENSHIFT_ROUTE_H
#define API_SVC_EXPOSE_OPENSHIFT_ROUTE_H

#include "api-svc/expose/route.h"
#include "lib/plan/check.h"

bool openshift_route_is_wanted(const struct inputs *in);
bool openshift_route_calls_http(const struct inputs *in);
bool openshift_route_ends_tls(const struct inputs *in);
const char *openshift_route_common_host(const struct inputs *in);
struct route openshift_route_make(const struct inputs *in, const char *const *paths, size_t n);
const char *openshift_route_port(const struct json *object);
struct check openshift_route_check(const struct inputs *in, const struct route *r);

#endif
