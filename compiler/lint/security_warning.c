/* An "open" operation needs no credentials. A struct model_security is one `security` list of the
 * document, and its "names" are the schemes in it. reader_has_reported and reader_has_reported_at
 * keep a warning from being repeated for every operation. */
#include "compiler/lint/security_warning.h"

#include "compiler/openapi/model.h"
#include "compiler/openapi/spelling.h"
#include "compiler/setting/rule.h"
#include "compiler/setting/security.h"
#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_COMPARED_SCHEMES = 64, /* each is compared with every name of every operation */
};

/* ---- operations ---- */

/* Returns whether the author chose this security. WSO2 API Manager exports the scheme "default" for
 * open operations, too. */
static bool security_is_deliberate(const struct model_security *s)
{
	vec_foreach (const struct model_name *, n, &s->names)
		if (str_eq(n->name, "default"))
			return false;
	return s->names.n > 0;
}

static bool has_deliberate_security(const struct model_operation *op)
{
	return model_security_is_own(op) && security_is_deliberate(op->security);
}

/* Refuses an extension that would take a guard from the operation's own `security`. */
static void contradiction_refuse(struct model *m, const struct model_operation *op,
	const char *code, struct place p, const char *text)
{
	reader_refuse_edit(
		&m->reader, code, p, "the gateway refuses the calls of this operation", "%s", text);
	operation_refuse(m, op);
}

static void open_operation_check(struct model *m, const struct model_operation *op)
{
	const struct place type = place_get(&m->reader, op->place, "x-auth-type");

	if (str_eq(json_str(type.at), "None") && has_deliberate_security(op))
		contradiction_refuse(m, op, "SecurityNotUsable", type,
			"None opens the operation, so its `security` would be ignored; remove x-auth-type to keep it closed, or remove `security` to open it");
}

static void auth_type_check(struct reader *r, const struct model_operation *op)
{
	const struct place p = place_get(r, op->place, "x-auth-type");
	const char *type = json_str(p.at);

	if (word_is_close(type, "None") && !str_eq(type, "None") &&
		!reader_has_reported_at(r, "UnknownValue", p.key))
		reader_warn(r, "UnknownValue", p, "\"%s\" does not open the operation; write None",
			type);
}

/* Refuses an x-scope that replaces the operation's own scopes. Replacing the root's scopes is the
 * normal use of x-scope. */
static void scope_check(struct model *m, const struct model_operation *op)
{
	const struct place p = place_get(&m->reader, op->place, "x-scope");

	if (!json_is_str(p.at) || op->required_scopes || !has_deliberate_security(op))
		return;
	vec_foreach (const char *, scope, &op->security->scopes)
		if (!str_eq(scope, json_str(p.at)))
			contradiction_refuse(m, op, "ScopeDropped", p,
				arena_printf(m->reader.a,
					"replaces the scopes of `security`, so \"%.100s\" would be ignored; remove x-scope to keep that scope, or remove the scope from `security`",
					scope));
}

/* Warns of `security: []` and of an entry {}. In OpenAPI they allow anonymous calls, but the
 * gateway still requires credentials. */
static void list_check(struct reader *r, const struct model_operation *op)
{
	const struct model_security *s = op->security;

	if (!s || !json_is_array(s->place.at))
		return;
	if (s->names.n == 0 || s->has_empty_entry)
		reader_warn(r, "SecurityNotUsable", s->place,
			"%s; x-wso2-disable-security: true opens an operation",
			s->names.n == 0 ? "names no security, so the default Security applies"
					: "{} does not make credentials optional");
}

void security_warning_check(struct model *m, const struct model_operation *op)
{
	struct reader *r = &m->reader;

	if (!op->secured) {
		if (!op->contract.identifies_callers && op->contract.sign_in != SIGN_IN_REQUIRED &&
			!setting_place(m, op, "x-wso2-disable-security").at)
			open_operation_check(m, op);
		return;
	}
	/* Skip the checks of the document's schemes and scopes if the API replaces them. */
	if (!model_securities(m, op))
		list_check(r, op);
	if (security_is_required(m, op))
		scope_check(m, op);
	auth_type_check(r, op);
}

/* ---- schemes ---- */

static void key_scheme_check(struct reader *r, const struct model_name *n)
{
	static const char *const places[] = { "header", "query", "cookie" };
	const struct place scheme = security_scheme_declared(r, n->name);
	const struct place in = place_get(r, scheme, "in");

	if (in.at && !str_is_among(json_str(in.at), places, ARRAY_LEN(places)))
		reader_warn(r, "UnknownValue", in,
			"is ignored, so the key is read from a header; write header, query or cookie");
	if (str_empty(n->place_name))
		reader_warn(r, "UnknownValue", place_get(r, scheme, "name"),
			"is missing, so the key is read from the header api_key; name the header, query parameter or cookie");
	else if (security_key_header_is_invalid(n))
		reader_warn(r, "UnknownValue", place_get(r, scheme, "name"),
			"\"%.100s\" is not a valid header name; write one such as X-API-Key",
			n->place_name);
}

static void scheme_check(struct reader *r, const struct model_name *n)
{
	if (str_eq(n->scheme, "apiKey"))
		key_scheme_check(r, n);
	else if (word_is_close(n->scheme, "apiKey"))
		reader_warn(r, "UnknownValue",
			place_get(r, security_scheme_declared(r, n->name), "type"),
			"\"%s\" is not a type, so \"in\" and \"name\" are ignored; write apiKey",
			n->scheme);
}

/* Warns of an undeclared name that resembles an unused scheme. Other undeclared names are the usual
 * way to refer to a Security. */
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
		reader_warn(r, "SchemeNotDeclared", similar->place,
			"is not a declared scheme, and the scheme \"%.100s\" is not used; give both the same name",
			scheme);
}

/* ---- the document ---- */

static const struct model_security *root_list_find(const struct reader *r, const struct vec *lists)
{
	const struct json *root_list = json_get(r->root, "security");

	vec_foreach (const struct model_security *, s, lists)
		if (s->place.at == root_list)
			return s;
	return NULL;
}

static bool sign_in_is_required(const struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->contract.sign_in == SIGN_IN_REQUIRED)
				return true;
	return false;
}

void security_warning_check_document(struct reader *r, const struct model *m)
{
	const struct vec open_lists = model_security_lists(r->a, m, false);
	const struct model_security *root_list = root_list_find(r, &open_lists);
	struct vec lists = model_security_lists(r->a, m, true); /* of secured operations */
	size_t n_compared = 0;

	/* Warn if only open operations inherit the root's `security`, unless the API's rules open
	 * all operations, or a sign-in replaces it. */
	if (root_list && security_is_deliberate(root_list) && !root_list_find(r, &lists) &&
		!rules_open_all(m) && !sign_in_is_required(m))
		reader_warn(r, "SecurityNotUsable", root_list->place,
			"secures no operation, because x-wso2-disable-security or x-auth-type opens each one that inherits it; "
			"remove one of them");
	vec_foreach (const struct model_security *, s, &lists)
		vec_foreach (const struct model_name *, n, &s->names)
			scheme_check(r, n);
	/* A scheme counts as used even if only open operations name it. */
	vec_foreach (void *, s, &open_lists)
		vec_add(r->a, &lists, s);
	json_foreach (scheme, security_schemes_place(r).at)
		if (json_key(scheme) && n_compared++ < MAX_COMPARED_SCHEMES)
			unused_scheme_check(r, json_key(scheme), &lists);
}
