#include "watcher/requeue.h"

#include <sys/param.h>

#include "lib/api/object.h"
#include "lib/base/clock.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "watcher/compare.h"
#include "watcher/graph.h"

enum {
	/* An object with status.requeue is reconciled at least this often, in case a message is
	 * lost. */
	MAX_INTERVAL_S = 3600,
	MAX_BACKOFF_S = 60,
	STEP_MS = 200, /* the resolution of the timer */
	/* A service asks for the shortest interval, one second, while it expects a result at any
	 * moment, such as the pods' confirmation of an edit. For this long, such a requeue is
	 * repeated at each step. */
	EAGER_MS = 5000,
};

static int64_t next_step_ms(int64_t now_ms)
{
	return (now_ms / STEP_MS + 1) * STEP_MS;
}

/* Returns a fingerprint of a Stalled object's generation, inputs and reason, or 0 for any other
 * object. Messages and children are left out, because a failed retry may change them. */
static uint64_t stall_fingerprint(struct arena *a, const struct json *object)
{
	const struct json *stalled = status_condition(object, COND_STALLED);

	if (!stalled)
		return 0;
	return graph_fingerprint(
		json_text(a, json_format(a, "[%l,%s,%j]", meta_generation(object),
				     json_get_str(stalled, "reason"),
				     json_path(object, "status", "dependencies", NULL))));
}

/* Copies status.requeue to r. A changed time, interval or stall restarts the count of repeats. */
void requeue_read(struct index *ix, struct root *r, const struct json *object)
{
	const struct json *stored = json_path(object, "status", "requeue", NULL);
	const char *at = json_get_str(stored, "at");
	const uint64_t stall = stall_fingerprint(ix->scratch, object);
	int64_t interval_s = json_get_int(stored, "intervalSeconds", 0);
	const int64_t now_ms = ix->clock->now_ms(ix->clock->self);
	int64_t at_s = 0;

	(void)clock_parse(at, &at_s);
	if (interval_s < 1 || interval_s > MAX_INTERVAL_S)
		interval_s = MAX_INTERVAL_S;
	if (at_s != r->requeue.at_s || interval_s != r->requeue.interval_s ||
		stall != r->requeue.stall) {
		const bool is_eager = interval_s == 1 && stall == 0;

		r->requeue = (struct requeue){ .at_s = at_s,
			.interval_s = interval_s,
			.due_ms = is_eager ? next_step_ms(now_ms) : at_s * 1000,
			.eager_until_ms = is_eager ? now_ms + EAGER_MS : 0,
			.stall = stall };
	}
	if (at_s > 0)
		ix->requeues.due_ms =
			MIN(ix->requeues.due_ms, MAX(r->requeue.due_ms, next_step_ms(now_ms)));
}

/* Returns the time until the next repeat, with exponential backoff for a Stalled object. */
static int64_t requeue_delay_s(const struct requeue *q)
{
	int64_t delay_s = q->interval_s;

	for (int64_t i = 0; q->stall != 0 && i < q->repeats && delay_s < MAX_BACKOFF_S; i++)
		delay_s = MIN(2 * delay_s, MAX_BACKOFF_S);
	return delay_s;
}

/* Returns a priority that grows while an object is overdue and falls with each repeat, so that a
 * new failure goes before one that has lasted for hours. */
static double root_urgency(const struct root *r, int64_t now_s)
{
	const struct requeue *q = &r->requeue;
	const double attempts = (double)(q->repeats + 1);
	const int64_t overdue_s = now_s - q->due_ms / 1000;

	return (double)(overdue_s + 1) / (double)q->interval_s / (attempts * attempts);
}

/* Inserts r into a top-N list that is sorted by urgency. Unused slots are NULL. */
static void keep_most_urgent(struct root *urgent[REQUEUES_PER_S], struct root *r, int64_t now_s)
{
	for (size_t i = 0; r && i < REQUEUES_PER_S; i++) {
		struct root *other = urgent[i];

		if (other && root_urgency(other, now_s) >= root_urgency(r, now_s))
			continue;
		urgent[i] = r;
		r = other;
	}
}

static void requeue_request(struct index *ix, struct root *r, int64_t now_ms)
{
	struct requeue *q = &r->requeue;

	q->due_ms = now_ms < q->eager_until_ms ? next_step_ms(now_ms)
					       : (now_ms / 1000 + requeue_delay_s(q)) * 1000;
	q->repeats++;
	r->forced = true;
	ix->requeues.n_requested++;
	compare_root(ix, r);
}

/* Requests a reconcile for the most urgent objects that are due, at most REQUEUES_PER_S in one
 * second. This scans all objects, so it runs at most once in each step. */
static void requeues_scan(struct index *ix, int64_t now_ms)
{
	struct root *urgent[REQUEUES_PER_S] = { NULL };
	int64_t next_ms = INT64_MAX;

	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		for (struct node *n = ix->nodes[kind]; n; n = n->hh.next) {
			struct root *r = n->root;

			if (!r || r->gone || r->deleting || r->requeue.at_s <= 0)
				continue;
			next_ms = MIN(next_ms, r->requeue.due_ms);
			if (r->requeue.due_ms <= now_ms)
				keep_most_urgent(urgent, r, now_ms / 1000);
		}
	if (ix->requeues.second != now_ms / 1000)
		ix->requeues.n_requested = 0;
	ix->requeues.second = now_ms / 1000;
	for (size_t i = 0; ix->requeues.n_requested < REQUEUES_PER_S && urgent[i]; i++)
		requeue_request(ix, urgent[i], now_ms);
	ix->requeues.due_ms = ix->requeues.n_requested < REQUEUES_PER_S
				      ? MAX(next_ms, next_step_ms(now_ms))
				      : (ix->requeues.second + 1) * 1000;
}

int requeue_tick(struct index *ix, int max_ms)
{
	const int64_t now_ms = ix->clock->now_ms(ix->clock->self);

	if (now_ms >= ix->requeues.due_ms)
		requeues_scan(ix, now_ms);
	return (int)MIN(ix->requeues.due_ms - now_ms, max_ms);
}
