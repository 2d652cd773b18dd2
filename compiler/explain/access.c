#include "compiler/explain/access.h"

#include "compiler/guard/rules.h"
#include "compiler/policy/apply.h"
#include "compiler/policy/closure.h"
#include "compiler/setting/security.h"
#include "compiler/setting/sign_in.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/login.h"
#include "lib/api/apipolicy.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *words_text(struct arena *a, struct contract_words words, const char *separator)
{
	struct str text;

	str_init(&text, a, JSON_MAX_TEXT);
	for (size_t i = 0; i < words.n; i++) {
		str_add(&text, text.len > 0 ? separator : "");
		str_add(&text, words.at[i]);
	}
	return text.ptr;
}

static const char *issuer_text(struct arena *a, const struct contract_issuer *issuer)
{
	const char *text = object_name(issuer->security);

	if (issuer->audience)
		text = text_join(a, text, ", audience ", issuer->audience);
	for (size_t i = 0; i < issuer->claims.n; i++)
		text = arena_printf(a, "%s, %s %s", text, issuer->claims.at[i].name,
			words_text(a, issuer->claims.at[i].values, "|"));
	return text;
}

/* Describes the credentials that the operation accepts, joined by "or" and "and". */
static const char *security_text(const struct line_writer *w)
{
	const struct contract_operation *compiled = w->subject->compiled;
	const struct contract *c = w->subject->contract;
	const char *text = "";

	for (size_t i = 0; i < compiled->n_requirements; i++) {
		const struct contract_requirement *r = &compiled->requirements[i];
		const struct contract_requirement *previous = i > 0 ? r - 1 : NULL;
		/* Within one entry of `security`, an API key is needed in addition to the other
		 * schemes. Everything else is an alternative. */
		const bool is_also_needed =
			i > 0 && r->entry == previous->entry && (r->is_key || previous->is_key);
		const char *one = "";

		for (size_t k = 0; k < r->n_issuers; k++)
			one = text_join(
				w->a, one, " or ", issuer_text(w->a, &c->issuers[r->issuers[k]]));
		/* List the API key schemes if the requirement is for a key, and the other schemes
		 * if it is not. */
		for (size_t k = 0; k < r->n_schemes; k++)
			if (r->is_key == (c->schemes[r->schemes[k]].type == SCHEME_API_KEY))
				one = text_join(w->a, one, " or ",
					object_name(c->schemes[r->schemes[k]].security));
		if (!*one)
			continue;
		/* The line "scopes" lists all scopes of the operation. Name this requirement's own
		 * scopes only if it has fewer. */
		if (r->scopes.n < compiled->n_scopes)
			one = arena_printf(w->a, "%s (scopes: %s)", one,
				r->scopes.n > 0 ? words_text(w->a, r->scopes, ", ") : "none");
		text = text_join(w->a, text, is_also_needed ? " and " : " or ", one);
	}
	return compiled->optional ? text_join(w->a, text, " or ", "a client certificate") : text;
}

/* Looks up the key `own` in the operation. If it is absent, looks up the key `inherited`, first in
 * the operation and then in the document's root. */
static struct place nearest_key(const struct line_writer *w, const char *own, const char *inherited)
{
	const struct place p = place_get(w->r, w->subject->op->place,
		json_get(w->subject->op->place.at, own) ? own : inherited);

	return p.at ? p : place_get(w->r, w->root, inherited);
}

static void scopes_add(const struct line_writer *w)
{
	const struct contract_operation *compiled = w->subject->compiled;
	const struct model_operation *op = w->subject->op;
	const char *source = source_text(
		w, op, "x-apim-scopes", place_text(w, nearest_key(w, "x-scope", "security")));

	if (setting_joins_route(op, guard_find_rule(op, "scopes", NULL), "scopes"))
		source = text_join(w->a, op->route->rule.place.path, " and ", source);
	if (compiled->n_scopes > 0)
		line_add(w, "scopes",
			words_text(w->a,
				(struct contract_words){ compiled->scopes, compiled->n_scopes },
				compiled->all_scopes ? " and " : " or "),
			source);
}

void access_lines_add(const struct line_writer *w)
{
	static const char disable_key[] = "x-wso2-disable-security";
	const struct contract_operation *compiled = w->subject->compiled;
	const struct model_operation *op = w->subject->op;
	const char *source =
		op->security ? place_text(w, op->security->place) : "the default Security";

	if (!op->secured || operation_lacks_sign_in(w->subject->api, compiled)) {
		if (compiled->sign_in == SIGN_IN_REQUIRED)
			line_add(w, "security",
				api_uses_forward_auth(w->subject->api)
					? "a sign-in"
					: "refuses all calls: no sign-in service",
				source_text(w, op, EXTENSION_SIGN_IN, ""));
		else
			line_add(w, "security", "open",
				source_text(w, op, disable_key,
					place_text(w, nearest_key(w, "x-auth-type", disable_key))));
		if (compiled->identifies_callers)
			line_add(w, "identifyCallers", security_text(w),
				source_text(w, op, "x-apim-identify-callers", ""));
		scopes_add(w);
		return;
	}
	/* If the default Security comes from an APIPolicy, name that policy as the source. */
	if (policy_of_default_security(w->subject->m))
		for (size_t i = 0; i < compiled->n_issuers; i++)
			if (api_policy_object(
				    w->subject->contract->issuers[compiled->issuers[i]].security))
				source = arena_printf(w->a, "APIPolicy %s, default",
					policy_of_default_security(w->subject->m));
	line_add(w, "security", security_text(w),
		source_text(w, op->securities ? op : NULL, "x-apim-security", source));
	/* The operation is secured. If the API itself does not require that, an APIPolicy has
	 * closed it. */
	if (!security_is_required(w->subject->m, op))
		line_add(w, "open", "false", policy_closer(w->subject->m, op));
	scopes_add(w);
}
