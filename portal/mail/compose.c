#include "portal/mail/compose.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/email.h"
#include "portal/core/indexer.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/mail/ledger.h"
#include "portal/mail/message.h"
#include "portal/mail/notice.h"
#include "portal/people/binding.h"
#include "portal/people/provider.h"

struct composer {
	struct txn *t;
	struct provider provider;
	struct ledger ledger;
	struct mailing *mailing;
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

/* NULL: the user has no verified address. Bindings are watched, so this reads nothing. */
static const char *user_address(const struct composer *c, const char *user)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct txn *t = c->t;
	struct binding b;

	if (!user ||
		!indexer_get(
			t->portal->settings, scratch, t->portal->ns, binding_object(t, user)) ||
		!binding_get(t, user, &b))
		return NULL;
	return binding_address(c, &b);
}

static struct vec publisher_addresses(const struct composer *c)
{
	struct vec addresses = c->mailing->settings.requests_to;
	struct vec bindings;

	if (addresses.n > 0)
		return addresses;
	bindings = bindings_of_publishers(c->t);
	vec_foreach (const struct binding *, b, &bindings)
		if (provider_group_publishes(&c->provider, b->publisher_group))
			address_add(c->t->arena, &addresses, binding_address(c, b));
	return addresses;
}

struct subscribers {
	const struct composer *composer;
	const char *api;
	struct vec addresses;
};

static bool subscriber_add(void *arg, const char *text, size_t n)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct subscribers *all = arg;
	const struct subscription *s;
	struct application app;
	struct err impossible;

	if (!memmem(text, n, all->api, strlen(all->api)))
		return true;
	application_decode(scratch, json_parse(scratch, text, n, &impossible), &app);
	s = application_subscription(&app, all->api);
	if (s && !str_eq(s->status, "REJECTED"))
		address_add(all->composer->t->arena, &all->addresses,
			user_address(all->composer, notice_recipient(&app, s)));
	return true;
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

static const char *api_name(struct arena *a, const struct entry *e)
{
	return message_inline(a, arena_printf(a, "%s %s", e->title, e->version));
}

static const char *plan_title(struct arena *a, const struct entry *e, const struct json *notice)
{
	const char *name = json_get_str(notice, "plan");
	const char *title = json_get_str(plans_find(e->plans, name), "title");

	return message_inline(a, title ? title : name);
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
	to = publisher_addresses(c);
	c->mailing->lacks_publishers = to.n == 0;
	mails_add(c, &to, arena_printf(a, "%s: request for the plan %s", api_name(a, e), plan),
		arena_printf(a,
			"A request for the plan %s of %s waits for approval.\n\n"
			"Approve or decline it: %s/devportal/publisher\n\n"
			"User: %s (%s)\nApplication: %s\nOwner: %s\n%s",
			plan, api_name(a, e), c->t->portal->url, message_inline(a, user),
			address ? address : "no verified address",
			message_inline(a, json_get_str(notice, "name")),
			message_inline(a, json_get_str(notice, "owner")),
			reason_text(a, "The user wrote:", notice)));
}

static void decision_compose(struct composer *c, const struct entry *e, const struct json *notice)
{
	struct arena *a = c->t->arena;
	const bool is_approved = json_get_bool(notice, "approved", false);
	const char *verb = is_approved ? "approved" : "declined";
	const char *plan = plan_title(a, e, notice);
	struct vec to = { .n = 0 };

	address_add(a, &to, user_address(c, json_get_str(notice, "user")));
	mails_add(c, &to, arena_printf(a, "%s: the plan %s was %s", api_name(a, e), plan, verb),
		arena_printf(a,
			"Your request for the plan %s of %s was %s.\n%s\n"
			"Application: %s\n%s/devportal/applications/%s\n%s",
			plan, api_name(a, e), verb,
			is_approved
				? "The plan applies to tokens and API keys that you get from now on.\n"
				: "",
			message_inline(a, json_get_str(notice, "name")), c->t->portal->url,
			json_get_str(notice, "application"),
			reason_text(a, "The publisher wrote:", notice)));
}

/* The successor is not named: only its page knows whether the reader may see it. */
static const char *deprecation_text(struct arena *a, const struct entry *e)
{
	if (e->state != STATE_DEPRECATED)
		return "It is not deprecated any more, and has no end date.";
	return arena_printf(a, "It is deprecated. %s\nYour keys work until it is retired.",
		e->sunset_s > 0 ? arena_printf(a, "It ends on %s.", clock_date(a, e->sunset_s))
				: "It has no end date yet.");
}

static void deprecation_compose(struct composer *c, const struct entry *e)
{
	struct arena *a = c->t->arena;
	const bool is_deprecated = e->state == STATE_DEPRECATED;
	struct subscribers all = { .composer = c, .api = e->id };
	const char *terms = NULL;

	if (is_deprecated)
		terms = arena_printf(
			a, "%lld %s", (long long)e->sunset_s, e->successor ? e->successor : "");
	if ((!is_deprecated && e->state != STATE_PUBLISHED) ||
		!ledger_take_deprecation(&c->ledger, e->id, terms))
		return;
	indexer_each(c->t->portal->applications, NULL, subscriber_add, &all);
	mails_add(c, &all.addresses,
		arena_printf(a, "%s is %s", api_name(a, e),
			is_deprecated ? "deprecated" : "not deprecated any more"),
		arena_printf(a, "You subscribe to %s.\n%s\n\n%s: %s/devportal/apis/%s\n",
			api_name(a, e), deprecation_text(a, e),
			is_deprecated ? "Its page names a successor, if there is one" : "Its page",
			c->t->portal->url, e->id));
}

void mail_compose(struct txn *t, const struct json *notices, struct mailing *ret)
{
	struct composer c = { .t = t, .mailing = ret };

	*ret = (struct mailing){ .mails.n = 0 };
	t->response.status = 204;
	if (!mail_settings_get(t, &ret->settings) || !ret->settings.server || ret->settings.error ||
		!provider_get(t, &c.provider) || !ledger_open(t, &c.ledger))
		return;
	json_foreach (notice, notices) {
		const struct entry *e =
			catalog_by_id(t->portal->catalog, json_get_str(notice, "api"));

		if (e && str_eq(json_get_str(notice, "kind"), NOTICE_REQUEST))
			request_compose(&c, e, notice);
		else if (e)
			decision_compose(&c, e, notice);
	}
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		deprecation_compose(&c, e);
	ledger_write(&c.ledger);
}
