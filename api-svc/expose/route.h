/* A route is an object that exposes an API outside the cluster: an Ingress, OpenShift Route,
 * VirtualService or HTTPRoute. This file has the helpers that all four kinds share. */
#ifndef API_SVC_EXPOSE_ROUTE_H
#define API_SVC_EXPOSE_ROUTE_H

#include <stddef.h>

#include "lib/api/object.h"

struct arena;
struct inputs;
struct json;

struct route {
	enum kind kind;
	const char *name;
	const char *host; /* an HTTPRoute may have more: see routes_by_host */
	/* Base paths, with "/" for the root; a single "" means the whole host. */
	const char *const *paths;
	size_t n_paths;
	const struct json *body; /* the manifest */
};

/* The paths of a route that passes TLS through. */
extern const char *const route_all_paths[1];

/* Percent-encodes a base path for a URL. */
char *route_url_path(struct arena *a, const char *base_path);

/* Parses "namespace/name", or "name" for a Gateway in the API's namespace. */
struct ref route_gateway_ref(const struct inputs *in, enum kind kind, const char *text);

/* Reads the host and paths of an existing Ingress, Route or VirtualService. */
struct route route_read(struct arena *a, const struct json *object);

/* Returns the child_state of the route's live object. */
const char *route_state(const struct inputs *in, const struct route *r);

#endif
