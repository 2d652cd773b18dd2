/* An API behind a Gateway of the Gateway API: its HTTPRoute, and what the Gateway reports. */
#ifndef API_SVC_EXPOSE_HTTPROUTE_H
#define API_SVC_EXPOSE_HTTPROUTE_H

#include <stddef.h>

#include "api-svc/expose/route.h"
#include "lib/api/object.h"
#include "lib/plan/check.h"

struct needs;

/* The host of an HTTPRoute without hostnames. */
#define HTTPROUTE_ANY_HOST "*"

/* An HTTPRoute can refer to a Service's port only by number. This annotation on the route records
 * the port's name, which shows whether the route calls http or https. */
#define ANNOTATION_PORT "apim.wso2.com/port"

bool httproute_is_wanted(const struct inputs *in);

/* See route_kinds.h. */
bool httproute_calls_http(const struct inputs *in);
const char *httproute_common_host(const struct inputs *in);
const char *httproute_port(const struct json *object);

/* Returns whether the API's existing HTTPRoute calls the https port. */
bool httproute_live_calls_https(const struct inputs *in);

struct route httproute_make(const struct inputs *in, const char *const *paths, size_t n);
struct route httproute_read(struct arena *a, const struct json *object);

/* Reads the Gateway without recording it as a dependency. The Gateway's status changes with every
 * added route, so each new API would otherwise trigger a reconcile of all the others. */
void httproute_need(const struct inputs *in, struct needs *n);

/* Returns the Gateway's class, or NULL if the Gateway was not read or does not exist. */
const char *httproute_gateway_class(const struct inputs *in);

/* Returns the route's first host, or else the listener's host, or else the Gateway's address. */
const char *httproute_endpoint(const struct inputs *in, const struct route *r);

/* Returns a URL such as "https://api.example.com", with the listener's protocol and port. */
const char *httproute_origin(const struct inputs *in, const struct route *r);

/* Checks the condition Exposed for a route that the operator allows. `policy` is the result for its
 * BackendTLSPolicy. */
struct check httproute_check(const struct inputs *in, const struct route *r, struct check policy);

/* Returns CHECK_NONE if a controller has accepted the HTTPRoute or BackendTLSPolicy, and otherwise
 * a failure. */
struct check httproute_status_check(
	const struct inputs *in, struct ref ref, const struct json *live, const char *remedy);

#endif
