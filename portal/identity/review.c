#include "portal/identity/review.h"

#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/owner.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/mail/notice.h"
#include "portal/people/people.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/subscribers.h"
#include "portal/token/claims.h"

enum {
	MAX_APPLICATIONS = 16, /* in one transaction */
};

struct caller review_owner(struct txn *t, const struct application *app)
{
	struct arena *a = t->arena;
	struct caller owner = { .user = app->owner, .role = ROLE_SUBSCRIBER };

	if (owner_group(app->owner))
		vec_add(a, &owner.groups, arena_dup(a, owner_group(app->owner)));
	for (enum key_type type = 0; type < KEY_TYPES; type++) {
		const struct vec groups = claims_owner_groups(t, app, type);

		vec_foreach (char *, group, &groups)
			vec_add(a, &owner.groups, group);
	}
	return owner;
}

static void application_count(void *arg, const struct application *app UNUSED)
{
	++*(size_t *)arg;
}

/* Returns why the API would not have accepted the subscription, or NULL if it would have. */
static const char *refusal_find(struct txn *t, const struct application *app,
	const struct subscription *s, const struct entry *e)
{
	/* Imports have no plans for customers, so the owner is a subscriber. */
	const struct caller owner = review_owner(t, app);
	const struct json *plan = plans_find(plans_offered(t->arena, e, &owner), s->policy);
	size_t n_subscriptions = 0;

	if (!people_may_see(&owner, e))
		return "is not known to be offered to this owner";
	if (suspension_of(t, app->owner))
		return "accepts no suspended owner";
	if (!plan)
		return "does not offer this plan";
	if ((json_get_bool(plan, "approval", true) ||
		    (!subscription_has_block(s) && owner_is_blocked(t, app->owner, e))) &&
		!(s->decision.is_approved && str_eq(s->decision.policy, s->policy)))
		return "requires approval";
	if (json_get_bool(plan, "onePerOwner", false))
		applications_each_subscribed(t->portal->applications, app->owner, e,
			application_count, &n_subscriptions);
	return n_subscriptions > 1 ? "allows this plan only once for each owner" : NULL;
}

void review_hold(
	struct txn *t, const struct application *app, struct subscription *s, const char *reason)
{
	/* Owners can remove a subscription that is on hold, which would lift a partial block. */
	if (subscription_is_active(s, KEY_PRODUCTION)) {
		s->status = "ON_HOLD";
		s->requested_policy = NULL;
		subscription_request(s, reason, t->now_s);
		notice_hold(t, app, s);
	} else {
		s->status = "BLOCKED";
	}
	subscription_queue_event(t, app, s, "subscription.changed");
}

static bool subscription_review(struct txn *t, struct application *app, struct subscription *s)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, s->api);
	const struct subscription *direct = application_subscription(app, e->usage_id);
	const char *refusal;

	if (!s->is_provisional)
		return true;
	/* The application's subscription to the API itself decides, even if it is blocked. */
	if (direct && direct != s)
		return subscription_merge(t, app, s, direct);
	s->is_provisional = false;
	refusal = subscription_is_active(s, KEY_SANDBOX) ? refusal_find(t, app, s, e) : NULL;
	if (!refusal)
		return true;
	if (!subscription_revoke(t, app, s))
		return false;
	review_hold(t, app, s,
		arena_printf(t->arena, "The import has joined a running API, which %s.", refusal));
	return true;
}

struct search {
	struct arena *arena;
	struct map joined;	 /* the running entries with a record, by each of their ids */
	struct vec applications; /* const char * */
};

static void application_collect(void *arg, const struct application *app)
{
	struct search *search = arg;

	if (search->applications.n == MAX_APPLICATIONS)
		return;
	vec_foreach (const struct subscription *, s, &app->subscriptions)
		if (s->is_provisional && map_get(&search->joined, span_of(s->api))) {
			vec_add(search->arena, &search->applications,
				arena_dup(search->arena, app->id));
			return;
		}
}

bool review_advance(struct txn *t)
{
	struct search search = { .arena = t->arena };
	struct vec entries = { 0 };

	vec_foreach (struct entry *, e, catalog_entries(t->portal->catalog))
		if (e->api.name && e->record) {
			map_set(t->arena, &search.joined, span_of(e->record->id), e);
			map_set(t->arena, &search.joined, span_of(e->usage_id), e);
			vec_add(t->arena, &entries, e);
		}
	if (entries.n > 0)
		applications_each(t->portal->applications, NULL, "\"provisional\":true",
			application_collect, &search);
	if (search.applications.n == 0)
		return false;
	return subscriptions_change(t, &search.applications, &entries, subscription_review) ||
	       t->incomplete;
}
