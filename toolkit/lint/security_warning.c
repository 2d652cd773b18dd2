/* Security settings that are valid, but do not have the effect that they suggest. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/lint/spelling.h"
#include "toolkit/openapi/model.h"

enum {
	MAX_COMPARED_SCHEMES = 64, /* each is compared with every name of every operation */
};

/* ---- operations ---- */

/* API Manager exports the scheme "default" for open operations, too. */
static bool security_is_deliberate(const struct model_security *s)
{
	vec_foreach (const struct model_name *, n, &s->names)
		if (str_eq(n->name, "default"))
			return false;
	return s->names.n > 0;
}

static bool security_is_own(const struct model_operation *op)
{
	return op->security && json_get(op->place.at, "security");
}

static void opened_by_root_warn(struct reader *r, struct place p)
{
	warn(r, "SecurityNotUsable", p,
		"is ignored, and the operation is open, because the root has x-wso2-disable-security: true; "
		"add x-wso2-disable-security: false to the operation");
}

static void open_operation_check(struct reader *r, const struct model_operation *op)
{
	const struct place type = inside(r, op->place, "x-auth-type");
	const struct place scope = inside(r, op->place, "x-scope");
	const struct place other = scope.at ? scope : type;

	if (json_get(op->place.at, "x-wso2-disable-security"))
		return;
	if (str_eq(json_str(type.at), "None")) {
		if (security_is_own(op) && security_is_deliberate(op->security) &&
			!is_reported_at(r, "SecurityNotUsable", type.key))
			warn(r, "SecurityNotUsable", type,
				"None opens the operation, so its `security` is ignored; remove one of them");
	} else if (json_len(json_get(op->place.at, "security")) > 0) {
		opened_by_root_warn(r, inside(r, op->place, "security"));
	} else if (other.at &&
		   !str_eq_nocase(text_of(r, other.at) ? text_of(r, other.at) : "", "None") &&
		   !is_reported_at(r, "SecurityNotUsable", other.key)) {
		opened_by_root_warn(r, other);
	}
}

static void auth_type_check(struct reader *r, const struct model_operation *op)
{
	const struct place p = inside(r, op->place, "x-auth-type");
	const char *type = json_str(p.at);

	if (word_is_close(type, "None") && !str_eq(type, "None") &&
		!is_reported_at(r, "UnknownValue", p.key))
		warn(r, "UnknownValue", p, "\"%s\" does not open the operation; write None", type);
}

/* To replace the scopes of the root is the purpose of x-scope. */
static void scope_check(struct reader *r, const struct model_operation *op)
{
	const struct place p = inside(r, op->place, "x-scope");

	if (!json_is_str(p.at) || !security_is_own(op))
		return;
	vec_foreach (const char *, scope, &op->security->scopes)
		if (!str_eq(scope, json_str(p.at)) && !is_reported_at(r, "ScopeDropped", p.key))
			warn(r, "ScopeDropped", p,
				"replaces the scopes of `security`, so \"%.100s\" is ignored; remove one of them",
				scope);
}

static void list_check(struct reader *r, const struct model_operation *op)
{
	const struct model_security *s = op->security;

	if (!s || !json_is_array(s->place.at))
		return;
	if (s->names.n == 0 || s->has_empty_entry)
		warn(r, "SecurityNotUsable", s->place,
			"%s; x-wso2-disable-security: true opens an operation",
			s->names.n == 0 ? "names no security, so the default Security applies"
					: "{} does not make credentials optional");
	if (json_get(op->place.at, "x-wso2-scopes") || json_get(r->root, "x-wso2-scopes") ||
		json_get(op->place.at, "x-scope"))
		return;
	vec_foreach (const struct model_name *, n, &s->names)
		if (n->scopes.n > 1 && !is_reported(r, "AnyScopeSuffices"))
			warn(r, "AnyScopeSuffices", n->place,
				"any one of the listed scopes is enough; add x-wso2-scopes: all to require all, or "
				"x-wso2-scopes: any to confirm this");
}

void security_warn(struct reader *r, const struct model_operation *op)
{
	if (!op->secured) {
		open_operation_check(r, op);
		return;
	}
	list_check(r, op);
	scope_check(r, op);
	auth_type_check(r, op);
}

/* ---- schemes ---- */

static void key_scheme_check(struct reader *r, const struct model_name *n)
{
	static const char *const places[] = { "header", "query", "cookie" };
	const struct place scheme = scheme_declared(r, n->name);
	const struct place in = inside(r, scheme, "in");

	if (in.at && !word_is_among(json_str(in.at), places, ARRAY_LEN(places)))
		warn(r, "UnknownValue", in,
			"is ignored, so the key is read from a header; write header, query or cookie");
	if (str_empty(n->place_name))
		warn(r, "UnknownValue", inside(r, scheme, "name"),
			"is missing, so the key is read from the header api_key; name the header, query parameter or cookie");
	else if (key_header_is_invalid(n))
		warn(r, "UnknownValue", inside(r, scheme, "name"),
			"\"%.100s\" is not a valid header name; write one such as X-API-Key",
			n->place_name);
	if (n->scopes.n > 0 && !is_reported_at(r, "ScopeDropped", n->name))
		warn(r, "ScopeDropped", n->place,
			"API keys have no scopes, so these are not checked; remove them, or list them for a scheme with tokens");
}

static void scheme_check(struct reader *r, const struct model_name *n)
{
	if (str_eq(n->scheme, "apiKey"))
		key_scheme_check(r, n);
	else if (word_is_close(n->scheme, "apiKey"))
		warn(r, "UnknownValue", inside(r, scheme_declared(r, n->name), "type"),
			"\"%s\" is not a type, so \"in\" and \"name\" are ignored; write apiKey",
			n->scheme);
}

/* An undeclared name is the usual way to name a Security, unless a similar scheme is left over. */
static void unused_scheme_check(struct reader *r, const char *scheme, const struct vec *lists)
{
	const struct model_name *similar = NULL;

	vec_foreach (const struct model_security *, s, lists)
		vec_foreach (const struct model_name *, n, &s->names) {
			if (str_eq(n->name, scheme))
				return;
			if (!similar && !n->scheme && word_is_close(n->name, scheme))
				similar = n;
		}
	if (similar)
		warn(r, "SchemeNotDeclared", similar->place,
			"is not a declared scheme, and the scheme \"%.100s\" is not used; give both the same name",
			scheme);
}

/* ---- the document ---- */

struct vec security_lists(struct arena *a, const struct model *m, bool secured)
{
	struct vec lists = { 0 };
	bool has_inherited = false;

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations) {
			if (!op->security || op->secured != secured ||
				(has_inherited && !security_is_own(op)))
				continue;
			has_inherited |= !security_is_own(op);
			vec_add(a, &lists, op->security);
		}
	return lists;
}

static const struct model_security *root_list_find(const struct reader *r, const struct vec *lists)
{
	const struct json *root_list = json_get(r->root, "security");

	vec_foreach (const struct model_security *, s, lists)
		if (s->place.at == root_list)
			return s;
	return NULL;
}

void security_warn_document(struct reader *r, const struct model *m)
{
	const struct vec open = security_lists(r->a, m, false);
	const struct model_security *ignored = root_list_find(r, &open);
	struct vec lists = security_lists(r->a, m, true);
	size_t compared = 0;

	if (ignored && security_is_deliberate(ignored) && !root_list_find(r, &lists))
		warn(r, "SecurityNotUsable", ignored->place,
			"secures no operation, because x-wso2-disable-security or x-auth-type opens each one that inherits it; "
			"remove one of them");
	vec_foreach (const struct model_security *, s, &lists)
		vec_foreach (const struct model_name *, n, &s->names)
			scheme_check(r, n);
	vec_foreach (void *, s, &open)
		vec_add(r->a, &lists, s);
	json_foreach (scheme, schemes_place(r).at)
		if (json_key(scheme) && compared++ < MAX_COMPARED_SCHEMES)
			unused_scheme_check(r, json_key(scheme), &lists);
}
