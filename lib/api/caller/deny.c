#include "lib/api/caller/deny.h"

#include <string.h>

#include "lib/api/caller/claims.h"
#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/json/json.h"

struct entry {
	const char *claim;
	const struct json *values;
};

const struct field deny_fields[] = {
	{ "claim", offsetof(struct entry, claim), FIELD_STRING, FIELD_REQUIRED, 0, 0 },
	{ "values", offsetof(struct entry, values), FIELD_LIST, FIELD_REQUIRED, 0, 0 },
};

/* The values of one claim in the list that is being built. */
struct denied {
	struct json *values;
	struct map known;
};

/* A deny list that is being built, with one entry for each claim and no duplicate values. */
struct list {
	struct arena *a;
	struct json *json; /* NULL until it has an entry */
	struct map claims; /* struct denied * */
};

static struct denied *claim_ensure(struct list *l, const char *claim)
{
	struct denied *d = map_get(&l->claims, span_of(claim));
	struct json *entry;

	if (d)
		return d;
	d = arena_alloc(l->a, sizeof(*d));
	d->values = json_array(l->a);
	entry = json_format(l->a, "{'claim':%s}", claim);
	json_set(l->a, entry, "values", d->values);
	if (!l->json)
		l->json = json_array(l->a);
	json_add(l->json, entry);
	map_set(l->a, &l->claims, span_of(claim), d);
	return d;
}

static void list_add(struct list *l, const char *claim, const struct json *values)
{
	const struct vec texts = claim_values_texts(l->a, values);

	vec_foreach (const char *, text, &texts) {
		struct denied *d = claim_ensure(l, claim);

		if (!map_get(&d->known, span_of(text)))
			json_add_str(l->a, d->values, text);
		map_set(l->a, &d->known, span_of(text), d);
	}
}

static void entry_decode(struct findings *f, const char *path, const struct json *v, struct list *l)
{
	struct entry e = { 0 };
	const char *why;

	fields_read(f, path, v, deny_fields, ARRAY_LEN(deny_fields), &e);
	why = e.values ? claim_values_error(l->a, e.values, SIZE_MAX) : NULL;
	if (why)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "values"), "%s", why);
	if (e.claim && strlen(e.claim) > CLAIMS_MAX_TEXT)
		finding_add(f, FINDING_INVALID_FIELD, field_path(f, path, "claim"),
			"is longer than %d bytes; shorten it", CLAIMS_MAX_TEXT);
	else if (e.claim)
		list_add(l, e.claim, e.values);
}

struct json *deny_decode(struct findings *f, const struct json *spec, bool *ret_is_too_large)
{
	const struct json *written = json_get(spec, "deny");
	struct list l = { .a = f->arena };
	size_t i = 0, bytes;

	*ret_is_too_large = json_len(written) > DENY_MAX_ENTRIES;
	if (!field_given(spec, "deny"))
		return NULL;
	if (!json_is_array(written) || *ret_is_too_large) {
		finding_add(f, FINDING_INVALID_FIELD, "spec.deny",
			"expected a list of up to %d entries such as {claim: sub, values: [user-17]}",
			DENY_MAX_ENTRIES);
		return NULL;
	}
	json_foreach (v, written)
		entry_decode(f, arena_printf(l.a, "spec.deny[%zu]", i++), v, &l);
	bytes = l.json ? strlen(json_text(l.a, l.json)) : 0;
	if (bytes <= DENY_MAX_BYTES)
		return l.json;
	*ret_is_too_large = bytes > DENY_MAX_BYTES + DENY_RESERVE_BYTES;
	finding_add(f, FINDING_INVALID_FIELD, "spec.deny",
		"has %zu bytes as JSON, the limit is %d, and %s; remove the callers whose credentials have expired",
		bytes, DENY_MAX_BYTES,
		*ret_is_too_large ? "all callers are refused"
				  : "all callers will be refused once a reserve is used up");
	return *ret_is_too_large ? NULL : l.json;
}

struct json *deny_union(struct arena *a, const struct json *x, const struct json *y)
{
	const struct json *const lists[] = { x, y };
	struct list l = { .a = a };

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_foreach (entry, lists[i])
			if (json_get_str(entry, "claim"))
				list_add(&l, json_get_str(entry, "claim"),
					json_get(entry, "values"));
	return l.json;
}
