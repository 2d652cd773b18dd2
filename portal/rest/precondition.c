#include "portal/rest/precondition.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/owner.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/rest/application/blocked_owners.h"

static const char *etag_of(struct arena *a, const struct json *facts)
{
	const char *text = json_text(a, facts);

	return arena_printf(a, "\"%.32s\"", sha256_hex(a, text, strlen(text)));
}

static const char *subscription_summary(struct txn *t, const struct subscription *s)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, s->api);
	struct arena *a = t->arena;

	if (subscription_has_block(s))
		return "it is now blocked";
	if (str_eq(s->status, "REJECTED"))
		return "it was declined";
	if (str_eq(s->status, "ON_HOLD"))
		return "it now waits for approval";
	if (s->requested_policy)
		return arena_printf(
			a, "it now waits for the plan %s", plans_title(e, s->requested_policy));
	return arena_printf(a, "it is now active with the plan %s", plans_title(e, s->policy));
}

struct tagged_state state_of_subscription(struct txn *t, const struct application *app,
	const struct subscription *s, bool is_publisher)
{
	struct arena *a = t->arena;
	const bool is_blocked = is_publisher && owner_is_blocked_elsewhere(t, app->owner, s);
	const bool is_suspended = is_publisher && suspension_of(t, app->owner);
	const struct json *facts = json_format(a, "[%s,%s,%s,%s,%s,%s,%b,%b,%b]", s->id, app->owner,
		s->status, s->policy, s->requested_policy, s->reason, s->keeps_credentials,
		is_blocked, is_suspended);

	return (struct tagged_state){ etag_of(a, facts),
		arena_printf(a, "the subscription of \"%s\"", app->name),
		arena_printf(a, "%s%s%s", subscription_summary(t, s),
			is_blocked ? ", and its owner is blocked" : "",
			is_suspended ? ", and its owner is suspended" : "") };
}

struct tagged_state state_of_application(struct txn *t, const struct application *app)
{
	struct arena *a = t->arena;
	const bool is_suspended = suspension_of(t, app->owner);
	struct json *facts = json_format(
		a, "[%s,%s,%s,%s,%b]", app->id, app->name, app->owner, app->contact, is_suspended);

	vec_foreach (const struct subscription *, s, &app->subscriptions)
		json_add_str(a, facts, s->id);
	return (struct tagged_state){ etag_of(a, facts), "the application",
		arena_printf(a,
			"it is now named \"%s\", belongs to %s%s, and has %zu subscription%s and %s%s",
			app->name, owner_text(a, app->owner), is_suspended ? " (suspended)" : "",
			app->subscriptions.n, app->subscriptions.n == 1 ? "" : "s",
			app->contact ? "the contact " : "no contact",
			app->contact ? app->contact : "") };
}

static const char *audience_text(struct arena *a, const struct json *audience)
{
	const char *visibility = json_get_str(audience, "visibility");

	if (str_eq(visibility, "roles"))
		return arena_printf(
			a, "the groups %.300s", json_text(a, json_get(audience, "roles")));
	return str_eq(visibility, "public") ? "everybody" : "people who have signed in";
}

struct tagged_state state_of_api(struct txn *t, const struct entry *e, const struct json *settings)
{
	struct arena *a = t->arena;
	const char *state = lifecycle_name(e->state);
	const struct json *audience = json_get(settings, "audience");
	const bool needs_approval = json_get_bool(settings, "approval", false);
	const struct json *facts = json_format(a, "[%s,%s,%j,%b,%s,%s]", state,
		json_get_str(audience, "visibility"), json_get(audience, "roles"), needs_approval,
		json_get_str(settings, "sunset"), json_get_str(settings, "successor"));

	return (struct tagged_state){ etag_of(a, facts),
		arena_printf(a, "the API %s %s", e->title, e->version),
		arena_printf(a, "it is now %s and visible to %s, and subscriptions need %s",
			str_lower(a, state), audience_text(a, audience),
			needs_approval ? "approval" : "no approval") };
}

struct tagged_state state_of_suspension(
	struct txn *t, const char *owner, const struct json *suspension)
{
	struct arena *a = t->arena;
	const char *user = json_get_str(suspension, "user");
	const struct json *facts = json_format(a, "[%s,%s,%s,%s]", owner, user,
		json_get_str(suspension, "reason"), json_get_str(suspension, "since"));

	return (struct tagged_state){ etag_of(a, facts),
		arena_printf(a, "the suspension of %s", owner_text(a, owner)),
		user ? arena_printf(a,
			       "%s has suspended this owner, and the reason remains \"%.400s\"",
			       user, json_get_str(suspension, "reason"))
		     : "it has ended" };
}

bool precondition_check(struct txn *t, struct tagged_state present)
{
	const char *tags = web_header(t->request, "If-Match");

	if (str_empty(tags) || str_eq(tags, "*") || strstr(tags, present.etag))
		return true;
	fault_reply(
		t, 412, "%s has changed since you loaded it: %s", present.subject, present.summary);
	return false;
}
