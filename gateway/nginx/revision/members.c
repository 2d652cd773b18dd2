#include "gateway/nginx/revision/members.h"

/* The hosts and paths of named members. Only the event loop uses them. */
static struct {
	struct arena *arena; /* NULL in a dedicated pod */
	struct host_table *table;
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

void member_routes_begin(const struct apim *root)
{
	member_routes_clear();
	if (!apim_is_shared(root))
		return;
	routes.arena = arena_new();
	routes.table = host_table_new(routes.arena, &root->hosts, root->ns);
}

void member_routes_add(struct apim_member *member, const char *base_paths)
{
	if (member->name && routes.arena)
		host_table_add(routes.table, member->name,
			member->current ? member->current->contract : NULL, base_paths, member);
}

/* A request that nginx refuses before its phases has no location yet, and counts as an API's. */
static bool request_is_for_api(const ngx_http_request_t *r)
{
	const struct apim_location *location = apim_location_of(r);

	return !location->port80 && (location->gateway || r->phase_handler == 0);
}

struct apim *member_routes_select(const ngx_http_request_t *r, struct span host, struct arena *a,
	struct host_selection *ret, bool *ret_has_problem_errors)
{
	const struct apim *root = apim_root_of(r);

	if (!routes.arena || !request_is_for_api(r))
		return root->member->current;
	const struct host_request request = { .host = host,
		.target_host = r->host_end ? span_of_ngx(&r->headers_in.server) : span_of(""),
		.target = span_of_ngx(&r->unparsed_uri) };

	*ret = host_table_select(a, routes.table, &request);
	const struct apim_member *member = ret->member;

	if (member && member->current)
		return member->current;
	*ret_has_problem_errors = root->hosts.n > 0;
	return root->member->current;
}

const struct apim_member *member_routes_find(struct arena *a, struct span host, struct span path)
{
	const struct host_request request = { .host = host, .target = path };

	return routes.arena ? host_table_select(a, routes.table, &request).member : NULL;
}
