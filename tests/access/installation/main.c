/* Reads one command from each line of the standard input, and writes its result as one line. Both
 * are JSON. This file has the commands for the API server and the services. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "api-svc/reconcile.h"
#include "api-svc/stage/reports.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"
#include "portal/keys/keygen.h"
#include "portal/keys/signing.h"
#include "security-svc/observe.h"
#include "security-svc/security.h"
#include "tests/access/installation/installation.h"

/* Replaces api-svc's requests to shared pods. ../members.py stores their revisions in their status.
 */
static bool pods_observe(struct world *w, struct err *err UNUSED)
{
	const struct vec reports = reports_read(w);
	struct arena *a = w->arena;
	struct json *observed = json_object(a);

	vec_foreach (const struct report *, r, &reports)
		if (report_is_wanted(w, r))
			json_set(a, json_sub(a, observed, "reports"), r->name,
				json_format(a,
					"{'status':200,'body':{'revision':%s,'credentials':{},'files':{},'gateway':{}}}",
					json_str(json_path(r->pod, "status", "revisions",
						w->root_ref.name, NULL))));
	w->observed = observed;
	return true;
}

static const struct service api_svc = {
	.name = "api-svc", .needs = api_needs, .reconcile = api_reconcile, .observe = pods_observe
};
static const struct service security_svc = { .name = "security-svc",
	.needs = security_needs,
	.reconcile = security_reconcile,
	.observe = security_observe };

static struct signing_key provider_key;

void installation_fail(const char *what, const char *why)
{
	(void)fprintf(stderr, "installation: %s: %s\n", what, why);
	exit(EXIT_FAILURE);
}

static int64_t now_ms(void *self)
{
	return ((struct installation *)self)->memory.now_ms;
}

static int64_t monotonic_us(void *self)
{
	return now_ms(self) * 1000;
}

static uint64_t random_bits(void *self)
{
	return chance_next(&((struct installation *)self)->chance);
}

static void change_queue(void *arg, const struct change *c)
{
	struct installation *in = arg;

	vec_add(in->arena, &in->changes, memcpy(arena_alloc(in->arena, sizeof(*c)), c, sizeof(*c)));
}

static void installation_fini(struct installation *in)
{
	if (!in->arena)
		return;
	portal_fini(&in->portal);
	arena_free(in->arena);
}

static const struct json *command_set_time(
	struct installation *in, struct arena *a UNUSED, const struct json *args)
{
	in->memory.now_ms = 1000 * json_get_int(args, "now", 0);
	in->memory.store.now_us = 1000 * in->memory.now_ms;
	return NULL;
}

/* Creates or replaces an object. */
static void object_put(struct installation *in, const struct json *object)
{
	const struct kube_ops *kube = &in->memory.kube;
	struct json *copy = json_dup(in->arena, object);
	struct err err;

	if (store_get(&in->memory.store, ref_of(copy)))
		store_update(&in->memory.store, ref_of(copy), copy, "user");
	else if (!kube->create(kube->self, in->arena, copy, "user", NULL, &err))
		installation_fail("put", err.msg);
}

/* Begins a history with a cluster that has only the given objects. */
static const struct json *command_reset(
	struct installation *in, struct arena *a, const struct json *args)
{
	installation_fini(in);
	*in = (struct installation){ .arena = arena_new(),
		.clock = { in, now_ms, monotonic_us, random_bits } };
	memory_init(&in->memory, in->arena);
	command_set_time(in, a, args);
	json_foreach (object, json_get(args, "objects"))
		object_put(in, object);
	in->memory.store.on_change = change_queue;
	in->memory.store.arg = in;
	portal_start(in);
	return NULL;
}

static const struct json *command_put(
	struct installation *in, struct arena *a UNUSED, const struct json *args)
{
	object_put(in, json_get(args, "object"));
	return NULL;
}

static const struct json *command_put_status(
	struct installation *in, struct arena *a UNUSED, const struct json *args)
{
	const struct json *object = json_get(args, "object");

	store_set_status(&in->memory.store, ref_of(object), meta_uid(object),
		json_dup(in->arena, json_get(object, "status")), "controller");
	return NULL;
}

static struct ref ref_read(const struct json *args)
{
	return (struct ref){ kind_by_name(json_get_str(args, "kind")),
		json_get_str(args, "namespace"), json_get_str(args, "name") };
}

static const struct json *command_get(
	struct installation *in, struct arena *a UNUSED, const struct json *args)
{
	return store_get(&in->memory.store, ref_read(args));
}

static const struct json *command_delete(
	struct installation *in, struct arena *a UNUSED, const struct json *args)
{
	const struct ref ref = ref_read(args);

	memory_delete(&in->memory, ref.kind, ref.ns, ref.name);
	return NULL;
}

static const struct json *command_reconcile(
	struct installation *in, struct arena *a, const struct json *args)
{
	const struct msg event = { .ref = ref_read(args), .cause = "test" };
	struct runtime runtime = {
		.service = event.ref.kind == KIND_SECURITY ? &security_svc : &api_svc,
		.kube = in->memory.kube,
		.bus = memory_bus(&in->memory),
		.clock = in->clock,
		.system_ns = SYSTEM_NAMESPACE,
		.env = json_format(a, "{'TOOLKIT_IMAGE':'toolkit:1','RUNTIME_IMAGE':'gateway:1'}")
	};

	(void)runtime_reconcile(
		&runtime, a, &event, 1); /* the caller repeats it until the object is ready */
	return NULL;
}

/* Signs an ID token for the test's OpenID provider, because Python has no RSA of its own. */
static const struct json *command_sign(
	struct installation *in UNUSED, struct arena *a, const struct json *args)
{
	return json_format(a, "{'token':%s,'key':%j}",
		signing_token(a, &provider_key, json_get(args, "claims")), provider_key.jwk);
}

static command_fn *command_find(const char *name)
{
	static const struct {
		const char *name;
		command_fn *run;
	} commands[] = {
		{ "reset", command_reset },
		{ "set_time", command_set_time },
		{ "put", command_put },
		{ "put_status", command_put_status },
		{ "get", command_get },
		{ "delete", command_delete },
		{ "reconcile", command_reconcile },
		{ "sign", command_sign },
		{ "stop_portal", command_stop_portal },
		{ "restart_portal", command_restart_portal },
		{ "request", command_request },
		{ "start_gateway", command_start_gateway },
		{ "call", command_call },
	};

	for (size_t i = 0; i < ARRAY_LEN(commands); i++)
		if (str_eq(name, commands[i].name))
			return commands[i].run;
	installation_fail("unknown command", name ? name : "");
}

static void line_run(struct installation *in, const char *line)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err;
	const struct json *args = json_parse(a, line, strlen(line), &err);
	const struct json *result;

	if (!args)
		installation_fail("invalid command", err.msg);
	result = command_find(json_get_str(args, "command"))(in, a, args);
	portal_catch_up(in);
	(void)puts(result ? json_text(a, result) : "null");
	(void)fflush(stdout);
}

int main(void)
{
	static struct installation in;
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *pem = keygen_rsa(a, 0);
	char *line = NULL;
	size_t capacity = 0;

	log_open("installation", LOG_ERROR);
	if (!signing_key_read(a, pem, strlen(pem), &provider_key))
		installation_fail("the provider's key", "cannot be read");
	while (getline(&line, &capacity, stdin) > 0)
		line_run(&in, line);
	free(line);
	installation_fini(&in);
	return EXIT_SUCCESS;
}
