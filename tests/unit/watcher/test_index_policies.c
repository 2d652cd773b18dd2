/* APIPolicies have no namespace, and are one input of every API. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"

static const struct json *policy(struct scene *s)
{
	return json_format(s->arena,
		"{'kind':'APIPolicy','metadata':{'name':'company','resourceVersion':%s}}",
		text(s, ++s->version));
}

static void a_policy_causes_a_change_event_at_once_and_raises_the_mark(void **state)
{
	SCENE;
	const struct index_message *m;
	const struct json *object;

	lists_end(s);
	api_reads(s,
		"{\"kind\":\"APIPolicy\",\"namespace\":\"wso2-system\",\"name\":\"*\",\"resourceVersion\":\"\"}",
		NULL);
	is_quiet(s);
	object = policy(s);
	index_upsert(s->index, KIND_API_POLICY, object, meta_version(object));
	m = wakes(s, "APIPolicy * appeared");
	assert_int_equal(m->msg.system_mark, s->version);
	assert_true(ref_eq(*(const struct ref *)m->msg.moved.at[0],
		(struct ref){ KIND_API_POLICY, "wso2-system", ALL_NAMES }));
	is_quiet(s);
}

static size_t counted_with(struct scene *s, const char *status)
{
	puts_object(s, KIND_API, "store",
		arena_printf(s->arena,
			"\"status\":{\"conditions\":[{\"type\":\"PolicyApplied\",\"status\":\"%s\"}]}",
			status));
	return index_figures(s->index).without_policy;
}

static void apis_without_their_policy_are_counted(void **state)
{
	SCENE;

	assert_int_equal(counted_with(s, "False"), 1);
	assert_int_equal(counted_with(s, "True"), 0);
	assert_int_equal(counted_with(s, "Unknown"), 1);
	deletes(s, KIND_API, "store");
	puts_object(s, KIND_API, "other", NULL);
	assert_int_equal(index_figures(s->index).without_policy, 0);
}

static void apis_that_do_not_enforce_access_are_counted(void **state)
{
	SCENE;

	puts_object(s, KIND_API, "store",
		"\"status\":{\"conditions\":[{\"type\":\"AccessEnforced\",\"status\":\"False\"}]}");
	assert_int_equal(index_figures(s->index).unenforced, 1);
	puts_object(s, KIND_API, "store", NULL);
	assert_int_equal(index_figures(s->index).unenforced, 0);
}

static void a_gateway_with_an_expiring_secret_is_counted(void **state)
{
	SCENE;

	puts_object(s, KIND_SHARED_GATEWAY, "edge", "\"status\":{\"expiringSecret\":\"www-tls\"}");
	assert_int_equal(index_figures(s->index).expiring, 1);
	puts_object(s, KIND_SHARED_GATEWAY, "edge", NULL);
	assert_int_equal(index_figures(s->index).expiring, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			a_gateway_with_an_expiring_secret_is_counted, index_begin, index_end),
		cmocka_unit_test_setup_teardown(
			apis_that_do_not_enforce_access_are_counted, index_begin, index_end),
		cmocka_unit_test_setup_teardown(
			a_policy_causes_a_change_event_at_once_and_raises_the_mark, index_begin,
			index_end),
		cmocka_unit_test_setup_teardown(
			apis_without_their_policy_are_counted, index_begin, index_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
