#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/plan/failure.h"
#include "tests/support/unit.h"

static void a_refusal_is_the_api_servers_reason_and_a_remedy(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "create Job \"shop/a-kaniko\": 403 from the API server: jobs.batch \"a-kaniko\" is forbidden: "
		  "exceeded quota: few, requested: count/jobs.batch=1, used: count/jobs.batch=3",
			"exceeded quota: few, requested: count/jobs.batch=1, used: count/jobs.batch=3; raise the quota" },
		{ "Error creating: pods \"a-kaniko-x7k2p\" is forbidden: failed quota: cpu: must specify "
		  "limits.cpu for: agen-container",
			"failed quota: cpu: must specify limits.cpu for: agen-container; raise the quota" },
		{ "Error creating: pods \"a-kaniko-x7k2p\" is forbidden: violates PodSecurity "
		  "\"restricted:latest\": allowPrivilegeEscalation != false",
			"violates PodSecurity \"restricted:latest\": allowPrivilegeEscalation != false; "
			"set spec.deploy.restricted" },
		{ "create Job \"shop/a-kaniko\": 400 from the API server: admission webhook "
		  "\"policy.example\" denied the request: no root",
			"admission webhook \"policy.example\" denied the request: no root; permit it" },
		{ "create Job \"shop/a-kaniko\": 403 from the API server: jobs.batch is forbidden: User \"x\" "
		  "cannot create resource \"jobs\"",
			"User \"x\" cannot create resource \"jobs\"; apply deploy/controller-artifacts" },
		{ "something new", "something new; correct the cause that the message names" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *text = failure_of_refusal(a, cases[i][0], KIND_JOB);

		if (!str_starts(text, cases[i][1]))
			fail_msg("%s", text);
	}
}

static void the_remedy_for_a_limit_range_names_the_owners_settings(void **state UNUSED)
{
	static const char *const refusals[] = {
		"maximum cpu usage per Container is 1, but limit is 2",
		"cpu max limit to request ratio per Container is 2, but provided ratio is 20",
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(refusals); i++) {
		assert_non_null(strstr(
			failure_of_refusal(a, refusals[i], KIND_API), "spec.resources.limits.cpu"));
		assert_non_null(strstr(failure_of_refusal(a, refusals[i], KIND_TARGET_ENDPOINT),
			"spec.deploy.cpuLimit"));
		assert_non_null(
			strstr(failure_of_refusal(a, refusals[i], KIND_JOB), "buildLimitCPU"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_refusal_is_the_api_servers_reason_and_a_remedy),
		cmocka_unit_test(the_remedy_for_a_limit_range_names_the_owners_settings),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
