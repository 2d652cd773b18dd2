#include "compiler/setting/security.h"

#include "compiler/openapi/model.h"
#include "compiler/openapi/reference.h"
#include "compiler/openapi/spelling.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/header.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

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

bool security_is_required(struct model *m, const struct model_operation *op)
{
	int here = disabled(m, op);
	int above = op->route ? -1 : disabled(m, NULL); /* a document opens only its own paths */

	if (op->contract.sign_in == SIGN_IN_REQUIRED)
		return false;
	if (here >= 0)
		return !here;
	if (str_eq(json_get_str(op->place.at, "x-auth-type"), "None"))
		return false;
	return above != 1;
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
