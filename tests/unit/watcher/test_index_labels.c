/* An edit of a TargetEndpoint's labels raises no generation, but causes a wake. */
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"

static void puts_endpoint(struct scene *s, const char *team, const char *observed_team)
{
	struct arena *a = s->arena;
	struct json *te = json_format(a,
		"{'kind':'TargetEndpoint','metadata':{'namespace':'shop','name':'products','uid':'u',"
		"'generation':1,'resourceVersion':%s,'labels':{'team':%s}},'status':{'observedGeneration':1,"
		"'conditions':[{'type':'Ready','status':'True'}]}}",
		text(s, ++s->version), team);

	if (observed_team)
		json_set_str(a, json_sub(a, te, "status"), STATUS_OBSERVED_LABELS,
			labels_version(a, json_format(a, "{'metadata':{'labels':{'team':%s}}}",
						  observed_team)));
	index_upsert(s->index, KIND_TARGET_ENDPOINT, te, text(s, s->version));
}

static void an_edit_of_a_backends_labels_is_woken_once(void **state)
{
	SCENE;

	puts_endpoint(s, "a", NULL); /* as an earlier release left it */
	lists_end(s);
	is_quiet(s);
	puts_endpoint(s, "b", NULL);
	assert_string_equal(told(s)->msg.cause, "labels changed");
	puts_endpoint(s, "b", NULL);
	is_quiet(s);
	puts_endpoint(s, "a", "a");
	is_quiet(s);
	puts_endpoint(s, "b", "a");
	assert_non_null(told(s));
	index_compare_all(s->index);
	assert_non_null(told(s));
	puts_endpoint(s, "b", "b");
	index_compare_all(s->index);
	is_quiet(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			an_edit_of_a_backends_labels_is_woken_once, index_begin, index_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
