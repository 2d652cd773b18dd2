#include "compiler/setting/security.h"

#include <ctype.h>

#include "compiler/openapi/model.h"
#include "compiler/openapi/reference.h"
#include "compiler/openapi/spelling.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/header.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_MAPPED_NAME = 200,
};

const char *scheme_object_name(struct arena *a, const char *name)
{
	char *mapped = arena_alloc(a, strlen(name) + 1);
	size_t n = 0;

	if (name_is_subdomain(name))
		return name;
	for (; *name && n < MAX_MAPPED_NAME; name++)
		if (isalnum((unsigned char)*name))
			mapped[n++] = (char)tolower((unsigned char)*name);
		else if (n > 0 && mapped[n - 1] != '-')
			mapped[n++] = '-';
	if (n > 0 && mapped[n - 1] == '-')
		mapped[n - 1] = '\0';
	return n > 0 ? mapped : "scheme";
}

const struct toolkit_security *security_find(const struct toolkit_inputs *in, const char *name)
{
	for (size_t i = 0; i < in->n_securities; i++)
		if (str_eq(in->securities[i].name, name))
			return &in->securities[i];
	return NULL;
}

bool security_is_key(const struct toolkit_security *s)
{
	return s && str_eq_nocase(s->type, scheme_type_name(SCHEME_API_KEY));
}

bool security_has_consumers(const struct toolkit_security *s)
{
	return security_is_key(s) && s->has_consumers;
}

bool security_lacks_scopes(const struct toolkit_security *s)
{
	return security_is_key(s) && !s->has_consumers;
}

enum credential_type security_credential_type(const struct toolkit_security *s)
{
	if (!s)
		return CREDENTIALS_UNKNOWN;
	if (security_is_key(s))
		return CREDENTIALS_KEY;
	return str_eq_nocase(s->type, "basic") ? CREDENTIALS_PASSWORD : CREDENTIALS_TOKEN;
}

bool scheme_declares_token(const struct model_name *n)
{
	static const char *const with_tokens[] = { "oauth2", "openIdConnect", "bearer", "jwt" };

	for (size_t i = 0; n->scheme && i < ARRAY_LEN(with_tokens); i++)
		if (str_eq_nocase(n->scheme, with_tokens[i]))
			return true;
	return false;
}

enum credential_type scheme_credential_type(const struct model_name *n)
{
	if (scheme_declares_token(n) || security_scheme_may_be_token(n))
		return CREDENTIALS_TOKEN;
	if (str_eq(n->scheme, "apiKey"))
		return CREDENTIALS_KEY;
	return n->scheme && str_eq_nocase(n->scheme, "basic") ? CREDENTIALS_PASSWORD
							      : CREDENTIALS_UNKNOWN;
}

bool security_scheme_is_token(const struct model_name *n)
{
	if (str_eq(n->scheme, "apiKey"))
		return security_scheme_may_be_token(n);
	return n->scheme && !str_eq(n->scheme, "mutualTLS");
}

struct place security_schemes_place(struct reader *r)
{
	const struct place root = { .path = "", .at = r->root };

	return r->swagger2 ? place_get(r, root, "securityDefinitions")
			   : place_get(r, place_get(r, root, "components"), "securitySchemes");
}

struct place security_scheme_declared(struct reader *r, const char *name)
{
	const struct place root = { .path = "", .at = r->root };
	const struct place schemes = security_schemes_place(r);
	const struct json *declared = reference_get(r, schemes.at, name);
	struct place p;

	/* The original's operator wrote them at the root. */
	if (declared)
		p = place_member(r, schemes, declared);
	else
		p = place_get(r, place_get(r, root, "securitySchemes"), name);
	p.at = reference_followed(r, p.at);
	return p;
}

/* "oauth2", "apiKey", "basic", "bearer", "jwt", … */
static const char *scheme_of(const struct json *scheme)
{
	const char *type = json_get_str(scheme, "type");

	return str_eq(type, "http") ? json_get_str(scheme, "scheme") : type;
}

static void add_scopes(struct reader *r, struct vec *scopes, struct place p)
{
	size_t i = 0;

	if (!json_is_array(p.at)) {
		reader_refuse(r, "InvalidSecurity", p, "%s, expected a list of scopes",
			json_type_name(p.at));
		return;
	}
	json_foreach (v, p.at) {
		const char *scope = json_str(v);

		if (str_empty(scope) || strpbrk(scope, " \t\r\n") || strlen(scope) > 1024)
			reader_refuse(r, "InvalidSecurity", place_element(r, p, i, v),
				"expected a scope (one word)");
		else
			vec_add(r->a, scopes, arena_dup(r->a, scope));
		i++;
	}
}

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

static void sort_unique(struct vec *texts)
{
	size_t n = 0;

	if (texts->n > 1)
		qsort(texts->at, texts->n, sizeof(void *), by_text);
	for (size_t i = 0; i < texts->n; i++)
		if (n == 0 || !str_eq(texts->at[n - 1], texts->at[i]))
			texts->at[n++] = texts->at[i];
	texts->n = n;
}

void security_scheme_read(const struct json *scheme, struct model_name *ret)
{
	const char *in = json_get_str(scheme, "in");

	ret->in = KEY_IN_HEADER;
	ret->scheme = scheme_of(scheme);
	if (!str_eq(ret->scheme, "apiKey"))
		return;
	ret->in = str_eq(in, "query")	 ? KEY_IN_QUERY
		  : str_eq(in, "cookie") ? KEY_IN_COOKIE
					 : KEY_IN_HEADER;
	ret->place_name = json_get_str(scheme, "name");
}

static void add_names(struct reader *r, struct model_security *s, struct place entry, size_t i)
{
	json_foreach (v, entry.at) {
		struct model_name *name = arena_alloc(r->a, sizeof(*name));
		const struct json *scheme = security_scheme_declared(r, json_key(v)).at;

		name->place = place_member(r, entry, v);
		name->name = json_key(v);
		name->entry = i;
		security_scheme_read(scheme, name);
		vec_add(r->a, &s->names, name);
		add_scopes(r, &name->scopes, name->place);
		sort_unique(&name->scopes);
		vec_foreach (void *, scope, &name->scopes)
			vec_add(r->a, &s->scopes, scope);
	}
}

static void check_scopes(struct reader *r, const struct vec *scopes, struct place p)
{
	if (scopes->n > CONTRACT_MAX_SCOPES)
		reader_refuse(r, "LimitExceeded", p, "%zu scopes, the limit is %d", scopes->n,
			CONTRACT_MAX_SCOPES);
}

void security_scopes_read(struct reader *r, struct place p, struct vec *ret)
{
	add_scopes(r, ret, p);
	sort_unique(ret);
	check_scopes(r, ret, p);
}

struct model_security *security_of(struct reader *r, struct place p)
{
	struct place list = place_get(r, p, "security");
	struct model_security *s;
	size_t i = 0;

	if (!list.at)
		return NULL;
	s = arena_alloc(r->a, sizeof(*s));
	s->place = list;
	if (!json_is_array(list.at)) {
		reader_refuse(r, "InvalidSecurity", list, "%s, expected a list: \"- name: []\"",
			json_type_name(list.at));
		return s;
	}
	json_foreach (v, list.at) {
		struct place entry = place_element(r, list, i++, v);

		s->has_empty_entry |= json_is_object(v) && json_len(v) == 0;
		if (json_is_object(v))
			add_names(r, s, entry, i);
		else
			reader_refuse(r, "InvalidSecurity", entry, "%s, expected \"name: []\"",
				json_type_name(v));
	}
	if (s->names.n > CONTRACT_MAX_REQUIREMENTS)
		reader_refuse(
			r, "LimitExceeded", list, "more than %d names", CONTRACT_MAX_REQUIREMENTS);
	sort_unique(&s->scopes);
	check_scopes(r, &s->scopes, list);
	return s;
}

/* The names of an entry are adjacent. */
bool security_name_is_alone(const struct model_security *list, size_t i)
{
	const struct vec *names = &list->names;
	const struct model_name *own = names->at[i];
	const struct model_name *previous = i > 0 ? names->at[i - 1] : NULL;
	const struct model_name *next = i + 1 < names->n ? names->at[i + 1] : NULL;

	return !(previous && previous->entry == own->entry) && !(next && next->entry == own->entry);
}

const struct vec *security_scopes_of(
	struct reader *r, struct place operation, const struct model_security *s)
{
	struct place p = place_get(r, operation, "x-scope");
	struct vec *scopes = arena_alloc(r->a, sizeof(*scopes));
	const char *scope = json_str(p.at);

	if (!p.at)
		return s ? &s->scopes : scopes;
	if (str_empty(scope) || strpbrk(scope, " \t\r\n") || strlen(scope) > 1024)
		reader_refuse(r, "InvalidSecurity", p, "expected a scope (one word)");
	else
		vec_add(r->a, scopes, arena_dup(r->a, scope));
	return scopes;
}

/* -1: not said. */
static int disabled(struct model *m, const struct model_operation *op)
{
	struct reader *r = &m->reader;
	struct place at = setting_place(m, op, "x-wso2-disable-security");

	if (!at.at)
		return -1;
	if (!json_is_bool(at.at)) {
		reader_refuse(r, "InvalidSecurity", at, "%s, expected true or false",
			json_type_name(at.at));
		return -1;
	}
	return json_is_true(at.at);
}

bool security_is_disabled(struct model *m, const struct model_operation *op)
{
	int here = disabled(m, op);
	int above = op->route ? -1 : disabled(m, NULL); /* a document opens only its own paths */

	if (here >= 0)
		return here;
	return str_eq(json_get_str(op->place.at, "x-auth-type"), "None") || above == 1;
}

/* WSO2 API Manager exports the scheme "default" for open operations, too, and with an entry {} the
 * document itself admits everybody. */
static bool list_needs_credentials(const struct json *list)
{
	json_foreach (entry, list)
		if (!json_first(entry) || json_get(entry, "default"))
			return false;
	return json_first(list) != NULL;
}

static bool extensions_close(const struct model_operation *op)
{
	return json_first(json_get(op->place.at, "x-apim-scopes")) ||
	       json_first(json_get(op->place.at, "x-apim-claims"));
}

static bool document_closes(const struct model_operation *op)
{
	return list_needs_credentials(json_get(op->place.at, "security")) ||
	       json_get(op->place.at, "x-scope") || extensions_close(op);
}

/* Returns whether a setting that needs credentials is narrower or stronger than the one that has
 * disabled them. */
static bool operation_is_closed_again(struct model *m, const struct model_operation *op)
{
	const size_t n_narrow = rules_count_to_opener(op, false);
	const size_t n_wide = rules_count_to_opener(op, true);

	if (n_narrow > 0)
		return rules_close(op, n_narrow, false);
	if (rules_close(op, 0, false) || extensions_close(op))
		return true;
	if (json_is_true(json_get(op->place.at, "x-wso2-disable-security")) ||
		str_eq(json_get_str(op->place.at, "x-auth-type"), "None"))
		return false;
	if (rules_close(op, n_wide, true))
		return true;
	/* An API that opens "*" and names no Security leaves the document's schemes to its backend.
	 */
	return document_closes(op) && (n_wide == 0 || setting_place(m, NULL, "x-apim-security").at);
}

bool security_is_required(struct model *m, const struct model_operation *op)
{
	const bool is_disabled = security_is_disabled(m, op);

	return op->contract.sign_in != SIGN_IN_REQUIRED &&
	       (!is_disabled || operation_is_closed_again(m, op));
}

bool security_key_header_is_invalid(const struct model_name *n)
{
	return n->in == KEY_IN_HEADER && !str_empty(n->place_name) &&
	       !header_name_is_valid(span_of(n->place_name));
}

struct key_location security_key_location(struct arena *a, const struct model_name *n)
{
	if (str_empty(n->place_name))
		return (struct key_location){ KEY_IN_HEADER, .name = "api_key" };
	struct key_location k = { n->in, .name = n->in == KEY_IN_QUERY
							 ? arena_dup(a, n->place_name)
							 : str_lower(a, n->place_name) };

	if (n->in == KEY_IN_COOKIE && !str_eq(k.name, n->place_name))
		k.cookie = arena_dup(a, n->place_name);
	return k;
}

bool security_scheme_may_be_token(const struct model_name *n)
{
	return n->place_name && str_eq_nocase(n->place_name, "Authorization");
}

bool key_locations_are_equal(struct key_location x, struct key_location y)
{
	return x.in == y.in && str_eq(x.name, y.name) && str_eq(x.cookie, y.cookie);
}

void security_check_types(struct reader *r, struct place p)
{
	static const char *const known[] = { "security-types", "optional" };
	struct place ext = place_get(r, p, "x-wso2-application-security");
	struct place types = place_get(r, ext, "security-types");
	size_t i = 0;

	if (!ext.at)
		return;
	if (!json_is_object(ext.at) || (types.at && !json_is_array(types.at))) {
		reader_refuse(r, "InvalidSecurity", ext,
			"expected {security-types: […], optional: false}");
		return;
	}
	fields_check(r, ext, known, ARRAY_LEN(known));
	json_foreach (v, types.at) {
		struct place at = place_element(r, types, i++, v);

		if (!str_eq(json_str(v), "oauth2") && !str_eq(json_str(v), "jwt") &&
			!str_eq(json_str(v), "basic_auth") && !str_eq(json_str(v), "api_key"))
			reader_refuse(r, "SecurityNotSupported", at,
				"\"%.40s\" is not supported yet, expected oauth2, basic_auth or api_key",
				json_str(v) ? json_str(v) : json_type_name(v));
	}
}
