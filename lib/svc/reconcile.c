#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/ops.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/failure.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/denied.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

enum {
	/* A failure is shown in the status after so many attempts, or after one that took so long.
	 */
	LASTING_ATTEMPTS = 4,
	LASTING_US = 10 * 1000 * 1000,
};

/* `apply Service "a/b": 403 from the API server: …` */
static const char *refusal_message(struct arena *a, const struct err *refusal, enum kind kind)
{
	return arena_printf(a, "cannot %.*s: %s", (int)strcspn(refusal->msg, ":"), refusal->msg,
		failure_of_refusal(a, refusal->msg, kind));
}

static const char *refusal_reason(const struct err *refusal)
{
	if (failure_is_webhooks(refusal->msg))
		return REASON_WEBHOOK_UNAVAILABLE;
	if (refusal->code == ERR_DENIED)
		return "Forbidden";
	return refusal->code == ERR_INVALID ? "Rejected" : NULL;
}

/* All that follows the writes of children. */
static bool report(struct runtime *rt, struct plan *p, const struct json *children, struct err *err)
{
	if (!runtime_publish(rt, p, err) || !runtime_status(rt, p, children, err))
		return false;
	runtime_events(rt, p);
	return true;
}

/* The refused plan's status would claim its writes, so the service reconciles again without any. */
static bool report_refusal(struct runtime *rt, const struct world *w, const struct err *why,
	bool name_is_taken, struct err *err)
{
	const enum patience patience = why->code == ERR_INVALID ? PATIENCE_NONE : PATIENCE_LATE;
	struct plan *p = plan_new_refused(w->arena, w,
		check_failed(w->arena, COND_PROGRAMMED, refusal_reason(why),
			name_is_taken ? PATIENCE_PRUNE : patience, "%s",
			name_is_taken ? why->msg
				      : refusal_message(w->arena, why, w->root_ref.kind)));

	return rt->service->reconcile(w, p, err) &&
	       report(rt, p, json_path(w->root, "status", "children", NULL), err);
}

/* Users learn it from the object's own status, or as the service decides. True: the next attempt is
 * arranged. */
static bool show_refusal(
	struct runtime *rt, const struct plan *refused, const struct err *why, bool name_is_taken)
{
	const struct world *w = refused->world;
	struct plan *own = plan_new(w->arena, w);
	struct err err = { .code = ERR_NONE };
	struct applied applied;
	bool shown;

	if (!w->root)
		return false;
	if (rt->service->show_refusal) {
		rt->service->show_refusal(w, why, own);
		shown = runtime_apply(rt, own, &applied, &err) &&
			report(rt, own, applied.children, &err);
	} else if (!plan_has_status(refused)) {
		plan_event(own, "Warning", refusal_reason(why), "%s", why->msg);
		runtime_events(rt, own);
		return false;
	} else {
		shown = report_refusal(rt, w, why, name_is_taken, &err);
	}
	if (!shown && err.code != ERR_ENDING)
		log_error("cannot report a refused write in the status", kv_str("err", err.msg));
	return shown;
}

struct result {
	int64_t requeue_ms;
	bool is_stored; /* a status has the time of the next reconcile, so the message is done */
};

static bool run_steps(struct runtime *rt, struct world *w, const struct msg *msg,
	struct result *ret, struct err *err)
{
	struct plan *p = plan_new(w->arena, w);
	struct applied applied;

	if (!runtime_gather(rt, msg, w, err)) {
		if (!rt->service->show_refusal)
			ret->is_stored = denied_show(rt, w, err);
		else if (denied_by_role(err) && !denied_is_recent(err, w->attempt))
			ret->is_stored = show_refusal(rt, p, err, false);
		return err_wrap(err, "gather");
	}
	if (rt->service->observe && !rt->service->observe(w, err))
		return err_wrap(err, "observe");
	if (!rt->service->reconcile(w, p, err))
		return err_wrap(err, "reconcile");
	if (!runtime_apply(rt, p, &applied, err)) {
		if (denied_after_deletion(w, err))
			err->code = ERR_ENDING;
		if (refusal_reason(err))
			ret->is_stored = show_refusal(rt, p, err, applied.name_is_taken);
		return false;
	}
	if (!report(rt, p, applied.children, err))
		return false;
	*ret = (struct result){ p->requeue_ms, plan_has_status(p) };
	return true;
}

static struct outcome not_done(
	struct runtime *rt, const struct msg *msg, const struct err *err, unsigned int attempt)
{
	struct outcome o = runtime_retry(rt, err, attempt);

	if (!o.again) {
		rt->counts.succeeded++;
		log_info("reconcile skipped", kv_str("cause", msg->cause), kv_str("why", err->msg));
		return o;
	}
	if (denied_is_recent(err, attempt)) {
		log_info("waiting for a RoleBinding", kv_str("cause", msg->cause),
			kv_int("attempt", attempt));
		return o;
	}
	rt->counts.failed++;
	log_error("reconcile failed", kv_str("cause", msg->cause), kv_str("err", err->msg),
		kv_str("code", err_code_name(err->code)), kv_int("attempt", attempt),
		kv_int("again_ms", o.delay_ms));
	return o;
}

/* Conflicts are the normal case among replicas, and missing rights have their own message. */
static bool failure_lasts(const struct world *w, const struct err *err, int64_t took_us)
{
	const struct json *shown = status_condition(w->root, COND_RECONCILING);

	if (err->code == ERR_CONFLICT || err->code == ERR_DENIED || err->code == ERR_ENDING)
		return false;
	/* After these errors, the next attempt is minutes away. */
	if (err->code == ERR_INVALID || err->code == ERR_LIMIT || err->code == ERR_BUG)
		return true;
	/* A requeue restarts the count of attempts, so the stored reason counts, too. */
	return w->attempt >= LASTING_ATTEMPTS || took_us >= LASTING_US ||
	       str_eq(json_get_str(shown, "reason"), REASON_RETRYING);
}

static void success_log(
	const struct world *w, const struct msg *msg, int64_t took_us, int64_t requeue_ms)
{
	if (w->is_key_check)
		log_info("issuer keys checked", kv_int("us", took_us),
			kv_int("again_ms", requeue_ms));
	else
		log_info("reconciled", kv_str("cause", msg->cause),
			kv_int("moved", (int64_t)msg->moved.n), kv_int("us", took_us),
			kv_int("again_ms", requeue_ms), kv_str("event", msg_type_name(msg->type)),
			str_empty(msg->image) ? KV_END : kv_str("image", msg->image));
}

static struct outcome reconcile_once(struct runtime *rt, struct arena *a, const struct msg *msg,
	unsigned int attempt, bool *ret_may_be_gone)
{
	struct world w = { .arena = a,
		.memo = rt->memo,
		.published_s = rt->in_hand ? rt->in_hand->stored_s : 0,
		.attempt = attempt,
		.is_key_check = msg->is_key_check && attempt == 1 };
	struct err err = { .code = ERR_NONE };
	int64_t start = rt->clock.monotonic_us(rt->clock.self);
	struct result result = { 0 };
	struct outcome o = { false, 0 };

	w.traceparent = str_empty(msg->traceparent) ? runtime_trace(rt, a) : msg->traceparent;
	rt->kept_alive_us = start;
	log_context(ref_text(a, msg->ref), w.traceparent);
	if (run_steps(rt, &w, msg, &result, &err)) {
		rt->counts.succeeded++;
		o = (struct outcome){ result.requeue_ms > 0, result.requeue_ms };
		success_log(
			&w, msg, rt->clock.monotonic_us(rt->clock.self) - start, result.requeue_ms);
	} else {
		o = not_done(rt, msg, &err, attempt);
		*ret_may_be_gone = w.root && err.code == ERR_ENDING;
		if (!result.is_stored && !rt->service->show_refusal &&
			failure_lasts(&w, &err, rt->clock.monotonic_us(rt->clock.self) - start))
			runtime_status_retrying(rt, &w, &err);
	}
	log_context(NULL, NULL);
	return result.is_stored ? (struct outcome){ false, 0 } : o;
}

struct outcome runtime_reconcile(
	struct runtime *rt, struct arena *a, const struct msg *msg, unsigned int attempt)
{
	bool may_be_gone = false;
	const struct outcome o = reconcile_once(rt, a, msg, attempt, &may_be_gone);

	/* Another replica may have reconciled the deletion before this one wrote objects without an
	 * owner, such as claims. A second pass removes them. A redelivery cannot do that, because
	 * the deletion's change event has replaced this message. */
	return may_be_gone ? reconcile_once(rt, a, msg, attempt + 1, &may_be_gone) : o;
}
