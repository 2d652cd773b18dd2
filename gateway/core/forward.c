#include "gateway/core/forward.h"

#include "gateway/core/auth/place.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

void verdict_set_forward(struct arena *a, const struct contract *c, const struct route *route,
	struct span query, struct verdict *v)
{
	/* A guest's credentials, such as a cookie from another origin, have not been verified. */
	const bool is_guest = v->operation->identifies_callers && !v->has_caller;

	v->strip_auth =
		is_guest || (c->remove_auth_header && operation_checks_credentials(v->operation));
	v->forward = route_forward(
		a, route, v->strip_auth ? place_strip(a, c, v, KEY_IN_QUERY, query) : query);
	v->is_base_path = route->is_base_path;
}

/* Joins two parts of a target. printf would add a twentieth to the instructions of a call. */
static struct span target_join(struct arena *a, const char *path, struct span rest)
{
	const size_t n = strlen(path);
	char *target = arena_alloc(a, n + rest.n + 1);

	memcpy(mempcpy(target, path, n), rest.at, rest.n);
	return (struct span){ target, n + rest.n };
}

struct span verdict_backend_target(
	struct arena *a, const struct verdict *v, const struct contract_target *t)
{
	struct span rest;

	if (v->operation && v->operation->backend_path) {
		rest = backend_path_apply(a, v->operation->backend_path, v->forward);
		/* An empty path stands for the backend's URL as it is written. */
		const bool needs_slash =
			span_before(rest, '?').n == 0 && (!*t->path || str_ends(t->url, "/"));

		return target_join(a, t->path, needs_slash ? target_join(a, "/", rest) : rest);
	}
	if (!*t->path)
		return v->forward;
	/* A request for the bare base path is forwarded as "/". Drop that slash, unless the
	 * backend's URL ends with one. */
	rest = span_from(v->forward, v->is_base_path && !str_ends(t->url, "/"));
	return target_join(a, t->path, rest);
}

/* Returns whether the backend gets the caller's path, except for a last slash. */
static bool path_is_unchanged(const struct verdict *v, const struct contract_target *t)
{
	const struct backend_path *p = v->operation->backend_path;

	return str_eq(v->api->base_path, t->path) && (!p || str_eq(p->template, v->path->template));
}

bool verdict_preserves_host(
	const struct verdict *v, const struct contract_target *t, bool is_service)
{
	if (!v->operation)
		return false;
	if (v->operation->traffic->preserve_host != TOGGLE_UNSET)
		return v->operation->traffic->preserve_host == TOGGLE_ON;
	return verdict_is_for_application(v) && (t->is_local || is_service) && !t->tls &&
	       !t->routes_by_host && path_is_unchanged(v, t);
}
