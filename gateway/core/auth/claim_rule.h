/* A claim and some values, as issuers, operations and deny lists have them.
 *
 * A claim matches if it is one of the values, or a list with such an element. Integers and booleans
 * are compared as text. The values of the claims that rules name are taken from a token once and
 * are cached with it, so a request parses no JSON, and its cost does not grow with a rule's values.
 */
#ifndef GATEWAY_CORE_AUTH_CLAIM_RULE_H
#define GATEWAY_CORE_AUTH_CLAIM_RULE_H

#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/contract/field.h"
#include "lib/base/map.h"

struct str;

enum {
	CLAIM_RULES_MAX = 16, /* of an issuer or an operation */
};

struct claim_rule {
	const char *name; /* see claim_find */
	struct contract_words values;
	struct map set; /* filled by the loader: the values */
};

/* {"claim": …, "values": […]}. In a contract, it adds the name to contract.rule_claims. */
extern const struct form claim_rule_form;

enum claim_match {
	CLAIM_DIFFERS, /* also if it is absent or null */
	CLAIM_MATCHES,
	CLAIM_UNREADABLE, /* an object, a fraction, a list with one of them, or not selected */
};

/* Appends the claim of t->payload to what becomes t->values. */
void claim_values_add(struct str *values, const struct token *t, const char *name);
bool claim_values_have(struct texts values, const char *name);

/* For limits and backends, which pass over unreadable elements. The claim must be among
 * contract.rule_claims, and t may be NULL. The first returns the value after `before`, or the first
 * one for NULL; NULL: no more. For the second, a NULL value is any. */
const char *claim_value_next(const struct token *t, const char *name, const char *before);
bool claim_has(const struct token *t, const char *name, const char *value);

enum claim_match claim_rule_match(const struct claim_rule *rule, const struct token *t);

/* The first rule that t does not match; NULL: none. */
const struct claim_rule *claim_rules_find_unmet(
	const struct claim_rules *rules, const struct token *t);

/* A token that meets `had` also meets `needed`. */
bool claim_rules_imply(const struct claim_rules *had, const struct claim_rules *needed);

/* For the log: claim azp is "cli", expected "shop" or "kiosk". */
const char *claim_rule_explain(
	struct arena *a, const struct claim_rule *rule, const struct token *t);

/* The same for any values. */
const char *claim_mismatch_text(struct arena *a, const char *name, struct texts found,
	const struct contract_words *expected);

#endif
