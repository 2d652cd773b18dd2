/* A gateway's usage event contains "lines", each of which counts calls of one kind. The first part
 * of this file assigns each line to an API and an application. The second part adds the lines to a
 * daily total, whose JSON is described in total.h. */
#include "portal/usage/total.h"

#include "gateway/core/auth/live/format.h"
#include "lib/api/caller/consumers.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"

#define MAX_COUNT INT64_C(100000000000000) /* lib/json writes larger numbers with an exponent */

enum {
	/* The limit for each of operations, errors, keys and clients. */
	MAX_NAMES_BYTES = 16 * 1024,
	MAX_TOOLS_BYTES = 8 * 1024,
	MAX_RECENT_BYTES = 2 * 1024,
	MAX_PLAN_QUOTAS = 8,
	ALERT_PERCENT = 80,
	NUMBER_BYTES = 20, /* a counter's value and punctuation in JSON */
	ESCAPE_BYTES = 6,  /* the longest escape of one byte in JSON, such as \u001f */
	RESET_TOLERANCE_S = 2,
	HOUR_S = 3600,
	/* The client disconnected while the gateway waited for the backend. */
	STATUS_CLIENT_GAVE_UP = 499,
	/* The codes in the gateway's error responses. */
	FAULT_BAD_RESPONSE = 500,
	FAULT_BACKEND_FIRST = 101503,
	FAULT_BACKEND_LAST = 101505,
	FAULT_API_BLOCKED = 900907,
};

const char *total_filter(struct arena *a, const char *api, const char *application)
{
	return arena_printf(a, "totals.%s.%s.*", api, application);
}

/* ---- events ---- */

/* Includes absent documents, because events arrive after the calls that they count. */
static struct vec entries_of_gateway(struct arena *a, struct portal *p, const char *gateway)
{
	const struct vec *documents = catalog_documents(p->catalog);
	struct vec entries = { .n = 0 };

	vec_foreach (struct entry *, e, documents)
		if (str_eq(e->gateway, gateway))
			vec_add(a, &entries, e);
	return entries;
}

/* Finds the document that has or had a line's title and version. The portal may have missed a
 * release, so the only document with that title, or the API's only document, also counts. */
static const struct entry *entry_of_line(
	struct arena *a, const struct vec *entries, const struct json *line)
{
	const char *title = json_get_str(line, "api");
	const struct entry *found = NULL;
	size_t n_found = 0;
	const char *name;

	if (entries->n == 1)
		return entries->at[0];
	name = live_document_name(a, title, json_get_str(line, "version"));
	vec_foreach (const struct entry *, e, entries) {
		if (vec_has_str(&e->names, name))
			return e;
		if (str_eq(e->title, title)) {
			found = e;
			n_found++;
		}
	}
	return n_found == 1 ? found : NULL;
}

/* Returns the line's plan, or else the subscription's plan at that time. Gateways report no plan
 * for a call that was refused early. */
static const char *plan_of_line(const struct usage_line *l, const struct subscription *s)
{
	if (name_is_title(json_get_str(l->json, "plan")))
		return json_get_str(l->json, "plan");
	if (!s)
		return "";
	return s->former_policy && l->time_s < s->policy_changed_s ? s->former_policy : s->policy;
}

/* Returns the owner at the time of the line's calls, or NULL if the application is unknown. */
static const char *owner_of_line(struct arena *a, const struct portal *p,
	const struct usage_line *l, const char *id, const struct application *app)
{
	if (app->former_owner && l->time_s < app->owner_changed_s)
		return app->former_owner;
	/* A deleted application decodes with an empty owner, so use its last known owner. */
	return *app->owner ? app->owner : owner_remembered(a, p, id);
}

static bool line_was_denied(const struct json *line)
{
	const int64_t status = json_get_int(line, "status", 0);

	return json_get(line, "fault") && (status == 401 || status == 403);
}

/* Sets the line's application, owner, plan and key from its keyId. applicationId would be
 * ambiguous, because other issuers use the same numbers. A keyId begins in one of two ways:
 *
 *     <client id>-k.<random>   an API key, marked by the "k" before the dot
 *     <client id>.2            an access token from the client's secret of generation 2
 *
 * After a revocation, a number follows the client id, as in "<client id>-1k". */
static void identify_caller(
	struct arena *a, const struct portal *p, const struct entry *e, struct usage_line *l)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *key = json_get_str(l->json, "keyId");
	const char *dot = key ? strchr(key, '.') : NULL;
	const char *application;
	struct application app;
	enum key_type type;
	bool is_api_key;

	l->application = TOTAL_OTHERS;
	if (!dot ||
		!client_id_parse(a, arena_dupn(a, key, strcspn(key, "-.")), &application, &type))
		return;
	application_decode(
		scratch, indexer_get(p->applications, scratch, p->ns, application), &app);
	l->owner = arena_dup(a, owner_of_line(scratch, p, l, application, &app));
	if (!l->owner) {
		l->orphan = line_was_denied(l->json) ? NULL : application;
		return;
	}
	l->plan = arena_dup(a, plan_of_line(l, e ? application_subscription_to(&app, e) : NULL));
	l->application = application;
	is_api_key = dot[-1] == 'k';
	l->key = is_api_key ? key : secret_id(a, application, type, strtoll(dot + 1, NULL, 10));
}

static void identify_consumer(struct usage_line *l)
{
	const struct json *consumer = json_get(l->json, "consumer");
	const char *name = json_get_str(consumer, "name");
	const char *security = json_get_str(consumer, "security");

	if (name && consumer_name_is_valid(name) && security && name_is_subdomain(security)) {
		l->consumer = name;
		l->security = security;
	}
}

/* Reads the end of the event's period, limited to the day on which it began. Only the events of
 * gateways up to 0.3.0 can span midnight. */
static bool event_time(const struct json *event, int64_t *ret)
{
	int64_t from_s;

	if (!clock_parse(json_get_str(event, "to"), ret))
		return false;
	if (clock_parse(json_get_str(event, "from"), &from_s) &&
		from_s / TOTAL_DAY_S < *ret / TOTAL_DAY_S)
		*ret = (from_s / TOTAL_DAY_S + 1) * TOTAL_DAY_S - 1; /* 23:59:59 on that day */
	return true;
}

bool usage_event_read(struct arena *a, struct portal *p, const struct usage_event *event,
	int64_t now_s, struct vec *ret)
{
	struct err ignored;
	const struct json *json = json_parse(a, event->text, strlen(event->text), &ignored);
	const struct vec entries = entries_of_gateway(a, p, event->gateway);
	/* Calls that the gateway reports as lost matter only if its API is in the catalog. */
	bool is_complete = entries.n == 0 || json_get_int(json, "lost", 0) == 0;
	int64_t time_s;

	/* Ignore an event whose time is missing, more than a day ahead, or too old to report. */
	if (!event_time(json, &time_s) || time_s > now_s + TOTAL_DAY_S ||
		time_s < now_s - TOTAL_DAYS * TOTAL_DAY_S)
		return true;
	json_foreach (line, json_get(json, "usage")) {
		const struct entry *e = entry_of_line(a, &entries, line);
		struct usage_line *l;

		if (json_get_int(line, "count", 0) <= 0)
			continue;
		l = arena_alloc(a, sizeof(*l));
		*l = (struct usage_line){ .gateway = event->gateway,
			.time_s = time_s,
			.position = event->position,
			.json = line };
		identify_caller(a, p, e, l);
		identify_consumer(l);
		/* These calls are billed, so the month's report must mention their loss. */
		if (!e && (l->owner || l->consumer))
			is_complete = false;
		if (!e)
			continue;
		l->api = arena_dup(a, e->usage_id);
		l->subject = arena_printf(
			a, "totals.%s.%s.%s", l->api, l->application, clock_date(a, time_s));
		vec_add(a, ret, l);
	}
	return is_complete;
}

/* ---- totals ---- */

void total_count(struct arena *a, struct json *counts, const char *name, int64_t n)
{
	const int64_t sum = json_get_int(counts, name, 0) + n;

	json_set_int(a, counts, name, sum < MAX_COUNT ? sum : MAX_COUNT);
}

size_t total_member_bytes(const char *name)
{
	size_t n = NUMBER_BYTES;

	for (; *name; name++) {
		const bool is_escaped = (unsigned char)*name < ' ' || *name == '"' || *name == '\\';

		n += is_escaped ? ESCAPE_BYTES : 1;
	}
	return n;
}

/* Returns the name, or TOTAL_OTHERS if adding it would make the object larger than max_bytes. */
static const char *name_within(const struct json *object, const char *name, size_t max_bytes)
{
	size_t n = total_member_bytes(name);

	if (json_get(object, name))
		return name;
	json_foreach (member, object)
		n += total_member_bytes(json_key(member));
	return n <= max_bytes ? name : TOTAL_OTHERS;
}

static const char *name_or_others(const struct json *object, const char *name)
{
	return name_within(object, name, MAX_NAMES_BYTES);
}

/* Classifies a call as "ok", or by where it failed: "request", "gateway" or "backend". */
static const char *outcome_of(int64_t status, int64_t fault)
{
	if (status < 400)
		return "ok";
	if (status < STATUS_CLIENT_GAVE_UP)
		return fault == FAULT_API_BLOCKED ? "gateway" : "request";
	/* Blame the backend, unless the gateway reports a fault that is unrelated to it. */
	if (fault == 0 || fault == FAULT_BAD_RESPONSE ||
		(fault >= FAULT_BACKEND_FIRST && fault <= FAULT_BACKEND_LAST))
		return "backend";
	return "gateway";
}

size_t total_counters_bytes(const struct json *groups)
{
	size_t n = 0;

	json_foreach (group, groups) {
		n += total_member_bytes(json_key(group));
		json_foreach (counter, group)
			n += total_member_bytes(json_key(counter));
	}
	return n;
}

/* Counts the calls of a client or consumer that has no key from the portal. A new one is skipped if
 * both lists together would exceed MAX_NAMES_BYTES. Users with a password are skipped too, because
 * gateways report them all as "anonymous". */
static void add_client(
	struct arena *a, struct json *total, const char *operation, const struct usage_line *l)
{
	const struct json *line = l->json;
	const char *list = l->consumer ? "consumers" : "clients";
	const char *name = l->consumer ? l->consumer : json_get_str(line, "application");
	size_t n;

	if (str_empty(name) || str_eq(name, "anonymous") || json_get(line, "keyId"))
		return;
	n = total_member_bytes(operation) + total_member_bytes(name);
	/* Add the size of the existing lists, unless the client is already in one. */
	if (!json_path(total, list, operation, name, NULL))
		n += total_counters_bytes(json_get(total, "clients")) +
		     total_counters_bytes(json_get(total, "consumers"));
	if (n <= MAX_NAMES_BYTES)
		total_count(a, json_sub(a, json_sub(a, total, list), operation), name,
			json_get_int(line, "count", 0));
}

/* Counts a line's calls by hour, operation, tool and error, and records when its key was last
 * used. */
static void add_calls(struct arena *a, struct json *total, const struct usage_line *l)
{
	const int64_t n = json_get_int(l->json, "count", 0);
	const long long status = json_get_int(l->json, "status", 0);
	const long long fault = json_get_int(l->json, "fault", 0);
	const char *outcome = outcome_of(status, fault);
	const char *method = json_get_str(l->json, "method");
	const char *path = json_get_str(l->json, "path");
	const char *tool = json_get_str(l->json, "tool");
	const char *hour = arena_printf(a, "%02d", (int)(l->time_s % TOTAL_DAY_S / HOUR_S));
	struct json *operations = json_sub(a, total, "operations");
	struct json *errors = json_sub(a, total, "errors");
	struct json *keys = json_sub(a, total, "keys");

	total_count(a, json_sub(a, json_sub(a, total, "hours"), hour), outcome, n);
	if (method && path) {
		const char *operation =
			name_or_others(operations, arena_printf(a, "%s %s", method, path));

		total_count(a, operations, operation, n);
		add_client(a, total, operation, l);
		if (l->consumer && !l->owner)
			total_count(a, total, "consumerCalls", n);
	}
	if (tool)
		total_count(a, json_sub(a, total, "tools"),
			name_within(json_get(total, "tools"), tool, MAX_TOOLS_BYTES), n);
	if (status >= 400)
		total_count(a, errors,
			name_or_others(
				errors, arena_printf(a, "%s %lld %lld", outcome, status, fault)),
			n);
	if (l->key && json_get_int(keys, l->key, 0) < l->time_s)
		json_set_int(a, keys, name_or_others(keys, l->key), l->time_s);
}

/* A candidate for a list of recent errors. */
struct recent_error {
	const struct json *json;
	bool is_latest_of_kind; /* no later error has the same status and fault */
	bool is_kept;
};

/* Appends a struct recent_error * for each error of the list. `kinds` has those seen so far. */
static void recent_errors_read(
	struct arena *a, const struct json *list, struct map *kinds, struct vec *ret)
{
	json_foreach (error, list) {
		const struct span kind = span_of(
			arena_printf(a, "%lld %lld", (long long)json_get_int(error, "status", 0),
				(long long)json_get_int(error, "fault", 0)));
		struct recent_error *e = arena_alloc(a, sizeof(*e));

		*e = (struct recent_error){ .json = error,
			.is_latest_of_kind = !map_get(kinds, kind) };
		map_set(a, kinds, kind, e);
		vec_add(a, ret, e);
	}
}

/* Keeps the error if it fits into *room bytes, which are then reduced. Returns whether it fits. */
static bool recent_error_keep(struct arena *a, struct recent_error *e, size_t *room)
{
	const size_t bytes = strlen(json_text(a, e->json)) + 1;

	e->is_kept = bytes <= *room;
	if (e->is_kept)
		*room -= bytes;
	return e->is_kept;
}

struct json *total_recent_join(struct arena *a, const struct json *newer, const struct json *older)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct json *kept = json_array(a);
	size_t room = MAX_RECENT_BYTES;
	struct vec errors = { 0 };
	struct map kinds = { 0 };

	recent_errors_read(scratch, newer, &kinds, &errors);
	recent_errors_read(scratch, older, &kinds, &errors);
	vec_foreach (struct recent_error *, e, &errors)
		if (e->is_latest_of_kind)
			recent_error_keep(scratch, e, &room);
	vec_foreach (struct recent_error *, e, &errors)
		if (!e->is_latest_of_kind && !recent_error_keep(scratch, e, &room))
			break;
	vec_foreach (const struct recent_error *, e, &errors)
		if (e->is_kept)
			json_add(kept, json_dup(a, e->json));
	return kept;
}

/* Returns the line as a recent error, or NULL if its calls succeeded. */
static struct json *error_of(struct arena *a, const struct usage_line *l)
{
	const char *method = json_get_str(l->json, "method");
	const char *path = json_get_str(l->json, "path");
	const int64_t status = json_get_int(l->json, "status", 0);

	if (status < 400)
		return NULL;
	return json_prune(json_format(a,
		"{'time':%l,'status':%l,'fault':%l,'calls':%l,'operation':%s,'requestId':%s}",
		l->time_s, status, json_get_int(l->json, "fault", 0),
		json_get_int(l->json, "count", 0),
		method && path ? arena_printf(a, "%s %s", method, path) : NULL,
		json_get_str(l->json, "requestId")));
}

/* Prepends the errors of the lines after `position` to the total's recent errors, latest first. */
static void add_recent(
	struct arena *a, struct json *total, const struct vec *lines, int64_t position)
{
	struct json *newer = json_array(a);

	for (size_t i = lines->n; i-- > 0;) {
		const struct usage_line *l = lines->at[i];
		struct json *error = l->position > position ? error_of(a, l) : NULL;

		if (error)
			json_add(newer, error);
	}
	if (json_first(newer))
		json_set(
			a, total, "recent", total_recent_join(a, newer, json_get(total, "recent")));
}

static struct json *quota_copy(struct arena *a, const struct json *reported, int64_t time_s)
{
	return json_prune(json_format(a,
		"{'limit':%l,'remaining':%l,'resets':%l,'time':%l,'shared':%s}",
		json_get_int(reported, "limit", 0), json_get_int(reported, "remaining", 0),
		json_get_int(reported, "resets", 0), time_s, json_get_str(reported, "shared")));
}

/* Returns one of the line's quotas in the form that totals store, or NULL if it has none. */
static const struct json *quota_of_line(
	struct arena *a, const struct usage_line *l, const char *member)
{
	const struct json *reported = json_get(l->json, member);
	const bool is_shared = l->owner && json_is_true(json_get(reported, "shared"));
	struct json *quota = reported ? quota_copy(a, reported, l->time_s) : NULL;

	if (quota)
		json_set_str(a, quota, "shared",
			is_shared ? plans_shared_id(a, l->gateway, l->plan) : NULL);
	return quota;
}

static bool quota_is_lower(const struct json *reported, const struct json *kept)
{
	return json_get_int(reported, "remaining", 0) < json_get_int(kept, "remaining", INT64_MAX);
}

/* Returns whether the limit or the window differs. Reset times within one window vary a little
 * through rounding. */
static bool quota_window_differs(const struct json *reported, const struct json *last)
{
	return json_get_int(reported, "limit", 0) != json_get_int(last, "limit", 0) ||
	       llabs(json_get_int(reported, "resets", 0) - json_get_int(last, "resets", 0)) >
		       RESET_TOLERANCE_S;
}

/* Stores the later of two states of a quota. Lines arrive in any order, so within one window the
 * lower remainder counts as later. */
static void quota_keep_latest(struct arena *a, struct json *parent, const char *member,
	const struct json *reported, int64_t time_s)
{
	const struct json *last = json_get(parent, member);
	bool is_later;

	if (!reported)
		return;
	is_later = quota_is_lower(reported, last) || quota_window_differs(reported, last) ||
		   !str_eq(json_get_str(reported, "shared"), json_get_str(last, "shared"));
	json_set(a, parent, member, quota_copy(a, is_later ? reported : last, time_s));
}

static void add_quotas(struct arena *a, struct json *total, const struct usage_line *l)
{
	const struct json *quota = quota_of_line(a, l, "quota");
	const struct json *plan_quota = quota_of_line(a, l, "planQuota");
	const struct json *by_limit = json_get(total, "planQuotas");
	const char *shared = json_get_str(plan_quota, "shared");
	const char *limit =
		shared ? shared
		       : arena_printf(a, "%lld", (long long)json_get_int(plan_quota, "limit", 0));

	if (quota && quota_is_lower(quota, json_get(total, "lowest")))
		json_set(a, total, "lowest", quota_copy(a, quota, l->time_s));
	quota_keep_latest(a, total, "quota", quota, l->time_s);
	quota_keep_latest(a, total, "planQuota", plan_quota, l->time_s);
	quota_keep_latest(a, total, "costQuota", quota_of_line(a, l, "costQuota"), l->time_s);
	/* Also keep one quota for each limit, because the plan can change during the day. */
	if (plan_quota && (json_get(by_limit, limit) || json_len(by_limit) < MAX_PLAN_QUOTAS))
		quota_keep_latest(
			a, json_sub(a, total, "planQuotas"), limit, plan_quota, l->time_s);
}

/* Returns the alert threshold that the quota's use has reached: 100, ALERT_PERCENT or 0. */
static int quota_percent(const struct json *quota)
{
	const int64_t remaining = json_get_int(quota, "remaining", 1);

	if (remaining <= 0)
		return 100;
	return remaining * 100 <= json_get_int(quota, "limit", 0) * (100 - ALERT_PERCENT)
		       ? ALERT_PERCENT
		       : 0;
}

static struct json *alert_of(
	struct arena *a, const char *stored, const struct vec *lines, const char *member)
{
	const struct usage_line *first = lines->at[0];
	const struct json *fullest = NULL;
	const struct json *known;
	struct err ignored;

	vec_foreach (const struct usage_line *, l, lines)
		if (quota_percent(json_get(l->json, member)) >= quota_percent(fullest))
			fullest = json_get(l->json, member);
	if (!first->owner || quota_percent(fullest) == 0)
		return NULL;
	known = json_get(stored ? json_parse(a, stored, strlen(stored), &ignored) : NULL, member);
	/* Do not alert again for a threshold that was already reached in this window. */
	if (!quota_window_differs(fullest, known) && quota_percent(known) >= quota_percent(fullest))
		return NULL;
	return json_format(a, "{'application':%s,'api':%s,'percent':%d,'quota':%j}",
		first->application, first->api, quota_percent(fullest),
		quota_copy(a, fullest, first->time_s));
}

struct json *total_quota_alert(struct arena *a, const char *stored, const struct vec *lines)
{
	struct json *of_calls = alert_of(a, stored, lines, "planQuota");
	struct json *of_cost = alert_of(a, stored, lines, "costQuota");

	if (json_get_int(of_cost, "percent", 0) <= json_get_int(of_calls, "percent", 0))
		return of_calls;
	json_set_bool(a, of_cost, "isCost", true);
	return of_cost;
}

static struct json *total_new(struct arena *a, const struct usage_line *l)
{
	const char *title = json_get_str(l->json, "api");
	const char *version = json_get_str(l->json, "version");

	return json_format(a, "{'api':%s,'title':%s,'version':%s,'application':%s,'day':%s}",
		l->api, arena_printf(a, "%.200s", title ? title : ""),
		arena_printf(a, "%.200s", version ? version : ""), l->application,
		clock_date(a, l->time_s));
}

const char *total_add(struct arena *a, const char *stored, const struct vec *lines)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct usage_line *last = lines->at[lines->n - 1];
	struct err ignored;
	struct json *total = stored ? json_parse(scratch, stored, strlen(stored), &ignored) : NULL;
	const int64_t position = json_get_int(total, "position", 0);

	/* Lines up to the stored position have already been counted. */
	if (last->position <= position)
		return NULL;
	if (!json_is_object(total))
		total = total_new(scratch, last);
	vec_foreach (const struct usage_line *, l, lines) {
		if (l->position <= position)
			continue;
		add_calls(scratch, total, l);
		add_quotas(scratch, total, l);
	}
	add_recent(scratch, total, lines, position);
	json_set_int(scratch, total, "position", last->position);
	return json_text(a, total);
}
