#include "gateway/core/auth/revoked.h"

#include <stdint.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

#define HASH_PREFIX "hash:"

enum {
	HASH_BYTES = 12,
	CLIENT_TYPE_BYTES = 2, /* "P_" or "S_" */
	MAX_TIME_DIGITS = 12,
};

/* Open addressing; at least half of the slots are free. */
struct set {
	struct span *slots; /* at NULL: free */
	size_t mask;
};

struct revoked {
	struct set ids;
	struct set keys;
	struct set hashes; /* the rest of each one's line follows it, before end */
	const char *end;
	const char *api;
	size_t n;
	bool api_is_blocked;
	bool lacks_bindings;
	struct vec api_lines;	 /* const char *: the states of all APIs */
	struct vec deprecations; /* struct deprecation * */
};

/* ---- sets of texts ---- */

static void set_init(struct set *s, struct arena *a, size_t n)
{
	size_t slots = 2;

	while (slots < 2 * n)
		slots *= 2;
	s->slots = arena_alloc(a, slots * sizeof(*s->slots));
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
static struct span *slot_of(const struct set *s, struct span text)
{
	size_t i = hash(text) & s->mask;

	while (s->slots[i].at &&
		(s->slots[i].n != text.n || memcmp(s->slots[i].at, text.at, text.n) != 0))
		i = (i + 1) & s->mask;
	return &s->slots[i];
}

static bool set_has(const struct set *s, struct span text)
{
	return s->slots && text.n > 0 && slot_of(s, text)->at;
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
	*slot_of(to, text) = text;
	r->n++;
}

struct revoked *revoked_read(struct arena *a, const char *text, size_t n)
{
	struct revoked *r = arena_alloc(a, sizeof(*r));
	struct span left = { text, n };
	struct span entry;

	set_init(&r->ids, a, occurrences(text, n, '\n') + 1);
	while (next_entry(&left, &entry))
		add(r, &r->ids, entry);
	return r;
}

/* ---- the portal's ---- */

static size_t word_length(struct span s)
{
	size_t n = 0;

	while (n < s.n && !is_blank(s.at[n]))
		n++;
	return n;
}

static bool equals(struct span s, const char *text)
{
	return s.n == strlen(text) && memcmp(s.at, text, s.n) == 0;
}

/* Cuts the first word off. */
static struct span next_word(struct span *left)
{
	const struct span word = { left->at, word_length(*left) };

	left->at += word.n;
	for (left->n -= word.n; left->n > 0 && is_blank(*left->at); left->n--)
		left->at++;
	return word;
}

static bool next_time(struct span *left, int64_t *ret)
{
	const struct span word = next_word(left);

	*ret = 0;
	for (size_t i = 0; i < word.n; i++) {
		if (i == MAX_TIME_DIGITS || word.at[i] < '0' || word.at[i] > '9')
			return false;
		*ret = *ret * 10 + (word.at[i] - '0');
	}
	return word.n > 0;
}

static void read_api_state(struct arena *a, struct revoked *r, struct span state)
{
	struct deprecation *d = arena_alloc(a, sizeof(*d));

	if (equals(state, "blocked")) {
		r->api_is_blocked = true;
	} else if (equals(next_word(&state), "deprecated") && next_time(&state, &d->since_s) &&
		   next_time(&state, &d->sunset_s)) {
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

struct revoked_alias revoked_alias(const char *api, const char *base_path)
{
	static const unsigned char zeros[SIPHASH_KEY_BYTES];
	struct revoked_alias alias = { "~" };
	uint64_t key[2];
	uint64_t sum[2];

	siphash(zeros, api, strlen(api), key);
	siphash((const unsigned char *)key, base_path, strlen(base_path), sum);
	for (size_t i = 0; i < sizeof(alias.text) - 2; i++)
		alias.text[i + 1] = "0123456789abcdef"[sum[i / 16] >> (i % 16 * 4) & 15];
	return alias;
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
		const struct span name = next_word(&state);

		if (equals(name, own) || equals(name, alias))
			read_api_state(a, r, state);
	}
	return r;
}

struct revoked *revoked_read_live(struct arena *a, const char *text, size_t n, const char *api)
{
	struct revoked *r = arena_alloc(a, sizeof(*r));
	struct span left = { text, n };
	struct span entry;

	set_init(&r->ids, a, occurrences(text, n, '\n') + 1);
	set_init(&r->keys, a, occurrences(text, n, '*'));
	if (memmem(text, n, HASH_PREFIX, strlen(HASH_PREFIX)))
		set_init(&r->hashes, a, occurrences(text, n, ':'));
	r->lacks_bindings = span_is(span_before(left, '\n'), REVOKED_WITHOUT_BINDINGS);
	r->end = text + n;
	while (next_entry(&left, &entry)) {
		if (word_length(entry) == entry.n) {
			struct set *to = is_key(&entry) ? &r->keys : &r->ids;

			add(r, to, entry);
		} else if (entry.n > strlen(HASH_PREFIX) && str_starts(entry.at, HASH_PREFIX)) {
			entry = next_word(&entry);
			*slot_of(&r->hashes, entry) = entry;
		} else if (span_starts_nocase(entry, "api:")) {
			vec_add(a, &r->api_lines, arena_dupn(a, entry.at, entry.n));
		}
	}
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

/* The random part of the client id is the key, so only its holders can find a line. */
const char *revoked_hash(
	struct arena *a, const char *id, const char *api, const char *title, const char *version)
{
	const size_t n = strlen(api) + strlen(title) + strlen(version) + 3;
	char *text = arena_alloc(a, n + sizeof(HASH_PREFIX) + (size_t)2 * HASH_BYTES);
	uint64_t sum[2];

	if (strlen(id) < CLIENT_TYPE_BYTES + SIPHASH_KEY_BYTES || id[1] != '_')
		return NULL;
	stpcpy(stpcpy(stpcpy(text, api) + 1, title) + 1, version);
	siphash((const unsigned char *)id + CLIENT_TYPE_BYTES, text, n, sum);
	stpcpy(stpcpy(text, HASH_PREFIX), hex(a, sum, HASH_BYTES));
	return text;
}

static bool has_hashes(const struct revoked *r)
{
	return r && r->api && r->hashes.slots;
}

static const char *hash_value(const struct revoked *r, struct arena *a, const char *word)
{
	struct span rest = *slot_of(&r->hashes, span_of(word));

	if (!rest.at)
		return NULL;
	rest = span_from((struct span){ rest.at, (size_t)(r->end - rest.at) }, rest.n);
	rest = line_of(&rest);
	return arena_dupn(a, rest.at, rest.n);
}

const char *revoked_plan(const struct revoked *r, struct arena *a, const char *id,
	const char *title, const char *version)
{
	return has_hashes(r) ? hash_value(r, a, revoked_hash(a, id, r->api, title, version)) : NULL;
}

bool revoked_is_suspended(const struct revoked *r, struct arena *a, const char *id)
{
	return has_hashes(r) && hash_value(r, a, revoked_hash(a, id, "", "", ""));
}

/* No API's name has a blank, so no gateway can take a binding for a plan. */
const char *revoked_binding_hash(
	struct arena *a, const char *id, const char *api, const char *title, const char *version)
{
	return revoked_hash(a, id, arena_printf(a, "joined %s", api), title, version);
}

bool revoked_is_bound(const struct revoked *r, struct arena *a, const char *id, const char *title,
	const char *version)
{
	const char *keys;

	if (r && r->lacks_bindings)
		return true;
	if (!has_hashes(r))
		return false;
	keys = hash_value(r, a, revoked_binding_hash(a, id, r->api, title, version));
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
