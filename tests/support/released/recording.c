#include "tests/support/released/recording.h"

#include <dirent.h>
#include <stdlib.h>

#include "cli/manifests/files.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "tests/sim/controllers.h"
#include "tests/sim/run.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/released/user.h"
#include "tests/support/unit.h"

enum {
	SEED = 1, /* two builds at a time */
};

#ifdef __SANITIZE_ADDRESS__
#define IS_SANITIZED true
#else
#define IS_SANITIZED false
#endif

struct recording recording;

struct json *recording_message_json(struct arena *a, const void *data, size_t n)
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
	struct arena *a = recording.arena;
	struct err ignored;

	json_add(recording.messages,
		m->ce_type ? json_format(a,
				     "{'subject':%s,'type':%s,'source':%s,'about':%s,'data':%j}",
				     m->subject, m->ce_type, m->ce_source, m->ce_subject,
				     json_parse(a, m->data, m->n, &ignored))
			   : json_format(a, "{'subject':%s,'bytes':%s,'wake':%j}", m->subject,
				     base64_encode(a, m->data, m->n),
				     recording_message_json(a, m->data, m->n)));
	return recording.publish(self, m, err);
}

int recording_setup(void **state)
{
	const struct trouble calm = { .call_us = 5 * US_PER_MS, .lag_us = 20 * US_PER_MS };
	struct sim *s = sim_new(0, SEED, &calm, getenv("TRACE") != NULL);

	recording.arena = s->arena;
	recording.messages = json_array(s->arena);
	for (size_t i = 0; i < s->n_processes; i++) {
		recording.publish = s->processes[i]->rt.bus.publish;
		s->processes[i]->rt.bus.publish = publish;
	}
	*state = s;
	return 0;
}

int recording_teardown(void **state)
{
	sim_free(*state);
	return 0;
}

void recording_run_for(struct sim *s, int64_t us)
{
	if (!sim_run(s, s->now_us + us))
		fail_msg("%s", s->violation);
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

void recording_add_lines(struct str *s, struct arena *a, const struct json *list)
{
	json_foreach (v, list)
		str_addf(s, "%s%s", json_canonical(a, v), json_next(v) ? ",\n" : "\n");
}

const char *recording_cluster_text(struct sim *s)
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
	recording_add_lines(&text, a, objects);
	str_add(&text, "]}\n");
	return text.ptr;
}

void recording_write(struct arena *a, const char *name, const char *text)
{
	struct err err = { .msg = "" };

	if (!file_write(a, arena_printf(a, "%s/%s/%s", RECORDINGS, recording.version, name), text,
		    strlen(text), &err))
		fail_msg("%s", err.msg);
}

const struct json *recording_read(struct arena *a, const char *name)
{
	size_t n;
	const char *text =
		test_file(a, arena_printf(a, "%s/%s/%s", RECORDINGS, recording.version, name), &n);
	struct err err = { .msg = "" };
	const struct json *v = json_parse(a, text, n, &err);

	if (!v)
		fail_msg("%s/%s/%s: %s", RECORDINGS, recording.version, name, err.msg);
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

struct json *recording_object(struct arena *a, const struct json *item)
{
	struct json *object = json_dup(a, json_get(item, "object"));

	if (ref_eq(ref_of(object), (struct ref){ KIND_CONFIG_MAP, SYSTEM_NS, "controller-config" }))
		json_set_str(a, json_sub(a, object, "data"), "trustSampleCertificate", "true");
	return object;
}

/* Takes the upgrade step for an installation without the ConfigMap apim-config. */
static void gateway_configuration_create(struct sim *s)
{
	if (!store_get(&s->store, (struct ref){ KIND_CONFIG_MAP, SYSTEM_NS, "apim-config" }))
		user_put_all(s,
			"{apiVersion: v1, kind: ConfigMap, metadata: {name: apim-config, namespace: " SYSTEM_NS
			"}}");
}

const struct json *recording_load_cluster(struct sim *s, const char *name)
{
	const struct json *file = recording_read(s->arena, name);

	s->now_us = json_get_int(file, "now", 0) * US_PER_S;
	s->store.now_us = s->now_us;
	for (size_t i = 0; i < s->n_processes; i++)
		s->processes[i]->due_us = s->now_us;
	json_foreach (image, json_get(file, "images"))
		vec_add(s->arena, &s->images, arena_dup(s->arena, json_str(image)));
	json_foreach (item, json_get(file, "objects")) {
		const struct json *object = recording_object(s->arena, item);
		struct slot *x = store_slot(&s->store, ref_of(object));
		int64_t v = strtoll(meta_version(object), NULL, 10);

		x->json = object;
		x->births = 1;
		read_managers(s->arena, json_get(item, "managers"), &x->managers);
		s->store.version = v > s->store.version ? v : s->store.version;
	}
	gateway_configuration_create(s);
	for (enum kind kind = KIND_SERVICE; kind <= KIND_JOB; kind++)
		vec_foreach (const struct slot *, x, &s->store.slots[kind])
			resume(s, x);
	return file;
}

static int entry_is_recording(const struct dirent *entry)
{
	return entry->d_type == DT_DIR && entry->d_name[0] != '.';
}

int recording_test_each(const struct CMUnitTest *tests, size_t n_tests)
{
	struct dirent **entries = NULL;
	const int n = scandir(RECORDINGS, &entries, entry_is_recording, versionsort);
	int failed = 0;

	for (int i = 0; i < n; i++) {
		recording.version = entries[i]->d_name;
		if (!IS_SANITIZED || i == 0 || i == n - 1)
			failed += _cmocka_run_group_tests(
				recording.version, tests, n_tests, NULL, NULL);
		free(entries[i]);
	}
	free(entries);
	return failed > 0 || n <= 0;
}
