#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/conf.h"
#include "tests/support/unit.h"

/* ConfigMap operator-status as one pass writes it and the next one reads it. */
static struct json *remember(struct fixture *x)
{
	struct json *status = conf_report(x->arena, &x->in);

	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		x->in.kept[o] = status;
	return status;
}

static void every_key_keeps_its_last_valid_value(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER,
		"{'operatorMode':'clusterIP','hpaMaxReplicas':'7','kanikoImg':'my/kaniko:1',"
		"'resourceLimitMemory':'256Mi','imagePushSecretName':'push','dockerRegistry':'registry.example/g'}");
	conf_has(&x, CONF_APIM, "{'verifyHostname':'false','logLevel':'WARN','jwtAudience':'a'}");
	conf_has(&x, CONF_MOUNTS, "{'mgwSecrets':'[{name: a, mountLocation: /a}]'}");
	remember(&x);
	conf_has(&x, CONF_CONTROLLER,
		"{'operatorMode':'ingres','hpaMaxReplicas':'many','kanikoImg':'a b','resourceLimitMemory':'lots'}");
	conf_has(&x, CONF_MOUNTS, "{'mgwSecrets':'[{name: a, mountLocaton: /a}]'}");
	x.in.objects[CONF_APIM] = NULL;
	for (int pass = 0; pass < 2; pass++) {
		read_conf(&x);
		assert_int_equal(x.conf.mode, OPERATOR_CLUSTER_IP);
		assert_true(x.conf.mode_is_known);
		assert_int_equal(x.conf.max_replicas, 7);
		assert_string_equal(x.conf.kaniko_image, "my/kaniko:1");
		assert_string_equal(x.conf.gateway.limit_memory, "256Mi");
		assert_string_equal(x.conf.registry.secret, "push");
		assert_string_equal(x.conf.registry.repository, "registry.example/g");
		assert_false(x.conf.verify_hostname);
		assert_string_equal(x.conf.log_level, "WARN");
		assert_int_equal(x.conf.backend_jwt_audience.n, 1);
		assert_int_equal(x.conf.mounts.n, 1);
		remember(&x);
	}
}

static void what_is_kept_is_said_with_its_value(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	const char *said;

	conf_has(&x, CONF_CONTROLLER, "{'operatorMode':'clusterIP','hpaMaxReplicas':'7'}");
	conf_has(&x, CONF_APIM, "{'logLevel':'WARN'}");
	remember(&x);
	conf_has(&x, CONF_CONTROLLER, "{'operatorMode':'ingres'}");
	x.in.objects[CONF_APIM] = NULL;
	said = json_get_str(conf_report(x.arena, &x.in), "ConfigurationValid");
	assert_non_null(strstr(said,
		"controller-config.operatorMode: \"ingres\" is not valid, expected default, clusterIP, gateway, ingress, "
		"route or istio; the last valid value \"clusterIP\" stays in force"));
	assert_non_null(strstr(said,
		"controller-config.hpaMaxReplicas: is missing; the last valid value \"7\" stays in force"));
	assert_non_null(strstr(said, "apim-config: the ConfigMap is missing"));
}

static void a_default_comes_back_when_it_is_asked_for(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER,
		"{'operatorMode':'clusterIP','hpaMaxReplicas':'7','imagePushSecretName':'push','observabilityEnabled':'true'}");
	remember(&x);
	conf_has(&x, CONF_CONTROLLER,
		"{'operatorMode':'default','hpaMaxReplicas':'default','imagePushSecretName':'','observabilityEnabled':''}");
	remember(&x);
	read_conf(&x);
	assert_int_equal(x.conf.mode, OPERATOR_DEFAULT);
	assert_int_equal(x.conf.max_replicas, 5);
	assert_null(x.conf.registry.secret);
	assert_true(x.conf.observability);
	conf_has(&x, CONF_CONTROLLER, "{}");
	read_conf(&x);
	assert_int_equal(x.conf.max_replicas, 5);
	assert_null(x.conf.registry.secret);
}

static void many_unknown_keys_hide_no_misspelt_value(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();
	struct json *data = json_object(x.arena);
	struct json *object = json_object(x.arena);

	conf_has(&x, CONF_CONTROLLER, "{'operatorMode':'clusterIP'}");
	remember(&x);
	for (int i = 0; i < 2 * FINDINGS_MAX; i++)
		json_set_str(x.arena, data, arena_printf(x.arena, "unknown%d", i), "x");
	json_set_str(x.arena, data, "operatorMode", "ingres");
	json_set(x.arena, object, "data", data);
	x.in.objects[CONF_CONTROLLER] = object;
	remember(&x);
	read_conf(&x);
	assert_int_equal(x.conf.mode, OPERATOR_CLUSTER_IP);
	assert_true(x.conf.mode_is_known);
}

static void a_config_map_that_the_chart_withdraws_keeps_nothing(void **state UNUSED)
{
	AUTO(release) struct fixture x = a_conf();

	conf_has(&x, CONF_CONTROLLER, "{'chartConfigMaps':'gateway-configs,ingress-configs'}");
	conf_has(&x, CONF_GATEWAY, "{'host':'withdrawn.example'}");
	conf_has(&x, CONF_INGRESS, "{'ingressHostName':'deleted.example'}");
	conf_has(&x, CONF_ROUTE, "{'routeHost':'own.example'}");
	remember(&x);
	conf_has(&x, CONF_CONTROLLER, "{'chartConfigMaps':'ingress-configs'}");
	remember(&x);
	for (enum conf_object o = CONF_CONTROLLER; o < CONF_OBJECTS; o++)
		x.in.objects[o] = NULL;
	for (int pass = 0; pass < 2; pass++) {
		read_conf(&x);
		assert_null(x.conf.http_route.host);
		assert_string_equal(x.conf.ingress.host, "deleted.example");
		assert_string_equal(x.conf.route.host, "own.example");
		assert_null(json_get(remember(&x), "gateway-configs"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_key_keeps_its_last_valid_value),
		cmocka_unit_test(what_is_kept_is_said_with_its_value),
		cmocka_unit_test(a_default_comes_back_when_it_is_asked_for),
		cmocka_unit_test(a_config_map_that_the_chart_withdraws_keeps_nothing),
		cmocka_unit_test(many_unknown_keys_hide_no_misspelt_value),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
