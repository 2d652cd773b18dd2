#include "tests/support/served.h"

#include "api-svc/pod/pod.h"
#include "api-svc/reconcile.h"
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/memo.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/log.h"
#include "lib/svc/service.h"
#include "tests/support/unit.h"

static const struct service api_svc = {
	.name = "api-svc", .needs = api_needs, .reconcile = api_reconcile
};

struct served *served_new(struct arena *a)
{
	struct served *s = arena_alloc(a, sizeof(*s));

	s->arena = a;
	memory_init(&s->memory, a);
	s->rt = (struct runtime){ .service = &api_svc,
		.kube = memory_kube(&s->memory),
		.bus = memory_bus(&s->memory),
		.clock = memory_clock(&s->memory),
		.system_ns = "wso2-system",
		.memo = memo_new(a),
		.env = json_format(a, "{'TOOLKIT_IMAGE':'t:1','RUNTIME_IMAGE':'g:1'}") };
	log_open("test", LOG_ERROR);
	served_configure(s, "controller-config",
		"{'dockerRegistry':'http://reg:5000/gw','operatorMode':'clusterIP'}");
	served_configure(s, "apim-config", "{}");
	served_spec(s, "{'definition':{'configmapName':'doc'},'replicas':1}");
	served_document(s, "v1", "");
	return s;
}

void served_put(struct served *s, const char *kind, const char *name, const char *members)
{
	memory_put(
		&s->memory, arena_printf(s->arena,
				    "{'kind':'%s','metadata':{'namespace':'shop','name':'%s'},%s}",
				    kind, name, members));
}

void served_spec(struct served *s, const char *spec)
{
	served_put(s, "API", "store", arena_printf(s->arena, "'spec':%s", spec));
}

void served_configure(struct served *s, const char *config_map, const char *data)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'ConfigMap','metadata':{'namespace':'wso2-system','name':'%s'},'data':%s}",
			config_map, data));
}

const char *served_text(struct served *s, const char *version, const char *more)
{
	return arena_printf(s->arena,
		"openapi: 3.0.0\ninfo: {title: t, version: %s}\nx-wso2-basePath: /%s\n"
		"paths: {/x: {get: {responses: {default: {description: ok}}}}}\n%s%s%s\n",
		version, version,
		strstr(more, "security:") ? "" : "x-wso2-disable-security: true\n",
		strstr(more, "urls:")
			? ""
			: "x-wso2-production-endpoints: {urls: [\"http://products\"]}\n",
		more);
}

void served_document(struct served *s, const char *version, const char *more)
{
	served_put(s, "ConfigMap", "doc",
		arena_printf(s->arena, "'data':{'a.yaml':%s}",
			json_text(s->arena, json_string(s->arena, served_text(s, version, more)))));
}

void served_reconcile(struct served *s)
{
	const struct msg wake = { .ref = { KIND_API, "shop", "store" }, .cause = "test" };

	assert_false(runtime_reconcile(&s->rt, s->arena, &wake, 1).again);
}

void served_answer_build(struct served *s, const char *api)
{
	struct arena *a = s->arena;
	const char *name = arena_printf(a, "%s-dockerfile", api);
	struct build_request r;

	if (build_request_read(a, served_get(s, KIND_CONFIG_MAP, name), &r))
		memory_put(&s->memory,
			json_text(a,
				json_format(a,
					"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':%s,'annotations':{%s:%s}}}",
					name, ANNOTATION_BUILD_RESULT,
					build_result_text(
						a, &(struct build_result){ .state = BUILD_READY,
							   .input_hash = r.input_hash,
							   .image = r.image,
							   .force = build_force(a, &r),
							   .digest = arena_printf(
								   a, "sha256:%s", r.input_hash),
							   .source = "build" }))));
}

void served_settle(struct served *s)
{
	served_reconcile(s);
	served_answer_build(s, "store");
	served_reconcile(s);
	if (served_template(s))
		served_put(s, "Deployment", "store",
			"'status':{'observedGeneration':1000,'replicas':1,'updatedReplicas':1,'availableReplicas':1,"
			"'conditions':[{'type':'Progressing','reason':'NewReplicaSetAvailable'}]}");
	served_reconcile(s);
}

const struct json *served_get(struct served *s, enum kind kind, const char *name)
{
	return memory_get(&s->memory, kind, "shop", name);
}

const struct json *served_status(struct served *s, const char *member)
{
	return json_path(served_get(s, KIND_API, "store"), "status", member, NULL);
}

const struct json *served_template(struct served *s)
{
	return json_path(served_get(s, KIND_DEPLOYMENT, "store"), "spec", "template", NULL);
}

const struct json *served_stage_secret(struct served *s)
{
	const char *name = pod_stage_secret(served_template(s));

	return name ? served_get(s, KIND_SECRET, name) : NULL;
}

const char *served_stage(struct served *s)
{
	const char *text = meta_annotation(served_template(s), "apim.wso2.com/stage");

	return text ? text : data_entry(s->arena, served_stage_secret(s), "conf", NULL);
}

void served_says(struct served *s, const char *type, const char *text)
{
	const struct json *c = status_condition(served_get(s, KIND_API, "store"), type);
	const char *found = c ? arena_printf(s->arena, "%s %s: %s", json_get_str(c, "status"),
					json_get_str(c, "reason"), json_get_str(c, "message"))
			      : "absent";

	if (!strstr(found, text))
		fail_msg("%s is \"%s\", expected \"%s\"", type, found, text);
}

void served_reconcile_after(struct served *s, int64_t seconds)
{
	s->memory.now_ms += 1000 * seconds;
	served_reconcile(s);
}

struct served *served_isolated(struct arena *a)
{
	struct served *s = served_new(a);

	served_configure(
		s, "controller-config", "{'tenantIsolation':'true','imagesWithCredentials':'own'}");
	served_put(s, "Secret", "payroll", "'data':{'username':'eA==','password':'eA=='}");
	served_put(s, "ConfigMap", "mine", "'data':{'list':''}");
	return s;
}

void served_assert_has(struct served *s, const struct json *v, const char *text)
{
	assert_non_null(v);
	if (!strstr(json_canonical(s->arena, v), text))
		fail_msg("no %s in %s", text, json_canonical(s->arena, v));
}

void served_assert_lacks(struct served *s, const struct json *v, const char *text)
{
	assert_non_null(v);
	if (strstr(json_canonical(s->arena, v), text))
		fail_msg("%s in %s", text, json_canonical(s->arena, v));
}

void served_variable(struct served *s, const char *entry)
{
	served_spec(s, arena_printf(s->arena, "{'environmentVariables':['%s']}", entry));
	served_settle(s);
}

void served_installation_key(struct served *s, char letter)
{
	char key[32];

	memset(key, letter, sizeof(key));
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'apim-api-keys'},'data':{'key':'%s'}}",
			base64_encode(s->arena, key, sizeof(key))));
}
