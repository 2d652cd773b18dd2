#include "compiler/compile/advice/unmet_guards.h"

#include "compiler/compile/requirement.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/soap.h"
#include "lib/api/caller/scope_sets.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define SOAP_REMEDY "use introspection, or a claim such as sub or client_id"

/* One scheme, and an operation that accepts it. */
struct combination {
	struct arena *a;
	const struct toolkit_inputs *in;
	const struct contract *contract;
	const struct contract_api *api;
	const struct contract_scheme *scheme;
	const struct contract_operation *op;
};

/* Returns a claim of the Security's deny list that SOAP does not reveal, or NULL. */
static const char *hidden_deny_claim(const struct combination *c, const char *security)
{
	json_foreach (entry, security_find(c->in, security)->deny)
		if (!soap_reveals_claim(json_get_str(entry, "claim")))
			return json_get_str(entry, "claim");
	return NULL;
}

static const char *soap_problem(const struct combination *c)
{
	const struct contract_operation *op = c->op;
	const char *denied = hidden_deny_claim(c, c->scheme->security);

	for (size_t i = 0; !denied && i < op->n_issuers; i++)
		denied = hidden_deny_claim(c, c->contract->issuers[op->issuers[i]].security);
	if (denied)
		return arena_printf(c->a,
			"has a deny list for the claim \"%.100s\", which only the portal reveals by SOAP, "
			"so the tokens of other key managers are refused; " SOAP_REMEDY,
			denied);
	for (size_t i = 0; i < op->claims.n; i++)
		if (!soap_reveals_claim(op->claims.at[i].name))
			return arena_printf(c->a,
				"needs the claim \"%.100s\", which only the portal reveals by SOAP, "
				"so the tokens of other key managers are refused; " SOAP_REMEDY,
				op->claims.at[i].name);
	return NULL;
}

/* Returns a claim that the operation needs and that a credential with these claims lacks. */
static const char *missing_claim(
	const struct contract_operation *op, const char *const *supplied, size_t n)
{
	for (size_t i = 0; i < op->claims.n; i++) {
		const struct span first_step = span_before(span_of(op->claims.at[i].name), '.');
		bool is_supplied = false;

		for (size_t k = 0; k < n; k++)
			is_supplied |= span_is(first_step, supplied[k]);
		if (!is_supplied)
			return op->claims.at[i].name;
	}
	return NULL;
}

/* Returns whether the operation also accepts credentials that can have any claim. A rule that only
 * those can meet reserves the operation for them, as its author intends. */
static bool claims_can_be_supplied(const struct combination *c)
{
	for (size_t i = 0; i < c->op->n_schemes; i++) {
		const struct contract_scheme *s = &c->contract->schemes[c->op->schemes[i]];

		if ((s->type == SCHEME_OAUTH && !s->is_soap) ||
			(s->has_consumers && !c->op->key_too))
			return true;
	}
	return c->op->n_issuers > 0;
}

static const char *claim_problem(
	const struct combination *c, const char *claim, const char *credentials)
{
	if (!claim || claims_can_be_supplied(c))
		return NULL;
	return arena_printf(c->a,
		"needs the claim \"%.100s\", which %s do not have, so they are refused; "
		"require the claim sub instead, or add a Security for tokens or consumers",
		claim, credentials);
}

static const char *issued_key_problem(const struct combination *c)
{
	/* The claims of a gateway's keys, and those that the portal adds. */
	static const char *const claims[] = { "iss", "aud", "sub", "jti", "keytype", "client_id",
		"consumerKey", "application" };
	const struct contract_operation *op = c->op;

	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_requirement *r = &op->requirements[i];

		if (r->scopes.n > 0 && r->n_schemes > 0 &&
			&c->contract->schemes[r->schemes[0]] == c->scheme)
			return "needs scopes, which issued API keys do not have, so they are refused; "
			       "declare spec.consumers in the Security, or add a Security for tokens";
	}
	if (op->key_too)
		return NULL; /* the other credential supplies the claims */
	return claim_problem(c, missing_claim(op, claims, ARRAY_LEN(claims)), "issued API keys");
}

/* Returns why the operation refuses all callers of the scheme, or NULL if it does not. */
static const char *combination_problem(const struct combination *c)
{
	static const char *const subject = "sub";

	switch (c->scheme->type) {
	case SCHEME_BASIC:
		return claim_problem(c, missing_claim(c->op, &subject, 1), "passwords");
	case SCHEME_OAUTH:
		return c->scheme->is_soap ? soap_problem(c) : NULL;
	case SCHEME_API_KEY:
		return c->scheme->has_consumers ? NULL : issued_key_problem(c);
	}
	return NULL;
}

/* Returns whether the callers of a requirement are known, and all of them lack its scopes. */
static bool requirement_is_unmet(const struct combination *c, const struct contract_requirement *r)
{
	if (r->scopes.n == 0 || r->n_schemes == 0)
		return false;
	const struct scope_sets *sets =
		security_find(c->in, c->contract->schemes[r->schemes[0]].security)->scope_sets;

	return sets && !scope_sets_suffice(sets, r->scopes.at, r->scopes.n, c->op->all_scopes);
}

/* Returns the operation's first unmet requirement if each entry of its `security` has one, and
 * otherwise NULL. The requirements of an entry are adjacent. */
static const struct contract_requirement *unmet_requirement_find(const struct combination *c)
{
	const struct contract_requirement *first = NULL;
	const struct contract_requirement *all = c->op->requirements;
	bool entry_is_unmet = false;

	for (size_t i = 0; i < c->op->n_requirements; i++) {
		if (requirement_is_unmet(c, &all[i])) {
			first = first ? first : &all[i];
			entry_is_unmet = true;
		}
		if (i + 1 < c->op->n_requirements && all[i + 1].entry == all[i].entry)
			continue;
		if (!entry_is_unmet)
			return NULL;
		entry_is_unmet = false;
	}
	return first;
}

/* Warns of an operation that nobody can call, because all users and consumers lack its scopes. */
static void scopes_check(struct reader *r, const struct combination *c, const char *path)
{
	const struct contract_requirement *unmet =
		c->op->secured && !c->op->optional ? unmet_requirement_find(c) : NULL;

	if (!unmet)
		return;
	const char *route =
		arena_printf(c->a, "%s %.200s", api_method_name(c->api, c->op->method), path);

	reader_warn(r, "GuardCannotBeMet", (struct place){ .path = route },
		"refuses every caller, because no user or consumer of Security \"%s\" has its scopes (\"%.100s\"%s); "
		"give them the scopes, or give the operation a rule with scopes: []",
		c->contract->schemes[unmet->schemes[0]].security, unmet->scopes.at[0],
		unmet->scopes.n > 1 ? " and others" : "");
}

static void operation_check(struct reader *r, struct combination c, const char *path)
{
	scopes_check(r, &c, path);
	for (size_t i = 0; i < c.op->n_schemes; i++) {
		const char *problem;

		c.scheme = &c.contract->schemes[c.op->schemes[i]];
		problem = combination_problem(&c);
		if (problem)
			reader_warn(r, "GuardCannotBeMet",
				(struct place){ .path = c.scheme->security }, "%s %.200s %s",
				api_method_name(c.api, c.op->method), path, problem);
	}
}

void unmet_guards_warn(const struct toolkit_inputs *in, struct model *m, const struct contract *c,
	const struct contract_api *api)
{
	struct combination combination = { .a = m->reader.a, .in = in, .contract = c, .api = api };

	for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
		for (size_t i = 0; i < p->n_operations; i++) {
			combination.op = &p->operations[i];
			operation_check(&m->reader, combination, p->template);
		}
}
