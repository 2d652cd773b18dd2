/* The portal's handlers and its aggregation of usage, on a simulated clock. It reads commands like
 * tests/access/installation, but uses a real bus, and keeps only the latest text of each object. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/bus/bus.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "portal/core/txn.h"
#include "portal/identity/task.h"
#include "portal/keys/keygen.h"
#include "portal/keys/signing.h"
#include "portal/people/session.h"
#include "portal/server/totals.h"
#include "portal/token/revocation/denylist.h"
#include "portal/token/revocation/live.h"
#include "portal/token/task.h"
#include "tests/access/installation/installation.h"

enum {
	CONNECT_MS = 120 * 1000,
	PAUSE_NS = 1000 * 1000,
};

struct stored {
	char *text; /* NULL while the object does not exist */
	const char *uid;
};

static struct installation past;
static struct map stored_by_name;
static struct vec stored_in_order;
static struct signing_key provider_key;
static struct totals *totals;
static int64_t skipped_us;

void installation_fail(const char *what, const char *why)
{
	(void)fprintf(stderr, "past: %s: %s\n", what, why);
	exit(EXIT_FAILURE);
}

/* ---- the API server. There is one writer, so nothing conflicts. ---- */

static struct stored *stored_of(struct arena *a, struct ref ref)
{
	const struct span name = span_of(arena_printf(a, "%d/%s/%s", ref.kind, ref.ns, ref.name));
	struct stored *s = map_get(&stored_by_name, name);

	if (s)
		return s;
	s = arena_alloc(past.arena, sizeof(*s));
	s->uid = arena_printf(past.arena, "%zu", stored_in_order.n);
	map_set(past.arena, &stored_by_name, name, s);
	vec_add(past.arena, &stored_in_order, s);
	return s;
}

static const struct json *object_store(struct arena *a, const struct json *body)
{
	static size_t version = 1;
	struct json *object = json_dup(a, body);
	struct json *metadata = json_sub(a, object, "metadata");
	struct stored *s = stored_of(a, ref_of(object));

	json_set_str(a, metadata, "uid", s->uid);
	json_set_str(a, metadata, "resourceVersion", arena_printf(a, "%zu", ++version));
	free(s->text);
	s->text = strdup(json_text(a, object));
	return object;
}

static bool objects_get(
	void *self UNUSED, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	for (size_t i = 0; i < n; i++) {
		const char *text = stored_of(a, objects[i].ref)->text;

		objects[i].json = text ? json_parse(a, text, strlen(text), err) : NULL;
	}
	return true;
}

static bool objects_apply(void *self UNUSED, struct arena *a, struct kube_apply *applies, size_t n,
	struct err *err UNUSED)
{
	for (size_t i = 0; i < n; i++)
		applies[i].live = object_store(a, applies[i].body);
	return true;
}

static bool object_remove(void *self UNUSED, struct arena *a, struct ref ref,
	const char *uid UNUSED, struct err *err UNUSED)
{
	struct stored *s = stored_of(a, ref);

	free(s->text);
	s->text = NULL;
	return true;
}

/* ---- the clock ---- */

static int64_t now_ms(void *self UNUSED)
{
	return past.memory.now_ms;
}

static int64_t monotonic_us(void *self UNUSED)
{
	return skipped_us;
}

static uint64_t random_bits(void *self UNUSED)
{
	return chance_next(&past.chance);
}

/* ---- commands ---- */

static struct txn txn_of(struct arena *a)
{
	return (struct txn){ .arena = a,
		.portal = &past.portal,
		.clock = &past.clock,
		.now_s = installation_now_s(&past) };
}

/* Runs a background task until it no longer reports, with 202, that it has more to do. */
static void task_run(txn_fn *task)
{
	for (int status = 202; status == 202;) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct txn t = txn_of(a);

		txn_run(&t, task, &past.memory.kube);
		status = t.response.status;
		if (status >= 400)
			installation_fail("a task failed", t.response.body ? t.response.body : "");
	}
}

static void time_set(int64_t now_s)
{
	static txn_fn *const tasks[] = { token_maintain_keys, identity_maintain, denylist_sweep,
		live_measure };

	past.memory.now_ms = 1000 * now_s;
	for (size_t i = 0; i < ARRAY_LEN(tasks); i++)
		task_run(tasks[i]);
}

/* Runs one round of the aggregation, without the pause before it. */
static void usage_aggregate(void)
{
	skipped_us += INT64_C(60) * 1000 * 1000;
	for (bool may_begin = true; totals_turn(totals, may_begin); may_begin = false)
		(void)nanosleep(&(struct timespec){ .tv_nsec = PAUSE_NS }, NULL);
}

/* Returns the cookie of a person who has signed in before. Repeating the whole sign-in would take
 * half of the benchmark's time. */
static const struct json *session_renew(struct arena *a, const struct json *person)
{
	struct txn t = txn_of(a);

	if (!session_begin(&t, person))
		installation_fail("a session", "the portal has no keys");
	return json_string(a, web_get(&t.response.headers, "Set-Cookie"));
}

static const struct json *objects_list(struct arena *a)
{
	struct json *texts = json_array(a);

	vec_foreach (const struct stored *, s, &stored_in_order)
		if (s->text)
			json_add_str(a, texts, s->text);
	return texts;
}

static const struct json *command_run(struct arena *a, const struct json *args)
{
	const char *command = json_get_str(args, "command");
	const struct json *object = json_get(args, "object");

	if (str_eq(command, "request"))
		return command_request(&past, a, args);
	if (str_eq(command, "sign"))
		return json_format(a, "{'token':%s,'key':%j}",
			signing_token(a, &provider_key, json_get(args, "claims")),
			provider_key.jwk);
	if (str_eq(command, "renew_session"))
		return session_renew(a, json_get(args, "person"));
	if (str_eq(command, "list"))
		return objects_list(a);
	if (str_eq(command, "put"))
		portal_cache_object(&past.portal, ref_of(object), object_store(a, object));
	else if (str_eq(command, "set_time"))
		time_set(json_get_int(args, "now", 0));
	else if (str_eq(command, "aggregate"))
		usage_aggregate();
	else
		installation_fail("unknown command", command ? command : "");
	return NULL;
}

static void past_open(void)
{
	const struct bus_options options = { .url = getenv("NATS_URL"),
		.user = "portal-svc",
		.password = getenv("NATS_PASSWORD"),
		.name = "portal-svc" };
	struct err err;
	struct bus *bus = bus_new(&options, &err);
	const char *pem;

	if (!bus || !bus_wait_connected(bus, CONNECT_MS, &err))
		installation_fail("the bus", err.msg);
	past.arena = arena_new();
	past.clock = (struct clock_ops){ NULL, now_ms, monotonic_us, random_bits };
	past.memory.kube = (struct kube_ops){
		.get = objects_get, .apply = objects_apply, .remove = object_remove
	};
	portal_init(&past.portal, "wso2", SYSTEM_NAMESPACE, getenv("PORTAL_URL"));
	/* No event has a quota to mail. */
	totals = totals_new(bus, &past.portal, past.memory.kube, NULL, past.clock);
	pem = keygen_rsa(past.arena, 0);
	if (!signing_key_read(past.arena, pem, strlen(pem), &provider_key))
		installation_fail("the provider's key", "cannot be read");
}

int main(void)
{
	size_t capacity = 0;
	char *line = NULL;

	log_open("past", LOG_ERROR);
	past_open();
	while (getline(&line, &capacity, stdin) > 0) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct err ignored; /* command_run then finds no command */
		const struct json *result =
			command_run(a, json_parse(a, line, strlen(line), &ignored));

		(void)puts(result ? json_text(a, result) : "null");
		(void)fflush(stdout);
	}
	free(line);
	return EXIT_SUCCESS;
}
