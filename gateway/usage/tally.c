#include "gateway/usage/tally.h"

#include "gateway/shared/text.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	SLOTS = 2 * TALLY_MAX_LINES,
	DAY_S = 24 * 3600,
};

struct line {
	struct usage key; /* texts in the tally's arena */
	uint64_t hash;
	uint64_t count;
	uint64_t ms;
	uint64_t backend_ms;
	uint64_t cost;
	uint64_t estimated_cost;
	uint32_t most_ms;
	struct verdict_limit quota;	 /* when least of it remained; reset_s is Unix time */
	struct verdict_limit plan_quota; /* the same for the subscription's limit */
	struct verdict_limit cost_quota; /* and for the limit on cost */
};

/* The part of a tally that belongs to one member. */
struct part {
	const char *member;
	struct vec lines; /* struct line *, as they came */
	uint64_t lost;
};

struct tally {
	struct arena *arena;
	struct line *slots[SLOTS]; /* by hash; the next free one when it is taken */
	struct vec parts;	   /* struct part * */
	size_t n_lines;
	uint64_t lost;
	int64_t since_ms; /* 0: nothing happened yet */
};

struct tally *tally_new(void)
{
	struct tally *t = calloc(1, sizeof(*t));

	if (!t)
		abort();
	t->arena = arena_new();
	return t;
}

void tally_free(struct tally *t)
{
	arena_free(t->arena);
	free(t);
}

void tally_clear(struct tally *t)
{
	struct arena *a = t->arena;

	if (t->since_ms == 0)
		return;
	arena_reset(a);
	*t = (struct tally){ .arena = a };
}

size_t tally_lines(const struct tally *t)
{
	return t->n_lines;
}

uint64_t tally_lost(const struct tally *t)
{
	return t->lost;
}

/* ---- adding up ---- */

static uint64_t hash_of(const struct usage *u)
{
	const uint32_t kind = (uint32_t)u->status << 1 | u->sandbox;
	uint64_t h = fnv(FNV_START, &kind, sizeof(kind));

	for (size_t i = 0; i < USAGE_KEY_TEXTS; i++) {
		const struct span text = usage_text(u, i);

		/* The length keeps "ab" + "c" apart from "a" + "bc". */
		if (text.n > 0)
			h = fnv(h ^ text.n, text.at, text.n);
	}
	return h ^ h >> 32;
}

static bool same(struct span x, struct span y)
{
	return x.n == y.n && (x.n == 0 || memcmp(x.at, y.at, x.n) == 0);
}

/* Returns the day on which the request began, counted from 1970 in UTC. */
static int64_t day_of(const struct usage *u)
{
	return u->began_s / DAY_S;
}

static bool is_about(const struct line *l, const struct usage *u, uint64_t hash)
{
	const struct usage *k = &l->key;

	if (l->hash != hash || k->status != u->status || k->sandbox != u->sandbox ||
		k->fault != u->fault || day_of(k) != day_of(u))
		return false;
	for (size_t i = 0; i < USAGE_KEY_TEXTS; i++)
		if (!same(usage_text(k, i), usage_text(u, i)))
			return false;
	return true;
}

static struct span keep(struct arena *a, struct span s)
{
	return (struct span){ arena_dupn(a, s.n > 0 ? s.at : "", s.n), s.n };
}

static struct part *part_ensure(struct tally *t, struct span member)
{
	struct part *part;

	vec_foreach (struct part *, p, &t->parts)
		if (span_is(member, p->member))
			return p;
	part = arena_alloc(t->arena, sizeof(*part));
	part->member = keep(t->arena, member).at;
	vec_add(t->arena, &t->parts, part);
	return part;
}

/* NULL: a new line is needed, and there are max_lines already. */
static struct line *line_of(struct tally *t, const struct usage *u, size_t max_lines)
{
	uint64_t hash = hash_of(u);
	size_t i = hash % SLOTS;
	struct line *l;

	for (; t->slots[i]; i = (i + 1) % SLOTS)
		if (is_about(t->slots[i], u, hash))
			return t->slots[i];
	if (t->n_lines >= max_lines)
		return NULL;
	l = arena_alloc(t->arena, sizeof(*l));
	l->key = *u;
	for (size_t k = 0; k < USAGE_TEXTS; k++)
		usage_set_text(&l->key, k, keep(t->arena, usage_text(u, k)));
	l->hash = hash;
	t->slots[i] = l;
	t->n_lines++;
	vec_add(t->arena, &part_ensure(t, u->member)->lines, l);
	return l;
}

static void note_begin(struct tally *t, int64_t now_ms)
{
	if (t->since_ms == 0)
		t->since_ms = now_ms;
}

void tally_lose(struct tally *t, struct span member, uint64_t requests, int64_t now_ms)
{
	if (requests == 0)
		return;
	note_begin(t, now_ms);
	t->lost += requests;
	part_ensure(t, member)->lost += requests;
}

static void quota_keep_lowest(
	struct verdict_limit *kept, const struct verdict_limit *seen, int64_t now_ms)
{
	if (seen->count <= 0 || (kept->count > 0 && seen->remaining > kept->remaining))
		return;
	*kept = *seen;
	kept->reset_s = now_ms / 1000 + (uint32_t)seen->reset_s;
}

void tally_add(struct tally *t, const struct usage *u, int64_t now_ms)
{
	struct line *l = line_of(t, u, u->key_id.n > 0 ? TALLY_MAX_LINES : TALLY_MAX_NAMED_LINES);

	if (!l && u->key_id.n == 0) {
		struct usage unnamed = *u;

		unnamed.application = unnamed.application_id = span_of("");
		unnamed.limit = unnamed.plan_limit = unnamed.cost.limit =
			(struct verdict_limit){ 0 };
		l = line_of(t, &unnamed, TALLY_MAX_LINES);
	}
	if (!l) {
		tally_lose(t, u->member, 1, now_ms);
		return;
	}
	note_begin(t, now_ms);
	l->count++;
	l->ms += u->ms;
	l->backend_ms += u->backend_ms;
	l->cost += u->cost.reported;
	l->estimated_cost += u->cost.estimated;
	if (u->ms > l->most_ms)
		l->most_ms = u->ms;
	quota_keep_lowest(&l->quota, &u->limit, now_ms);
	quota_keep_lowest(&l->plan_quota, &u->plan_limit, now_ms);
	quota_keep_lowest(&l->cost_quota, &u->cost.limit, now_ms);
}

/* ---- telling ---- */

enum {
	LONGEST_LINE = USAGE_TEXTS * 6 * USAGE_MAX_TEXT + 1024, /* all of it escaped */
};

struct out {
	char *at;
	const char *end;
};

static void add(struct out *o, const char *text)
{
	o->at = text_add(o->at, o->end, text);
}

/* Names come from tokens, too: what is no UTF-8 must not spoil an event. */
static void add_text(struct out *o, const char *key, struct span s)
{
	add(o, key);
	add(o, "\"");
	o->at = text_json(o->at, o->end, s);
	add(o, "\"");
}

static void add_number(struct out *o, const char *key, uint64_t n)
{
	add(o, key);
	o->at = text_number(o->at, o->end, n);
}

static void quota_write(struct out *o, const char *member, const struct verdict_limit *quota)
{
	if (quota->count <= 0)
		return;
	add(o, member);
	add_number(o, "{\"limit\":", (uint64_t)quota->count);
	add_number(o, ",\"remaining\":", (uint64_t)quota->remaining);
	add_number(o, ",\"resets\":", (uint64_t)quota->reset_s);
	if (quota->is_shared)
		add(o, ",\"shared\":true");
	add(o, "}");
}

static void consumer_write(struct out *o, const struct verdict_consumer *consumer)
{
	add_text(o, ",\"consumer\":{\"security\":", consumer->security);
	add_text(o, ",\"name\":", consumer->name);
	if (consumer->plan.n > 0)
		add_text(o, ",\"plan\":", consumer->plan);
	add(o, "}");
}

static void add_if_known(struct out *o, const struct line *l)
{
	const struct usage *k = &l->key;

	if (k->application_id.n > 0)
		add_text(o, ",\"applicationId\":", k->application_id);
	if (k->key_id.n > 0)
		add_text(o, ",\"keyId\":", k->key_id);
	if (k->plan.n > 0)
		add_text(o, ",\"plan\":", k->plan);
	if (k->consumer.name.n > 0)
		consumer_write(o, &k->consumer);
	if (k->path.n > 0) {
		add_text(o, ",\"method\":", k->method);
		add_text(o, ",\"path\":", k->path);
	}
	if (k->tool.n > 0)
		add_text(o, ",\"tool\":", k->tool);
	if (k->request_id.n > 0)
		add_text(o, ",\"requestId\":", k->request_id);
	if (k->fault != 0)
		add_number(o, ",\"fault\":", k->fault);
	quota_write(o, ",\"quota\":", &l->quota);
	quota_write(o, ",\"planQuota\":", &l->plan_quota);
	quota_write(o, ",\"costQuota\":", &l->cost_quota);
	if (l->cost > 0)
		add_number(o, ",\"cost\":", l->cost);
	if (l->estimated_cost > 0)
		add_number(o, ",\"estimatedCost\":", l->estimated_cost);
}

/* Writes the line as JSON, and returns its length. */
static size_t line_write(const struct line *l, char text[LONGEST_LINE])
{
	const struct usage *k = &l->key;
	struct out o = { text, text + LONGEST_LINE };

	add_text(&o, "{\"api\":", k->api);
	add_text(&o, ",\"version\":", k->version);
	add_text(&o, ",\"operation\":", k->operation);
	add_text(&o, ",\"application\":", k->application);
	add(&o, k->sandbox ? ",\"keyType\":\"SANDBOX\"" : ",\"keyType\":\"PRODUCTION\"");
	add_number(&o, ",\"status\":", k->status);
	add_number(&o, ",\"count\":", l->count);
	add_number(&o, ",\"latencyMs\":{\"sum\":", l->ms);
	add_number(&o, ",\"max\":", l->most_ms);
	add_number(&o, "},\"backendLatencyMs\":{\"sum\":", l->backend_ms);
	add(&o, "}");
	add_if_known(&o, l);
	add(&o, "}");
	return (size_t)(o.at - text);
}

/* The parameters of the events of one member and day. */
struct report {
	const struct part *part;
	const char *gateway;
	int64_t now_ms;
	size_t max_bytes;
	int64_t day;
	uint64_t lost; /* not yet reported */
};

/* Returns the moment of the day that is nearest to the given one, in RFC 3339. */
static const char *time_within_day(struct arena *a, int64_t ms, int64_t day)
{
	const int64_t first_ms = day * DAY_S * 1000, last_ms = (day + 1) * DAY_S * 1000 - 1;

	if (ms < first_ms)
		return clock_rfc3339(a, first_ms);
	return clock_rfc3339(a, ms < last_ms ? ms : last_ms);
}

static char *head_text(const struct tally *t, struct arena *a, struct report *r)
{
	const char *text =
		json_text(a, json_format(a, "{'gateway':%s,'from':%s,'to':%s,'lost':%l}",
				     r->gateway, time_within_day(a, t->since_ms, r->day),
				     time_within_day(a, r->now_ms, r->day), (int64_t)r->lost));

	r->lost = 0;
	return arena_printf(a, "%.*s,\"usage\":[", (int)(strlen(text) - 1), text);
}

static void end_event(
	struct arena *a, const struct report *r, struct str *s, uint64_t requests, struct vec *ret)
{
	struct tally_event *e = arena_alloc(a, sizeof(*e));

	str_add(s, "]}");
	*e = (struct tally_event){ r->part->member, s->ptr, requests };
	vec_add(a, ret, e);
}

static void day_to_events(const struct tally *t, struct arena *a, struct report *r, struct vec *ret)
{
	char text[LONGEST_LINE];
	uint64_t requests = 0;
	struct str s;

	str_init(&s, a, r->max_bytes);
	str_add(&s, head_text(t, a, r));
	vec_foreach (const struct line *, l, &r->part->lines) {
		size_t n;

		if (day_of(&l->key) != r->day)
			continue;
		n = line_write(l, text);
		if (requests > 0 && s.len + n + strlen(",]}") > r->max_bytes) {
			end_event(a, r, &s, requests, ret);
			str_init(&s, a, r->max_bytes);
			str_add(&s, head_text(t, a, r));
			requests = 0;
		}
		if (requests > 0)
			str_add(&s, ",");
		str_addn(&s, text, n);
		requests += l->count;
	}
	end_event(a, r, &s, requests, ret);
}

/* Returns the first later day that has a line, or INT64_MAX if there is none. */
static int64_t day_after(const struct part *part, int64_t day)
{
	int64_t next = INT64_MAX;

	vec_foreach (const struct line *, l, &part->lines)
		if (day_of(&l->key) > day && day_of(&l->key) < next)
			next = day_of(&l->key);
	return next;
}

void tally_tell(const struct tally *t, struct arena *a, const char *gateway, int64_t now_ms,
	size_t max_bytes, struct vec *ret)
{
	vec_foreach (const struct part *, part, &t->parts) {
		struct report r = { part, gateway, now_ms, max_bytes, .lost = part->lost };

		r.day = part->lines.n > 0 ? day_after(part, INT64_MIN) : t->since_ms / 1000 / DAY_S;
		for (; r.day != INT64_MAX; r.day = day_after(part, r.day))
			day_to_events(t, a, &r, ret);
	}
}
