/* The catalogue and its search. */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/rest/page.h"
#include "portal/site/api.h"
#include "portal/site/handlers.h"
#include "portal/site/rank.h"

enum {
	MAX_APIS = 60,
	MAX_PREVIEWED_APIS = 6,	  /* a longer catalogue has no room for operations */
	MAX_OPERATIONS = 5,	  /* for each API */
	MAX_API_OPERATIONS = 200, /* in a search within one API */
};

/* An API or an operation. */
struct hit {
	struct rank_match match;
	size_t position; /* decides between equal scores */
	const struct entry *api;
	const struct json *operation;
	const char *category; /* the primary sort key, or NULL */
};

static bool api_accepts_subscribers(const struct entry *e)
{
	return e->state == STATE_PUBLISHED || e->state == STATE_PROTOTYPED;
}

/* Orders APIs by title. Among the versions of one API, those that accept subscribers come first,
 * and then the newest. */
static int api_compare(const struct entry *a, const struct entry *b)
{
	const int by_title = strcasecmp(a->title, b->title);

	if (by_title != 0)
		return by_title;
	if (api_accepts_subscribers(a) != api_accepts_subscribers(b))
		return api_accepts_subscribers(a) ? -1 : 1;
	return strverscmp(b->version, a->version);
}

static int hit_compare(const void *x, const void *y)
{
	const struct hit *a = *(const struct hit *const *)x;
	const struct hit *b = *(const struct hit *const *)y;

	/* Sort by category, with hits that have none last, and then by descending score. */
	if (!str_eq(a->category, b->category)) {
		if (!a->category)
			return 1;
		if (!b->category)
			return -1;
		return strcmp(a->category, b->category);
	}
	if (a->match.score != b->match.score)
		return b->match.score - a->match.score;
	if (a->api && api_compare(a->api, b->api) != 0)
		return api_compare(a->api, b->api);
	return (a->position > b->position) - (a->position < b->position);
}

static void hits_add(struct arena *a, struct vec *hits, struct hit hit)
{
	struct hit *copy = arena_alloc(a, sizeof(*copy));

	*copy = hit;
	copy->position = hits->n;
	vec_add(a, hits, copy);
}

static void hits_sort(struct vec *hits)
{
	if (hits->n > 0)
		qsort((void *)hits->at, hits->n, sizeof(*hits->at), hit_compare);
}

/* Returns the full name of the field that matched, from a list such as "id passenger_name". */
static const char *field_name(struct arena *a, const struct hit *hit)
{
	const char *names = json_get_str(hit->operation, "fields");
	const char *at = hit->match.field ? strcasestr(names, hit->match.field) : NULL;

	if (!at)
		return NULL;
	/* Go back to the start of the name in which the word was found. */
	while (at > names && at[-1] != ' ')
		at--;
	return arena_dupn(a, at, strcspn(at, " "));
}

/* Returns whether the operation is another method of the route that was found last. */
static bool route_is_repeated(const struct vec *hits, const struct json *operation)
{
	const struct hit *last = hits->n > 0 ? hits->at[hits->n - 1] : NULL;

	return last && operation_is_route(operation) && operation_is_route(last->operation) &&
	       str_eq(json_get_str(operation, "path"), json_get_str(last->operation, "path"));
}

/* Adds the best `max` matching operations to the API's JSON, and the number of all matches. */
static void operations_set(struct arena *a, struct json *api, const struct rank_query *q,
	const struct entry *e, size_t max)
{
	struct json *list = json_array(a);
	struct vec hits = { .n = 0 };

	json_foreach (o, e->operations) {
		const struct rank_match match = rank_operation(q, e, o);

		if (match.score > 0 && !route_is_repeated(&hits, o))
			hits_add(a, &hits, (struct hit){ .match = match, .operation = o });
	}
	hits_sort(&hits);
	for (size_t i = 0; i < hits.n && i < max; i++) {
		const struct hit *hit = hits.at[i];
		struct json *operation = site_operation(a, hit->operation);

		json_set_str(a, operation, "field", field_name(a, hit));
		json_add(list, operation);
	}
	json_set(a, api, "operations", list);
	json_set_int(a, api, "matches", (int64_t)hits.n);
}

/* Scores the section on authentication that the pages generate for each API. It is ranked like an
 * operation with the words that people search for. */
static int authentication_score(struct arena *a, const struct rank_query *q, const struct entry *e)
{
	const struct json *section = json_format(a, "{'description':%s}",
		"authentication authenticate authorization credentials API key apikey access token "
		"bearer OAuth client secret scopes 401 unauthorized");

	return e->api.name ? rank_operation(q, e, section).score : 0;
}

/* Returns the API's own score plus the score of its best operation or section. */
static int api_score(struct arena *a, const struct rank_query *q, const struct entry *e)
{
	int best;

	if (q->n == 0)
		return rank_api(q, e);
	best = authentication_score(a, q, e);
	json_foreach (o, e->operations) {
		const int score = rank_operation(q, e, o).score;

		best = score > best ? score : best;
	}
	return best + rank_api(q, e);
}

/* Lowers the score of each version that accepts no subscribers to that of the best matching version
 * that does, so that it never comes first. */
static void closed_versions_demote(const struct vec *hits)
{
	vec_foreach (struct hit *, closed, hits) {
		int best = 0;

		if (api_accepts_subscribers(closed->api))
			continue;
		vec_foreach (const struct hit *, other, hits)
			if (other->match.score > best && api_accepts_subscribers(other->api) &&
				str_eq(other->api->title, closed->api->title))
				best = other->match.score;
		if (best > 0 && best < closed->match.score)
			closed->match.score = best;
	}
}

/* Returns the matching APIs, best first. Also counts the matches in each category, before the
 * category filter is applied. */
static struct vec apis_find(struct txn *t, const struct rank_query *q, struct json *categories)
{
	const char *id = web_get(&t->request->query, "api");
	const char *category = web_get(&t->request->query, "category");
	struct vec hits = { .n = 0 };

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog)) {
		/* Group by category only if there are no search words. */
		struct hit hit = { .api = e, .category = q->n == 0 ? e->category : NULL };

		if (!site_lists(t, e) || (!str_empty(id) && !entry_has_id(e, id)))
			continue;
		hit.match.score = api_score(t->arena, q, e);
		if (hit.match.score == 0)
			continue;
		if (e->category)
			json_set_int(t->arena, categories, e->category,
				json_get_int(categories, e->category, 0) + 1);
		if (str_empty(category) || str_eq(category, e->category))
			hits_add(t->arena, &hits, hit);
	}
	closed_versions_demote(&hits);
	hits_sort(&hits);
	return hits;
}

/* Returns the first plan that the caller gets without an approval, or NULL. */
static struct json *instant_plan(struct txn *t, const struct entry *e)
{
	json_foreach (plan, plans_offered(t->arena, e, &t->caller))
		if (!json_get_bool(plan, "approval", false))
			return json_dup(t->arena, plan);
	return NULL;
}

/* Adds the number of the API's operations, and the first `max` of them. Routes have no pages, so
 * they are left out. */
static void preview_set(struct arena *a, struct json *api, const struct entry *e, size_t max)
{
	struct json *list = json_array(a);
	int64_t n = 0;

	json_foreach (o, e->operations) {
		if (operation_is_route(o))
			continue;
		if (json_len(list) < max)
			json_add(list, site_operation(a, o));
		n++;
	}
	json_set(a, api, "preview", list);
	json_set_int(a, api, "operationCount", n);
}

/* Adds the number of the API's routes, and the paths of the first ones. The methods of a path
 * follow each other, and count once. */
static void routes_set(struct arena *a, struct json *api, const struct entry *e)
{
	struct json *paths = json_array(a);
	const char *previous = NULL;
	int64_t n = 0;

	json_foreach (o, e->operations) {
		const char *path = json_get_str(o, "path");

		if (!operation_is_route(o) || !path || str_eq(path, previous))
			continue;
		if (json_len(paths) < MAX_OPERATIONS)
			json_add_str(a, paths, path);
		previous = path;
		n++;
	}
	json_set(a, api, "routes", paths);
	json_set_int(a, api, "routeCount", n);
}

void site_search(struct txn *t)
{
	struct arena *a = t->arena;
	struct rank_query q = rank_query_parse(a, web_get(&t->request->query, "q"));
	const bool is_within_api = !str_empty(web_get(&t->request->query, "api"));
	struct json *categories = json_object(a);
	struct vec hits = apis_find(t, &q, categories);
	struct json *list = json_array(a);
	struct page page;

	if (!page_read(t, &page))
		return;
	if (hits.n == 0 && rank_query_allow_typos(&q))
		hits = apis_find(t, &q, categories);
	for (size_t i = page.offset; i < hits.n && i - page.offset < MAX_APIS; i++) {
		const struct hit *hit = hits.at[i];
		struct json *api = site_api_summary(t, hit->api);

		operations_set(
			a, api, &q, hit->api, is_within_api ? MAX_API_OPERATIONS : MAX_OPERATIONS);
		json_set_bool(a, api, "authentication", authentication_score(a, &q, hit->api) > 0);
		json_set(a, api, "plan", instant_plan(t, hit->api));
		preview_set(a, api, hit->api,
			q.n == 0 && hits.n <= MAX_PREVIEWED_APIS ? MAX_OPERATIONS : 0);
		routes_set(a, api, hit->api);
		json_add(list, api);
	}
	web_reply_json(a, &t->response, 200,
		json_format(a, "{'total':%l,'categories':%j,'apis':%j}", (int64_t)hits.n,
			categories, list));
}
