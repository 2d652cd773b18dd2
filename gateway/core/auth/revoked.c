#include "gateway/core/auth/revoked.h"

#include <stdint.h>

#include "gateway/core/auth/live/client.h"
#include "lib/base/arena.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

/* A part of the list's text. A span would take twice the memory. */
struct slot {
	uint32_t start;
	uint32_t n; /* 0 if the slot is free */
};

/* Open addressing; at least half of the slots are free. */
struct set {
	const char *list;
	struct slot *slots;
	size_t mask;
};

struct revoked {
	struct set ids;
	struct set keys;
	/* The first words of lines. The rest of each line follows its word in `text`. */
	struct set records;
	struct span text;
	const char *api;
	size_t n;
	bool api_is_blocked;
	/* These save the hashing if the list has no line of that kind. */
	bool has_hashes;
	bool has_blocks;
	bool has_suspensions;
	struct vec api_lines;	 /* const char *: the states of all APIs */
	struct vec deprecations; /* struct deprecation * */
};

/* ---- sets of texts ---- */

static void set_init(struct set *s, struct arena *a, const char *list, size_t n)
{
	size_t slots = 2;

	while (slots < 2 * n)
		slots *= 2;
	s->slots = arena_alloc(a, slots * sizeof(*s->slots));
	s->list = list;
	s->mask = slots - 1;
}

/* Eight bytes at a time: FNV-1a costs as much as the rest of a look-up. */
static uint64_t hash(struct span text)
{
	uint64_t h = text.n;
	uint64_t word;

	while (text.n >= sizeof(word)) {
		memcpy(&word, text.at, sizeof(word));
		h = (h ^ word) * UINT64_C(0x9e3779b97f4a7c15);
		h ^= h >> 32;
		text.at += sizeof(word);
		text.n -= sizeof(word);
	}
	word = 0;
	if (text.n > 0)
		memcpy(&word, text.at, text.n);
	h = (h ^ word) * UINT64_C(0x9e3779b97f4a7c15);
	return h ^ h >> 32;
}

/* Its slot, or the free one where it belongs. */
static struct slot *slot_of(const struct set *s, struct span text)
{
	size_t i = hash(text) & s->mask;

	while (s->slots[i].n > 0 && (s->slots[i].n != text.n || memcmp(s->list + s->slots[i].start,
									text.at, text.n) != 0))
		i = (i + 1) & s->mask;
	return &s->slots[i];
}

static bool set_has(const struct set *s, struct span text)
{
	return s->slots && text.n > 0 && slot_of(s, text)->n > 0;
}

static void set_add(struct set *s, struct span text)
{
	*slot_of(s, text) = (struct slot){ (uint32_t)(text.at - s->list), (uint32_t)text.n };
}

/* ---- reading ---- */

static bool is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\r';
}

/* Cuts the first line off, without blanks around it. */
static struct span line_of(struct span *left)
{
	const char *end = memchr(left->at, '\n', left->n);
	struct span line = { left->at, end ? (size_t)(end - left->at) : left->n };
	size_t used = line.n + (end != NULL);

	left->at += used;
	left->n -= used;
	for (; line.n > 0 && is_blank(*line.at); line.n--)
		line.at++;
	while (line.n > 0 && is_blank(line.at[line.n - 1]))
		line.n--;
	return line;
}

/* The next line that is an entry; false: there is none. */
static bool next_entry(struct span *left, struct span *ret)
{
	while (left->n > 0) {
		*ret = line_of(left);
		if (ret->n > 0 && *ret->at != '#')
			return true;
	}
	return false;
}

static size_t occurrences(const char *text, size_t n, char c)
{
	size_t found = 0;

	for (size_t i = 0; i < n; i++)
		found += text[i] == c;
	return found;
}

static void add(struct revoked *r, struct set *to, struct span text)
{
	set_add(to, text);
	r->n++;
}

struct revoked *revoked_read(struct arena *a, const char *text, size_t n)
{
	struct revoked *r = arena_alloc(a, sizeof(*r));
	struct span left = { text, n };
	struct span entry;

	set_init(&r->ids, a, text, occurrences(text, n, '\n') + 1);
	while (next_entry(&left, &entry))
		add(r, &r->ids, entry);
	return r;
}

/* ---- the portal's ---- */

static bool next_time(struct span *left, int64_t *ret)
{
	return live_number_parse(live_next_word(left), ret);
}

static void read_api_state(struct arena *a, struct revoked *r, struct span state)
{
	struct deprecation *d = arena_alloc(a, sizeof(*d));

	if (span_is(state, "blocked")) {
		r->api_is_blocked = true;
	} else if (span_is(live_next_word(&state), "deprecated") &&
		   next_time(&state, &d->since_s) && next_time(&state, &d->sunset_s)) {
		d->base_path = arena_dupn(a, state.at, state.n);
		vec_add(a, &r->deprecations, d);
	}
}

static bool is_key(struct span *entry)
{
	if (entry->n < 3 || memcmp(entry->at + entry->n - 2, ".*", 2) != 0)
		return false;
	entry->n -= 2;
	return true;
}

struct revoked *revoked_for_api(struct arena *a, const struct revoked *list, const char *api)
{
	const char *own = arena_printf(a, "api:%s", api);
	const char *alias = arena_printf(a, "api:%s", revoked_alias(api, "").text);
	struct revoked *r = arena_alloc(a, sizeof(*r));

	*r = *list;
	r->api = arena_dup(a, api);
	vec_foreach (const char *, line, &list->api_lines) {
		struct span state = span_of(line);
		const struct span name = live_next_word(&state);

		if (span_is(name, own) || span_is(name, alias))
			read_api_state(a, r, state);
	}
	return r;
}

/* Returns the set to which a line belongs, and shortens the line to its text in that set. */
static struct set *set_for(struct revoked *r, struct span *line)
{
	struct span rest = *line;

	*line = live_next_word(&rest);
	if (rest.n > 0)
		return &r->records;
	return is_key(line) ? &r->keys : &r->ids;
}

static void sets_init(struct arena *a, struct revoked *r)
{
	struct span left = r->text;
	size_t n_records = 0;
	size_t n_keys = 0;
	size_t n_ids = 0;
	struct span line;

	while (next_entry(&left, &line)) {
		const struct set *s = set_for(r, &line);

		n_records += s == &r->records;
		n_keys += s == &r->keys;
		n_ids += s == &r->ids;
	}
	set_init(&r->records, a, r->text.at, n_records);
	set_init(&r->keys, a, r->text.at, n_keys);
	set_init(&r->ids, a, r->text.at, n_ids);
}

/* Returns the rest of the line that begins with the word. It is empty if there is no such line. */
static struct span record_get(const struct revoked *r, const char *word)
{
	const struct slot *slot;
	struct span rest;

	if (!r || !r->records.slots)
		return span_of("");
	slot = slot_of(&r->records, span_of(word));
	if (slot->n == 0)
		return span_of("");
	rest = span_from(r->text, (size_t)slot->start + slot->n);
	return line_of(&rest);
}

static void line_read(struct arena *a, struct revoked *r, struct span line)
{
	struct span word = line;
	struct set *to = set_for(r, &word);

	if (to != &r->records) {
		add(r, to, word);
		return;
	}
	set_add(to, word);
	r->has_hashes |= span_starts_nocase(line, "hash:");
	r->has_blocks |= span_starts_nocase(line, "block:");
	r->has_suspensions |= span_is(span_trim(span_from(line, word.n)), "suspended");
	if (span_starts_nocase(line, "api:"))
		vec_add(a, &r->api_lines, arena_dupn(a, line.at, line.n));
}

struct revoked *revoked_read_live(struct arena *a, const char *text, size_t n, const char *api)
{
	struct revoked *r = arena_alloc(a, sizeof(*r));
	struct span left = { text, n };
	struct span line;

	r->text = left;
	sets_init(a, r);
	while (next_entry(&left, &line))
		line_read(a, r, line);
	return api ? revoked_for_api(a, r, api) : r;
}

/* ---- look-ups ---- */

bool revoked_has(const struct revoked *r, const char *id)
{
	struct span wanted = { id, strlen(id) };

	if (!r || r->n == 0)
		return false;
	if (set_has(&r->ids, wanted))
		return true;
	for (const char *dot = strchr(id, '.'); dot && r->keys.slots; dot = strchr(dot + 1, '.'))
		if (set_has(&r->keys, (struct span){ id, (size_t)(dot - id) }))
			return true;
	return false;
}

bool revoked_has_key(const struct revoked *r, const char *key_id)
{
	return r && r->n > 0 && set_has(&r->keys, (struct span){ key_id, strlen(key_id) });
}

enum live_status revoked_judge(const struct revoked *r, struct arena *a, const char *jti)
{
	const struct span client = live_client_id(jti);
	char word[sizeof("client:") + LIVE_HASH_DIGITS];
	struct span state;

	if (revoked_is_suspended(r, a, jti))
		return LIVE_SUSPENDED;
	if (revoked_has(r, jti))
		return LIVE_REVOKED;
	if (!r || client.n == 0)
		return LIVE_VALID;
	stpcpy(stpcpy(word, "client:"), live_id_hash(client).text);
	state = record_get(r, word);
	return state.n > 0 && live_client_revokes(state, jti) ? LIVE_REVOKED : LIVE_VALID;
}

struct live_document revoked_document(const struct revoked *r, const char *base_path)
{
	struct live_document d = { .is_blocked = revoked_blocks_api(r), .names = span_of("") };
	char word[sizeof("document:") + sizeof(struct revoked_alias)];
	struct span rest;
	struct span key;

	if (!r || !r->api)
		return d;
	stpcpy(stpcpy(word, "document:"), revoked_alias(r->api, *base_path ? base_path : "/").text);
	rest = record_get(r, word);
	if (rest.n == 0)
		return d;
	key = live_next_word(&rest);
	if (key.n == LIVE_HASH_DIGITS)
		memcpy(d.key.text, key.at, key.n);
	/* A malformed line fails closed. */
	d.is_blocked |= !span_is(live_next_word(&rest), "served") || !*d.key.text;
	d.names = rest;
	return d;
}

static bool has_hashes(const struct revoked *r)
{
	return r && r->api && r->has_hashes;
}

static const char *hash_value(const struct revoked *r, struct arena *a, const char *word)
{
	const struct span value = record_get(r, word);

	return value.n > 0 ? arena_dupn(a, value.at, value.n) : NULL;
}

const char *revoked_plan(const struct revoked *r, struct arena *a, const char *id, const char *key)
{
	return has_hashes(r)
		       ? hash_value(r, a, live_subscription_hash(a, LIVE_PLAN, id, r->api, key))
		       : NULL;
}

bool revoked_is_suspended(const struct revoked *r, struct arena *a, const char *id)
{
	return r && r->has_suspensions && hash_value(r, a, live_application_hash(a, id));
}

enum live_block revoked_subscription_block(
	const struct revoked *r, struct arena *a, const char *id, const char *key)
{
	struct span keys;

	if (!r || !r->api || !r->has_blocks)
		return LIVE_BLOCKS_NOTHING;
	keys = record_get(r, live_subscription_hash(a, LIVE_BLOCK, id, r->api, key));
	if (keys.n == 0 || (span_is(keys, "production") && str_starts(id, "S_")))
		return LIVE_BLOCKS_NOTHING;
	return span_is(keys, "keys") ? LIVE_BLOCKS_API_KEYS : LIVE_BLOCKS_CLIENT;
}

bool revoked_is_bound(const struct revoked *r, struct arena *a, const char *id, const char *key)
{
	const char *keys;

	if (!has_hashes(r))
		return false;
	keys = hash_value(r, a, live_subscription_hash(a, LIVE_BINDING, id, r->api, key));
	return str_eq(keys, "all") || (str_eq(keys, "sandbox") && str_starts(id, "S_"));
}

bool revoked_blocks_api(const struct revoked *r)
{
	return r && r->api_is_blocked;
}

size_t revoked_count(const struct revoked *r)
{
	return r ? r->n : 0;
}

const struct deprecation *revoked_deprecation(const struct revoked *r, const char *base_path)
{
	const char *path = *base_path ? base_path : "/";

	if (!r)
		return NULL;
	vec_foreach (const struct deprecation *, d, &r->deprecations)
		if (str_eq(d->base_path, path) ||
			str_eq(d->base_path, revoked_alias(r->api, path).text))
			return d;
	return NULL;
}
