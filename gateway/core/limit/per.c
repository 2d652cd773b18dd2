/* Implements a rate limit's field `per`, which gives each value of a claim, a header or the
 * client's address its own counter. An override sets a different limit for one such value. */
#include "gateway/core/limit/per.h"

#include <stdlib.h>

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/jwt/claims.h"
#include "gateway/core/contract/field.h"
#include "gateway/core/http/header.h"
#include "gateway/core/limit/condition.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

static int overrides_compare(const void *x, const void *y)
{
	const struct limit_override *a = x, *b = y;

	if (a->key_bytes != b->key_bytes)
		return a->key_bytes < b->key_bytes ? -1 : 1;
	return memcmp(a->key, b->key, a->key_bytes);
}

static bool overrides_index(struct loader *l, struct limit *limit)
{
	if (limit->per != LIMIT_PER_CLAIM && limit->per != LIMIT_PER_ADDRESS)
		return field_bad(l, "overrides", "a limit per claim or per address");
	for (size_t i = 0; i < limit->n_overrides; i++) {
		struct limit_override *o = &limit->overrides[i];
		struct span key = span_of(o->value);

		if (key.n == 0)
			return field_bad(l, "overrides", "values that are not empty");
		if (limit->per == LIMIT_PER_ADDRESS)
			key = address_network(key, arena_alloc(l->a, ADDRESS_BYTES));
		o->key = key.at;
		o->key_bytes = key.n;
	}
	qsort(limit->overrides, limit->n_overrides, sizeof(*limit->overrides), overrides_compare);
	for (size_t i = 1; i < limit->n_overrides; i++)
		if (overrides_compare(&limit->overrides[i - 1], &limit->overrides[i]) == 0)
			return field_bad(l, "overrides", "each value once");
	return limit->per != LIMIT_PER_CLAIM ||
	       claims_register(l, &l->c->rule_claims, limit->per_name);
}

bool per_finish(struct loader *l, struct limit *limit)
{
	if (limit->per == LIMIT_PER_HEADER && !header_name_is_lower(span_of(limit->per_name).at))
		return field_bad(l, "perName", "a header name in lower case");
	if (limit->per == LIMIT_PER_CLAIM && str_empty(limit->per_name))
		return field_bad(l, "perName", "a claim's name");
	if (limit->per == LIMIT_PER_CLAIM && !claims_register(l, &l->c->claims, limit->per_name))
		return false;
	return limit->n_overrides == 0 || overrides_index(l, limit);
}

struct span per_value(const struct limit *limit, const struct core_request *r,
	const struct token *t, char buffer[ADDRESS_BYTES])
{
	struct span value;
	size_t n = 0;

	if (limit->per == LIMIT_PER_CLAIM)
		return claim_text(t, limit->per_name);
	if (limit->per == LIMIT_PER_ADDRESS)
		return address_network(r->client, buffer);
	return r->header && r->header(r->arg, limit->per_name, &value, &n) && n == 1 ? value
										     : span_of("");
}

static const struct limit_override *override_find(const struct limit *limit, struct span value)
{
	const struct limit_override wanted = { .key = value.at, .key_bytes = value.n };

	return bsearch(
		&wanted, limit->overrides, limit->n_overrides, sizeof(wanted), overrides_compare);
}

static int64_t override_bytes(const struct limit *limit, const struct limit_override *o)
{
	return limit->counts_cost && o->cost > 0 ? o->cost : limit->bytes;
}

static bool override_is_higher(const struct limit *limit, const struct limit_override *o,
	const struct limit_override *other)
{
	if (o->count != other->count)
		return o->count > other->count;
	return override_bytes(limit, o) > override_bytes(limit, other);
}

/* Returns the highest override among those that match a value of the claim, which
 * may be a list. Returns NULL if none matches. */
static const struct limit_override *override_of_claim(
	const struct limit *limit, const struct token *t)
{
	const struct limit_override *highest = NULL;

	for (const char *value = NULL; (value = claim_value_next(t, limit->per_name, value));) {
		const struct limit_override *o = override_find(limit, span_of(value));

		if (o && (!highest || override_is_higher(limit, o, highest)))
			highest = o;
	}
	return highest;
}

const struct limit *per_limit(
	struct arena *a, const struct limit *limit, struct span value, const struct token *t)
{
	const struct limit_override *found;
	struct limit *copy;

	if (limit->n_overrides == 0)
		return limit;
	found = override_find(limit, value);
	if (!found && limit->per == LIMIT_PER_CLAIM)
		found = override_of_claim(limit, t);
	if (!found)
		return limit;
	copy = arena_alloc(a, sizeof(*copy));
	*copy = *limit;
	copy->count = found->count;
	copy->bytes = override_bytes(limit, found);
	return copy;
}
