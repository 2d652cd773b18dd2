/* Key allowedHosts, the notice about weak keys, and the values of a missing ConfigMap. */
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

static struct conf with_hosts(struct arena *a, const char *hosts, struct findings *f)
{
	struct conf_input in = { 0 };
	struct conf c;

	findings_init(f, a);
	in.objects[CONF_CONTROLLER] = json_format(a, "{'data':{'allowedHosts':%s}}", hosts);
	conf_read(a, &in, &c, f);
	return c;
}

static void entries_are_hosts_wildcards_and_paths(void **state UNUSED)
{
	static const struct {
		const char *host, *path;
		bool is_shared, is_allowed;
	} cases[] = {
		{ "shop.example", "/x", false, true },
		{ "shop.example", "", false, true },
		{ "myshop.example", "/x", false, false },
		{ "a.b.team.example", "/", false, true },
		{ "team.example", "/", false, false },
		{ "myteam.example", "/", false, false },
		{ "api.example", "/shop", true, true },
		{ "api.example", "/shop/v1", true, true },
		{ "api.example", "/shopping", true, false },
		{ "api.example", "/bank", true, false },
		{ "api.example", "", true, false },
		{ "common.example", "/bank", true, true },
		{ "common.example", "/bank", false, false },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct findings f;
	const struct conf c = with_hosts(a,
		"shop: [shop.example, '*.team.example', api.example/shop]\nbank: [api.example/bank]",
		&f);

	assert_null(findings_fatal(&f));
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (conf_host_is_allowed(&c, "shop", cases[i].host, cases[i].path,
			    cases[i].is_shared) != cases[i].is_allowed)
			fail_msg("%s%s", cases[i].host, cases[i].path);
}

static void a_list_that_is_not_valid_allows_no_host(void **state UNUSED)
{
	static const char *const wrong[] = { "shop.example", "shop: shop.example", "shop: [",
		"shop: [shop.example, 'https://x']", "shop: [shop.example, 7]",
		"{shop: [shop.example], Bank: []}", "shop: [shop.example/]" };
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
		struct findings f;
		const struct conf c = with_hosts(a, wrong[i], &f);

		assert_non_null(strstr(findings_fatal_text(&f), "controller-config.allowedHosts"));
		assert_false(conf_host_is_allowed(&c, "shop", "shop.example", "/", false));
	}
}

static void without_the_keys_every_host_is_allowed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct findings f;
	const struct conf c = with_hosts(a, "", &f);

	assert_true(conf_host_is_allowed(&c, "shop", "bank.example", "/", false));
}

static void an_upgraded_installation_gets_a_notice(void **state UNUSED)
{
	static const char *const keys[] = { "trustSampleCertificate", "tenantIsolation",
		"imagesWithCredentials", "httpsOnly", "verifyHostname", "apiKeyMaxSeconds",
		"jwtTokenCacheExpiryTime" };
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_input in = {
		.objects[CONF_CONTROLLER] =
			json_format(a, "{'data':{'trustSampleCertificate':'true'}}"),
		.objects[CONF_APIM] = json_format(a, "{'data':{'verifyHostname':'false'}}"),
	};
	const char *text = json_get_str(conf_report(a, &in), "SecureDefaults");

	assert_true(str_starts(text, "False\n"));
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		assert_non_null(strstr(text, keys[i]));
}

static bool repository_gets_warning(const char *repository, const char *is_single)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_input in = {
		.objects[CONF_CONTROLLER] =
			json_format(a, "{'data':{'dockerRegistry':%s}}", repository),
		.objects[CONF_REGISTRY] =
			json_format(a, "{'data':{'singleRepository':%s}}", is_single),
	};

	return strstr(json_get_str(conf_report(a, &in), "SecureDefaults"), "Docker Hub");
}

static void new_repositories_on_docker_hub_get_a_warning(void **state UNUSED)
{
	assert_true(repository_gets_warning("me", "false"));
	assert_true(repository_gets_warning("docker.io/me", "false"));
	assert_true(repository_gets_warning("https://index.docker.io/me", "false"));
	assert_false(repository_gets_warning("docker.io/me/gateways", "true"));
	assert_false(repository_gets_warning("registry.example/me", "false"));
}

static bool ingress_gets_warning(const char *https_only, const char *class, const char *more)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_input in = {
		.objects[CONF_APIM] = json_format(a, "{'data':{'httpsOnly':%s}}", https_only),
		.objects[CONF_INGRESS] = json_format(a, "{'data':{'ingress.properties':%s}}",
			arena_printf(a, "kubernetes.io/ingress.class: %s\n%s", class, more)),
	};

	return strstr(json_get_str(conf_report(a, &in), "SecureDefaults"), "router.tls");
}

static void traefik_without_its_annotation_for_tls_gets_a_warning(void **state UNUSED)
{
	assert_true(ingress_gets_warning("true", "traefik", ""));
	assert_true(ingress_gets_warning("true", "public-traefik", ""));
	assert_true(ingress_gets_warning(
		"true", "traefik", "traefik.ingress.kubernetes.io/router.tls: false"));
	assert_false(ingress_gets_warning(
		"true", "traefik", "traefik.ingress.kubernetes.io/router.tls: \"true\""));
	assert_false(ingress_gets_warning("true", "contour", ""));
	assert_false(ingress_gets_warning("false", "traefik", ""));
}

static void traefik_gets_no_warning_if_gateways_trust_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_input in = {
		.objects[CONF_CONTROLLER] = json_format(a, "{'data':{'operatorMode':'ingress'}}"),
		.objects[CONF_APIM] = json_format(a, "{'data':{'httpsOnly':'true'}}"),
		.objects[CONF_INGRESS] = json_format(a,
			"{'data':{'ingress.properties':'kubernetes.io/ingress.class: traefik'}}"),
	};

	assert_null(strstr(json_get_str(conf_report(a, &in), "SecureDefaults"), "router.tls"));
}

static struct conf_input shipped(struct arena *a)
{
	struct test_world *t = test_world_new(a);
	struct conf_input in = { 0 };

	test_world_add(t, test_file(a, "deploy/controller-configs/controller_conf.yaml", NULL));
	vec_foreach (const struct object *, object, &t->cluster)
		for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
			if (str_eq(object->ref.name, conf_object_name(o)))
				in.objects[o] = object->json;
	return in;
}

static void a_new_installation_gets_none(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_input in = shipped(a);

	assert_string_equal(json_get_str(conf_report(a, &in), "SecureDefaults"), "True");
}

/* Returns the ConfigMap operator-status. Both ConfigMaps of the configuration are `object`. */
static struct json *status_after(
	struct arena *a, const struct json *object, const struct json *status)
{
	struct conf_input in = { 0 };

	conf_input_set(&in, CONF_CONTROLLER, object, status);
	conf_input_set(&in, CONF_APIM, object, status);
	return json_format(a, "{'data':%j}", conf_report(a, &in));
}

static const char *entry_of(const struct json *status, const char *key)
{
	return json_get_str(json_get(status, "data"), key);
}

static void missing_config_maps_have_the_values_of_a_new_installation(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct conf_input in = shipped(a);
	const struct json *installed = conf_report(a, &in);
	const struct json *status = status_after(a, NULL, NULL);

	assert_string_equal(entry_of(status, "SecureDefaults"), "True");
	assert_non_null(strstr(
		entry_of(status, "ConfigurationValid"), "apim-config: the ConfigMap is missing"));
	assert_non_null(entry_of(status, "controller-config.buildNamespace"));
	json_foreach (entry, json_get(status, "data"))
		if (strchr(json_key(entry), '.'))
			assert_string_equal(
				json_str(entry), json_get_str(installed, json_key(entry)));
	assert_true(json_equal(status, status_after(a, NULL, status)));
}

static void a_config_map_that_returns_without_the_strict_keys_weakens_nothing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *status = status_after(a, json_object(a), status_after(a, NULL, NULL));

	assert_string_equal(entry_of(status, "SecureDefaults"), "True");
}

static void an_earlier_installation_keeps_its_unset_keys(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *kept = json_format(a, "{'data':{'apim-config.logLevel':'WARN'}}");

	assert_null(entry_of(status_after(a, json_object(a), NULL), "apim-config.httpsOnly"));
	assert_null(entry_of(status_after(a, NULL, kept), "apim-config.httpsOnly"));
	assert_string_equal(
		entry_of(status_after(a, NULL, kept), "controller-config.tenantIsolation"), "true");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(entries_are_hosts_wildcards_and_paths),
		cmocka_unit_test(a_list_that_is_not_valid_allows_no_host),
		cmocka_unit_test(without_the_keys_every_host_is_allowed),
		cmocka_unit_test(an_upgraded_installation_gets_a_notice),
		cmocka_unit_test(new_repositories_on_docker_hub_get_a_warning),
		cmocka_unit_test(traefik_without_its_annotation_for_tls_gets_a_warning),
		cmocka_unit_test(traefik_gets_no_warning_if_gateways_trust_it),
		cmocka_unit_test(a_new_installation_gets_none),
		cmocka_unit_test(missing_config_maps_have_the_values_of_a_new_installation),
		cmocka_unit_test(a_config_map_that_returns_without_the_strict_keys_weakens_nothing),
		cmocka_unit_test(an_earlier_installation_keeps_its_unset_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
