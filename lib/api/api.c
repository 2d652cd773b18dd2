#include "lib/api/api.h"

#include "lib/api/document/groups.h"
#include "lib/api/field.h"
#include "lib/api/finding.h"
#include "lib/api/host_fields.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

enum {
	MAX_PLANS = 20,
	MAX_HOSTNAMES = 16, /* of an HTTPRoute */
};

/* Fields as the schemas have them, before they are made one model. */
struct written {
	struct api api;
	const char *configmap;
	struct vec configmaps;
	const char *type;
	const char *interceptor;
	struct vec env;
	const char *mode;
	const struct json *plans;
};

/* clang-format off */
/* The fields for pods and Services, which an API and a SharedGateway have in common. */
#define POD_FIELDS \
	SPEC_FIELD("replicas", api.replicas, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_INT, 0, 0, INT32_MAX), \
	SPEC_FIELD("environmentVariables", env, EFFECT_ROLLOUT, TENANTS_CHECKED, FIELD_STRINGS), \
	SPEC_FIELD("tlsSecretName", api.tls_secret, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRING, FIELD_NAME), \
	SPEC_FIELD("resources.requests.cpu", api.resources.request_cpu, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_QUANTITY), \
	SPEC_FIELD("resources.requests.memory", api.resources.request_memory, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_QUANTITY), \
	SPEC_FIELD("resources.limits.cpu", api.resources.limit_cpu, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_QUANTITY), \
	SPEC_FIELD("resources.limits.memory", api.resources.limit_memory, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_QUANTITY), \
	SPEC_FIELD("autoscaling.maxReplicas", api.max_replicas, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_INT, 0, 1, INT32_MAX), \
	SPEC_FIELD("autoscaling.cpuPercent", api.cpu_percent, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_INT, 0, 1, 1000), \
	SPEC_FIELD("placement.nodeSelector", api.node_selector, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_OBJECT), \
	SPEC_FIELD("placement.affinity", api.affinity, EFFECT_ROLLOUT, TENANTS_CHECKED, FIELD_OBJECT), \
	SPEC_FIELD("placement.tolerations", api.tolerations, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_LIST), \
	SPEC_FIELD("placement.spreadOver", api.spread_over, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRINGS), \
	SPEC_FIELD("disruptionBudget.maxUnavailable", api.max_unavailable, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_INT, 0, 1, INT32_MAX), \
	SPEC_FIELD("drainSeconds", api.drain_s, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_INT, 0, 1, 3600), \
	SPEC_FIELD("service.type", api.service_type, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING), \
	SPEC_FIELD("service.port", api.service_port, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_INT, 0, 1, 65535), \
	SPEC_FIELD("service.annotations", api.service_annotations, EFFECT_UPDATE, TENANTS_CHECKED, FIELD_OBJECT), \
	SPEC_FIELD("service.dualStack", api.dual_stack, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_BOOL), \
	SPEC_FIELD("service.loadBalancerClass", api.balancer_class, EFFECT_UPDATE, TENANTS_CHECKED, FIELD_STRING), \
	SPEC_FIELD("service.loadBalancerSourceRanges", api.balancer_ranges, EFFECT_UPDATE, TENANTS_CHECKED, FIELD_STRINGS), \
	SPEC_FIELD("service.redirectHTTP", api.redirects_http, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_BOOL), \
	SPEC_FIELD("service.acmeHosts", api.acme_hosts, EFFECT_ROLLOUT, TENANTS_CHECKED, FIELD_STRINGS)

static const struct spec_field pod_fields[] = {
	POD_FIELDS,
	{ .field.key = NULL },
};

const struct spec_field shared_gateway_fields[] = {
	SPEC_GROUP("hosts[].", EFFECT_ROLLOUT, TENANTS_CHECKED, host_fields),
	POD_FIELDS,
	{ .field.key = NULL },
};

const struct spec_field api_fields[] = {
	SPEC_FIELD("definition.configmapName", configmap, EFFECT_BUILD, TENANTS_CHECKED, FIELD_STRING, FIELD_NAME),
	SPEC_FIELD("definition.swaggerConfigmapNames", configmaps, EFFECT_BUILD, TENANTS_CHECKED, FIELD_STRINGS, FIELD_NAME),
	SPEC_FIELD("definition.fromService", api.from_service, EFFECT_BUILD, TENANTS_CHECKED, FIELD_STRING, FIELD_NAME),
	SPEC_FIELD("definition.overlays", api.overlays, EFFECT_BUILD, TENANTS_ALLOWED, FIELD_STRINGS, FIELD_NAME),
	SPEC_FIELD("definition.endpointCertificates", api.endpoint_certificates, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_STRINGS, FIELD_NAME),
	SPEC_FIELD("definition.hooks", api.hooks, EFFECT_BUILD, TENANTS_ALLOWED, FIELD_STRINGS, FIELD_NAME),
	SPEC_FIELD("definition.type", type, EFFECT_NOTHING, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("definition.interceptors.ballerina", api.ballerina, EFFECT_REFUSAL, TENANTS_ALLOWED, FIELD_STRINGS),
	SPEC_FIELD("definition.interceptors.java", api.java, EFFECT_REFUSAL, TENANTS_ALLOWED, FIELD_STRINGS),
	SPEC_FIELD("interceptorConfName", interceptor, EFFECT_REFUSAL, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_SETTING("hosts", TENANTS_ALLOWED, FIELD_LIST),
	SPEC_SETTING("basePath", TENANTS_ALLOWED, FIELD_STRING),
	SPEC_SETTING("publishedVersion", TENANTS_ALLOWED, FIELD_STRING),
	SPEC_SETTING("backends", TENANTS_ALLOWED, FIELD_LIST),
	SPEC_SETTING("ejection", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("circuitBreaker", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("sessionAffinity", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("security", TENANTS_ALLOWED, FIELD_LIST),
	SPEC_SETTING("authHeader", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("tokenFrom", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("forwardToken", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("authorization", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("rateLimits", TENANTS_ALLOWED, FIELD_LIST),
	SPEC_SETTING("validation", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("cost", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("sourceRanges", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("headers", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("cors", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("compression", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("responseCache", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("errors", TENANTS_ALLOWED, FIELD_STRING),
	SPEC_SETTING("errorBody", TENANTS_ALLOWED, FIELD_STRING),
	SPEC_SETTING("encodedSlashes", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("encodedSemicolons", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("mergeSlashes", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("preserveHost", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("rewriteRedirects", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("rewriteCookiePaths", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("timeoutSeconds", TENANTS_ALLOWED, FIELD_INT),
	SPEC_SETTING("retries", TENANTS_ALLOWED, FIELD_INT),
	SPEC_SETTING("retryOn", TENANTS_ALLOWED, FIELD_LIST),
	SPEC_SETTING("bufferRequests", TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_SETTING("maxBodySize", TENANTS_ALLOWED, FIELD_QUANTITY),
	SPEC_SETTING("mcp", TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_SETTING("routes", TENANTS_ALLOWED, FIELD_LIST),
	SPEC_SETTING("operations", TENANTS_ALLOWED, FIELD_LIST),
	SPEC_FIELD("mode", mode, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("version", api.version, EFFECT_BUILD, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("image", api.image, EFFECT_ROLLOUT, TENANTS_CHECKED, FIELD_STRING),
	SPEC_UNUSED("imageStageVersion", FIELD_INT),
	SPEC_FIELD("rollbackTo", api.rollback_to, EFFECT_ROLLOUT, TENANTS_CHECKED, FIELD_STRING),
	SPEC_FIELD("override", api.override, EFFECT_BUILD, TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_FIELD("updateTimeStamp", api.update_timestamp, EFFECT_BUILD, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("ingressHostname", api.ingress_hostname, EFFECT_UPDATE, TENANTS_CHECKED, FIELD_STRING),
	SPEC_FIELD("httpRoute.parentRef.name", api.http_route.gateway, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRING, FIELD_NAME),
	SPEC_FIELD("httpRoute.parentRef.namespace", api.http_route.gateway_ns, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING, FIELD_NAME),
	SPEC_FIELD("httpRoute.parentRef.sectionName", api.http_route.section, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRING, FIELD_NAME),
	SPEC_FIELD("httpRoute.hostnames", api.http_route.hostnames, EFFECT_ROLLOUT, TENANTS_CHECKED, FIELD_STRINGS),
	SPEC_FIELD("backendSecrets", api.backend_secrets, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRINGS, FIELD_NAME),
	SPEC_FIELD("sharedGateway", api.shared_gateway, EFFECT_ROLLOUT, TENANTS_ALLOWED, FIELD_STRING, FIELD_NAME),
	POD_FIELDS,
	SPEC_FIELD("portal.state", api.portal.state, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("portal.visibility", api.portal.visibility, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("portal.roles", api.portal.roles, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRINGS),
	SPEC_FIELD("portal.approval", api.portal.approval, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_BOOL),
	SPEC_FIELD("portal.plans", plans, EFFECT_IN_PLACE, TENANTS_ALLOWED, FIELD_LIST),
	SPEC_FIELD("portal.scopeGroups", api.portal.scope_groups, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_OBJECT),
	SPEC_FIELD("portal.successor", api.portal.successor, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING, FIELD_NAME),
	SPEC_FIELD("portal.sunset", api.portal.sunset, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_FIELD("portal.category", api.portal.category, EFFECT_UPDATE, TENANTS_ALLOWED, FIELD_STRING),
	SPEC_UNUSED("apiEndPoint", FIELD_STRING),
	{ .field.key = NULL },
};
/* clang-format on */

const struct resources api_resource_paths = { "spec.resources.requests.cpu",
	"spec.resources.requests.memory", "spec.resources.limits.cpu",
	"spec.resources.limits.memory" };

static void check_without_document(const struct json *spec, struct api *ret, struct findings *f)
{
	ret->has_only_routes = json_len(json_get(spec, "routes")) > 0;
	if (!ret->has_only_routes)
		finding_add(f, FINDING_INVALID_FIELD, "spec.definition",
			"names no ConfigMap, expected swaggerConfigmapNames, configmapName or fromService; an API without a document needs spec.routes");
	else if (ret->overlays.n > 0 || ret->hooks.n > 0)
		finding_add(f, FINDING_INVALID_FIELD,
			ret->overlays.n > 0 ? "spec.definition.overlays" : "spec.definition.hooks",
			"applies to a document, and this API has only routes; remove it, or set spec.definition.configmapName");
	else if (ret->version)
		finding_add(f, FINDING_UNUSED, "spec.version",
			"is ignored in an API without a document; use spec.publishedVersion");
}

static void decode_definitions(struct arena *a, const struct json *spec, const struct written *w,
	struct api *ret, struct findings *f)
{
	const struct json *definition = json_get(spec, "definition");

	vec_foreach (char *, name, &w->configmaps) {
		if (!vec_has_str(&ret->definitions, name))
			vec_add(a, &ret->definitions, name);
	}
	if (json_len(json_get(definition, "swaggerConfigmapNames")) == 0) {
		if (w->configmap)
			vec_add(a, &ret->definitions, arena_dup(a, w->configmap));
		else if (!field_given(definition, "configmapName") &&
			 !field_given(definition, "fromService"))
			check_without_document(spec, ret, f);
	} else if (w->configmap) {
		finding_add(f, FINDING_UNUSED, "spec.definition.configmapName",
			"is ignored, because swaggerConfigmapNames is set");
	}
	if (w->type && !str_eq_nocase(w->type, "swagger"))
		finding_add(f, FINDING_UNUSED, "spec.definition.type", "has no effect");
}

size_t api_document_count(const struct api *api)
{
	return api->has_only_routes ? 1 : api->definitions.n;
}

char *api_fetched_name(struct arena *a, const char *api)
{
	return arena_printf(a, "%s-fetched", api ? api : "");
}

static void from_service_decode(
	struct arena *a, const struct json *object, struct api *ret, struct findings *f)
{
	static const char *const required[] = { "basePath", "publishedVersion" };
	static const char path[] = "spec.definition.fromService";

	for (size_t i = 0; i < ARRAY_LEN(required); i++)
		if (!json_get(ret->settings, required[i]))
			finding_add(f, FINDING_INVALID_FIELD, field_path(f, "spec", required[i]),
				"is required with definition.fromService, so that no release changes it; set it");
	if (ret->definitions.n > 0)
		finding_add(f, FINDING_INVALID_FIELD, path,
			"cannot be set together with configmapName or swaggerConfigmapNames: remove one of them");
	else if (!name_is_label(ret->from_service))
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is \"%.80s\", expected the name of a Service in the API's namespace",
			ret->from_service);
	else if (str_eq(ret->from_service, ref_of(object).name))
		finding_add(f, FINDING_INVALID_FIELD, path,
			"is the API's name, which the gateway's Service gets; rename the API, such as to \"%s-api\"",
			ret->from_service);
	else {
		vec_add(a, &ret->definitions, api_fetched_name(a, ref_of(object).name));
		return;
	}
	ret->from_service = NULL;
}

/* A template that has no rules or routes writes an empty list, which must not rule out older
 * images. */
static bool setting_is_given(const struct json *spec, const char *key)
{
	const struct json *v = json_get(spec, key);
	const bool may_be_empty = str_eq(key, "operations") || str_eq(key, "routes");

	return field_given(spec, key) && !(may_be_empty && json_is_array(v) && json_len(v) == 0);
}

static const struct json *settings_decode(struct arena *a, const struct json *object)
{
	const struct json *spec = json_get(object, "spec");
	struct json *settings = json_object(a);

	for (const struct spec_field *row = api_fields; row->field.key; row++)
		if (row->field.flags & FIELD_SETTING && setting_is_given(spec, row->field.key))
			json_set(a, settings, row->field.key,
				json_dup(a, json_get(spec, row->field.key)));
	if (json_get(settings, "routes"))
		json_set_str(a, settings, API_SETTING_NAMESPACE,
			json_get_str(json_get(object, "metadata"), "namespace"));
	return json_len(settings) > 0 ? json_prune(settings) : NULL;
}

static struct api_env *env_named(const struct api *api, const char *name)
{
	vec_foreach (struct api_env *, e, &api->env)
		if (str_eq(e->name, name))
			return e;
	return NULL;
}

bool api_sets_variable(const void *api, const char *name)
{
	return env_named(api, name) != NULL;
}

/* The value may hold a password, so that no message quotes an entry. */
static void decode_env(
	struct arena *a, const char *entry, const char *path, struct api *ret, struct findings *f)
{
	const char *equals = strchr(entry, '=');
	struct api_env *e;
	char *name;

	if (!equals) {
		finding_add(f, FINDING_INVALID_ENV, path, "has no \"=\", expected NAME=value");
		return;
	}
	name = arena_dupn(a, entry, (size_t)(equals - entry));
	if (!name_is_env(name)) {
		finding_add(f, FINDING_INVALID_ENV, path,
			"is not a valid environment variable name, expected letters, digits, \"_\", \"-\" and \".\"");
		return;
	}
	e = env_named(ret, name);
	if (e) {
		finding_add(f, FINDING_ADJUSTED, path, "sets %.64s again; the last value is used",
			name);
	} else {
		e = arena_alloc(a, sizeof(*e));
		vec_add(a, &ret->env, e);
	}
	*e = (struct api_env){ name, equals + 1 };
}

static void decode_envs(
	struct arena *a, const struct written *w, struct api *ret, struct findings *f)
{
	size_t i = 0;

	vec_foreach (const char *, entry, &w->env)
		decode_env(
			a, entry, arena_printf(a, "spec.environmentVariables[%zu]", i++), ret, f);
}

static void decode_mode(const struct written *w, struct api *ret, struct findings *f)
{
	ret->mode = mode_parse(w->mode);
	if (ret->mode == MODE_UNKNOWN)
		finding_add(f, FINDING_UNKNOWN_MODE, "spec.mode",
			"\"%.32s\" is not a mode, expected privateJet, sidecar, shared or serverless",
			w->mode);
}

/* words: NULL-terminated. */
static void check_word(struct findings *f, const char *path, const char *word,
	const char *const *words, const char *expected)
{
	while (*words && !str_eq(*words, word))
		words++;
	if (!*words)
		finding_add(f, FINDING_INVALID_FIELD, path, "is \"%.32s\", expected %s", word,
			expected);
}

static void check_portal(const struct api_portal *ret, struct findings *f)
{
	static const char *const states[] = { "CREATED", "PROTOTYPED", "PUBLISHED", "BLOCKED",
		"DEPRECATED", "RETIRED", NULL };
	static const char *const visibilities[] = { "public", "signedIn", "roles", NULL };

	check_word(f, "spec.portal.state", ret->state, states,
		"CREATED, PROTOTYPED, PUBLISHED, BLOCKED, DEPRECATED or RETIRED");
	check_word(f, "spec.portal.visibility", ret->visibility, visibilities,
		"public, signedIn or roles");
	if (str_eq(ret->visibility, "roles") && ret->roles.n == 0)
		finding_add(f, FINDING_INVALID_FIELD, "spec.portal.roles",
			"names no role, expected at least one with visibility roles");
	if (!str_eq(ret->visibility, "roles") && ret->roles.n > 0)
		finding_add(f, FINDING_UNUSED, "spec.portal.roles",
			"has an effect only with visibility roles");
	json_foreach (groups, ret->scope_groups)
		if (!json_is_array(groups) || json_len(groups_parse(f->arena, groups)) == 0)
			finding_add(f, FINDING_INVALID_FIELD, "spec.portal.scopeGroups",
				"scope \"%.100s\" has %.100s, expected a list of groups such as [hr]",
				json_key(groups), json_text(f->arena, groups));
}

static void decode_plans(
	struct arena *a, const struct json *list, struct vec *ret, struct findings *f)
{
	static const struct field fields[] = {
		{ "name", offsetof(struct api_plan, name), FIELD_STRING, FIELD_REQUIRED, 0, 0 },
		{ "title", offsetof(struct api_plan, title), FIELD_STRING, 0, 0, 0 },
		{ "approval", offsetof(struct api_plan, approval), FIELD_BOOL, 0, 0, 0 },
		{ "customers", offsetof(struct api_plan, customers), FIELD_BOOL, 0, 0, 0 },
		{ "onePerOwner", offsetof(struct api_plan, one_per_owner), FIELD_BOOL, 0, 0, 0 },
	};

	if (json_len(list) > MAX_PLANS) {
		finding_add(f, FINDING_INVALID_FIELD, "spec.portal.plans",
			"has %zu entries, expected at most %d", json_len(list), MAX_PLANS);
		return;
	}
	json_foreach (item, list) {
		const char *path = arena_printf(a, "spec.portal.plans[%zu]", ret->n);
		struct api_plan *plan = arena_alloc(a, sizeof(*plan));

		fields_read(f, path, item, fields, ARRAY_LEN(fields), plan);
		if (!plan->name)
			return;
		vec_foreach (const struct api_plan *, earlier, ret)
			if (str_eq(earlier->name, plan->name))
				finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "name"),
					"\"%.100s\" is listed twice; remove one entry", plan->name);
		vec_add(a, ret, plan);
	}
}

/* Fields that have no effect beside others. */
static void note_unused(const struct json *spec, const struct api *api, struct findings *f)
{
	if (field_given(spec, "apiEndPoint"))
		finding_add(f, FINDING_UNUSED, "spec.apiEndPoint",
			"has no effect; the address is in status.endpoint");
	if (api->version && api->definitions.n == 1)
		finding_add(f, FINDING_UNUSED, "spec.version",
			"is ignored, because info.version of the only document is used");
	if (api->image && api->update_timestamp)
		finding_add(f, FINDING_UNUSED, "spec.updateTimeStamp",
			"is ignored, because spec.image is set");
	if (api->image && api->override)
		finding_add(f, FINDING_UNUSED, "spec.override",
			"is ignored, because spec.image is set");
}

static void check_hostname(const char *path, const char *host, struct findings *f)
{
	if (host && host_is_wildcard(host))
		finding_add(f, FINDING_INVALID_FIELD, path,
			"\"%.64s\" is a wildcard, expected an exact host; to serve a wildcard, list it in spec.hosts of a SharedGateway and of this API",
			host);
	else if (host && !name_is_subdomain(host))
		finding_add(f, FINDING_INVALID_FIELD, path,
			"\"%.64s\" is not a host name: write %s", host,
			host_expected(host,
				"it like api.corp.example, in lower case, without https:// and path"));
}

static void check_http_route(const struct api_http_route *r, struct findings *f)
{
	if (r->gateway_ns && !r->gateway)
		finding_add(f, FINDING_INVALID_FIELD, "spec.httpRoute.parentRef.name",
			"is missing, expected the name of a Gateway in namespace \"%s\"",
			r->gateway_ns);
	if (r->gateway_ns && !name_is_label(r->gateway_ns))
		finding_add(f, FINDING_INVALID_FIELD, "spec.httpRoute.parentRef.namespace",
			"\"%.64s\" is not the name of a namespace", r->gateway_ns);
	if (r->hostnames.n > MAX_HOSTNAMES)
		finding_add(f, FINDING_INVALID_FIELD, "spec.httpRoute.hostnames",
			"has %zu entries, expected at most %d", r->hostnames.n, MAX_HOSTNAMES);
	vec_foreach (const char *, host, &r->hostnames)
		check_hostname("spec.httpRoute.hostnames", host, f);
}

static void check(const struct api *api, struct findings *f)
{
	if (api->image && !name_is_image(api->image))
		finding_add(f, FINDING_INVALID_FIELD, "spec.image",
			"is not an image reference, expected registry/repository:tag");
	check_hostname("spec.ingressHostname", api->ingress_hostname, f);
	check_http_route(&api->http_route, f);
}

static void check_sizing(const struct api *api, struct findings *f)
{
	if (api->max_replicas > 0 && api->max_replicas < api->replicas)
		finding_add(f, FINDING_INVALID_FIELD, "spec.autoscaling.maxReplicas",
			"is %lld, expected at least spec.replicas (%lld)",
			(long long)api->max_replicas, (long long)api->replicas);
	resources_check(&api->resources, &api_resource_paths, f);
}

/* Templates write empty values for fields that they do not use. */
static bool pod_field_is_set(const struct field *field, const struct written *w)
{
	const void *value = (const char *)w + field->offset;

	switch (field->type) {
	case FIELD_INT:
		return *(const int64_t *)value != (value == &w->api.replicas ? 1 : 0);
	case FIELD_BOOL:
		return *(const bool *)value;
	case FIELD_STRINGS:
		return ((const struct vec *)value)->n > 0;
	case FIELD_OBJECT:
	case FIELD_LIST:
		return json_len(*(const struct json *const *)value) > 0;
	case FIELD_STRING:
	case FIELD_QUANTITY:
		break;
	}
	return *(const char *const *)value != NULL;
}

struct vec api_pod_fields(struct arena *a, const struct json *object)
{
	struct findings ignored = { .arena = a };
	struct written w = { .api.replicas = 1 };
	struct vec paths = { 0 };

	spec_read(&ignored, json_get(object, "spec"), pod_fields, &w);
	for (const struct spec_field *row = pod_fields; row->field.key; row++)
		if (pod_field_is_set(&row->field, &w))
			vec_add(a, &paths, arena_printf(a, "spec.%s", row->field.key));
	return paths;
}

/* api-svc checks a member's environment variables and certificate, because they may belong to its
 * backends and its Ingress instead of its pods. */
static void check_member(const struct json *object, const char *gateway, struct findings *f)
{
	const struct vec paths = api_pod_fields(f->arena, object);

	vec_foreach (const char *, path, &paths)
		if (!str_eq(path, "spec.environmentVariables") &&
			!str_eq(path, "spec.tlsSecretName"))
			finding_add(f, FINDING_INVALID_FIELD, path,
				"cannot be set for a member of a shared gateway: move it to SharedGateway \"%s\", or remove spec.sharedGateway",
				gateway);
}

void shared_gateway_decode(
	struct arena *a, const struct json *object, struct api *ret, struct findings *f)
{
	struct written w = { .api.replicas = 1 };

	spec_read(f, json_get(object, "spec"), shared_gateway_fields, &w);
	*ret = w.api;
	ret->listed_hosts = host_list_decode(a, json_get(object, "spec"), f);
	decode_envs(a, &w, ret, f);
	check_sizing(ret, f);
}

void api_decode(struct arena *a, const struct json *object, struct api *ret, struct findings *f)
{
	const struct json *spec = json_get(object, "spec");
	struct written w = { .api = { .replicas = 1,
				     .portal = {
					     .state = "PUBLISHED", .visibility = "signedIn" } } };

	spec_read(f, spec, api_fields, &w);
	*ret = w.api;
	if (w.interceptor)
		vec_add(a, &ret->ballerina, arena_dup(a, w.interceptor));
	decode_definitions(a, spec, &w, ret, f);
	ret->settings = settings_decode(a, object);
	if (ret->from_service)
		from_service_decode(a, object, ret, f);
	ret->hosts = host_names_decode(a, spec, f);
	ret->http_route.is_set = json_is_object(json_get(spec, "httpRoute"));
	decode_envs(a, &w, ret, f);
	decode_mode(&w, ret, f);
	decode_plans(a, w.plans, &ret->portal.plans, f);
	check_portal(&ret->portal, f);
	note_unused(spec, ret, f);
	check(ret, f);
	check_sizing(ret, f);
	if (ret->shared_gateway)
		check_member(object, ret->shared_gateway, f);
}

enum mode api_effective_mode(const struct api *api, const char *document_mode, struct findings *f)
{
	enum mode of_document = mode_parse(document_mode);

	if (api->definitions.n > 1)
		return api->mode == MODE_UNSET ? MODE_SHARED : api->mode;
	if (of_document == MODE_UNSET)
		return api->mode == MODE_UNSET ? MODE_PRIVATE_JET : api->mode;
	if (of_document == MODE_UNKNOWN)
		finding_add(f, FINDING_UNKNOWN_MODE, "x-wso2-mode",
			"\"%.32s\" is not a mode, expected privateJet, sidecar, shared or serverless",
			document_mode);
	else if (api->mode != MODE_UNSET && api->mode != of_document)
		finding_add(f, FINDING_UNUSED, "spec.mode",
			"is ignored, because the document has x-wso2-mode %s",
			mode_name(of_document));
	return of_document;
}

char *api_tag_base(struct arena *a, const struct api *api, const char *info_version)
{
	const char *text = api->definitions.n > 1 ? api->version : info_version;

	return name_for_tag(a, str_empty(text) ? "v1.0.0" : text);
}

const char *api_interceptor(const struct api *api)
{
	if (api->ballerina.n > 0)
		return api->ballerina.at[0];
	return api->java.n > 0 ? api->java.at[0] : NULL;
}

const struct json *api_history_find(const struct json *object, const char *digest)
{
	const struct json *found = NULL;
	size_t n = 0;

	json_foreach (entry, json_path(object, "status", "history", NULL)) {
		const char *whole = json_get_str(entry, "digest");
		const char *colon = whole ? strchr(whole, ':') : NULL;

		if (colon && !str_empty(digest) &&
			(str_starts(whole, digest) || str_starts(colon + 1, digest))) {
			found = entry;
			n++;
		}
	}
	return n == 1 ? found : NULL;
}

const char *api_image_digest(const struct json *image)
{
	const char *ref = json_get_str(image, "ref");
	const char *at = ref ? strchr(ref, '@') : NULL;

	return at ? at + 1 : json_get_str(image, "digest");
}

const char *api_image_reference(struct arena *a, const struct json *image)
{
	const char *ref = json_get_str(image, "ref"), *digest = json_get_str(image, "digest");

	return ref && digest ? arena_printf(a, "%s@%s", ref, digest) : ref;
}
