#include "security-svc/narrowing.h"

#include "lib/api/caller/admission.h"
#include "lib/api/caller/claims.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool audience_is_specific(const char *audience)
{
	return !str_empty(audience) && !str_eq(audience, SECURITY_ANY_AUDIENCE);
}

/* Returns whether the entry accepts all tokens that name this audience. */
static bool audience_is_included(const struct security_policy_entry *e, const char *audience)
{
	const struct security_entry rules = {
		.shared_key = e->shared_key ? &(struct shared_key_ref){ 0 } : NULL,
		.claims = e->claims,
		.validate_subscription = e->validate_subscription
	};

	if (!str_empty(e->audience))
		return str_eq(e->audience, audience) || !audience_is_specific(e->audience);
	return !security_entry_has_default_audience(&rules) ||
	       str_eq(audience, SECURITY_GATEWAY_AUDIENCE);
}

/* Returns the values of `last` that `wanted` also lists, or all of `wanted` if `last` is NULL. */
static struct json *values_intersect(
	struct arena *a, const struct json *last, const struct json *wanted)
{
	const struct vec texts = claim_values_texts(a, wanted);
	const struct vec last_texts = claim_values_texts(a, last);
	struct json *common = json_array(a);

	vec_foreach (const char *, text, &last_texts)
		if (vec_has_str(&texts, text))
			json_add_str(a, common, text);
	if (json_len(common) < last_texts.n)
		return common;
	return json_dup(a, last ? last : wanted);
}

/* Restricts the entry to the tokens that `named` admits. Returns false if there are none. */
static bool entry_intersect(
	struct arena *a, struct security_policy_entry *e, const struct security_entry *named)
{
	if (audience_is_specific(named->audience)) {
		if (!audience_is_included(e, named->audience))
			return false;
		e->audience = named->audience;
	}
	/* Malformed claims add no requirement, but still withdraw the values that they omit. */
	const bool may_add = json_len(named->claims) > 0 && !claims_error(a, named->claims);

	if (!may_add && !e->claims)
		return true;
	struct json *claims = e->claims ? json_dup(a, e->claims) : json_object(a);

	json_foreach (wanted, named->claims) {
		const char *name = json_key(wanted);
		const struct json *last = json_get(e->claims, name);

		if (!json_is_array(wanted) || (!last && !may_add))
			continue;
		struct json *values = values_intersect(a, last, wanted);

		if (json_len(values) == 0)
			return false;
		json_set(a, claims, name, values);
	}
	e->claims = claims;
	return true;
}

struct vec narrowing_apply(
	struct arena *a, struct security_policy_entry *e, const struct vec *successors)
{
	struct vec unchanged = { 0 };
	struct vec parts = { 0 };

	vec_add(a, &unchanged, e);
	vec_foreach (const struct security_entry *, named, successors) {
		struct security_policy_entry *part = arena_alloc(a, sizeof(*part));

		*part = *e;
		if (!entry_intersect(a, part, named))
			continue;
		if (str_eq(part->audience, e->audience) &&
			(part->claims == e->claims || json_equal(part->claims, e->claims)))
			return unchanged;
		vec_add(a, &parts, part);
	}
	return successors->n > 0 ? parts : unchanged;
}

void narrowing_replace_audiences(const struct security *s, struct security_policy *policy)
{
	if (s->type != policy->type)
		return;
	/* A key manager has the audience of the last entry, and each rule for API keys its own. */
	for (size_t i = 0; i < s->entries.n; i++) {
		const struct security_entry *named = s->entries.at[i];
		const size_t position = s->type == SECURITY_OAUTH ? 0 : i;
		struct security_policy_entry *e =
			position < policy->entries.n ? policy->entries.at[position] : NULL;

		if (e && audience_is_specific(named->audience) &&
			(s->type == SECURITY_OAUTH || str_eq(named->issuer, e->issuer)))
			e->audience = named->audience;
	}
}
