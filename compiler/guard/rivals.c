/* An operation is moved if it has a backendPath, or if its own backends have another prefix than
 * the API's. Only pairs with a moved operation are compared, because the gateway's own routing
 * keeps the others apart. */
#include "compiler/guard/rivals.h"

#include "compiler/guard/fall.h"
#include "compiler/guard/pair.h"
#include "compiler/guard/rules.h"
#include "compiler/guard/wider.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/last_slash.h"
#include "compiler/openapi/stem_index.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/backend_path.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/reading.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

enum {
	MAX_BACKEND_PATHS = 1000, /* each may overlap all operations */
};

enum move {
	MOVE_NONE,
	MOVE_BY_SETTING,  /* a backendPath, or the backends of a rule */
	MOVE_BY_DOCUMENT, /* its own endpoint in the document, which no limit counts */
};

/* An operation as its backend routes it. */
struct backend_route {
	struct model *model;
	const struct model_path *callers_path; /* NULL if is_implied */
	struct model_operation *op;	       /* NULL if an overlay has removed it */
	unsigned int methods;
	/* The methods that its path does not send here. A route's call with one of them must not
	 * get here past its guards either. It is 0 for a document that no route complements. */
	unsigned int withheld;
	struct vec keys; /* of operation_backend_keys, if the API has spec.routes */
	const char *authority;
	const char *prefix;
	struct contract_path path; /* begins with the prefix, and is in lower case */
	struct stem_path outline;  /* of that path */
	enum move move;
	bool is_implied; /* see closed_routes_add */
};

struct search {
	struct arena *a;
	const struct toolkit_settings *settings;
	struct vec all; /* struct backend_route * */
	struct stem_index all_by_path;
	struct stem_index moved_by_path;
	struct map stems; /* see stems_of */
	size_t n_overlaps;
};

/* ---- the backend's routes ---- */

/* Takes the authority and prefix from the first URL, because all URLs of an endpoint serve the same
 * routes. A TargetEndpoint that is not resolved yet is known only by its name. */
static void route_locate(struct arena *a, const struct model_endpoint *e, struct backend_route *r)
{
	const struct model_target *first = e ? e->targets.at[0] : NULL;
	struct contract_target target;
	struct err ignored;

	r->prefix = "";
	r->authority = first ? first->name : NULL;
	if (!first || !first->url || !contract_target_parse(a, first->url, &target, &ignored))
		return;
	const char *prefix = model_path_decode(a, target.path);

	r->authority = str_lower(a, target.authority);
	if (prefix && !strchr(prefix, '*') && contract_base_path_ok(prefix, &ignored))
		r->prefix = prefix;
}

static unsigned int methods_withheld(
	const struct model *m, const struct model_path *p, const struct model_operation *op)
{
	unsigned int methods = 0;

	for (unsigned int method = METHOD_GET; method < api_methods_end(&m->contract);
		method <<= 1) {
		const struct model_operation *other =
			model_path_find_operation(p, (enum method)method);

		if (method != METHOD_HEAD &&
			(!other || !str_eq(backend_template(other), backend_template(op)) ||
				!operations_share_backend(m, op, other)))
			methods |= method;
	}
	return methods;
}

/* Returns the template below the prefix of a backend's URL, in lower case. */
static const char *template_join(struct arena *a, const char *prefix, const char *template)
{
	return str_lower(a,
		arena_printf(a, "%s%s", prefix, *prefix && str_eq(template, "/") ? "" : template));
}

static struct backend_route *route_add(
	struct search *s, struct model *m, const struct model_path *p, struct model_operation *op)
{
	const struct backend_path *moved = op ? op->contract.backend_path : NULL;
	const char *template = moved ? moved->template : p->template;
	struct backend_route *r = arena_alloc(s->a, sizeof(*r));

	r->model = m;
	r->callers_path = p;
	r->op = op;
	r->methods = op ? op->method : p->removed;
	if (r->methods & METHOD_GET)
		r->methods |= METHOD_HEAD;
	if (op && op->is_carved && !op->is_hidden)
		r->withheld = 0; /* the other methods of its path stay with the route */
	else if (op && (op->route || m->contract.has_partial_document))
		r->withheld = methods_withheld(m, p, op);
	else if (m->contract.has_partial_document)
		r->withheld = methods_withheld(m, p, operation_removed(m, METHOD_GET, p->template));
	if (m->routes.n > 0)
		r->keys = operation_backend_keys(
			m, op ? op : &(struct model_operation){ .production = m->production });
	route_locate(s->a, op && op->production ? op->production : m->production, r);
	r->path.template = template_join(s->a, r->prefix, template);
	if (p->spanning && !moved)
		r->path.spanning =
			p->spanning + contract_template_segment(r->prefix, strchr(r->prefix, '\0'));
	r->outline = (struct stem_path){
		.stems = stems_of(s->a, &s->stems, r->path.template),
		.takes_several = r->path.spanning || str_ends(template, "/*"),
		.may_shift = p->matrix || m->contract.allows_encoded_slashes ||
			     m->contract.allows_encoded_semicolons,
	};
	stem_index_add(s->a, &s->all_by_path, &r->outline, r);
	vec_add(s->a, &s->all, r);
	return r;
}

static void routes_add(struct search *s, struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		vec_foreach (struct model_operation *, op, &p->operations)
			if (!operation_adds_slash(m, op))
				route_add(s, m, p, op);
		vec_foreach (struct model_operation *, op, &p->hidden_operations)
			route_add(s, m, p, op);
		if (p->removed)
			route_add(s, m, p, NULL);
	}
}

static bool route_has_backend_path(const struct backend_route *r)
{
	return r->op && r->op->contract.backend_path;
}

/* `mixed` has the authorities that are called with several prefixes. Many documents give each
 * operation an endpoint, and this spares them the comparison of all pairs. */
static enum move route_move(struct arena *a, const struct backend_route *r, const struct map *mixed)
{
	struct backend_route root;

	if (route_has_backend_path(r))
		return MOVE_BY_SETTING;
	if (!r->op || !r->op->production || r->op->production == r->model->production)
		return MOVE_NONE;
	route_locate(a, r->model->production, &root);
	if (guard_find_rule(r->op, "backends", NULL))
		return str_eq(root.prefix, r->prefix) ? MOVE_NONE : MOVE_BY_SETTING;
	if (str_eq(root.prefix, r->prefix) && str_eq(root.authority, r->authority))
		return MOVE_NONE;
	return map_get(mixed, span_of(r->authority)) ? MOVE_BY_DOCUMENT : MOVE_NONE;
}

/* Fills s->moved_by_path, and returns how many of these routes a setting has moved. */
static size_t routes_mark_moved(struct search *s)
{
	struct map last = { 0 }, mixed = { 0 }; /* struct backend_route *, by authority */
	size_t n_by_setting = 0;

	vec_foreach (struct backend_route *, r, &s->all) {
		const struct backend_route *earlier = map_get(&last, span_of(r->authority));

		if (earlier && !str_eq(earlier->prefix, r->prefix))
			map_set(s->a, &mixed, span_of(r->authority), r);
		map_set(s->a, &last, span_of(r->authority), r);
	}
	vec_foreach (struct backend_route *, r, &s->all) {
		r->move = route_move(s->a, r, &mixed);
		n_by_setting += r->move == MOVE_BY_SETTING;
		if (r->move != MOVE_NONE)
			stem_index_add(s->a, &s->moved_by_path, &r->outline, r);
	}
	return n_by_setting;
}

/* Nobody writes a backend for a route that calls none. So this adds each such route a second time,
 * at the backend's path to which the next wider route would have sent its calls. */
static void closed_routes_add(struct search *s, struct model *m)
{
	const struct path_index index = path_index_build(s->a, m);
	const struct vec pairs = wider_pairs(m, &index);

	vec_foreach (const struct wider_pair *, pair, &pairs) {
		const struct model_operation *closed = pair->narrow, *wide = pair->wide;
		const bool is_there = closed->production == wide->production &&
				      !closed->contract.backend_path &&
				      !wide->contract.backend_path;

		if (!pair->is_next || !operation_is_closed(closed) || operation_is_closed(wide) ||
			is_there || operation_adds_slash(m, closed))
			continue;
		/* Thousands of documented paths may each share a few calls with a route. */
		if (!wide->route && !template_covers(wide->template, closed->template))
			continue;
		struct model_operation *op = arena_alloc(s->a, sizeof(*op));
		struct backend_path *path = arena_alloc(s->a, sizeof(*path));

		path->template = backend_template_below(s->a, wide, pair->common);
		*op = *closed;
		op->production = wide->production;
		op->sandbox = wide->sandbox;
		op->contract.backend_path = path;
		struct backend_route *r = route_add(s, m, &(struct model_path){ 0 }, op);

		r->callers_path = NULL;
		r->withheld = 0;
		r->is_implied = true;
		stem_index_add(s->a, &s->moved_by_path, &r->outline, r);
	}
}

/* ---- pairs ---- */

static bool pair_has_listed_route(
	const struct backend_route *own, const struct backend_route *other)
{
	return own->op->route || (other->op && other->op->route);
}

/* A hidden route without backends may be meant for any of them. */
static bool pair_shares_backend(const struct backend_route *own, const struct backend_route *other)
{
	if (pair_has_listed_route(own, other))
		return backend_keys_overlap(&own->keys, &other->keys) ||
		       (other->keys.n == 0 && (!other->op || other->op->is_hidden));
	/* A setting may name the same service by another host. */
	return str_eq(own->authority, other->authority) ||
	       (own->model == other->model &&
		       (own->move == MOVE_BY_SETTING || other->move == MOVE_BY_SETTING));
}

/* Returns whether the two can have one path at one backend, although the callers' paths differ. */
static bool pair_may_meet(const struct backend_route *own, const struct backend_route *other)
{
	return own != other && pair_shares_backend(own, other) &&
	       (route_has_backend_path(own) || route_has_backend_path(other) ||
		       !str_eq(own->prefix, other->prefix));
}

/* Returns false only if no call of `own` can reach `other`, whose path overlaps. This merely keeps
 * the contract small, because the gateway matches each call exactly. */
static bool route_may_reach(const struct backend_route *own, const struct backend_route *other)
{
	const unsigned int withheld = pair_has_listed_route(own, other) ? other->withheld : 0;

	return own->methods & (other->methods | withheld) && pair_may_meet(own, other);
}

static bool route_takes_rest(const struct backend_route *r)
{
	return r->outline.takes_several &&
	       contract_template_takes_rest(r->path.template, r->path.spanning);
}

/* Returns the shape of the part that all calls of the route begin with. It ends before a wildcard,
 * or with the first segment of a multi-segment parameter. */
static struct span route_fixed_shape(struct arena *a, const struct backend_route *r)
{
	const struct span shape = span_of(contract_template_shape(a, r->path.template));
	struct span left = shape;

	if (!r->path.spanning)
		return (struct span){ shape.at,
			shape.n - (r->outline.takes_several ? strlen("/*") : 0) };
	for (uint32_t i = 0; i < r->path.spanning; i++)
		(void)segment_cut(&left);
	return (struct span){ shape.at, shape.n - left.n };
}

/* Returns whether all calls of `own` reach `other`. The author has then chosen that path, and no
 * value is to blame. */
static bool route_always_reaches(const struct backend_route *own, const struct backend_route *other)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct target any = { .path = route_fixed_shape(a, own) };
	struct contract_path path = other->path;

	return (!own->outline.takes_several || route_takes_rest(other)) &&
	       reading_may_match(a, route_table_of_paths(a, &path, 1), &any);
}

/* Returns whether a service or a hook may treat the document's operations differently, although the
 * table of guards finds them equal. */
static bool root_decides_by_operation(const struct model *m)
{
	return m->contract.authorization || m->hooks.request;
}

/* Returns whether the gateway must refuse the calls of `own` that reach `other`. It does not if all
 * of them do. */
static bool pair_check(
	const struct search *s, const struct backend_route *own, const struct backend_route *other)
{
	if (!other->op || other->op->is_hidden)
		return !route_always_reaches(own, other);
	const struct guard_pair pair = { other->model, own->model, other->op, own->op,
		s->settings };
	/* An operation that is not moved has its declared path, and another host may be another
	 * service. */
	const bool is_certain = own->move != MOVE_NONE && str_eq(own->authority, other->authority);

	if (!route_always_reaches(own, other))
		return guard_find_weakened(&pair) || other->op->contract.is_refused ||
		       root_decides_by_operation(other->model);
	pair_judge(&pair, is_certain ? RELATION_MOVED : RELATION_MAYBE_MOVED);
	return false;
}

/* Returns whether a third path at the backend lies between the two. Only the next wider one counts,
 * as for the callers' paths. */
static bool pair_is_separated(
	const struct search *s, const struct backend_route *own, const struct backend_route *other)
{
	const char *narrow = own->path.template, *wide = other->path.template;

	vec_foreach (const struct backend_route *, r, &s->all)
		if (!r->is_implied && r->methods & own->methods &&
			template_covers(r->path.template, narrow) &&
			template_covers(wide, r->path.template) &&
			!template_covers(narrow, r->path.template) &&
			!template_covers(r->path.template, wide) &&
			backend_keys_overlap(&r->keys, &own->keys) &&
			backend_keys_overlap(&r->keys, &other->keys))
			return true;
	return false;
}

/* Refuses a route that has a documented path at the backend, and further ones. guard/routes.h
 * refuses the same for the callers' paths. */
static void omitted_paths_check(const struct backend_route *own, const struct backend_route *other)
{
	struct reader *r = &own->model->reader;

	if (!own->op->route || own->move == MOVE_NONE || operation_is_closed(own->op) ||
		operation_takes_undocumented(own->op) || (other->op && other->op->route) ||
		!template_covers(own->path.template, other->path.template) ||
		template_covers(other->path.template, own->path.template) ||
		!backend_keys_overlap(&own->keys, &other->keys))
		return;
	reader_refuse_edit(r, "InvalidRoute", place_get(r, own->op->place, "path"),
		"the gateway refuses the calls of this route",
		"leads to %.200s at the document's backend, and so would publish the paths there that the document omits; write a narrower backendPath, such as /static/*, or other backends, or add undocumented: true if you want that",
		own->path.template);
	operation_refuse(own->model, own->op);
}

static bool level_refuses(enum validation_level level, bool default_refuses)
{
	return level == VALIDATION_ENFORCE || (level == VALIDATION_COMPATIBLE && default_refuses);
}

/* Returns whether a route's call would avoid what the documented operation `strict` checks. That
 * counts only beside a partial document, whose purpose these checks are. */
static bool pair_avoids_document(const struct guard_pair *pair)
{
	const struct contract_api *api = &pair->strict_model->contract;
	const struct contract_operation *op = &pair->strict->contract;
	const struct contract_validation levels = validation_of(api, op);

	if (!api->has_partial_document || pair->strict->route || !pair->lax->route)
		return false;
	return guard_find_weakened(pair) ||
	       level_refuses(levels.requests, pair->settings->validate_requests) ||
	       level_refuses(levels.responses, pair->settings->validate_responses);
}

/* Returns whether a narrower route takes all calls with which `own` would reach `other`. */
static bool pair_is_intercepted(const struct backend_route *own, const struct backend_route *other)
{
	const char *target = other->path.template;
	const size_t n = strlen(own->prefix);

	if (route_has_backend_path(own) || strncasecmp(target, own->prefix, n) != 0 ||
		target[n] != '/')
		return false;
	return !path_gets_calls(
		own->model, &own->model->paths, own->callers_path, target + n, own->op->method);
}

/* Works like pair_check if one of the two is an entry of spec.routes. */
static bool listed_pair_check(
	const struct search *s, const struct backend_route *own, const struct backend_route *other)
{
	if (own->op->contract.fixed_response)
		return false;
	const struct model_operation *strict =
		other->op ? other->op
			  : operation_removed(own->model, own->op->method, other->path.template);
	const struct guard_pair pair = { other->model, own->model, strict, own->op, s->settings };
	const bool has_method = own->methods & other->methods;

	if (!has_method && other->callers_path &&
		route_claims_options(own->op, other->callers_path))
		return false;
	if (!route_always_reaches(own, other)) {
		if (pair_loses_access(&pair) ||
			(has_method && root_decides_by_operation(other->model)))
			return true;
		if (has_method && pair_avoids_document(&pair))
			return true;
		if (own->op->route && has_method &&
			templates_overlap(own->path.template, other->path.template) &&
			!pair_is_intercepted(own, other))
			pair_judge(&pair, RELATION_OVERLAPPING);
		return false;
	}
	if (!has_method)
		return false;
	/* Such an operation offers all that the other one does. */
	if (!operation_is_closed(strict) &&
		template_covers(own->path.template, other->path.template))
		pair_judge(&pair, RELATION_ALIAS);
	else if (!own->op->route && !other->is_implied)
		return pair_check(s, own, other);
	else if (!pair_is_separated(s, own, other))
		pair_judge(&pair, other->is_implied ? RELATION_BELOW_CLOSED : RELATION_BELOW);
	return false;
}

static bool paths_contain(const struct vec *paths, const struct contract_path *wanted)
{
	vec_foreach (const struct contract_path *, p, paths)
		if (p->spanning == wanted->spanning && str_eq(p->template, wanted->template))
			return true;
	return false;
}

/* Adds the backend's paths for the calls of operation_refuse_part, so that the gateway refuses them
 * in every spelling. */
static void refused_paths_add(struct arena *a, const struct backend_route *own, struct vec *rivals)
{
	struct map known = { 0 };

	vec_foreach (struct contract_path *, path, rivals)
		if (!path->spanning && own->op->refused_templates.n > 0)
			map_set(a, &known, span_of(path->template), path);
	vec_foreach (const char *, template, &own->op->refused_templates) {
		struct contract_path *path = arena_alloc(a, sizeof(*path));

		path->template =
			template_join(a, own->prefix, backend_template_below(a, own->op, template));
		if (!map_get(&known, span_of(path->template)))
			vec_add(a, rivals, path);
		map_set(a, &known, span_of(path->template), path);
	}
}

/* Returns whether a POST that names another method could run as `other`, past its guards. The
 * gateway itself compares the methods of the caller's path. */
static bool override_loses_access(
	const struct search *s, const struct backend_route *own, const struct backend_route *other)
{
	if (own->op->method != METHOD_POST || other->methods == METHOD_POST ||
		own->callers_path == other->callers_path || !pair_may_meet(own, other))
		return false;
	return !other->op || pair_loses_access(&(struct guard_pair){
				     other->model, own->model, other->op, own->op, s->settings });
}

/* Returns the rivals of a route, or NULL if it has none. */
static struct backend_rivals *rivals_of(struct search *s, const struct backend_route *own)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct vec others = stem_index_find(scratch,
		own->move != MOVE_NONE ? &s->all_by_path : &s->moved_by_path, &own->outline);
	struct vec found = { 0 };

	vec_foreach (struct backend_route *, other, &others) {
		omitted_paths_check(own, other);
		if (!route_may_reach(own, other))
			continue;
		const bool is_listed = pair_has_listed_route(own, other);

		/* Routes have their own limit, so only their rivals count. */
		if (is_listed &&
			(paths_contain(&found, &other->path) || !listed_pair_check(s, own, other)))
			continue;
		if (++s->n_overlaps > BACKEND_MAX_RIVALS)
			return NULL;
		if (is_listed || pair_check(s, own, other))
			vec_add(s->a, &found, &other->path);
	}
	vec_foreach (const struct backend_route *, other, &others)
		if (!own->op->contract.reaches_stricter_method &&
			override_loses_access(s, own, other) &&
			!paths_contain(&found, &other->path))
			own->op->contract.reaches_stricter_method = true;
	refused_paths_add(s->a, own, &found);
	if (found.n == 0)
		return NULL;
	struct backend_rivals *rivals = arena_alloc(s->a, sizeof(*rivals));

	rivals->prefix = own->prefix;
	rivals->paths = arena_alloc(s->a, found.n * sizeof(*rivals->paths));
	vec_foreach (const struct contract_path *, path, &found)
		rivals->paths[rivals->n_paths++] = *path;
	return rivals;
}

static bool model_may_move_operations(const struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->production != m->production)
				return true;
		vec_foreach (const struct model_operation *, op, &p->hidden_operations)
			if (op->production != m->production)
				return true;
	}
	return m->has_backend_paths;
}

void rivals_find(
	struct reader *whole, const struct vec *models, const struct toolkit_settings *settings)
{
	const struct place place = { .path = "paths at the backend" };
	struct search s = { .a = whole->a, .settings = settings };
	bool is_needed = false;

	vec_foreach (const struct model *, m, models)
		is_needed |= model_may_move_operations(m) || m->n_refused > 0;
	if (!is_needed)
		return;
	vec_foreach (struct model *, m, models)
		routes_add(&s, m);
	const size_t n_moved = routes_mark_moved(&s);

	if (n_moved > MAX_BACKEND_PATHS) {
		reader_refuse(whole, "LimitExceeded", place,
			"%zu operations have a backendPath, or a rule whose backends have another path than the API's, the limit is %d; split the API",
			n_moved, MAX_BACKEND_PATHS);
		return;
	}
	vec_foreach (struct model *, m, models)
		closed_routes_add(&s, m);
	vec_foreach (const struct backend_route *, r, &s.all)
		if (r->op && !r->op->is_hidden && !r->op->is_mocked)
			r->op->contract.rivals = rivals_of(&s, r);
	if (s.n_overlaps > BACKEND_MAX_RIVALS)
		reader_refuse(whole, "LimitExceeded", place,
			"more than %d pairs of operations overlap; give fewer operations a backendPath, or a backend URL with its own path",
			BACKEND_MAX_RIVALS);
}
