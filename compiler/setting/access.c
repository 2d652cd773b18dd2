/* An API can replace the document's security schemes by its own Securities, require scopes, and
 * hide operations. The access_read_* functions store those settings in the model, and access_apply
 * then rewrites each operation's `security` list.
 *
 * An "entry" is one alternative of that list, numbered from 1. A struct model_name is one scheme or
 * Security in an entry. */
#include "compiler/setting/access.h"

#include "compiler/setting/rule.h"
#include "compiler/setting/security.h"
#include "compiler/setting/value.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_SECURITIES = 16,
};

/* Sets where callers send API keys: as the document declares if it has exactly one apiKey scheme,
 * and otherwise in the default header. document/key_locations.h adds those of each operation. */
static void key_place_read(struct reader *r, struct model_name *ret)
{
	struct model_name key = { 0 };
	size_t n_key_schemes = 0;

	json_foreach (scheme, security_schemes_place(r).at) {
		struct model_name declared = { 0 };

		if (json_key(scheme))
			security_scheme_read(
				security_scheme_declared(r, json_key(scheme)).at, &declared);
		if (str_eq(declared.scheme, "apiKey") && n_key_schemes++ == 0)
			key = declared;
	}
	ret->in = n_key_schemes == 1 ? key.in : KEY_IN_HEADER;
	ret->place_name = n_key_schemes == 1 ? key.place_name : NULL;
}

void access_read_securities(const struct setting *s)
{
	struct model_security *list = arena_alloc(s->r->a, sizeof(*list));
	size_t i = 0;

	list->place = s->p;
	if (s->op)
		s->op->securities = list;
	else
		s->m->securities = list;
	if (!json_is_array(s->p.at) || json_len(s->p.at) == 0 ||
		json_len(s->p.at) > MAX_SECURITIES) {
		reader_refuse(s->r, "InvalidSecurity", s->p,
			"expected the names of 1 to %d Securities; to open an operation, give it a rule with open: true",
			MAX_SECURITIES);
		return;
	}
	json_foreach (v, s->p.at) {
		struct model_name *n = arena_alloc(s->r->a, sizeof(*n));

		n->place = place_element(s->r, s->p, i++, v);
		n->name = json_str(v);
		n->entry = i;
		n->is_of_policy = s->r->is_after_policies;
		key_place_read(s->r, n);
		/* A policy's names were validated before they got API_POLICY_PREFIX. */
		if (n->name && (n->is_of_policy || name_is_subdomain(n->name)))
			vec_add(s->r->a, &list->names, n);
		else
			reader_refuse(s->r, "InvalidSecurity", n->place,
				"is not the name of a Security, expected lower-case letters, digits, \"-\" and \".\"");
	}
}

void access_read_scopes(const struct setting *s)
{
	struct vec *scopes = arena_alloc(s->r->a, sizeof(*scopes));

	if (s->op->required_scopes) /* see SETTING_JOINS_ROUTE */
		vec_foreach (void *, scope, s->op->required_scopes)
			vec_add(s->r->a, scopes, scope);
	security_scopes_read(s->r, s->p, scopes);
	s->op->required_scopes = scopes;
}

void access_read_hidden(const struct setting *s)
{
	if (!json_is_bool(s->p.at))
		reader_refuse(s->r, "InvalidSecurity", s->p, "%s, expected true or false",
			json_type_name(s->p.at));
	s->op->is_hidden = json_is_true(s->p.at);
}

/* A secured operation identifies its callers anyway. It may be one that a policy has closed. */
void access_read_identify_callers(const struct setting *s)
{
	s->op->contract.identifies_callers = value_flag(s->r, s->p) && !s->op->secured;
}

/* ---- operations ---- */

/* Appends copies of the names. Unless `scopes` is NULL, each copy gets those scopes and becomes an
 * alternative of its own. */
static void names_add(struct arena *a, struct model_security *to, const struct vec *names,
	const struct vec *scopes)
{
	vec_foreach (const struct model_name *, from, names) {
		struct model_name *n = arena_alloc(a, sizeof(*n));

		*n = *from;
		if (scopes) {
			n->scopes = *scopes;
			n->entry = to->names.n + 1;
		}
		vec_add(a, &to->names, n);
	}
}

static struct vec entry_scopes(struct arena *a, const struct model_security *s, size_t entry)
{
	struct vec scopes = { 0 };

	vec_foreach (const struct model_name *, n, &s->names)
		if (n->entry == entry)
			vec_foreach (void *, scope, &n->scopes)
				vec_add(a, &scopes, scope);
	return scopes;
}

/* Replaces the document's schemes by the API's Securities, but keeps the scopes: each pair of a
 * Security and an entry of `security` becomes an alternative. Entries without scopes are skipped if
 * another entry has scopes, because they would bypass the scope check. */
static void securities_put(struct model *m, const struct model_security *securities,
	const struct model_security *declared, struct model_security *to)
{
	struct arena *a = m->reader.a;
	const struct vec *names = &securities->names;

	to->place = securities->place;
	for (size_t entry = 1; declared && entry <= json_len(declared->place.at); entry++) {
		const struct vec scopes = entry_scopes(a, declared, entry);

		if (scopes.n > 0 && to->names.n <= CONTRACT_MAX_REQUIREMENTS)
			names_add(a, to, names, &scopes);
	}
	/* If no entry has scopes, each Security is one alternative without scopes. */
	if (to->names.n == 0)
		names_add(a, to, names, &(struct vec){ 0 });
	if (to->names.n > CONTRACT_MAX_REQUIREMENTS)
		reader_refuse(&m->reader, "LimitExceeded", to->place,
			"makes more than %d alternatives with the scopes of the document; name fewer Securities",
			CONTRACT_MAX_REQUIREMENTS);
}

/* Gives the operation its own copy of `security`, with the API's Securities and its rules'
 * scopes. */
static void operation_apply(struct model *m, struct model_operation *op)
{
	const struct model_security *declared = op->security;
	struct model_security *s = arena_alloc(m->reader.a, sizeof(*s));

	if (op->required_scopes) {
		op->scopes = op->required_scopes;
		op->contract.all_scopes = true;
	}
	const bool uses_declared_scopes = declared && op->scopes == &declared->scopes;

	if (model_securities(m, op)) {
		securities_put(
			m, model_securities(m, op), uses_declared_scopes ? declared : NULL, s);
	} else if (declared) {
		s->place = declared->place;
		names_add(m->reader.a, s, &declared->names, NULL);
	} else {
		return;
	}
	if (uses_declared_scopes) {
		s->scopes = declared->scopes;
		op->scopes = &s->scopes;
	}
	s->is_copy = true;
	s->scoped_operation = op->scopes->n > 0 ? op : NULL;
	op->security = s;
}

/* Makes a rule's Securities the only credentials of the operation. */
static void rule_securities_apply(struct model *m, struct model_operation *op)
{
	const bool signs_in = op->contract.sign_in == SIGN_IN_REQUIRED;

	/* op->secured would make the API invalid as soon as a policy stops closing the operation.
	 */
	if (!security_is_required(m, op))
		reader_refuse(&m->reader, "InvalidSecurity",
			setting_place(m, op, "x-apim-security"),
			"cannot be checked for %s %.200s, which %s; set %s: false for that operation, or match fewer operations",
			operation_method(op), op->template,
			signs_in ? "needs a sign-in" : "is open", signs_in ? "signIn" : "open");
	op->optional = false;
	op->contract.has_rule_security = true;
}

/* Requires further credentials if the operation has guards that a client certificate cannot meet.
 * The document's scopes belong to its other alternatives. */
static void certificate_restrict(struct model *m, struct model_operation *op)
{
	const bool has_scopes = op->required_scopes && op->required_scopes->n > 0;

	if (!op->optional || (!has_scopes && op->contract.claims.n == 0))
		return;
	op->optional = false;
	reader_warn(&m->reader, "GuardCannotBeMet", op->place,
		"needs %s, which a client certificate does not have, so callers need further credentials; "
		"confirm this with x-wso2-application-security: {optional: false} on the operation",
		has_scopes ? "scopes" : "claims");
}

static void hidden_add(struct model *m, const struct json *v)
{
	if (v) /* a route is not part of the document */
		vec_add(m->reader.a, &m->hidden, (void *)(uintptr_t)v);
}

static void path_hide_operations(struct model *m, struct model_path *p)
{
	size_t kept = 0;

	vec_foreach (struct model_operation *, op, &p->operations) {
		if (!op->is_hidden) {
			p->operations.at[kept++] = op;
			continue;
		}
		p->hidden |= op->method;
		vec_add(m->reader.a, &p->hidden_operations, op);
		hidden_add(m, op->place.at);
		vec_foreach (const struct model_operation *, twin, &op->twins)
			hidden_add(m, twin->place.at);
	}
	p->operations.n = kept;
	if (kept == 0)
		hidden_add(m, p->place.at);
}

/* Warns if the API names Securities but opens all operations, because it would look protected. */
static void securities_check_use(struct model *m)
{
	if (!m->securities || !rules_open_all(m))
		return;
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (model_checks_credentials(op))
				return;
	reader_warn(&m->reader, "SecurityNotUsable", m->securities->place,
		"secures no operation, because the rule for \"*\" opens all; remove one of them, or add rules with open: false");
}

void access_apply_to_path(struct model *m, struct model_path *p, struct model_operation *only)
{
	path_hide_operations(m, p);
	vec_foreach (struct model_operation *, op, &p->operations) {
		if (only && op != only)
			continue;
		if (op->securities)
			rule_securities_apply(m, op);
		if (model_checks_credentials(op) &&
			(model_securities(m, op) || op->required_scopes))
			operation_apply(m, op);
		certificate_restrict(m, op);
	}
}

void access_apply(struct model *m)
{
	securities_check_use(m);
	vec_foreach (struct model_path *, p, &m->paths)
		access_apply_to_path(m, p, NULL);
}
