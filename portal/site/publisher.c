/* The handlers for a publisher's APIs: their list, their settings and their pending subscriptions.
 */
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/mail/recipients.h"
#include "portal/people/people.h"
#include "portal/rest/application/appview.h"
#include "portal/rest/listed.h"
#include "portal/rest/precondition.h"
#include "portal/rest/record.h"
#include "portal/site/api.h"
#include "portal/site/handlers.h"

enum {
	MAX_REQUESTS = 1000,
};

/* ---- the list ---- */

static struct json *managed_view(struct txn *t, const struct entry *e, const struct map *by_tag)
{
	const size_t n = indexer_count_tagged(by_tag, application_subscriber_tag(t->arena, e->id),
		e->other_id ? application_subscriber_tag(t->arena, e->other_id) : NULL);

	return json_format(t->arena,
		"{'id':%s,'title':%s,'version':%s,'gateway':%s,'state':%s,'sunset':%l,'subscribers':%l}",
		e->id, e->title, e->version, e->gateway, lifecycle_name(e->state), e->sunset_s,
		(int64_t)n);
}

void site_managed(struct txn *t)
{
	const struct vec entries = apis_managed(t);
	const struct map by_tag = indexer_group_by_tag(t->portal->applications, t->arena);
	struct json *list = json_array(t->arena);

	vec_foreach (const struct entry *, e, &entries)
		json_add(list, managed_view(t, e, &by_tag));
	web_reply_json(t->arena, &t->response, 200, json_format(t->arena, "{'apis':%j}", list));
}

/* ---- settings ---- */

static void settings_reply(struct txn *t, const struct entry *e, const struct json *settings)
{
	web_reply_json(t->arena, &t->response, 200, settings);
	web_reply_header(t->arena, &t->response, "ETag", state_of_api(t, e, settings).etag);
}

void site_settings(struct txn *t)
{
	const struct entry *e = api_managed(t, t->params[0]);

	if (e)
		settings_reply(t, e, entry_settings(t->arena, e));
}

/* Each check_ function returns the remedy, or NULL for a valid value. */

static const char *check_audience(const struct json *v)
{
	const char *visibility = json_get_str(v, "visibility");
	const struct json *roles = json_get(v, "roles");

	if (str_eq(visibility, "public") || str_eq(visibility, "signedIn"))
		return NULL;
	if (!str_eq(visibility, "roles"))
		return "set visibility to public, signedIn or roles";
	json_foreach (role, roles)
		if (!name_is_title(json_str(role)))
			return "the name of a group is empty or too long";
	return json_is_array(roles) && json_len(roles) > 0
		       ? NULL
		       : "the list of groups is empty: name at least one";
}

static const char *check_sunset(struct txn *t, const char *text)
{
	int64_t day_s;

	if (str_eq(text, ""))
		return NULL;
	/* Formatting the date again rules out every form other than YYYY-MM-DD. */
	if (!clock_parse(text, &day_s) || !str_eq(text, clock_date(t->arena, day_s)))
		return "use a date such as \"2030-06-30\", or \"\" for none";
	return day_s > t->now_s ? NULL : "the end date must be after today";
}

static const char *check_successor(struct txn *t, const struct entry *e, const char *id)
{
	const struct entry *next = id ? catalog_by_id(t->portal->catalog, id) : NULL;

	if (str_eq(id, "") || (next && next != e && !entry_is_deprecated(next) &&
				      people_may_see(&t->caller, next)))
		return NULL;
	return "the successor must be another API that is not deprecated";
}

static const char *check_setting(struct txn *t, const struct entry *e, const struct json *v)
{
	if (entry_is_absent(e) &&
		(str_eq(json_key(v), "audience") || str_eq(json_key(v), "approval")))
		return "the API is not running: deploy it again first, or undo the join";
	if (str_eq(json_key(v), "audience"))
		return check_audience(v);
	if (str_eq(json_key(v), "approval"))
		return json_is_bool(v) ? NULL : "use true or false";
	if (str_eq(json_key(v), "sunset"))
		return check_sunset(t, json_str(v));
	if (str_eq(json_key(v), "successor"))
		return check_successor(t, e, json_str(v));
	return "the settings are audience, approval, sunset and successor";
}

/* Stores the settings that the request changes as overrides. A deprecation is part of the same
 * write, so that neither is stored without the other. */
static void settings_change(struct txn *t, bool deprecates)
{
	struct arena *a = t->arena;
	const struct entry *e = api_managed(t, t->params[0]);
	struct json *settings;
	enum lifecycle next;
	struct record r;

	if (!e || !record_open(t, e, &r))
		return;
	settings = entry_settings(a, e);
	if (!precondition_check(t, state_of_api(t, e, settings)))
		return;
	if (deprecates && !lifecycle_next(e->state, "Deprecate", &next)) {
		fault_reply(t, 409,
			"%s %s is %s: only a published or blocked API can be deprecated", e->title,
			e->version, str_lower(a, lifecycle_name(e->state)));
		return;
	}
	json_foreach (v, t->json) {
		const char *remedy;

		/* Validate only changed values, so that a past sunset date can be sent back. */
		if (json_equal(v, json_get(settings, json_key(v))))
			continue;
		remedy = check_setting(t, e, v);
		if (remedy) {
			fault_reply(t, 400, "%s%s",
				fault_detail(t, "%.50s is %.200s: ", json_key(v), json_text(a, v)),
				remedy);
			return;
		}
		json_set(a, settings, json_key(v), json_dup(a, v));
		record_override(t, &r, json_key(v), v);
	}
	if (deprecates)
		record_set_state(t, &r, STATE_DEPRECATED);
	record_write(t, &r);
	txn_event(t, "api.settings", e->id,
		json_format(a, "{'id':%s,'name':%s,'version':%s,'settings':%j,'user':%s}", e->id,
			e->title, e->version, settings, t->caller.user));
	if (deprecates)
		t->response.status = 204;
	else
		settings_reply(t, e, settings);
}

void site_settings_change(struct txn *t)
{
	settings_change(t, false);
}

void site_deprecate(struct txn *t)
{
	settings_change(t, true);
}

/* ---- pending subscriptions ---- */

struct requests {
	struct txn *t;
	struct json *list;
};

static struct json *request_view(struct txn *t, const struct application *app,
	const struct subscription *s, const struct entry *e)
{
	struct json *row = json_format(t->arena,
		"{'id':%s,'name':%s,'owner':%s,'contact':%s,'since':%l,'status':%s,'policy':%s,"
		"'requested':%l,'reason':%s,"
		"'requestedPolicy':%s,'api':{'id':%s,'title':%s,'version':%s,'plans':%j,'qualifier':%s}}",
		s->id, app->name, app->owner, contact_for_publishers(t, app), s->since_s, s->status,
		s->policy, s->requested_s > 0 ? s->requested_s : s->since_s, s->reason,
		s->requested_policy, e->id, e->title, e->version,
		plans_offered(t->arena, e, &t->caller), site_qualifier(t, e));

	subscriber_view_complete(t, row, app, s);
	return row;
}

/* Lists an application's subscriptions that wait for approval. A text search comes first, so that
 * most applications are not parsed. */
static bool add_requests(void *arg, const char *text, size_t n)
{
	const struct requests *all = arg;
	struct arena *a = all->t->arena;
	struct application app;
	struct err impossible; /* the cache contains only valid JSON */

	if (!memmem(text, n, "ON_HOLD", strlen("ON_HOLD")) &&
		!memmem(text, n, "requestedPolicy", strlen("requestedPolicy")))
		return true;
	application_decode(a, json_parse(a, text, n, &impossible), &app);
	vec_foreach (const struct subscription *, s, &app.subscriptions) {
		const struct entry *e = catalog_by_id(all->t->portal->catalog, s->api);

		if (e && subscription_is_waiting(s) &&
			caller_publishes(&all->t->caller, e->gateway))
			json_add(all->list, request_view(all->t, &app, s, e));
	}
	return json_len(all->list) < MAX_REQUESTS;
}

void site_requests(struct txn *t)
{
	struct requests all = { t, json_array(t->arena) };
	struct json *imports = json_array(t->arena);

	indexer_each(t->portal->applications, NULL, add_requests, &all);
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (e->join == JOIN_UNDECIDED && caller_publishes(&t->caller, e->gateway))
			json_add(imports, json_format(t->arena, "{'id':%s,'title':%s,'version':%s}",
						  e->id, e->title, e->version));
	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena, "{'requests':%j,'undecidedImports':%j}", all.list, imports));
}
