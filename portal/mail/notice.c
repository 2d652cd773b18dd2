#include "portal/mail/notice.h"

#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/owner.h"
#include "portal/core/txn.h"

const char *notice_recipient(const struct application *app, const struct subscription *s)
{
	return owner_group(app->owner) ? s->user : app->owner;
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
	vec_add(t->arena, &t->notices,
		json_format(t->arena,
			"{'kind':%s,'user':%s,'api':%s,'application':%s,'name':%s,'plan':%s,'reason':%s,'approved':%b}",
			NOTICE_DECISION, notice_recipient(app, s), s->api, app->id, app->name,
			s->decision.policy, s->decision.reason, s->decision.is_approved));
}

void notice_hold(struct txn *t, const struct application *app, const struct subscription *s)
{
	vec_add(t->arena, &t->notices,
		json_format(t->arena,
			"{'kind':%s,'user':%s,'api':%s,'application':%s,'name':%s,'reason':%s}",
			NOTICE_HOLD, notice_recipient(app, s), s->api, app->id, app->name,
			s->reason));
}
