/* Does for the portal's handlers what portal/server does: watches, tasks and requests. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/route.h"
#include "portal/identity/task.h"
#include "portal/people/people.h"
#include "portal/rest/application/deletion.h"
#include "portal/server/routes.h"
#include "portal/server/tasks.h"
#include "portal/token/revocation/lost_scopes.h"
#include "portal/token/spared.h"
#include "portal/token/task.h"
#include "tests/access/installation/installation.h"

enum {
	MAX_TASK_RUNS = 100,
};

static struct txn txn_begin(struct installation *in, struct arena *a)
{
	return (struct txn){ .arena = a,
		.portal = &in->portal,
		.router = &portal_router,
		.clock = &in->clock,
		.now_s = installation_now_s(in) };
}

/* Runs a background task until it no longer reports, with 202, that it has more to do. */
static void task_run(struct installation *in, txn_fn *task)
{
	for (int run = 0; run < MAX_TASK_RUNS; run++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct txn t = txn_begin(in, a);

		txn_run(&t, task, &in->memory.kube);
		if (t.response.status >= 400)
			installation_fail("a task of the portal failed",
				t.response.body ? t.response.body : "");
		if (t.response.status != 202)
			return;
	}
	installation_fail("a task of the portal", "it never finishes");
}

/* Hides the twins of ../members.py, whose titles would otherwise make every import ambiguous. */
static void object_deliver(struct installation *in, struct ref ref, const struct json *object)
{
	if (ref.kind != KIND_PORTAL_API || !strstr(ref.name, "-twin"))
		portal_cache_object(&in->portal, ref, object);
}

void portal_start(struct installation *in)
{
	static txn_fn *const tasks[] = { task_ensure_certificates, token_maintain_keys,
		task_announce, people_ensure_local_user, identity_maintain, spared_keys_maintain,
		lost_scopes_revoke };

	portal_init(&in->portal, "wso2", SYSTEM_NAMESPACE, "https://portal.example");
	for (int kind = 0; kind < KIND_COUNT; kind++)
		vec_foreach (const struct slot *, slot, &in->memory.store.slots[kind])
			if (slot->json)
				object_deliver(in, slot->ref, slot->json);
	for (size_t i = 0; i < ARRAY_LEN(tasks); i++)
		task_run(in, tasks[i]);
}

void portal_catch_up(struct installation *in)
{
	if (in->is_portal_down)
		in->changes.n = 0;
	vec_foreach (const struct change *, c, &in->changes) {
		object_deliver(in, c->ref, c->after);
		/* The task also meets an edit of several documents that has only partly arrived. */
		if (c->ref.kind == KIND_PORTAL_API)
			task_run(in, identity_maintain);
		if (c->ref.kind == KIND_PORTAL_API || c->ref.kind == KIND_API)
			task_run(in, spared_keys_maintain);
		if (c->ref.kind == KIND_PORTAL_APPLICATION && !c->after)
			task_run(in, deletions_finish);
	}
	if (in->changes.n > 0)
		task_run(in, lost_scopes_revoke);
	in->changes.n = 0;
}

const struct json *command_stop_portal(
	struct installation *in, struct arena *a UNUSED, const struct json *args UNUSED)
{
	in->is_portal_down = true;
	return NULL;
}

const struct json *command_restart_portal(
	struct installation *in, struct arena *a UNUSED, const struct json *args UNUSED)
{
	in->is_portal_down = false;
	portal_fini(&in->portal);
	portal_start(in);
	return NULL;
}

static void page_fetch(void *self, struct arena *a, struct txn_fetch *f)
{
	const struct json *page = json_get(*(const struct json **)self, f->url);

	f->status = page ? 200 : 404;
	f->body = page ? json_text(a, page) : "";
	f->body_n = strlen(f->body);
}

struct web_response portal_send(struct installation *in, struct arena *a,
	const struct web_request *request, const struct json *pages)
{
	const struct fetch_ops fetch = { &pages, page_fetch };
	struct txn t = txn_begin(in, a);

	t.request = request;
	t.fetch = &fetch;
	txn_run(&t, router_handle, &in->memory.kube);
	return t.response;
}

static struct vec pairs_read(struct arena *a, const struct json *object)
{
	struct vec pairs = { .n = 0 };

	json_foreach (member, object)
		web_add(a, &pairs, json_key(member), json_str(member));
	return pairs;
}

/* Returns [status, headers, body]. */
const struct json *command_request(
	struct installation *in, struct arena *a, const struct json *args)
{
	const char *body = json_get_str(args, "body");
	const struct web_request request = { .method = json_get_str(args, "method"),
		.path = json_get_str(args, "path"),
		.headers = pairs_read(a, json_get(args, "headers")),
		.query = pairs_read(a, json_get(args, "query")),
		.form = pairs_read(a, json_get(args, "form")),
		.body = body,
		.body_n = strlen(body),
		.peer = "127.0.0.1" };
	const struct web_response response = portal_send(in, a, &request, json_get(args, "pages"));
	struct json *headers = json_array(a);

	vec_foreach (const struct web_pair *, header, &response.headers)
		json_add(headers, json_format(a, "[%s,%s]", header->name, header->value));
	return json_format(
		a, "[%d,%j,%s]", response.status, headers, response.body ? response.body : "");
}
