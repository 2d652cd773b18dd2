/* An invalid edit does not keep a gateway from getting the operator's runtime. */
#include "api-svc/image/pinned.h"
#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void runtime_set(struct served *s, const char *image)
{
	s->rt.env = json_format(s->arena, "{'TOOLKIT_IMAGE':'t:1','RUNTIME_IMAGE':%s}", image);
}

static const char *image_of(const struct json *template, const char *list, const char *container)
{
	return json_get_str(pod_member(template, list, container), "image");
}

static void the_running_image_and_settings_get_each_new_runtime(void **state UNUSED)
{
	static const char *const starts[] = { "{}", "{'image':'reg:5000/gw/test.store:1'}" };
	static const char *const edits[] = { SHARING_TYPO,
		"{'definition':{'configmapName':'gone'}}", "{'image':'not an image'}",
		"{'rollbackTo':'unknown'}" };

	for (size_t i = 0; i < ARRAY_LEN(starts) * ARRAY_LEN(edits); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);
		const bool is_pinned = i % 2 == 1;

		served_spec(s, starts[i % 2]);
		served_settle(s);
		const struct json *before = json_dup(a, served_template(s));
		const char *stage = served_stage(s);
		const char *running = is_pinned
					      ? image_of(before, "initContainers", PINNED_CONTAINER)
					      : image_of(before, "containers", "mgwstore");

		served_spec(s, edits[i / 2]);
		served_settle(s);
		served_says(s, "Ready", "False");
		assert_true(json_equal(served_template(s), before));
		for (int release = 2; release <= 3; release++) {
			const char *runtime = arena_printf(a, "g:%d", release);

			runtime_set(s, runtime);
			served_settle(s);
			const struct json *t = served_template(s);

			assert_string_equal(image_of(t, "containers", "mgwstore"), runtime);
			assert_string_equal(image_of(t, "initContainers", PINNED_COPIER), runtime);
			assert_string_equal(
				image_of(t, "initContainers", PINNED_CONTAINER), running);
			assert_int_equal(json_len(json_path(t, "spec", "initContainers", NULL)), 2);
			assert_int_equal(json_len(json_path(t, "spec", "volumes", NULL)),
				json_len(json_path(before, "spec", "volumes", NULL)) +
					(is_pinned ? 0 : 2));
			assert_string_equal(served_stage(s), stage);
			served_says(s, "Programmed", "True");
			assert_string_equal(
				json_get_str(served_status(s, "image"), "runtimeImage"), runtime);
		}
	}
}

static void a_corrected_api_runs_its_own_image_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_spec(s, SHARING_TYPO);
	runtime_set(s, "g:2");
	served_settle(s);
	served_assert_has(s, served_template(s), PINNED_CONTAINER);
	served_spec(s, "{'operations':[]}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_assert_lacks(s, served_template(s), PINNED_CONTAINER);
}

/* The pods of an earlier release lack these variables, without which the new runtime would trust
 * the caller's Host and X-Forwarded-For, and serve plain HTTP behind a proxy. */
static void the_new_runtime_is_told_which_headers_it_cannot_trust(void **state UNUSED)
{
	static const char *const variables[] = { "GATEWAY_ROUTED_BY_HOST", "GATEWAY_CHECK_PEER",
		"GATEWAY_REQUIRE_HTTPS" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	s->memory.unserved = KIND_ISTIO_GATEWAY;
	served_configure(s, "controller-config", "{'trustedProxies':'1'}");
	served_spec(s,
		"{'basePath':'/','routes':[{'path':'/web/*','open':true,'backends':[{'url':'http://web'}]}]}");
	served_settle(s);
	for (size_t i = 0; i < ARRAY_LEN(variables); i++)
		served_assert_lacks(s, served_template(s), variables[i]);
	s->memory.unserved = KIND_NONE;
	served_configure(s, "controller-config", "{'trustedProxies':null}");
	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	served_spec(s, SHARING_TYPO);
	runtime_set(s, "g:2");
	served_settle(s);
	served_says(s, "Ready", "False");
	for (size_t i = 0; i < ARRAY_LEN(variables); i++)
		served_assert_has(s, served_template(s), variables[i]);
}

static void policies_still_reach_the_new_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	sharing_settle(s);
	served_spec(s, SHARING_TYPO);
	runtime_set(s, "g:2");
	sharing_settle_under_calls(s);
	served_assert_has(s, served_template(s), PINNED_CONTAINER);
	sharing_put_policy(s, "{'overrides':{'timeoutSeconds':17}}");
	sharing_settle(s);
	assert_non_null(strstr(served_stage(s), "\"timeoutSeconds\":17"));
}

static void an_invalid_shared_gateway_gets_the_runtime_in_a_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	const struct json *before = json_dup(
		a, json_path(served_get(s, KIND_DEPLOYMENT, "team"), "spec", "template", NULL));

	served_put(s, "SharedGateway", "team", "'spec':{'environmentVariables':['no value']}");
	runtime_set(s, "g:2");
	sharing_settle_under_calls(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Accepted", "False");
	const struct json *after =
		json_path(served_get(s, KIND_DEPLOYMENT, "team"), "spec", "template", NULL);
	const struct json *env = json_get(pod_member(after, "containers", "mgwteam"), "env");

	assert_string_equal(image_of(after, "containers", "mgwteam"), "g:2");
	served_assert_lacks(s, after, "initContainers");
	served_assert_has(s, env, POD_VARIABLE_ROLLOUT);
	assert_false(json_equal(env, json_get(pod_member(before, "containers", "mgwteam"), "env")));
	served_says(s, "Ready", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_running_image_and_settings_get_each_new_runtime),
		cmocka_unit_test(a_corrected_api_runs_its_own_image_again),
		cmocka_unit_test(the_new_runtime_is_told_which_headers_it_cannot_trust),
		cmocka_unit_test(policies_still_reach_the_new_pods),
		cmocka_unit_test(an_invalid_shared_gateway_gets_the_runtime_in_a_rollout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
