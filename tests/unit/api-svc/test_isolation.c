/* Each rule of docs/security.md, "What the author of an API cannot do". */
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define INGRESS "api-operator-ingress-store"

static struct served *isolated(struct arena *a)
{
	struct served *s = served_new(a);

	served_configure(
		s, "controller-config", "{'tenantIsolation':'true','imagesWithCredentials':'own'}");
	served_put(s, "Secret", "payroll", "'data':{'username':'eA==','password':'eA=='}");
	served_put(s, "ConfigMap", "mine", "'data':{'list':''}");
	return s;
}

static void assert_has(struct served *s, const struct json *v, const char *text)
{
	assert_non_null(v);
	if (!strstr(json_canonical(s->arena, v), text))
		fail_msg("no %s in %s", text, json_canonical(s->arena, v));
}

static void assert_lacks(struct served *s, const struct json *v, const char *text)
{
	assert_non_null(v);
	if (strstr(json_canonical(s->arena, v), text))
		fail_msg("%s in %s", text, json_canonical(s->arena, v));
}

static void set_own_mounts(struct served *s, const char *key, const char *list)
{
	served_put(s, "ConfigMap", "mgw-deployment-configs",
		arena_printf(s->arena, "'data':{'%s':'%s'}", key, list));
	served_settle(s);
}

static void set_variable(struct served *s, const char *entry)
{
	served_spec(s, arena_printf(s->arena, "{'environmentVariables':['%s']}", entry));
	served_settle(s);
}

static void mount_revoked_everywhere(struct served *s)
{
	served_configure(s, "revoked", "{'list':'one'}");
	served_configure(s, "mgw-deployment-configs",
		"{'mgwConfigMaps':'[{name: revoked, mountLocation: /etc/gateway/revoked}]'}");
}

/* ---- Secrets ---- */

static void a_foreign_image_does_not_run(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	served_spec(s, "{'image':'other.example/a:1'}");
	served_settle(s);
	served_says(
		s, "ResolvedRefs", "False RefNotPermitted: spec.image: tenantIsolation refuses");
	assert_null(served_template(s));
	served_configure(s, "controller-config", "{'imagesWithCredentials':'other.example'}");
	served_settle(s);
	assert_has(s, served_template(s), "other.example/a:1");
}

static void a_sidecar_gets_no_file_and_no_variable_of_the_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);
	const struct json *sidecar;

	served_put(s, "TargetEndpoint", "pets",
		"'spec':{'mode':'sidecar','deploy':{'dockerImage':'pets:1'}}");
	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [pets]}");
	set_own_mounts(s, "mgwSecrets", "[{name: payroll, mountLocation: /etc/gateway/tls}]");
	sidecar = json_first(json_path(served_template(s), "spec", "containers", NULL));
	assert_has(s, served_template(s), "payroll");
	assert_has(s, sidecar, "pets:1");
	assert_has(s, sidecar, "\"allowPrivilegeEscalation\":false");
	assert_lacks(s, sidecar, "volumeMounts");
	assert_lacks(s, sidecar, "\"env");
	assert_lacks(s, served_template(s), "shareProcessNamespace");
	assert_has(s, served_template(s), "\"automountServiceAccountToken\":false");
}

static void a_namespace_mounts_a_secret_only_as_a_certificate(void **state UNUSED)
{
	static const char *const entries[] = { "asEnvVar: true",
		"mountLocation: /etc/gateway/trust, context: kaniko",
		"mountLocation: /etc/gateway/revoked", "mountLocation: /payroll" };

	for (size_t i = 0; i < ARRAY_LEN(entries); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = isolated(a);

		set_own_mounts(
			s, "mgwSecrets", arena_printf(a, "[{name: payroll, %s}]", entries[i]));
		served_says(s, "ConfigurationValid", "\"payroll\" is not mounted");
		assert_lacks(s, served_template(s), "payroll");
		assert_lacks(s, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"), "payroll");
	}
}

static void mounts_of_builds_are_not_copied_to_teams(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	served_configure(s, "controller-config", "{'buildNamespace':'builds'}");
	memory_put(&s->memory,
		"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'proxy'},'data':{'a':'eA=='}}");
	served_configure(s, "mgw-deployment-configs",
		"{'mgwSecrets':'[{name: proxy, asEnvVar: true, context: kaniko}]'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "True");
	assert_null(served_get(s, KIND_SECRET, "store-mount-proxy"));
}

static void a_variable_cannot_insert_another_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	set_variable(s, "t_v1_prod_basic_username=$(TOKEN)");
	served_says(s, "Accepted", "would insert another variable");
	assert_null(served_template(s));
}

/* ---- variables ---- */

static void only_listed_variables_are_accepted(void **state UNUSED)
{
	static const char *const refused[] = { "LD_PRELOAD=/x", "GATEWAY_REVOKED=/x",
		"GATEWAY_TRUST_DIR=/x", "GATEWAY_HOSTS=/x", "GATEWAY_CLIENT_BUDGET=0",
		"GATEWAY_TRUSTED_PROXIES=9", "GATEWAY_HTTPS_ONLY=0", "PORTAL_LIVE_URL=http://x",
		"OTEL_EXPORTER_OTLP_ENDPOINT=http://x", "OPENSSL_CONF=/x", "API_NAME=other" };
	static const char *const accepted[] = { "GATEWAY_LOG_LEVEL=info", "OTEL_SERVICE_NAME=x",
		"t_v1_prod_endpoint_0=http://other" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	for (size_t i = 0; i < ARRAY_LEN(refused); i++) {
		set_variable(s, refused[i]);
		served_says(s, "Accepted", "is not among the variables that an API may set");
		assert_null(served_template(s));
	}
	for (size_t i = 0; i < ARRAY_LEN(accepted); i++) {
		set_variable(s, accepted[i]);
		served_says(s, "Accepted", "True Valid");
	}
}

/* ---- what the administrator mounts ---- */

static void a_namespace_adds_mounts_and_replaces_none(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	mount_revoked_everywhere(s);
	set_own_mounts(s, "mgwConfigMaps", "[{name: mine, mountLocation: /etc/gateway/trust}]");
	assert_has(s, served_template(s), "store-mount-configmap-revoked");
	assert_has(s, served_template(s), "\"mine\"");
	served_says(s, "ConfigurationValid", "absent");
}

static void a_namespace_hides_no_file_of_the_administrator_or_the_gateway(void **state UNUSED)
{
	static const char *const paths[] = { "/etc/gateway/revoked",
		"/etc/gateway/revoked/list, subPath: list", "/etc/ld.so.preload, subPath: list",
		"/etc/hosts, subPath: list", "/usr/lib/nginx/modules" };

	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = isolated(a);

		mount_revoked_everywhere(s);
		set_own_mounts(s, "mgwConfigMaps",
			arena_printf(a, "[{name: mine, mountLocation: %s}]", paths[i]));
		served_says(s, "ConfigurationValid", "\"mine\" is not mounted");
		assert_has(s, served_template(s), "store-mount-configmap-revoked");
		assert_lacks(s, served_template(s), "\"mine\"");
	}
}

static void a_namespace_gives_no_host_another_address(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	set_own_mounts(s, "hostAliases", "[{ip: 192.0.2.1, hostnames: [orders.example]}]");
	served_says(s, "ConfigurationValid", "hostAliases: is not used");
	assert_lacks(s, served_template(s), "192.0.2.1");
}

static void an_error_of_the_namespace_holds_back_no_mount(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	set_own_mounts(s, "mgwConfigMaps", "[{name: mine, mountLocaton: /x}]");
	mount_revoked_everywhere(s);
	served_settle(s);
	assert_has(s, served_template(s), "store-mount-configmap-revoked");
}

static void copies_are_secrets_and_follow_though_the_api_is_broken(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	mount_revoked_everywhere(s);
	served_settle(s);
	assert_null(served_get(s, KIND_CONFIG_MAP, "store-mount-revoked"));
	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'['}");
	served_configure(s, "revoked", "{'list':'two'}");
	served_settle(s);
	served_says(s, "Accepted", "False");
	assert_string_equal(
		data_entry(a, served_get(s, KIND_SECRET, "store-mount-configmap-revoked"), "list",
			NULL),
		"two");
}

static void an_api_overrides_no_variable_of_the_administrator(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	served_configure(s, "logs", "{'GATEWAY_LOG_LEVEL':'info'}");
	served_configure(
		s, "mgw-deployment-configs", "{'mgwConfigMaps':'[{name: logs, asEnvVar: true}]'}");
	set_variable(s, "GATEWAY_LOG_LEVEL=emerg");
	served_says(s, "Accepted", "is set by the operator's mgw-deployment-configs");
}

/* ---- hosts ---- */

static bool gets_ingress(struct served *s, const char *host)
{
	served_spec(s, arena_printf(s->arena, "{'ingressHostname':'%s'}", host));
	served_settle(s);
	return served_get(s, KIND_INGRESS, INGRESS) != NULL;
}

static void a_host_needs_an_entry_for_the_namespace(void **state UNUSED)
{
	static const char *const modes[] = { "default", "clusterIP", "ingress", "route", "istio" };

	for (size_t i = 0; i < ARRAY_LEN(modes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = isolated(a);

		served_configure(
			s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", modes[i]));
		assert_false(gets_ingress(s, "shop.example"));
		served_configure(s, "controller-config",
			"{'allowedHosts':'{shop: [shop.example], bank: [bank.example]}'}");
		assert_true(gets_ingress(s, "shop.example"));
		assert_false(gets_ingress(s, "bank.example"));
		assert_null(served_get(s, KIND_VIRTUAL_SERVICE, "store"));
		served_says(s, "Exposed", "namespace \"shop\" may not serve bank.example/v1");
		served_says(s, "Stalled", "True RefNotPermitted");
		assert_string_equal(json_str(served_status(s, "endpoint")), "<pending>");
	}
}

static void a_dns_name_needs_one_too(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	served_configure(s, "controller-config",
		"{'allowedHosts':'shop: [shop.example]','allowedServiceAnnotations':'*'}");
	served_spec(s,
		"{'service':{'annotations':{'external-dns.alpha.kubernetes.io/hostname':'shop.example, bank.example'}}}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "may not serve bank.example");
	assert_null(served_get(s, KIND_SERVICE, "store"));
}

static void give_path_to(struct served *s, const char *ns, const char *path)
{
	const char *claim = arena_printf(s->arena, "mgw.ingress.wso2.com %s", path);

	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'API','metadata':{'namespace':'%s','name':'first'},'spec':{}}",
			ns));
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Ingress','metadata':{'namespace':'%s','name':'first',"
			"'labels':{'apim.wso2.com/claim-%.16s':'true'},"
			"'ownerReferences':[{'kind':'API','name':'first','uid':'%s'}]}}",
			ns, sha256_hex(s->arena, claim, strlen(claim)),
			meta_uid(memory_get(&s->memory, KIND_API, ns, "first"))));
}

static void a_path_below_that_of_another_namespace_is_taken(void **state UNUSED)
{
	static const struct {
		const char *ns, *path;
		bool is_free;
	} cases[] = { { "bank", "/pay", false }, { "bank", "/pa", true },
		{ "shop", "/pay", true } };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = isolated(a);

		served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
		give_path_to(s, cases[i].ns, cases[i].path);
		served_document(s, "pay/login", "");
		served_settle(s);
		assert_int_equal(served_get(s, KIND_INGRESS, INGRESS) != NULL, cases[i].is_free);
		if (!cases[i].is_free)
			served_says(s, "Exposed",
				"/pay is taken by API \"first\" of namespace \"bank\"");
	}
}

/* ---- passwords of backends ---- */

static void passwords_outside_a_backend_secret_are_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	set_variable(s, "t_v1_prod_basic_password=sesame");
	served_says(s, "Accepted", "spec.backendSecrets");
	assert_lacks(s, served_status(s, "conditions"), "sesame");

	s = isolated(a);
	served_document(s, "v1",
		"x-wso2-production-endpoints: {urls: [\"http://b\"], "
		"securityConfig: {type: basic, username: u, password: sesame}}");
	served_settle(s);
	served_says(s, "Accepted", "refuses a password in a document");
	assert_null(served_get(s, KIND_CONFIG_MAP, "store-dockerfile"));

	s = isolated(a);
	served_configure(s, "all", "{'t_v1_prod_basic_password':'sesame'}");
	served_configure(
		s, "mgw-deployment-configs", "{'mgwConfigMaps':'[{name: all, asEnvVar: true}]'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "gives every gateway the password t_v1_prod_basic_password");
	assert_null(served_template(s));
}

static void use_login(struct served *s, const char *api, const char *backends, const char *password)
{
	struct arena *a = s->arena;

	served_put(s, "Secret", "login",
		arena_printf(a,
			"'data':{'api':'%s','backends':'%s','username':'eA==','password':'%s'}",
			base64_encode(a, api, strlen(api)),
			base64_encode(a, backends, strlen(backends)),
			base64_encode(a, password, strlen(password))));
	served_spec(s, "{'backendSecrets':['login']}");
	served_settle(s);
}

static void a_backend_secret_is_only_referred_to_and_its_edit_rolls_the_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);
	const struct json *before;

	use_login(s, "store", "http://products", "sesame");
	served_says(s, "Accepted", "True Valid");
	assert_has(s, served_template(s),
		"{\"name\":\"GATEWAY_LOGIN_0_password\",\"valueFrom\":{\"secretKeyRef\":{\"key\":\"password\",\"name\":\"login\"}}}");
	assert_lacks(s, served_template(s), "sesame");
	before = json_dup(a, served_template(s));
	use_login(s, "store", "http://products", "another");
	assert_false(json_equal(before, served_template(s)));
}

static void a_secret_has_to_name_the_api_and_its_backends(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'backendSecrets':['payroll']}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "False SecretNotFound");
	served_put(s, "Secret", "payroll", "'data':{'username':'eA==','password':'eA=='}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "is not meant for this API");
	use_login(s, "other", "http://products", "x");
	served_says(s, "ResolvedRefs", "is not meant for this API");
	use_login(s, "store", "products", "x");
	served_says(s, "ResolvedRefs", "False InvalidSecret");
	assert_null(served_template(s));
	use_login(s, "store", "https://products", "x");
	served_says(s, "UnusedFields", "no backend gets Secret \"login\"");
	set_variable(s, "GATEWAY_LOGIN_0_backends=http://mine");
	served_says(s, "Accepted", "False InvalidEnv");
}

/* ---- httpsOnly ---- */

static struct served *https_only(struct arena *a, const char *mode)
{
	struct served *s = served_new(a);

	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	served_configure(s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", mode));
	served_settle(s);
	return s;
}

static void https_only_closes_the_plain_port(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = https_only(a, "default");

	served_configure(s, "ingress-configs", "{'ingressTransportMode':'http'}");
	assert_true(gets_ingress(s, "shop.example"));
	assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "9090");
	assert_lacks(s, json_get(served_template(s), "spec"), ":9090");
	assert_has(s, served_template(s), "\"GATEWAY_HTTPS_ONLY\",\"value\":\"1\"");
	assert_has(s, served_get(s, KIND_INGRESS, INGRESS), "\"port\":{\"name\":\"https\"}");
	assert_has(s, served_get(s, KIND_INGRESS, INGRESS),
		"\"tls\":[{\"hosts\":[\"shop.example\"]}]");
	assert_has(s, served_get(s, KIND_INGRESS, INGRESS), "ssl-redirect\":\"true\"");
	served_document(s, "v1", "x-wso2-transports: [http]");
	served_settle(s);
	served_says(s, "Accepted", "httpsOnly of ConfigMap apim-config closes that port");
}

static void a_router_ends_tls_and_keeps_the_port_that_it_calls(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = https_only(a, "route");

	assert_has(s, served_get(s, KIND_ROUTE, "api-operator-route-store-v1"),
		"\"tls\":{\"termination\":\"edge\"}");
	assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"port\":9090");
	served_configure(s, "route-configs", "{'tlsTermination':'passthrough'}");
	served_settle(s);
	assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "9090");
}

static void a_promoted_image_gets_the_pull_password_but_never_the_push_password(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	served_put(s, "Secret", "docker-registry-credentials", "'data':{}");
	served_spec(s, "{'image':'reg:5000/gw/test.store:1'}");
	served_settle(s);
	assert_lacks(s, served_template(s), "docker-registry-credentials");
	served_configure(s, "controller-config", "{'buildNamespace':'builds'}");
	served_settle(s);
	assert_has(s, served_template(s), "docker-registry-credentials");
}

static const char *recorded_hash(struct served *s, const char *name)
{
	json_foreach (child, served_status(s, "children"))
		if (str_eq(json_get_str(child, "name"), name))
			return arena_dup(s->arena, json_get_str(child, "applied"));
	fail_msg("no child %s", name);
	return NULL;
}

/* Equal passwords give other hashes, so a reader cannot compute the hash of a guess. */
static void visible_hashes_of_secrets_are_salted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);
	const char *in_status[2], *on_pods[2];

	served_configure(
		s, "mgw-deployment-configs", "{'mgwSecrets':'[{name: login, asEnvVar: true}]'}");
	for (size_t i = 0; i < 2; i++) {
		memory_put(&s->memory,
			"{'kind':'Secret','metadata':{'namespace':'wso2-system','name':'login'},'data':{'A':'eA=='}}");
		served_settle(s);
		in_status[i] = recorded_hash(s, "store-mount-login");
		on_pods[i] = json_text(
			a, json_path(served_template(s), "metadata", "annotations", NULL));
		memory_delete(&s->memory, KIND_SECRET, "wso2-system", "login");
	}
	assert_string_not_equal(in_status[0], in_status[1]);
	assert_string_not_equal(on_pods[0], on_pods[1]);
}

static void put_default_security(struct served *s, const char *entries)
{
	const char *policy = json_text(
		s->arena, json_format(s->arena, "{'type':'jwt','entries':%j}",
				  json_format(s->arena, entries,
					  test_file(s->arena, "tests/data/wso2am300.pem", NULL))));

	served_put(s, "Secret", "default-security-jwt-security",
		arena_printf(s->arena, "'data':{'security.json':'%s'}",
			base64_encode(s->arena, policy, strlen(policy))));
	served_settle(s);
}

static void an_api_that_accepts_the_sample_token_reports_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	put_default_security(
		s, "[{'issuer':'i','keys':[{'id':'" SECURITY_SAMPLE_KEY "','pem':%s}]}]");
	assert_null(status_condition(served_get(s, KIND_API, "store"), "KeyCompromised"));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_settle(s);
	served_says(s, "KeyCompromised", "True PrivateKeyIsPublic: anybody can sign tokens");
	put_default_security(s, "[]");
	served_says(s, "Ready", "Security \"default-security-jwt\" has no trusted issuer");
	served_says(s, "KeyCompromised", "True"); /* the former gateway still runs */
	put_default_security(s, "[{'issuer':'i','jwksURL':'https://i/keys'}]");
	served_says(s, "Ready", "True");
	assert_null(status_condition(served_get(s, KIND_API, "store"), "KeyCompromised"));
	served_spec(s, "{'image':'reg:5000/gw/test.store:1'}");
	put_default_security(
		s, "[{'issuer':'i','keys':[{'id':'" SECURITY_SAMPLE_KEY "','pem':%s}]}]");
	served_says(s, "KeyCompromised", "True");
}

static void time_passes(struct served *s)
{
	s->memory.now_ms += 60000;
	s->memory.store.now_us = s->memory.now_ms * 1000;
}

static void the_time_of_a_claim_counts_and_not_the_age_of_its_ingress(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);
	struct json *edited;

	/* What an API writes that edits its base path to /pay in minute 3. */
	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	served_settle(s);
	for (int minute = 0; minute < 3; minute++)
		time_passes(s);
	served_document(s, "pay", "");
	served_settle(s);
	edited = json_format(a,
		"{'kind':'Ingress','metadata':{'namespace':'bank','name':'first','labels':%j,'annotations':%j}}",
		json_path(served_get(s, KIND_INGRESS, INGRESS), "metadata", "labels", NULL),
		json_path(served_get(s, KIND_INGRESS, INGRESS), "metadata", "annotations", NULL));

	/* The bank does that with an Ingress of minute 1. The shop has /pay/v1 since minute 2. */
	s = isolated(a);
	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	time_passes(s);
	give_path_to(s, "bank", "/other");
	time_passes(s);
	served_document(s, "pay/v1", "");
	served_settle(s);
	time_passes(s);
	memory_put(&s->memory, json_text(a, edited));
	served_settle(s);
	assert_non_null(served_get(s, KIND_INGRESS, INGRESS));
	served_document(s, "pay/v2", "");
	served_settle(s);
	served_says(s, "Exposed", "/pay is taken by API \"first\"");
}

static void a_refused_api_loses_a_host_that_is_taken_from_it(void **state UNUSED)
{
	static const struct {
		const char *mode, *host, *name;
		enum kind kind;
	} cases[] = { { "ingress", "mgw.ingress.wso2.com", INGRESS, KIND_INGRESS },
		{ "route", "mgw.route.wso2.com", "api-operator-route-store-v1", KIND_ROUTE },
		{ "istio", "internal.wso2.com", "store", KIND_VIRTUAL_SERVICE } };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = isolated(a);

		served_configure(s, "controller-config",
			arena_printf(a, "{'operatorMode':'%s','allowedHosts':'shop: [%s/v1]'}",
				cases[i].mode, cases[i].host));
		served_settle(s);
		memory_delete(&s->memory, KIND_CONFIG_MAP, "shop", "doc");
		served_settle(s);
		assert_non_null(served_get(s, cases[i].kind, cases[i].name));
		served_configure(s, "controller-config",
			arena_printf(a, "{'allowedHosts':'bank: [%s/v1]'}", cases[i].host));
		served_settle(s);
		assert_null(served_get(s, cases[i].kind, cases[i].name));
		served_says(s, "Exposed", "False RefNotPermitted");
	}
}

static void no_api_logs_at_level_debug(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	set_variable(s, "GATEWAY_LOG_LEVEL=debug");
	served_says(s, "Accepted", "nginx logs passwords and tokens");
	assert_null(served_template(s));
	served_spec(s, "{'environmentVariables':[]}");
	served_configure(s, "apim-config", "{'logLevel':'TRACE'}");
	served_settle(s);
	assert_has(s, served_template(s), "\"GATEWAY_LOG_LEVEL\",\"value\":\"info\"");
}

static void an_affinity_stays_in_its_namespace(void **state UNUSED)
{
	static const char *const terms[][2] = { { "'namespaces':['bank']", "False" },
		{ "'namespaceSelector':{}", "False" }, { "'labelSelector':{}", "True" } };

	for (size_t i = 0; i < ARRAY_LEN(terms); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = isolated(a);

		served_spec(s,
			arena_printf(a,
				"{'placement':{'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[{'topologyKey':'zone',%s}]}}}}",
				terms[i][0]));
		served_settle(s);
		served_says(s, "Accepted", terms[i][1]);
	}
}

static void only_listed_annotations_reach_the_service(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	served_configure(s, "controller-config",
		"{'allowedServiceAnnotations':'a.example/*, metallb.io/address-pool'}");
	served_spec(s,
		"{'service':{'annotations':{'a.example/internal':'true','metallb.io/address-pool':'x'}}}");
	served_settle(s);
	assert_has(s, served_get(s, KIND_SERVICE, "store"), "a.example/internal");
	served_spec(s, "{'service':{'annotations':{'metallb.io/loadBalancerIPs':'192.0.2.1'}}}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "tenantIsolation refuses metallb.io/loadBalancerIPs");
	assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "192.0.2.1");
}

static void only_a_load_balancer_gets_a_traffic_policy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);

	served_configure(s, "controller-config", "{'preserveClientAddress':'true'}");
	served_settle(s);
	assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "externalTrafficPolicy");
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_settle(s);
	assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"externalTrafficPolicy\":\"Local\"");
}

static void the_hash_of_a_copy_of_credentials_is_salted(void **state UNUSED)
{
	static const char policy[] =
		"{\"type\":\"basic\",\"entries\":[{\"username\":\"u\",\"password\":\"@sha256:{00}\"}]}";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);
	const char *hashes[2];

	served_document(s, "v1", "security: [{staff: []}]");
	for (size_t i = 0; i < 2; i++) {
		served_put(s, "Secret", "staff-security",
			arena_printf(a, "'data':{'security.json':'%s'}",
				base64_encode(a, policy, strlen(policy))));
		served_settle(s);
		hashes[i] = recorded_hash(s, "store-credentials-staff");
		memory_delete(&s->memory, KIND_SECRET, "shop", "staff-security");
	}
	assert_string_not_equal(hashes[0], hashes[1]);
}

static void a_secret_that_a_variable_or_another_secret_displaces_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	use_login(s, "store", "http://products", "x");
	set_variable(s, "t_v1_prod_endpoint_0=http://moved");
	served_says(s, "UnusedFields", "no backend gets Secret \"login\"");
	use_login(s, "store", "http://moved", "x");
	served_says(s, "UnusedFields", "absent");
	served_put(s, "Secret", "later",
		"'data':{'api':'c3RvcmU=','backends':'aHR0cDovL21vdmVk','username':'eA==','password':'eA=='}");
	served_spec(s, "{'backendSecrets':['login','later']}");
	served_settle(s);
	served_says(s, "UnusedFields", "Secret \"later\" replaces");
}

static void many_warnings_do_not_hide_a_password_in_a_document(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = isolated(a);
	const char *text = "x-wso2-production-endpoints: {urls: [\"http://b\"], "
			   "securityConfig: {type: basic, username: u, password: sesame}}";

	for (int i = 0; i < 300; i++)
		text = arena_printf(a, "x-wso2-unknown%d: 1\n%s", i, text);
	served_document(s, "v1", text);
	served_settle(s);
	served_says(s, "Accepted", "refuses a password in a document");
}

static void a_user_name_that_is_replaced_or_lacks_its_password_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	set_variable(s, "t_v1_prod_basic_username=other");
	served_says(s, "UnusedFields", "user name but no password");
	use_login(s, "store", "http://products", "x");
	served_says(s, "UnusedFields", "replaces the user name or password");
	set_variable(s, "t_v1_prod_basic_username=x");
	served_says(s, "UnusedFields", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_foreign_image_does_not_run),
		cmocka_unit_test(a_sidecar_gets_no_file_and_no_variable_of_the_gateway),
		cmocka_unit_test(a_namespace_mounts_a_secret_only_as_a_certificate),
		cmocka_unit_test(mounts_of_builds_are_not_copied_to_teams),
		cmocka_unit_test(a_variable_cannot_insert_another_one),
		cmocka_unit_test(only_listed_variables_are_accepted),
		cmocka_unit_test(a_namespace_adds_mounts_and_replaces_none),
		cmocka_unit_test(a_namespace_hides_no_file_of_the_administrator_or_the_gateway),
		cmocka_unit_test(a_namespace_gives_no_host_another_address),
		cmocka_unit_test(an_error_of_the_namespace_holds_back_no_mount),
		cmocka_unit_test(copies_are_secrets_and_follow_though_the_api_is_broken),
		cmocka_unit_test(an_api_overrides_no_variable_of_the_administrator),
		cmocka_unit_test(a_host_needs_an_entry_for_the_namespace),
		cmocka_unit_test(a_dns_name_needs_one_too),
		cmocka_unit_test(a_path_below_that_of_another_namespace_is_taken),
		cmocka_unit_test(passwords_outside_a_backend_secret_are_refused),
		cmocka_unit_test(a_backend_secret_is_only_referred_to_and_its_edit_rolls_the_pods),
		cmocka_unit_test(a_secret_has_to_name_the_api_and_its_backends),
		cmocka_unit_test(https_only_closes_the_plain_port),
		cmocka_unit_test(a_router_ends_tls_and_keeps_the_port_that_it_calls),
		cmocka_unit_test(
			a_promoted_image_gets_the_pull_password_but_never_the_push_password),
		cmocka_unit_test(visible_hashes_of_secrets_are_salted),
		cmocka_unit_test(an_api_that_accepts_the_sample_token_reports_it),
		cmocka_unit_test(the_time_of_a_claim_counts_and_not_the_age_of_its_ingress),
		cmocka_unit_test(a_refused_api_loses_a_host_that_is_taken_from_it),
		cmocka_unit_test(no_api_logs_at_level_debug),
		cmocka_unit_test(an_affinity_stays_in_its_namespace),
		cmocka_unit_test(only_listed_annotations_reach_the_service),
		cmocka_unit_test(only_a_load_balancer_gets_a_traffic_policy),
		cmocka_unit_test(the_hash_of_a_copy_of_credentials_is_salted),
		cmocka_unit_test(a_secret_that_a_variable_or_another_secret_displaces_is_reported),
		cmocka_unit_test(many_warnings_do_not_hide_a_password_in_a_document),
		cmocka_unit_test(a_user_name_that_is_replaced_or_lacks_its_password_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
