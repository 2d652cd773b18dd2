/* An API behind a Gateway of the Gateway API: its HTTPRoute, and what the Gateway reports. */
#ifndef API_SVC_EXPOSE_HTTPROUTE_H
#define API_SVC_EXPOSE_HTTPROUTE_H

#include <stdbool.h>
#include <stddef.h>

#include "api-svc/expose/route.h"
#include "lib/api/object.h"
#include "lib/plan/check.h"

struct needs;

/* The host of an HTTPRoute without hostnames. */
#define HTTPROUTE_ANY_HOST "*"

/* On an HTTPRoute: the name of the port that it calls by number. */
#define ANNOTATION_PORT "apim.wso2.com/port"

bool httproute_is_wanted(const struct inputs *in);

/* See route_kinds.h. */
bool httproute_calls_http(const struct inputs *in);
const char *httproute_common_host(const struct inputs *in);
const char *httproute_port(const struct json *object);

/* The API's existing HTTPRoute calls the https port. */
bool httproute_live_calls_https(const struct inputs *in);

struct route httproute_make(const struct inputs *in, const char *const *paths, size_t n);
struct route httproute_read(struct arena *a, const struct json *object);

/* The Gateway is no dependency: its status counts its routes, so each new API would reconcile all
 * others. */
void httproute_need(const struct inputs *in, struct needs *n);

/* NULL unless the Gateway was needed and exists. */
const char *httproute_gateway_class(const struct inputs *in);

/* The route's first host; without one, the listener's host or the Gateway's address. */
const char *httproute_endpoint(const struct inputs *in, const struct route *r);

/* "https://api.example.com", with the listener's protocol and port. */
const char *httproute_origin(const struct inputs *in, const struct route *r);

/* Condition Exposed of a route that the operator does not refuse. policy: the result of its
 * BackendTLSPolicy. */
struct check httproute_check(const struct inputs *in, const struct route *r, struct check policy);

/* No result if a controller has accepted the HTTPRoute or BackendTLSPolicy. */
struct check httproute_status_check(
	const struct inputs *in, struct ref ref, const struct json *live, const char *remedy);

#endif
