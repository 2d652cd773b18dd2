#include "lib/api/caller/consumers.h"

#include <string.h>

#include "lib/api/caller/expiry.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_NAME = 253,
	MAX_KEYS = 4,
	MAX_SCOPE = 1024,
	MAX_CLAIMS_BYTES = 4096,
};

struct entry {
	const char *name;
	struct vec hashes;
	struct vec scopes;
	const struct json *claims;
	const char *plan;
	const char *expires;
};

const struct field consumer_fields[] = {
	{ "name", offsetof(struct entry, name), FIELD_STRING, FIELD_REQUIRED, 0, 0 },
	{ "keySha256", offsetof(struct entry, hashes), FIELD_STRINGS, 0, 0, 0 },
	{ "scopes", offsetof(struct entry, scopes), FIELD_STRINGS, 0, 0, 0 },
	{ "claims", offsetof(struct entry, claims), FIELD_OBJECT, 0, 0, 0 },
	{ "plan", offsetof(struct entry, plan), FIELD_STRING, 0, 0, 0 },
	{ "expires", offsetof(struct entry, expires), FIELD_STRING, 0, 0, 0 },
};

struct decoder {
	struct findings *f;
	const char *path;  /* the path of the current entry */
	struct map names;  /* maps each name to the path of its entry */
	struct map hashes; /* maps each hash to the path of its entry */
};

bool consumer_name_is_valid(const char *name)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.@:/";

	return *name && strlen(name) <= MAX_NAME && name[strspn(name, letters)] == '\0';
}

/* Records that the current entry uses the text. Returns the path of an earlier entry that uses it,
 * or NULL. */
static const char *text_register(const struct decoder *d, struct map *taken, const char *text)
{
	const char *earlier = map_get(taken, span_of(text));

	if (!earlier)
		map_set(d->f->arena, taken, span_of(text), (void *)(uintptr_t)d->path);
	return earlier;
}

static void name_check(struct decoder *d, const char *name)
{
	const char *path = field_path(d->f, d->path, "name");
	const char *earlier = text_register(d, &d->names, name);

	if (!consumer_name_is_valid(name))
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"is \"%.64s\", expected up to %d letters, digits and \"-_.@:/\"", name,
			MAX_NAME);
	else if (earlier)
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"\"%.64s\" is also the name of %s; rename one, or list both hashes in one entry",
			name, earlier);
}

/* Checks the hash of a key. No message quotes the value, because a user may have entered the key
 * itself by mistake. */
static void hash_check(struct decoder *d, const char *path, const char *hash)
{
	const char *earlier = text_register(d, &d->hashes, hash);

	if (strlen(hash) != (size_t)2 * SHA256_BYTES || hash[strspn(hash, "0123456789abcdef")])
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"is not a SHA-256 of 64 hexadecimal digits; apictl key new prints a key and its hash");
	else if (str_eq(hash, sha256_hex(d->f->arena, "", 0)))
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"is the hash of an empty key; apictl key new prints a key and its hash");
	else if (earlier)
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"is already a key of %s; give each consumer its own key", earlier);
}

static void hashes_check(struct decoder *d, struct vec *hashes)
{
	struct arena *a = d->f->arena;

	if (hashes->n == 0 || hashes->n > MAX_KEYS)
		finding_add(d->f, FINDING_INVALID_FIELD, field_path(d->f, d->path, "keySha256"),
			"has %zu hashes, expected 1 to %d; to shut the consumer out, remove its entry",
			hashes->n, MAX_KEYS);
	for (size_t i = 0; i < hashes->n; i++) {
		hashes->at[i] = str_lower(a, hashes->at[i]);
		hash_check(d, arena_printf(a, "%s.keySha256[%zu]", d->path, i), hashes->at[i]);
	}
}

static void scopes_check(const struct decoder *d, const struct vec *scopes)
{
	vec_foreach (const char *, scope, scopes)
		if (strlen(scope) > MAX_SCOPE || !span_is_printable(span_of(scope)) ||
			strchr(scope, ','))
			finding_add(d->f, FINDING_INVALID_FIELD,
				field_path(d->f, d->path, "scopes"),
				"has \"%.64s\", expected one scope in each element, without spaces and commas",
				scope);
}

static void claims_check(const struct decoder *d, const struct json *claims)
{
	const char *path = field_path(d->f, d->path, "claims");

	if (json_get(claims, "sub") || json_get(claims, "scope"))
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"has sub or scope, which come from name and scopes; remove it");
	if (json_get(claims, EXPIRY_CLAIM) || json_get(claims, EXPIRY_KEYS_CLAIM))
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"has " EXPIRY_CLAIM " or " EXPIRY_KEYS_CLAIM
			", which are reserved; rename it");
	if (strlen(json_text(d->f->arena, claims)) > MAX_CLAIMS_BYTES)
		finding_add(d->f, FINDING_INVALID_FIELD, path,
			"is longer than %d bytes as JSON; remove some claims", MAX_CLAIMS_BYTES);
}

static void plan_check(const struct decoder *d, const char *plan)
{
	if (!consumer_name_is_valid(plan))
		finding_add(d->f, FINDING_INVALID_FIELD, field_path(d->f, d->path, "plan"),
			"is \"%.64s\", expected the name of a RateLimiting of type subscription",
			plan);
}

/* Adds the entry's expiry to its claims. */
static void expiry_decode(const struct decoder *d, struct entry *e)
{
	struct arena *a = d->f->arena;
	struct json *claims = e->claims ? json_dup(a, e->claims) : json_object(a);
	int64_t expires_s;

	if (expiry_parse(a, e->expires, &expires_s))
		json_set_int(a, claims, EXPIRY_CLAIM, expires_s);
	else
		finding_add(d->f, FINDING_INVALID_FIELD, field_path(d->f, d->path, "expires"),
			"is \"%.64s\", expected a date such as 2027-12-31 or a time such as 2027-12-31T18:00:00Z",
			e->expires);
	e->claims = claims;
}

static size_t findings_count(const struct findings *f)
{
	return f->all.n + f->left_out;
}

char *consumer_key_id(struct arena *a, const char *name, const char *hash)
{
	return arena_printf(a, "%s %s", str_lower(a, hash), name);
}

/* Adds the keys of an entry that has errors to ret->invalid. */
static void keys_add_invalid(struct arena *a, const struct json *entry, struct consumers *ret)
{
	const char *name = json_get_str(entry, "name");

	json_foreach (hash, json_get(entry, "keySha256"))
		if (name && json_is_str(hash))
			vec_add(a, &ret->invalid, consumer_key_id(a, name, json_str(hash)));
}

static void entry_decode(struct decoder *d, const struct json *v, struct consumers *ret)
{
	const size_t before = findings_count(d->f);
	struct arena *a = d->f->arena;
	struct entry e = { 0 };

	fields_read(d->f, d->path, v, consumer_fields, ARRAY_LEN(consumer_fields), &e);
	if (!e.name)
		return;
	name_check(d, e.name);
	hashes_check(d, &e.hashes);
	scopes_check(d, &e.scopes);
	if (e.claims)
		claims_check(d, e.claims);
	if (e.plan)
		plan_check(d, e.plan);
	if (e.expires)
		expiry_decode(d, &e);
	if (findings_count(d->f) > before)
		keys_add_invalid(a, v, ret);
	else
		json_add(ret->valid,
			json_prune(json_format(a,
				"{'name':%s,'keySha256':%j,'scopes':%j,'claims':%j,'plan':%s}",
				e.name, json_of_texts(a, &e.hashes),
				e.scopes.n > 0 ? json_of_texts(a, &e.scopes) : NULL, e.claims,
				e.plan)));
}

/* Returns the result for a list that is refused as a whole: all its keys are invalid. */
static struct consumers consumers_all_invalid(struct arena *a, const struct json *written)
{
	struct consumers ret = { .valid = json_array(a) };

	json_foreach (v, written)
		keys_add_invalid(a, v, &ret);
	return ret;
}

/* Adds a single warning for all consumers, because many would crowd errors out of the findings. */
static void ambiguous_expiries_warn(struct findings *f, const struct json *written)
{
	const char *first = NULL, *path = NULL;
	size_t i = 0, n = 0;

	json_foreach (v, written) {
		const char *expires = json_get_str(v, "expires");

		if (expires && expiry_is_ambiguous(expires) && n++ == 0) {
			first = expires;
			path = arena_printf(f->arena, "spec.consumers[%zu].expires", i);
		}
		i++;
	}
	if (first)
		finding_add(f, FINDING_ADJUSTED, path,
			"is \"%s\", as kustomize rewrites a date without quotes, so the keys end when that day begins; "
			"write \"%.10s\" in quotes to include the day, or else the date before it%s",
			first, first,
			n > 1 ? arena_printf(f->arena, " (and %zu more like it)", n - 1) : "");
}

struct consumers consumers_decode(struct findings *f, const struct json *spec)
{
	const struct json *written = json_get(spec, "consumers");
	struct consumers ret = { 0 };
	struct decoder d = { .f = f };
	size_t i = 0, bytes;

	/* Removing the last entry in YAML leaves `consumers: null`. That must count as an empty
	 * list, which admits nobody, whereas a Security without the field accepts keys that it does
	 * not list. */
	if (!written)
		return ret;
	ret.valid = json_array(f->arena);
	if (json_is_null(written))
		return ret;
	if (!json_is_array(written) || json_len(written) > CONSUMERS_MAX) {
		finding_add(f, FINDING_INVALID_FIELD, "spec.consumers",
			"expected a list of up to %d entries such as {name: billing-job, keySha256: [HASH]}",
			CONSUMERS_MAX);
		return consumers_all_invalid(f->arena, written);
	}
	json_foreach (v, written) {
		d.path = arena_printf(f->arena, "spec.consumers[%zu]", i++);
		entry_decode(&d, v, &ret);
	}
	ambiguous_expiries_warn(f, written);
	bytes = strlen(json_text(f->arena, ret.valid));
	if (bytes <= CONSUMERS_MAX_BYTES)
		return ret;
	finding_add(f, FINDING_INVALID_FIELD, "spec.consumers",
		"has %zu bytes as JSON, the limit is %d; remove claims or consumers", bytes,
		CONSUMERS_MAX_BYTES);
	return consumers_all_invalid(f->arena, written);
}

struct vec consumers_plans(struct arena *a, const struct json *list)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct map known = { 0 };
	struct vec plans = { 0 };

	json_foreach (consumer, list) {
		const char *plan = json_get_str(consumer, "plan");

		if (!plan || map_get(&known, span_of(plan)))
			continue;
		map_set(scratch, &known, span_of(plan), &known);
		vec_add(a, &plans, arena_dup(a, plan));
	}
	return plans;
}
