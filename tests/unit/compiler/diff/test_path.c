/* toolkit diff has to see paths as the gateway's router does. */
#include "compiler/diff/path.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "tests/support/unit.h"

static const char *const segments[] = { "a", "a.b", "{p}", "a{p}", "b{p}", "{p}.b", "{p}.{q}",
	"{p}-{q}" };
/* One for each pair of segments that some text matches. */
static const char *const values[] = { "a", "a.b", "x", "ax", "bx", "ax-x.b", "bx-x.b" };

/* All sequences of up to `depth` words, and the empty one as "". */
static struct vec paths_of(struct arena *a, const char *const *words, size_t n, int depth)
{
	struct vec all = { 0 };
	size_t first = 0;

	vec_add(a, &all, arena_dup(a, ""));
	for (int d = 0; d < depth; d++)
		for (const size_t end = all.n; first < end; first++)
			for (size_t i = 0; i < n; i++)
				vec_add(a, &all,
					arena_printf(a, "%s/%s", (char *)all.at[first], words[i]));
	return all;
}

static bool router_moves_a_url(char *added, char *old, const struct vec *urls)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract_path paths[] = { { .template = old }, { .template = added } };
	struct contract_api apis[] = { { .base_path = "", .paths = paths, .n_paths = 1 },
		{ .base_path = "", .paths = paths, .n_paths = 2 } };
	const struct route_table *before =
		route_table_new(a, &(struct contract){ .apis = &apis[0], .n_apis = 1 });
	const struct route_table *after =
		route_table_new(a, &(struct contract){ .apis = &apis[1], .n_apis = 1 });

	vec_foreach (const char *, url, urls) {
		const struct target t = { .path = span_of(*url ? url : "/") };
		struct route x, y;

		route_find(before, &t, &x);
		route_find(after, &t, &y);
		if (x.path && y.path != x.path)
			return true;
	}
	return false;
}

/* Asserts that the indexed search finds the same paths as a comparison with each template. */
static void search_check(struct arena *a, const struct vec *templates)
{
	struct diff d = { .a = a, .budget = { .steps = INT64_MAX, .max_used = SIZE_MAX } };
	struct model all = { 0 };

	vec_foreach (char *, template, templates) {
		struct model_path *path = arena_alloc(a, sizeof(*path));

		path->template = template;
		vec_add(a, &all.paths, path);
	}
	const struct added_paths added = paths_added(a, &(struct model){ 0 }, &all);

	vec_foreach (const char *, old, templates) {
		const struct vec paths = paths_shadowing(&d, &added, old);
		struct vec found = { 0 };

		vec_foreach (const struct model_path *, path, &paths)
			vec_add(a, &found, arena_dup(a, path->template));
		vec_foreach (const char *, other, templates)
			if (template_shadows(other, old) != vec_has_str(&found, other))
				fail_msg("new %s, old %s: paths_shadowing disagrees", other, old);
	}
}

static void a_path_shadows_another_exactly_if_the_router_moves_a_url(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct vec urls = paths_of(a, values, ARRAY_LEN(values), 2);
	const struct vec stems = paths_of(a, segments, ARRAY_LEN(segments), 2);
	struct vec templates = { 0 };

	vec_foreach (const char *, stem, &stems) {
		vec_add(a, &templates, arena_dup(a, *stem ? stem : "/"));
		vec_add(a, &templates, arena_printf(a, "%s/*", stem));
	}
	vec_foreach (char *, added, &templates)
		vec_foreach (char *, old, &templates)
			if (added != old && template_shadows(added, old) !=
						    router_moves_a_url(added, old, &urls))
				fail_msg("new %s, old %s: template_shadows returns %d", added, old,
					template_shadows(added, old));
	search_check(a, &templates);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_path_shadows_another_exactly_if_the_router_moves_a_url),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
