#include "portal/identity/returning.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/identity.h"
#include "portal/core/override.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/identity/review.h"
#include "portal/people/people.h"
#include "portal/people/person.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/subscribers.h"

enum {
	MAX_APPLICATIONS = 16, /* in one transaction */
};

/* The states other than CREATED are left out. Callers keep a deprecated API, and the gateway itself
 * refuses them while the API is blocked or retired. */
static bool owner_may_see(struct txn *t, const struct application *app, const struct entry *e)
{
	struct caller owner = review_owner(t, app);
	struct entry published = *e;

	if (e->state != STATE_CREATED)
		published.state = STATE_PUBLISHED;
	person_recall_roles(t, &owner);
	return people_may_see(&owner, &published);
}

/* Returns whether the former API required approval for the subscription. A publisher's override
 * outlasts the API, so it applies to the former terms as well. */
static bool approval_was_required(
	struct txn *t, const struct subscription *s, const struct entry *e)
{
	const struct json *terms = e->former_terms;
	const struct entry former = { .declared = terms };

	return json_is_true(override_result(t->arena, &former, e->overrides, "approval")) ||
	       json_has_str(json_get(terms, "plans"), s->policy);
}

/* Returns why the subscription to a running document must wait for a publisher, or NULL. */
static const char *hold_reason(struct txn *t, const struct application *app,
	const struct subscription *s, const struct entry *e)
{
	const bool requires_approval =
		(e->approval && !e->has_default_approval) ||
		json_get_bool(plans_find(e->plans, s->policy), "approval", false);

	if (!subscription_is_active(s, KEY_SANDBOX))
		return NULL;
	if (!owner_may_see(t, app, e))
		return "The API was deleted, and the new one is not known to be offered to this owner.";
	if (requires_approval && !approval_was_required(t, s, e))
		return "The API was deleted, and the new one requires approval.";
	return NULL;
}

/* Keys that also cover other APIs are spared, because one team's API must not end those. */
static bool subscription_review(struct txn *t, struct application *app, struct subscription *s)
{
	const char *reason = hold_reason(t, app, s, catalog_by_id(t->portal->catalog, s->api));

	if (!reason)
		return true;
	if (!subscription_revoke_sparing(t, app, s))
		return false;
	review_hold(t, app, s, reason);
	return true;
}

struct search {
	struct txn *t;
	const struct entry *entry;
	struct vec applications; /* const char * */
};

static void application_collect(void *arg, const struct application *app)
{
	struct search *search = arg;
	struct arena *a = search->t->arena;

	if (search->applications.n < MAX_APPLICATIONS &&
		hold_reason(search->t, app, application_subscription_to(app, search->entry),
			search->entry))
		vec_add(a, &search->applications, arena_dup(a, app->id));
}

bool returning_review(struct txn *t, const struct api_identity *api)
{
	vec_foreach (struct entry *, e, &api->running) {
		struct search search = { .t = t, .entry = e };
		struct vec entries = { 0 };

		if (!e->former_terms)
			continue;
		applications_each_subscribed(
			t->portal->applications, NULL, e, application_collect, &search);
		if (search.applications.n == 0)
			continue;
		vec_add(t->arena, &entries, e);
		return subscriptions_change(
			       t, &search.applications, &entries, subscription_review) ||
		       t->incomplete || t->response.status >= 400;
	}
	return t->incomplete;
}
