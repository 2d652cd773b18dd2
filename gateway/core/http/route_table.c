/* Builds the route table of a contract. */
#include "gateway/core/http/route.h"
#include "gateway/core/http/route_trie.h"
#include "gateway/core/http/segment.h"
#include "lib/base/str.h"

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
