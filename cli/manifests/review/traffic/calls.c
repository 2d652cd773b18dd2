#include "cli/manifests/review/traffic/calls.h"

#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/encoded_slash.h"
#include "gateway/core/method_override.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"

/* A path of an API, for which calls are made up. */
struct probe {
	struct arena *a;
	const struct route_table *table;
	const struct contract_api *api;
	const struct contract_path *path;
};

/* Returns a request target for the path, with `value` for each parameter. */
static struct span target_make(const struct probe *p, const char *value)
{
	const char *template = arena_printf(p->a, "%s%s", p->api->base_path, p->path->template);
	struct str s;

	str_init(&s, p->a, (3 + strlen(value)) * strlen(template) + 1);
	for (struct span left = span_of(template); left.n > 0;) {
		const struct span literal = span_before(left, '{');

		percent_encode(&s, literal, PERCENT_UNRESERVED "/");
		str_add(&s, literal.n < left.n ? value : "");
		left = span_from(left, span_before(left, '}').n + 1);
	}
	return span_of(s.ptr);
}

/* Routes a call of the path. Returns false if no operation takes it. */
static bool call_make(
	const struct probe *p, enum method method, const char *value, struct routed_call *ret)
{
	struct target *target = arena_alloc(p->a, sizeof(*target));
	struct route *route = arena_alloc(p->a, sizeof(*route));
	const char *why;

	if (!target_read(p->a, target_make(p, value), target, &why))
		return false;
	route_find(p->table, target, route);
	route_fall_through(p->table, target, method, route);
	*ret = (struct routed_call){ p->a, p->table, target, route, NULL };
	for (size_t i = 0; route->path && i < route->path->n_operations; i++)
		if (route->path->operations[i].method == method)
			ret->operation = &route->path->operations[i];
	return ret->operation != NULL;
}

static void slashes_review(struct review *r, const struct probe *p)
{
	struct routed_call call;

	for (size_t i = 0; p->api->has_slashes_by_default && i < p->path->n_operations; i++)
		if (call_make(p, p->path->operations[i].method, "a%2Fb", &call) &&
			encoded_slash_leaves_routes(&call))
			review_possible_change(r,
				"route %.200s: a parameter with %%2F will get 400 unless a route also takes the decoded path; "
				"set encodedSlashes: true if its values contain slashes, and the backend does not split paths there",
				p->path->template);
}

static void overrides_review(struct review *r, const struct probe *p)
{
	struct routed_call call;

	if (call_make(p, METHOD_POST, "a", &call) && !call.operation->fixed_response &&
		method_overrides_in_body(&call) != 0)
		review_possible_change(r,
			"POST %.200s: will get 400 if the field _method of its body names a method with other guards; "
			"make such clients send the real method",
			p->path->template);
}

static bool path_forwards_other_methods(const struct contract_path *path)
{
	return path->other && !path->other->fixed_response && !path->other->is_refused;
}

/* Reports an API only once, because most of its routes usually have no methods. */
static void other_methods_review(struct review *r, const struct contract *c)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; i < api->n_paths; i++)
			if (path_forwards_other_methods(&api->paths[i])) {
				review_possible_change(r,
					"routes without methods, such as %.200s, will forward methods like those of WebDAV, which got 405; "
					"if a backend must not get them, give its routes methods: [GET, POST, PUT, PATCH, DELETE, OPTIONS]",
					api->paths[i].template);
				return;
			}
}

void calls_review(struct review *r, const struct contract *compiled)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text = toolkit_contract_text(a, compiled);
	const struct contract *c = contract_load(a, text, strlen(text), &(struct err){ 0 });

	if (!c)
		return;
	const struct route_table *table = route_table_new(a, c);

	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; i < api->n_paths; i++) {
			const struct probe p = { a, table, api, &api->paths[i] };

			slashes_review(r, &p);
			overrides_review(r, &p);
		}
	other_methods_review(r, c);
}
