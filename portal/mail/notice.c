#include "portal/mail/notice.h"

#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/txn.h"
#include "portal/mail/recipients.h"

/* Queues a notice for the recipients of a subscription's mail, and returns it. */
static struct json *subscriber_notice_add(struct txn *t, const char *kind,
	const struct application *app, const struct subscription *s)
{
	const struct vec users = recipients_of(t, app, s);
	struct json *notice =
		json_format(t->arena, "{'kind':%s,'users':%j,'api':%s,'application':%s,'name':%s}",
			kind, json_of_texts(t->arena, &users), s->api, app->id, app->name);

	vec_add(t->arena, &t->notices, notice);
	return notice;
}

void notice_request(struct txn *t, const struct application *app, const struct subscription *s)
{
	vec_add(t->arena, &t->notices,
		json_format(t->arena,
			"{'kind':%s,'user':%s,'api':%s,'name':%s,'owner':%s,'plan':%s,'reason':%s}",
			NOTICE_REQUEST, t->caller.user, s->api, app->name, app->owner,
			s->requested_policy ? s->requested_policy : s->policy, s->reason));
}

void notice_decision(struct txn *t, const struct application *app, const struct subscription *s)
{
	struct json *notice = subscriber_notice_add(t, NOTICE_DECISION, app, s);

	json_set_str(t->arena, notice, "plan", s->decision.policy);
	json_set_str(t->arena, notice, "reason", s->decision.reason);
	json_set_bool(t->arena, notice, "approved", s->decision.is_approved);
}

void notice_hold(struct txn *t, const struct application *app, const struct subscription *s)
{
	json_set_str(t->arena, subscriber_notice_add(t, NOTICE_HOLD, app, s), "reason", s->reason);
}

void notice_block(struct txn *t, const struct application *app, const struct subscription *s)
{
	json_set_str(t->arena, subscriber_notice_add(t, NOTICE_BLOCK, app, s), "status", s->status);
}
