/* Reads the operator's ConfigMaps into a struct conf. */
#include <ctype.h>

#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/conf/keys.h"
#include "lib/conf/metrics.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"

enum {
	MAX_ARGUMENTS = 64,
};

static const struct conf defaults = {
	.startup = { .delay_s = 0, .period_s = 1 },
	.readiness = { .delay_s = 0, .period_s = 5 },
	.liveness = { .delay_s = 0, .period_s = 30 },
	.scale_up_window_s = 120, /* a burst can raise two of metrics-server's samples of 60 s */
	.max_replicas = 5,
	.trusted_proxies = -1,
	.balancer_delay_s = -1,
	.deploy = true,
	.http_port = 9090,
	.https_port = 9095,
	.ingress = { .resource = "api-operator-ingress",
		.host = "mgw.ingress.wso2.com",
		.port = "https" },
	.route = { .resource = "api-operator-route", .host = "mgw.route.wso2.com", .port = "http" },
	.istio = { .gateway = "wso2-gateway", .host = "internal.wso2.com", .tls_port = 443 },
	.http_route = { .gateway = "wso2-gateway", .port = "https", .disables_timeout = true },
	.log_level = "INFO",
	.jwt_header = "X-JWT-Assertion",
	.tracing = { .ratio = "0.1", .port = 4318 },
	.usage_seconds = 5,
	.portal_usage = true,
	.verify_hostname = true,
	.backend_jwt_issuer = "wso2.org/products/am",
	.backend_jwt_dialect = "http://wso2.org/claims",
	.backend_jwt_ms = 900000,
	.token_cache = true,
	.token_cache_entries = 10000,
	.hook_ms = 5,
	.hook_kilobytes = 1024,
	.token_cache_ms = 900 * 1000,
};

/* The gateway needs tens of megabytes and next to nothing when idle. A request that is too large
 * would keep it off small nodes. */
static const struct resources gateway_resources = { GATEWAY_REQUEST_CPU, "32Mi", "2000m", "128Mi" };
static const struct resources backend_resources = { "50m", "64Mi", "500m", "512Mi" };

static const struct resources gateway_paths = {
	.request_cpu = "controller-config.resourceRequestCPU",
	.request_memory = "controller-config.resourceRequestMemory",
	.limit_cpu = "controller-config.resourceLimitCPU",
	.limit_memory = "controller-config.resourceLimitMemory",
};
static const struct resources backend_paths = {
	.request_cpu = "controller-config.resourceRequestCPUTarget",
	.request_memory = "controller-config.resourceRequestMemoryTarget",
	.limit_cpu = "controller-config.resourceLimitCPUTarget",
	.limit_memory = "controller-config.resourceLimitMemoryTarget",
};
static const struct resources build_paths = {
	.request_cpu = "controller-config.buildRequestCPU",
	.request_memory = "controller-config.buildRequestMemory",
	.limit_cpu = "controller-config.buildLimitCPU",
	.limit_memory = "controller-config.buildLimitMemory",
};

/* ---- one value ---- */

static const char *read_int(const struct conf_key *k, const char *text, struct arena *a, void *ret)
{
	int64_t n;

	if (!integer_parse(span_of(text), k->min, k->max, &n))
		return k->max == INT64_MAX ? "a whole number"
					   : arena_printf(a, "a whole number from %lld to %lld",
						     (long long)k->min, (long long)k->max);
	*(int64_t *)ret = n;
	return NULL;
}

static const char *read_bool(const char *text, bool *ret)
{
	if (!str_eq_nocase(text, "true") && !str_eq_nocase(text, "false"))
		return "true or false";
	*ret = str_eq_nocase(text, "true");
	return NULL;
}

static const char *read_mode(const char *text, enum operator_mode *ret)
{
	for (enum operator_mode m = OPERATOR_DEFAULT; m <= OPERATOR_GATEWAY; m++)
		if (str_eq_nocase(text, operator_mode_name(m))) {
			*ret = m;
			return NULL;
		}
	return "default, clusterIP, gateway, ingress, route or istio";
}

static const char *read_level(const char *text, const char **ret)
{
	static const char *const levels[] = { "ERROR", "WARN", "INFO", "DEBUG", "TRACE" };

	for (size_t i = 0; i < ARRAY_LEN(levels); i++)
		if (str_eq_nocase(text, levels[i])) {
			*ret = levels[i];
			return NULL;
		}
	return "ERROR, WARN, INFO, DEBUG or TRACE";
}

static const char *read_quantity(const char *text, const char **ret)
{
	double unused;

	if (!quantity_parse(text, &unused))
		return "a quantity such as 500m or 64Mi";
	*ret = text;
	return NULL;
}

/* "wso2/wso2micro-gw:3.0.2", with or without a registry in front. */
static bool is_wso2_gateway(const char *image)
{
	return str_starts(image, "wso2/") || str_starts(image, "wso2am/") ||
	       strstr(image, "/wso2/") || strstr(image, "/wso2am/");
}

/* "gcr.io/kaniko-project/executor:v1.6.0", also of a mirror and with "debug-" before or after the
 * version. Kaniko before 1.9 does not know --snapshot-mode. */
static bool is_old_kaniko(const char *image)
{
	const char *name = strstr(image, "kaniko");
	const char *tag = name ? strstr(name, "/executor:") : NULL;
	char *rest;
	long major;

	if (!tag)
		return false;
	tag += strcspn(tag, ":") + 1;
	tag += str_starts(tag, "debug-") ? strlen("debug-") : 0;
	tag += *tag == 'v';
	major = strtol(tag, &rest, 10);
	return rest != tag && *rest == '.' &&
	       (major == 0 || (major == 1 && strtol(rest + 1, NULL, 10) < 9));
}

static const char *read_image(
	const struct conf_read *r, const struct conf_key *k, const char *text, const char **ret)
{
	const char *why =
		is_wso2_gateway(text)
			? "an image of WSO2's gateway, which this operator cannot use for builds"
		: is_old_kaniko(text) ? "older than Kaniko 1.9, which builds need"
				      : NULL;

	if (!name_is_image(text))
		return "an image reference";
	if (why) {
		finding_add(r->findings, FINDING_ADJUSTED,
			arena_printf(r->arena, "%s.%s", k->object, k->key),
			"%.100s is %s; %s is used", text, why, *ret ? *ret : "the default");
		return NULL;
	}
	*ret = text;
	return NULL;
}

static const char *read_host(const char *text, const char **ret)
{
	if (!name_is_subdomain(str_starts(text, "*.") ? text + 2 : text))
		return "a host name";
	*ret = text;
	return NULL;
}

static const char *read_transport(const char *text, const char **ret)
{
	if (!str_eq_nocase(text, "http") && !str_eq_nocase(text, "https"))
		return "http or https";
	*ret = str_eq_nocase(text, "https") ? "https" : "http";
	return NULL;
}

static const char *read_builder(const char *text, enum conf_builder *ret)
{
	if (str_eq_nocase(text, "kaniko"))
		*ret = BUILDER_KANIKO;
	else if (str_eq_nocase(text, "append"))
		*ret = BUILDER_APPEND;
	else if (str_eq_nocase(text, "direct"))
		*ret = BUILDER_DIRECT;
	else
		return "kaniko, append or direct";
	return NULL;
}

static const char *read_name(const char *text, const char **ret)
{
	if (!name_is_subdomain(text))
		return "a valid object name";
	*ret = text;
	return NULL;
}

/* NULL, or what had been expected. */
static const char *read_value(
	const struct conf_read *r, const struct conf_key *k, const char *text, struct conf *c)
{
	void *at = (char *)c + k->offset;

	switch (k->type) {
	case CONF_TEXT:
		*(const char **)at = text;
		return NULL;
	case CONF_NAME:
		return read_name(text, at);
	case CONF_IMAGE:
		return read_image(r, k, text, at);
	case CONF_QUANTITY:
		return read_quantity(text, at);
	case CONF_INT:
		return read_int(k, text, r->arena, at);
	case CONF_BOOL:
		return read_bool(text, at);
	case CONF_MODE:
		return read_mode(text, at);
	case CONF_LEVEL:
		return read_level(text, at);
	case CONF_HOST:
		return read_host(text, at);
	case CONF_TRANSPORT:
		return read_transport(text, at);
	case CONF_BUILDER:
		return read_builder(text, at);
	case CONF_READ:
	case CONF_IGNORED:
		return NULL;
	}
	return NULL;
}

/* A key that is set to something else than what everybody's files hold deserves a word. */
static void note_ignored(
	const struct conf_read *r, const struct conf_key *k, const char *path, const char *text)
{
	if (k->shipped && !str_eq_nocase(k->shipped, text))
		finding_add(r->findings, FINDING_UNUSED, path,
			"has no effect in this version of the operator");
}

static void read_member(
	const struct conf_read *r, const char *object, const struct json *member, struct conf *c)
{
	const struct conf_key *k = conf_key_find(object, json_key(member));
	const char *path = arena_printf(r->arena, "%s.%.64s", object, json_key(member));
	const char *text = json_str(member);
	const char *expected;

	if (!k || str_empty(text))
		return;
	expected = conf_is_default(k->type, text) ? NULL : read_value(r, k, text, c);
	if (expected)
		finding_add(r->findings, FINDING_INVALID_FIELD, path,
			"\"%.64s\" is not valid, expected %s; %s is used", text, expected,
			k->type == CONF_MODE ? "clusterIP, which exposes nothing," : "the default");
}

static void read_object(const struct conf_read *r, enum conf_object o, struct conf *c)
{
	json_foreach (member, json_get(r->in->objects[o], "data"))
		if (json_key(member))
			read_member(r, conf_object_name(o), member, c);
}

/* After everything else: findings are limited, and one that refuses a value must not be left out.
 */
static void note_unused(const struct conf_read *r, enum conf_object o)
{
	json_foreach (member, json_get(r->in->objects[o], "data")) {
		const char *key = json_key(member);
		const struct conf_key *k = key ? conf_key_find(conf_object_name(o), key) : NULL;
		const char *path =
			arena_printf(r->arena, "%s.%.64s", conf_object_name(o), key ? key : "");

		if (key && !k)
			finding_add(r->findings, FINDING_UNUSED, path,
				"unknown key; check its spelling");
		else if (k && k->type == CONF_IGNORED && json_str(member))
			note_ignored(r, k, path, json_str(member));
	}
}

/* ---- what is more than one value ---- */

static void complete(const struct conf_read *r, struct resources *resources,
	const struct resources *otherwise, const struct resources *paths)
{
	resources_default(resources, otherwise);
	resources_check(resources, paths, r->findings);
	resources_mend(resources);
}

/* A typing error must not make an API public. */
static void read_exposure_of_all(const struct conf_read *r, struct conf *c)
{
	const char *text = conf_text(r, CONF_CONTROLLER, "operatorMode");

	c->mode_is_known = text && !read_mode(text, &c->mode);
	if (text && !c->mode_is_known)
		c->mode = OPERATOR_CLUSTER_IP;
}

/* Only this very word builds and deploys, as in the original. */
static void read_deploy(const struct conf_read *r, struct conf *c)
{
	const char *text = conf_text(r, CONF_CONTROLLER, "generatekubernbetesartifactsformgw");

	c->deploy = !text || str_eq(text, "true");
}

/* Without blanks and quotes around it. */
static void add_unquoted(struct arena *a, struct vec *ret, const char *text, size_t n)
{
	while (n > 0 && strchr(" \t\r\"'", text[n - 1]))
		n--;
	while (n > 0 && strchr(" \t\"'", *text)) {
		text++;
		n--;
	}
	if (n > 0)
		vec_add(a, ret, arena_dupn(a, text, n));
}

/* One entry per line, with or without "- " in front, or `"a","b"` as in the original; "#" begins a
 * comment. */
static void read_list(
	const struct conf_read *r, enum conf_object o, const char *key, struct vec *ret)
{
	const char *text = conf_text(r, o, key);

	while (text && *text) {
		size_t n;

		text += strspn(text, " \t\r\n,");
		if (str_starts(text, "- "))
			text += 2 + strspn(text + 2, " \t");
		n = strcspn(text, *text == '#' ? "\n" : ",\n");
		if (*text != '#')
			add_unquoted(r->arena, ret, text, n);
		text += n;
	}
}

static void read_shared_endpoints(struct conf_read *r, struct conf *c)
{
	const char *text = conf_text(r, CONF_CONTROLLER, "sharedEndpointNamespaces");

	if (str_eq(text, "*"))
		vec_add(r->arena, &c->shared_endpoint_namespaces, arena_dup(r->arena, text));
	else if (text)
		conf_split_names(r, "controller-config.sharedEndpointNamespaces", "a namespace",
			name_is_subdomain, text, &c->shared_endpoint_namespaces);
}

static const struct json *read_metrics(
	const struct conf_read *r, const char *key, const char *key_v2beta1)
{
	const char *version = conf_text(r, CONF_HPA, "hpaVersion");
	bool old_first = !version || str_eq_nocase(version, "v2beta1");

	for (int i = 0; i < 2; i++) {
		bool old = (i == 0) == old_first;
		const char *name = old ? key_v2beta1 : key;
		const char *text = conf_yaml(r, CONF_HPA, name);
		struct err err = { .code = ERR_NONE };
		struct json *list;

		if (!text)
			continue;
		list = metrics_parse(r->arena, text, old, &err);
		if (list)
			return list;
		if (err.code != ERR_NONE)
			finding_add(r->findings, FINDING_INVALID_FIELD,
				arena_printf(r->arena, "hpa-configs.%s", name),
				"%s; the default is used", err.msg);
	}
	return NULL;
}

static void check_hpa_version(const struct conf_read *r)
{
	static const char *const versions[] = { "v2beta1", "v2beta2", "v2" };
	const char *text = conf_text(r, CONF_HPA, "hpaVersion");

	for (size_t i = 0; text && i < ARRAY_LEN(versions); i++)
		if (str_eq_nocase(text, versions[i]))
			return;
	if (text)
		finding_add(r->findings, FINDING_INVALID_FIELD, "hpa-configs.hpaVersion",
			"\"%.32s\" is not valid, expected v2beta1, v2beta2 or v2; metrics in v2 format take precedence",
			text);
}

static void read_autoscaling(const struct conf_read *r, struct conf *c)
{
	check_hpa_version(r);
	c->metrics = read_metrics(r, "mgwMetrics", "mgwMetricsV2beta1");
	c->backend_metrics =
		read_metrics(r, "targetEndpointMetrics", "targetEndpointMetricsV2beta1");
	if (!c->metrics && c->cpu_percent > 0)
		c->metrics = metrics_cpu(r->arena, c->cpu_percent);
	if (!c->backend_metrics)
		c->backend_metrics = metrics_cpu(r->arena, c->cpu_percent);
}

/* One argument per line; the shipped text is a comment. */
static void read_kaniko(const struct conf_read *r, struct conf *c)
{
	const char *text = conf_text(r, CONF_KANIKO, "kanikoArguments");

	while (text && *text) {
		size_t n = strcspn(text, "\r\n");
		size_t begin = strspn(text, " \t");
		size_t end = n;

		while (end > begin && strchr(" \t", text[end - 1]))
			end--;
		if (end > begin && text[begin] != '#' && c->kaniko_arguments.n < MAX_ARGUMENTS)
			vec_add(r->arena, &c->kaniko_arguments,
				arena_dupn(r->arena, text + begin, end - begin));
		text += n + strspn(text + n, "\r\n");
	}
}

static void check_ports(const struct conf_read *r, struct conf *c)
{
	if (c->http_port != c->https_port)
		return;
	finding_add(r->findings, FINDING_INVALID_FIELD, "apim-config.httpsPort",
		"must differ from httpPort; the defaults are used");
	c->http_port = defaults.http_port;
	c->https_port = defaults.https_port;
}

static void read_all(
	struct arena *a, const struct conf_input *in, struct conf *ret, struct findings *f)
{
	struct conf_read r = { a, in, f };
	struct conf c = defaults;

	c.toolkit_image = in->images.toolkit;
	c.runtime_image = in->images.runtime;
	c.kaniko_image = in->images.kaniko;
	read_object(&r, CONF_CONTROLLER, &c);
	/* hpaMaxReplicas counts for both until hpa-configs says more. */
	c.backend_max_replicas = c.max_replicas;
	for (enum conf_object o = CONF_APIM; o < CONF_OBJECTS; o++)
		read_object(&r, o, &c);
	complete(&r, &c.gateway, &gateway_resources, &gateway_paths);
	complete(&r, &c.backend, &backend_resources, &backend_paths);
	resources_check(&c.build_resources, &build_paths, f);
	resources_mend(&c.build_resources);
	check_ports(&r, &c);
	read_exposure_of_all(&r, &c);
	read_deploy(&r, &c);
	read_shared_endpoints(&r, &c);
	read_list(&r, CONF_CONTROLLER, "toleratedTaints", &c.tolerated_taints);
	read_list(&r, CONF_CONTROLLER, "inheritedLabels", &c.inherited_labels);
	conf_check_labels(&r, &c.inherited_labels);
	read_list(&r, CONF_CONTROLLER, "allowedServiceAnnotations", &c.service_annotations);
	read_list(&r, CONF_CONTROLLER, "allowedLoadBalancerClasses", &c.balancer_classes);
	read_list(&r, CONF_APIM, "jwtAudience", &c.backend_jwt_audience);
	read_list(&r, CONF_APIM, "jwtRestrictedClaims", &c.backend_jwt_restricted);
	read_autoscaling(&r, &c);
	read_kaniko(&r, &c);
	c.gateway_pod = conf_read_pod(&r, "gatewayPod");
	c.build_pod = conf_read_pod(&r, "buildPod");
	conf_read_exposure(&r, &c);
	conf_read_hosts(&r, &c);
	conf_read_mounts(&r, &c);
	conf_read_tracing(&r, &c.tracing);
	conf_read_registry(&r, &c.registry);
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		note_unused(&r, o);
	*ret = c;
}

/* used: what the configuration in force was read from, and found: what is wrong with that. */
static void read_kept(struct arena *a, const struct conf_input *in, struct conf *ret,
	struct findings *f, struct conf_input *used, struct findings *found)
{
	struct conf_read r = { a, in, f };

	*used = *in;
	conf_keep_missing(&r, used);
	findings_init(found, a);
	read_all(a, used, ret, found);
	if (findings_fatal(found) && conf_keep_invalid(&r, used, found)) {
		findings_init(found, a);
		read_all(a, used, ret, found);
	}
	vec_foreach (const struct finding *, x, &found->all)
		finding_add(f, x->kind, x->path, "%s", x->message);
	f->left_out += found->left_out;
}

void conf_read(struct arena *a, const struct conf_input *in, struct conf *ret, struct findings *f)
{
	struct conf_input used;
	struct findings found;

	read_kept(a, in, ret, f, &used, &found);
}

struct json *conf_valid(struct arena *a, const struct conf_input *in, enum conf_object o)
{
	struct json *values = json_object(a);
	struct conf_input used;
	struct findings ignored;
	struct findings found;
	struct conf unused;

	findings_init(&ignored, a);
	read_kept(a, in, &unused, &ignored, &used, &found);
	conf_add_valid(a, &used, &found, o, values);
	return values;
}
