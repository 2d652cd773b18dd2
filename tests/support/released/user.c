#include "tests/support/released/user.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

void user_put(struct sim *s, struct json *body)
{
	struct kube_apply x = { .body = body, .manager = "kubectl", .force = true };
	const struct ref ref = ref_of(body);
	struct json *status = json_dup(s->arena, json_get(body, "status"));
	struct vec taken = { .n = 0 };
	struct err err = { .msg = "" };

	if (!store_apply_one(&s->store, &x, &taken, &err))
		fail_msg("%s", err.msg);
	if (status)
		store_set_status(
			&s->store, ref, meta_uid(store_get(&s->store, ref)), status, "kubelet");
}

/* The API server's part of an apply. */
static void complete(struct arena *a, struct json *object)
{
	struct json *data = json_sub(a, object, "data");

	if (!json_path(object, "metadata", "namespace", NULL) &&
		!str_eq(json_get_str(object, "kind"), "APIPolicy"))
		json_set_str(a, json_sub(a, object, "metadata"), "namespace", "default");
	json_foreach (text, json_get(object, "stringData"))
		json_set_str(a, data, json_key(text),
			base64_encode(a, json_str(text), strlen(json_str(text))));
	json_remove(object, "stringData");
	if (json_len(data) == 0)
		json_remove(object, "data");
}

void user_put_all(struct sim *s, const char *yaml)
{
	struct err err = { .msg = "" };
	struct json *all = yaml_parse_all(s->arena, yaml, strlen(yaml), &err);

	if (!all)
		fail_msg("%s", err.msg);
	json_foreach (object, all) {
		struct json *copy = json_dup(s->arena, object);

		complete(s->arena, copy);
		user_put(s, copy);
	}
}

void user_run_apictl(struct sim *s, FILE *out, const char *what,
	bool (*run)(struct cli *, const struct args *, struct err *), struct args args)
{
	struct cli cli = { .arena = s->arena,
		.kube = store_ops(&s->store),
		.ns = args.ns ? args.ns : "default",
		.out = out,
		.now_s = s->now_us / US_PER_S };
	struct err err = { .msg = "" };

	(void)fprintf(out, "$ apictl %s\n", what);
	if (!run(&cli, &args, &err))
		(void)fprintf(out, "fails with code %d\n", err.code);
}

static const char configuration[] =
	"apiVersion: v1\n"
	"kind: ConfigMap\n"
	"metadata: {name: controller-config, namespace: wso2-system}\n"
	"data: {dockerRegistry: registry.example/gateways, trustSampleCertificate: 'true'}\n"
	"---\n"
	"apiVersion: v1\n"
	"kind: Secret\n"
	"metadata: {name: docker-secret, namespace: wso2-system}\n"
	"stringData: {username: test-user, password: test-value-of-no-registry}\n"
	"---\n"
	"apiVersion: v1\n"
	"kind: Secret\n"
	"metadata: {name: apim-api-keys, namespace: wso2-system}\n"
	"stringData: {key: test-value-that-api-keys-are-signed-with}\n";

/* By a person, without apictl. */
static const char applied[] =
	"apiVersion: v1\n"
	"kind: ConfigMap\n"
	"metadata: {name: applied-swagger}\n"
	"data:\n"
	"  swagger.yaml: |\n"
	"    openapi: 3.0.0\n"
	"    info: {title: Applied, version: 1.0.0}\n"
	"    x-wso2-basePath: /applied/1.0.0\n"
	"    x-wso2-production-endpoints: {urls: [\"http://products\"]}\n"
	"    paths:\n"
	"      /products: {get: {responses: {\"200\": {description: fine}}}}\n"
	"---\n"
	"apiVersion: wso2.com/v1alpha1\n"
	"kind: API\n"
	"metadata: {name: applied}\n"
	"spec: {definition: {type: swagger, configmapName: applied-swagger}, replicas: 2}\n";

static const char partner[] =
	"apiVersion: wso2.com/v1alpha1\n"
	"kind: Security\n"
	"metadata: {name: partner}\n"
	"spec: {type: JWT, issuer: https://partner.example, certificate: partner-certificate}\n";

static void add_api(struct sim *s, const char *name, const char *document)
{
	struct args args = { .name = name, .replicas = -1 };
	FILE *out = fopen("/dev/null", "we");

	vec_add(s->arena, &args.files, arena_printf(s->arena, "deploy/samples/%s", document));
	user_run_apictl(s, out, "add api", add_run, args);
	(void)fclose(out);
}

void user_put_samples(struct sim *s)
{
	static const char *const files[] = {
		"deploy/controller-configs/default_security_cr.yaml",
		"deploy/samples/scenario-3/petstore-basic.yaml",
		"deploy/samples/scenario-3/secret-basic.yaml",
		"deploy/samples/scenario-6/caller-policies.yaml",
		"deploy/samples/scenario-6/five-req-policy.yaml",
		"deploy/samples/scenario-6/petstore-backend.yaml",
		"deploy/samples/scenario-7/products-privatejet.yaml",
		"deploy/samples/scenario-8/inventory-sidecar.yaml",
		"deploy/samples/scenario-19/apikey-security.yaml",
	};
	struct json *certificate;

	user_put_all(s, configuration);
	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		user_put_all(s, test_file(s->arena, files[i], NULL));
	certificate = json_dup(s->arena,
		store_get(&s->store, (struct ref){ KIND_SECRET, SYSTEM_NS, "wso2am300-secret" }));
	json_set(s->arena, certificate, "metadata",
		json_format(s->arena, "{'name':'partner-certificate','namespace':'default'}"));
	user_put(s, certificate);
	user_put_all(s, partner);
	add_api(s, "online-store", "scenario-1/products_swagger.yaml");
	add_api(s, "petstore-basic", "scenario-3/swagger.yaml");
	add_api(s, "petstore-rate", "scenario-6/swagger.yaml");
	add_api(s, "store-privatejet", "scenario-7/swagger.yaml");
	add_api(s, "store-sidecar", "scenario-8/swagger.yaml");
	add_api(s, "petstore-key", "scenario-19/swagger.yaml");
	user_put_all(s, applied);
	user_put_all(s, test_file(s->arena, "tests/released/fields.yaml", NULL));
	user_put_all(s, test_file(s->arena, "tests/released/platform.yaml", NULL));
	user_put_all(s, test_file(s->arena, "tests/released/follow.yaml", NULL));
	user_put_all(s, test_file(s->arena, "tests/released/shared.yaml", NULL));
	user_put_all(s, test_file(s->arena, "tests/released/routes.yaml", NULL));
	user_put_all(s, test_file(s->arena, "tests/released/proxy.yaml", NULL));
	user_put_all(s, test_file(s->arena, "tests/released/nested.yaml", NULL));
	user_put_all(s, test_file(s->arena, "tests/released/hosts.yaml", NULL));
}
