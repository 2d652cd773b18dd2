/* api-svc tells an edit from a revision that was accepted before. */
#include "api-svc/inputs/inputs.h"
#include "api-svc/reconcile.h"
#include "api-svc/rollout/accepted_revision.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/svc/service.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define HOOK "x-apim-request-hook: a.lua"
#define RULE "'operations':[{'match':'GET /x','timeoutSeconds':5}]"

static bool verdict;

static bool verdict_record(const struct world *w, struct plan *p, struct err *err)
{
	struct inputs in;

	api_inputs_read(w, &in);
	if (!inputs_are_valid(&in))
		fail_msg("%s", inputs_problems(&in, PROBLEM_INVALID).message);
	verdict = revision_is_accepted(&in);
	return api_reconcile(w, p, err);
}

/* Reconciles the API once, and returns whether that reconcile saw an edit. */
static bool is_edit(struct served *s)
{
	const struct service *real = s->rt.service;
	struct service observed = *real;

	observed.reconcile = verdict_record;
	s->rt.service = &observed;
	served_reconcile(s);
	s->rt.service = real;
	return !verdict;
}

/* Returns a ready API with a rule, Securities and a hook. */
static struct served *accepted(struct arena *a, bool is_member)
{
	struct served *s = is_member ? sharing_with_member(a) : sharing_new(a);

	served_put(s, "ConfigMap", "hooks", "'data':{'a.lua':'return'}");
	served_spec(s, "{'definition':{'hooks':['hooks']}," RULE "}");
	sharing_protect(s);
	served_document(s, "v1", HOOK);
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

/* Begins a new generation, about which the status proves nothing. A member has no replicas. */
static void scale(struct served *s, bool is_member, int n)
{
	served_spec(s, arena_printf(s->arena,
			       is_member ? "{'updateTimeStamp':'%d'}" : "{'replicas':%d}", n));
}

static void a_new_api_is_an_edit_until_it_is_accepted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	assert_true(is_edit(s));
	served_says(s, "Built", "BuildPending");
	assert_false(is_edit(s));
}

static void changed_documents_hooks_routes_rules_and_settings_are_edits(void **state UNUSED)
{
	static const char *const specs[] = { "{'timeoutSeconds':7}", "{'operations':[]}",
		"{'routes':[{'path':'/y','methods':['GET']}]}" };

	for (int is_member = 0; is_member <= 1; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = accepted(a, is_member);

		for (size_t i = 0; i < ARRAY_LEN(specs); i++) {
			served_spec(s, specs[i]);
			assert_true(is_edit(s));
			sharing_settle(s);
		}
		served_document(s, "v2", HOOK);
		assert_true(is_edit(s));
		sharing_settle(s);
		served_put(s, "ConfigMap", "hooks", "'data':{'a.lua':'return nil'}");
		assert_true(is_edit(s));
	}
}

static void changed_securities_policies_and_replicas_are_no_edits(void **state UNUSED)
{
	for (int is_member = 0; is_member <= 1; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = accepted(a, is_member);

		scale(s, is_member, 2);
		assert_false(is_edit(s));
		scale(s, is_member, 3);
		sharing_put_security(s, "login", SHARING_JWT("mallory"));
		assert_false(is_edit(s));
		scale(s, is_member, 4);
		sharing_put_policy(
			s, "{'defaults':{'compression':true},'overrides':{'timeoutSeconds':3}}");
		assert_false(is_edit(s));
		sharing_settle(s);
		scale(s, is_member, 5);
		sharing_put_policy(s, "{'overrides':{'timeoutSeconds':2}}");
		assert_false(is_edit(s));
	}
}

static void undoing_an_invalid_edit_is_no_edit(void **state UNUSED)
{
	for (int is_member = 0; is_member <= 1; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = accepted(a, is_member);

		served_spec(s, SHARING_TYPO);
		sharing_settle(s);
		served_spec(s, "{" RULE "}");
		assert_false(is_edit(s));
	}
}

static void a_restore_without_the_status_is_no_edit(void **state UNUSED)
{
	for (int is_member = 0; is_member <= 1; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = accepted(a, is_member);

		store_restore(&s->memory.store, (struct ref){ KIND_API, "shop", "store" });
		assert_null(served_status(s, "conditions"));
		assert_false(is_edit(s));
	}
}

static void a_rollback_and_its_end_are_no_edits(void **state UNUSED)
{
	for (int is_member = 0; is_member <= 1; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = accepted(a, is_member);
		const char *first = arena_dup(a, json_get_str(served_status(s, "image"), "digest"));

		served_document(s, "v2", HOOK);
		sharing_settle(s);
		served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
		assert_false(is_edit(s));
		sharing_settle(s);
		scale(s, is_member, 2);
		assert_false(is_edit(s));
		served_spec(s, "{'timeoutSeconds':7}");
		assert_true(is_edit(s));
		sharing_settle(s);
		served_spec(s, "{'rollbackTo':''}");
		assert_false(is_edit(s));
	}
}

static void a_rollback_and_its_end_do_not_excuse_an_edit(void **state UNUSED)
{
	for (int is_member = 0; is_member <= 1; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = accepted(a, is_member);
		const char *first = arena_dup(a, json_get_str(served_status(s, "image"), "digest"));

		served_document(s, "v2", HOOK);
		sharing_settle(s);
		served_spec(s, arena_printf(a, "{'rollbackTo':'%s','timeoutSeconds':7}", first));
		assert_true(is_edit(s));
		sharing_settle(s);
		served_spec(s, "{'rollbackTo':'','timeoutSeconds':8}");
		assert_true(is_edit(s));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_api_is_an_edit_until_it_is_accepted),
		cmocka_unit_test(changed_documents_hooks_routes_rules_and_settings_are_edits),
		cmocka_unit_test(changed_securities_policies_and_replicas_are_no_edits),
		cmocka_unit_test(undoing_an_invalid_edit_is_no_edit),
		cmocka_unit_test(a_restore_without_the_status_is_no_edit),
		cmocka_unit_test(a_rollback_and_its_end_are_no_edits),
		cmocka_unit_test(a_rollback_and_its_end_do_not_excuse_an_edit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
