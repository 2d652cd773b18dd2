#include "portal/server/outbox.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/queue.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/http/smtp.h"
#include "lib/svc/log.h"
#include "portal/mail/settings.h"

enum {
	TIMEOUT_MS = 10 * 60 * 1000, /* RFC 5321, 4.5.3.2.6: giving up earlier duplicates mail */
	/* How long a shutdown waits for the mail that is being sent. This time plus the time to
	 * drain requests fits into the pod's grace period. */
	SHUTDOWN_WAIT_MS = 10000,
	SHUTDOWN_POLL_MS = 10,
	MAX_PAUSE_S = 300,
};

struct waiting {
	STAILQ_ENTRY(waiting) next;
	char *to;
	char *message;
	int64_t since_s;
};

STAILQ_HEAD(waiting_list, waiting);

/* The mails that one thread sends. Only that thread may access the batch until is_done is set. */
struct batch {
	struct arena *arena; /* NULL if no thread is running */
	struct smtp_options server;
	const char *from;
	struct waiting_list mails; /* when the thread ends, only mails to retry are left */
	uint64_t sent;
	uint64_t refused;
	struct err refusal; /* the last permanent error */
	struct err failure; /* the last temporary error */
};

struct outbox {
	struct waiting_list mails;
	struct outbox_counts counts;
	int64_t pause_s; /* the current backoff, or 0 if the last batch had no failure */
	int64_t due_s;	 /* when the backoff ends */
	pthread_t thread;
	struct batch batch;
	atomic_bool is_done;	 /* set by the sending thread when it ends */
	atomic_bool is_stopping; /* set by the main thread at shutdown */
};

static void waiting_free(struct waiting *w)
{
	free(w->to);
	free(w->message);
	free(w);
}

static struct waiting *waiting_take(struct waiting_list *list)
{
	struct waiting *w = STAILQ_FIRST(list);

	if (w)
		STAILQ_REMOVE_HEAD(list, next);
	return w;
}

/* ---- the thread ---- */

/* Sends the batch until the server is unavailable or the portal stops. A permanent error drops a
 * mail, and a temporary error keeps it for a retry. */
static void batch_send(struct outbox *o)
{
	struct batch *b = &o->batch;
	AUTO(smtp_auto) struct smtp *smtp = smtp_new(&b->server);
	struct waiting_list later = STAILQ_HEAD_INITIALIZER(later);
	struct waiting *w;
	struct err err;

	while (b->failure.code != ERR_UNAVAILABLE && !o->is_stopping &&
		(w = waiting_take(&b->mails))) {
		if (smtp_send(smtp, b->from, w->to, w->message, &err)) {
			b->sent++;
			waiting_free(w);
		} else if (err.code == ERR_INVALID) {
			b->refused++;
			b->refusal = err;
			waiting_free(w);
		} else {
			b->failure = err;
			STAILQ_INSERT_TAIL(&later, w, next);
		}
	}
	STAILQ_CONCAT(&b->mails, &later);
}

static void *thread_run(void *arg)
{
	struct outbox *o = arg;

	batch_send(o);
	o->is_done = true;
	return NULL;
}

/* ---- the main thread ---- */

/* Returns whether a sending thread has been started and not yet joined. */
static bool has_thread(const struct outbox *o)
{
	return o->batch.arena != NULL;
}

struct outbox *outbox_new(void)
{
	struct outbox *o = calloc(1, sizeof(*o));

	if (!o)
		abort();
	STAILQ_INIT(&o->mails);
	return o;
}

/* Joins the thread, counts its results, and puts its unsent mails at the front of the queue. */
static void batch_end(struct outbox *o, int64_t now_s)
{
	struct batch *b = &o->batch;

	pthread_join(o->thread, NULL);
	o->counts.waiting -= b->sent + b->refused;
	o->counts.sent += b->sent;
	o->counts.dropped += b->refused;
	if (b->refused > 0)
		log_error("mail refused", kv_int("mails", (int64_t)b->refused),
			kv_str("err", b->refusal.msg));
	if (b->failure.code != ERR_NONE)
		log_error("mail not sent, will retry", kv_str("server", b->server.url),
			kv_str("err", b->failure.msg));
	/* Back off exponentially after failures: 1, 3, 7 seconds, and so on. */
	o->pause_s = b->failure.code == ERR_NONE ? 0 : MIN(2 * o->pause_s + 1, MAX_PAUSE_S);
	o->due_s = now_s + o->pause_s;
	/* Append the queue to the unsent mails, and move the result back into the queue. */
	STAILQ_CONCAT(&b->mails, &o->mails);
	STAILQ_CONCAT(&o->mails, &b->mails);
	arena_free(b->arena);
	b->arena = NULL;
}

void outbox_free(struct outbox *o)
{
	struct waiting *w;

	if (!o)
		return;
	o->is_stopping = true;
	for (int ms = 0; ms < SHUTDOWN_WAIT_MS && has_thread(o) && !o->is_done;
		ms += SHUTDOWN_POLL_MS)
		(void)usleep(SHUTDOWN_POLL_MS * 1000);
	(void)outbox_turn(o, 0); /* joins the thread if it has ended */
	if (o->counts.waiting > 0)
		log_error("mail lost at shutdown", kv_int("mails", (int64_t)o->counts.waiting));
	if (has_thread(o))
		return; /* the thread still uses the outbox, so it cannot be freed */
	while ((w = waiting_take(&o->mails)))
		waiting_free(w);
	free(o);
}

void outbox_add(struct outbox *o, const char *to, const char *message, int64_t now_s)
{
	struct waiting *w;

	if (o->counts.waiting >= OUTBOX_MAX) {
		o->counts.dropped++;
		return;
	}
	w = malloc(sizeof(*w));
	if (!w)
		abort();
	*w = (struct waiting){ .to = strdup(to), .message = strdup(message), .since_s = now_s };
	if (!w->to || !w->message)
		abort();
	STAILQ_INSERT_TAIL(&o->mails, w, next);
	o->counts.waiting++;
}

bool outbox_turn(struct outbox *o, int64_t now_s)
{
	if (has_thread(o) && o->is_done)
		batch_end(o, now_s);
	return !has_thread(o) && !STAILQ_EMPTY(&o->mails) && now_s >= o->due_s;
}

/* Moves the queued mails into the batch, and drops those from before since_s. */
static void batch_fill(struct outbox *o, int64_t since_s)
{
	struct waiting *w;

	STAILQ_INIT(&o->batch.mails);
	while ((w = waiting_take(&o->mails))) {
		if (w->since_s >= since_s) {
			STAILQ_INSERT_TAIL(&o->batch.mails, w, next);
			continue;
		}
		o->counts.waiting--;
		o->counts.dropped++;
		waiting_free(w);
	}
}

void outbox_send(struct outbox *o, const struct mail_settings *settings, int64_t now_s)
{
	struct arena *a;

	if (!outbox_turn(o, now_s))
		return;
	a = arena_new();
	o->batch = (struct batch){ .arena = a,
		.from = arena_dup(a, settings->from),
		.server = { .url = arena_dup(a, settings->server),
			.without_tls = settings->without_tls,
			.ca = arena_dup(a, settings->ca),
			.user = arena_dup(a, settings->user),
			.password = arena_dup(a, settings->password),
			.timeout_ms = TIMEOUT_MS } };
	batch_fill(o, now_s - OUTBOX_KEEP_S);
	o->is_done = false;
	if (pthread_create(&o->thread, NULL, thread_run, o) != 0)
		abort(); /* out of memory */
}

const struct outbox_counts *outbox_counts(const struct outbox *o)
{
	return &o->counts;
}
