#include "compiler/openapi/stem_index.h"
#include "compiler/openapi/template.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/unit.h"

static const struct stem_path *path_of(struct arena *a, struct map *stems, const char *template)
{
	struct stem_path *path = arena_alloc(a, sizeof(*path));

	path->stems = stems_of(a, stems, template);
	path->takes_several = str_ends(template, "/*");
	return path;
}

static struct stem_index index_of(struct arena *a, struct map *stems, const struct vec *templates)
{
	struct stem_index index = { 0 };

	vec_foreach (char *, template, templates)
		stem_index_add(a, &index, path_of(a, stems, template), template);
	return index;
}

/* Adds every template below the prefix with up to `depth` further segments. */
static void templates_add(struct arena *a, const char *prefix, int depth, struct vec *to)
{
	static const char *const segments[] = { "a", "b", "a.json", "{x}", "{x}.json" };

	vec_add(a, to, arena_dup(a, *prefix ? prefix : "/"));
	vec_add(a, to, arena_printf(a, "%s/*", prefix));
	for (size_t i = 0; depth > 0 && i < ARRAY_LEN(segments); i++)
		templates_add(a, arena_printf(a, "%s/%s", prefix, segments[i]), depth - 1, to);
}

static void every_overlapping_path_is_found(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct vec all = { 0 };
	struct map stems = { 0 };

	templates_add(a, "", 3, &all);
	const struct stem_index index = index_of(a, &stems, &all);

	vec_foreach (const char *, own, &all) {
		const struct vec found = stem_index_find(a, &index, path_of(a, &stems, own));
		size_t n = 0;

		vec_foreach (const char *, other, &all)
			if (n < found.n && found.at[n] == other)
				n++;
			else if (templates_overlap(own, other))
				fail_msg("%s overlaps %s", own, other);
		assert_int_equal(n, found.n); /* so they are in order, and each is there once */
	}
}

static void a_suffix_is_ignored_and_another_segment_is_not(void **state UNUSED)
{
	static const char *const templates[] = { "/v1/a.json", "/v1/b", "/v2/a", "/v1/a/b" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct vec all = { 0 };
	struct map stems = { 0 };

	for (size_t i = 0; i < ARRAY_LEN(templates); i++)
		vec_add(a, &all, arena_dup(a, templates[i]));
	const struct stem_index index = index_of(a, &stems, &all);
	const struct vec found = stem_index_find(a, &index, path_of(a, &stems, "/v1/a"));

	assert_int_equal(found.n, 1);
	assert_string_equal(found.at[0], "/v1/a.json");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_overlapping_path_is_found),
		cmocka_unit_test(a_suffix_is_ignored_and_another_segment_is_not),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
