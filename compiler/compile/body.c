#include "compiler/compile/body.h"

#include <ctype.h>

#include "compiler/compile/parameter.h"
#include "compiler/openapi/reference.h"
#include "compiler/schema/form.h"
#include "compiler/schema/schema.h"
#include "compiler/setting/traffic.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* What a contract_body will be made of. */
struct media {
	struct contract_media contract;
	struct vec places; /* struct place *: a body may satisfy any of these schemas */
	bool is_free;	   /* one of the alternatives has no schema */
	bool is_form;
	struct place unchecked; /* a schema for a type that the gateway cannot read */
	const struct model_operation
		*form_parameters; /* Swagger 2: its parameters are the fields */
};

struct body {
	uint16_t status;
	bool required;
	bool is_request;
	enum validation_level level;
	const struct json *json_types; /* of its operation */
	struct vec types;	       /* struct media *, by type */
};

struct operation_bodies {
	enum validation_level response_level;
	struct body *request;
	struct vec answers; /* struct body *, by status */
};

struct bodies {
	struct arena *a;
	struct schemas *schemas;
};

/* ---- media types ---- */

static const char *media_type(struct arena *a, const char *key)
{
	size_t n = strcspn(key, ";");

	while (n > 0 && isspace((unsigned char)key[n - 1]))
		n--;
	return str_lower(a, arena_dupn(a, key, n));
}

/* Returns the parameters that can tell two bodies of one type apart, or NULL if there are none. */
static const char *selecting_parameters(struct arena *a, const char *key)
{
	struct span rest = media_parameters(span_of(key)), name, value;
	struct str s;

	str_init(&s, a, CONTRACT_MAX_TEXT);
	while (media_parameter_next(&rest, &name, &value) == MEDIA_PARAMETER_FOUND)
		if (!span_is_nocase(name, "charset") && !span_is_nocase(name, "boundary"))
			str_addf(
				&s, ";%.*s=\"%.*s\"", (int)name.n, name.at, (int)value.n, value.at);
	return s.len > 0 && !s.overflow ? str_lower(a, s.ptr) : NULL;
}

static bool may_be_json(const char *type)
{
	return media_format_of(span_of(type)) == MEDIA_JSON || str_ends(type, "/*");
}

static bool is_form(const char *type)
{
	const enum media_format format = media_format_of(span_of(type));

	return format == MEDIA_FORM || format == MEDIA_MULTIPART;
}

/* Some texts would violate it. */
static bool schema_restricts_text(struct reader *r, const struct json *schema)
{
	static const char *const keywords[] = { "properties", "required", "items", "allOf", "anyOf",
		"oneOf", "enum", "const", "pattern", "minLength", "maxLength" };
	const struct json *s = reference_followed(r, schema);
	bool restricts = json_get(s, "type") && !str_eq(json_get_str(s, "type"), "string");

	for (size_t i = 0; i < ARRAY_LEN(keywords); i++)
		restricts |= json_get(s, keywords[i]) != NULL;
	return restricts && !schema_is_file(r, s);
}

/* Adds a media type to the body, and returns NULL if that type is refused. A type may occur again,
 * with another charset or from a joined operation. */
static struct media *add_media(struct bodies *b, struct reader *r, struct body *to, struct place p,
	const char *key, struct place schema)
{
	const char *type = media_type(b->a, span_of(key).at);
	const char *parameters = selecting_parameters(b->a, key);
	struct media *m = NULL;
	bool is_read;

	vec_foreach (struct media *, other, &to->types)
		if (str_eq(other->contract.type, type) &&
			str_eq(other->contract.parameters, parameters))
			m = other;
	if (!body_type_ok(type) || strlen(type) > CONTRACT_MAX_TEXT) {
		reader_refuse(r, "InvalidDocument", p,
			"\"%.100s\" is not a media type such as application/json", type);
		return NULL;
	}
	if (!m && to->types.n >= BODY_MAX_TYPES) {
		reader_refuse(r, "LimitExceeded", p,
			"more than %d media types; remove some, or use a range such as image/*",
			BODY_MAX_TYPES);
		return NULL;
	}
	if (!m) {
		m = arena_alloc(b->a, sizeof(*m));
		m->contract = (struct contract_media){
			.type = type, .parameters = parameters, .schema = SIZE_MAX
		};
		json_foreach (v, to->json_types)
			m->contract.is_json |=
				str_eq(json_str(v), type) &&
				(to->is_request || schema_restricts_text(r, schema.at));
		m->is_form = to->is_request && is_form(type) && !m->contract.is_json;
		vec_add(b->a, &to->types, m);
	}
	is_read = m->is_form || m->contract.is_json || may_be_json(type);
	m->is_free |= !schema.at || !is_read || schema_is_file(r, schema.at);
	if (!is_read && schema_restricts_text(r, schema.at))
		m->unchecked = schema;
	vec_add(b->a, &m->places,
		memcpy(arena_alloc(b->a, sizeof(schema)), &schema, sizeof(schema)));
	return m;
}

/* Those that the request lacks, or has without a schema, get the schema of its JSON. */
static void json_types_add(
	struct bodies *b, struct reader *r, struct place operation, struct body *to)
{
	const struct media *json = NULL;

	vec_foreach (const struct media *, m, &to->types)
		if (!m->is_free && may_be_json(m->contract.type) &&
			(!json || str_eq(m->contract.type, "application/json")))
			json = m;
	json_foreach (v, json ? to->json_types : NULL) {
		struct media *own = NULL;

		vec_foreach (struct media *, m, &to->types)
			own = str_eq(m->contract.type, json_str(v)) ? m : own;
		own = own ? own
			  : add_media(
				    b, r, to, operation, json_str(v), (struct place){ .path = "" });
		if (own && own->is_free) {
			own->places = json->places;
			own->is_free = false;
		}
	}
}

static int by_type(const void *x, const void *y)
{
	const struct media *const *a = x;
	const struct media *const *b = y;
	const int order = strcmp((*a)->contract.type, (*b)->contract.type);
	const char *first = (*a)->contract.parameters, *second = (*b)->contract.parameters;

	return order != 0 ? order : strcmp(first ? first : "", second ? second : "");
}

/* Makes the type of `m` acceptable without parameters, because clients often omit them. Unless the
 * body declares that, such a call may satisfy any of the type's schemas. */
static void plain_type_add(struct arena *a, struct body *body, struct media *m)
{
	struct media plain = *m;
	size_t n = 0;

	plain.contract.parameters = NULL;
	plain.places = (struct vec){ 0 };
	plain.unchecked.at = NULL;
	vec_foreach (const struct media *, other, &body->types) {
		if (!str_eq(other->contract.type, m->contract.type))
			continue;
		if (!other->contract.parameters)
			return;
		vec_foreach (struct place *, schema, &other->places)
			vec_add(a, &plain.places, schema);
		plain.is_free |= other->is_free;
		n++;
	}
	if (n == 1)
		m->contract.parameters = NULL;
	else if (body->types.n < BODY_MAX_TYPES)
		vec_add(a, &body->types,
			memcpy(arena_alloc(a, sizeof(plain)), &plain, sizeof(plain)));
}

/* True if any type has a schema. */
static bool body_compile(struct bodies *b, struct reader *r, struct body *body)
{
	bool has_schema = false;

	for (size_t i = 0; i < body->types.n; i++)
		plain_type_add(b->a, body, body->types.at[i]);
	if (body->types.n > 1)
		qsort(body->types.at, body->types.n, sizeof(void *), by_type);
	vec_foreach (struct media *, m, &body->types) {
		/* Released toolkits did not read the schemas of forms. */
		const bool only_warns = body->level == VALIDATION_REPORT ||
					(m->is_form && body->level == VALIDATION_COMPATIBLE);

		if (m->form_parameters)
			form_read_parameters(
				b->schemas, r, m->form_parameters, only_warns, &m->contract);
		else if (!m->is_free)
			m->contract.schema = schemas_add(b->schemas, r, &m->places, only_warns);
		has_schema |= m->contract.schema != SIZE_MAX;
	}
	vec_foreach (const struct media *, m, &body->types)
		if (m->unchecked.at && body->level != VALIDATION_COMPATIBLE &&
			(body->is_request || !has_schema))
			reader_warn(r, "SchemaNotChecked", m->unchecked,
				"is not checked for %.100s; if such a body is JSON, list the type in the operation's " EXTENSION_JSON_TYPES
				", else remove the type or its schema",
				m->contract.type);
	return has_schema;
}

/* ---- OpenAPI 3 ---- */

static struct place followed(struct reader *r, struct place p)
{
	const struct json *at = reference_followed(r, p.at);

	if (json_get(p.at, "$ref") && !at)
		reader_refuse(r, "InvalidDocument", place_get(r, p, "$ref"),
			"\"%.100s\" does not exist in this document; correct the $ref",
			json_get_str(p.at, "$ref"));
	p.around = p.at;
	p.at = at;
	return p;
}

static void read_content(struct bodies *b, struct reader *r, struct place owner, struct body *to)
{
	struct place content = place_get(r, owner, "content");

	json_foreach (v, content.at) {
		struct place p = place_member(r, content, v);
		const struct place media = r->has_query ? followed(r, p) : p;
		struct media *m =
			add_media(b, r, to, p, json_key(v), place_get(r, media, "schema"));

		if (m && m->is_form && !m->contract.encodings)
			form_read_encodings(r, media, &m->contract);
	}
}

/* ---- Swagger 2 ---- */

/* Without a list, the type is JSON. */
static void read_types(struct bodies *b, struct reader *r, struct place operation,
	const struct json *list, struct place schema, struct body *to)
{
	size_t n = 0;

	json_foreach (v, list)
		if (json_str(v)) {
			(void)add_media(b, r, to, operation, json_str(v), schema);
			n++;
		}
	if (n == 0)
		(void)add_media(b, r, to, operation, "application/json", schema);
}

static bool form_is_required(const struct model_operation *op)
{
	vec_foreach (const struct model_parameter *, p, &op->parameters)
		if (p->in == PARAMETER_IN_FORM && p->required)
			return true;
	return false;
}

/* Released gateways required no form, and took JSON for the type of one without `consumes`. */
static void form_of_swagger2(
	struct bodies *b, struct reader *r, const struct model_operation *op, struct body *body)
{
	const bool is_compatible = body->level == VALIDATION_COMPATIBLE;
	const bool has_types = json_len(op->consumes) > 0;
	const bool is_joined = body->types.n > 0;
	const struct place none = { .path = "" };

	body->required &= !is_compatible && form_is_required(op);
	if (has_types || is_compatible)
		read_types(b, r, op->place, op->consumes, none, body);
	if (!has_types) {
		(void)add_media(b, r, body, op->place, "application/x-www-form-urlencoded", none);
		(void)add_media(b, r, body, op->place, "multipart/form-data", none);
	}
	vec_foreach (struct media *, m, &body->types)
		m->form_parameters = m->is_form && !is_joined ? op : NULL;
}

/* The body is a parameter there, or the form's fields are. The first of them decides. */
static bool request_of_swagger2(
	struct bodies *b, struct reader *r, const struct model_operation *op, struct body *body)
{
	vec_foreach (const struct model_parameter *, p, &op->parameters) {
		(void)followed(r, p->place); /* a missing target may have been the body */
		if (p->in == PARAMETER_IN_FORM) {
			form_of_swagger2(b, r, op, body);
			return true;
		}
		if (p->in == PARAMETER_IN_BODY) {
			body->required &= p->required;
			read_types(b, r, op->place, op->consumes, p->schema, body);
			return true;
		}
	}
	return false;
}

/* ---- operations ---- */

/* False: the operation describes no body. */
static bool read_request(
	struct bodies *b, struct reader *r, const struct model_operation *op, struct body *body)
{
	struct place p = op->request_body;

	if (r->swagger2)
		return request_of_swagger2(b, r, op, body);
	if (!p.at)
		return false;
	p = followed(r, p);
	body->required &= json_get_bool(p.at, "required", false);
	read_content(b, r, p, body);
	return true;
}

static int by_status(const void *x, const void *y)
{
	const struct body *const *a = x;
	const struct body *const *b = y;

	return (*a)->status - (*b)->status;
}

static void read_answer(struct bodies *b, struct reader *r, const struct model_operation *op,
	struct place p, struct operation_bodies *to)
{
	struct body *body = NULL;
	uint16_t status;

	if (!json_key(p.at) || !model_status_parse(json_key(p.at), &status))
		return; /* an extension, or nothing that is ever answered */
	vec_foreach (struct body *, have, &to->answers)
		if (have->status == status)
			body = have;
	if (!body && to->answers.n == BODY_MAX_ANSWERS) {
		reader_refuse(r, "LimitExceeded", p,
			"more than %d responses; remove some, or use a range such as 4XX",
			BODY_MAX_ANSWERS);
		return;
	}
	if (!body) {
		body = arena_alloc(b->a, sizeof(*body));
		body->status = status;
		body->level = to->response_level;
		body->json_types = json_get(op->place.at, EXTENSION_JSON_TYPES);
		vec_add(b->a, &to->answers, body);
	}
	p = followed(r, p);
	if (!r->swagger2)
		read_content(b, r, p, body);
	else if (json_get(p.at, "schema"))
		read_types(b, r, op->place, op->produces, place_get(r, p, "schema"), body);
}

/* The gateway reads all of such a body to validate it. */
static bool body_is_held(const struct body *body)
{
	vec_foreach (const struct media *, m, &body->types) {
		const enum media_format format = media_format_of(span_of(m->contract.type));

		if (m->contract.schema != SIZE_MAX &&
			(m->contract.is_json || format == MEDIA_JSON || format == MEDIA_FORM))
			return true;
	}
	return false;
}

static void read_operation(struct bodies *b, struct model *m, struct model_operation *op)
{
	struct operation_bodies *to = op->bodies = arena_alloc(b->a, sizeof(*to));
	struct body *request = arena_alloc(b->a, sizeof(*request));
	const struct contract_validation levels = validation_of(&m->contract, &op->contract);
	struct reader *r = &m->reader;
	bool has_schema = false;

	*request = (struct body){ .required = true, .is_request = true, .level = levels.requests };
	request->json_types = json_get(op->place.at, EXTENSION_JSON_TYPES);
	to->response_level = levels.responses;
	for (size_t i = 0; i <= op->twins.n; i++) {
		const struct model_operation *one = i == 0 ? op : op->twins.at[i - 1];
		const struct place responses = one->responses;

		r->only_warns = levels.requests == VALIDATION_REPORT;
		if (levels.requests != VALIDATION_NONE && read_request(b, r, one, request))
			to->request = request;
		else
			request->required = false;
		r->only_warns = levels.responses == VALIDATION_REPORT;
		/* An example is the document's own. */
		if (levels.responses != VALIDATION_NONE && !op->is_mocked)
			json_foreach (v, responses.at)
				read_answer(b, r, one, place_member(r, responses, v), to);
	}
	r->only_warns = false;
	json_types_add(b, r, op->place, request);
	(void)body_compile(b, r, request);
	if (body_is_held(request))
		traffic_check_validated_size(m, op);
	if (to->answers.n > 1)
		qsort(to->answers.at, to->answers.n, sizeof(void *), by_status);
	vec_foreach (struct body *, body, &to->answers)
		has_schema |= body_compile(b, r, body);
	if (!has_schema)
		to->answers.n = 0;
}

static int by_base_path(const void *x, const void *y)
{
	const struct model *const *a = x;
	const struct model *const *b = y;

	return strcmp(
		(*a)->base_path ? (*a)->base_path : "", (*b)->base_path ? (*b)->base_path : "");
}

/* x-apim-validation wins over the settings. */
static void levels_resolve(struct contract_validation *v, const struct toolkit_settings *s)
{
	if (v->requests == VALIDATION_COMPATIBLE)
		v->requests = s->validate_requests ? s->request_level : VALIDATION_NONE;
	if (v->responses == VALIDATION_COMPATIBLE && !s->validate_responses)
		v->responses = VALIDATION_NONE;
}

/* Returns whether the operation has the mode report. */
static bool operation_compile(struct bodies *b, const struct toolkit_settings *s, struct model *m,
	struct model_operation *op, bool drops_reports)
{
	struct contract_validation v = validation_of(&m->contract, &op->contract);

	if (drops_reports && v.requests == VALIDATION_REPORT)
		v.requests = op->contract.validation.requests = VALIDATION_NONE;
	if (drops_reports && v.responses == VALIDATION_REPORT)
		v.responses = op->contract.validation.responses = VALIDATION_NONE;
	op->bodies = NULL;
	op->contract.n_parameters = 0;
	if (v.requests != VALIDATION_NONE || v.responses != VALIDATION_NONE)
		read_operation(b, m, op);
	if (v.requests != VALIDATION_NONE)
		parameters_compile(b->schemas, s, m, op);
	return v.requests == VALIDATION_REPORT || v.responses == VALIDATION_REPORT;
}

/* False: the schemas cannot be loaded, perhaps because of those that only report. */
static bool models_compile(struct bodies *b, const struct toolkit_settings *s,
	const struct vec *models, bool drops_reports)
{
	bool reports = false;

	b->schemas = schemas_new(b->a);
	vec_foreach (struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (struct model_operation *, op, &p->operations)
				reports |= operation_compile(b, s, m, op, drops_reports);
	return schemas_finish(b->schemas, reports) || !reports;
}

struct bodies *bodies_read(
	struct arena *a, const struct toolkit_settings *s, const struct vec *models)
{
	struct bodies *b = arena_alloc(a, sizeof(*b));
	struct vec sorted = { 0 }; /* the order of the documents must not change the contract */

	b->a = a;
	vec_foreach (struct model *, m, models) {
		levels_resolve(&m->contract.validation, s);
		vec_add(a, &sorted, m);
	}
	if (sorted.n > 1)
		qsort(sorted.at, sorted.n, sizeof(void *), by_base_path);
	if (!models_compile(b, s, &sorted, false))
		(void)models_compile(b, s, &sorted, true);
	return b;
}

/* ---- into the contract ---- */

struct contract_validation bodies_levels(struct contract_validation v)
{
	return (struct contract_validation){
		v.requests == VALIDATION_NONE ? VALIDATION_COMPATIBLE : v.requests,
		v.responses == VALIDATION_NONE ? VALIDATION_COMPATIBLE : v.responses,
		v.read_only,
	};
}

struct contract_schema *bodies_schemas(struct bodies *b, size_t *ret_n)
{
	return schemas_list(b->schemas, ret_n);
}

static void put_body(const struct bodies *b, const struct body *from, struct contract_body *to)
{
	to->status = from->status;
	to->required = from->required;
	to->types = arena_alloc(b->a, (from->types.n + 1) * sizeof(*to->types));
	vec_foreach (const struct media *, m, &from->types)
		to->types[to->n_types++] = m->contract;
}

void bodies_put(
	const struct bodies *b, const struct model_operation *from, struct contract_operation *to)
{
	to->validation = bodies_levels(from->contract.validation);
	if (!from->bodies)
		return;
	if (from->bodies->request) {
		to->request = arena_alloc(b->a, sizeof(*to->request));
		put_body(b, from->bodies->request, to->request);
	}
	to->answers = arena_alloc(b->a, (from->bodies->answers.n + 1) * sizeof(*to->answers));
	vec_foreach (const struct body *, body, &from->bodies->answers)
		put_body(b, body, &to->answers[to->n_answers++]);
}
