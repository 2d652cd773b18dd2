/* The last valid values that the default Security records in operator-status. */
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/svc/cache.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"
#include "security-svc/security.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

#define SYSTEM "wso2-system"

static const struct service security_svc = {
	.name = "security-svc", .needs = security_needs, .reconcile = security_reconcile
};

static void security_apply(struct runtime *rt, struct memory *m, const char *ns, const char *name)
{
	const struct msg wake = { .ref = { KIND_SECURITY, ns, name }, .cause = "test" };

	memory_put(m,
		arena_printf(m->arena,
			"{'kind':'Security','metadata':{'namespace':'%s','name':'%s'},'spec':{'type':'JWT','issuer':'https://i.example'}}",
			ns, name));
	(void)runtime_reconcile(rt, m->arena, &wake, 1);
}

static void controller_config_put(struct memory *m, const char *data)
{
	memory_put(m, arena_printf(m->arena,
			      "{'kind':'ConfigMap','metadata':{'namespace':'" SYSTEM
			      "','name':'controller-config'},'data':%s}",
			      data));
}

/* Another Security's reconcile has left the earlier state of the ConfigMap in the cache. */
static void assert_nothing_is_kept_of(const char *earlier)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct memory m;

	memory_init(&m, a);
	struct runtime rt = { .service = &security_svc,
		.kube = memory_kube(&m),
		.bus = memory_bus(&m),
		.clock = memory_clock(&m),
		.cache = object_cache_new(),
		.system_ns = SYSTEM };

	log_open("test", LOG_ERROR);
	if (earlier)
		controller_config_put(&m, earlier);
	security_apply(&rt, &m, "shop", "partners");
	controller_config_put(&m, "{'operatorMode':'clusterIP'}");
	security_apply(&rt, &m, SYSTEM, DEFAULT_SECURITY);
	object_cache_free(rt.cache);
	const struct json *kept =
		json_get(memory_get(&m, KIND_CONFIG_MAP, SYSTEM, CONF_STATUS), "data");

	assert_null(json_get(kept, "controller-config.buildNamespace"));
	assert_string_equal(json_get_str(kept, "controller-config.operatorMode"), "clusterIP");
}

static void the_record_is_not_made_from_the_cache(void **state UNUSED)
{
	assert_nothing_is_kept_of(NULL);
	assert_nothing_is_kept_of("{'operatorMode':'default'}");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_record_is_not_made_from_the_cache),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
