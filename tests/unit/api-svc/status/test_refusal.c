/* The status and the events of an API whose children the API server refuses. */
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static enum kind refused_kind;

static bool apply_unless_refused(
	void *self, struct arena *a, struct kube_apply *applies, size_t n, struct err *err)
{
	bool ok = true;

	for (size_t i = 0; i < n; i++)
		if (ref_of(applies[i].body).kind == refused_kind)
			ok = err_set(err, ERR_DENIED, "exceeded quota");
		else
			ok = memory_kube(self).apply(self, a, &applies[i], 1, err) && ok;
	return ok;
}

static struct served *served_refusing(struct arena *a, enum kind kind)
{
	struct served *s = served_new(a);

	refused_kind = kind;
	s->rt.kube.apply = apply_unless_refused;
	return s;
}

static void password_set(struct served *s, const char *password)
{
	struct arena *a = s->arena;
	const char *text = json_text(a,
		json_format(a, "{'type':%s,'entries':[{'key':'00','username':'u','password':%s}]}",
			security_type_name(SECURITY_APIKEY), password));

	served_put(s, "Secret", "keys-security",
		arena_printf(a, "'data':{'" SECURITY_POLICY_KEY "':'%s'}",
			base64_encode(a, text, strlen(text))));
	served_settle(s);
}

static void a_password_is_awaited_from_the_time_that_it_is_written(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_refusing(a, KIND_NONE);

	served_document(s, "v1", "security: [keys: []]");
	password_set(s, "a");
	refused_kind = KIND_SECRET;
	password_set(s, "b");
	served_reconcile_after(s, 101);
	served_says(s, "Ready", "False Forbidden");
	refused_kind = KIND_NONE;
	served_reconcile_after(s, 5);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "True VolumesSyncing");
}

static void a_refused_deployment_leaves_the_image_that_runs_in_the_status(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_refusing(a, KIND_NONE);

	served_settle(s);
	const struct json *image = json_dup(a, served_status(s, "image"));

	refused_kind = KIND_DEPLOYMENT;
	served_document(s, "v2", "");
	served_settle(s);
	served_says(s, "Programmed", "False Forbidden");
	assert_true(json_equal(served_status(s, "image"), image));
	refused_kind = KIND_NONE;
	served_settle(s);
	served_assert_has(s, served_status(s, "image"), "\"version\":\"v2\"");
}

static void a_refused_api_is_announced_as_accepted_and_degraded_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_refusing(a, KIND_CONFIG_MAP);

	served_reconcile(s);
	served_reconcile_after(s, 5);
	served_says(s, "Accepted", "True");
	assert_int_equal(memory_published(&s->memory, "evt.api.accepted."), 1);
	assert_int_equal(memory_published(&s->memory, "evt.deploy.degraded."), 1);
	assert_int_equal(memory_published(&s->memory, "build."), 0);
	refused_kind = KIND_NONE;
	served_settle(s);
	assert_int_equal(memory_published(&s->memory, "evt.api.accepted."), 1);
	assert_int_equal(memory_published(&s->memory, "evt.deploy.ready."), 1);
}

static void a_refused_service_or_route_does_not_hold_up_the_first_build(void **state UNUSED)
{
	static const enum kind kinds[] = { KIND_SERVICE, KIND_INGRESS };

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_refusing(a, kinds[i]);

		served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
		served_configure(s, "ingress-configs", "{}");
		served_reconcile(s);
		served_says(s, "Programmed", "False Forbidden");
		served_reconcile_after(s, 5);
		assert_int_equal(memory_published(&s->memory, "build.request."), 1);
		served_says(s, "Programmed", "False Forbidden");
		served_settle(s);
		served_says(s, "Built", "True");
		served_says(s, "Programmed", "False Forbidden");
		assert_non_null(served_get(s, KIND_DEPLOYMENT, "store"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_password_is_awaited_from_the_time_that_it_is_written),
		cmocka_unit_test(a_refused_deployment_leaves_the_image_that_runs_in_the_status),
		cmocka_unit_test(a_refused_api_is_announced_as_accepted_and_degraded_once),
		cmocka_unit_test(a_refused_service_or_route_does_not_hold_up_the_first_build),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
