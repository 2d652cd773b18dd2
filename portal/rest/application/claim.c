#include "portal/rest/application/claim.h"

#include <string.h>
#include <sys/param.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

enum {
	LONGEST_MONTH_S = 31 * 86400,
	MIN_HOLD_S = 60, /* long enough for every replica to see the new subscription */
	MS_PER_S = 1000,
};

struct claim {
	struct txn *t;
	const struct application *app;
	const struct entry *api;
	const char *plan;
	const char *holder; /* the name of another application that has the plan, or NULL */
};

/* Sets c->holder if the other application has the plan or has requested it. */
static void holder_find(void *arg, const struct application *other)
{
	struct claim *c = arg;
	const struct subscription *s = application_subscription_to(other, c->api);

	if (s && !str_eq(other->id, c->app->id) && !str_eq(s->status, "REJECTED") &&
		(str_eq(s->policy, c->plan) || str_eq(s->requested_policy, c->plan)))
		c->holder = arena_dup(c->t->arena, other->name);
}

/* Returns the ConfigMap that records which of the owner's applications last claimed the plan. */
static struct ref claim_ref(const struct claim *c)
{
	struct arena *a = c->t->arena;
	const char *key =
		json_text(a, json_format(a, "[%s,%s,%s]", c->app->owner, c->api->id, c->plan));

	return (struct ref){ KIND_CONFIG_MAP, c->t->portal->ns,
		arena_printf(a, "portal-plan-%.32s", sha256_hex(a, key, strlen(key))) };
}

static void claim_write(const struct claim *c, const struct json *live)
{
	struct txn *t = c->t;

	txn_put_config_map(t, live, claim_ref(c).name,
		json_format(t->arena, "{'owner':%s,'api':%s,'plan':%s,'application':%s,'since':%s}",
			c->app->owner, c->api->id, c->plan, c->app->id,
			clock_rfc3339(t->arena, t->now_s * MS_PER_S)));
}

bool plan_claim(struct txn *t, const struct application *app, const struct entry *api,
	const struct json *plan)
{
	struct claim c = { t, app, api, json_get_str(plan, "name"), NULL };
	const struct json *limit = json_get(plan, "limit");
	const int64_t period_s = MAX(json_get_int(limit, "seconds", 0),
		json_get_int(limit, "months", 0) * LONGEST_MONTH_S);
	const int64_t hold_s = MAX(MIN_HOLD_S, period_s);
	const struct json *live;
	int64_t since_s;

	if (!json_get_bool(plan, "onePerOwner", false))
		return true;
	applications_each_subscribed(t->portal->applications, app->owner, api, holder_find, &c);
	if (c.holder) {
		fault_reply(t, 409,
			"the plan %s allows one subscription for each owner, and application \"%s\" has it: use that application, or choose another plan",
			plans_title(api, c.plan), c.holder);
		return false;
	}
	if (!txn_get(t, claim_ref(&c), &live))
		return false;
	if (str_eq(json_get_str(json_get(live, "data"), "application"), app->id))
		return true;
	if (clock_parse(json_get_str(json_get(live, "data"), "since"), &since_s) &&
		t->now_s < since_s + hold_s) {
		fault_reply(t, 409,
			"the plan %s allows one subscription for each owner, and another application had it in this period: wait until %s, or choose another plan",
			plans_title(api, c.plan),
			clock_rfc3339(t->arena, (since_s + hold_s) * MS_PER_S));
		return false;
	}
	claim_write(&c, live);
	return true;
}
