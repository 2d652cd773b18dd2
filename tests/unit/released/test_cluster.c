/* What a released operator left in a cluster and on the bus: the present operator takes over
 * with one rollout of each API, finishes a build that was running, reads each message, and tells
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

#include "cli/apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/yaml/yaml.h"
#include "tests/sim/inside.h"
#include "tests/sim/run.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/released/recording.h"
#include "tests/support/released/user.h"
#include "tests/support/unit.h"

enum {
	SETTLE_US = 600 * US_PER_S,
};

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

static bool is_member(const struct json *api)
{
	return json_path(api, "spec", "sharedGateway", NULL) != NULL;
}

/* Returns the name of the Deployment that serves an API. */
static const char *gateway_of(const struct json *api)
{
	return is_member(api) ? json_str(json_path(api, "spec", "sharedGateway", NULL))
			      : ref_of(api).name;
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

/* The input of a build, a certificate whose key the recording leaves out, and a stage, which is
 * named after its pod template. A member's stage and its pack name the new image. */
static bool secret_is_rewritten(const char *name)
{
	return str_ends(name, "-mgw-conf") || str_ends(name, ".mgw-tls") ||
	       strstr(name, "-stage-") || strstr(name, ".member-of.") ||
	       strstr(name, ".release-") || str_ends(name, ".state");
}

/* Returns an entry of a Secret or ConfigMap. A member's file in an access pack becomes a file that
 * all members share, in any of those packs. */
static const struct json *entry_find(struct sim *s, struct ref ref, const char *key)
{
	const struct json *found = json_path(store_get(&s->store, ref), "data", key, NULL);

	vec_foreach (const struct slot *, x, &s->store.slots[KIND_SECRET])
		if (!found && strstr(ref.name, ".access-") && str_eq(x->ref.ns, ref.ns))
			found = json_path(x->json, "data", strchr(key, '_'), NULL);
	return found;
}

/* A rollback needs the entries of the history, with their documents and the groups of scopes. */
static void history_is_kept(struct sim *s, const struct json *was, const struct json *is)
{
	static const char *const members[] = { "ref", "documents", "scopeGroups" };

	json_foreach (entry, json_path(was, "status", "history", NULL)) {
		const struct json *kept = NULL;

		json_foreach (candidate, json_path(is, "status", "history", NULL))
			if (json_equal(json_get(candidate, "digest"), json_get(entry, "digest")))
				kept = candidate;
		for (size_t i = 0; i < ARRAY_LEN(members); i++)
			if (json_get(entry, members[i]))
				is_the_same(s, ref_of(was), members[i], json_get(entry, members[i]),
					json_get(kept, members[i]));
	}
}

/* Returns a Security's file without what withdraws an issuer or a certificate. Each key gains the
 * name of its Secret, and the gateway's copy gains the entries, which released pods ignore. */
static const struct json *policy_without_additions(
	struct arena *a, const struct json *entry, bool had_entries)
{
	size_t n = 0;
	const char *text = base64_decode(a, json_str(entry), strlen(json_str(entry)), &n);
	struct err ignored;
	struct json *policy = json_parse(a, text, n, &ignored);

	assert_non_null(policy);
	if (!had_entries)
		json_remove(policy, "entries");
	json_foreach (issuer, json_get(policy, "entries"))
		json_foreach (key, json_get(issuer, "keys"))
			json_remove((struct json *)(uintptr_t)key, "secret");
	return policy;
}

static void entry_is_kept(struct sim *s, struct ref ref, const struct json *was)
{
	const char *key = json_key(was);
	const struct json *is = entry_find(s, ref, key);

	if (ref.kind == KIND_SECRET && str_ends(key, ".json") && is && !json_equal(was, is)) {
		was = policy_without_additions(s->arena, was, true);
		is = policy_without_additions(s->arena, is, json_get(was, "entries") != NULL);
	}
	is_the_same(s, ref, key, was, is);
}

/* Each API is reached as before, and lets in the same callers. An image names the operator's
 * version, so each is built and rolled out once. */
static void gateways_are_taken_over(struct sim *s, const struct json *file)
{
	json_foreach (item, json_get(file, "objects")) {
		const struct json *was = json_get(item, "object");
		struct ref ref = ref_of(was);
		const struct json *is = store_get(&s->store, ref);

		if (ref.kind == KIND_API) {
			assert_int_equal(rollouts(s, ref.name), is_member(was) ? 0 : 1);
			history_is_kept(s, was, is);
		}
		if (ref.kind == KIND_SHARED_GATEWAY)
			assert_in_range(rollouts(s, ref.name), 0, 1);
		if (ref.kind == KIND_SERVICE || ref.kind == KIND_HPA || ref.kind == KIND_INGRESS ||
			ref.kind == KIND_HTTP_ROUTE || ref.kind == KIND_BACKEND_TLS_POLICY)
			is_the_same(s, ref, "spec", spec_without_behavior(s->arena, was),
				spec_without_behavior(s->arena, is));
		if ((ref.kind == KIND_SECRET && !secret_is_rewritten(ref.name)) ||
			str_ends(ref.name, "-fetched"))
			json_foreach (entry, json_get(was, "data"))
				entry_is_kept(s, ref, entry);
	}
	assert_true(builds(s) <= s->store.slots[KIND_API].n);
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
	user_run_apictl(s, out, "get apis", get_run, (struct args){ .replicas = -1 });
	user_run_apictl(s, out, "get apis --namespace=nowhere", get_run, none);
	user_run_apictl(s, out, "add api new-store", add_run, one);
	user_run_apictl(s, out, "add api new-store, again", add_run, one);
	user_run_apictl(s, out, "add api two-stores", add_run, two);
	user_run_apictl(s, out, "add api two-stores --override, again", add_run, two);
	user_run_apictl(s, out, "update api new-store", update_run, one);
	user_run_apictl(s, out, "get apis --all-namespaces", get_run, all);
	one.files.n = 0;
	user_run_apictl(s, out, "delete api new-store", delete_run, one);
	user_run_apictl(s, out, "delete api new-store, again", delete_run, one);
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
	json_foreach (m, recording.messages)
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
	json_foreach (m, recording.messages) {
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
	recording_add_lines(&text, a, kept);
	str_add(&text, "]\n");
	return text.ptr;
}

static void record(void **state)
{
	struct sim *s = *state;

	recording.version = getenv("RECORD");
	recording_run_for(s, 30 * US_PER_S);
	user_put_samples(s);
	for (int i = 0; i < 1000 && !a_build_waits(s); i++)
		recording_run_for(s, 50 * US_PER_MS);
	assert_true(a_build_waits(s));
	recording_write(s->arena, "building.json", recording_cluster_text(s));
	recording_run_for(s, SETTLE_US);
	all_are_ready(s);
	recording_write(s->arena, "settled.json", recording_cluster_text(s));
	recording_write(s->arena, "messages.json", messages_text(s->arena));
	recording_write(s->arena, "apictl.txt", transcript(s));
}

/* ---- tests, each for every version ---- */

static bool is_first_about_its_object(const struct json *message)
{
	json_foreach (m, recording.messages)
		if (str_eq(json_get_str(m, "subject"), json_get_str(message, "subject")))
			return m == message;
	return false;
}

/* The report about the configuration changes, because verifyHostname has a new default, and so do
 * compiled Securities (see policy_without_additions). An upgrade step creates apim-config. */
static bool wake_is_expected(const struct json *wake)
{
	json_foreach (ref, json_get(wake, "moved"))
		if (!str_ends(json_str(ref), "/operator-status\"") &&
			!str_ends(json_str(ref), "/apim-config\"") &&
			!str_ends(json_str(ref), "-security\""))
			return false;
	return true;
}

/* The watcher understands what statuses recorded of inputs and children: an API is woken because of
 * the upgrade alone. Later wakes follow from what its reconcile changed. */
static void nothing_differs_from_what_statuses_record(void **state)
{
	struct sim *s = *state;

	(void)recording_load_cluster(s, "settled.json");
	recording_run_for(s, SETTLE_US);
	assert_true(s->bus.has_topology);
	json_foreach (m, recording.messages)
		if (is_first_about_its_object(m) &&
			!str_starts(json_get_str(m, "subject"), "job.") &&
			!wake_is_expected(json_get(m, "wake")))
			fail_msg("%s: %s", json_get_str(m, "subject"),
				json_get_str(json_get(m, "wake"), "cause"));
}

/* Loads the settled cluster for a release, which brings images of its own. */
static const struct json *cluster_upgrade(struct sim *s)
{
	for (size_t i = 0; i < s->n_processes; i++)
		s->processes[i]->rt.env = json_format(s->arena,
			"{'TOOLKIT_IMAGE':'toolkit:2','RUNTIME_IMAGE':'gateway:2','KANIKO_IMAGE':'kaniko:2',"
			"'BUILD_PARALLELISM':'2'}");
	return recording_load_cluster(s, "settled.json");
}

static void no_api_owns_its_documents_any_more(void **state)
{
	struct sim *s = *state;

	(void)cluster_upgrade(s);
	recording_run_for(s, SETTLE_US);
	gateways_are_taken_over(s, recording_read(s->arena, "settled.json"));
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_CONFIG_MAP])
		if (str_ends(x->ref.name, "-swagger") &&
			json_len(json_path(x->json, "metadata", "ownerReferences", NULL)) > 0)
			fail_msg("%s has an owner", ref_text(s->arena, x->ref));
}

static void gateways_get_the_images_of_the_release(void **state)
{
	struct sim *s = *state;
	const struct json *file = cluster_upgrade(s);
	const size_t before = s->images.n;

	recording_run_for(s, SETTLE_US);
	all_are_ready(s);
	assert_int_equal(s->images.n, 2 * before);
	json_foreach (item, json_get(file, "objects")) {
		const struct json *was = json_get(item, "object");
		const struct json *image = json_path(was, "status", "image", "ref", NULL);

		if (image && json_equal(image, json_path(store_get(&s->store, ref_of(was)),
						       "status", "image", "ref", NULL)))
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
		if (rollouts(s, gateway_of(x->json)) != times)
			fail_msg("%s is replaced %zu times, expected %zu", x->ref.name,
				rollouts(s, gateway_of(x->json)), times);
}

/* The portal comes and goes: its issuer is in the stage, its address in the environment. */
static void the_portal_replaces_each_gateway_once(void **state)
{
	struct sim *s = *state;
	struct kube_ops k = store_ops(&s->store);
	struct err err;
	size_t built;

	(void)cluster_upgrade(s);
	recording_run_for(s, SETTLE_US);
	each_is_replaced(s, 1);
	built = builds(s);
	user_put_all(s, announcement);
	recording_run_for(s, SETTLE_US);
	each_is_replaced(s, 2);
	assert_true(k.remove(k.self, s->arena, (struct ref){ KIND_CONFIG_MAP, SYSTEM_NS, "portal" },
		NULL, &err));
	recording_run_for(s, SETTLE_US);
	each_is_replaced(s, 3);
	assert_int_equal(builds(s), built);
}

static void a_build_under_way_is_finished(void **state)
{
	struct sim *s = *state;

	(void)recording_load_cluster(s, "building.json");
	recording_run_for(s, SETTLE_US);
	all_are_ready(s);
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_JOB])
		if (x->json && !json_path(x->json, "status", "succeeded", NULL))
			fail_msg("%s has not ended", ref_text(s->arena, x->ref));
}

static void wakes_are_read(void **state)
{
	struct sim *s = *state;
	size_t wakes = 0;

	json_foreach (m, recording_read(s->arena, "messages.json")) {
		const char *text = json_get_str(m, "bytes");
		size_t n;
		const void *bytes = text ? base64_decode(s->arena, text, strlen(text), &n) : NULL;

		if (!text)
			continue;
		assert_string_equal(
			json_canonical(s->arena, recording_message_json(s->arena, bytes, n)),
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
	const struct json *file = recording_load_cluster(s, "settled.json");

	js_ensure_topology(&s->bus);
	json_foreach (m, recording_read(s->arena, "messages.json")) {
		const char *text = json_get_str(m, "bytes");
		struct bus_message x = { .subject = json_get_str(m, "subject") };

		if (!text)
			continue;
		x.data = base64_decode(s->arena, text, strlen(text), &x.n);
		assert_true(js_publish(&s->bus, &x, s->now_us));
	}
	assert_true(untaken(s) > 0);
	recording_run_for(s, SETTLE_US);
	assert_int_equal(untaken(s), 0);
	all_are_ready(s);
	gateways_are_taken_over(s, file);
}

/* What people had applied: the Securities, or everything else. */
static void apply_again(struct sim *s, bool securities)
{
	json_foreach (item, json_get(recording_read(s->arena, "settled.json"), "objects")) {
		struct json *object = recording_object(s->arena, item);

		if (meta_label(object, LABEL_MANAGED_BY) ||
			(ref_of(object).kind == KIND_SECURITY) != securities)
			continue;
		if (ref_of(object).kind != KIND_POD)
			json_remove(object, "status");
		json_set(s->arena, object, "metadata",
			json_prune(json_format(s->arena,
				"{'name':%s,'namespace':%s,'labels':%j,'annotations':%j}",
				ref_of(object).name, ref_of(object).ns,
				json_path(object, "metadata", "labels", NULL),
				json_path(object, "metadata", "annotations", NULL))));
		user_put(s, object);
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

	recording_run_for(s, 30 * US_PER_S);
	apply_again(s, false);
	recording_run_for(s, 5 * US_PER_S); /* an API is rejected until its Security is there */
	apply_again(s, true);
	recording_run_for(s, SETTLE_US);
	address_change(s);
	recording_run_for(s, 30 * US_PER_S);
	json_foreach (m, recording_read(s->arena, "messages.json")) {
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

	(void)recording_load_cluster(s, "settled.json");
	assert_string_equal(transcript(s),
		test_file(s->arena,
			arena_printf(s->arena, "%s/%s/apictl.txt", RECORDINGS, recording.version),
			NULL));
}

#define SIMULATED(test) cmocka_unit_test_setup_teardown(test, recording_setup, recording_teardown)

int main(void)
{
	const struct CMUnitTest recorder[] = { SIMULATED(record) };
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
	int n = scandir(RECORDINGS, &entries, NULL, alphasort);
	int failed = n <= 0;
	int versions = 0;

	if (getenv("RECORD"))
		return cmocka_run_group_tests(recorder, NULL, NULL);
	for (int i = 0; i < n; i++) {
		recording.version = entries[i]->d_name;
		if (entries[i]->d_type == DT_DIR && recording.version[0] != '.') {
			failed += cmocka_run_group_tests_name(recording.version, tests, NULL, NULL);
			versions++;
		}
		free(entries[i]);
	}
	free(entries);
	return failed > 0 || versions == 0;
}
