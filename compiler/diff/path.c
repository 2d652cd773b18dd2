#include "compiler/diff/path.h"

#include <string.h>

#include "compiler/diff/message.h"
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

/* Returns whether two segments with parameters can match the same text. Parameters match anything,
 * so only the literal prefixes and suffixes have to agree. */
static bool patterns_overlap(struct span x, struct span y)
{
	for (size_t i = 0; x.at[i] != '{' && y.at[i] != '{'; i++)
		if (x.at[i] != y.at[i])
			return false;
	for (size_t i = 1; x.at[x.n - i] != '}' && y.at[y.n - i] != '}'; i++)
		if (x.at[x.n - i] != y.at[y.n - i])
			return false;
	return true;
}

static bool segments_overlap(struct span x, struct span y)
{
	if (!segment_has_parameter(y))
		return segment_matches(x, y);
	return segment_has_parameter(x) ? patterns_overlap(x, y) : segment_matches(y, x);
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
	struct reader *r, const char *added, const char *old, const struct model_operation *op)
{
	while (*added && *old) {
		const struct span x = segment_take(&added), y = segment_take(&old);

		if (segment_is_parameter(y) && !segment_has_parameter(x) && !span_is(x, "*") &&
			!path_parameter_may_be(r, op, arena_dupn(r->a, y.at + 1, y.n - 2),
				arena_dupn(r->a, x.at, x.n)))
			return false;
	}
	return true;
}
