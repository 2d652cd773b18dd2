/* A SharedGateway is reconciled when an API of its namespace joins or leaves a gateway. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/members.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"

#define SUBJECT "cr.sharedgateway.shop.common"
#define JOINED "\"spec\":{\"sharedGateway\":\"common\"}"
#define LEAVING "\"status\":{\"sharedGateways\":[\"common\"]}"

/* Stores the status that api-svc writes after it has read the API "orders" with these fields. */
static void gateway_records(struct scene *s, const char *fields)
{
	struct object api = { .ref = { KIND_API, "shop", "orders" },
		.json = json_of(s, KIND_API, "orders", fields) };
	struct vec apis = { 0 };
	const char *version;

	vec_add(s->arena, &apis, &api);
	version = meta_version(members_json(s->arena, &apis));
	puts_object(s, KIND_SHARED_GATEWAY, "common",
		arena_printf(s->arena,
			"\"status\":{\"dependencies\":[{\"kind\":\"API\",\"namespace\":\"shop\","
			"\"name\":\"*\",\"resourceVersion\":\"%s\"}]}",
			version ? version : ""));
	is_quiet(s);
}

static void member_join(struct scene *s)
{
	lists_end(s);
	gateway_records(s, NULL);
	puts_object(s, KIND_API, "orders", JOINED);
	assert_true(names(says(s, SUBJECT, "API * appeared"), KIND_API, ALL_NAMES));
	gateway_records(s, JOINED);
}

static void only_joining_and_leaving_cause_a_change_event(void **state)
{
	SCENE;

	member_join(s);
	puts_object(s, KIND_API, "dedicated", NULL);
	puts_object(s, KIND_API, "orders", JOINED "," LEAVING);
	puts_object(s, KIND_API, "orders", LEAVING);
	is_quiet(s);
	puts_object(s, KIND_API, "orders", NULL);
	assert_string_equal(told(s)->subject, SUBJECT);
	gateway_records(s, NULL);
}

static void a_relist_keeps_members_and_finds_a_missed_deletion(void **state)
{
	SCENE;

	member_join(s);
	index_list_begins(s->index, KIND_API);
	puts_object(s, KIND_API, "orders", JOINED);
	index_list_ended(s->index, KIND_API, text(s, s->version));
	is_quiet(s);
	index_list_begins(s->index, KIND_API);
	index_list_ended(s->index, KIND_API, text(s, ++s->version));
	assert_string_equal(told(s)->subject, SUBJECT);
	assert_string_equal(told(s)->subject, "cr.api.shop.orders");
	gateway_records(s, NULL);
}

static void the_metrics_have_the_fullest_gateway(void **state)
{
	SCENE;

	assert_null(index_figures(s->index).fullest_gateway);
	puts_object(s, KIND_SHARED_GATEWAY, "a",
		"\"status\":{\"usedPercent\":{\"documents\":3,\"memory\":85}}");
	puts_object(
		s, KIND_SHARED_GATEWAY, "b", "\"status\":{\"usedPercent\":{\"credentials\":40}}");
	assert_string_equal(index_figures(s->index).fullest_gateway, "shop/a");
	assert_int_equal(index_figures(s->index).fullest_percent, 85);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			only_joining_and_leaving_cause_a_change_event, index_begin, index_end),
		cmocka_unit_test_setup_teardown(
			a_relist_keeps_members_and_finds_a_missed_deletion, index_begin, index_end),
		cmocka_unit_test_setup_teardown(
			the_metrics_have_the_fullest_gateway, index_begin, index_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
