/* An API behind a VirtualService of Istio. route_kinds.h describes the functions. */
#ifndef API_SVC_EXPOSE_VIRTUAL_SERVICE_H
#define API_SVC_EXPOSE_VIRTUAL_SERVICE_H

#include "api-svc/expose/route.h"
#include "lib/plan/check.h"

struct needs;

bool virtual_service_is_wanted(const struct inputs *in);
bool virtual_service_calls_http(const struct inputs *in);
bool virtual_service_ends_tls(const struct inputs *in);
const char *virtual_service_common_host(const struct inputs *in);
struct route virtual_service_make(const struct inputs *in, const char *const *paths, size_t n);
const char *virtual_service_port(const struct json *object);
void virtual_service_need(const struct inputs *in, struct needs *n);
struct check virtual_service_refs_check(const struct inputs *in, const struct route *r);
struct check virtual_service_check(const struct inputs *in, const struct route *r);

#endif
