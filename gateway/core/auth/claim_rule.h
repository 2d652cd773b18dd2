/* Rules that compare a token's claim with a list of values. Issuers, operations and deny lists use
 * them.
 *
 * A claim matches if it is one of the values, or a list with such an element. Integers and booleans
 * are compared as text. The claims that rules need are extracted once and cached with the token, so
 * later requests parse no JSON.
 */
#ifndef GATEWAY_CORE_AUTH_CLAIM_RULE_H
#define GATEWAY_CORE_AUTH_CLAIM_RULE_H

#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/contract/field.h"
#include "gateway/core/contract/required_claim.h"

struct str;

enum {
	CLAIM_RULES_MAX = 32, /* of an issuer, or of a route and a rule together */
};

/* The rule's JSON form, {"claim": …, "values": […]}. Loading it in a contract adds the name to
 * contract.rule_claims. */
extern const struct form claim_rule_form;

enum claim_match {
	CLAIM_DIFFERS, /* includes a claim that is absent or null */
	CLAIM_MATCHES,
	/* An object, a fraction, a list that contains either, or a claim that was not extracted. */
	CLAIM_UNREADABLE,
};

/* Returns the text as which a string, an integer or a boolean is compared, and otherwise NULL. */
const char *claim_value_text(struct arena *a, const struct json *v);

/* Appends a claim of t->payload to `values`, from which the caller makes t->values. */
void claim_values_add(struct str *values, const struct token *t, const char *name);
bool claim_values_have(struct texts values, const char *name);

/* Returns the claim's value after `previous`, or its first value if `previous` is NULL. Returns
 * NULL at the end. Unreadable elements are skipped. The claim must be in contract.rule_claims, and
 * t may be NULL. */
const char *claim_value_next(const struct token *t, const char *name, const char *previous);
/* Returns whether the claim has this value or, if `value` is NULL, any value. */
bool claim_has(const struct token *t, const char *name, const char *value);

/* Matches an entry of a deny list. It cannot read an object, which may contain a listed value at
 * any depth. */
enum claim_match claim_rule_match(const struct claim_rule *rule, const struct token *t);

/* Returns whether one of the rules is for this claim. */
bool claim_rules_have(const struct claim_rules *rules, const char *name);

/* Returns the first rule that t does not match, or NULL if it matches all. Here, an object matches
 * by the names of those members whose values are objects. */
const struct claim_rule *claim_rules_find_unmet(
	const struct claim_rules *rules, const struct token *t);

/* Returns whether every token that meets `given` also meets `needed`. */
bool claim_rules_imply(const struct claim_rules *given, const struct claim_rules *needed);

/* Describes a mismatch for the log: claim azp is "cli", expected "shop" or "kiosk". */
const char *claim_rule_explain(
	struct arena *a, const struct claim_rule *rule, const struct token *t);

/* Works like claim_rule_explain, for any found and expected values. */
const char *claim_mismatch_text(struct arena *a, const char *name, struct texts found,
	const struct contract_words *expected);

#endif
