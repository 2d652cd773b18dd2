/* How an index tells that the portal came or went. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"

/* The scene's namespace is the operator's. */
static int begin(void **state)
{
	const unsigned int kinds = 1U << KIND_API | 1U << KIND_SECURITY | 1U << KIND_CONFIG_MAP;
	struct scene *s;

	index_begin(state);
	s = *state;
	index_free(s->index);
	s->index = index_new(&s->clock, kinds, "shop");
	index_lead(s->index, true);
	return 0;
}

static void put_api_that_knows(struct scene *s, const char *name, long version)
{
	puts_api(s, &(struct api){ .name = name,
			    .generation = 1,
			    .observed = 1,
			    .dependencies = list_of(
				    s, input(s, KIND_CONFIG_MAP, "portal", version), NULL) });
}

static void apis_are_told_of_the_portal_one_by_one(void **state)
{
	SCENE;
	const int apis = 1000;
	long portal;

	for (int i = 0; i < apis; i++)
		put_api_that_knows(s, arena_printf(s->arena, "api-%d", i), 0);
	lists_end(s);
	passes(s, INDEX_PORTAL_FIRST_MS);
	is_quiet(s);
	portal = puts_object(s, KIND_CONFIG_MAP, "portal", NULL);
	passes(s, INDEX_PORTAL_FIRST_MS - 1);
	is_quiet(s);
	passes(s, 1);
	for (int i = 0; i < apis; i++) {
		struct index_message *m = told(s);

		assert_non_null(m);
		assert_string_equal(m->msg.cause, "ConfigMap portal appeared");
		assert_true(names(m, KIND_CONFIG_MAP, "portal"));
		put_api_that_knows(s, m->msg.ref.name, portal);
		is_quiet(s);
		passes(s, INDEX_PORTAL_MS);
	}
	is_quiet(s);
}

static void an_api_that_is_woken_meanwhile_learns_of_the_portal_with_that(void **state)
{
	SCENE;
	long doc = puts_object(s, KIND_CONFIG_MAP, "doc", NULL);

	api_reads(s, input(s, KIND_CONFIG_MAP, "portal", 0), input(s, KIND_CONFIG_MAP, "doc", doc));
	lists_end(s);
	puts_object(s, KIND_CONFIG_MAP, "portal", NULL);
	is_quiet(s);
	puts_object(s, KIND_CONFIG_MAP, "doc", NULL);
	assert_true(names(told(s), KIND_CONFIG_MAP, "portal"));
	passes(s, INDEX_PORTAL_FIRST_MS + INDEX_PORTAL_MS);
	is_quiet(s);
}

static void a_comparison_of_everything_keeps_the_order(void **state)
{
	SCENE;

	for (int i = 0; i < 3; i++)
		put_api_that_knows(s, arena_printf(s->arena, "api-%d", i), 0);
	lists_end(s);
	puts_object(s, KIND_CONFIG_MAP, "portal", NULL);
	index_compare_all(s->index);
	is_quiet(s);
	passes(s, INDEX_PORTAL_FIRST_MS);
	assert_non_null(told(s));
	is_quiet(s);
}

static void a_portal_that_comes_back_at_once_costs_one_look(void **state)
{
	SCENE;
	long portal = puts_object(s, KIND_CONFIG_MAP, "portal", NULL);

	put_api_that_knows(s, "store", portal);
	lists_end(s);
	deletes(s, KIND_CONFIG_MAP, "portal");
	passes(s, INDEX_PORTAL_FIRST_MS / 2);
	is_quiet(s);
	puts_object(s, KIND_CONFIG_MAP, "portal", NULL);
	passes(s, INDEX_PORTAL_FIRST_MS);
	wakes(s, "ConfigMap portal changed");
	is_quiet(s);
}

static void a_security_is_told_of_the_portal_at_once(void **state)
{
	SCENE;

	puts_object(s, KIND_SECURITY, "jwt",
		arena_printf(s->arena,
			"\"status\":{\"observedGeneration\":0,\"conditions\":[{\"type\":\"Ready\","
			"\"status\":\"True\"}],\"dependencies\":%s}",
			list_of(s, input(s, KIND_CONFIG_MAP, "portal", 0), NULL)));
	lists_end(s);
	while (told(s))
		;
	puts_object(s, KIND_CONFIG_MAP, "portal", NULL);
	says(s, "cr.security.shop.jwt", "ConfigMap portal appeared");
	is_quiet(s);
}

#define IN_A_SCENE(test) cmocka_unit_test_setup_teardown(test, begin, index_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		IN_A_SCENE(apis_are_told_of_the_portal_one_by_one),
		IN_A_SCENE(an_api_that_is_woken_meanwhile_learns_of_the_portal_with_that),
		IN_A_SCENE(a_comparison_of_everything_keeps_the_order),
		IN_A_SCENE(a_portal_that_comes_back_at_once_costs_one_look),
		IN_A_SCENE(a_security_is_told_of_the_portal_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
