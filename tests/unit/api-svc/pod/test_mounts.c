/* What gateways and builds mount themselves is what lib/conf/mounts.c reserves. */
#include "api-svc/names.h"
#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/manifest.h"
#include "lib/api/build.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static bool is_free(struct arena *a, const char *path, const char *context)
{
	struct conf_input in = { .ns = "shop", .mounts_ns = "shop" };
	struct findings found;
	struct conf conf;

	findings_init(&found, a);
	in.objects[CONF_MOUNTS] = json_format(a, "{'data':{'mgwSecrets':%s}}",
		arena_printf(a, "[{name: mine, mountLocation: %s, context: %s}]", path, context));
	conf_read(a, &in, &conf, &found);
	return conf.mounts.n > 0;
}

static void assert_reserved(struct arena *a, const struct json *workload, const char *context)
{
	const struct json *c =
		json_first(json_path(workload, "spec", "template", "spec", "containers", NULL));

	assert_true(json_len(json_get(c, "volumeMounts")) > 3);
	json_foreach (m, json_get(c, "volumeMounts"))
		if (is_free(a, json_get_str(m, "mountPath"), context))
			fail_msg("%s is not reserved", json_get_str(m, "mountPath"));
}

static void no_mount_takes_a_path_of_the_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "apim-config", "{'enabledJwtGenerator':'true','usageEvents':'true'}");
	memory_put(&s->memory,
		"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'apim-bus-credentials'},'data':{'gateway':'eA=='}}");
	served_put(s, "Secret", BACKEND_JWT_SECRET,
		arena_printf(
			a, "'data':{'tls.key':'%s'}", test_key_private_base64(a, test_key(0))));
	memory_put(&s->memory,
		"{'kind':'Secret','metadata':{'namespace':'shop','name':'mgw-replicas','labels':{'app.kubernetes.io/part-of':'apim.wso2.com'}},'data':{'key':'eA=='}}");
	served_document(s, "v1", "x-wso2-mutual-ssl: optional");
	served_settle(s);
	assert_int_equal(json_len(json_path(served_template(s), "spec", "volumes", NULL)), 6);
	assert_reserved(a, served_get(s, KIND_DEPLOYMENT, "store"), "default");
	assert_false(is_free(a, "/etc/gateway/documents.jsonl", "default")); /* in the image */
}

static void no_mount_takes_a_path_of_the_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = { .input_hash = "aa", .image = "reg/shop/store:v1-aa" };
	struct job j = { .name = "store-kaniko",
		.api = "store",
		.request = &r,
		.force = "",
		.kaniko_image = "kaniko:1" };

	vec_add(a, &r.definitions, arena_dup(a, "one-mgw"));
	vec_add(a, &r.definitions, arena_dup(a, "two-mgw"));
	assert_true(is_free(a, "/mine", "kaniko"));
	assert_reserved(a, job_manifest(a, &j), "kaniko");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_mount_takes_a_path_of_the_gateway),
		cmocka_unit_test(no_mount_takes_a_path_of_the_build),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
