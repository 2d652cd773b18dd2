#include "gateway/core/validate/body.h"

#include <strings.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/fault.h"
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_TYPES_TEXT = 1024,
};

/* ---- loading ---- */

bool body_schema_read(struct loader *l, const struct json *v, void *schema)
{
	struct contract_schema *s = schema;

	if (!l->schemas)
		l->schemas = schema_set_new(l->a);
	s->text = arena_dup(l->a, json_canonical(l->tmp, v));
	s->compiled = schema_set_add(l->schemas, v, l->err);
	return s->compiled != NULL;
}

bool body_schemas_link(struct loader *l)
{
	size_t entry;

	return !l->schemas || schema_set_link(l->schemas, &entry, l->err) ||
	       field_within(l->err, "schemas", entry);
}

bool body_type_ok(const char *type)
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyz0123456789!#$&^_.+-*/";
	const char *slash = strchr(type, '/');

	return slash && slash != type && slash[1] && strspn(type, letters) == strlen(type);
}

struct json *body_schema_write(struct arena *a, const void *schema)
{
	const struct contract_schema *s = schema;
	struct err err;
	struct json *v = json_parse(a, s->text, strlen(s->text), &err);

	return v ? v : json_null(a); /* which no loader takes */
}

bool response_finish(struct loader *l, void *object)
{
	const struct contract_body *b = object;

	return b->status <= 5 || b->status >= 100 ||
	       field_bad(l, "status", "a status, its first digit, or 0");
}

/* ---- media types: RFC 9110, section 8.3.1 ---- */

/* "Application/JSON; charset=utf-8" → "Application/JSON" */
static struct span essence(struct span type)
{
	return span_trim(span_before(type, ';'));
}

static bool is_json(struct span s)
{
	static const char suffix[] = "+json";
	const size_t n = sizeof(suffix) - 1;

	return span_is_nocase(s, "application/json") || span_is_nocase(s, "text/json") ||
	       (s.n > n && strncasecmp(s.at + s.n - n, suffix, n) == 0);
}

/* The more specific entry wins: 4 the type itself, 3 a range with a suffix such as *+json, 2 a
 * range of subtypes, 1 all types. 0: no match. */
static int fit(const char *entry, struct span type)
{
	const char *star = strstr(entry, "/*");
	const size_t head = star ? (size_t)(star - entry) + 1 : 0;
	const size_t tail = star ? strlen(star + 2) : 0;

	if (!star)
		return span_is_nocase(type, entry) ? 4 : 0;
	if (str_eq(entry, "*/*"))
		return 1;
	if (type.n <= head + tail || strncasecmp(type.at, entry, head) != 0 ||
		!span_is_nocase(span_from(type, type.n - tail), star + 2))
		return 0;
	return tail > 0 ? 3 : 2;
}

static const struct contract_media *media_for(const struct contract_body *b, struct span type)
{
	const struct contract_media *best = NULL;
	int most = 0;

	for (size_t i = 0; i < b->n_types; i++) {
		int f = fit(b->types[i].type, type);

		if (f > most) {
			most = f;
			best = &b->types[i];
		}
	}
	return best;
}

static const struct contract_schema *schema_for(
	const struct contract *c, const struct contract_media *m, struct span type)
{
	return m && m->schema != SIZE_MAX && is_json(type) ? &c->schemas[m->schema] : NULL;
}

/* ---- one body ---- */

static struct body_result result_of(
	struct arena *a, enum validation_level level, struct violation v)
{
	struct body_result result = { .is_refused = level != VALIDATION_REPORT };

	violations_add(a, &result.violations, v);
	return result;
}

struct body_result body_validate(struct arena *a, const struct body_check *check, struct span body)
{
	AUTO(arena_auto) struct arena *scratch = arena_new(); /* a request outlives its value */
	struct schema_options options = { .max_steps = check->max_steps,
		.is_response = check->is_response };
	const struct schema *s = check->schema->compiled;
	struct body_result result = { 0 };
	struct violations strict = { 0 };
	struct violations lenient = { 0 };
	enum schema_outcome outcome;
	struct value value;
	struct err err;

	if (!value_parse(scratch, body, &value, &err))
		return result_of(a, check->level, (struct violation){ "", "json", err.msg });
	outcome = schema_validate(scratch, s, &value, &options, &strict);
	if (outcome == SCHEMA_VALID)
		return result;
	result.is_refused = check->level == VALIDATION_ENFORCE;
	result.is_too_costly = outcome == SCHEMA_TOO_COSTLY;
	if (check->level == VALIDATION_COMPATIBLE) {
		options.is_lenient = true;
		outcome = schema_validate(scratch, s, &value, &options, &lenient);
		result.is_refused = outcome != SCHEMA_VALID;
		result.is_too_costly |= outcome == SCHEMA_TOO_COSTLY;
	}
	violations_add_all(a, &result.violations, lenient.n > 0 ? &lenient : &strict);
	return result;
}

/* ---- requests ---- */

struct request_type {
	size_t n_headers;
	const struct contract_media *media;   /* NULL: the operation does not accept the type */
	const struct contract_schema *schema; /* NULL: the body is not validated */
};

static struct request_type request_type_find(
	const struct contract *c, const struct contract_body *b, const struct core_request *r)
{
	struct request_type t = { 0 };
	struct span type;

	if (!r->header || !r->header(r->arg, "content-type", &type, &t.n_headers))
		return (struct request_type){ 0 };
	type = essence(type);
	t.media = t.n_headers == 1 ? media_for(b, type) : NULL;
	t.schema = schema_for(c, t.media, type);
	return t;
}

static struct violation type_violation(
	struct arena *a, const struct contract_body *b, size_t n_headers)
{
	struct str s;

	str_init(&s, a, MAX_TYPES_TEXT);
	str_add(&s, n_headers > 1 ? "must be sent once" : "must be ");
	for (size_t i = 0; n_headers <= 1 && i < b->n_types; i++)
		str_addf(&s, "%s%s", i > 0 ? " or " : "", b->types[i].type);
	if (b->n_types == 0)
		return (struct violation){ "", "content", "is not allowed" };
	return (struct violation){ "header Content-Type", "content", s.ptr };
}

/* Reading a body limits its size, so it is read only to validate it, or to see if there is one. */
static bool body_is_streamed(
	const struct contract *c, const struct core_request *r, const struct verdict *v)
{
	struct request_type t;

	if (r->body_length == 0)
		return false;
	if (v->api->validation.requests == VALIDATION_REPORT &&
		(r->body_length < 0 || r->body_length > BODY_MAX_BYTES))
		return true;
	t = request_type_find(c, v->operation->request, r);
	return t.media && !t.schema;
}

size_t body_hooked(const struct core_request *r, const struct verdict *v)
{
	if (r->is_stream || v->operation->n_examples > 0)
		return 0; /* examples are answers without hooks */
	return script_least_body(v->api->hooks.request, v->operation->hooks.request);
}

/* CGI-like backends take both names for the same. */
static bool is_coded(const struct core_request *r)
{
	struct span coding;
	size_t n;

	return r->header && (r->header(r->arg, "content-encoding", &coding, &n) ||
				    r->header(r->arg, "content_encoding", &coding, &n));
}

bool body_is_admitted(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret)
{
	size_t hooked = body_hooked(r, ret);

	if (hooked == 0 && (!ret->operation->request || body_is_streamed(c, r, ret)))
		return true;
	if (hooked > 0 && is_coded(r)) {
		fault_set(a, REFUSAL_BODY_COMPRESSED, ret);
		return false;
	}
	if (!r->body) {
		struct wait w = { .kind = WAIT_BODY,
			.body.max_bytes = hooked > 0 ? hooked : BODY_MAX_BYTES };

		(void)verdict_await(r, &w, ret);
		return false;
	}
	return hooked > 0 || body_is_as_documented(a, c, r, ret);
}

/* False: the validation was postponed. */
static bool request_validate(struct arena *a, const struct contract *c,
	const struct core_request *r, struct verdict *v, struct body_result *ret)
{
	const struct contract_body *b = v->operation->request;
	const struct request_type t = request_type_find(c, b, r);
	const struct body_check check = { .schema = t.schema,
		.level = v->api->validation.requests };

	if (r->body->n == 0) {
		if (b->required)
			*ret = result_of(a, check.level,
				(struct violation){ "", "required", "is required" });
	} else if (!t.media) {
		*ret = result_of(a, check.level, type_violation(a, b, t.n_headers));
	} else if (t.schema && r->poll) {
		struct wait w = { .kind = WAIT_VALIDATION, .validation = { &check, ret } };

		return verdict_await(r, &w, v);
	} else if (t.schema) {
		*ret = body_validate(a, &check, *r->body);
	}
	return true;
}

bool body_is_as_documented(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret)
{
	struct body_result result = { 0 };

	if (!ret->operation->request)
		return true;
	if (!request_validate(a, c, r, ret, &result))
		return false;
	ret->violations = result.violations;
	ret->is_only_reported = result.violations.n > 0 && !result.is_refused;
	if (result.is_refused)
		fault_describe(
			a, REFUSAL_BODY_INVALID, violations_text(a, &result.violations), ret);
	return !result.is_refused;
}

/* ---- responses ---- */

const struct contract_schema *body_answer_schema(const struct contract *c,
	const struct contract_operation *op, unsigned int status, struct span type)
{
	const struct contract_body *best = NULL;

	for (size_t i = 0; i < op->n_answers; i++) {
		const struct contract_body *b = &op->answers[i];

		if (b->status == status) {
			best = b;
			break;
		}
		if (b->status == status / 100 || (b->status == 0 && !best))
			best = b;
	}
	type = essence(type);
	return best ? schema_for(c, media_for(best, type), type) : NULL;
}
