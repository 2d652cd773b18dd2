#include "compiler/setting/claims.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/setting/sign_in.h"
#include "gateway/core/auth/claim_rule.h"
#include "lib/api/caller/claims.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

static_assert(2 * CLAIMS_MAX_NAMES <= (int)CLAIM_RULES_MAX, "an operation has room for two lists");

static int rules_compare(const void *x, const void *y)
{
	return strcmp(((const struct claim_rule *)x)->name, ((const struct claim_rule *)y)->name);
}

struct claim_rules claim_rules_read(struct reader *r, struct place p)
{
	const char *why = p.at ? claims_error(r->a, p.at) : NULL;
	struct claim_rules rules = { 0 };

	if (why)
		reader_refuse(r, "InvalidSecurity", p, "%s", why);
	if (why || json_len(p.at) == 0)
		return rules;
	rules.at = arena_alloc(r->a, json_len(p.at) * sizeof(*rules.at));
	json_foreach (claim, p.at) {
		const struct vec texts = claim_values_texts(r->a, claim);
		struct claim_rule *rule = &rules.at[rules.n++];

		rule->name = json_key(claim);
		rule->values.at = arena_alloc(r->a, texts.n * sizeof(*rule->values.at));
		vec_foreach (const char *, text, &texts)
			rule->values.at[rule->values.n++] = text;
	}
	qsort(rules.at, rules.n, sizeof(*rules.at), rules_compare);
	return rules;
}

void claims_read_setting(const struct setting *s)
{
	const struct claim_rules earlier = s->op->contract.claims; /* see SETTING_JOINS_ROUTE */
	const struct claim_rules own = claim_rules_read(s->r, s->p);
	struct claim_rules *all = &s->op->contract.claims;

	all->n = earlier.n + own.n;
	all->at = arena_alloc(s->r->a, (all->n + 1) * sizeof(*all->at));
	for (size_t i = 0; i < all->n; i++)
		all->at[i] = i < earlier.n ? earlier.at[i] : own.at[i - earlier.n];
	if (model_operation_is_open(s->op) && s->op->contract.claims.n > 0)
		reader_refuse(s->r, "InvalidSecurity", s->p,
			"cannot be checked for %s %.200s, which is open; close it by a later rule with open: false, or drop its claims by one with claims: {}",
			operation_method(s->op), s->op->template);
}
