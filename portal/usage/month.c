#include "portal/usage/month.h"

#include <string.h>

#include "lib/api/caller/consumers.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "portal/usage/total.h"

enum {
	/* Limits the plans in one total, so that the total fits into a bus message. */
	MAX_PLANS = 32,
	OWNER_HASH_BYTES = 12,
	IDS_HASH_BYTES = 8,
};

/* ---- subjects ---- */

const char *month_of(struct arena *a, int64_t time_s)
{
	return arena_printf(a, "%.7s", clock_date(a, time_s));
}

const char *month_of_subject(struct arena *a, const char *subject)
{
	const char *month = subject + strlen(MONTH_PREFIX);

	return arena_dupn(a, month, strcspn(month, "."));
}

/* Returns a subject of the owner. It has a hash, because a name may contain dots and spaces. */
static const char *owner_subject(
	struct arena *a, const char *month, const char *owner, const char *suffix)
{
	unsigned char hash[SHA256_BYTES];

	sha256(owner, strlen(owner), hash);
	return arena_printf(a, MONTH_PREFIX "%s.%d.%s.%s", month, hash[0] % MONTH_SHARDS,
		base64url_encode(a, hash + 1, OWNER_HASH_BYTES), suffix);
}

/* Returns the subject of a total, whose ids are "<usage id>.<application>". They are hashed,
 * because the bus keeps all subjects in memory. Their start sorts an owner's totals by API. */
static const char *total_subject(
	struct arena *a, const char *month, const char *owner, const char *ids)
{
	unsigned char hash[SHA256_BYTES];

	sha256(ids, strlen(ids), hash);
	return owner_subject(a, month, owner,
		arena_printf(a, "%.2s%s", ids, base64url_encode(a, hash, IDS_HASH_BYTES)));
}

const char *month_shard_filter(struct arena *a, const char *month, int shard)
{
	return arena_printf(a, MONTH_PREFIX "%s.%d.>", month, shard);
}

const char *month_owner_filter(struct arena *a, const char *month, const char *owner)
{
	return owner_subject(a, month, owner, ">");
}

const char *month_marks_filter(struct arena *a, const char *month)
{
	return arena_printf(a, MONTH_PREFIX "%s.mark.>", month);
}

const char *month_mark_subject(struct arena *a, const char *month, const struct json *mark)
{
	return arena_printf(a, MONTH_PREFIX "%s.mark.%s.%s", month, json_get_str(mark, "mark"),
		json_get_str(mark, "day"));
}

/* ---- totals ---- */

static struct usage_line *owner_line(struct arena *a, const struct usage_line *l)
{
	struct usage_line *copy = arena_alloc(a, sizeof(*copy));

	*copy = *l;
	copy->consumer = copy->security = NULL;
	copy->subject = total_subject(a, month_of(a, l->time_s), l->owner,
		arena_printf(a, "%s.%s", l->api, l->application));
	return copy;
}

/* No owner's name has a line break, so a consumer never gets the subjects of an owner. */
static struct usage_line *consumer_line(struct arena *a, const struct usage_line *l)
{
	const char *plan = json_get_str(json_get(l->json, "consumer"), "plan");
	struct usage_line *copy = arena_alloc(a, sizeof(*copy));

	*copy = *l;
	copy->owner = NULL;
	copy->plan = plan && consumer_name_is_valid(plan) ? plan : "";
	copy->subject = total_subject(a, month_of(a, l->time_s),
		arena_printf(a, "%s\n%s", l->security, l->consumer), l->api);
	return copy;
}

void month_lines_add(struct arena *a, struct vec *lines)
{
	for (size_t i = 0, n = lines->n; i < n; i++) {
		const struct usage_line *l = lines->at[i];

		if (l->owner)
			vec_add(a, lines, owner_line(a, l));
		if (l->consumer)
			vec_add(a, lines, consumer_line(a, l));
	}
}

/* Returns the report's column in which a usage line is counted. A 4xx response with a fault code
 * was a refusal by the gateway. */
static const char *outcome_of(const struct json *line)
{
	const int64_t status = json_get_int(line, "status", 0);

	if (str_eq(json_get_str(line, "keyType"), "SANDBOX"))
		return "sandbox";
	if (status < 400)
		return "succeeded";
	if (status >= 500)
		return "serverErrors";
	return json_get(line, "fault") ? "refused" : "clientErrors";
}

/* Adds a line to the counts of its plan. The cost of sandbox calls is not billed. */
static void line_count(struct arena *a, struct json *counts, const struct json *line)
{
	static const char *const costs[] = { "cost", "estimatedCost" };
	const char *outcome = outcome_of(line);

	total_count(a, counts, outcome, json_get_int(line, "count", 0));
	if (str_eq(outcome, "sandbox"))
		return;
	for (size_t i = 0; i < ARRAY_LEN(costs); i++)
		if (json_get_int(line, costs[i], 0) > 0)
			total_count(a, counts, costs[i], json_get_int(line, costs[i], 0));
}

static const char *name_of(struct arena *a, const struct json *line, const char *member)
{
	const char *text = json_get_str(line, member);

	return utf8_repair(a, arena_printf(a, "%.200s", text ? text : ""));
}

const char *month_add(struct arena *a, const char *stored, const struct vec *lines)
{
	const struct usage_line *last = lines->at[lines->n - 1];
	struct err ignored;
	const struct json *before = stored ? json_parse(a, stored, strlen(stored), &ignored) : NULL;
	const int64_t position = json_get_int(before, "position", 0);
	struct json *total = json_prune(json_format(a,
		"{'owner':%s,'consumer':%s,'security':%s,'api':%s,'version':%s,'gateway':%s,'position':%l,'calls':%j,'migrated':%j}",
		last->owner, last->consumer, last->security, name_of(a, last->json, "api"),
		name_of(a, last->json, "version"), last->gateway, last->position,
		json_get(before, "calls"), json_get(before, "migrated")));
	struct json *calls = json_sub(a, total, "calls");

	vec_foreach (const struct usage_line *, l, lines) {
		const char *key = l->plan;

		if (!json_get(calls, key) && json_len(calls) >= MAX_PLANS)
			key = TOTAL_OTHERS;
		/* Lines up to the stored position have already been counted. */
		if (l->position > position)
			line_count(a, json_sub(a, calls, key), l->json);
	}
	return last->position > position ? json_text(a, total) : NULL;
}

/* ---- migration ---- */

struct json *month_convert(struct arena *a, const char *subject, const char *text)
{
	char *ids = arena_dup(a, subject + strlen(MONTH_LEGACY_PREFIX));
	const char *month = strsep(&ids, ".");
	struct json *records = json_object(a);
	struct err ignored;
	const struct json *legacy = json_parse(a, text, strlen(text), &ignored);

	if (!ids)
		return records;
	if (json_get_str(legacy, "mark") && json_get_str(legacy, "day"))
		json_set(a, records, month_mark_subject(a, month, legacy), json_dup(a, legacy));
	json_foreach (counts, json_get(legacy, "calls")) {
		char *plan = arena_dup(a, json_key(counts));
		const char *owner = strsep(&plan, "\n");
		struct json *total;

		if (!plan)
			continue;
		total = json_sub(a, records, total_subject(a, month, owner, ids));
		json_set_str(a, total, "owner", owner);
		json_foreach (member, legacy)
			if (!str_eq(json_key(member), "calls"))
				json_set(a, total, json_key(member), json_dup(a, member));
		json_set(a, json_sub(a, total, "migrated"), plan, json_dup(a, counts));
	}
	return records;
}

const char *month_merge(struct arena *a, const char *stored, const struct json *converted)
{
	struct err ignored;
	const struct json *before = stored ? json_parse(a, stored, strlen(stored), &ignored) : NULL;
	struct json *total = json_dup(a, converted);

	if (before && json_get_int(converted, "position", 0) <= json_get_int(before, "position", 0))
		return NULL;
	json_set(a, total, "calls", json_dup(a, json_get(before, "calls")));
	return json_text(a, total);
}
