#include "compiler/openapi/path_index.h"

#include <stdlib.h>

#include "compiler/openapi/template.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* All segments with a parameter share one child, so a search yields candidates. */
struct path_node {
	struct vec ending;    /* struct indexed_path * that have no further segment */
	struct vec wildcards; /* the same for those with a wildcard as the next segment */
	struct map by_segment;
	struct vec children; /* the values of by_segment */
};

static const char parameter_key[] = "{}";

static struct span segments_of(const char *template)
{
	return span_of(str_eq(template, "/") ? "" : template);
}

static void node_add(struct arena *a, struct path_node *node, struct indexed_path *p)
{
	struct span left = segments_of(p->template);

	while (left.n > 0 && !span_is(left, "/*")) {
		const struct span segment = segment_cut(&left);
		const struct span key =
			segment_has_parameter(segment) ? span_of(parameter_key) : segment;
		struct path_node *child = map_get(&node->by_segment, key);

		if (!child) {
			child = arena_alloc(a, sizeof(*child));
			map_set(a, &node->by_segment, key, child);
			vec_add(a, &node->children, child);
		}
		node = child;
	}
	vec_add(a, left.n > 0 ? &node->wildcards : &node->ending, p);
}

struct path_index path_index_build(struct arena *a, const struct model *m)
{
	struct path_index index = { a, .root = arena_alloc(a, sizeof(*index.root)) };

	vec_foreach (const struct model_path *, p, &m->paths) {
		struct indexed_path *entry = arena_alloc(a, sizeof(*entry));

		*entry = (struct indexed_path){ p, template_comparable(a, p), p_i };
		vec_add(a, &index.paths, entry);
		node_add(a, index.root, entry);
	}
	return index;
}

struct search {
	struct arena *a;
	const char *template;
	struct vec found;
};

static void candidates_check(struct search *s, const struct vec *candidates)
{
	vec_foreach (struct indexed_path *, p, candidates)
		if (templates_overlap(s->template, p->template))
			vec_add(s->a, &s->found, p);
}

/* `left` is the part of the template that the way to the node has not matched. */
static void node_search(struct search *s, const struct path_node *node, struct span left)
{
	if (!node)
		return;
	const bool takes_rest = span_is(left, "/*");

	candidates_check(s, &node->wildcards);
	if (left.n == 0 || takes_rest)
		candidates_check(s, &node->ending);
	if (left.n == 0)
		return;
	const struct span segment = takes_rest ? left : segment_cut(&left);

	if (takes_rest || segment_has_parameter(segment)) {
		vec_foreach (const struct path_node *, child, &node->children)
			node_search(s, child, left);
		return;
	}
	node_search(s, map_get(&node->by_segment, segment), left);
	node_search(s, map_get(&node->by_segment, span_of(parameter_key)), left);
}

static int numbers_compare(const void *x, const void *y)
{
	const size_t m = (*(const struct indexed_path *const *)x)->number;
	const size_t n = (*(const struct indexed_path *const *)y)->number;

	return (m > n) - (m < n);
}

struct vec path_index_find(const struct path_index *index, const char *template)
{
	struct search s = { index->a, .template = template };

	node_search(&s, index->root, segments_of(template));
	if (s.found.n > 1)
		qsort(s.found.at, s.found.n, sizeof(void *), numbers_compare);
	return s.found;
}

struct vec path_index_find_paths(const struct path_index *index, const char *template)
{
	struct vec found = path_index_find(index, str_lower(index->a, template));

	vec_foreach (const struct indexed_path *, p, &found)
		found.at[p_i] = (void *)(uintptr_t)p->path;
	return found;
}
