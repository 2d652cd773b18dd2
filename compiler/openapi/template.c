#include "compiler/openapi/template.h"

#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Returns the segments of a template. The root has none. */
static struct span segments_of(const char *template)
{
	return span_of(str_eq(template, "/") ? "" : template);
}

static bool segment_covers(struct span wide, struct span narrow)
{
	if (!segment_has_parameter(wide))
		return wide.n == narrow.n && memcmp(wide.at, narrow.at, wide.n) == 0;
	if (segment_is_parameter(wide))
		return true;
	return segment_has_parameter(narrow) ? segment_compare(wide, narrow) == 0
					     : segment_matches(wide, narrow);
}

bool segment_patterns_overlap(struct span x, struct span y)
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
	if (!segment_has_parameter(x) || !segment_has_parameter(y))
		return segment_covers(x, y) || segment_covers(y, x);
	return segment_patterns_overlap(x, y);
}

bool templates_overlap(const char *x, const char *y)
{
	struct span s = segments_of(x), t = segments_of(y);

	while (!span_is(s, "/*") && !span_is(t, "/*")) {
		if (s.n == 0 || t.n == 0)
			return s.n == t.n;
		if (!segments_overlap(segment_cut(&s), segment_cut(&t)))
			return false;
	}
	return true;
}

bool template_covers(const char *wide, const char *narrow)
{
	struct span s = segments_of(wide), t = segments_of(narrow);

	while (!span_is(s, "/*")) {
		if (s.n == 0 || t.n == 0)
			return s.n == t.n;
		if (span_is(t, "/*") || !segment_covers(segment_cut(&s), segment_cut(&t)))
			return false;
	}
	return true;
}

const char *templates_intersect(struct arena *a, const char *x, const char *y)
{
	struct span s = segments_of(x), t = segments_of(y);
	const char *common = "";

	while (s.n > 0 && t.n > 0 && !span_is(s, "/*") && !span_is(t, "/*")) {
		const struct span u = segment_cut(&s), v = segment_cut(&t);
		const struct span narrower = segment_covers(u, v) ? v : u;

		common = arena_printf(a, "%s/%.*s", common, (int)narrower.n, narrower.at);
	}
	common = arena_printf(a, "%s%s", common, span_is(s, "/*") ? t.at : s.at);
	return *common ? common : "/";
}

const char *template_comparable(struct arena *a, const struct model_path *p)
{
	const char *lower = str_lower(a, p->template);
	struct span left = span_of(lower);

	if (!p->spanning)
		return lower;
	for (uint32_t i = 0; i < p->spanning; i++)
		(void)segment_cut(&left);
	return arena_printf(a, "%.*s/*", (int)(left.at - lower), lower);
}

const char **templates_comparable(const struct model *m)
{
	const char **templates = arena_alloc(m->reader.a, (m->paths.n + 1) * sizeof(*templates));

	vec_foreach (const struct model_path *, p, &m->paths)
		templates[p_i] = template_comparable(m->reader.a, p);
	return templates;
}
