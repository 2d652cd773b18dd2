#include "gateway/nginx/revision/members.h"

#include "gateway/core/http/members.h"

/* The paths of named members. Only the event loop uses them. */
static struct {
	struct arena *arena; /* NULL if there are no such members */
	struct member_table *table;
} routes;

struct apim_member *apim_member_new(const char *name)
{
	struct arena *a = arena_new();
	struct apim_member *member = arena_alloc(a, sizeof(*member));

	member->arena = a;
	member->name = arena_dup(a, name);
	member->log_suffix = name ? arena_printf(a, ", member: %s", name) : "";
	member->n_holds = 1;
	return member;
}

void apim_member_release(void *member)
{
	struct apim_member *m = member;

	if (--m->n_holds == 0)
		arena_free(m->arena);
}

void member_routes_clear(void)
{
	arena_free(routes.arena);
	routes.arena = NULL;
}

void member_routes_add(struct apim_member *member, const char *base_paths)
{
	struct span lines = span_of(base_paths);

	if (!member->name)
		return;
	if (!routes.arena) {
		routes.arena = arena_new();
		routes.table = member_table_new(routes.arena);
	}
	if (member->current) {
		member_table_add(routes.arena, routes.table, member->current->contract, member);
		return;
	}
	for (struct span path; span_next(&lines, '\n', &path);)
		if (path.n > 0 && path.at[0] == '/')
			member_table_add_path(routes.arena, routes.table, path, member);
}

/* A request that nginx refuses before its phases has no location yet, and counts as an API's. */
static bool request_is_for_api(const ngx_http_request_t *r)
{
	const struct apim_location *location = apim_location_of(r);

	return !location->port80 && (location->gateway || r->phase_handler == 0);
}

struct apim *member_routes_select(
	const ngx_http_request_t *r, struct arena *a, bool *ret_is_unavailable)
{
	if (routes.arena && request_is_for_api(r)) {
		const struct span target = span_of_ngx(&r->unparsed_uri);
		const struct apim_member *member = member_table_find(a, routes.table, target);

		if (member && member->current)
			return member->current;
		*ret_is_unavailable = member != NULL;
	}
	return apim_root_of(r)->member->current;
}
