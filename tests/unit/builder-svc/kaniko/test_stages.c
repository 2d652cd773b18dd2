#include "builder-svc/kaniko/stages.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define FROM "FROM toolkit:1 AS build\nRUN [\"x\"]\nLABEL early=\"1\"\n\nFROM runtime:1\n"
#define COPY "COPY --from=build /out/a.json /etc/gateway/b.json\n"

static void images_file_and_labels_of_the_last_stage_are_read(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct stages *s = stages_parse(
		a, FROM "LABEL org.example.title=\"a \\\"b\\\"=c\"\n" COPY "LABEL v=\"\"");

	assert_non_null(s);
	assert_string_equal(s->toolkit_image, "toolkit:1");
	assert_string_equal(s->runtime_image, "runtime:1");
	assert_string_equal(s->source, "/out/a.json");
	assert_string_equal(s->destination, "/etc/gateway/b.json");
	assert_string_equal(
		json_text(a, s->labels), "{\"org.example.title\":\"a \\\"b\\\"=c\",\"v\":\"\"}");
}

static void any_other_last_stage_is_refused(void **state UNUSED)
{
	static const char *const texts[] = {
		NULL,
		FROM,
		"FROM runtime:1\n" COPY,
		"FROM toolkit:1 AS build\nFROM $(IMAGE)\n" COPY,
		FROM COPY COPY,
		FROM COPY "FROM third:1\n",
		FROM COPY "RUN [\"x\"]\n",
		FROM COPY "LABEL a=b\n",
		FROM COPY "LABEL a\n",
		FROM COPY "LABEL a=\"b\" c=\"d\"\n",
		FROM "COPY a b\n",
		FROM "COPY --from=build /out/a.json\n",
		FROM "COPY --from=build /kaniko/.docker/config.json /etc/gateway/b.json\n",
		FROM "COPY --from=build /out/../kaniko/.docker/config.json /etc/gateway/b.json\n",
		FROM "COPY --from=build /out/a.json /usr/bin/gateway\n",
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		if (stages_parse(a, texts[i]))
			fail_msg("accepted: %s", texts[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(images_file_and_labels_of_the_last_stage_are_read),
		cmocka_unit_test(any_other_last_stage_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
