/* Members whose base paths lie below each other. "store" is the outer one, at /v1. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define HIDDEN "{'routes':[{'path':'/inner/*','hidden':true}]}"
#define OUTER_INGRESS "api-operator-ingress-store"
#define INNER_INGRESS "api-operator-ingress-inner"

static void inner_spec(struct served *s, const char *members)
{
	served_put(s, "API", "inner", arena_printf(s->arena, "'spec':{%s}", members));
}

static void inner_says(struct served *s, const char *text)
{
	sharing_says(s, KIND_API, "inner", "Ready", text);
}

static struct served *nested_new(struct arena *a)
{
	struct served *s = sharing_with_member(a);

	served_spec(s, HIDDEN);
	sharing_add_member(s, "inner", "/v1/inner");
	sharing_settle(s);
	inner_says(s, "True");
	return s;
}

static void hosts_set(struct served *s, const char *host)
{
	served_spec(s, arena_printf(s->arena, "{'ingressHostname':'%s'}", host));
	inner_spec(s, arena_printf(s->arena, "'ingressHostname':'%s'", host));
	sharing_settle_under_calls(s);
}

static void the_second_member_is_told_the_route_to_add(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	sharing_add_member(s, "inner", "/v1/inner");
	sharing_settle_under_calls(s);
	inner_says(s, "add {path: /inner/*, hidden: true} to spec.routes of that API");
	served_spec(s, HIDDEN);
	sharing_settle_under_calls(s);
	inner_says(s, "True");

	sharing_add_member(s, "site", "/");
	sharing_settle_under_calls(s);
	sharing_says(s, KIND_API, "site", "Ready", "keep or add {path: /v1/");
	served_says(s, "Ready", "True");
}

static void only_a_route_that_hides_every_call_makes_room(void **state UNUSED)
{
	static const char *const routes[] = {
		"{'path':'/Inner/*','hidden':true}",
		"{'path':'/inner/x/*','hidden':true}",
		"{'path':'/inner','methods':['GET'],'hidden':true}",
		"{'path':'/inner/*','open':true,'respond':{'status':404}}",
		"{'path':'/inner/*','hidden':true},{'path':'/inner/a/*','hidden':false,'open':true,'respond':{'status':200}}",
	};

	for (size_t i = 0; i < ARRAY_LEN(routes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = sharing_with_member(a);

		served_spec(s, arena_printf(a, "{'routes':[%s]}", routes[i]));
		sharing_add_member(s, "inner", "/v1/inner");
		sharing_settle(s);
		served_says(s, "Ready", "True");
		inner_says(s, "False BasePathTaken");
	}
}

static void the_route_stays_while_the_inner_member_exists(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = nested_new(a);

	served_spec(s, "{'routes':[]}");
	inner_spec(s, "'operations':[{'match':'typo','open':true}]");
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "keep or add {path: /inner/*, hidden: true}");
	assert_null(sharing_file(s, "team", "store_candidate"));
	sharing_assert_file(s, "team", "store_conf", "/inner/*");
	assert_non_null(sharing_file(s, "team", "inner_conf"));

	memory_delete(&s->memory, KIND_API, "shop", "inner");
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
}

static void an_internal_member_does_not_join_below_an_ingress(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_spec(s, HIDDEN);
	served_spec(s, "{'ingressHostname':'shop.example'}");
	sharing_settle(s);
	sharing_add_member(s, "inner", "/v1/inner");
	for (int step = 0; step < 10; step++) {
		sharing_step(s);
		assert_null(sharing_file(s, "team", "inner_candidate"));
		assert_non_null(served_get(s, KIND_INGRESS, OUTER_INGRESS));
	}
	inner_says(s, "the Ingress for shop.example of API \"store\" would also publish");
	inner_spec(s, "'ingressHostname':'other.example'");
	sharing_settle(s);
	inner_says(s, "False BasePathTaken");
	inner_spec(s, "'ingressHostname':'shop.example'");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	assert_non_null(served_get(s, KIND_INGRESS, INNER_INGRESS));
	assert_non_null(served_get(s, KIND_INGRESS, OUTER_INGRESS));
}

static void the_outer_member_gets_no_ingress_that_the_inner_one_lacks(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = nested_new(a);

	served_spec(s, "{'ingressHostname':'shop.example'}");
	for (int step = 0; step < 10; step++) {
		sharing_step(s);
		assert_null(served_get(s, KIND_INGRESS, OUTER_INGRESS));
	}
	served_says(s, "Programmed", "would also publish API \"inner\"");

	/* The refused edit of its neighbour does not hold up the inner member. */
	inner_spec(s, "'timeoutSeconds':7");
	sharing_settle_under_calls(s);
	inner_says(s, "True");
}

static void the_inner_member_alone_may_be_public(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = nested_new(a);

	inner_spec(s, "'ingressHostname':'shop.example'");
	sharing_settle(s);
	assert_non_null(served_get(s, KIND_INGRESS, INNER_INGRESS));
	assert_null(served_get(s, KIND_INGRESS, OUTER_INGRESS));
}

static void nested_members_change_their_host_only_together(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = nested_new(a);

	hosts_set(s, "shop.example");
	inner_spec(s, "'ingressHostname':''");
	sharing_settle_under_calls(s);
	sharing_says(s, KIND_API, "inner", "Programmed", "would also publish");
	assert_non_null(served_get(s, KIND_INGRESS, OUTER_INGRESS));
	assert_non_null(served_get(s, KIND_INGRESS, INNER_INGRESS));

	hosts_set(s, "new.example");
	served_assert_has(s, served_get(s, KIND_INGRESS, OUTER_INGRESS), "new.example");
	served_assert_has(s, served_get(s, KIND_INGRESS, INNER_INGRESS), "new.example");
	hosts_set(s, "");
	assert_null(served_get(s, KIND_INGRESS, OUTER_INGRESS));
	assert_null(served_get(s, KIND_INGRESS, INNER_INGRESS));
	inner_says(s, "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_second_member_is_told_the_route_to_add),
		cmocka_unit_test(only_a_route_that_hides_every_call_makes_room),
		cmocka_unit_test(the_route_stays_while_the_inner_member_exists),
		cmocka_unit_test(an_internal_member_does_not_join_below_an_ingress),
		cmocka_unit_test(the_outer_member_gets_no_ingress_that_the_inner_one_lacks),
		cmocka_unit_test(the_inner_member_alone_may_be_public),
		cmocka_unit_test(nested_members_change_their_host_only_together),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
