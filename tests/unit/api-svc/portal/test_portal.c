#include "api-svc/portal/entry.h"
#include "api-svc/reconcile.h"
#include "lib/api/document/published.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define PORTAL                                                                                     \
	"{kind: ConfigMap, metadata: {name: portal, namespace: wso2-system}, data: {issuer: i, "   \
	"audience: a, jwksURL: 'https://p/keys', liveURL: 'https://p/live'}}"

static void add_document(struct test_world *t, const char *name, const char *more)
{
	struct arena *a = t->world.arena;

	test_world_add(t,
		json_text(a,
			json_format(a,
				"{'kind':'ConfigMap','metadata':{'name':%s,'namespace':'shop'},'data':{'doc.yaml':%s}}",
				name,
				arena_printf(a,
					"{openapi: 3.0.0, info: {title: %s, version: v1, description: '%s'}, "
					"x-wso2-basePath: /%s, x-wso2-production-endpoints: {urls: ['http://b']}, "
					"x-wso2-disable-security: true, paths: {/a: {get: {responses: {}}}}}",
					name, more, name))));
}

/* API shop/store with these documents; status: what the last pass left. */
static struct test_world *a_world(struct arena *a, const char *documents, const char *status)
{
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		arena_printf(a,
			"{kind: API, metadata: {name: store, namespace: shop, uid: u, generation: 1}, "
			"spec: {definition: {swaggerConfigmapNames: %s}, replicas: 1}, status: %s}",
			documents, status));
	return t;
}

static struct plan *decide(struct test_world *t)
{
	return test_world_run(t, api_needs, api_reconcile);
}

static const char *listed(const struct plan *p, const char *name, const char *field)
{
	return json_get_str(json_get(test_applied(p, KIND_PORTAL_API, name), "spec"), field);
}

static void nothing_is_listed_without_a_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = a_world(a, "[one]", "{}");

	add_document(t, "one", "");
	assert_null(test_applied(decide(t), KIND_PORTAL_API, "store"));
	vec_foreach (const struct need *, n, &t->asked)
		assert_int_not_equal(n->ref.kind, KIND_PORTAL_API);
}

static void an_entry_has_the_port_of_the_service(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		"{kind: API, metadata: {name: store, namespace: shop, uid: u, generation: 1}, spec: {definition: {configmapName: one}, service: {port: 443}}}");
	test_world_add(t, PORTAL);
	add_document(t, "one", "");
	assert_int_equal(
		json_get_int(json_get(test_applied(decide(t), KIND_PORTAL_API, "store"), "spec"),
			"port", 0),
		443);
}

static void each_document_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = a_world(a, "[one, two]", "{}");
	struct plan *p;

	test_world_add(t, PORTAL);
	add_document(t, "one", "");
	add_document(t, "two", "");
	p = decide(t);
	assert_string_equal(listed(p, "store", "title"), "one");
	assert_string_equal(listed(p, "store.2", "title"), "two");
	assert_string_equal(listed(p, "store.2", "context"), "/two");
	assert_string_equal(listed(p, "store.2", "api"), "store");
}

static void documents_are_listed_as_one_set(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = a_world(a, "[one, two]", "{}");
	const struct json *set;
	struct plan *p;

	test_world_add(t, PORTAL);
	add_document(t, "one", "");
	add_document(t, "two", "");
	p = decide(t);
	set = json_path(test_applied(p, KIND_PORTAL_API, "store"), "spec", "documentSet", NULL);
	assert_int_equal(json_get_int(set, "count", 0), 2);
	assert_true(json_equal(set, json_path(test_applied(p, KIND_PORTAL_API, "store.2"), "spec",
					    "documentSet", NULL)));
	/* A listed API gains a document only when its image is built. */
	test_world_add(t,
		"{kind: PortalAPI, metadata: {name: store, namespace: shop}, spec: {title: two}}");
	assert_null(test_applied(decide(t), KIND_PORTAL_API, "store.2"));
}

static void an_edit_of_the_state_is_recorded_for_every_served_document(void **state UNUSED)
{
	static const char *const names[] = { "store", "store.2" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t =
		a_world(a, "[one]", "{children: [{kind: PortalAPI, name: store.2}]}");
	struct plan *p;

	test_world_add(t, PORTAL);
	add_document(t, "one", "");
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		test_world_add(t,
			arena_printf(a,
				"{kind: PortalAPI, metadata: {name: %s, namespace: shop}, spec: {state: CREATED, "
				"visibility: signedIn, edited: {state: 9000000000, approval: 5}}}",
				names[i]));
	p = decide(t);
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		assert_string_equal(listed(p, names[i], "state"), "PUBLISHED");
		assert_string_equal(
			json_canonical(a, json_path(test_applied(p, KIND_PORTAL_API, names[i]),
						  "spec", "edited", NULL)),
			"{\"approval\":5,\"state\":9000000001}");
	}
}

static void groups_of_a_scope_are_listed_or_refused(void **state UNUSED)
{
	static const struct {
		const char *scheme;
		const char *groups; /* NULL if the document is invalid */
	} cases[] = {
		{ "flows: {implicit: {scopes: {admin: a}, x-scopes-bindings: {admin: [hr]}}}",
			"['hr']" },
		{ "flows: {implicit: {scopes: {admin: a}}, password: {scopes: {}, x-scopes-bindings: {admin: hr}}}",
			"['hr']" },
		{ "x-scopes-bindings: {admin: 'HR Admins , it'}", "['HR Admins','it']" },
		{ "$ref: '#/x-scheme'", "['it']" },
		{ "x-scopes-bindings: {admin: {hr: true}}", NULL },
		{ "x-scopes-bindings: {admin: [hr, 7]}", NULL },
		{ "x-scopes-bindings: {admin: []}", NULL },
		{ "x-scopes-bindings: {admin: null}", NULL },
		{ "x-scopes-bindings: [admin]", NULL },
		{ "x-scopes-bindings: {admin: hr}, flows: {implicit: {x-scopes-bindings: {admin: it}}}",
			NULL },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct test_world *t = a_world(a, "[one]", "{}");
		const struct json *entry;

		test_world_add(t, PORTAL);
		test_world_add(t,
			arena_printf(a,
				"{kind: ConfigMap, metadata: {name: one, namespace: shop}, data: {doc.yaml: \"{openapi: 3.0.0, "
				"info: {title: one, version: v1}, x-wso2-basePath: /one, x-wso2-disable-security: true, "
				"x-wso2-production-endpoints: {urls: ['http://b']}, paths: {/a: {get: {responses: {}}}}, "
				"x-scheme: {x-scopes-bindings: {admin: it}}, components: {securitySchemes: {o: {%s}}}}\"}}",
				cases[i].scheme));
		entry = test_applied(decide(t), KIND_PORTAL_API, "store");
		if (cases[i].groups)
			assert_true(json_equal(
				json_get(json_first(json_path(entry, "spec", "scopes", NULL)),
					"roles"),
				json_format(a, cases[i].groups)));
		else
			assert_null(entry);
	}
}

/* Random letters, of which gzip saves a quarter. */
static const char *noise(struct arena *a, size_t n)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+/";
	char *text = arena_alloc(a, n + 1);
	uint64_t x = 1;

	for (size_t i = 0; i < n; i++) {
		x = x * 6364136223846793005U + 1;
		text[i] = letters[x >> 58];
	}
	return text;
}

static void a_document_of_700_kb_in_gzip_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text = arena_printf(a, "%s%0*d.", noise(a, 930000), 1000000, 0);
	struct test_world *t = a_world(a, "[one]", "{}");
	const char *stored;

	test_world_add(t, PORTAL);
	add_document(t, "one", text);
	stored = listed(decide(t), "store", "document");
	assert_non_null(stored);
	assert_in_range(strlen(stored) / 4 * 3, 700000, 750000);
	assert_non_null(strstr(published_unpack(a, stored), text));
}

static void a_large_document_is_listed_without_its_text_and_told_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text = noise(a, ENTRY_MAX_BYTES);
	struct test_world *t = a_world(a, "[one]", "{}");
	struct plan *p;

	test_world_add(t, PORTAL);
	add_document(t, "one", text);
	p = decide(t);
	assert_string_equal(listed(p, "store", "title"), "one");
	assert_null(listed(p, "store", "document"));
	assert_true(strlen(listed(p, "store", "description")) < ENTRY_MAX_BYTES / 2);
	assert_int_equal(test_events(p, REASON_DOCUMENT_TOO_LARGE), 1);
	test_world_add(t,
		json_text(a,
			json_format(a,
				"{'kind':'PortalAPI','metadata':{'name':'store','namespace':'shop'},'spec':%j}",
				json_get(test_applied(p, KIND_PORTAL_API, "store"), "spec"))));
	assert_int_equal(test_events(decide(t), REASON_DOCUMENT_TOO_LARGE), 0);
}

static void a_document_that_the_api_lost_is_listed_until_the_rest_is_built(void **state UNUSED)
{
	static const char *const images[] = { "", ", image: registry/store:1" };

	for (size_t i = 0; i < ARRAY_LEN(images); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct test_world *t = test_world_new(a);

		test_world_root(t, KIND_API, "shop", "store");
		test_world_add(t, PORTAL);
		test_world_add(t,
			arena_printf(a,
				"{kind: API, metadata: {name: store, namespace: shop, uid: u}, spec: {definition: "
				"{configmapName: one}, replicas: 1%s}, status: {children: [{kind: PortalAPI, name: "
				"store.2}]}}",
				images[i]));
		test_world_add(t,
			"{kind: PortalAPI, metadata: {name: store.2, namespace: shop}, spec: {title: two}}");
		add_document(t, "one", "");
		assert_int_equal(decide(t)->deletes.n, i);
	}
}

/* The value of a variable of the gateway's container; "" if it has none. */
static const char *variable(const struct plan *p, const char *name)
{
	const struct json *pod = json_path(test_applied(p, KIND_DEPLOYMENT, "store"), "spec",
		"template", "spec", "containers", NULL);

	json_foreach (e, json_get(json_first(pod), "env"))
		if (str_eq(json_get_str(e, "name"), name))
			return json_get_str(e, "value");
	return "";
}

/* live: the gateway's Deployment; NULL: none yet. */
static struct plan *with_announcement(
	struct arena *a, const char *announcement, const struct json *live)
{
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		"{kind: API, metadata: {name: store, namespace: shop, uid: u}, spec: {definition: "
		"{configmapName: one}, replicas: 1, image: 'registry/store:1'}, status: {children: "
		"[{kind: Deployment, name: store, version: '1', state: Available}]}}");
	add_document(t, "one", "");
	test_world_add(t, announcement);
	if (live)
		test_world_add(t, json_text(a, live));
	return decide(t);
}

/* Else new pods would accept what was revoked. */
static void a_damaged_announcement_takes_nothing_from_a_gateway(void **state UNUSED)
{
	static const char *const damaged[] = {
		"issuer: i",
		"issuer: i, audience: a, jwksURL: 'https://p/keys', liveURL: 'https://p/new', ca.crt: x"
	};

	for (size_t i = 0; i < ARRAY_LEN(damaged); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct plan *before = with_announcement(a, PORTAL, NULL);
		struct plan *p = with_announcement(a,
			arena_printf(a,
				"{kind: ConfigMap, metadata: {name: portal, namespace: wso2-system}, data: {%s}}",
				damaged[i]),
			test_applied(before, KIND_DEPLOYMENT, "store"));

		assert_string_equal(variable(before, "PORTAL_LIVE_URL"), "https://p/live");
		assert_string_equal(variable(before, "API_NAME"), "store");
		assert_string_equal(
			json_text(a,
				json_get(test_applied(before, KIND_DEPLOYMENT, "store"), "spec")),
			json_text(a, json_get(test_applied(p, KIND_DEPLOYMENT, "store"), "spec")));
	}
}

static const char *with_keys(struct arena *a, const char *first, const char *second)
{
	return arena_printf(a,
		"{kind: ConfigMap, metadata: {name: portal, namespace: wso2-system}, data: {issuer: i, "
		"audience: a, jwksURL: 'https://p/keys', liveURL: 'https://p/live', "
		"jwks: '{\"keys\":[{\"kid\":\"%s\"},{\"kid\":\"%s\"}]}'}}",
		first, second);
}

static void gateways_get_keys_and_roll_only_for_one_that_they_lack(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *first = with_announcement(a, with_keys(a, "one", "two"), NULL);
	const struct json *live = test_applied(first, KIND_DEPLOYMENT, "store");
	struct plan *second = with_announcement(a, with_keys(a, "two", "three"), live);
	struct plan *third = with_announcement(a, with_keys(a, "three", "four"), live);

	assert_string_equal(variable(first, "PORTAL_ISSUER"), "i");
	assert_non_null(strstr(variable(first, "PORTAL_KEYS"), "one"));
	assert_string_equal(variable(second, "PORTAL_KEYS"), variable(first, "PORTAL_KEYS"));
	assert_non_null(strstr(variable(third, "PORTAL_KEYS"), "four"));
}

static void the_time_of_a_deprecation_stays(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = test_world_new(a);
	const struct json *spec;

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		"{kind: API, metadata: {name: store, namespace: shop, uid: u, generation: 1}, spec: "
		"{definition: {swaggerConfigmapNames: [one]}, replicas: 1, portal: {state: DEPRECATED, sunset: '2030-06-30'}}}");
	test_world_add(t, PORTAL);
	add_document(t, "one", "");
	spec = json_get(test_applied(decide(t), KIND_PORTAL_API, "store"), "spec");
	assert_int_equal(json_get_int(spec, "deprecated", -1), t->world.now_s);
	assert_string_equal(json_get_str(spec, "sunset"), "2030-06-30");
	test_world_add(t,
		"{kind: PortalAPI, metadata: {name: store, namespace: shop}, spec: {deprecated: 7}}");
	spec = json_get(test_applied(decide(t), KIND_PORTAL_API, "store"), "spec");
	assert_int_equal(json_get_int(spec, "deprecated", -1), 7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_is_listed_without_a_portal),
		cmocka_unit_test(an_entry_has_the_port_of_the_service),
		cmocka_unit_test(each_document_is_listed),
		cmocka_unit_test(an_edit_of_the_state_is_recorded_for_every_served_document),
		cmocka_unit_test(groups_of_a_scope_are_listed_or_refused),
		cmocka_unit_test(documents_are_listed_as_one_set),
		cmocka_unit_test(a_document_of_700_kb_in_gzip_is_listed),
		cmocka_unit_test(a_large_document_is_listed_without_its_text_and_told_once),
		cmocka_unit_test(a_document_that_the_api_lost_is_listed_until_the_rest_is_built),
		cmocka_unit_test(a_damaged_announcement_takes_nothing_from_a_gateway),
		cmocka_unit_test(gateways_get_keys_and_roll_only_for_one_that_they_lack),
		cmocka_unit_test(the_time_of_a_deprecation_stays),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
