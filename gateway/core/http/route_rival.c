/* Searches a route table without regard to letter case. */
#include "gateway/core/http/route.h"
#include "gateway/core/http/route_trie.h"
#include "gateway/core/http/segment.h"

struct search {
	const struct route *route; /* the exact one */
	const struct contract_api *api;
	bool (*accepts)(const void *arg, const struct route *rival);
	const void *arg;
	bool is_cut; /* the path's last segment may be incomplete */
	bool includes_below;
};

static bool rival_is_accepted(const struct search *s, const struct contract_path *p)
{
	const struct route *own = s->route;

	if (!p)
		return false;
	if (s->api == own->api ? own->path && !segments_precede(span_of(p->template),
						      span_of(own->path->template), p->spanning,
						      own->path->spanning)
			       : strlen(s->api->base_path) <= strlen(own->api->base_path))
		return false;
	return s->accepts(s->arg, &(struct route){ .api = s->api, .path = p });
}

/* An author may have marked "/files/{p}" and forgotten "/files/{p}/lock". A path that an overlay
 * has removed has no marks. */
static bool tail_may_span(const struct tail *t, const struct contract_path *own)
{
	struct span left, name = span_of("");

	if (t->segment == t->path->spanning)
		return true;
	if (!own || !own->spanning || t->segment < own->spanning)
		return false;
	left = span_of(own->template);
	for (uint32_t i = 0; i < own->spanning && left.n > 0; i++)
		name = segment_cut(&left);
	return t->path->n_operations == 0 || strncmp(t->text.at + 1, name.at, name.n) == 0;
}

/* Searches all paths that end at the node or below it. */
static bool subtree_search(const struct search *s, const struct node *node)
{
	if (rival_is_accepted(s, node->here) || rival_is_accepted(s, node->rest))
		return true;
	for (size_t i = 0; i < node->n; i++)
		if (subtree_search(s, node->children[i].node))
			return true;
	vec_foreach (const struct node *, partly, &node->partly)
		if (subtree_search(s, partly))
			return true;
	return node->any && subtree_search(s, node->any);
}

/* Returns whether the node, whose segment has parameters, matches a text that begins with `start`.
 */
static bool partly_may_continue(const struct node *partly, struct span start)
{
	const struct span literal = span_before(partly->lower, '{');

	return start.n >= literal.n && memcmp(start.at, literal.at, literal.n) == 0;
}

/* s.api is NULL while the node belongs to a base path. */
static bool rivals_search(struct search s, const struct node *node, struct span left)
{
	struct span segment;
	uint64_t key;

	if (!s.api && node->here) {
		const struct route_base *base = node->here;
		struct search in_api = s;

		in_api.api = base->api;
		if (rivals_search(in_api, base->paths, left))
			return true;
	}
	if (s.includes_below && (left.n == 0 || span_is(left, "/")))
		return s.api && subtree_search(&s, node);
	if (s.api && rival_is_accepted(&s, node->rest))
		return true;
	if (left.n == 0)
		return s.api && rival_is_accepted(&s, node->here);
	vec_foreach (const struct tail *, t, &node->tails)
		if (s.api && tail_may_span(t, s.route->path) &&
			(s.includes_below || segments_match_spanning(t->lower, left)) &&
			rival_is_accepted(&s, t->path))
			return true;
	segment = segment_cut(&left);
	key = key_of(segment);
	for (size_t i = position(node, key, span_of(""));
		i < node->n && node->children[i].key == key; i++)
		if (span_eq_nocase(node->children[i].node->segment, segment) &&
			rivals_search(s, node->children[i].node, left))
			return true;
	vec_foreach (const struct node *, partly, &node->partly) {
		const bool matches = s.is_cut && left.n == 0
					     ? partly_may_continue(partly, segment)
					     : segment_matches(partly->lower, segment);

		if (matches && rivals_search(s, partly, left))
			return true;
	}
	return node->any && rivals_search(s, node->any, left);
}

bool route_has_rival(const struct route_table *table, const struct route *route, struct span lower,
	bool (*accepts)(const void *arg, const struct route *rival), const void *arg)
{
	const struct search s = { .route = route, .accepts = accepts, .arg = arg };

	return rivals_search(s, table->bases, lower);
}

bool route_has_rival_at_cut(const struct route_table *table, const struct route *route,
	struct span lower, bool includes_below,
	bool (*accepts)(const void *arg, const struct route *rival), const void *arg)
{
	const struct search s = { route, NULL, accepts, arg, true, includes_below };

	return rivals_search(s, table->bases, lower);
}
