/* Refuses paths that a backend might interpret differently from the gateway. For example, the
 * gateway routes "/users/ADMIN" to the public "/users/{id}", while a backend that ignores case
 * serves the protected "/users/admin".
 *
 * Each check rewrites the path as some backend would, routes it again, and compares the rules of
 * the two operations. A hidden method is one that the backend has but the API does not expose. */
#include "gateway/core/http/reading.h"

#include "gateway/core/contract/method.h"
#include "gateway/core/contract/stricter.h"
#include "gateway/core/http/segment.h"
#include "gateway/core/http/slashes.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* The request as the gateway has routed it. A rival is another route that a backend might choose
 * for the same request. A rival with stricter rules would be bypassed. */
struct reading {
	struct arena *a;
	const struct route_table *table;
	const struct route *route;
	enum method method;	/* with which the backend runs the request */
	enum method own_method; /* with which the gateway has checked it */
	struct span path;
	struct finding *found;
};

/* What the checks have found last, for the message about a refusal. */
struct finding {
	const struct contract_api *api;
	const struct contract_path *rival;
	bool is_without_suffix;
};

/* Records the rival, and returns true. */
static bool rival_record(const struct reading *r, const struct route *rival)
{
	*r->found = (struct finding){ rival->api, rival->path, false };
	return true;
}

static struct api_operation operation_find(const struct route *route, enum method method)
{
	return (struct api_operation){ route->api,
		route->path ? contract_path_operation(route->path, method) : NULL };
}

enum compared_rules {
	ALL_RULES,
	ACCESS_RULES, /* without rate limits, hooks and validation */
};

/* Returns whether a path that lacks the request's method would refuse the request
 * rather than leave it to the gateway's route. */
static bool route_withholds_method(const struct reading *r, const struct route *other)
{
	const struct api_operation ours = operation_find(r->route, r->own_method);
	const struct contract_path *p = other->path;

	if (path_falls_to(p, r->route, r->method))
		return false;
	for (size_t i = 0; i < p->n_operations; i++)
		if (access_is_stricter(
			    (struct api_operation){ other->api, &p->operations[i] }, ours))
			return true;
	return p->hidden != 0;
}

/* Returns whether the gateway's route has no backend in common with the other one, so that a
 * backend's view of suffixes and slashes is irrelevant. Two documented paths are never apart. */
static bool route_is_apart(const struct reading *r, const struct route *other)
{
	const struct contract_operation *ours = operation_find(r->route, r->own_method).operation;
	const struct contract_words *theirs = &other->path->backends;

	if (!ours || (!ours->route && !other->path->is_route) || theirs->n == 0)
		return false;
	for (size_t i = 0; i < ours->backends.n; i++)
		if (str_is_among(ours->backends.at[i], theirs->at, theirs->n))
			return false;
	return true;
}

/* Returns whether the other route hides the request's method, or has stricter rules for it than the
 * gateway's route. */
static bool route_is_stricter(
	const struct reading *r, const struct route *other, enum compared_rules compared)
{
	const struct api_operation ours = operation_find(r->route, r->own_method);
	const struct api_operation theirs = operation_find(other, r->method);

	if (!ours.operation || !other->api || !other->path || other->path == r->route->path)
		return false;
	/* A redirect that adds a slash guards nothing, because any caller can add it. */
	if (other->path->bare_methods & r->method)
		return false;
	if (other->path->hidden & r->method)
		return true;
	/* Beside a partial document, a route serves the methods that a documented path omits. */
	const bool may_withhold = other->path->is_route ||
				  (ours.operation->route && other->api->has_partial_document);

	if (may_withhold && !path_has_method(other->path, r->method))
		return route_withholds_method(r, other);
	/* A route that sends this method elsewhere lacks it, as far as our backend is concerned. */
	if (may_withhold && theirs.operation &&
		(theirs.operation->backend_path ||
			theirs.operation->endpoint != ours.operation->endpoint) &&
		route_withholds_method(r, other))
		return true;
	/* Backends serve HEAD with the handler of GET, so a hidden GET hides HEAD too. */
	if (!theirs.operation)
		return r->method == METHOD_HEAD && (other->path->hidden & METHOD_GET);
	return access_is_stricter(theirs, ours) || headers_are_stricter(theirs, ours) ||
	       (compared == ALL_RULES && r->method == r->own_method &&
		       checks_are_stricter(theirs, ours));
}

/* A test for the rivals that match a path without its suffix. */
struct suffix_test {
	const struct reading *r;
	bool (*accepts)(const void *arg, const struct route *rival);
	const void *arg;
};

static bool rival_ignores_suffix(const void *test, const struct route *rival)
{
	const struct suffix_test *t = test;

	return !(t->r->route && route_is_apart(t->r, rival)) && t->accepts(t->arg, rival);
}

/* Returns whether the path, in any letter case and with or without its suffix, matches a rival for
 * which `accepts` is true. `exact` is the route of the unchanged path. */
static bool spelling_has_rival(const struct reading *r, const struct route *exact, struct span path,
	bool (*accepts)(const void *arg, const struct route *rival), const void *arg)
{
	const bool has_trailing_slash = path.n > 0 && path.at[path.n - 1] == '/';
	const size_t n = has_trailing_slash ? path.n - 1 : path.n;
	const char *lower = str_lower(r->a, arena_dupn(r->a, path.at, n));
	const char *slash = strrchr(lower, '/');
	/* Skip the last segment's first character, because ".well-known" has no suffix. */
	const char *name = slash && slash[1] ? slash + 2 : "";
	/* For "/a.tar.gz", also try "/a.tar" and "/a". */
	const char *const ends[] = { strrchr(name, '.'), strchr(name, '.') };
	const struct suffix_test test = { r, accepts, arg };

	if (route_has_rival(r->table, exact, (struct span){ lower, n }, accepts, arg))
		return true;
	for (size_t i = 0; i < ARRAY_LEN(ends) && ends[i]; i++)
		if (route_has_rival(r->table, exact,
			    (struct span){ lower, (size_t)(ends[i] - lower) }, rival_ignores_suffix,
			    &test)) {
			r->found->is_without_suffix = true;
			return true;
		}
	return false;
}

/* Returns whether the part of the target before its cut matches a rival for which `accepts` is
 * true. If any kind of slash follows, a rival below that part counts, too. */
static bool cut_has_rival(const struct reading *r, const struct route *exact,
	const struct target *t, bool (*accepts)(const void *arg, const struct route *rival))
{
	const struct span part = target_cut(t);
	const struct span after = span_from(target_with_slashes(r->a, t), part.n);
	const char *lower = str_lower(r->a, arena_dupn(r->a, part.at, part.n));

	return spelling_has_rival(r, exact, part, accepts, r) ||
	       route_has_rival_at_cut(r->table, exact, span_of(lower),
		       memchr(after.at, '/', after.n) != NULL, accepts, r);
}

static bool rival_has_path(const void *path, const struct route *rival)
{
	return rival->path == path;
}

/* Returns whether the rival has stricter rules. It does not count if the document itself declares
 * the ambiguous spelling, as with "/export.{format}" beside "/export". */
static bool rival_is_bypassed(const void *reading, const struct route *rival)
{
	const struct reading *r = reading;
	const char *documented;

	if (!route_is_stricter(r, rival, ALL_RULES))
		return false;
	(void)rival_record(r, rival);
	/* A wildcard declares no spelling, although a parameter matches the text "*". */
	if (str_ends(r->route->path->template, "/*"))
		return true;
	documented = arena_printf(r->a, "%s%s", r->route->api->base_path,
		contract_template_shape(r->a, r->route->path->template));
	return !spelling_has_rival(r, r->route, span_of(documented), rival_has_path, rival->path);
}

/* Returns whether the rival is a wildcard path of the same API that could serve the request. */
static bool rival_is_wildcard(const void *reading, const struct route *rival)
{
	const struct reading *r = reading;

	return rival->api == r->route->api && str_ends(rival->path->template, "/*") &&
	       (rival->path->hidden || operation_find(rival, r->method).operation);
}

/* Returns whether the rival is a stricter catch-all path to which a backend would fall back. */
static bool catch_all_is_bypassed(const void *reading, const struct route *rival)
{
	const struct reading *r = reading;

	if (route_is_apart(r, rival))
		return false;
	/* A multi-segment parameter is a catch-all only at the end of its path. */
	if (rival->path->spanning)
		return contract_template_takes_rest(rival->path->template, rival->path->spanning) &&
		       route_is_stricter(r, rival, ALL_RULES) && rival_record(r, rival);
	/* A wildcard path counts only if no more specific wildcard would take the request. */
	return rival_is_wildcard(r, rival) && route_is_stricter(r, rival, ALL_RULES) &&
	       !spelling_has_rival(r, rival, r->path, rival_is_wildcard, r) &&
	       rival_record(r, rival);
}

/* Returns whether a trailing slash that differs from the document's bypasses a rule. A strict
 * backend then falls through to the nearest wildcard path. */
static bool trailing_slash_bypasses(const struct reading *r)
{
	const uint32_t documented = r->route->path->ending;
	const bool has_slash = r->path.at[r->path.n - 1] == '/';

	if (documented != (has_slash ? PATH_ENDS_BARE : PATH_ENDS_IN_SLASH))
		return false; /* the document allows the request's ending */
	/* Search as if no path of the API had matched. */
	return spelling_has_rival(
		r, &(struct route){ .api = r->route->api }, r->path, catch_all_is_bypassed, r);
}

/* Returns the path as a servlet container routes it, without ";…" and empty segments. */
static struct span path_of_servlet(struct arena *a, struct span left)
{
	char *path = arena_alloc(a, left.n + 1);
	size_t n = 0;

	while (left.n > 0) {
		const struct span segment = span_before(span_from(left, 1), '/');
		const struct span bare = span_before(segment, ';');

		if (bare.n > 0)
			path[n++] = '/';
		memcpy(path + n, bare.at, bare.n);
		n += bare.n;
		left = span_from(left, segment.n + 1);
	}
	return (struct span){ path, n };
}

/* Returns whether a backend that reads the request as `path` could reach another API, or an
 * operation with stricter rules. */
static bool reading_bypasses(
	const struct reading *r, struct span path, enum compared_rules compared)
{
	const struct target bare = { .path = path };
	struct route other;

	route_find(r->table, &bare, &other);
	route_fall_through(r->table, &bare, r->method, &other);
	if (other.api != r->route->api || route_is_stricter(r, &other, compared))
		return rival_record(r, &other);
	/* If this path lacks the method, a backend would try the next matching path. */
	if (!operation_find(&other, r->method).operation)
		other.path = NULL;
	/* Another route may lead elsewhere, so any wider path may name this one at our backend. */
	if (other.path && r->route->path && other.path != r->route->path &&
		(other.path->is_route || r->route->path->is_route))
		other.path = NULL;
	return spelling_has_rival(r, &other, bare.path, rival_is_bypassed, r);
}

/* Returns whether a backend that decodes "%2f" before it splits the path could bypass a rule. Only
 * some of these backends drop what follows a semicolon. */
static bool split_path_bypasses(const struct reading *r, const struct target *t)
{
	const struct span split = target_with_slashes(r->a, t);

	return reading_bypasses(r, path_of_servlet(r->a, split), ALL_RULES) ||
	       (memchr(split.at, ';', split.n) &&
		       reading_bypasses(r, path_merge_slashes(r->a, split), ALL_RULES));
}

/* Returns whether semicolons occur only in segments that have a parameter of the style `matrix`. */
static bool semicolons_are_in_matrix(const struct route *route)
{
	struct span left = span_from(route->rest, 1);
	struct span segment;

	/* `matrix` has one bit for each segment, beginning with the lowest bit. */
	for (uint32_t matrix = route->path->matrix; span_next(&left, '/', &segment); matrix >>= 1)
		if (!(matrix & 1) && span_before(segment, ';').n < segment.n)
			return false;
	return true;
}

/* Returns the decoded or sent path without the rest that the "*" of a route matches. */
static struct span path_before_rest(const struct route *route, struct span path)
{
	struct span left = path;

	if (!route->api || !route->path || !path_is_wildcard_route(route->path))
		return path;
	const char *base = route->api->base_path, *template = route->path->template;
	uint32_t n = contract_template_segment(base, strchr(base, '\0')) +
		     contract_template_segment(template, strrchr(template, '/'));

	for (; n > 0 && left.n > 0; n--)
		(void)segment_cut(&left);
	return (struct span){ path.at, path.n - left.n };
}

static bool span_contains(struct span text, char c)
{
	return memchr(text.at, c, text.n) != NULL;
}

bool route_has_slash_in_parameter(const struct route *route, const struct target *t)
{
	return t->has_encoded_slash &&
	       span_contains(path_before_rest(route, t->path), ROUTE_ENCODED_SLASH);
}

enum ambiguity target_needs_cut(const struct target *t)
{
	if (t->has_encoded_backslash)
		return AMBIGUITY_BACKSLASH;
	if (span_contains(t->sent, ';'))
		return AMBIGUITY_SEMICOLON;
	return memmem(t->sent.at, t->sent.n, "//", 2) ? AMBIGUITY_EMPTY_SEGMENT : AMBIGUITY_NONE;
}

static const struct path_refusal *refusal_new(
	const struct reading *r, enum ambiguity ambiguity, enum path_obstacle obstacle)
{
	struct path_refusal *refusal = arena_alloc(r->a, sizeof(*refusal));

	*refusal = (struct path_refusal){ ambiguity, obstacle, r->found->api, r->found->rival };
	return refusal;
}

/* Refuses a character that the API does not allow, or that is in the wrong part of the path. */
static const struct path_refusal *characters_check(const struct reading *r, const struct target *t)
{
	const struct route *route = r->route;
	const bool allows_slashes = route->api && route->api->allows_encoded_slashes;
	const bool allows_semicolons = route->api && route->api->allows_encoded_semicolons;

	if (span_contains(path_before_rest(route, t->path), '\\'))
		return refusal_new(r, AMBIGUITY_BACKSLASH, PATH_IS_OUTSIDE_REST);
	if (t->has_encoded_backslash && !allows_slashes)
		return refusal_new(r, AMBIGUITY_BACKSLASH, PATH_NEEDS_SETTING);
	if (t->has_encoded_slash && !allows_slashes)
		return refusal_new(r, AMBIGUITY_ENCODED_SLASH, PATH_NEEDS_SETTING);
	if (t->has_encoded_semicolon && !allows_semicolons)
		return refusal_new(r, AMBIGUITY_ENCODED_SEMICOLON, PATH_NEEDS_SETTING);
	if (t->has_encoded_semicolon && !route->path)
		return refusal_new(r, AMBIGUITY_ENCODED_SEMICOLON, PATH_IS_OUTSIDE_REST);
	if (!span_contains(t->sent, ';') || (route->path && semicolons_are_in_matrix(route)))
		return NULL;
	if (span_contains(path_before_rest(route, t->sent), ';'))
		return refusal_new(r, AMBIGUITY_SEMICOLON, PATH_IS_OUTSIDE_REST);
	return allows_semicolons ? NULL : refusal_new(r, AMBIGUITY_SEMICOLON, PATH_NEEDS_SETTING);
}

/* Checks a call to a route whose rest contains ";", "//" or "%5c". */
static const struct path_refusal *cut_check(const struct reading *r, const struct target *t)
{
	struct route exact = *r->route;

	if (api_shows_paths(exact.api))
		return refusal_new(r, target_needs_cut(t), PATH_IS_SHOWN);
	/* After "%2f" in a parameter, a backend may leave the route, so wider paths count, too. */
	if (target_cut(t).n < path_before_rest(&exact, t->path).n)
		exact.path = NULL;
	return cut_has_rival(r, &exact, t, rival_is_bypassed)
		       ? refusal_new(r, target_needs_cut(t), PATH_HAS_RIVAL)
		       : NULL;
}

/* Checks a path that contains a semicolon, or another kind of slash than a single "/". */
static const struct path_refusal *separators_check(const struct reading *r, const struct target *t)
{
	const struct path_refusal *refusal = characters_check(r, t);

	if (refusal)
		return refusal;
	if (path_is_wildcard_route(r->route->path) && target_needs_cut(t))
		return cut_check(r, t);
	if (t->has_encoded_slash && split_path_bypasses(r, t))
		return refusal_new(r, AMBIGUITY_ENCODED_SLASH, PATH_HAS_RIVAL);
	if (t->has_encoded_semicolon &&
		reading_bypasses(r, path_of_servlet(r->a, t->path), ALL_RULES))
		return refusal_new(r, AMBIGUITY_ENCODED_SEMICOLON, PATH_HAS_RIVAL);
	/* A servlet reads even a legitimate "/cars/;id=1" as "/cars". Compare only the access
	 * rules, so that a rate limit on "/cars" does not block all such requests. */
	if (span_contains(t->sent, ';') &&
		reading_bypasses(r, path_of_servlet(r->a, t->path), ACCESS_RULES))
		return refusal_new(r, AMBIGUITY_SEMICOLON, PATH_HAS_RIVAL);
	return NULL;
}

static enum ambiguity spelling_ambiguity(const struct finding *found, const struct target *t)
{
	if (found->is_without_suffix)
		return AMBIGUITY_SUFFIX;
	return t->has_encoded_semicolon ? AMBIGUITY_ENCODED_SEMICOLON : AMBIGUITY_SPELLING;
}

static const struct path_refusal *reading_check(const struct reading *r, const struct target *t)
{
	const struct route *route = r->route;

	if (t->has_encoded_slash || t->has_encoded_semicolon || t->has_encoded_backslash ||
		route->has_empty_segment || span_contains(t->sent, ';')) {
		const struct path_refusal *refusal = separators_check(r, t);

		if (refusal)
			return refusal;
	}
	if (route->may_have_rival && route->path &&
		spelling_has_rival(r, route, t->path, rival_is_bypassed, r))
		return refusal_new(r, spelling_ambiguity(r->found, t), PATH_HAS_RIVAL);
	if (route->path && trailing_slash_bypasses(r))
		return refusal_new(r, AMBIGUITY_LAST_SLASH, PATH_HAS_RIVAL);
	return NULL;
}

const struct path_refusal *route_refusal(struct arena *a, const struct route_table *table,
	const struct route *route, const struct target *t, enum method method)
{
	struct finding found = { 0 };
	const struct reading r = { a, table, route, method, method, t->path, &found };

	return reading_check(&r, t);
}

bool call_has_rival_for_method(const struct routed_call *call, enum method method)
{
	struct finding found = { 0 };
	const struct reading r = { call->a, call->table, call->route, method,
		call->operation->method, call->target->path, &found };

	return reading_check(&r, call->target) != NULL;
}

static bool rival_is_any(const void *reading, const struct route *rival)
{
	return rival_record(reading, rival);
}

const struct contract_path *reading_find_match(
	struct arena *a, const struct route_table *table, const struct target *t, bool is_cut)
{
	struct finding found = { 0 };
	const struct reading r = { .a = a, .table = table, .found = &found };
	const struct span split = target_with_slashes(a, t);
	const struct span paths[] = { t->path, split, path_merge_slashes(a, split),
		path_of_servlet(a, t->path), path_of_servlet(a, split) };
	struct route exact;

	route_find(table, &(struct target){ .path = t->path }, &exact);
	if (exact.path)
		return exact.path;
	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		if (spelling_has_rival(&r, &exact, paths[i], rival_is_any, &r))
			return found.rival;
	return is_cut && cut_has_rival(&r, &exact, t, rival_is_any) ? found.rival : NULL;
}
