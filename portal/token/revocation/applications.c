/* The live list's lines about applications: revocations, suspensions, plans, bindings and blocks.
 */
#include "gateway/core/auth/live/format.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/token/coverage.h"
#include "portal/token/revocation/draft.h"
#include "portal/token/revocation/family.h"
#include "portal/token/revocation/orphans.h"

#define LAST_NUMBER "999999999999" /* the highest that live_number_parse accepts */

/* ---- revocations ---- */

/* Returns the first number from f.number on that no range revokes. Ranges are never adjacent. */
static int64_t next_valid_number(const struct marks *marks, struct family f)
{
	vec_foreach (const struct mark *, m, &marks->list) {
		const struct family first = family_of(m->id);

		if (mark_is_range(m) && family_is_related(first, f) && first.number == f.number)
			return f.number + m->value;
	}
	return f.number;
}

/* Adds the client's line, if it has any marks. */
static void add_client(
	struct draft *d, struct arena *a, const struct marks *marks, const char *client)
{
	struct family keys = family_of(arena_printf(a, "%s-k", client));
	const int64_t next_key = ranges_end(marks, keys);
	struct vec own = { .n = 0 };

	vec_foreach (struct mark *, m, &marks->list)
		if (str_starts(m->id, client))
			vec_add(a, &own, m);
	if (own.n == 0)
		return;
	str_addf(&d->text, "client:%s %lld %lld", live_id_hash(span_of(client)).text,
		(long long)ranges_end(marks, family_of(client)), (long long)next_key);
	while ((keys.number = next_valid_number(marks, keys)) < next_key && !d->text.overflow) {
		str_addf(&d->text, " +%s", live_id_hash(span_of(family_text(a, keys))).text);
		keys.number++;
	}
	vec_foreach (const struct mark *, m, &own) {
		const size_t n = strlen(m->id) - (str_ends(m->id, ".*") ? strlen(".*") : 0);

		if (!mark_is_range(m))
			str_addf(&d->text, " -%s", live_id_hash((struct span){ m->id, n }).text);
	}
	str_addc(&d->text, '\n');
}

void draft_add_marks(struct draft *d, struct arena *a, const struct marks *marks)
{
	for (enum key_type type = 0; type < KEY_TYPES; type++) {
		const char *client =
			client_id(a, marks->name + strlen(PORTAL_REVOKED_PREFIX), type);

		if (client)
			add_client(d, a, marks, client);
	}
}

void draft_add_deletion(struct draft *d, struct arena *a, const char *application)
{
	for (enum key_type type = 0; type < KEY_TYPES; type++) {
		const char *client = client_id(a, application, type);

		if (client)
			str_addf(&d->text, "client:%s " LAST_NUMBER " " LAST_NUMBER "\n",
				live_id_hash(span_of(client)).text);
	}
}

/* ---- suspensions ---- */

/* Adds the line of a suspended application. */
static void add_suspended(void *arg, const struct application *app)
{
	struct draft *d = arg;
	struct arena *a = d->t->arena;
	const char *client = client_id(a, app->id, KEY_PRODUCTION);

	if (client)
		str_addf(&d->text, "%s suspended\n", live_application_hash(a, client));
}

void draft_add_suspensions(struct draft *d)
{
	const struct vec orphans = orphans_all(d->t);

	vec_foreach (const char *, id, &orphans)
		add_suspended(d, &(struct application){ .id = id });
	json_foreach (s, suspensions_all(d->t))
		applications_each(
			d->t->portal->applications, json_get_str(s, "owner"), "", add_suspended, d);
}

/* ---- subscriptions ---- */

/* Returns the first word of a line about a subscription. */
static const char *subscription_word(struct arena *a, enum live_subscription_line kind,
	const char *client, const struct entry *e)
{
	return live_subscription_hash(a, kind, client, e->gateway, document_key(a, e));
}

/* Existing tokens may name a former plan. */
static void add_plan(struct draft *d, struct arena *a, const struct application *app,
	const struct subscription *s)
{
	const struct entry *e = catalog_by_id(d->t->portal->catalog, s->api);
	const char *client = client_id(a, app->id, KEY_PRODUCTION);

	if (client && e && e->gateway && name_is_title(s->policy) &&
		subscription_grants(app, s, e, KEY_SANDBOX))
		str_addf(
			&d->text, "%s %s\n", subscription_word(a, LIVE_PLAN, client, e), s->policy);
}

/* Tokens that were issued for an import before it joined its API lack the claim "gateway". A
 * gateway accepts them only if it finds this line. */
static void add_binding(struct draft *d, struct arena *a, const struct application *app,
	const struct subscription *s)
{
	const struct entry *e = map_get(&d->joined, span_of(s->api));
	const char *client = client_id(a, app->id, KEY_PRODUCTION);

	if (client && e && e->gateway && subscription_grants(app, s, e, KEY_SANDBOX))
		str_addf(&d->text, "%s %s\n", subscription_word(a, LIVE_BINDING, client, e),
			subscription_grants(app, s, e, KEY_PRODUCTION) ? "all" : "sandbox");
}

/* Adds the line that refuses some credentials at a document, unless `blocked` shows that the
 * application has one. An absent document keeps the line, because its pods may run before the
 * portal lists it again. */
static void add_block(struct draft *d, struct arena *a, const struct application *app,
	const struct entry *e, const char *credentials, struct vec *blocked)
{
	const char *client = client_id(a, app->id, KEY_PRODUCTION);

	if (!client || !e || !e->gateway || vec_has_str(blocked, e->id))
		return;
	vec_add(a, blocked, arena_dup(a, e->id));
	str_addf(&d->text, "%s %s\n", subscription_word(a, LIVE_BLOCK, client, e), credentials);
}

/* Returns the ids (const char *) of the entries at which unexpired keys were spared. */
static struct vec spared_entries(struct draft *d, struct arena *a, const struct application *app)
{
	struct vec ids = { 0 };

	vec_foreach (const struct long_key *, k, &app->long_keys) {
		if (expiry_has_passed_everywhere(k->expires_s, d->t->now_s))
			continue;
		json_foreach (item, k->subscriptions) {
			const struct entry *e = former_item_entry(d->t, json_str(item));

			if (e && !vec_has_str(&ids, e->id))
				vec_add(a, &ids, arena_dup(a, e->id));
		}
	}
	return ids;
}

/* Refuses the spared keys, or gives them the plan of the application's new subscription. */
static void add_spared(
	struct draft *d, struct arena *a, const struct application *app, struct vec *blocked)
{
	const struct vec ids = spared_entries(d, a, app);

	vec_foreach (const char *, id, &ids) {
		const struct entry *e = catalog_remembered(d->t->portal->catalog, id);
		const struct subscription *s = application_subscription_to(app, e);

		if (!subscription_resumes_keys(s))
			add_block(d, a, app, e, "keys", blocked);
		if (s && s->policy_changed_s == 0)
			add_plan(d, a, app, s);
	}
}

/* Even a block that has revoked the credentials gets a line, for those that a restore has made the
 * application forget. Of two subscriptions to one entry, only the one that publishers see counts.
 */
static void add_blocked_subscription(struct draft *d, struct arena *a,
	const struct application *app, const struct subscription *s, struct vec *blocked)
{
	const struct entry *e = catalog_remembered(d->t->portal->catalog, s->api);

	if (e && s == application_subscription_to(app, e))
		add_block(d, a, app, e,
			subscription_is_active(s, KEY_SANDBOX) ? "production" : "all", blocked);
}

void draft_add_plans(struct draft *d, struct arena *a, const struct application *app)
{
	struct vec blocked = { 0 };

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		if (s->policy_changed_s > 0)
			add_plan(d, a, app, s);
		add_binding(d, a, app, s);
		if (subscription_has_block(s))
			add_blocked_subscription(d, a, app, s, &blocked);
	}
	add_spared(d, a, app, &blocked);
}
