#include <string.h>

#include "lib/base/arena.h"
#include "lib/conf/pod.h"
#include "lib/json/json.h"
#include "tests/support/conf.h"
#include "tests/support/unit.h"

static void settings_read(struct fixture *x, const char *text)
{
	x->in.objects[CONF_CONTROLLER] = json_format(x->arena, "{'data':{'buildPod':%s}}", text);
	read_conf(x);
}

static void a_template_keeps_what_it_has(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	struct json *template = json_format(x.arena,
		"{'spec':{'serviceAccountName':'own','priorityClassName':null,'tolerations':[{'key':'a'}],"
		"'initContainers':[{'name':'i'}],'containers':[{'name':'c','env':[{'name':'A','value':'own'}]}]}}");

	settings_read(&x,
		"serviceAccountName: other\r\npriorityClassName: low\r\nlabels: {use: 'true'}\r\n"
		"nodeSelector: {}\r\ntolerations: [{key: a}, {key: b}]\r\nenv: [{name: A, value: x}]\r\n");
	conf_pod_apply_to(x.arena, x.conf.build_pod, template, "i");
	conf_pod_apply_to(x.arena, x.conf.build_pod, template, "c");
	assert_string_equal(json_canonical(x.arena, template),
		json_canonical(x.arena,
			json_format(x.arena,
				"{'metadata':{'labels':{'use':'true'}},'spec':{'serviceAccountName':'own',"
				"'priorityClassName':'low','tolerations':[{'key':'a'},{'key':'b'}],"
				"'initContainers':[{'name':'i','env':[{'name':'A','value':'x'}]}],"
				"'containers':[{'name':'c','env':[{'name':'A','value':'own'}]}]}}")));
}

static void a_sidecar_gets_no_variable(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	struct json *template =
		json_format(x.arena, "{'spec':{'containers':[{'name':'sidecar'}]}}");

	settings_read(&x, "env: [{name: A, value: x}]");
	assert_non_null(x.conf.build_pod);
	conf_pod_apply_to(x.arena, x.conf.build_pod, template, "gateway");
	assert_null(strstr(json_text(x.arena, template), "env"));
}

static void wrong_settings_are_named(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "[a]", "is not a YAML mapping" },
		{ "labels: {", "controller-config.buildPod" },
		{ "hostNetwork: true", "hostNetwork is unknown" },
		{ "labels: {use: true}", "labels[use] is not valid" },
		{ "labels: {team: a b}", "labels[team] is not valid" },
		{ "labels: {app: x}", "labels[app] is not valid" },
		{ "annotations: {apim.wso2.com/stage: x}", "annotations[apim.wso2.com/stage]" },
		{ "tolerations: {key: a}", "tolerations is not valid, expected a list" },
		{ "priorityClassName: [a]", "priorityClassName is not valid" },
		{ "env: [{name: A, value: a}, {name: B, valueFrom: {}}]", "env[1] is not valid" },
	};
	AUTO(release) struct fixture x = a_conf();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		settings_read(&x, cases[i][0]);
		assert_null(x.conf.build_pod);
		if (!strstr(wrong(&x), cases[i][1]))
			fail_msg("%s: %s", cases[i][0], wrong(&x));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_template_keeps_what_it_has),
		cmocka_unit_test(a_sidecar_gets_no_variable),
		cmocka_unit_test(wrong_settings_are_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
