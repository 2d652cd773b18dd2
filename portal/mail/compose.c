/* Each *_compose function handles one kind of mail. Addresses come from "bindings", the stored
 * records of the users who have signed in. The "ledger" remembers what has been sent: a
 * ledger_take_* function records a mail, and returns false if that mail must not be sent
 * (again). */
#include "portal/mail/compose.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/email.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/mail/ledger.h"
#include "portal/mail/message.h"
#include "portal/mail/notice.h"
#include "portal/mail/recipients.h"
#include "portal/people/binding.h"
#include "portal/people/provider.h"

enum {
	HOUR_S = 3600,
	DAY_S = 24 * HOUR_S,
	EXPIRY_DAYS = 7,
};

struct composer {
	struct txn *t;
	struct provider provider;
	struct ledger ledger;
	struct mailing *mailing;
	/* const char *: the ids of the APIs whose publishers have been told of a hold */
	struct vec held_apis;
};

/* ---- recipients ---- */

static void address_add(struct arena *a, struct vec *addresses, const char *address)
{
	vec_foreach (const char *, known, addresses)
		if (str_eq(known, address))
			return;
	if (address)
		vec_add(a, addresses, arena_dup(a, address));
}

static const char *binding_address(const struct composer *c, const struct binding *b)
{
	return str_eq(b->issuer, c->provider.issuer) && email_is_valid(b->email) ? b->email : NULL;
}

/* Returns the user's verified address, or NULL. The cache is enough, because bindings are
 * watched. */
static const char *user_address(const struct composer *c, const char *user)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct binding b = binding_watched(c->t, scratch, user ? user : "");

	return arena_dup(c->t->arena, binding_address(c, &b));
}

static void user_addresses_add(const struct composer *c, struct vec *addresses, struct vec users)
{
	vec_foreach (const char *, user, &users)
		address_add(c->t->arena, addresses, user_address(c, user));
}

static bool person_gets_requests(
	const struct composer *c, const struct binding *b, const struct entry *e)
{
	struct arena *a = c->t->arena;
	struct caller person = { .user = b->user };

	vec_add(a, &person.groups, arena_dup(a, b->publisher_group));
	person.groups = binding_groups(a, b, person.groups);
	person.namespaces = provider_namespaces(a, &c->provider, &person.groups);
	if (c->mailing->settings.requests_to.n == 0)
		person.role = provider_role(&c->provider, &person.groups);
	return caller_publishes(&person, e->gateway) && !suspension_of(c->t, b->user);
}

/* Returns the recipients of approval requests: the verified addresses of the API's publishers who
 * have signed in. The setting requestsTo replaces the global ones. */
static struct vec publisher_addresses(const struct composer *c, const struct entry *e)
{
	const struct vec *configured = &c->mailing->settings.requests_to;
	const struct vec bindings = bindings_of_publishers(c->t);
	struct vec addresses = { .n = 0 };

	vec_foreach (const char *, address, configured)
		address_add(c->t->arena, &addresses, address);
	vec_foreach (const struct binding *, b, &bindings)
		if (person_gets_requests(c, b, e))
			address_add(c->t->arena, &addresses, binding_address(c, b));
	return addresses;
}

struct subscribers {
	const struct composer *composer;
	const struct entry *api; /* NULL selects all APIs */
	struct vec addresses;
};

static void subscriber_add(void *arg, const struct application *app)
{
	struct subscribers *all = arg;

	vec_foreach (const struct subscription *, s, &app->subscriptions)
		if ((!all->api || entry_has_id(all->api, s->api)) && !str_eq(s->status, "REJECTED"))
			user_addresses_add(all->composer, &all->addresses,
				recipients_of(all->composer->t, app, s));
}

/* ---- texts ---- */

static void mails_add(
	const struct composer *c, const struct vec *to, const char *subject, const char *body)
{
	vec_foreach (const char *, address, to) {
		struct mail *m = arena_alloc(c->t->arena, sizeof(*m));

		*m = (struct mail){ c->mailing->settings.from, address, subject, body };
		vec_add(c->t->arena, &c->mailing->mails, m);
	}
}

static void users_mail_add(
	const struct composer *c, struct vec users, const char *subject, const char *body)
{
	struct vec to = { .n = 0 };

	user_addresses_add(c, &to, users);
	mails_add(c, &to, subject, body);
}

static const char *application_text(const struct composer *c, const char *name, const char *id)
{
	return arena_printf(c->t->arena, "Application: %s\n%s/devportal/applications/%s\n",
		message_inline(c->t->arena, name), c->t->portal->url, id);
}

static const char *api_name(struct arena *a, const struct entry *e)
{
	return message_inline(a, arena_printf(a, "%s %s", e->title, e->version));
}

static const char *plan_title(struct arena *a, const struct entry *e, const struct json *notice)
{
	return message_inline(a, plans_title(e, json_get_str(notice, "plan")));
}

static const char *reason_text(struct arena *a, const char *heading, const struct json *notice)
{
	const char *reason = json_get_str(notice, "reason");

	return reason ? arena_printf(a, "\n%s\n%s", heading, message_quote(a, reason)) : "";
}

static void request_compose(struct composer *c, const struct entry *e, const struct json *notice)
{
	struct arena *a = c->t->arena;
	const char *user = json_get_str(notice, "user");
	const char *address = user_address(c, user);
	const char *plan = plan_title(a, e, notice);
	struct vec to;

	if (!ledger_take_request(&c->ledger, user))
		return;
	to = publisher_addresses(c, e);
	c->mailing->lacks_publishers = to.n == 0;
	mails_add(c, &to, arena_printf(a, "%s: request for the plan %s", api_name(a, e), plan),
		arena_printf(a,
			"A request for the plan %s of %s waits for approval.\n\n"
			"Approve or decline it: %s/devportal/publisher\n\n"
			"User: %s (%s)\nApplication: %s\nOwner: %s\n%s",
			plan, api_name(a, e), c->t->portal->url, message_inline(a, user),
			address ? address : "no verified address",
			message_inline(a, json_get_str(notice, "name")),
			message_inline(a, owner_text(a, json_get_str(notice, "owner"))),
			reason_text(a, "The user wrote:", notice)));
}

static void decision_compose(struct composer *c, const struct entry *e, const struct json *notice)
{
	struct arena *a = c->t->arena;
	const bool is_approved = json_get_bool(notice, "approved", false);
	const char *verb = is_approved ? "approved" : "declined";
	const char *plan = plan_title(a, e, notice);

	users_mail_add(c, json_texts(a, json_get(notice, "users")),
		arena_printf(a, "%s: the plan %s was %s", api_name(a, e), plan, verb),
		arena_printf(a, "Your request for the plan %s of %s was %s.\n\n%s%s", plan,
			api_name(a, e), verb,
			application_text(c, json_get_str(notice, "name"),
				json_get_str(notice, "application")),
			reason_text(a, "The publisher wrote:", notice)));
}

/* Mails the subscriber, and once in a run also the publishers, because a hold usually affects many
 * subscriptions. */
static void hold_compose(struct composer *c, const struct entry *e, const struct json *notice)
{
	struct arena *a = c->t->arena;
	struct vec publishers;

	users_mail_add(c, json_texts(a, json_get(notice, "users")),
		arena_printf(a, "%s: your subscription waits for approval", api_name(a, e)),
		arena_printf(a,
			"Your keys and tokens do not work at %s until a publisher approves your subscription.\n%s\n\n%s",
			api_name(a, e), json_get_str(notice, "reason"),
			application_text(c, json_get_str(notice, "name"),
				json_get_str(notice, "application"))));
	if (vec_has_str(&c->held_apis, e->id))
		return;
	vec_add(a, &c->held_apis, arena_dup(a, e->id));
	publishers = publisher_addresses(c, e);
	mails_add(c, &publishers,
		arena_printf(a, "%s: subscriptions wait for approval", api_name(a, e)),
		arena_printf(a,
			"The portal has put subscriptions to %s on hold, and their calls are refused.\n\n"
			"Approve or decline them: %s/devportal/publisher\n",
			api_name(a, e), c->t->portal->url));
}

static void block_compose(
	const struct composer *c, const struct entry *e, const struct json *notice)
{
	struct arena *a = c->t->arena;
	const char *status = json_get_str(notice, "status");
	const char *verb = "blocked";
	const char *effect = "The API refuses your keys and tokens until a publisher unblocks it.";

	if (str_eq(status, "PROD_ONLY_BLOCKED")) {
		verb = "blocked for production";
		effect = "The API refuses your production keys until a publisher unblocks it.";
	} else if (str_eq(status, "UNBLOCKED")) {
		verb = "unblocked";
		effect = "If the block has revoked one of your API keys, add a new key.";
	}
	users_mail_add(c, json_texts(a, json_get(notice, "users")),
		arena_printf(a, "%s: your subscription is %s", api_name(a, e), verb),
		arena_printf(a, "Your subscription to %s is %s.\n%s\n\n%s", api_name(a, e), verb,
			effect,
			application_text(c, json_get_str(notice, "name"),
				json_get_str(notice, "application"))));
}

/* Mails an owner, or the members who subscribed a team's applications, that the account was
 * suspended or resumed. Only the notice of a suspension has a reason. */
static void suspension_compose(const struct composer *c, const struct json *notice)
{
	const bool is_resumed = !json_get_str(notice, "reason");
	const char *owner = json_get_str(notice, "owner");
	struct subscribers all = { .composer = c };

	address_add(c->t->arena, &all.addresses, user_address(c, owner));
	applications_each(c->t->portal->applications, owner, "", subscriber_add, &all);
	mails_add(c, &all.addresses,
		is_resumed ? "Your API access is resumed" : "Your API access is suspended",
		arena_printf(c->t->arena,
			"The keys and tokens of %s %s.\n\n%s/devportal/applications\n%s",
			message_inline(c->t->arena, owner_text(c->t->arena, owner)),
			is_resumed ? "work again"
				   : "are refused until a publisher resumes the account",
			c->t->portal->url,
			reason_text(c->t->arena, "The publisher wrote:", notice)));
}

/* Warns a subscriber that a quota of a day or longer is nearly or fully used. Each of the two
 * warnings is sent once in a period, and for a plan that counts across APIs once for all of them.
 */
static void quota_compose(struct composer *c, const struct entry *e, const struct json *notice)
{
	struct txn *t = c->t;
	struct arena *a = t->arena;
	const long long percent = json_get_int(notice, "percent", 0);
	const long long count = json_get_int(json_get(notice, "quota"), "limit", 0);
	const bool is_cost = json_is_true(json_get(notice, "isCost"));
	/* Round to the nearest hour. Such quotas reset at a full hour, but the time that gateways
	 * report can be a few seconds off. */
	const int64_t end_s = (json_get_int(json_get(notice, "quota"), "resets", 0) + HOUR_S / 2) /
			      HOUR_S * HOUR_S;
	const struct subscription *s;
	const struct json *limit;
	struct application app;
	const char *id, *subject;
	bool is_shared, is_due;

	application_decode(a,
		indexer_get(t->portal->applications, a, t->portal->ns,
			json_get_str(notice, "application")),
		&app);
	s = application_subscription_to(&app, e);
	limit = json_get(plans_find(e->plans, s ? s->policy : NULL), "limit");
	/* Ignore the notice unless it matches the current plan's quota, that quota lasts a day or
	 * longer, and its reset lies within the next two periods. */
	if (!s || json_get_int(limit, "seconds", 0) < DAY_S ||
		json_get_int(limit, is_cost ? "cost" : "count", 0) != count || end_s <= t->now_s ||
		end_s > t->now_s + 2 * json_get_int(limit, "seconds", 0))
		return;
	is_shared = e->gateway && json_is_true(json_get(limit, "shared"));
	id = arena_printf(a, "%s %s %s %lld", app.id,
		is_shared ? plans_shared_id(a, e->gateway, s->policy) : e->id, s->policy, count);
	subject = is_shared
			  ? arena_printf(a, "Plan %s", message_inline(a, plans_title(e, s->policy)))
			  : api_name(a, e);
	/* Record the "nearly used" warning even at 100 %, so that it cannot follow the "fully used"
	 * warning, which has its own entry in the ledger. */
	is_due = ledger_take_warning(&c->ledger, id, end_s);
	if (percent == 100)
		is_due = ledger_take_warning(&c->ledger, arena_printf(a, "%s end", id), end_s);
	if (is_due)
		users_mail_add(c, recipients_of(t, &app, s),
			arena_printf(a, "%s: %lld %% of your quota is used", subject, percent),
			arena_printf(a,
				"Your plan allows %lld %s%s until %s.\nYou can change it on the application's page.\n\n%s",
				count, is_cost ? "cost units" : "calls",
				is_shared ? " across all its APIs" : "",
				clock_rfc3339(a, end_s * 1000),
				application_text(c, app.name, app.id)));
}

/* Adds a line for a key that expires within EXPIRY_DAYS. `days` maps each expiry date to its lines.
 * A key that was issued within that warning period is skipped. */
static void expiry_add(const struct txn *t, struct json *days, int64_t issued_s, int64_t expires_s,
	struct key_label label)
{
	/* The warning is due at midnight, EXPIRY_DAYS before the day of the expiry. */
	const int64_t due_s = (expires_s / DAY_S - EXPIRY_DAYS) * DAY_S;
	const char *day, *before;

	if (issued_s >= due_s || t->now_s < due_s || t->now_s >= expires_s)
		return;
	day = clock_date(t->arena, expires_s);
	before = json_get_str(days, day);
	json_set_str(t->arena, days, day,
		arena_printf(t->arena, "%s- %s, created on %s\n", before ? before : "",
			label.name ? message_inline(t->arena, label.name) : "a key without a name",
			clock_date(t->arena, issued_s)));
}

/* Warns about an application's keys that expire soon, with one mail for each expiry date. An
 * application without subscriptions gets no warning. */
static void expiry_compose(void *arg, const struct application *app)
{
	struct composer *c = arg;
	struct arena *a = c->t->arena;
	struct json *days = json_object(a);

	/* A replaced secret expires within SECRET_GRACE_S and needs no warning. */
	for (const struct client_key *k = app->keys; k < app->keys + KEY_TYPES; k++)
		for (const struct key_secret *s = k->secrets; s < k->secrets + k->n_secrets; s++)
			if (s->expires_s > c->t->now_s + SECRET_GRACE_S)
				expiry_add(c->t, days, s->issued_s, s->expires_s, s->label);
	vec_foreach (const struct long_key *, k, &app->long_keys)
		expiry_add(c->t, days, k->issued_s, k->expires_s, k->label);
	if (app->subscriptions.n == 0)
		return;
	json_foreach (lines, days) {
		const char *day = json_key(lines);
		const char *id = arena_printf(a, "%s %s", app->id, day);
		const int64_t forget_s = c->t->now_s + (int64_t)(EXPIRY_DAYS + 1) * DAY_S;

		if (ledger_take_warning(&c->ledger, id, forget_s))
			users_mail_add(c, recipients_of(c->t, app, app->subscriptions.at[0]),
				arena_printf(a, "A key of %s expires on %s", app->name, day),
				arena_printf(a,
					"Add a new key for each of these, and give it to your program:\n\n%s\n%s",
					json_str(lines), application_text(c, app->name, app->id)));
	}
}

/* Describes a deprecation or its end. The text does not name the successor, because the recipient
 * may not be allowed to see it. */
static const char *deprecation_text(struct arena *a, const struct entry *e)
{
	if (e->state != STATE_DEPRECATED)
		return "It is not deprecated any more, and has no end date.";
	return arena_printf(a, "It is deprecated. %s\nYour keys work until it is retired.",
		e->sunset_s > 0 ? arena_printf(a, "It ends on %s.", clock_date(a, e->sunset_s))
				: "It has no end date yet.");
}

/* Mails an API's subscribers if its deprecation has begun or ended, or if the terms (sunset date
 * and successor) have changed since the last mail. */
static void deprecation_compose(struct composer *c, const struct entry *e)
{
	struct arena *a = c->t->arena;
	const bool is_deprecated = e->state == STATE_DEPRECATED;
	struct subscribers all = { .composer = c, .api = e };
	const char *terms = NULL;

	if (is_deprecated)
		terms = arena_printf(
			a, "%lld %s", (long long)e->sunset_s, e->successor ? e->successor : "");
	if ((!is_deprecated && e->state != STATE_PUBLISHED) ||
		!ledger_take_deprecation(&c->ledger, e->id, terms))
		return;
	applications_each_subscribed(c->t->portal->applications, NULL, e, subscriber_add, &all);
	mails_add(c, &all.addresses,
		arena_printf(a, "%s is %s", api_name(a, e),
			is_deprecated ? "deprecated" : "not deprecated any more"),
		arena_printf(a, "You subscribe to %s.\n%s\n\n%s: %s/devportal/apis/%s\n",
			api_name(a, e), deprecation_text(a, e),
			is_deprecated ? "Its page names a successor, if there is one" : "Its page",
			c->t->portal->url, e->id));
}

static void notice_compose(struct composer *c, const struct json *notice)
{
	const char *kind = json_get_str(notice, "kind");
	const char *api = json_get_str(notice, "api");

	if (str_eq(kind, NOTICE_SUSPENSION))
		suspension_compose(c, notice);
	else if (str_eq(kind, NOTICE_EXPIRY)) /* the JSON of every key contains "expires" */
		applications_each(c->t->portal->applications, NULL, "expires", expiry_compose, c);
	vec_foreach (const struct entry *, e, catalog_entries(c->t->portal->catalog))
		if (str_eq(kind, NOTICE_QUOTA) && str_eq(api, e->usage_id))
			quota_compose(c, e, notice);
		else if (str_eq(kind, NOTICE_REQUEST) && entry_has_id(e, api))
			request_compose(c, e, notice);
		else if (str_eq(kind, NOTICE_DECISION) && entry_has_id(e, api))
			decision_compose(c, e, notice);
		else if (str_eq(kind, NOTICE_HOLD) && entry_has_id(e, api))
			hold_compose(c, e, notice);
		else if (str_eq(kind, NOTICE_BLOCK) && entry_has_id(e, api))
			block_compose(c, e, notice);
}

void mail_compose(struct txn *t, const struct json *notices, struct mailing *ret)
{
	struct composer c = { .t = t, .mailing = ret };

	*ret = (struct mailing){ .mails.n = 0 };
	t->response.status = 204;
	if (!mail_settings_get(t, &ret->settings) || !ret->settings.server || ret->settings.error ||
		!provider_get(t, &c.provider) || !ledger_open(t, &c.ledger))
		return;
	json_foreach (notice, notices)
		notice_compose(&c, notice);
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		deprecation_compose(&c, e);
	ledger_write(&c.ledger);
}
