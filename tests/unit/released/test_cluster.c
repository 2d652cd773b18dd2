/* What a released operator left in a cluster and on the bus: the present operator takes over
 * without a build or a rollout, finishes a build that was running, reads each message, and tells
 * scripts and subscribers the same.
 *
 * Both operators run in the simulation of tests/sim, without trouble. tests/released/<version> has
 *   settled.json    every object when all APIs were Ready
 *   building.json   every object while the first image was built
 *   messages.json   what the services and the watcher published meanwhile
 *   apictl.txt      output of apictl
 * RECORD=<version> writes these files. */
#include <dirent.h>
#include <stdlib.h>

#include "apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/yaml/yaml.h"
#include "tests/sim/controllers.h"
#include "tests/sim/inside.h"
#include "tests/sim/run.h"
#include "tests/support/gateway.h"
#include "tests/support/unit.h"
#include "toolkit/cli/files.h"

static const char folder[] = "tests/released";
static const char *version; /* the folder in it that is tested or recorded */

enum {
	SEED = 1, /* two builds at a time */
	SETTLE_US = 600 * US_PER_S,
	MAX_FILE = 16 * 1024 * 1024,
};

/* ---- the simulation, and what is published in it ---- */

static struct {
	struct arena *arena;
	struct json *messages;
	bool (*publish)(void *self, const struct bus_message *m, struct err *err);
} tap;

static struct json *wake_json(struct arena *a, const void *data, size_t n)
{
	struct err err = { .msg = "" };
	struct json *moved = json_array(a);
	struct msg w;

	if (!msg_decode(a, MSG_RESOURCE_CHANGED, data, n, &w, &err))
		fail_msg("%s", err.msg);
	vec_foreach (const struct ref *, r, &w.moved)
		json_add_str(a, moved, ref_text(a, *r));
	return json_format(a,
		"{'ref':%s,'uid':%s,'generation':%l,'resourceVersion':%s,'cause':%s,'moved':%j,"
		"'traceparent':%s,'systemMark':%l}",
		ref_text(a, w.ref), w.uid, w.generation, w.resource_version, w.cause, moved,
		w.traceparent, (int64_t)w.system_mark);
}

static bool publish(void *self, const struct bus_message *m, struct err *err)
{
	struct arena *a = tap.arena;
	struct err ignored;

	json_add(tap.messages,
		m->ce_type ? json_format(a,
				     "{'subject':%s,'type':%s,'source':%s,'about':%s,'data':%j}",
				     m->subject, m->ce_type, m->ce_source, m->ce_subject,
				     json_parse(a, m->data, m->n, &ignored))
			   : json_format(a, "{'subject':%s,'bytes':%s,'wake':%j}", m->subject,
				     base64_encode(a, m->data, m->n), wake_json(a, m->data, m->n)));
	return tap.publish(self, m, err);
}

static int begin(void **state)
{
	const struct trouble calm = { .call_us = 5 * US_PER_MS, .lag_us = 20 * US_PER_MS };
	struct sim *s = sim_new(0, SEED, &calm, getenv("TRACE") != NULL);

	tap.arena = s->arena;
	tap.messages = json_array(s->arena);
	for (size_t i = 0; i < s->n_processes; i++) {
		tap.publish = s->processes[i]->rt.bus.publish;
		s->processes[i]->rt.bus.publish = publish;
	}
	*state = s;
	return 0;
}

static int end(void **state)
{
	sim_free(*state);
	return 0;
}

static void run_for(struct sim *s, int64_t us)
{
	if (!sim_run(s, s->now_us + us))
		fail_msg("%s", s->violation);
}

/* ---- what users do ---- */

static void put(struct sim *s, struct json *body)
{
	struct kube_apply x = { .body = body, .manager = "kubectl", .force = true };
	struct vec taken = { .n = 0 };
	struct err err = { .msg = "" };

	if (!store_apply_one(&s->store, &x, &taken, &err))
		fail_msg("%s", err.msg);
}

/* The API server's part of an apply. */
static void complete(struct arena *a, struct json *object)
{
	struct json *data = json_sub(a, object, "data");

	if (!json_path(object, "metadata", "namespace", NULL))
		json_set_str(a, json_sub(a, object, "metadata"), "namespace", "default");
	json_foreach (text, json_get(object, "stringData"))
		json_set_str(a, data, json_key(text),
			base64_encode(a, json_str(text), strlen(json_str(text))));
	json_remove(object, "stringData");
	if (json_len(data) == 0)
		json_remove(object, "data");
}

static void put_all(struct sim *s, const char *yaml)
{
	struct err err = { .msg = "" };
	struct json *all = yaml_parse_all(s->arena, yaml, strlen(yaml), &err);

	if (!all)
		fail_msg("%s", err.msg);
	json_foreach (object, all) {
		struct json *copy = json_dup(s->arena, object);

		complete(s->arena, copy);
		put(s, copy);
	}
}

static void apictl(struct sim *s, FILE *out, const char *what,
	bool (*run)(struct cli *, const struct args *, struct err *), struct args args)
{
	struct cli cli = { .arena = s->arena,
		.kube = store_ops(&s->store),
		.ns = args.ns ? args.ns : "default",
		.out = out,
		.now_s = s->now_us / US_PER_S };
	struct err err = { .msg = "" };

	(void)fprintf(out, "$ apictl %s\n", what);
	if (!run(&cli, &args, &err))
		(void)fprintf(out, "fails with code %d\n", err.code);
}

static const char configuration[] =
	"apiVersion: v1\n"
	"kind: ConfigMap\n"
	"metadata: {name: controller-config, namespace: wso2-system}\n"
	"data: {dockerRegistry: registry.example/gateways}\n"
	"---\n"
	"apiVersion: v1\n"
	"kind: Secret\n"
	"metadata: {name: docker-secret, namespace: wso2-system}\n"
	"stringData: {username: test-user, password: test-value-of-no-registry}\n"
	"---\n"
	"apiVersion: v1\n"
	"kind: Secret\n"
	"metadata: {name: apim-api-keys, namespace: wso2-system}\n"
	"stringData: {key: test-value-that-api-keys-are-signed-with}\n";

/* By a person, without apictl. */
static const char applied[] =
	"apiVersion: v1\n"
	"kind: ConfigMap\n"
	"metadata: {name: applied-swagger}\n"
	"data:\n"
	"  swagger.yaml: |\n"
	"    openapi: 3.0.0\n"
	"    info: {title: Applied, version: 1.0.0}\n"
	"    x-wso2-basePath: /applied/1.0.0\n"
	"    x-wso2-production-endpoints: {urls: [\"http://products\"]}\n"
	"    paths:\n"
	"      /products: {get: {responses: {\"200\": {description: fine}}}}\n"
	"---\n"
	"apiVersion: wso2.com/v1alpha1\n"
	"kind: API\n"
	"metadata: {name: applied}\n"
	"spec: {definition: {type: swagger, configmapName: applied-swagger}, replicas: 2}\n";

static const char partner[] =
	"apiVersion: wso2.com/v1alpha1\n"
	"kind: Security\n"
	"metadata: {name: partner}\n"
	"spec: {type: JWT, issuer: https://partner.example, certificate: partner-certificate}\n";

static void add_api(struct sim *s, const char *name, const char *document)
{
	struct args args = { .name = name, .replicas = -1 };
	FILE *out = fopen("/dev/null", "we");

	vec_add(s->arena, &args.files, arena_printf(s->arena, "deploy/samples/%s", document));
	apictl(s, out, "add api", add_run, args);
	(void)fclose(out);
}

static void put_samples(struct sim *s)
{
	static const char *const files[] = {
		"deploy/controller-configs/default_security_cr.yaml",
		"deploy/samples/scenario-3/petstore-basic.yaml",
		"deploy/samples/scenario-3/secret-basic.yaml",
		"deploy/samples/scenario-6/caller-policies.yaml",
		"deploy/samples/scenario-6/five-req-policy.yaml",
		"deploy/samples/scenario-6/petstore-backend.yaml",
		"deploy/samples/scenario-7/products-privatejet.yaml",
		"deploy/samples/scenario-8/inventory-sidecar.yaml",
		"deploy/samples/scenario-19/apikey-security.yaml",
	};
	struct json *certificate;

	put_all(s, configuration);
	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		put_all(s, test_file(s->arena, files[i], NULL));
	certificate = json_dup(s->arena,
		store_get(&s->store, (struct ref){ KIND_SECRET, SYSTEM_NS, "wso2am300-secret" }));
	json_set(s->arena, certificate, "metadata",
		json_format(s->arena, "{'name':'partner-certificate','namespace':'default'}"));
	put(s, certificate);
	put_all(s, partner);
	add_api(s, "online-store", "scenario-1/products_swagger.yaml");
	add_api(s, "petstore-basic", "scenario-3/swagger.yaml");
	add_api(s, "petstore-rate", "scenario-6/swagger.yaml");
	add_api(s, "store-privatejet", "scenario-7/swagger.yaml");
	add_api(s, "store-sidecar", "scenario-8/swagger.yaml");
	add_api(s, "petstore-key", "scenario-19/swagger.yaml");
	put_all(s, applied);
}

/* ---- a cluster as a file: one object per line, each with the managers of its fields ---- */

static struct json *managers_json(struct arena *a, const struct managers *m)
{
	struct json *list = json_array(a);

	vec_foreach (const struct manager *, x, &m->list) {
		struct json *paths = json_array(a);

		vec_foreach (const char *, path, &x->paths)
			json_add_str(a, paths, path);
		json_add(list, json_format(a, "{'name':%s,'status':%b,'applies':%b,'paths':%j}",
				       x->name, x->status, x->applies, paths));
	}
	return list;
}

static void add_lines(struct str *s, struct arena *a, const struct json *list)
{
	json_foreach (v, list)
		str_addf(s, "%s%s", json_canonical(a, v), json_next(v) ? ",\n" : "\n");
}

static const char *cluster_text(struct sim *s)
{
	struct arena *a = s->arena;
	struct json *objects = json_array(a);
	struct json *images = json_array(a);
	struct str text;

	for (enum kind kind = KIND_NONE; kind < KIND_COUNT; kind++)
		vec_foreach (const struct slot *, x, &s->store.slots[kind])
			if (x->json && kind != KIND_EVENT && kind != KIND_LEASE)
				json_add(objects, json_format(a, "{'object':%j,'managers':%j}",
							  json_dup(a, x->json),
							  managers_json(a, &x->managers)));
	vec_foreach (const char *, image, &s->images)
		json_add_str(a, images, image);
	str_init(&text, a, MAX_FILE);
	str_addf(&text, "{\"now\":%lld,\"images\":%s,\"objects\":[\n",
		(long long)(s->now_us / US_PER_S), json_text(a, images));
	add_lines(&text, a, objects);
	str_add(&text, "]}\n");
	return text.ptr;
}

static void write_file(struct arena *a, const char *name, const char *text)
{
	struct err err = { .msg = "" };

	if (!file_write(a, arena_printf(a, "%s/%s/%s", folder, version, name), text, strlen(text),
		    &err))
		fail_msg("%s", err.msg);
}

static const struct json *read_file(struct arena *a, const char *name)
{
	size_t n;
	const char *text = test_file(a, arena_printf(a, "%s/%s/%s", folder, version, name), &n);
	struct err err = { .msg = "" };
	const struct json *v = json_parse(a, text, n, &err);

	if (!v)
		fail_msg("%s/%s/%s: %s", folder, version, name, err.msg);
	return v;
}

static void read_managers(struct arena *a, const struct json *list, struct managers *ret)
{
	json_foreach (m, list) {
		struct manager *x = arena_alloc(a, sizeof(*x));

		*x = (struct manager){ .name = json_get_str(m, "name"),
			.status = json_get_bool(m, "status", false),
			.applies = json_get_bool(m, "applies", false) };
		json_foreach (path, json_get(m, "paths"))
			vec_add(a, &x->paths, arena_dup(a, json_str(path)));
		vec_add(a, &ret->list, x);
	}
}

/* Controllers go on with what they had in hand. */
static void resume(struct sim *s, const struct slot *x)
{
	const struct change c = { .after = x->json, .ref = x->ref };
	const char *state = child_state(s->arena, x->ref.kind, x->json);

	if (str_empty(state) || str_eq(state, "Progressing"))
		controllers_see(s, &c);
}

static const struct json *load_cluster(struct sim *s, const char *name)
{
	const struct json *file = read_file(s->arena, name);

	s->now_us = json_get_int(file, "now", 0) * US_PER_S;
	s->store.now_us = s->now_us;
	for (size_t i = 0; i < s->n_processes; i++)
		s->processes[i]->due_us = s->now_us;
	json_foreach (image, json_get(file, "images"))
		vec_add(s->arena, &s->images, arena_dup(s->arena, json_str(image)));
	json_foreach (item, json_get(file, "objects")) {
		const struct json *object = json_get(item, "object");
		struct slot *x = store_slot(&s->store, ref_of(object));
		int64_t v = strtoll(meta_version(object), NULL, 10);

		x->json = object;
		x->births = 1;
		read_managers(s->arena, json_get(item, "managers"), &x->managers);
		s->store.version = v > s->store.version ? v : s->store.version;
	}
	for (enum kind kind = KIND_SERVICE; kind <= KIND_JOB; kind++)
		vec_foreach (const struct slot *, x, &s->store.slots[kind])
			resume(s, x);
	return file;
}

/* ---- looking at a cluster ---- */

static const struct json *condition(const struct json *root, const char *type)
{
	json_foreach (c, json_path(root, "status", "conditions", NULL))
		if (str_eq(json_get_str(c, "type"), type))
			return c;
	return NULL;
}

static void all_are_ready(struct sim *s)
{
	size_t apis = 0;

	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		vec_foreach (const struct slot *, x, &s->store.slots[kind]) {
			const struct json *ready = condition(x->json, COND_READY);

			if (!str_eq(json_get_str(ready, "status"), "True"))
				fail_msg("%s is not Ready: %s %s", ref_text(s->arena, x->ref),
					json_get_str(ready, "reason"),
					json_get_str(ready, "message"));
			apis += kind == KIND_API;
		}
	assert_true(apis > 0);
}

static const char *text_of(struct arena *a, const struct json *v)
{
	return v ? json_canonical(a, v) : "nothing";
}

static void is_the_same(struct sim *s, struct ref ref, const char *what, const struct json *was,
	const struct json *is)
{
	if (!str_eq(text_of(s->arena, was), text_of(s->arena, is)))
		fail_msg("%s: %s was\n%s\nand is now\n%s", ref_text(s->arena, ref), what,
			text_of(s->arena, was), text_of(s->arena, is));
}

/* Of pods: other changes of a Deployment replace none. */
static size_t rollouts(struct sim *s, const char *name)
{
	size_t n = 0;

	vec_foreach (const struct change *, c, &s->store.history[KIND_DEPLOYMENT])
		n += str_eq(c->ref.name, name) && c->before && c->after &&
		     !json_equal(json_path(c->before, "spec", "template", NULL),
			     json_path(c->after, "spec", "template", NULL));
	return n;
}

static size_t builds(struct sim *s)
{
	size_t n = 0;

	vec_foreach (const struct change *, c, &s->store.history[KIND_JOB])
		n += !c->before;
	return n;
}

/* Autoscalers get spec.behavior, so that a burst adds no pods. It replaces no pod. */
static const struct json *spec_without_behavior(struct arena *a, const struct json *object)
{
	struct json *spec = json_dup(a, json_get(object, "spec"));

	json_remove(spec, "behavior");
	return spec;
}

/* Images of format 1 hold a contract, and later ones hold documents (ADR 48). Each API of format 1
 * is therefore built and rolled out once. */
static size_t rollouts_expected(void)
{
	return str_starts(version, "1-") ? 1 : 0;
}

/* Each API is reached as before, and lets in the same callers. */
static void gateways_are_taken_over(struct sim *s, const struct json *file)
{
	json_foreach (item, json_get(file, "objects")) {
		const struct json *was = json_get(item, "object");
		struct ref ref = ref_of(was);
		const struct json *is = store_get(&s->store, ref);

		if (ref.kind == KIND_API)
			assert_int_equal(rollouts(s, ref.name), rollouts_expected());
		if (ref.kind == KIND_SERVICE || ref.kind == KIND_HPA)
			is_the_same(s, ref, "spec", json_get(was, "spec"),
				spec_without_behavior(s->arena, is));
		if (ref.kind == KIND_SECRET)
			is_the_same(s, ref, "data", json_get(was, "data"), json_get(is, "data"));
	}
	assert_true(builds(s) <= rollouts_expected() * s->store.slots[KIND_API].n);
}

/* ---- what scripts and subscribers are told ---- */

static const char *transcript(struct sim *s)
{
	static const char document[] = "deploy/samples/scenario-1/products_swagger.yaml";
	struct args one = { .name = "new-store", .replicas = -1 };
	struct args two = { .name = "two-stores", .ns = "shop", .replicas = 2, .override = true };
	struct args all = { .all_namespaces = true, .replicas = -1 };
	struct args none = { .ns = "nowhere", .replicas = -1 };
	char *text = NULL;
	size_t n = 0;
	FILE *out = open_memstream(&text, &n);
	const char *copy;

	vec_add(s->arena, &one.files, arena_dup(s->arena, document));
	vec_add(s->arena, &two.files, arena_dup(s->arena, document));
	vec_add(s->arena, &two.files,
		arena_dup(s->arena, "deploy/samples/scenario-16/pets_swagger.yaml"));
	apictl(s, out, "get apis", get_run, (struct args){ .replicas = -1 });
	apictl(s, out, "get apis --namespace=nowhere", get_run, none);
	apictl(s, out, "add api new-store", add_run, one);
	apictl(s, out, "add api new-store, again", add_run, one);
	apictl(s, out, "add api two-stores", add_run, two);
	apictl(s, out, "add api two-stores --override, again", add_run, two);
	apictl(s, out, "update api new-store", update_run, one);
	apictl(s, out, "get apis --all-namespaces", get_run, all);
	one.files.n = 0;
	apictl(s, out, "delete api new-store", delete_run, one);
	apictl(s, out, "delete api new-store, again", delete_run, one);
	(void)fclose(out);
	copy = arena_dup(s->arena, text);
	free(text);
	return copy;
}

/* What a subscriber can rely on: where it is published, and the names of its data. Members that
 * were added since the release are left out. So is the object's name: timing decides which API has
 * an event such as deploy.exposed. */
static const char *event_text(struct arena *a, const struct json *m, const struct json *released)
{
	const char *data = json_canonical(a, json_get(m, "data")); /* sorted */
	const char *subject = json_get_str(m, "subject");
	const char *about = json_get_str(m, "about");
	const char *name = strchr(about, '/') + 1;
	const char *members = "";
	struct err ignored;

	assert_true(str_ends(subject, name));
	json_foreach (v, json_parse(a, data, strlen(data), &ignored))
		if (json_get(json_get(released, "data"), json_key(v)))
			members = arena_printf(a, "%s %s", members, json_key(v));
	return arena_printf(a, "%.*s*: %s from %s about %.*s* has%s",
		(int)(strlen(subject) - strlen(name)), subject, json_get_str(m, "type"),
		json_get_str(m, "source"), (int)(name - about), about, members);
}

static bool was_published(struct arena *a, const struct json *released)
{
	json_foreach (m, tap.messages)
		if (json_get_str(m, "type") &&
			str_eq(event_text(a, m, released), event_text(a, released, released)))
			return true;
	return false;
}

/* ---- writing it down ---- */

static bool a_build_waits(struct sim *s)
{
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_CONFIG_MAP])
		if (strstr(json_text(s->arena, x->json), "\\\"state\\\":\\\"queued"))
			return true;
	return false;
}

static const char *messages_text(struct arena *a)
{
	struct json *kept = json_array(a);
	struct str text;

	/* Of wakes the first one of each subject is enough. */
	json_foreach (m, tap.messages) {
		bool known = false;

		json_foreach (k, kept)
			known = known ||
				(json_get(m, "wake") && str_eq(json_get_str(k, "subject"),
								json_get_str(m, "subject")));
		if (!known)
			json_add(kept, json_dup(a, m));
	}
	str_init(&text, a, MAX_FILE);
	str_add(&text, "[\n");
	add_lines(&text, a, kept);
	str_add(&text, "]\n");
	return text.ptr;
}

static void record(void **state)
{
	struct sim *s = *state;

	version = getenv("RECORD");
	run_for(s, 30 * US_PER_S);
	put_samples(s);
	for (int i = 0; i < 1000 && !a_build_waits(s); i++)
		run_for(s, 50 * US_PER_MS);
	assert_true(a_build_waits(s));
	write_file(s->arena, "building.json", cluster_text(s));
	run_for(s, SETTLE_US);
	all_are_ready(s);
	write_file(s->arena, "settled.json", cluster_text(s));
	write_file(s->arena, "messages.json", messages_text(s->arena));
	write_file(s->arena, "apictl.txt", transcript(s));
}

/* ---- tests, each for every version ---- */

static bool is_first_about_its_object(const struct json *message)
{
	json_foreach (m, tap.messages)
		if (str_eq(json_get_str(m, "subject"), json_get_str(message, "subject")))
			return m == message;
	return false;
}

/* The watcher understands what statuses recorded of inputs and children: an API is woken because of
 * the upgrade alone. Later wakes follow from what its reconcile changed. */
static void nothing_differs_from_what_statuses_record(void **state)
{
	struct sim *s = *state;

	(void)load_cluster(s, "settled.json");
	run_for(s, SETTLE_US);
	assert_true(s->bus.has_topology);
	json_foreach (m, tap.messages)
		if (is_first_about_its_object(m) &&
			!str_starts(json_get_str(m, "subject"), "job.") &&
			json_len(json_path(m, "wake", "moved", NULL)) > 0)
			fail_msg("%s: %s", json_get_str(m, "subject"),
				json_get_str(json_get(m, "wake"), "cause"));
}

static void no_api_owns_its_documents_any_more(void **state)
{
	struct sim *s = *state;

	(void)load_cluster(s, "settled.json");
	run_for(s, SETTLE_US);
	gateways_are_taken_over(s, read_file(s->arena, "settled.json"));
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_CONFIG_MAP])
		if (str_ends(x->ref.name, "-swagger") &&
			json_len(json_path(x->json, "metadata", "ownerReferences", NULL)) > 0)
			fail_msg("%s has an owner", ref_text(s->arena, x->ref));
}

/* A release brings images of its own: every gateway is built with them once, and rolled out. */
static void gateways_get_the_images_of_the_release(void **state)
{
	struct sim *s = *state;
	const struct json *file;
	size_t before;

	for (size_t i = 0; i < s->n_processes; i++)
		s->processes[i]->rt.env = json_format(s->arena,
			"{'TOOLKIT_IMAGE':'toolkit:2','RUNTIME_IMAGE':'gateway:2','KANIKO_IMAGE':'kaniko:2',"
			"'BUILD_PARALLELISM':'2'}");
	file = load_cluster(s, "settled.json");
	before = s->images.n;
	run_for(s, SETTLE_US);
	all_are_ready(s);
	assert_int_equal(s->images.n, 2 * before);
	json_foreach (item, json_get(file, "objects")) {
		const struct json *was = json_get(item, "object");
		const struct json *image = json_path(was, "status", "image", NULL);

		if (image && json_equal(image, json_path(store_get(&s->store, ref_of(was)),
						       "status", "image", NULL)))
			fail_msg("%s has the old image", ref_text(s->arena, ref_of(was)));
	}
}

static const char announcement[] =
	"apiVersion: v1\n"
	"kind: ConfigMap\n"
	"metadata: {name: portal, namespace: wso2-system}\n"
	"data: {issuer: 'https://wso2apim:32001/oauth2/token', audience: a, jwksURL: 'https://portal/keys',\n"
	"  liveURL: 'https://portal/live'}\n";

static void each_is_replaced(struct sim *s, size_t times)
{
	all_are_ready(s);
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_API])
		if (rollouts(s, x->ref.name) != times)
			fail_msg("%s is replaced %zu times, expected %zu", x->ref.name,
				rollouts(s, x->ref.name), times);
}

/* The portal comes and goes: its issuer is in the stage, its address in the environment. */
static void the_portal_replaces_each_gateway_once(void **state)
{
	struct sim *s = *state;
	struct kube_ops k = store_ops(&s->store);
	struct err err;
	size_t built;

	(void)load_cluster(s, "settled.json");
	run_for(s, SETTLE_US);
	each_is_replaced(s, rollouts_expected());
	built = builds(s);
	put_all(s, announcement);
	run_for(s, SETTLE_US);
	each_is_replaced(s, rollouts_expected() + 1);
	assert_true(k.remove(k.self, s->arena, (struct ref){ KIND_CONFIG_MAP, SYSTEM_NS, "portal" },
		NULL, &err));
	run_for(s, SETTLE_US);
	each_is_replaced(s, rollouts_expected() + 2);
	assert_int_equal(builds(s), built);
}

static void a_build_under_way_is_finished(void **state)
{
	struct sim *s = *state;

	(void)load_cluster(s, "building.json");
	run_for(s, SETTLE_US);
	all_are_ready(s);
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_JOB])
		if (x->json && !json_path(x->json, "status", "succeeded", NULL))
			fail_msg("%s has not ended", ref_text(s->arena, x->ref));
}

static void wakes_are_read(void **state)
{
	struct sim *s = *state;
	size_t wakes = 0;

	json_foreach (m, read_file(s->arena, "messages.json")) {
		const char *text = json_get_str(m, "bytes");
		size_t n;
		const void *bytes = text ? base64_decode(s->arena, text, strlen(text), &n) : NULL;

		if (!text)
			continue;
		assert_string_equal(json_canonical(s->arena, wake_json(s->arena, bytes, n)),
			json_canonical(s->arena, json_get(m, "wake")));
		wakes++;
	}
	assert_true(wakes > 0);
}

/* Messages that no service has taken yet. */
static size_t untaken(const struct sim *s)
{
	size_t n = 0;

	for (size_t i = 0; i < s->bus.n_consumers; i++)
		vec_foreach (const struct js_pending *, p, &s->bus.consumers[i].pending)
			n += p->attempts == 0;
	return n;
}

/* The released wakes make each service look at each object. The simulation ends with a violation
 * when a service cannot read one. */
static void every_object_is_reconciled(void **state)
{
	struct sim *s = *state;
	const struct json *file = load_cluster(s, "settled.json");

	js_ensure_topology(&s->bus);
	json_foreach (m, read_file(s->arena, "messages.json")) {
		const char *text = json_get_str(m, "bytes");
		struct bus_message x = { .subject = json_get_str(m, "subject") };

		if (!text)
			continue;
		x.data = base64_decode(s->arena, text, strlen(text), &x.n);
		assert_true(js_publish(&s->bus, &x, s->now_us));
	}
	assert_true(untaken(s) > 0);
	run_for(s, SETTLE_US);
	assert_int_equal(untaken(s), 0);
	all_are_ready(s);
	gateways_are_taken_over(s, file);
}

/* What people had applied: the Securities, or everything else. */
static void apply_again(struct sim *s, bool securities)
{
	json_foreach (item, json_get(read_file(s->arena, "settled.json"), "objects")) {
		struct json *object = json_dup(s->arena, json_get(item, "object"));

		if (meta_label(object, LABEL_MANAGED_BY) ||
			(ref_of(object).kind == KIND_SECURITY) != securities)
			continue;
		json_remove(object, "status");
		json_set(s->arena, object, "metadata",
			json_format(s->arena, "{'name':%s,'namespace':%s}", ref_of(object).name,
				ref_of(object).ns));
		put(s, object);
	}
}

/* Causes deploy.exposed. */
static void address_change(struct sim *s)
{
	const struct ref service = { KIND_SERVICE, "default", "applied" };

	store_set_status(&s->store, service, meta_uid(store_get(&s->store, service)),
		json_format(s->arena, "{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}"), "test");
}

static void events_have_their_subjects_types_and_members(void **state)
{
	struct sim *s = *state;
	size_t events = 0;

	run_for(s, 30 * US_PER_S);
	apply_again(s, false);
	run_for(s, 5 * US_PER_S); /* an API is rejected until its Security is there */
	apply_again(s, true);
	run_for(s, SETTLE_US);
	address_change(s);
	run_for(s, 30 * US_PER_S);
	json_foreach (m, read_file(s->arena, "messages.json")) {
		if (!json_get_str(m, "type"))
			continue;
		events++;
		if (!was_published(s->arena, m))
			fail_msg("not published: %s", event_text(s->arena, m, m));
	}
	assert_true(events > 0);
}

static void apictl_prints_what_scripts_parse(void **state)
{
	struct sim *s = *state;

	(void)load_cluster(s, "settled.json");
	assert_string_equal(transcript(s),
		test_file(s->arena, arena_printf(s->arena, "%s/%s/apictl.txt", folder, version),
			NULL));
}

#define SIMULATED(test) cmocka_unit_test_setup_teardown(test, begin, end)

int main(void)
{
	const struct CMUnitTest recording[] = { SIMULATED(record) };
	const struct CMUnitTest tests[] = {
		SIMULATED(nothing_differs_from_what_statuses_record),
		SIMULATED(no_api_owns_its_documents_any_more),
		SIMULATED(gateways_get_the_images_of_the_release),
		SIMULATED(the_portal_replaces_each_gateway_once),
		SIMULATED(a_build_under_way_is_finished),
		SIMULATED(wakes_are_read),
		SIMULATED(every_object_is_reconciled),
		SIMULATED(events_have_their_subjects_types_and_members),
		SIMULATED(apictl_prints_what_scripts_parse),
	};
	struct dirent **entries = NULL;
	int n = scandir(folder, &entries, NULL, alphasort);
	int failed = n <= 0;
	int versions = 0;

	if (getenv("RECORD"))
		return cmocka_run_group_tests(recording, NULL, NULL);
	for (int i = 0; i < n; i++) {
		version = entries[i]->d_name;
		if (entries[i]->d_type == DT_DIR && version[0] != '.') {
			failed += cmocka_run_group_tests_name(version, tests, NULL, NULL);
			versions++;
		}
		free(entries[i]);
	}
	free(entries);
	return failed > 0 || versions == 0;
}
