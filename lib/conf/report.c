#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/conf/conf.h"
#include "lib/conf/read.h"
#include "lib/json/json.h"

#define TRAEFIK_TLS "traefik.ingress.kubernetes.io/router.tls"

enum {
	SHIPPED_CACHE_MS = 60 * 1000,
	MAX_REPORT = 256 * 1024,
	MAX_KEPT = 384 * 1024, /* a ConfigMap has a mebibyte */
};

static void add_line(struct str *s, const char *path, const char *message)
{
	if (s->len == 0)
		str_add(s, "False");
	str_addf(s, "\n- %s: %s", path, message);
}

static const char *verdict(const struct str *s)
{
	return s->len == 0 ? "True" : s->ptr;
}

/* Of the keys that files of the original have with values that they have there, which no finding is
 * made of. */
static void add_quiet(
	struct str *s, const struct conf_input *in, enum conf_object o, const struct findings *f)
{
	json_foreach (m, json_get(in->objects[o], "data")) {
		const char *object = conf_object_name(o);
		char *path = json_key(m) ? arena_printf(f->arena, "%s.%.64s", object, json_key(m))
					 : NULL;
		bool told = !path || !conf_key_is_ignored(object, json_key(m));

		vec_foreach (const struct finding *, x, &f->all)
			told = told || str_eq(x->path, path);
		if (!told)
			add_line(s, path, "has no effect in this version of the operator");
	}
}

static bool key_is_set(const struct conf_input *in, const char *key)
{
	const char *text = json_str(json_path(in->objects[CONF_CONTROLLER], "data", key, NULL));

	return !str_empty(text) &&
	       !conf_is_default(conf_key_find(conf_object_name(CONF_CONTROLLER), key)->type, text);
}

static void job_keys_add(struct str *s, const struct conf_input *in, const struct conf *c)
{
	static const char *const keys[] = { "kanikoImg", "buildLimitCPU", "buildLimitMemory",
		"buildRequestCPU", "buildRequestMemory", "buildServiceAccount", "buildPod" };
	static const char message[] =
		"needs a Job, and builder is direct; remove it, or set builder to kaniko";

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (key_is_set(in, keys[i]))
			add_line(s, arena_printf(s->arena, "controller-config.%s", keys[i]),
				message);
	if (c->kaniko_arguments.n > 0)
		add_line(s, "kaniko-arguments.kanikoArguments", message);
	vec_foreach (const struct conf_mount *, m, &c->mounts)
		if (m->kaniko)
			add_line(s,
				arena_printf(s->arena, "mgw-deployment-configs, entry %s", m->name),
				message);
}

static void add_kept(struct arena *a, struct json *report, const struct conf_input *in)
{
	size_t left = MAX_KEPT;

	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		json_foreach (m, conf_valid(a, in, o)) {
			if (strlen(json_str(m)) > left)
				continue;
			left -= strlen(json_str(m));
			json_set_str(a, report, json_key(m), json_str(m));
		}
}

static bool gives_all_images_credentials(const struct conf *c)
{
	return vec_has_str(&c->registry.images_with_credentials, "*");
}

/* Returns whether the Ingresses are meant for Traefik, which ignores the annotations of httpsOnly,
 * while the gateways do not trust the scheme that it reports. Adding its own annotation
 * automatically would break installations that end TLS before Traefik. */
static bool traefik_lacks_tls(const struct conf *c)
{
	const char *class = c->ingress.class;

	if (c->trusted_proxies > 0 || (c->trusted_proxies < 0 && c->mode != OPERATOR_DEFAULT))
		return false;
	return class && strstr(class, "traefik") &&
	       !str_eq(json_get_str(c->ingress.annotations, TRAEFIK_TLS), "true");
}

/* Keys that an upgrade leaves weaker than a new installation has them, and a public registry. */
static const char *secure_defaults(struct arena *a, const struct conf *c)
{
	const struct {
		bool is_weak;
		const char *path;
		const char *message;
	} keys[] = {
		{ c->trust_sample, "controller-config.trustSampleCertificate",
			"with the sample certificate, the default Security accepts tokens that anybody can sign; set it to \"false\"" },
		{ !c->tenant_isolation, "controller-config.tenantIsolation",
			"the author of an API can use any host and any Secret of the namespace; set it to \"true\"" },
		{ gives_all_images_credentials(c), "controller-config.imagesWithCredentials",
			"every image gets credentials; set it to \"own\"" },
		{ !c->network_policies, "controller-config.networkPolicies",
			"gateways have no NetworkPolicy; set it to \"true\"" },
		{ !c->keep_client_address && c->mode == OPERATOR_DEFAULT && c->trusted_proxies <= 0,
			"controller-config.preserveClientAddress",
			"the access log and the budgets may see a node's address instead of the caller's; set it to \"true\"" },
		{ conf_registry_is_docker_hub(a, &c->registry) && !c->registry.is_single,
			"docker-registry-config.singleRepository",
			"each API gets a repository on Docker Hub, which is public by default, and its image has the API's documents; name one private repository and set it to \"true\" (docs/registries.md#docker-hub)" },
		{ !c->https_only, "apim-config.httpsOnly",
			"gateways accept passwords and tokens without TLS; set it to \"true\"" },
		{ c->https_only && traefik_lacks_tls(c), "ingress-configs.ingress.properties",
			"Traefik may serve the APIs without TLS despite httpsOnly; add the line " TRAEFIK_TLS
			": true" },
		{ !c->verify_hostname, "apim-config.verifyHostname",
			"any trusted certificate passes for any backend; set it to \"true\"" },
		{ c->api_key_max_s == 0, "apim-config.apiKeyMaxSeconds",
			"API keys may last for ever; set it to \"7776000\" (90 days)" },
		{ c->token_cache && c->token_cache_ms > SHIPPED_CACHE_MS,
			"apim-config.jwtTokenCacheExpiryTime",
			"a revoked opaque token is accepted for more than a minute; set it to \"60000\"" },
	};
	struct str s;

	str_init(&s, a, MAX_REPORT);
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (keys[i].is_weak)
			add_line(&s, keys[i].path, keys[i].message);
	return verdict(&s);
}

struct json *conf_report(struct arena *a, const struct conf_input *in)
{
	struct json *report = json_object(a);
	struct findings f;
	struct str invalid;
	struct str unused;
	struct conf c;

	findings_init(&f, a);
	conf_read(a, in, &c, &f);
	str_init(&invalid, a, MAX_REPORT);
	str_init(&unused, a, MAX_REPORT);
	vec_foreach (const struct finding *, x, &f.all)
		add_line(x->kind == FINDING_UNUSED ? &unused : &invalid, x->path, x->message);
	if (f.left_out > 0)
		add_line(&invalid, "and",
			arena_printf(a, "%zu more that are not listed", f.left_out));
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		add_quiet(&unused, in, o, &f);
	if (c.builder == BUILDER_DIRECT)
		job_keys_add(&unused, in, &c);
	json_set_str(a, report, "ConfigurationValid", verdict(&invalid));
	json_set_str(a, report, "EveryKeyHasEffect", verdict(&unused));
	json_set_str(a, report, "SecureDefaults", secure_defaults(a, &c));
	json_set_str(a, report, CONF_STATUS_VERSION, APIM_VERSION);
	add_kept(a, report, in);
	return report;
}
