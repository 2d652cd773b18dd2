/* A table of the functions for each kind of object that can expose an API: Ingress, Route,
 * VirtualService and HTTPRoute. */
#ifndef API_SVC_EXPOSE_ROUTE_KINDS_H
#define API_SVC_EXPOSE_ROUTE_KINDS_H

#include "api-svc/expose/route.h"
#include "lib/conf/conf.h"
#include "lib/plan/check.h"

struct needs;

struct route_kind {
	enum kind kind;
	enum operator_mode mode; /* in which every API gets such a route */
	bool has_one_path;	 /* each base path is an object of its own */

	/* These functions read the configuration. */
	bool (*is_wanted)(const struct inputs *in);
	bool (*calls_http)(const struct inputs *in); /* rather than the gateway's https port */
	bool (*ends_tls)(const struct inputs *in);
	const char *(*common_host)(const struct inputs *in); /* the host that all APIs share */
	/* Returns whether one object may have both base paths. If it is NULL, all may. */
	bool (*paths_share_object)(const struct inputs *in, const char *x, const char *y);
	struct route (*make)(const struct inputs *in, const char *const *paths, size_t n);

	/* These functions read an existing object. */
	struct route (*read)(struct arena *a, const struct json *object);
	const char *(*port)(const struct json *object); /* of the Service: "https" or "http" */

	/* These functions check the condition Exposed. `check` runs only if served_check and
	 * refs_check return CHECK_NONE. */
	struct check (*served_check)(const struct inputs *in, const struct route *r);
	void (*need)(const struct inputs *in, struct needs *n); /* may be NULL */
	struct check (*refs_check)(
		const struct inputs *in, const struct route *r); /* may be NULL */
	struct check (*check)(const struct inputs *in, const struct route *r);
	const char *(*endpoint)(
		const struct inputs *in, const struct route *r); /* if NULL, the host is used */
};

/* The table ends with a row of KIND_NONE. */
extern const struct route_kind route_kinds[];

/* Returns the row of a kind, or NULL if it is not a kind of route. */
const struct route_kind *route_kind_find(enum kind kind);

/* Returns whether the cluster serves the route's kind, which is known once the object has been
 * read. */
bool route_kind_is_served(const struct inputs *in, const struct route *r);

#endif
