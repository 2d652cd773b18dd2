/* Replacing the document's schemes is the purpose of spec.security, so only a lost distinction gets
 * a warning: the operation gets credentials that the document accepts only elsewhere, or one
 * credential is enough where the document needs two. */
#include "compiler/compile/advice/widened_access.h"

#include "compiler/compile/requirement.h"
#include "compiler/policy/attached.h"
#include "compiler/setting/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

#define REMEDY "give the operation a rule with the security that it should accept"

/* The kinds of credentials, as bits of a set. */
enum {
	TOKENS = 1 << 0,
	PASSWORDS = 1 << 1,
	KEYS = 1 << 2,
};

/* What one `security` list of the document accepts, or all of them. */
struct declared {
	unsigned int kinds;	 /* those that the list certainly names */
	unsigned int sufficient; /* the kinds that may be enough alone */
	struct vec securities;	 /* const char *: the Securities that have the name of a scheme */
	bool has_unbound_scheme; /* no Security has its name */
};

static unsigned int security_kind(const struct toolkit_security *s)
{
	if (security_is_key(s))
		return KEYS;
	return str_eq_nocase(s->type, "basic") ? PASSWORDS : TOKENS;
}

/* Returns the kinds that a scheme's declaration can mean. */
static unsigned int scheme_kinds(const struct model_name *n)
{
	if (!n->scheme)
		return TOKENS | PASSWORDS | KEYS;
	if (str_eq(n->scheme, "apiKey"))
		return security_scheme_may_be_token(n) ? TOKENS | KEYS : KEYS;
	if (str_eq_nocase(n->scheme, "basic"))
		return PASSWORDS;
	return scheme_may_use_default(n) ? TOKENS : TOKENS | PASSWORDS | KEYS;
}

/* Returns the kind of a scheme, or of its Security unless that is NULL. Returns 0 if it is unknown.
 */
static unsigned int known_kind(const struct model_name *n, const struct toolkit_security *s)
{
	const unsigned int kinds = s ? security_kind(s) : scheme_kinds(n);

	if (kinds == (TOKENS | PASSWORDS | KEYS))
		return 0;
	return kinds & TOKENS ? TOKENS : kinds; /* a key in Authorization is usually a token */
}

unsigned int security_sufficient_kinds(
	const struct toolkit_inputs *in, const struct model_security *list)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	unsigned int kinds = 0;

	if (!list)
		return 0;
	vec_foreach (const struct model_name *, n, &list->names)
		if (security_name_is_alone(list, n_i))
			kinds |= known_kind(n, security_of_name(a, in, n));
	return kinds;
}

static void declared_add(struct arena *a, const struct toolkit_inputs *in,
	const struct model_security *list, struct declared *to)
{
	vec_foreach (const struct model_name *, n, &list->names) {
		const struct toolkit_security *s = security_of_name(a, in, n);

		to->kinds |= known_kind(n, s);
		if (security_name_is_alone(list, n_i))
			to->sufficient |= s ? security_kind(s) : scheme_kinds(n);
		if (s && !vec_has_str(&to->securities, s->name))
			vec_add(a, &to->securities, arena_dup(a, s->name));
		to->has_unbound_scheme |= !s;
	}
}

/* Returns whether the document accepts the Security's credentials, but not alone at this operation.
 */
static bool security_is_kept_out(
	const struct toolkit_security *s, const struct declared *own, const struct declared *all)
{
	if (!(own->sufficient & security_kind(s)))
		return all->kinds & security_kind(s);
	return !own->has_unbound_scheme && vec_has_str(&all->securities, s->name) &&
	       !vec_has_str(&own->securities, s->name);
}

static void operation_check(const struct toolkit_inputs *in, struct model *m,
	const struct model_operation *op, const struct declared *all)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct model_security *list = op->declared_security;
	struct reader *r = &m->reader;
	struct declared own = { 0 };

	if (!op->secured || op->securities || !list || list->names.n == 0 || list->has_empty_entry)
		return;
	declared_add(a, in, list, &own);
	if (own.sufficient == 0) {
		reader_warn(r, "GuardDropped", place_get(r, op->place, "security"),
			"needs several credentials at once, but with spec.security one is enough; " REMEDY
			", or omit spec.security");
		return;
	}
	vec_foreach (const struct model_name *, n, &m->securities->names) {
		const struct toolkit_security *s = security_of_name(a, in, n);

		/* An operation with scopes refuses issued API keys anyway. */
		if (!s || (security_is_key(s) && !s->has_consumers && op->scopes->n > 0))
			continue;
		if (security_is_kept_out(s, &own, all))
			reader_warn(r, "GuardDropped", place_get(r, op->place, "security"),
				"does not admit the callers of Security \"%s\", but spec.security replaces it and does; " REMEDY,
				s->name);
	}
}

/* Returns whether spec.security applies, or a default that stands for it. No rule could change a
 * policy's override, and x-apim-security is the document's own choice. */
static bool field_replaces_schemes(const struct model *m)
{
	const struct model_policy *policy = policy_find_override(m, NULL, "security");

	return m->securities && (policy ? str_eq(policy->pinned_default, "security")
					: m->securities->place.is_field);
}

void widened_access_warn(const struct toolkit_inputs *in, struct model *m)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct declared all = { 0 };

	if (!field_replaces_schemes(m))
		return;
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->secured && op->declared_security)
				declared_add(a, in, op->declared_security, &all);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			operation_check(in, m, op, &all);
}
