/* Validates and evaluates an API's header rules. A rule sets a header to a fixed value, sets it
 * from a claim of the caller's token or from the request, or removes it. */
#include "gateway/core/http/header_rules.h"

#include "gateway/core/auth/jwt/claims.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/http/header.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* ---- what a rule may contain ---- */

static bool name_is(struct span name, const char *other)
{
	return header_names_match(name, span_of(other));
}

/* Returns whether the gateway reserves the header. That includes Vary, which CORS and compression
 * set for caches, and traceparent, which tracing sets. */
static bool name_is_reserved(struct span name, enum header_action action)
{
	if (header_is_denied(name, HEADER_BY_HOOK | HEADER_BY_EXAMPLE))
		return true;
	if (action == HEADER_CHANGE_IN_RESPONSE)
		return name_is(name, "vary");
	/* A rule may set X-Forwarded-Prefix, because the gateway only drops the client's value and
	 * sets none itself. */
	if (action == HEADER_SET_IN_REQUEST && name_is(name, "x-forwarded-prefix"))
		return false;
	if (action == HEADER_REMOVE_FROM_REQUEST &&
		(name_is(name, "x-real-ip") || name_is(name, "x-forwarded-port")))
		return false;
	return header_is_denied(name, HEADER_BY_CLIENT) ||
	       (action == HEADER_SET_IN_REQUEST && name_is(name, "traceparent"));
}

const char *header_rule_name_error(const char *name, enum header_action action)
{
	const struct span s = span_of(name);

	if (s.n > HEADER_RULES_MAX_NAME || !header_name_is_valid(s))
		return "is not a header name; use up to 128 letters, digits and hyphens";
	if (action != HEADER_CHANGE_IN_RESPONSE && name_is(s, "x-forwarded-for"))
		return "is reserved for the gateway; to send only the client's address, write fromRequest: {X-Forwarded-For: address}";
	if (name_is_reserved(s, action))
		return "is reserved for the gateway; remove this entry";
	if (action == HEADER_SET_IN_REQUEST && name_is(s, "authorization"))
		return "carries a secret, which does not belong here; use a Secret of spec.backendSecrets with the entries header and value";
	return NULL;
}

const char *header_rule_value_error(const char *value)
{
	if (strlen(value) > CONTRACT_MAX_TEXT)
		return "is longer than 4096 bytes; shorten it";
	for (const unsigned char *c = (const unsigned char *)value; *c; c++)
		if (*c < ' ' || *c > '~')
			return "has a line break or another character that is not printable ASCII; remove it";
	return NULL;
}

enum request_value request_value_parse(const char *name)
{
	static const char *const names[] = { [REQUEST_ADDRESS] = "address",
		[REQUEST_URI] = "uri",
		[REQUEST_URL] = "url",
		[REQUEST_PREFIX] = "prefix",
		[REQUEST_ID] = "requestId" };

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (str_eq(name, names[i]))
			return (enum request_value)i;
	return REQUEST_VALUE_UNKNOWN;
}

const char *header_rule_request_error(const char *name, enum request_value value)
{
	if (name_is(span_of(name), "x-forwarded-for"))
		return value == REQUEST_ADDRESS ? NULL : "can only have the value address";
	if (name_is(span_of(name), "x-forwarded-prefix"))
		return value == REQUEST_PREFIX ? NULL : "can only have the value prefix";
	return header_rule_name_error(name, HEADER_SET_IN_REQUEST);
}

/* ---- in the contract's file ---- */

static bool name_add(
	struct loader *l, struct header_rules *rules, const char *name, enum header_action action)
{
	const char *why = header_rule_name_error(name, action);

	rules->names[rules->n_names++] = span_of(name);
	return !why || err_set(l->err, ERR_INVALID, "\"%.128s\" %s", name, why);
}

/* Arranges for the claim behind a header to be extracted from tokens. If a routing condition
 * (`when`) tests that header, the elements of a list are also extracted separately. */
static bool claim_header_register(struct loader *l, const struct answer_header *h)
{
	struct contract *c = l->c;
	bool is_compared = false;

	for (size_t i = 0; i < c->n_endpoints; i++)
		for (size_t k = 0; k < c->endpoints[i].n_whens; k++)
			is_compared |= header_names_match(
				span_of(h->name), span_of(c->endpoints[i].whens[k].header));
	return claims_register(l, &c->claims, h->value) &&
	       (!is_compared || claims_register(l, &c->rule_claims, h->value));
}

static bool request_entry_add(
	struct loader *l, struct header_rules *rules, const struct answer_header *h)
{
	const enum request_value value = request_value_parse(h->value);

	if (value == REQUEST_VALUE_UNKNOWN || header_rule_request_error(h->name, value))
		return field_bad(l, "fromRequest", "known values, and no reserved headers");
	rules->names[rules->n_names++] = span_of(h->name);
	rules->replaces_forwarded_for |= name_is(span_of(h->name), "x-forwarded-for");
	return true;
}

static bool rules_finish(struct loader *l, struct header_rules *rules,
	enum header_action set_action, enum header_action remove_action)
{
	const size_t n = rules->n_set + rules->n_from_claims + rules->n_from_request +
			 rules->withheld.n + rules->remove.n;

	rules->names = arena_alloc(l->a, (n + 1) * sizeof(*rules->names));
	for (size_t i = 0; i < rules->n_set; i++) {
		if (!name_add(l, rules, rules->set[i].name, set_action))
			return false;
		if (header_rule_value_error(rules->set[i].value))
			return field_bad(l, "set", "values of printable ASCII");
	}
	for (size_t i = 0; i < rules->n_from_claims; i++)
		if (!name_add(l, rules, rules->from_claims[i].name, set_action) ||
			!claim_header_register(l, &rules->from_claims[i]))
			return false;
	for (size_t i = 0; i < rules->n_from_request; i++)
		if (!request_entry_add(l, rules, &rules->from_request[i]))
			return false;
	for (size_t i = 0; i < rules->withheld.n; i++)
		if (!name_add(l, rules, rules->withheld.at[i], set_action))
			return false;
	for (size_t i = 0; i < rules->remove.n; i++)
		if (!name_add(l, rules, rules->remove.at[i], remove_action))
			return false;
	return true;
}

bool request_headers_finish(struct loader *l, void *object)
{
	return rules_finish(l, object, HEADER_SET_IN_REQUEST, HEADER_REMOVE_FROM_REQUEST);
}

bool response_headers_finish(struct loader *l, void *object)
{
	struct header_rules *rules = object;

	if (rules->n_from_claims > 0)
		return field_bad(l, "fromClaims", "none in a response");
	if (rules->n_from_request > 0)
		return field_bad(l, "fromRequest", "none in a response");
	return rules_finish(l, rules, HEADER_CHANGE_IN_RESPONSE, HEADER_CHANGE_IN_RESPONSE);
}

bool header_rules_eq(const struct header_rules *x, const struct header_rules *y)
{
	if (!x || !y)
		return x == y;
	if (x->n_set != y->n_set || x->n_names != y->n_names)
		return false;
	/* `names` begins with the names of `set`, in the same order. */
	for (size_t i = 0; i < x->n_names; i++)
		if (!header_names_match(x->names[i], y->names[i]) ||
			(i < x->n_set && !str_eq(x->set[i].value, y->set[i].value)))
			return false;
	return true;
}

/* ---- for each message ---- */

bool header_rules_replace(const struct header_rules *rules, struct span name)
{
	for (size_t i = 0; i < rules->n_names; i++)
		if (rules->names[i].n == name.n && header_names_match(rules->names[i], name))
			return true;
	return false;
}

/* Returns whether an entry of `remove` with a final "*" covers the name. Such an entry spares the
 * headers that frame and route the request, which no rule may name. */
static bool prefixes_cover(const struct header_rules *rules, struct span name)
{
	for (size_t i = 0; i < rules->remove.n; i++) {
		const char *entry = rules->remove.at[i];
		const size_t n = strlen(entry) - 1;

		if (str_ends(entry, "*") && name.n >= n &&
			header_names_match((struct span){ entry, n }, (struct span){ name.at, n }))
			return !header_is_denied(name, HEADER_BY_HOOK | HEADER_BY_EXAMPLE);
	}
	return false;
}

/* Returns whether the name is an identity header of a family that the backend gets from claims, at
 * this operation or another. The backend then trusts the gateway for the whole family. */
static bool family_is_from_claims(const struct header_rules *rules, struct span name)
{
	if (rules->n_from_claims == 0 && rules->withheld.n == 0)
		return false;
	const enum identity_family family = header_identity_family(name);

	if (family == IDENTITY_NONE)
		return false;
	for (size_t i = 0; i < rules->n_from_claims; i++)
		if (header_identity_family(span_of(rules->from_claims[i].name)) == family)
			return true;
	for (size_t i = 0; i < rules->withheld.n; i++)
		if (header_identity_family(span_of(rules->withheld.at[i])) == family)
			return true;
	return false;
}

bool header_rules_strip(const struct header_rules *rules, struct span name)
{
	return header_rules_replace(rules, name) || prefixes_cover(rules, name) ||
	       family_is_from_claims(rules, name);
}

static const struct answer_header *entry_find(
	const struct answer_header *list, size_t n, struct span name)
{
	for (size_t i = 0; i < n; i++)
		if (name_is(name, list[i].name))
			return &list[i];
	return NULL;
}

static bool words_have_header(const struct contract_words *names, struct span name)
{
	for (size_t i = 0; i < names->n; i++)
		if (name_is(name, names->at[i]))
			return true;
	return false;
}

static bool rules_set(const struct header_rules *rules, struct span name)
{
	return entry_find(rules->set, rules->n_set, name) ||
	       entry_find(rules->from_claims, rules->n_from_claims, name) ||
	       entry_find(rules->from_request, rules->n_from_request, name);
}

bool header_rules_set(const struct header_rules *rules, const char *name)
{
	return rules && rules_set(rules, span_of(name));
}

static bool rules_drop(const struct header_rules *rules, struct span name)
{
	return words_have_header(&rules->remove, name) || words_have_header(&rules->withheld, name);
}

bool header_rules_name(const struct header_rules *rules, struct span name)
{
	return rules && (rules_set(rules, name) || rules_drop(rules, name));
}

static const char *entry_find_lacking(const struct answer_header *needed, size_t n_needed,
	const struct answer_header *given, size_t n_given)
{
	for (size_t i = 0; i < n_needed; i++) {
		const struct answer_header *same =
			entry_find(given, n_given, span_of(needed[i].name));

		if (!same || !str_eq(needed[i].value, same->value))
			return needed[i].name;
	}
	return NULL;
}

const char *header_rules_find_lacking(
	const struct header_rules *needed, const struct header_rules *given)
{
	static const struct header_rules none;
	const char *name;

	if (!needed || needed == given)
		return NULL;
	if (!given)
		given = &none;
	name = entry_find_lacking(needed->set, needed->n_set, given->set, given->n_set);
	if (!name)
		name = entry_find_lacking(needed->from_claims, needed->n_from_claims,
			given->from_claims, given->n_from_claims);
	if (!name)
		name = entry_find_lacking(needed->from_request, needed->n_from_request,
			given->from_request, given->n_from_request);
	for (size_t i = 0; !name && i < needed->remove.n; i++)
		if (!rules_drop(given, span_of(needed->remove.at[i])) &&
			!prefixes_cover(given, span_of(needed->remove.at[i])))
			name = needed->remove.at[i];
	return name;
}

bool header_rules_lock(const struct header_rules *rules, const char *name)
{
	return rules && words_have_header(&rules->locked, span_of(name));
}

struct span *header_rules_claims(
	struct arena *a, const struct header_rules *rules, const struct token *t)
{
	struct span *values = arena_alloc(a, rules->n_from_claims * sizeof(*values));

	for (size_t i = 0; i < rules->n_from_claims; i++) {
		const struct span value = claim_text(t, rules->from_claims[i].value);

		/* Copy the value, because the token cache may evict t while the request waits. */
		values[i] = header_value_is_exact(value)
				    ? (struct span){ arena_dupn(a, value.at, value.n), value.n }
				    : span_of("");
	}
	return values;
}
