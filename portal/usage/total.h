/* Usage of one API by one application on one day (UTC), added up from the events of gateways.
 *
 * A total is JSON on subject totals.<usage id of the API>.<application>.<day>:
 *
 *     api, title, version, application, day
 *     position    of the last event in it, so that no event counts twice
 *     hours       {"13": {ok, request, gateway, backend}}: calls by where they failed
 *     operations  {"GET /orders": calls}
 *     tools       {"list_orders": calls}: calls through MCP; absent if there were none
 *     errors      {"<where> <status> <fault>": calls}
 *     clients     {"GET /orders": {"<OpenID client>": calls}}: only for TOTAL_OTHERS
 *     consumers   the same for consumers. Up to release 0.11.0, they are among the clients
 *     consumerCalls  the calls in `operations` of TOTAL_OTHERS that callers.h counts by consumer
 *     recent      [{time, status, fault, operation, calls, requestId}]: errors, the latest first
 *     keys        {"<id of a secret or API key>": Unix time of its last call}
 *     quota       {limit, remaining, resets, time}: the state of the rate limit at the last call
 *     lowest      like quota, but at the call that left the fewest remaining calls
 *     planQuota   like quota, but for the limit of the subscription's plan
 *     planQuotas  {"<limit>": planQuota}: one for each limit, since the plan can change in a day
 *     costQuota   like quota, but for the plan's limit on cost, or else the nearest such limit
 *
 * The quota of a plan that counts across APIs also has `shared`, the plans_shared_id of that plan.
 * This id is its key in planQuotas.
 *
 * Gateways are not trusted, so each member has a size limit. That keeps a total below the bus's
 * limit of 64 kB.
 */
#ifndef PORTAL_USAGE_TOTAL_H
#define PORTAL_USAGE_TOTAL_H

#include <stddef.h>
#include <stdint.h>

/* Stands for callers without a key of the portal, and for names that exceed the bounds. */
#define TOTAL_OTHERS "others"

enum {
	TOTAL_DAYS = 90,
	TOTAL_DAY_S = 24 * 3600,
};

struct arena;
struct json;
struct portal;
struct vec;

/* One item of an event's "usage" list, which counts calls of one kind. */
struct usage_line {
	const char *subject;	 /* of its total */
	const char *api;	 /* the usage_id of its catalog entry */
	const char *application; /* an id, or TOTAL_OTHERS */
	const char *key;	 /* the id of the secret or API key, or NULL */
	const char *owner;	 /* NULL for TOTAL_OTHERS */
	/* The id of an unknown application whose credential the gateway has accepted, or NULL. */
	const char *orphan;
	const char *plan;
	const char *consumer; /* the name of a Security's consumer, or NULL */
	const char *security; /* of that consumer */
	bool is_count;	      /* the subject is that of the consumer's daily count (callers.h) */
	const char *gateway;
	int64_t time_s;
	int64_t position;	 /* of its event */
	const struct json *json; /* the line as the gateway sent it */
};

struct usage_event {
	const char *gateway; /* "<namespace>/<API>" */
	const char *text;
	int64_t position; /* greater than that of every earlier event */
};

/* Appends an event's lines (struct usage_line *) to ret. Skips data that is malformed, older than
 * TOTAL_DAYS, from the future, or about an unknown API. Returns false if the gateway reports calls
 * that it could not count, or if calls of an application or a consumer had to be skipped. */
bool usage_event_read(struct arena *a, struct portal *p, const struct usage_event *event,
	int64_t now_s, struct vec *ret);

/* Adds the lines of one subject, oldest first, to the stored total, which may be NULL. Returns the
 * new total, or NULL if all lines were already counted. */
const char *total_add(struct arena *a, const char *stored, const struct vec *lines);

/* Returns {application, api, percent, quota} if the lines bring the plan's quota to 80 or 100
 * percent for the first time in this total. Otherwise it returns NULL. An alert about cost
 * also has isCost. */
struct json *total_quota_alert(struct arena *a, const char *stored, const struct vec *lines);

/* Returns the subject filter for the totals of an API and an application. Either may be "*". */
const char *total_filter(struct arena *a, const char *api, const char *application);

/* Concatenates two lists of recent errors, the newer one first, up to the size limit. The latest
 * error of each status and fault gets its room first, so that a frequent error hides no other. */
struct json *total_recent_join(struct arena *a, const struct json *newer, const struct json *older);

/* Adds n to a member of an object. */
void total_count(struct arena *a, struct json *counts, const char *name, int64_t n);

/* These functions return an upper bound for the JSON size of a counter with that name, and of an
 * object of objects of counters. */
size_t total_member_bytes(const char *name);
size_t total_counters_bytes(const struct json *groups);

#endif
