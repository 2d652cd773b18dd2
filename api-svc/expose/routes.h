/* The objects that bring requests from outside to a gateway: Ingress, Routes, VirtualService,
 * HTTPRoute. These functions cover all kinds of route_kinds.h. */
#ifndef API_SVC_EXPOSE_ROUTES_H
#define API_SVC_EXPOSE_ROUTES_H

#include <stddef.h>
#include <stdint.h>

#include "api-svc/expose/route.h"
#include "lib/api/object.h"
#include "lib/base/vec.h"
#include "lib/conf/conf.h"

struct arena;
struct inputs;
struct json;

/* The configuration or the API asks for such objects, whatever its documents say. */
bool routes_are_wanted(const struct inputs *in);

/* The gateway has a port without TLS. With httpsOnly it has one only inside the cluster, for a
 * proxy that is configured to call it. */
bool routes_allow_http(const struct inputs *in);

/* Returns the same for shared pods, whose ports depend only on the operator's mode. */
bool routes_mode_allows_http(const struct inputs *in, enum operator_mode mode);

/* Key trustedProxies, or the default of the operator's mode. */
int64_t routes_trusted_proxies(const struct conf *c, enum operator_mode mode);

/* For the path of MCP metadata, the endpoint that it describes. Any other path stays. */
const char *routes_resource_path(const char *path);

/* Adds struct route *; none as long as a base path is not known. */
void routes_wanted(const struct inputs *in, struct vec *ret);

/* The route with one more base path. An OpenShift Route has only one, and stays as it is. */
struct route routes_extend(const struct inputs *in, const struct route *r, const char *path);

/* Host and paths of an existing object. */
struct route routes_read(struct arena *a, const struct json *object);

/* Returns a struct route * for each host of the object. */
struct vec routes_by_host(struct arena *a, const struct route *r);

/* The API has an HTTPRoute or is to get one. Its objects then change in this order, so that no call
 * fails: pods that serve both the old and the new object, the new object, and only after its
 * acceptance the old object's deletion. */
bool routes_are_handed_over(const struct inputs *in);

/* "https" or "http": the port of the Service that an object calls. */
const char *routes_port(const struct json *object);

/* During a handover, an existing object of that kind calls the port. KIND_NONE: of any kind. */
bool routes_live_call(const struct inputs *in, enum kind kind, const char *port);

/* Adds a text (const char *) for each way in which callers reach the route, such as "Ingress for
 * shop.example". Two routes with the same text serve the same callers. */
void routes_list_hosts(struct arena *a, const struct route *r, struct vec *ret);

/* Returns whether a member with these texts and spec.hosts is as public as the route `other` of
 * another member would make it. If it is served at that route's host, it needs the same text.
 * Otherwise it needs a route of the same proxy, which may pass on any Host that a caller sends. */
bool routes_cover(
	struct arena *a, const struct vec *texts, const struct vec *hosts, const char *other);

/* Returns these texts for all wanted routes. */
struct vec routes_wanted_hosts(const struct inputs *in);

#endif
