#include "api-svc/validate/configuration.h"

#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/image/history.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "api-svc/workload/workload.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static const char *env(const struct world *w, const char *name)
{
	return json_get_str(w->env, name);
}

/* Infers operatorMode from the API's existing objects. This is needed if the whole configuration
 * was deleted, which must not give a private gateway a public address. */
static enum operator_mode mode_in_use(const struct inputs *in)
{
	const struct json *service = world_get(in->world, KIND_SERVICE, in->ns, in->name);
	const char *type = json_get_str(json_get(service, "spec"), "type");
	struct child recorded;

	if (world_child(in->world, KIND_SERVICE, in->name, &recorded) && !str_empty(recorded.state))
		return OPERATOR_DEFAULT; /* only a load balancer has addresses */
	if (!type)
		return in->conf.mode;
	if (str_eq(type, "LoadBalancer") || meta_annotation(service, ANNOTATION_BALANCED))
		return OPERATOR_DEFAULT;
	if (inputs_have_child(in, KIND_HTTP_ROUTE) && !in->api.http_route.is_set)
		return OPERATOR_GATEWAY;
	if (inputs_have_child(in, KIND_ROUTE))
		return OPERATOR_ROUTE;
	if (inputs_have_child(in, KIND_VIRTUAL_SERVICE))
		return OPERATOR_ISTIO;
	return inputs_have_child(in, KIND_INGRESS) ? OPERATOR_INGRESS : OPERATOR_CLUSTER_IP;
}

/* Keeps Secrets away from a spec.image that is not approved. Otherwise people who may create an API
 * could read any Secret that gateways mount, with an image of their own. */
static void withhold_credentials(struct inputs *in)
{
	struct vec mounts = { 0 };

	in->no_credentials = in->api.image && !conf_image_gets_credentials(
						      in->arena, &in->conf.registry, in->api.image);
	if (!in->no_credentials)
		return;
	vec_foreach (struct conf_mount *, m, &in->conf.mounts)
		if (m->kind == KIND_SECRET)
			inputs_withhold(in, "Secret", m->name);
		else
			vec_add(in->arena, &mounts, m);
	if (in->conf.backend_jwt)
		inputs_withhold(in, "Secret", BACKEND_JWT_SECRET);
	in->conf.mounts = mounts;
	in->conf.backend_jwt = false;
	in->conf.usage = false;
	in->conf.portal_usage = false;
}

/* Reads the namespace's own mgw-deployment-configs. It replaces the operator's, or extends it under
 * tenant isolation. */
static void read_own_mounts(struct inputs *in, struct conf_input input, const struct json *own)
{
	struct findings found;
	struct conf own_conf;

	findings_init(&found, in->arena);
	/* Read the whole configuration again with the namespace's ConfigMap swapped in, and keep
	 * only the findings about that ConfigMap. */
	input.mounts_ns = in->ns;
	input.objects[CONF_MOUNTS] = own;
	input.kept[CONF_MOUNTS] = NULL;
	conf_read(in->arena, &input, &own_conf, &found);
	vec_foreach (const struct finding *, finding, &found.all)
		if (str_starts(finding->path, conf_object_name(CONF_MOUNTS)))
			finding_add(&in->own_findings, finding->kind, finding->path, "%s",
				finding->message);
	if (in->conf.tenant_isolation && !str_eq(in->ns, in->world->system_ns)) {
		conf_add_own_mounts(in->arena, &in->conf, &own_conf, &in->own_findings);
	} else {
		in->conf.mounts = own_conf.mounts;
		in->conf.host_aliases = own_conf.host_aliases;
	}
}

/* Drops the mounts for Kaniko, which builder-svc takes from the build namespace. A copy would
 * expose them to every team. */
static void drop_build_mounts(struct inputs *in)
{
	struct vec mounts = { 0 };

	vec_foreach (struct conf_mount *, m, &in->conf.mounts)
		if (!m->kaniko)
			vec_add(in->arena, &mounts, m);
	in->conf.mounts = mounts;
}

static void read_conf(const struct world *w, struct inputs *in)
{
	struct conf_input input = {
		.images = { env(w, "TOOLKIT_IMAGE"), env(w, "RUNTIME_IMAGE"),
			env(w, "KANIKO_IMAGE") },
		.ns = in->ns,
		.mounts_ns = w->system_ns,
	};
	const struct json *own =
		world_get(w, KIND_CONFIG_MAP, in->ns, conf_object_name(CONF_MOUNTS));
	const struct json *status = world_get(w, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);

	findings_init(&in->conf_findings, w->arena);
	findings_init(&in->own_findings, w->arena);
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++) {
		const struct object *object =
			world_find(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(o));

		if (object)
			conf_input_set(&input, o, object->json, status);
	}
	conf_read(w->arena, &input, &in->conf, &in->conf_findings);
	if (own)
		read_own_mounts(in, input, own);
	if (in->conf.build_namespace)
		drop_build_mounts(in);
	if (!in->conf.mode_is_known)
		in->conf.mode = mode_in_use(in);
	in->configured_mode = in->conf.mode;
	/* An API with an HTTPRoute gets no load balancer, because clients could use it to bypass
	 * the proxy and forge X-Forwarded-For. */
	if (in->api.http_route.is_set && in->conf.mode == OPERATOR_DEFAULT)
		in->conf.mode = OPERATOR_GATEWAY;
	withhold_credentials(in);
}

/* Checks early that the API's name is valid for a Service, which Kubernetes would refuse only after
 * the build. An existing Service proves that the name is accepted. */
static void check_name(struct inputs *in)
{
	struct child service;

	if (in->conf.deploy && !name_is_service(in->name) &&
		!world_child(in->world, KIND_SERVICE, in->name, &service))
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_FIELD,
			"metadata.name: \"%s\" cannot be the name of the gateway's Service: create the %s "
			"again with at most 63 lower-case letters, digits and \"-\", starting with a letter",
			in->name, kind_info(in->world->root_ref.kind)->kind);
}

void configuration_read(struct inputs *in)
{
	findings_init(&in->findings, in->arena);
	if (in->is_shared_gateway)
		shared_gateway_decode(in->arena, in->world->root, &in->api, &in->findings);
	else
		api_decode(in->arena, in->world->root, &in->api, &in->findings);
	history_override_image(in);
	read_conf(in->world, in);
	check_name(in);
	if (api_interceptor(&in->api))
		inputs_problem(in, PROBLEM_INVALID, REASON_INTERCEPTOR,
			"%s names an interceptor; Ballerina and Java interceptors cannot run in this gateway: remove "
			"the field, and write a hook instead (x-apim-request-hook of the document)",
			api_interceptor(&in->api));
}

void configuration_need(const struct inputs *in, struct needs *n)
{
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		if (inputs_use(in, o))
			need_input(n, KIND_CONFIG_MAP, in->world->system_ns, conf_object_name(o));
	need_input(n, KIND_CONFIG_MAP, in->world->system_ns, CONF_STATUS);
}

/* Translates logLevel for the gateway. Returns NULL to keep the gateway's default. */
static const char *log_level(const struct conf *c)
{
	static const struct {
		const char *configured;
		const char *gateway;
	} levels[] = { { "ERROR", "error" }, { "WARN", "warn" }, { "DEBUG", "info" },
		{ "TRACE", "info" } };

	for (size_t i = 0; i < ARRAY_LEN(levels); i++)
		if (str_eq(c->log_level, levels[i].configured))
			return levels[i].gateway;
	return NULL;
}

void configuration_fill_peer_check(const struct inputs *in, struct pod *pod)
{
	if (serving_pods_of(in, NULL).checks_peer)
		pod_add_variable(pod, "GATEWAY_CHECK_PEER", "1");
}

void configuration_fill_https_requirement(const struct inputs *in, struct pod *pod)
{
	if (in->conf.https_only && !pod_has_variable(pod, "GATEWAY_HTTPS_ONLY"))
		pod_add_variable(pod, "GATEWAY_REQUIRE_HTTPS", "1");
}

void configuration_fill(const struct inputs *in, struct pod *pod)
{
	const int64_t proxies = serving_pods_configured_proxies(in);

	vec_foreach (const struct api_env *, e, &in->api.env)
		pod_add_variable(pod, e->name, e->value);
	pod_add_variable(pod, "GATEWAY_LOG_LEVEL", log_level(&in->conf));
	if (proxies > 0)
		pod_add_variable(pod, "GATEWAY_TRUSTED_PROXIES",
			arena_printf(in->arena, "%d", (int)proxies));
	configuration_fill_peer_check(in, pod);
	if (!routes_allow_http(in))
		pod_add_variable(pod, "GATEWAY_HTTPS_ONLY", "1");
	configuration_fill_https_requirement(in, pod);
	if (in->conf.api_key_max_s > 0)
		pod_add_variable(pod, "GATEWAY_API_KEY_MAX_SECONDS",
			arena_printf(in->arena, "%lld", (long long)in->conf.api_key_max_s));
}
