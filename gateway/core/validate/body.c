#include "gateway/core/validate/body.h"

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
	MAX_LOGGED_TYPE = 100,
	MAX_SMALL_BYTES = 16 * 1024, /* nginx's buffer: such a body is always read first */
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

	if (l->schemas && l->shared)
		l->shared->pattern_bytes = schema_set_pattern_bytes(l->schemas);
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

/* ---- types ---- */

/* Returns the most specific of the body's types that fits the header, and among equals the one with
 * the most parameters. Returns NULL if none fits, or if the backend could choose another. */
static const struct contract_media *media_select(const struct contract_body *b, struct span header)
{
	const struct span essence = media_essence(header);
	const struct contract_media *best = NULL;
	int best_fit = 1, best_n = MEDIA_FIT_NONE;

	for (const struct contract_media *m = b->types; m < b->types + b->n_types; m++) {
		const int fit = media_fit(span_of(m->type), essence);

		if (fit < best_fit)
			continue;
		const int n = m->parameters ? media_parameters_fit(m->parameters, header) : 0;

		if (n == MEDIA_FIT_UNCLEAR)
			return NULL;
		if (n != MEDIA_FIT_NONE && (fit > best_fit || n > best_n)) {
			best = m;
			best_fit = fit;
			best_n = n;
		}
	}
	return best;
}

static struct body_check check_of_type(
	const struct contract *c, const struct contract_body *b, struct span type)
{
	struct body_check check = { .type = type,
		.format = media_format_of(media_essence(type)),
		.media = media_select(b, type) };

	if (check.media && check.media->is_json)
		check.format = MEDIA_JSON;
	if (check.media && check.media->schema != SIZE_MAX && check.format != MEDIA_OTHER)
		check.schema = c->schemas[check.media->schema].compiled;
	/* Such a schema describes the form as one text. */
	if (check.schema && check.format != MEDIA_JSON &&
		!(schema_types(check.schema) & VALUE_OBJECT))
		check.schema = NULL;
	return check;
}

/* ---- requests ---- */

static enum validation_level request_level(const struct verdict *v)
{
	return v->operation->applied_validation.requests;
}

static size_t header_get(const struct core_request *r, const char *name, struct span *ret)
{
	size_t n = 0;

	return r->header && r->header(r->arg, name, ret, &n) ? n : 0;
}

/* CGI-like backends take both names for the same. */
static enum body_coding request_coding(const struct core_request *r)
{
	struct span coding = { "", 0 };

	if (header_get(r, "content_encoding", &coding) > 0 ||
		header_get(r, "content-encoding", &coding) > 1)
		return CODING_UNKNOWN;
	return body_coding_of(coding);
}

static size_t check_max_bytes(const struct contract_operation *op, const struct body_check *check)
{
	if (op->max_body_bytes <= BODY_MAX_BYTES || !body_limit_can_rise(check))
		return BODY_MAX_BYTES;
	return op->max_body_bytes < BODY_MAX_LARGE_BYTES ? (size_t)op->max_body_bytes
							 : BODY_MAX_LARGE_BYTES;
}

static struct body_check request_check(
	const struct contract *c, const struct core_request *r, const struct verdict *v)
{
	struct body_check check = { 0 };
	struct span type;

	if (header_get(r, "content-type", &type) == 1)
		check = check_of_type(c, v->operation->request, type);
	check.level = request_level(v);
	check.allows_read_only = read_only_is_allowed(v->operation);
	/* Released gateways did not validate forms. */
	if (check.schema && check.format != MEDIA_JSON && check.level == VALIDATION_COMPATIBLE)
		check.level = VALIDATION_REPORT;
	if (check.schema)
		check.coding = request_coding(r);
	check.max_bytes = check_max_bytes(v->operation, &check);
	return check;
}

bool body_result_apply(struct arena *a, const struct body_result *result, struct verdict *v)
{
	violations_add_all(a, &v->violations, &result->violations);
	v->is_only_reported = v->violations.n > 0 && !result->refusal;
	if (result->refusal)
		fault_describe(a, result->refusal, violations_text(a, &v->violations), v);
	return !result->refusal;
}

static bool violation_apply(
	struct arena *a, enum validation_level level, struct violation violation, struct verdict *v)
{
	const struct body_result result = body_result_of(a, level, REFUSAL_BODY_INVALID, violation);

	return body_result_apply(a, &result, v);
}

static bool type_refuse(struct arena *a, const struct core_request *r, struct verdict *v)
{
	const struct contract_body *b = v->operation->request;
	struct violation violation = { "", "content", "is not allowed" };
	struct span type = span_of("");
	const bool is_repeated = header_get(r, "content-type", &type) > 1;
	const struct span essence = media_essence(type);
	const char *got = str_lower(a, arena_dupn(a, essence.at, essence.n));
	struct body_result result;
	struct str s;

	str_init(&s, a, MAX_TYPES_TEXT);
	str_add(&s, is_repeated ? "must be sent once" : "must be ");
	for (size_t i = 0; !is_repeated && i < b->n_types; i++)
		str_addf(&s, "%s%s%s", i > 0 ? " or " : "", b->types[i].type,
			b->types[i].parameters ? b->types[i].parameters : "");
	if (b->n_types > 0)
		violation = (struct violation){ "header Content-Type", "content", s.ptr };
	result = body_result_of(a, request_level(v), REFUSAL_BODY_INVALID, violation);
	if (!is_repeated && essence.n <= MAX_LOGGED_TYPE && body_type_ok(got))
		result.violations.causes->got = got;
	return body_result_apply(a, &result, v);
}

/* False: the request is refused, or waits. */
static bool request_validate(struct arena *a, const struct body_check *check, struct span body,
	const struct core_request *r, struct verdict *v)
{
	struct body_result result = { 0 };
	struct wait w = { .kind = WAIT_VALIDATION, .validation = { check, body, &result } };

	/* Released gateways ignored the charset. */
	if (!media_charset_is_ascii(check->type) &&
		!violation_apply(a,
			check->level == VALIDATION_ENFORCE ? check->level : VALIDATION_REPORT,
			(struct violation){ "header Content-Type", "content",
				"must have well-formed parameters, and no other charset than utf-8" },
			v))
		return false;
	if (!r->poll && !check->is_streamed)
		result = body_validate(a, check, body);
	else if (!verdict_await(r, &w, v))
		return false;
	return body_result_apply(a, &result, v);
}

static bool body_await(const struct core_request *r, size_t max_bytes, struct verdict *v)
{
	(void)verdict_await(r, &(struct wait){ .kind = WAIT_BODY, .body.max_bytes = max_bytes }, v);
	return false;
}

/* Reading a body limits its size and delays it. So it is read only to validate it before it is
 * forwarded, or to see if there is one. */
static bool unread_body_is_admitted(
	struct arena *a, const struct contract *c, const struct core_request *r, struct verdict *v)
{
	struct body_check check = request_check(c, r, v);
	const bool reports = check.level == VALIDATION_REPORT;
	const bool has_files = check.format == MEDIA_MULTIPART && check.coding == CODING_NONE;

	if (!check.media && (r->body_length > 0 || reports))
		return type_refuse(a, r, v);
	if (check.media && !check.schema)
		return true;
	if (!has_files && r->body_length > (int64_t)check.max_bytes) {
		const struct body_result result =
			body_result_too_large(a, &check, (size_t)r->body_length);

		return body_result_apply(a, &result, v);
	}
	check.is_streamed = check.schema && (reports || has_files) &&
			    (r->body_length < 0 || r->body_length > MAX_SMALL_BYTES);
	if (check.is_streamed)
		return request_validate(a, &check, (struct span){ 0 }, r, v);
	return r->early_body.n > 0 ? request_validate(a, &check, r->early_body, r, v)
				   : body_await(r, check.max_bytes, v);
}

size_t body_hooked(const struct core_request *r, const struct verdict *v)
{
	if (r->is_stream || v->operation->n_examples > 0 || v->operation->fixed_response)
		return 0; /* examples are answers without hooks */
	return script_least_body(v->api->hooks.request, v->operation->hooks.request);
}

bool body_is_admitted(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret)
{
	const size_t hooked = body_hooked(r, ret);
	struct span coding;

	if (hooked > 0 && (header_get(r, "content-encoding", &coding) > 0 ||
				  header_get(r, "content_encoding", &coding) > 0)) {
		fault_set(a, REFUSAL_BODY_COMPRESSED, ret);
		return false;
	}
	if (hooked > 0 && r->body &&
		r->body->n > hooked) { /* that of a tool call is not read here */
		fault_set(a, REFUSAL_BODY_TOO_LARGE, ret);
		return false;
	}
	if (hooked > 0)
		return r->body || body_await(r, hooked, ret);
	if (!ret->operation->request)
		return true;
	if (r->body)
		return body_is_as_documented(a, c, r, ret);
	return r->body_length == 0 ? body_await(r, BODY_MAX_BYTES, ret)
				   : unread_body_is_admitted(a, c, r, ret);
}

bool body_is_as_documented(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret)
{
	const struct contract_body *b = ret->operation->request;
	struct body_check check;

	if (!b || (r->body->n == 0 && !b->required))
		return true;
	check = request_check(c, r, ret);
	/* A form without fields is empty, too. Released gateways took it for a missing body. */
	if (r->body->n == 0 && (check.format != MEDIA_FORM || !check.schema ||
				       request_level(ret) == VALIDATION_COMPATIBLE))
		return violation_apply(a, request_level(ret),
			(struct violation){ "", "required", "is required" }, ret);
	if (!check.media)
		return type_refuse(a, r, ret);
	return !check.schema || request_validate(a, &check, *r->body, r, ret);
}

/* ---- responses ---- */

/* Returns the response that the document describes for this status, or NULL. */
static const struct contract_body *response_find(
	const struct contract_operation *op, unsigned int status)
{
	const struct contract_body *best = NULL;

	for (size_t i = 0; i < op->n_answers; i++) {
		const struct contract_body *b = &op->answers[i];

		if (b->status == status)
			return b;
		if (b->status == status / 100 || (b->status == 0 && !best))
			best = b;
	}
	return best;
}

bool body_response_allows_ranges(const struct contract_operation *op)
{
	const struct contract_body *whole = response_find(op, 200);

	for (size_t i = 0; whole && i < whole->n_types; i++)
		if (whole->types[i].schema != SIZE_MAX)
			return false;
	return true;
}

struct body_check body_response_check(
	const struct contract *c, const struct verdict *v, unsigned int status, struct span type)
{
	const struct contract_operation *op = v->operation;
	const struct contract_body *best = response_find(op, status);
	struct body_check check = { 0 };

	/* A part of a file is not what "default" or "2XX" describes. */
	if (status == 206 && best && best->status != status && body_response_allows_ranges(op))
		best = NULL;
	if (best)
		check = check_of_type(c, best, type);
	if (check.format != MEDIA_JSON)
		check.schema = NULL;
	check.max_bytes = check_max_bytes(op, &check);
	check.level = op->applied_validation.responses;
	check.is_response = true;
	return check;
}
