#include "compiler/diff/path.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/diff/message.h"
#include "compiler/openapi/template.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Returns the next segment and advances *template. The segment is empty at the end. */
static struct span segment_take(const char **template)
{
	const char *start = *template + (**template == '/');
	const struct span segment = { start, strcspn(start, "/") };

	*template = start + segment.n;
	return segment;
}

static bool segments_overlap(struct span x, struct span y)
{
	if (!segment_has_parameter(y))
		return segment_matches(x, y);
	return segment_has_parameter(x) ? segment_patterns_overlap(x, y) : segment_matches(y, x);
}

/* Returns a negative number if the gateway tries x before y. */
static int segments_order(struct span x, struct span y)
{
	const int order = segment_has_parameter(x) - segment_has_parameter(y);

	return order != 0 ? order : segment_compare(x, y);
}

/* Compares the templates segment by segment. A segment "*" matches the rest of a URL, and is tried
 * after all other segments. */
bool template_shadows(const char *added, const char *old)
{
	int order = 0; /* the routing order of the first segments that differ */

	for (;;) {
		const struct span x = segment_take(&added), y = segment_take(&old);

		if (span_is(x, "*") || (x.n == 0 && y.n == 0))
			return order < 0;
		if (span_is(y, "*"))
			return order <= 0;
		if (x.n == 0 || y.n == 0 || !segments_overlap(x, y))
			return false;
		if (order == 0)
			order = segments_order(x, y);
	}
}

bool template_takes_calls(
	struct diff *d, const char *added, const char *old, const struct model_operation *op)
{
	while (*added && *old) {
		const struct span x = segment_take(&added), y = segment_take(&old);

		if (segment_is_parameter(y) && !segment_has_parameter(x) && !span_is(x, "*") &&
			!path_parameter_may_be(d, op, arena_dupn(d->a, y.at + 1, y.n - 2),
				arena_dupn(d->a, x.at, x.n)))
			return false;
	}
	return true;
}

/* ---- all added paths ---- */

struct added_path {
	const char *shape; /* the template without parameter names */
	struct model_path *path;
};

static int shapes_compare(const void *x, const void *y)
{
	return strcmp(((const struct added_path *)x)->shape, ((const struct added_path *)y)->shape);
}

struct added_paths paths_added(struct arena *a, const struct model *old, const struct model *fresh)
{
	const struct map known = model_paths_by_shape(a, old);
	struct added_paths added = { .at = arena_alloc(
					     a, (fresh->paths.n + 1) * sizeof(*added.at)) };

	vec_foreach (struct model_path *, path, &fresh->paths) {
		const char *shape = contract_template_shape(a, path->template);

		if (!map_get(&known, span_of(shape)))
			added.at[added.n++] = (struct added_path){ shape, path };
	}
	qsort(added.at, added.n, sizeof(*added.at), shapes_compare);
	return added;
}

enum bound {
	BOUND_FIRST,
	BOUND_END,
};

/* Returns a bound of the range of shapes that begin with the prefix, by binary search. */
static size_t range_bound(const struct added_paths *added, struct span prefix, enum bound bound)
{
	size_t low = 0, high = added->n;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;
		const int order = strncmp(added->at[middle].shape, prefix.at, prefix.n);

		if (order < 0 || (order == 0 && bound == BOUND_END))
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void range_search(struct diff *d, const struct added_path *first,
	const struct added_path *end, const char *old, struct vec *ret)
{
	for (const struct added_path *p = first; p < end && diff_spend(d, strlen(old)); p++)
		if (template_shadows(p->path->template, old))
			vec_add(d->a, ret, p->path);
}

/* A literal segment is tried first, so a shadowing path must first differ from the old one where
 * that has a parameter or a wildcard. Only such paths are searched. */
struct vec paths_shadowing(struct diff *d, const struct added_paths *added, const char *old)
{
	const char *shape = arena_printf(d->a, "%s/", contract_template_shape(d->a, old));
	struct vec found = { 0 };

	for (const char *rest = shape; rest[0] && rest[1];) {
		const struct span before = { shape, (size_t)(rest - shape) };
		const struct span segment = segment_take(&rest);
		const struct span through = { shape, (size_t)(rest - shape) + 1 };

		if (!segment_has_parameter(segment) && !span_is(segment, "*"))
			continue;
		/* The paths that agree before the segment surround those that agree in it, too. */
		range_search(d, added->at + range_bound(added, before, BOUND_FIRST),
			added->at + range_bound(added, through, BOUND_FIRST), old, &found);
		range_search(d, added->at + range_bound(added, through, BOUND_END),
			added->at + range_bound(added, before, BOUND_END), old, &found);
	}
	return found;
}
