#include "gateway/core/http/route.h"

#include "gateway/core/contract/method.h"
#include "gateway/core/http/route_trie.h"
#include "gateway/core/http/segment.h"
#include "lib/base/str.h"

static bool api_takes_health(const struct route *route)
{
	if (!route->path || !route->api->forwards_health)
		return false;
	for (size_t i = 0; i < route->path->n_operations; i++) {
		const struct contract_operation *op = &route->path->operations[i];

		if (op->method == METHOD_GET)
			return !op->route || operation_is_open(op);
	}
	return false;
}

bool route_is_health(const struct route *route, const struct target *t)
{
	static const char health[] = "/health";
	const size_t n = sizeof(health) - 1;

	if (t->path.n < n || memcmp(t->path.at, health, n) != 0 ||
		(t->path.n > n && t->path.at[n] != '/'))
		return false;
	if (t->path.n == n)
		return !api_takes_health(route);
	if (t->path.n == n + 1)
		return true;
	if (route->api && route->api->has_only_routes)
		return false;
	return !route->path ||
	       (!route->path->is_route && !str_starts(route->path->template, "/health/"));
}

bool route_template_precedes(const char *x, const char *y)
{
	return segments_precede(span_of(x), span_of(y), 0, 0);
}

/* A search that skips the paths without a method. */
struct fall {
	enum method method;
	bool has_last_slash;
	const struct contract_path *skipped[CONTRACT_MAX_ROUTES];
	size_t n_skipped;
};

static unsigned int method_with_fallback(enum method method)
{
	return method == METHOD_HEAD ? METHOD_HEAD | METHOD_GET : method;
}

bool path_has_method(const struct contract_path *p, enum method method)
{
	return (p->methods | p->hidden) & method_with_fallback(method);
}

/* Returns the path, or NULL if the search skips it. */
static const struct contract_path *candidate(const struct contract_path *p, struct fall *fall)
{
	if (!fall || !p || !path_may_be_skipped(p))
		return p;
	if (fall->has_last_slash && p->bare_methods & fall->method)
		return NULL;
	if (path_has_method(p, fall->method) || fall->n_skipped == ARRAY_LEN(fall->skipped))
		return p;
	fall->skipped[fall->n_skipped++] = p;
	return NULL;
}

/* Of several, the one with the most segments. */
static const struct contract_path *tails_match(
	const struct node *node, struct span left, struct fall *fall)
{
	const struct tail *best = NULL;

	vec_foreach (const struct tail *, t, &node->tails)
		if (t->segment == t->path->spanning && segments_match_spanning(t->text, left) &&
			candidate(t->path, fall) &&
			(!best || segments_count(t->text) > segments_count(best->text) ||
				(segments_count(t->text) == segments_count(best->text) &&
					segments_precede(t->text, best->text, 0, 0))))
			best = t;
	return best ? best->path : NULL;
}

/* Each node of the trie is visited at most once, since only one path leads to it. `fall` may be
 * NULL. */
static const struct contract_path *match(
	const struct node *node, struct span left, struct fall *fall)
{
	const struct contract_path *found = NULL;
	struct span below = left;
	struct span segment;

	if (left.n == 0) {
		found = candidate(node->here, fall);
		return found ? found : candidate(node->rest, fall);
	}
	segment = segment_cut(&below);
	if (segment.n > 0) {
		const struct node *child = literal(node, segment);
		const struct span bare = child ? segment : span_before(segment, ';');
		/* Servlets read "admin;x" as "admin": no parameter may take that. */
		const bool hides = bare.n < segment.n && literal(node, bare);

		found = child ? match(child, below, fall) : NULL;
		for (size_t i = 0; !found && i < node->partly.n; i++) {
			const struct node *partly = node->partly.at[i];

			if ((!hides || span_before(partly->segment, '{').n == bare.n) &&
				segment_matches(partly->segment, segment))
				found = match(partly, below, fall);
		}
		if (!found && node->any && !hides)
			found = match(node->any, below, fall);
		if (!found && !hides)
			found = tails_match(node, left, fall);
	}
	return found ? found : candidate(node->rest, fall);
}

static bool has_empty_segment(struct span path)
{
	while (path.n > 0)
		if (segment_cut(&path).n == 0)
			return true;
	return false;
}

bool path_is_wildcard_route(const struct contract_path *p)
{
	return p && p->is_route && str_ends(p->template, "/*");
}

/* Matches a path with an empty segment, which only the "*" of a route can take. */
static const struct contract_path *match_empty_segment(
	const struct route_base *base, struct span path, struct fall *fall)
{
	const struct contract_api *api = base->api;

	if (!api->allows_encoded_slashes || api->merges_slashes || api_shows_paths(api))
		return NULL;
	const struct contract_path *found = match(base->paths, path, fall);

	return path_is_wildcard_route(found) ? found : NULL;
}

static const char *sent_skip(const char *sent, size_t n_decoded)
{
	for (; n_decoded > 0; n_decoded--)
		sent += *sent == '%' ? 3 : 1;
	return sent;
}

/* The last n decoded characters of a path, as they were sent. */
static const char *sent_end(const struct target *t, size_t n)
{
	return sent_skip(t->sent.at, t->path.n - n);
}

/* Returns whether the path, which has matched `own`, matches no earlier template in another letter
 * case or without its suffix. This is a shortcut for ordinary calls, so in doubt it returns false.
 */
static bool path_is_unambiguous(
	const struct route_base *base, struct span path, const struct contract_path *own)
{
	if (!base->is_plain || !text_is_plain(path))
		return false;
	/* Without its suffix, a path can only match another template that ends in that segment. */
	if (!(base->depths & depth_bit(segments_count(path))))
		return true;
	for (size_t n = path.n; n-- > 0 && path.at[n] != '/';)
		if (path.at[n] == '.' &&
			match(base->paths, (struct span){ path.at, n }, NULL) != own)
			return false;
	return true;
}

static void route_search(const struct route_table *table, const struct target *t, struct fall *fall,
	struct route *ret)
{
	const struct node *node = table->bases;
	const struct route_base *base = node->here;
	struct span left = t->path;
	struct span rest = left;

	*ret = (struct route){ 0 };
	while (left.n > 0 && (node = literal(node, segment_cut(&left)))) {
		if (node->here) {
			base = node->here;
			rest = left;
		}
	}
	if (!base)
		return;
	ret->api = base->api;
	ret->is_base_path = rest.n == 0;
	ret->rest = rest.n > 0 ? rest : (struct span){ "/", 1 };
	if (rest.n > 0 && rest.at[rest.n - 1] == '/')
		rest.n--;
	if (has_empty_segment(rest)) {
		ret->path = match_empty_segment(base, rest, fall);
		ret->has_empty_segment = ret->path != NULL;
	} else {
		ret->path = match(base->paths, rest, fall);
	}
	if (ret->path && ret->path->spanning)
		ret->n_surplus =
			segments_count(rest) - segments_count(span_of(ret->path->template));
	ret->may_have_rival = !ret->path || (base->may_have_rival[ret->path - base->api->paths] &&
						    !path_is_unambiguous(base, rest, ret->path));
	if (ret->path && !ret->is_base_path && t->sent.at)
		ret->sent = sent_end(t, ret->rest.n);
}

void route_find(const struct route_table *table, const struct target *t, struct route *ret)
{
	route_search(table, t, NULL, ret);
}

bool path_falls_to(const struct contract_path *p, const struct route *wider, enum method method)
{
	for (size_t i = 0; i < p->n_fallbacks; i++)
		if (p->fallbacks[i].path == (size_t)(wider->path - wider->api->paths))
			return p->fallbacks[i].methods & method_with_fallback(method);
	return false;
}

static bool target_has_last_slash(const struct target *t)
{
	return t->path.n > 0 && t->path.at[t->path.n - 1] == '/';
}

static bool fall_is_allowed(const struct fall *fall, const struct route *wider)
{
	for (size_t i = 0; i < fall->n_skipped; i++)
		if (!wider->path || !path_falls_to(fall->skipped[i], wider, fall->method))
			return false;
	return true;
}

void route_fall_through(const struct route_table *table, const struct target *t, enum method method,
	struct route *route)
{
	const struct contract_path *p = route->path;

	if (!p)
		return;
	if (!(p->bare_methods & method && target_has_last_slash(t)) &&
		(p->n_fallbacks == 0 || path_has_method(p, method)))
		return;
	/* Declared this late, so that the usual call does not pay for clearing them. */
	struct fall fall = { .method = method, .has_last_slash = target_has_last_slash(t) };
	struct route wider;

	route_search(table, t, &fall, &wider);
	if (fall_is_allowed(&fall, &wider))
		*route = wider;
	else
		route->path = fall.skipped[0];
}

unsigned int route_methods(const struct route_table *table, const struct target *t)
{
	unsigned int methods = 0;
	struct route first;

	route_find(table, t, &first);
	for (unsigned int m = METHOD_GET; first.path && m < api_methods_end(first.api); m <<= 1) {
		struct route route = first;

		route_fall_through(table, t, (enum method)m, &route);
		const struct contract_operation *op =
			route.path ? contract_path_operation(route.path, (enum method)m) : NULL;

		methods |= op && !op->needs_listing ? op->method & m : 0;
	}
	return methods & METHOD_GET ? methods | METHOD_HEAD : methods;
}

const struct contract_api *route_find_api(
	struct arena *a, const struct route_table *table, struct span target)
{
	const struct node *node = table->bases;
	const struct route_base *base = node->here;
	struct span left;

	if (target.n == 0 || target.at[0] != '/')
		return NULL;
	left = span_before(target, '?');
	while (left.n > 0 && (node = literal(node, segment_cut_decoded(a, &left))))
		if (node->here)
			base = node->here;
	return base ? base->api : NULL;
}

struct route_capture route_capture(
	const struct route *route, size_t segment, size_t slot, bool is_greedy)
{
	struct span template = span_of(route->path->template);
	struct span left = route->rest;
	struct span own = { 0 };
	struct span value = { 0 };
	const char *sent;

	for (size_t i = 0; i <= segment; i++) {
		if (template.n == 0 || left.n == 0 || !route->sent)
			return (struct route_capture){ span_of(""), false };
		own = segment_cut(&template);
		value = segment_cut(&left);
		for (size_t k = 0;
			k < route->n_surplus && i + 1 == route->path->spanning && left.n > 0; k++)
			value.n += 1 + segment_cut(&left).n;
	}
	value = segment_capture(own, value, slot, is_greedy);
	sent = sent_skip(route->sent, (size_t)(value.at - route->rest.at));
	return (struct route_capture){ { sent, (size_t)(sent_skip(sent, value.n) - sent) },
		slot > 0 || segment_has_parameter(span_from(own, span_before(own, '}').n)) };
}
