/* Implements txn_run. A handler does no I/O, and only records what it wants to read and write. If
 * it lacked an object (t->incomplete) or one of its writes conflicts, the object is read and the
 * handler runs again from the start. */
#include "lib/base/err.h"
#include "lib/kube/ops.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

#define MANAGER "portal-svc"

enum {
	MAX_RUNS = 20, /* runs of one handler, including the repeats after reads and conflicts */
};

/* Stores an object in the transaction, and in the cache for later requests. */
static void remember_object(struct txn *t, struct ref ref, const struct json *object)
{
	struct txn_read *r = txn_read_entry(t, ref);

	r->object.json = object;
	r->done = true;
	portal_cache_object(t->portal, ref, object);
}

static bool read_all(struct txn *t, const struct kube_ops *kube, struct err *err)
{
	vec_foreach (struct txn_read *, r, &t->reads) {
		if (r->done)
			continue;
		if (!kube->get(kube->self, t->arena, &r->object, 1, err))
			return false;
		remember_object(t, r->object.ref, r->object.json);
	}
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

static bool write_one(
	struct txn *t, const struct txn_change *c, const struct kube_ops *kube, struct err *err)
{
	struct kube_apply apply = { .body = c->body, .manager = MANAGER, .force = true };

	if (c->type == CHANGE_DELETE) {
		if (!kube->remove(kube->self, t->arena, c->ref, c->uid, err))
			return false;
		remember_object(t, c->ref, NULL);
		return true;
	}
	if (!kube->apply(kube->self, t->arena, &apply, 1, err))
		return false;
	remember_object(t, c->ref, apply.live);
	return true;
}

static bool write_all(struct txn *t, const struct kube_ops *kube, struct err *err)
{
	vec_foreach (const struct txn_change *, c, &t->changes)
		if (!write_one(t, c, kube, err)) {
			/* The handler used a stale object, so read it again. */
			if (err->code == ERR_CONFLICT)
				txn_read_entry(t, c->ref)->done = false;
			return false;
		}
	return true;
}

static void reset_results(struct txn *t)
{
	t->response = (struct web_response){ .status = 500 };
	t->changes = (struct vec){ .n = 0 };
	t->events = t->notices = (struct vec){ .n = 0 };
	t->incomplete = false;
}

static void reply_with_error(struct txn *t, const struct err *err)
{
	const bool is_transient = err->code == ERR_TIMEOUT || err->code == ERR_UNAVAILABLE;

	t->events = t->notices = (struct vec){ .n = 0 };
	t->response = (struct web_response){ .status = 0 };
	if (err->code == ERR_CONFLICT)
		fault_reply(t, 409,
			"the object was changed by other requests at the same time: try again");
	else if (is_transient)
		fault_reply(t, 503, "the Kubernetes API server is unavailable: try again");
	else
		fault_reply(t, err->code == ERR_LIMIT ? 413 : 500, "cannot save the change: %s",
			err->msg);
	if (is_transient)
		web_reply_header(t->arena, &t->response, "Retry-After", "5");
}

void txn_run(struct txn *t, txn_fn *handler, const struct kube_ops *kube)
{
	struct err err = { .code = ERR_CONFLICT };

	for (int run = 0; run < MAX_RUNS; run++) {
		reset_results(t);
		handler(t);
		if (!t->incomplete) {
			if (write_all(t, kube, &err))
				return;
			if (err.code != ERR_CONFLICT)
				break;
		}
		if (!read_all(t, kube, &err))
			break;
		fetch_all(t);
		err.code = ERR_CONFLICT;
	}
	reply_with_error(t, &err);
}
