/* An OpenAPI `security` list, such as [{oauth: [read], key: []}, {basic: []}], consists of
 * "entries". A caller must satisfy one entry, and all schemes in it. The model stores the list
 * flat: a struct model_name is one scheme together with the number of its entry. Its member
 * `scheme` is the declared type, such as "oauth2", or NULL if the document does not declare it.
 *
 * Each name is resolved to a Security object. If a scheme for keys or passwords has none, the
 * default Security can take its place, and is then called a "stand-in". */
#include "compiler/compile/requirement.h"

#include <string.h>

#include "compiler/openapi/spelling.h"
#include "lib/api/apipolicy.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* ---- names ---- */

/* Returns the Security type of an apiKey or basic scheme, and NULL for other schemes. */
static const char *scheme_security_type(const struct model_name *n)
{
	if (str_eq(n->scheme, "apiKey"))
		return "apiKey";
	return n->scheme && str_eq_nocase(n->scheme, "basic") ? "basic" : NULL;
}

/* Returns whether the default Security may replace a scheme that has no Security, even though it
 * may accept another kind of credentials. This is allowed only if the scheme's name, such as
 * "api_key", is not a valid object name, and so cannot have been meant to name a Security. */
static bool scheme_may_get_stand_in(const struct model_name *n)
{
	return (!n->scheme || scheme_security_type(n)) && !n->is_of_policy &&
	       !name_is_subdomain(n->name);
}

bool scheme_may_use_default(const struct model_name *n)
{
	return scheme_declares_token(n) || scheme_may_get_stand_in(n);
}

static const char *scheme_remedy(struct arena *a, const struct model_name *n)
{
	const char *name = scheme_object_name(a, n->name);

	return arena_printf(a,
		"create a Security \"%s\": {apiVersion: wso2.com/v1alpha1, kind: Security, metadata: "
		"{name: %s}, spec: {type: %s, securityConfig: [{credentials: %s-user}]}}, and that "
		"Secret with a username and a password",
		name, name, scheme_security_type(n), name);
}

/* Returns the scheme's declaration if there is one, so that it is reported once rather than for
 * each operation. */
static struct place scheme_place(struct reader *r, const struct model_name *n)
{
	const struct place p = place_get(r, security_schemes_place(r), n->name);

	return p.at && !n->place.is_field ? p : n->place;
}

static void name_refuse(struct reader *r, const struct model_name *n)
{
	if (scheme_security_type(n))
		reader_refuse(r, "SecurityNotFound", scheme_place(r, n),
			"\"%.100s\" is of type %s; %s", n->name, scheme_security_type(n),
			scheme_remedy(r->a, n));
	else
		reader_refuse(r, "SecurityNotFound", scheme_place(r, n),
			"there is no Security \"%s\"; create it or correct the name",
			scheme_object_name(r->a, n->name));
}

static void token_scheme_warn(struct reader *r, const struct model_name *n)
{
	/* WSO2 API Manager exports the name "default", which shows that this is intended. */
	if (!str_eq(n->name, "default"))
		reader_warn(r, "DefaultSecurityUsed", scheme_place(r, n),
			"there is no Security \"%s\", so tokens of the default Security are accepted; "
			"create that Security, or rename the scheme to \"default\" to confirm this",
			scheme_object_name(r->a, n->name));
}

static void stand_in_warn(struct reader *r, const struct model_name *n)
{
	if (n->scheme)
		reader_warn(r, "DefaultSecurityUsed", scheme_place(r, n),
			"this scheme has no Security, so callers need another listed scheme or a token of the "
			"default Security; to accept %s, %s",
			str_eq(n->scheme, "apiKey") ? "API keys" : "passwords",
			scheme_remedy(r->a, n));
	else if (!reader_has_reported_at(r, "DefaultSecurityUsed", n->name))
		reader_warn(r, "DefaultSecurityUsed", scheme_place(r, n),
			"is neither a declared scheme nor a Security, so callers need another listed scheme or a "
			"token of the default Security; create Security \"%s\", or correct the name",
			scheme_object_name(r->a, n->name));
}

/* Warns if the scheme and its Security differ in type. An API key in Authorization is exempt,
 * because that is how Swagger 2 declares bearer tokens. */
static void type_mismatch_warn(struct reader *r, const struct model_name *n)
{
	const char *declared = scheme_security_type(n);
	const char *type = n->security->type;
	const bool takes_tokens = !security_is_key(n->security) && !str_eq_nocase(type, "basic");

	if (!n->scheme || security_scheme_may_be_token(n))
		return;
	/* An apiKey or basic scheme needs a Security of the same type. A scheme for tokens needs
	 * any Security that accepts tokens. */
	if (declared ? !str_eq_nocase(declared, type) : scheme_may_use_default(n) && !takes_tokens)
		reader_warn(r, "SecurityTypeDiffers", scheme_place(r, n),
			"is declared as %.32s, but Security \"%s\" is of type %s and decides which credentials are accepted; "
			"change one of the types",
			n->scheme, n->security->name, type);
}

const struct toolkit_security *security_of_name(
	struct arena *a, const struct toolkit_inputs *in, const struct model_name *n)
{
	const struct toolkit_security *s = security_find(in, n->name);

	/* A policy names its Security exactly, so its names are never mapped. */
	if (s || n->is_of_policy)
		return s;
	return security_find(in, scheme_object_name(a, n->name));
}

/* Finds the Security of one name, and falls back to the default Security where that is allowed. */
static void name_resolve(struct reader *r, const struct toolkit_inputs *in, struct model_name *n)
{
	n->security = security_of_name(r->a, in, n);
	if (n->security) {
		type_mismatch_warn(r, n);
	} else if (scheme_may_use_default(n)) {
		n->security = security_find(in, in->settings.default_security);
		n->stands_in = scheme_may_get_stand_in(n);
		/* A default Security that an APIPolicy has chosen needs no warning. */
		if (n->security && !n->stands_in && !api_policy_object(n->security->name))
			token_scheme_warn(r, n);
	}
	if (n->security) {
		if (n->stands_in)
			stand_in_warn(r, n);
	} else if (scheme_may_use_default(n) && !n->stands_in) {
		reader_refuse(r, "SecurityNotFound", n->place,
			"needs the default Security \"%.100s\", which does not exist",
			in->settings.default_security);
	} else {
		name_refuse(r, n);
	}
}

/* Returns whether two schemes of one entry both read the authorization header. */
static bool names_share_header(const struct model_name *x, const struct model_name *y)
{
	return x != y && x->entry == y->entry && x->security && y->security &&
	       !security_is_key(x->security) && !security_is_key(y->security);
}

/* A call has one such header, so the gateway would accept a caller who satisfies only one scheme.
 */
static void shared_header_refuse(struct reader *r, struct model_security *s,
	const struct model_name *x, const struct model_name *y)
{
	s->is_refused = true;
	if (!reader_has_reported(r, "SchemesShareHeader"))
		reader_refuse_edit(r, "SchemesShareHeader", x->place,
			"the gateway refuses the calls that need both",
			"uses the same header as \"%.100s\", so a caller cannot send both; "
			"keep one of them, or write them as two entries if either one suffices",
			y->name);
}

/* Returns whether the scheme is declared for a token or a password, allowing for typos. */
static bool scheme_reads_auth_header(const struct model_name *n)
{
	return n->scheme && !word_is_close(n->scheme, "apiKey") && !str_eq(n->scheme, "mutualTLS");
}

void requirements_check(struct reader *r, struct model_security *s)
{
	if (s->names.n > CONTRACT_MAX_REQUIREMENTS)
		return; /* reported by security_of */
	vec_foreach (const struct model_name *, x, &s->names)
		vec_foreach (const struct model_name *, y, &s->names)
			if (x != y && x->entry == y->entry && scheme_reads_auth_header(x) &&
				scheme_reads_auth_header(y))
				shared_header_refuse(r, s, x, y);
}

/* Drops the entries of `security` whose schemes were all replaced by the default Security, unless
 * no other entry exists. Such entries would let any token of the default Security bypass the other
 * entries. */
static void entries_of_stand_ins_drop(struct arena *a, struct model_security *s)
{
	struct vec kept = { 0 };

	vec_foreach (struct model_name *, x, &s->names) {
		bool is_kept = false;

		vec_foreach (const struct model_name *, y, &s->names)
			is_kept |= x->entry == y->entry && !y->stands_in;
		s->has_stand_in |= x->stands_in;
		if (is_kept)
			vec_add(a, &kept, x);
	}
	if (kept.n > 0)
		s->names = kept;
}

/* Drops the entries that have only issued keys. Such keys have no scopes, and so would bypass the
 * operation's scope check. */
static void entries_of_keys_drop(struct reader *r, struct model_security *s)
{
	const struct model_operation *op = s->scoped_operation;
	struct vec kept = { 0 };

	vec_foreach (struct model_name *, x, &s->names) {
		bool is_kept = false;

		vec_foreach (const struct model_name *, y, &s->names)
			is_kept |= x->entry == y->entry && !security_lacks_scopes(y->security);
		if (is_kept)
			vec_add(r->a, &kept, x);
	}
	/* Do not warn if a rule sets the scopes, because that is deliberate. */
	if (kept.n > 0 && kept.n < s->names.n && !op->required_scopes &&
		!reader_has_reported(r, "KeysLackScopes"))
		reader_warn(r, "KeysLackScopes", s->place,
			"names API keys, which have no scopes, so operations with scopes refuse them, such as %s %.200s; "
			"give those a rule with scopes: [] to admit keys, or with their scopes to confirm it",
			operation_method(op), op->template);
	if (kept.n > 0)
		s->names = kept;
	else if (s->names.n > 0)
		reader_refuse(r, "SecurityNotUsable", s->place,
			"names only API keys, which have no scopes, but %s %.200s needs scopes; "
			"declare spec.consumers in the Security, add a Security for tokens, or give the operation a rule with scopes: []",
			operation_method(op), op->template);
}

void requirements_resolve(
	struct reader *r, const struct toolkit_inputs *in, struct model_security *s)
{
	if (s->names.n > CONTRACT_MAX_REQUIREMENTS)
		return; /* reported by security_of */
	vec_foreach (struct model_name *, n, &s->names)
		name_resolve(r, in, n);
	entries_of_stand_ins_drop(r->a, s);
	if (s->scoped_operation)
		entries_of_keys_drop(r, s);
	vec_foreach (const struct model_name *, x, &s->names)
		vec_foreach (const struct model_name *, y, &s->names) {
			if (!names_share_header(x, y))
				continue;
			/* x fell back to the default Security, whose tokens would then bypass y. */
			if (x->stands_in && x->security != y->security)
				name_refuse(r, x);
			else if (!x->stands_in && !y->stands_in)
				shared_header_refuse(r, s, x, y);
		}
}

/* ---- entries ---- */

struct entry {
	size_t keys;
	size_t others;
};

/* Counts the API key schemes and the other schemes in one entry of `security`. */
static struct entry entry_of(const struct model_security *s, size_t number)
{
	struct entry e = { 0 };

	vec_foreach (const struct model_name *, n, &s->names)
		if (n->entry == number && security_is_key(n->security))
			e.keys++;
		else if (n->entry == number)
			e.others++;
	return e;
}

static bool name_has_scope(const struct model_name *n, const char *scope)
{
	return vec_has_str(&n->scopes, scope);
}

/* Returns whether x-scope or a rule has replaced the scopes of the operation's `security`. */
static bool scopes_are_overridden(const struct model_operation *op)
{
	return op->scopes != &op->security->scopes;
}

/* Returns whether an API key needs the scope. Together with a token, a consumer's key needs only
 * the scopes that the document lists for it, and an issued key needs none. */
static bool key_needs_scope(
	const struct model_operation *op, const struct model_name *n, const char *scope)
{
	const bool is_alone = entry_of(op->security, n->entry).others == 0;

	/* An issued key has no scopes, so it is refused where its own scheme lists any. */
	if (!n->security->has_consumers && (!is_alone || n->scopes.n == 0))
		return false;
	/* Scopes from x-scope or a rule apply to a key if its entry has only keys. */
	if (scopes_are_overridden(op))
		return is_alone;
	return name_has_scope(n, scope);
}

/* Returns whether a scheme needs the scope. A scheme that lists no scopes inherits them from the
 * schemes in its entry that use the same header, because clients could otherwise use it to bypass
 * those scopes. */
static bool name_needs_scope(
	const struct model_operation *op, const struct model_name *n, const char *scope)
{
	if (scopes_are_overridden(op))
		return true;
	if (n->scopes.n > 0)
		return name_has_scope(n, scope);
	vec_foreach (const struct model_name *, other, &op->security->names)
		if (names_share_header(n, other) && name_has_scope(other, scope))
			return true;
	return false;
}

static struct contract_words scopes_needed(
	struct arena *a, const struct model_operation *op, const struct model_name *n)
{
	struct contract_words scopes = { arena_alloc(a, (op->scopes->n + 1) * sizeof(char *)), 0 };

	vec_foreach (const char *, scope, op->scopes)
		if (security_is_key(n->security) ? key_needs_scope(op, n, scope)
						 : name_needs_scope(op, n, scope))
			scopes.at[scopes.n++] = scope;
	return scopes;
}

static int by_entry(const void *x, const void *y)
{
	const struct model_name *a = *(const struct model_name *const *)x;
	const struct model_name *b = *(const struct model_name *const *)y;

	return a->entry != b->entry ? (a->entry > b->entry) - (a->entry < b->entry)
				    : strcmp(a->name, b->name);
}

void requirements_put(struct arena *a, const struct contract_issuer *issuers,
	const struct contract_scheme *schemes, const struct model_operation *op,
	struct contract_operation *to)
{
	const struct vec *names = &op->security->names;

	qsort(names->at, names->n, sizeof(void *), by_entry);
	to->requirements = arena_alloc(a, names->n * sizeof(*to->requirements));
	to->key_too = to->has_derived_requirements = true;
	/* Make two passes over the names, so that entries with only keys come last. */
	for (size_t i = 0; i < 2 * names->n; i++) {
		const bool is_first_pass = i < names->n;
		const struct model_name *n = names->at[is_first_pass ? i : i - names->n];
		const struct entry e = entry_of(op->security, n->entry);
		const bool belongs_in_first_pass = e.others > 0;
		struct contract_requirement r = { .entry = (uint32_t)n->entry };

		if (is_first_pass != belongs_in_first_pass)
			continue;
		/* The issuers of one Security are adjacent, so the requirement points to the first
		 * and counts them. Schemes work alike. */
		for (size_t k = 0; k < to->n_issuers; k++)
			if (str_eq(issuers[to->issuers[k]].security, n->security->name)) {
				if (r.n_issuers == 0)
					r.issuers = &to->issuers[k];
				r.n_issuers++;
			}
		for (size_t k = 0; k < to->n_schemes; k++)
			if (str_eq(schemes[to->schemes[k]].security, n->security->name)) {
				if (r.n_schemes == 0)
					r.schemes = &to->schemes[k];
				r.n_schemes++;
			}
		r.scopes = scopes_needed(a, op, n);
		to->requirements[to->n_requirements++] = r;
		/* key_too remains set if every entry needs both a key and another scheme. */
		to->key_too &= e.keys > 0 && e.others > 0;
		/* A gateway can derive the requirements from the operation's other members if each
		 * key is alone in its entry and needs no scopes, and each other scheme needs all
		 * scopes of the operation. */
		if (security_is_key(n->security))
			to->has_derived_requirements &= e.keys + e.others == 1 && r.scopes.n == 0;
		else
			to->has_derived_requirements &= r.scopes.n == op->scopes->n;
	}
}
