#include "gateway/core/http/route.h"

#include <strings.h>

#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* A literal below a node. */
struct child {
	uint64_t key; /* of its segment */
	struct node *node;
};

/* A template from one of its segments with a parameter on. */
struct tail {
	const struct contract_path *path;
	uint32_t segment;
	struct span text;
	struct span lower;
};

struct node {
	struct span segment; /* literal that leads here */
	struct span lower;   /* the same in lower case, if it has parameters */
	struct child
		*children; /* sorted by compare(): keys lie together, so a search reads one text */
	size_t n;
	size_t cap;
	struct vec partly; /* struct node *: "{x}.json", sorted by segment_compare() */
	struct node *any;  /* "{x}" */
	const void *here;  /* what ends at this node: contract_path, or route_base of a base path */
	const struct contract_path *rest; /* "*" below this node */
	struct vec tails; /* that begin below this node; only in an API with a spanning segment */
};

struct route_base {
	const struct contract_api *api;
	struct node *paths;
	bool *may_have_rival; /* for each of api->paths */
	/* All templates are in lower case and have no spanning segment, and no base path is longer.
	 */
	bool is_plain;
	uint64_t depths; /* a bit for each template's number of segments before "*", modulo 64 */
};

struct route_table {
	struct node *bases;
};

/* ---- building ---- */

/* FNV-1a, alike for both letter cases. Texts of one key are sorted, so collisions cost little. */
static uint64_t key_of(struct span segment)
{
	uint64_t key = UINT64_C(0xcbf29ce484222325);

	for (size_t i = 0; i < segment.n; i++)
		key = (key ^ ((unsigned char)segment.at[i] | 0x20U)) * UINT64_C(0x100000001b3);
	return key;
}

static int compare(const struct child *x, uint64_t key, struct span segment)
{
	struct span text;

	if (x->key != key)
		return x->key < key ? -1 : 1;
	text = x->node->segment;
	if (text.n != segment.n)
		return text.n < segment.n ? -1 : 1;
	return memcmp(text.at, segment.at, text.n);
}

/* Index of the child with this segment, or where it belongs. */
static size_t position(const struct node *node, uint64_t key, struct span segment)
{
	size_t low = 0;
	size_t high = node->n;

	while (low < high) {
		size_t mid = low + (high - low) / 2;

		if (compare(&node->children[mid], key, segment) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static struct node *literal(const struct node *node, struct span segment)
{
	uint64_t key = node->n > 0 ? key_of(segment) : 0;
	size_t i = position(node, key, segment);

	return i < node->n && compare(&node->children[i], key, segment) == 0
		       ? node->children[i].node
		       : NULL;
}

static struct node *literal_made(struct arena *a, struct node *node, struct span segment)
{
	struct node *child = literal(node, segment);
	uint64_t key = key_of(segment);
	size_t i = position(node, key, segment);

	if (child)
		return child;
	if (node->n == node->cap) {
		size_t cap = node->cap ? 2 * node->cap : 4;
		struct child *grown = arena_alloc(a, cap * sizeof(struct child));

		if (node->n > 0)
			memcpy(grown, node->children, node->n * sizeof(struct child));
		node->children = grown;
		node->cap = cap;
	}
	child = arena_alloc(a, sizeof(*child));
	child->segment = segment;
	memmove(node->children + i + 1, node->children + i, (node->n - i) * sizeof(struct child));
	node->children[i] = (struct child){ key, child };
	node->n++;
	return child;
}

static struct node *partly_made(struct arena *a, struct node *node, struct span segment)
{
	struct vec *sorted = &node->partly;
	size_t low = 0, high = sorted->n;
	struct node *child;

	while (low < high) {
		const size_t mid = low + (high - low) / 2;
		struct node *other = sorted->at[mid];
		const int order = segment_compare(other->segment, segment);

		if (order == 0)
			return other;
		if (order < 0)
			low = mid + 1;
		else
			high = mid;
	}
	child = arena_alloc(a, sizeof(*child));
	child->segment = segment;
	child->lower = span_of(str_lower(a, arena_dupn(a, segment.at, segment.n)));
	vec_add(a, sorted, child);
	memmove(sorted->at + low + 1, sorted->at + low, (sorted->n - 1 - low) * sizeof(void *));
	sorted->at[low] = child;
	return child;
}

static uint32_t segments_count(struct span path)
{
	return contract_template_segment(path.at, path.at + path.n);
}

static void tail_add(
	struct arena *a, struct node *node, const struct contract_path *p, const char *text)
{
	struct tail *t = arena_alloc(a, sizeof(*t));

	*t = (struct tail){ p, contract_template_segment(p->template, text + 1), span_of(text),
		span_of(str_lower(a, text)) };
	vec_add(a, &node->tails, t);
}

static void add_path(
	struct arena *a, struct node *node, const struct contract_path *p, bool with_tails)
{
	struct span left = { p->template, strlen(p->template) };

	if (left.n == 1)
		left.n = 0; /* "/": the root of the document */
	while (left.n > 0) {
		struct span segment = segment_cut(&left);

		if (segment.n == 1 && segment.at[0] == '*') {
			node->rest = p;
			return;
		}
		if (with_tails && segment_has_parameter(segment))
			tail_add(a, node, p, segment.at - 1);
		if (segment_is_parameter(segment)) {
			if (!node->any)
				node->any = arena_alloc(a, sizeof(*node->any));
			node = node->any;
		} else if (segment_has_parameter(segment)) {
			node = partly_made(a, node, segment);
		} else {
			node = literal_made(a, node, segment);
		}
	}
	node->here = p;
}

static bool child_shares_key(const struct node *node, size_t i)
{
	return (i > 0 && node->children[i - 1].key == node->children[i].key) ||
	       (i + 1 < node->n && node->children[i + 1].key == node->children[i].key);
}

/* has_fork: on the way here, another spelling could take a branch that is tried no later. */
static void rivals_mark(const struct route_base *base, const struct node *node, bool has_fork)
{
	const struct contract_path *here = node->here;
	const size_t n_texts = node->n + node->partly.n;

	if (here)
		base->may_have_rival[here - base->api->paths] = has_fork;
	if (node->rest)
		base->may_have_rival[node->rest - base->api->paths] =
			has_fork || n_texts > 0 || node->any;
	for (size_t i = 0; i < node->n; i++)
		rivals_mark(base, node->children[i].node, has_fork || child_shares_key(node, i));
	vec_foreach (const struct node *, partly, &node->partly)
		rivals_mark(base, partly, has_fork || n_texts > 1);
	if (node->any)
		rivals_mark(base, node->any, has_fork || n_texts > 0);
}

static bool base_path_has_longer(const struct contract *c, const char *base_path)
{
	const size_t n = strlen(base_path);

	for (size_t i = 0; i < c->n_apis; i++)
		if (strncasecmp(c->apis[i].base_path, base_path, n) == 0 &&
			c->apis[i].base_path[n] == '/')
			return true;
	return false;
}

/* Returns whether the text has neither a capital letter nor a semicolon. */
static bool text_is_plain(struct span text)
{
	for (size_t i = 0; i < text.n; i++)
		if ((text.at[i] >= 'A' && text.at[i] <= 'Z') || text.at[i] == ';')
			return false;
	return true;
}

static uint64_t depth_bit(uint32_t n_segments)
{
	return UINT64_C(1) << n_segments % 64;
}

static void base_summarize(struct arena *a, struct route_base *base, bool has_fork)
{
	base->is_plain = !has_fork;
	for (size_t i = 0; i < base->api->n_paths; i++) {
		const char *template = base->api->paths[i].template;

		base->depths |=
			depth_bit(segments_count(span_of(template)) - str_ends(template, "/*"));
		if (!text_is_plain(span_of(template))) /* the names of parameters do not count */
			base->is_plain &=
				text_is_plain(span_of(contract_template_shape(a, template)));
	}
	base->may_have_rival = arena_alloc(a, (base->api->n_paths + 1) * sizeof(bool));
	rivals_mark(base, base->paths, has_fork);
}

struct route_table *route_table_new(struct arena *a, const struct contract *c)
{
	struct route_table *table = arena_alloc(a, sizeof(*table));

	table->bases = arena_alloc(a, sizeof(*table->bases));
	for (size_t i = 0; i < c->n_apis; i++) {
		const struct contract_api *api = &c->apis[i];
		struct span left = { api->base_path, strlen(api->base_path) };
		struct route_base *base = arena_alloc(a, sizeof(*base));
		struct node *node = table->bases;
		bool spans = false;

		while (left.n > 0)
			node = literal_made(a, node, segment_cut(&left));
		base->api = api;
		base->paths = arena_alloc(a, sizeof(*base->paths));
		for (size_t k = 0; k < api->n_paths; k++)
			spans |= api->paths[k].spanning > 0;
		for (size_t k = 0; k < api->n_paths; k++)
			add_path(a, base->paths, &api->paths[k], spans);
		base_summarize(a, base, spans || base_path_has_longer(c, api->base_path));
		node->here = base;
	}
	return table;
}

struct route_table *route_table_of_paths(struct arena *a, struct contract_path *paths, size_t n)
{
	struct contract_api *api = arena_alloc(a, sizeof(*api));

	*api = (struct contract_api){ .base_path = "", .paths = paths, .n_paths = n };
	return route_table_new(a, &(struct contract){ .apis = api, .n_apis = 1 });
}

/* ---- finding ---- */

bool route_is_health(const struct route *route, const struct target *t)
{
	static const char health[] = "/health";
	const size_t n = sizeof(health) - 1;

	if (t->path.n < n || memcmp(t->path.at, health, n) != 0 ||
		(t->path.n > n && t->path.at[n] != '/'))
		return false;
	if (t->path.n <= n + 1)
		return true;
	if (route->api && route->api->has_only_routes)
		return false;
	return !route->path || !str_starts(route->path->template, "/health/");
}

static bool spans_eq_nocase(struct span x, struct span y)
{
	return x.n == y.n && strncasecmp(x.at, y.at, x.n) == 0;
}

static int segment_rank(struct span segment)
{
	return span_is(segment, "*")
		       ? 3
		       : segment_has_parameter(segment) + segment_is_parameter(segment);
}

/* In the order of match(). Templates that differ only in case show that the backend minds it.
 * Backends agree on no order from a spanning segment on, so there each precedes the other. */
static bool template_precedes(
	struct span x, struct span y, uint32_t x_spanning, uint32_t y_spanning)
{
	for (uint32_t i = 1; x.n > 0 && y.n > 0; i++) {
		const struct span s = segment_cut(&x), t = segment_cut(&y);
		int order = segment_rank(s) - segment_rank(t);

		if (i == y_spanning || (i == x_spanning && segment_rank(t) > 0))
			return true;
		if (order == 0 && segment_rank(s) == 1 && !spans_eq_nocase(s, t))
			order = segment_compare(s, t);
		if (order != 0)
			return order < 0;
	}
	return y.n > 0;
}

bool route_template_precedes(const char *x, const char *y)
{
	return template_precedes(span_of(x), span_of(y), 0, 0);
}

/* Of several, the one with the most segments. */
static const struct contract_path *tails_match(const struct node *node, struct span left)
{
	const struct tail *best = NULL;

	vec_foreach (const struct tail *, t, &node->tails)
		if (t->segment == t->path->spanning && segments_match_spanning(t->text, left) &&
			(!best || segments_count(t->text) > segments_count(best->text) ||
				(segments_count(t->text) == segments_count(best->text) &&
					template_precedes(t->text, best->text, 0, 0))))
			best = t;
	return best ? best->path : NULL;
}

/* A search that skips the routes without a method. */
struct fall {
	enum method method;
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
	if (!fall || !p || !p->is_route || path_has_method(p, fall->method) ||
		fall->n_skipped == ARRAY_LEN(fall->skipped))
		return p;
	fall->skipped[fall->n_skipped++] = p;
	return NULL;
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
			found = tails_match(node, left);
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
	if (!has_empty_segment(rest))
		ret->path = match(base->paths, rest, fall);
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

void route_fall_through(const struct route_table *table, const struct target *t, enum method method,
	struct route *route)
{
	if (!route->path || route->path->n_fallbacks == 0 || path_has_method(route->path, method))
		return;
	/* Declared this late, so that the usual call does not pay for clearing them. */
	struct fall fall = { .method = method };
	struct route wider;

	route_search(table, t, &fall, &wider);
	if (!wider.path)
		return;
	for (size_t i = 0; i < fall.n_skipped; i++)
		if (!path_falls_to(fall.skipped[i], &wider, method))
			return;
	*route = wider;
}

unsigned int route_methods(const struct route_table *table, const struct target *t)
{
	unsigned int methods = 0;
	struct route first;

	route_find(table, t, &first);
	for (unsigned int m = METHOD_GET; first.path && m < METHOD_OTHER; m <<= 1) {
		struct route route = first;

		route_fall_through(table, t, (enum method)m, &route);
		methods |= route.path->methods & m;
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

/* ---- finding without regard to case ---- */

struct search {
	const struct route *route; /* the exact one */
	const struct contract_api *api;
	bool (*accepts)(const void *arg, const struct route *rival);
	const void *arg;
};

static bool rival_is_accepted(const struct search *s, const struct contract_path *p)
{
	const struct route *own = s->route;

	if (!p)
		return false;
	if (s->api == own->api ? own->path && !template_precedes(span_of(p->template),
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

/* s.api is NULL while the node belongs to a base path. */
static bool rivals_search(struct search s, const struct node *node, struct span left)
{
	struct span segment;
	uint64_t key;

	if (!s.api && node->here) {
		const struct route_base *base = node->here;

		if (rivals_search((struct search){ s.route, base->api, s.accepts, s.arg },
			    base->paths, left))
			return true;
	}
	if (s.api && rival_is_accepted(&s, node->rest))
		return true;
	if (left.n == 0)
		return s.api && rival_is_accepted(&s, node->here);
	vec_foreach (const struct tail *, t, &node->tails)
		if (tail_may_span(t, s.route->path) && segments_match_spanning(t->lower, left) &&
			rival_is_accepted(&s, t->path))
			return true;
	segment = segment_cut(&left);
	key = key_of(segment);
	for (size_t i = position(node, key, span_of(""));
		i < node->n && node->children[i].key == key; i++)
		if (spans_eq_nocase(node->children[i].node->segment, segment) &&
			rivals_search(s, node->children[i].node, left))
			return true;
	vec_foreach (const struct node *, partly, &node->partly)
		if (segment_matches(partly->lower, segment) && rivals_search(s, partly, left))
			return true;
	return node->any && rivals_search(s, node->any, left);
}

bool route_has_rival(const struct route_table *table, const struct route *route, struct span lower,
	bool (*accepts)(const void *arg, const struct route *rival), const void *arg)
{
	return rivals_search((struct search){ route, NULL, accepts, arg }, table->bases, lower);
}

/* ---- forwarding ---- */

/* Characters that stand for themselves in a path: RFC 3986, pchar and "/". */
static bool stands_for_itself(unsigned char c)
{
	/* One bit for each character. Those from 0x20 to 0x7f are in the second to fourth word. */
	static const uint32_t bits[256 / 32] = { 0, 0x2fffffd2, 0x87ffffff, 0x47fffffe };

	return bits[c / 32] >> c % 32 & 1;
}

/* RFC 3986, 2.2: "%2C" and "," differ where a comma separates values. */
static bool is_reserved(unsigned char c)
{
	return c != '\0' && strchr("!$&'()*+,;=:@", c) != NULL;
}

struct span route_forward(struct arena *a, const struct route *route, struct span query)
{
	const struct span rest = route->rest;
	/* Only escapes need these two. */
	const char *sent = route->sent && memchr(route->sent, '%', rest.n) ? route->sent : NULL;
	struct span template = span_of(sent && route->path ? route->path->template : "");
	struct span own = template;
	static const char digits[] = "0123456789ABCDEF";
	char *out = arena_alloc(a, 3 * rest.n + query.n + 1);
	size_t n = 0, segment = 0;

	/* A path without escapes is usually forwarded as it is. */
	for (; !sent && n < rest.n && stands_for_itself((unsigned char)rest.at[n]); n++)
		out[n] = rest.at[n];
	for (size_t i = n; i < rest.n; i++) {
		unsigned char c = (unsigned char)rest.at[i];
		bool escaped = sent && *sent == '%';

		if (sent)
			sent += escaped ? 3 : 1;
		if (c == ROUTE_ENCODED_SLASH && escaped) {
			memcpy(out + n, sent - 3, 3);
			n += 3;
			continue;
		}
		if (c == '/' && template.n > 0 &&
			(++segment <= route->path->spanning ||
				segment > route->path->spanning + route->n_surplus))
			own = segment_cut(&template);
		/* A character of the template's own segment has one spelling: with another one it
		 * could be another operation of the backend. */
		if (escaped && c != '*' && memchr(own.at, c, own.n))
			escaped = false;
		if (stands_for_itself(c) && !(escaped && is_reserved(c))) {
			out[n++] = (char)c;
		} else {
			out[n++] = '%';
			out[n++] = digits[c >> 4];
			out[n++] = digits[c & 15];
		}
	}
	if (query.n > 0)
		memcpy(out + n, query.at, query.n);
	return (struct span){ out, n + query.n };
}
