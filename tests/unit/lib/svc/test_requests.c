/* The budget of requests to the API server: tests/golden/requests/<builder>/requests.txt.
 *
 * The simulation runs one replica of each service, with the shipped configuration, a portal and a
 * registry with passwords. A change that adds a request has to add it to these files. With TRACE in
 * the environment, the test prints each request in its order.
 */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/yaml/yaml.h"
#include "tests/sim/inside.h"
#include "tests/sim/process.h"
#include "tests/sim/run.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/golden.h"
#include "tests/support/unit.h"

enum {
	SETTLE_S = 30, /* the periodic check of keys then falls into the idle minutes */
	KEY_PERIOD_S = 300,
	MAX_REPORT = 16 * 1024,
};

static struct sim *sim;
static struct vec requests; /* char *: "service verb kind" */

/* ---- counting ---- */

static void request_count(const struct process *p, const char *verb, struct ref ref, bool status)
{
	sim_trace(sim, p->name, "requests %s %s", verb, ref_text(sim->arena, ref));
	vec_add(sim->arena, &requests,
		arena_printf(sim->arena, "%-13s %-6s %s%s", p->service->name, verb,
			kind_info(ref.kind)->kind, status ? "/status" : ""));
}

static bool counted_get(
	void *self, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	for (size_t i = 0; i < n; i++)
		request_count(self, "get", objects[i].ref, false);
	return inside_kube(self).get(self, a, objects, n, err);
}

static bool counted_list(
	void *self, struct arena *a, const struct kube_query *q, struct vec *ret, struct err *err)
{
	request_count(self, "list",
		(struct ref){ q->kind, q->ns ? q->ns : "", q->labels ? q->labels : "" }, false);
	return inside_kube(self).list(self, a, q, ret, err);
}

static bool counted_apply(
	void *self, struct arena *a, struct kube_apply *applies, size_t n, struct err *err)
{
	for (size_t i = 0; i < n; i++)
		request_count(self, "apply", ref_of(applies[i].body), applies[i].status);
	return inside_kube(self).apply(self, a, applies, n, err);
}

static bool counted_create(void *self, struct arena *a, const struct json *body,
	const char *manager, const struct json **ret_live, struct err *err)
{
	request_count(self, "create", ref_of(body), false);
	return inside_kube(self).create(self, a, body, manager, ret_live, err);
}

static bool counted_remove(
	void *self, struct arena *a, struct ref ref, const char *uid, struct err *err)
{
	request_count(self, "delete", ref, false);
	return inside_kube(self).remove(self, a, ref, uid, err);
}

static int line_compare(const void *x, const void *y)
{
	return strcmp(*(char *const *)x, *(char *const *)y);
}

static void requests_report(struct str *report, const char *title)
{
	size_t same = 0;

	str_addf(report, "%s: %zu\n", title, requests.n);
	if (requests.n > 0)
		qsort(requests.at, requests.n, sizeof(*requests.at), line_compare);
	for (size_t i = 0; i < requests.n; i++) {
		same++;
		if (i + 1 < requests.n && str_eq(requests.at[i], requests.at[i + 1]))
			continue;
		str_addf(report, "%4zu %s\n", same, (const char *)requests.at[i]);
		same = 0;
	}
	requests.n = 0;
}

/* ---- the cluster ---- */

static void run_for(int64_t seconds)
{
	if (!sim_run(sim, sim->now_us + seconds * US_PER_S))
		fail_msg("%s", sim->violation);
}

static void object_put(const struct json *object, const char *manager)
{
	struct kube_apply x = {
		.body = json_dup(sim->arena, object), .manager = manager, .force = true
	};
	struct vec taken = { 0 };
	struct err err = { .msg = "" };

	if (!store_apply_one(&sim->store, &x, &taken, &err))
		fail_msg("%s", err.msg);
}

static void yaml_put(const char *text, const char *manager)
{
	struct err err = { .msg = "" };
	const struct json *objects = yaml_parse_all(sim->arena, text, strlen(text), &err);

	if (!objects)
		fail_msg("%s", err.msg);
	json_foreach (object, objects)
		if (json_is_object(object))
			object_put(object, manager);
}

static void system_put(const char *kind, const char *name, const char *data)
{
	yaml_put(arena_printf(sim->arena,
			 "{apiVersion: v1, kind: %s, metadata: {namespace: " SYSTEM_NS
			 ", name: %s}, data: %s}",
			 kind, name, data),
		"administrator");
}

static void operator_install(const char *builder)
{
	static const char login[] = "{username: dXNlcg==, password: cGFzc3dvcmQ=}";

	yaml_put(test_file(sim->arena, "deploy/controller-configs/controller_conf.yaml", NULL),
		"kubectl");
	system_put("ConfigMap", "controller-config",
		arena_printf(sim->arena,
			"{dockerRegistry: 'http://registry:5000/gateways', builder: %s}", builder));
	system_put("Secret", "docker-secret", login);
	system_put("Secret", "docker-pull-secret", login);
	system_put(
		"Secret", "apim-api-keys", "{key: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}");
	system_put("ConfigMap", "portal",
		"{issuer: 'https://portal/token', audience: a, jwksURL: 'https://portal/jwks'}");
	yaml_put(
		"{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {namespace: shop, name: idp},"
		" spec: {type: JWT, issuer: 'https://idp.example', audience: shop}}\n---\n"
		"{apiVersion: v1, kind: Service, metadata: {namespace: shop, name: products},"
		" spec: {ports: [{port: 80}]}}",
		"kubectl");
}

static void document_put(const char *api, const char *path)
{
	object_put(
		json_format(sim->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'shop','name':%s},'data':{'a.yaml':%s}}",
			api,
			arena_printf(sim->arena,
				"openapi: 3.0.0\ninfo: {title: t, version: v1}\nx-wso2-basePath: /%s\n"
				"x-wso2-production-endpoints: {urls: ['http://products']}\nsecurity: [{idp: []}]\n"
				"paths: {%s: {get: {responses: {default: {description: ok}}}}}\n",
				api, path)),
		"kubectl");
}

static void api_put(const char *name, int timeout_s)
{
	yaml_put(
		arena_printf(sim->arena,
			"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {namespace: shop, name: %s},"
			" spec: {definition: {configmapName: %s}, replicas: 1, timeoutSeconds: %d}}",
			name, name, timeout_s),
		"kubectl");
}

/* Fails unless the API becomes ready with another revision. */
static void api_await(const char *name)
{
	const struct ref ref = { KIND_API, "shop", name };
	const struct json *before = json_get(store_get(&sim->store, ref), "status");
	const struct json *api;

	run_for(SETTLE_S);
	api = store_get(&sim->store, ref);
	if (!status_is_settled(api) || str_eq(json_get_str(before, "revision"),
					       json_get_str(json_get(api, "status"), "revision")))
		fail_msg("%s", json_text(sim->arena, json_get(api, "status")));
}

static void api_create(const char *name)
{
	document_put(name, "/a");
	api_put(name, 10);
	api_await(name);
}

/* The watcher only renews its Lease and lists, whatever users do, so it is not counted. */
static void operator_start(void)
{
	const struct trouble calm = { .call_us = 5 * US_PER_MS, .lag_us = 20 * US_PER_MS };
	size_t n = 0;

	sim = sim_new(0, 3, &calm, getenv("TRACE") != NULL);
	sim->chance.is_fixed = true;
	for (size_t i = 0; i < sim->n_processes; i++) {
		struct process *p = sim->processes[i];

		if (n > 0 && sim->processes[n - 1]->role == p->role) {
			process_free(p);
			continue;
		}
		if (p->role != ROLE_WATCHER)
			p->rt.kube = (struct kube_ops){ p, counted_get, counted_list, counted_apply,
				counted_create, counted_remove };
		sim->processes[n++] = p;
	}
	sim->n_processes = n;
	requests = (struct vec){ 0 };
	run_for(1);
	sim->processes[0]->turn.relist_us = INT64_MAX;
}

static void requests_are_those_of_the_budget(void **state)
{
	const char *folder = *state;
	struct str report;

	operator_start();
	str_init(&report, sim->arena, MAX_REPORT);
	operator_install(strrchr(folder, '/') + 1);
	run_for(SETTLE_S);
	api_create("first");
	api_create("second"); /* reads again what the first has created for the namespace */
	requests.n = 0;
	api_create("store");
	requests_report(&report, "a new API");
	api_put("store", 20);
	api_await("store");
	requests_report(&report, "an edit of a setting");
	document_put("store", "/b");
	api_await("store");
	requests_report(&report, "an edit of a document");
	run_for(KEY_PERIOD_S);
	requests_report(&report, "five idle minutes of three APIs with one issuer");
	golden_file(sim->arena, arena_printf(sim->arena, "%s/requests.txt", folder), report.ptr);
	sim_free(sim);
}

int main(void)
{
	return golden_run("tests/golden/requests", requests_are_those_of_the_budget);
}
