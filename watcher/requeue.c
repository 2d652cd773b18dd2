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
};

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
	int64_t at_s = 0;

	(void)clock_parse(at, &at_s);
	if (interval_s < 1 || interval_s > MAX_INTERVAL_S)
		interval_s = MAX_INTERVAL_S;
	if (at_s != r->requeue.at_s || interval_s != r->requeue.interval_s ||
		stall != r->requeue.stall)
		r->requeue = (struct requeue){ at_s, interval_s, at_s, 0, stall };
	if (at_s > 0) {
		const int64_t next_s = ix->clock->now_ms(ix->clock->self) / 1000 + 1;

		ix->requeue_s = next_s < ix->requeue_s ? next_s : ix->requeue_s;
	}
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

	return (double)(now_s - q->due_s + 1) / (double)q->interval_s / (attempts * attempts);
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

/* Requests a reconcile for the REQUEUES_PER_S most urgent objects that are due. This scans all
 * objects, so it runs at most once a second, and not before ix->requeue_s. */
void requeue_tick(struct index *ix)
{
	const int64_t now_s = ix->clock->now_ms(ix->clock->self) / 1000;
	struct root *urgent[REQUEUES_PER_S] = { NULL };
	int64_t next_s = INT64_MAX;

	if (now_s < ix->requeue_s)
		return;
	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		for (struct node *n = ix->nodes[kind]; n; n = n->hh.next) {
			struct root *r = n->root;

			if (!r || r->gone || r->deleting || r->requeue.at_s <= 0)
				continue;
			if (r->requeue.due_s < next_s)
				next_s = r->requeue.due_s;
			if (r->requeue.due_s <= now_s)
				keep_most_urgent(urgent, r, now_s);
		}
	ix->requeue_s = next_s > now_s ? next_s : now_s + 1;
	for (size_t i = 0; i < REQUEUES_PER_S && urgent[i]; i++) {
		urgent[i]->requeue.due_s = now_s + requeue_delay_s(&urgent[i]->requeue);
		urgent[i]->requeue.repeats++;
		urgent[i]->forced = true;
		compare_root(ix, urgent[i]);
	}
}
