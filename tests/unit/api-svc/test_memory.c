/* Many large documents at once, as after an edit of controller-config: what api-svc needs for them.
 *
 * The cluster in memory answers as the client of a real one does: later, and with a copy of its own
 * for each pass. */
#include <malloc.h>

#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/kube/body.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/scheduler.h"
#include "lib/svc/service.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

enum {
	KB = 1000,
	NAMESPACES = 8, /* each has a budget of its own */
	MIB = 1024 * 1024,
	LIMIT_MIB = 128, /* half of that in deploy/controller-artifacts/api-svc.yaml */
	OTHERS_MIB = 32, /* the program, its libraries and connections, the cache */
};

static const struct service api_svc = {
	.name = "api-svc",
	.about = "test",
	.needs = api_needs,
	.reconcile = api_reconcile,
};

static struct memory memory;
static size_t most;
static size_t servers; /* bytes that the cluster in memory took meanwhile */

static size_t in_use(void)
{
	struct mallinfo2 m = mallinfo2();

	return m.uordblks + m.hblkhd - servers;
}

static void wait_for_the_server(void)
{
	size_t now = in_use();

	most = now > most ? now : most;
	fiber_wait();
}

static const struct json *received(struct arena *a, const struct json *object)
{
	AUTO(arena_auto) struct arena *wire = arena_new();
	const char *text = object ? json_text(wire, object) : NULL;
	struct err err;

	return text ? json_parse(a, text, strlen(text), &err) : NULL;
}

static bool get(void *self, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	wait_for_the_server();
	if (!memory.kube.get(self, a, objects, n, err))
		return false;
	for (size_t i = 0; i < n; i++)
		objects[i].json = received(a, objects[i].json);
	return true;
}

static bool apply(
	void *self, struct arena *a, struct kube_apply *applies, size_t n, struct err *err)
{
	AUTO(arena_auto) struct arena *wire = arena_new();
	size_t ours;
	bool ok;

	for (size_t i = 0; i < n; i++) {
		size_t sent;

		(void)body_for_apply(wire, applies[i].body, &sent);
	}
	wait_for_the_server();
	ours = in_use();
	ok = memory.kube.apply(self, memory.arena, applies, n, err);
	servers += in_use() - ours;
	for (size_t i = 0; i < n; i++)
		applies[i].live = received(a, applies[i].live);
	return ok;
}

static void no_wait(void *arg UNUSED, int timeout_ms UNUSED)
{
}

/* An OpenAPI document of about so many bytes. */
static const char *document(struct arena *a, size_t bytes)
{
	struct str s;

	str_init(&s, a, 2 * bytes + KB);
	str_add(&s, "openapi: 3.0.0\ninfo: {title: Store, version: v1.0.0}\n"
		    "x-wso2-basePath: /store/v1.0.0\nx-wso2-disable-security: true\n"
		    "x-wso2-production-endpoints: {urls: [\"http://products\"]}\npaths:\n");
	for (int i = 0; s.len < bytes; i++)
		str_addf(&s,
			"  /products/%d/{id}:\n"
			"    get:\n"
			"      summary: One product of the department with number %d\n"
			"      parameters:\n"
			"        - {name: id, in: path, required: true, schema: {type: string}}\n"
			"      responses:\n"
			"        \"200\":\n"
			"          description: The product\n"
			"          content: {application/json: {schema: {type: object, properties: {a: {type: string}}}}}\n",
			i, i);
	return s.ptr;
}

static void put_system(void)
{
	memory_put(&memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2-system',"
		"'name':'controller-config'},'data':{'dockerRegistry':'http://registry:5000/gw'}}");
	memory_put(&memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2-system','name':'apim-config'}}");
}

static void put_api(struct arena *a, struct vec *deliveries, int number, const char *text)
{
	const char *name = arena_printf(a, "store-%d", number);
	struct delivery *d = arena_alloc(a, sizeof(*d));
	const char *ns = arena_printf(a, "shop-%d", number % NAMESPACES);
	struct msg wake = { .ref = { KIND_API, ns, name }, .cause = "test" };

	memory_put(&memory,
		json_text(a,
			json_format(a,
				"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,"
				"'name':%s},'data':{'swagger.yaml':%s}}",
				ns, arena_printf(a, "%s-swagger", name), text)));
	memory_put(&memory,
		json_text(a,
			json_format(a,
				"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'namespace':%s,"
				"'name':%s},'spec':{'definition':{'configmapName':%s},'replicas':1}}",
				ns, name, arena_printf(a, "%s-swagger", name))));
	*d = (struct delivery){ .subject = arena_printf(a, "cr.api.%s.%s", ns, name),
		.attempt = 1 };
	msg_encode(a, &wake, &d->data, &d->n);
	vec_add(a, deliveries, d);
}

/* MiB that so many APIs with documents of that size need beyond what the service has anyway. */
static size_t needed(int apis, size_t bytes)
{
	AUTO(arena_auto) struct arena *cluster = arena_new();
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text = document(a, bytes);
	struct vec deliveries = { 0 };
	struct runtime rt;
	struct scheduler *s;
	size_t before;

	memory_init(&memory, cluster);
	put_system();
	for (int i = 0; i < apis; i++)
		put_api(a, &deliveries, i, text);
	log_open("test", LOG_ERROR);
	rt = (struct runtime){ .service = &api_svc,
		.kube = memory.kube,
		.bus = memory_bus(&memory),
		.clock = memory_clock(&memory),
		.system_ns = "wso2-system",
		.instance = "api-svc-0",
		.env = json_format(a,
			"{'TOOLKIT_IMAGE':'toolkit:1','RUNTIME_IMAGE':'gateway:1','KANIKO_IMAGE':'kaniko:1'}"),
		.cache = object_cache_new() };
	rt.kube.get = get;
	rt.kube.apply = apply;
	s = scheduler_new(&rt, (struct scheduler_wait){ no_wait, NULL });
	servers = 0;
	before = in_use();
	most = before;
	vec_foreach (const struct delivery *, d, &deliveries)
		scheduler_add(s, d);
	while (!scheduler_is_idle(s))
		scheduler_step(s);
	assert_int_equal(rt.counts.succeeded, apis);
	assert_non_null(memory_get(&memory, KIND_CONFIG_MAP, "shop-0", "store-0-dockerfile"));
	scheduler_free(s);
	object_cache_free(rt.cache);
	return (most - before) / MIB;
}

static void fits(int apis, size_t bytes)
{
	size_t mib;

	if (getenv("EMULATOR"))
		skip(); /* it would take many minutes */
	mib = needed(apis, bytes);
	print_message("%d APIs with documents of %zu kB: %zu MiB\n", apis, bytes / KB, mib);
	assert_in_range(mib, 0, LIMIT_MIB - OTHERS_MIB);
}

static void sixty_four_apis_of_200_kb_fit(void **state UNUSED)
{
	fits(64, 200 * KB);
}

static void one_api_of_900_kb_fits_beside_others(void **state UNUSED)
{
	fits(32, 900 * KB);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(sixty_four_apis_of_200_kb_fit),
		cmocka_unit_test(one_api_of_900_kb_fits_beside_others),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
