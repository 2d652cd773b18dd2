/* The present operator reads the messages of each release, and gives scripts and subscribers the
 * same output. With RECORD=<version>, this file records a release instead: see tests/released. */
#include <stdlib.h>

#include "cli/apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/released/cluster.h"
#include "tests/support/released/recording.h"
#include "tests/support/released/user.h"
#include "tests/support/unit.h"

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
	cluster_assert_ready(s);
	recording_write(s->arena, "settled.json", recording_cluster_text(s));
	recording_write(s->arena, "messages.json", messages_text(s->arena));
	recording_write(s->arena, "apictl.txt", transcript(s));
}

/* ---- tests ---- */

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

int main(void)
{
	const struct CMUnitTest recorder[] = { SIMULATED(record) };
	const struct CMUnitTest tests[] = {
		SIMULATED(wakes_are_read),
		SIMULATED(events_have_their_subjects_types_and_members),
		SIMULATED(apictl_prints_what_scripts_parse),
	};

	if (getenv("RECORD"))
		return cmocka_run_group_tests(recorder, NULL, NULL);
	return recording_test_each(tests, ARRAY_LEN(tests));
}
