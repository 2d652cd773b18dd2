/* Implements txn_run. A handler does no I/O, and only records what it wants to read and write. If
 * it lacked an object (t->incomplete) or one of its writes conflicts, the object is read and the
 * handler runs again from the start. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/kube/ops.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/turns.h"
#include "portal/core/txn.h"

#define MANAGER "portal-svc"

enum {
	MAX_RUNS = 20, /* runs of one handler, including the repeats after reads and conflicts */
	/* The limit after a conflict. A writer can lose to each one in another replica's queue. */
	MAX_CONTENDED_RUNS = 200,
};

struct runner {
	struct txn *t;
	const struct kube_ops *kube;
	struct arena *arena; /* the memory of the latest run */
	struct turn turn;
	struct vec events; /* of the batches that are written */
};

static void arena_release(void *arena)
{
	arena_free(arena);
}

static void runner_release(void *arg)
{
	struct runner *r = arg;

	turn_end(&r->turn);
	arena_free(r->arena);
}

/* Stores a copy of an object for txn_get. The previous copy is freed with the latest run, whose
 * results may point into it. */
static void read_complete(struct runner *r, struct txn_read *read, const struct json *object)
{
	struct json *copy;

	arena_defer(r->arena, arena_release, read->arena);
	read->arena = arena_new();
	copy = object ? json_dup(read->arena, object) : NULL;
	if (copy)
		json_remove(json_sub(read->arena, copy, "metadata"), "managedFields");
	read->object.json = copy;
	read->done = true;
}

static const char *cached_version(const struct portal *p, struct arena *a, struct ref ref)
{
	const struct indexer *x = portal_indexer(p, ref.kind);

	return x ? meta_version(indexer_get(x, a, ref.ns, ref.name)) : NULL;
}

static bool read_one(struct runner *r, struct txn_read *read, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct portal *p = r->t->portal;
	struct object found = { .ref = read->object.ref };
	const char *version = cached_version(p, a, found.ref);

	if (!r->kube->get(r->kube->self, a, &found, 1, err))
		return false;
	read_complete(r, read, found.json);
	/* A late "not found" must not evict an object that was created in the meantime. */
	if (found.json || str_eq(version, cached_version(p, a, found.ref)))
		portal_cache_object(p, found.ref, found.json);
	return true;
}

static bool read_all(struct runner *r, struct err *err)
{
	vec_foreach (struct txn_read *, read, &r->t->reads)
		if (!read->done && !read_one(r, read, err))
			return false;
	return true;
}

/* Performs the HTTP requests and the read of usage totals that the handler has asked for. */
static void fetch_all(struct txn *t)
{
	vec_foreach (struct txn_fetch *, f, &t->fetches) {
		if (f->done)
			continue;
		t->fetch->fetch(t->fetch->self, t->arena, f);
		f->done = true;
	}
	if (t->totals.filter && !t->totals.done) {
		t->usage->read(t->usage->self, t->arena, &t->totals);
		t->totals.done = true;
	}
}

static bool write_one(struct runner *r, const struct txn_change *c, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct kube_ops *kube = r->kube;
	struct kube_apply apply = { .body = c->body, .manager = MANAGER, .force = true };

	if (c->type == CHANGE_DELETE ? !kube->remove(kube->self, a, c->ref, c->uid, err)
				     : !kube->apply(kube->self, a, &apply, 1, err))
		return false;
	read_complete(r, txn_read_entry(r->t, c->ref), apply.live);
	portal_cache_object(r->t->portal, c->ref, apply.live);
	return true;
}

/* Carries out the changes. Returns the first that could not be written, or NULL on success. */
static const struct txn_change *write_all(struct runner *r, struct err *err)
{
	/* A new writer must not overtake those that are waiting, or they might never succeed. */
	vec_foreach (const struct txn_change *, c, &r->t->changes)
		if (turn_is_needed(&r->turn, c->ref)) {
			err->code = ERR_CONFLICT;
			return c;
		}
	vec_foreach (const struct txn_change *, c, &r->t->changes)
		if (!write_one(r, c, err))
			return c;
	return NULL;
}

/* Waits for the object's other writers, and marks it as unread. The objects that were read after it
 * are read again too, because a handler may rely on the order of its reads. */
static bool conflict_resolve(struct runner *r, struct ref ref, struct err *err)
{
	const struct txn_read *stale = txn_read_entry(r->t, ref);
	bool is_stale = false;

	vec_foreach (struct txn_read *, read, &r->t->reads) {
		is_stale = is_stale || read == stale;
		if (is_stale)
			read->done = false;
	}
	return turn_wait(&r->turn, stale->object.ref, r->t->clock, err);
}

static void reset_results(struct txn *t)
{
	t->response = (struct web_response){ .status = 500 };
	t->changes = (struct vec){ .n = 0 };
	t->events = t->notices = (struct vec){ .n = 0 };
	t->json = NULL;
	t->incomplete = t->has_more = false;
	t->batch = (struct vec){ .n = 0 };
	t->blocked_apis = (struct map){ .n = 0 };
}

static void reply_with_error(struct txn *t, const struct err *err)
{
	const bool is_transient = err->code == ERR_TIMEOUT || err->code == ERR_UNAVAILABLE;

	t->events = t->notices = (struct vec){ .n = 0 };
	t->response = (struct web_response){ .status = 0 };
	t->cause = arena_dup(t->arena, err->msg);
	if (err->code == ERR_CONFLICT)
		fault_reply(t, 409,
			"the object was changed by other requests at the same time: try again");
	else if (is_transient)
		fault_reply(t, 503, "the portal cannot read or save data now%s: try again",
			fault_detail(t, ", because the Kubernetes API server is unavailable"));
	else
		fault_reply(t, err->code == ERR_LIMIT ? 413 : 500,
			"the portal cannot save the change%s", fault_detail(t, ": %s", err->msg));
	if (is_transient)
		web_reply_header(t->arena, &t->response, "Retry-After", "5");
}

/* Runs the handler in a new arena, and frees that of the previous run. Requests to other servers
 * and for totals are made only once and point into their run, so such a run is kept. */
static void handler_run(struct runner *r, txn_fn *handler)
{
	struct txn *t = r->t;

	if (t->fetches.n > 0 || t->totals.filter)
		arena_defer(t->lasting, arena_release, r->arena);
	else
		arena_free(r->arena);
	reset_results(t);
	t->arena = r->arena = arena_new();
	handler(t);
	t->arena = t->lasting;
}

static bool runs_repeat(struct runner *r, txn_fn *handler, struct err *err)
{
	for (int run = 0; run < (r->turn.is_queued ? MAX_CONTENDED_RUNS : MAX_RUNS); run++) {
		handler_run(r, handler);
		if (!r->t->incomplete) {
			const struct txn_change *failed = write_all(r, err);

			if (!failed)
				return true;
			if (err->code != ERR_CONFLICT || !conflict_resolve(r, failed->ref, err))
				return false;
		}
		if (!read_all(r, err))
			return false;
		fetch_all(r->t);
	}
	err->code = ERR_CONFLICT;
	return false;
}

/* Keeps the names and events of a written batch, and frees the objects that it has read. */
static void batch_finish(struct runner *r)
{
	struct txn *t = r->t;
	struct arena *a = t->lasting;

	vec_foreach (const char *, name, &t->batch)
		map_set(a, &t->finished, span_of(name), t);
	vec_foreach (const struct txn_event *, e, &t->events) {
		struct txn_event *copy = arena_alloc(a, sizeof(*copy));

		*copy = (struct txn_event){ arena_dup(a, e->what), arena_dup(a, e->subject),
			json_dup(a, e->data), arena_dup(a, e->api), e->is_only_logged };
		vec_add(a, &r->events, copy);
	}
	vec_foreach (struct txn_read *, read, &t->reads)
		read_complete(r, read, NULL);
	t->reads.n = 0;
	turn_end(&r->turn);
}

void txn_run(struct txn *t, txn_fn *handler, const struct kube_ops *kube)
{
	struct runner *r = arena_alloc(t->arena, sizeof(*r));
	struct err err = { .code = ERR_CONFLICT };
	bool ok;

	*r = (struct runner){ .t = t, .kube = kube, .turn.queue = &t->portal->turns };
	arena_defer(t->arena, runner_release, r);
	t->lasting = t->arena;
	while ((ok = runs_repeat(r, handler, &err)) && t->has_more)
		batch_finish(r);
	if (!ok)
		reply_with_error(t, &err);
	vec_foreach (struct txn_event *, e, &t->events)
		vec_add(t->lasting, &r->events, e);
	t->events = r->events;
	turn_end(&r->turn);
}
