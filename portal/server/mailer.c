#include "portal/server/mailer.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/fiber.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/mail/compose.h"
#include "portal/mail/message.h"
#include "portal/mail/notice.h"
#include "portal/server/outbox.h"

enum {
	MAX_NOTICES = 1000, /* further notices are dropped until the next run */
	EVERY_S = 60,	    /* the longest pause between runs */
	EXPIRY_EVERY_S = 3600,
	RETRY_S = 5,
	MS_PER_S = 1000,
};

/* One transaction that turns the queued notices into mails. */
struct run {
	struct txn txn; /* must be first, because run_handle casts it to the run */
	const struct json *notices;
	struct mailing mailing;
};

struct mailer {
	struct portal *portal;
	struct kube_ops kube;
	struct clock_ops clock;
	struct outbox *outbox;
	struct fiber *fiber;
	struct run run;	     /* its arena is NULL between runs */
	struct arena *arena; /* holds the notices */
	struct json *notices;
	uint64_t api_changes; /* indexer_changes of the PortalAPIs at the last run */
	int64_t earliest_s;   /* the next run starts between earliest_s and latest_s */
	int64_t latest_s;
	int64_t expiry_s; /* when to check all keys for expiry next */
};

struct mailer *mailer_new(
	struct portal *portal, struct kube_ops kube, struct clock_ops clock, struct outbox *outbox)
{
	struct mailer *m = malloc(sizeof(*m));
	struct arena *a = arena_new();

	if (!m)
		abort();
	*m = (struct mailer){ .portal = portal,
		.kube = kube,
		.clock = clock,
		.outbox = outbox,
		.fiber = fiber_new(),
		.arena = a,
		.notices = json_array(a) };
	return m;
}

void mailer_free(struct mailer *m)
{
	if (!m)
		return;
	if (m->run.txn.arena)
		fiber_drop(m->fiber);
	fiber_free(m->fiber);
	arena_free(m->run.txn.arena);
	arena_free(m->arena);
	free(m);
}

void mailer_add(struct mailer *m, const struct json *notice)
{
	if (json_len(m->notices) < MAX_NOTICES)
		json_add(m->notices, json_dup(m->arena, notice));
}

static void run_handle(struct txn *t)
{
	struct run *r = (struct run *)t;

	mail_compose(t, r->notices, &r->mailing);
}

static void run_in_fiber(void *arg)
{
	struct mailer *m = arg;

	txn_run(&m->run.txn, run_handle, &m->kube);
}

/* Moves the queued notices and their arena into a new run, and starts an empty queue. */
static void run_prepare(struct mailer *m, int64_t now_s)
{
	if (now_s >= m->expiry_s) {
		json_add(m->notices, json_format(m->arena, "{'kind':%s}", NOTICE_EXPIRY));
		m->expiry_s = now_s + EXPIRY_EVERY_S;
	}
	m->run = (struct run){ .notices = m->notices,
		.txn = { .arena = m->arena,
			.portal = m->portal,
			.now_s = now_s,
			.clock = &m->clock } };
	m->arena = arena_new();
	m->notices = json_array(m->arena);
	m->api_changes = indexer_changes(m->portal->portal_apis);
}

/* Passes the run's mails to the outbox and schedules the next run. If the transaction failed, its
 * notices are queued again. */
static void run_end(struct mailer *m, int64_t now_s)
{
	struct txn *t = &m->run.txn;
	const struct mailing *result = &m->run.mailing;

	m->earliest_s = now_s + RETRY_S;
	m->latest_s = now_s + EVERY_S;
	if (t->response.status >= 400) {
		log_error("background task failed, will retry", kv_str("what", "mail"),
			kv_str("err", t->response.body));
		json_foreach (notice, m->run.notices)
			mailer_add(m, notice);
	} else if (result->settings.error) {
		log_error("ConfigMap " MAIL_SETTINGS " is invalid",
			kv_str("err", result->settings.error));
	} else if (result->settings.server) { /* mail is configured */
		if (result->lacks_publishers)
			log_error("request not mailed",
				kv_str("err",
					"no publisher has signed in with a verified address: set requestsTo"));
		vec_foreach (const struct mail *, mail, &result->mails)
			outbox_add(m->outbox, mail->to, message_text(t, mail), now_s);
		outbox_send(m->outbox, &result->settings, now_s);
		m->earliest_s = now_s + 1;
	}
	arena_free(t->arena);
	t->arena = NULL;
}

bool mailer_turn(struct mailer *m, bool may_begin)
{
	const int64_t now_s = m->clock.now_ms(m->clock.self) / MS_PER_S;
	const bool has_work = outbox_turn(m->outbox, now_s) || json_len(m->notices) > 0 ||
			      m->api_changes != indexer_changes(m->portal->portal_apis) ||
			      now_s >= m->latest_s;
	bool is_waiting;

	/* Continue the run in progress, or start a new one if it is due. */
	if (m->run.txn.arena) {
		is_waiting = fiber_resume(m->fiber);
	} else if (may_begin && has_work && now_s >= m->earliest_s) {
		run_prepare(m, now_s);
		is_waiting = fiber_start(m->fiber, run_in_fiber, m);
	} else {
		return false;
	}
	if (!is_waiting)
		run_end(m, now_s);
	return is_waiting;
}
