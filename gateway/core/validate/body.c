#include "gateway/core/validate/body.h"

#include <ctype.h>
#include <strings.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/format.h"
#include "gateway/core/fault.h"
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* ---- loading ---- */

static void free_schema(void *s)
{
	schema_free(s);
}

bool body_schema_read(struct loader *l, const struct json *v, void *schema)
{
	struct contract_schema *s = schema;
	char why[512];

	if (!json_is_object(v) && !json_is_bool(v))
		return err_set(l->err, ERR_INVALID, "expected a schema");
	s->text = json_canonical(l->a, v);
	s->compiled = schema_new(s->text, strlen(s->text), why, sizeof(why));
	if (!s->compiled)
		return err_set(l->err, ERR_INVALID, "%s", why);
	arena_defer(l->a, free_schema, s->compiled);
	return true;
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

/* ---- judging ---- */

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

/* How well an entry fits: 3 the type itself, 2 "text/ *", 1 all types, 0 not. */
static int fit(const char *entry, struct span type)
{
	size_t n = strlen(entry);

	if (span_is_nocase(type, entry))
		return 3;
	if (str_eq(entry, "*/*"))
		return 1;
	return n > 2 && str_eq(entry + n - 2, "/*") && type.n > n - 1 &&
			       strncasecmp(type.at, entry, n - 1) == 0
		       ? 2
		       : 0;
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

const char *body_wrong(struct arena *a, const struct contract_schema *s, struct span body)
{
	char *errors = arena_alloc(a, SCHEMA_MAX_MESSAGE);

	return schema_check(
		       s->compiled, body.n > 0 ? body.at : "", body.n, errors, SCHEMA_MAX_MESSAGE)
		       ? NULL
		       : errors;
}

const char *body_request_wrong(const struct contract_operation *op, struct span type,
	size_t n_types, struct span body, size_t *ret_schema)
{
	const struct contract_media *m;

	if (body.n == 0)
		return op->request->required ? "a body is required, " : NULL;
	if (n_types != 1)
		return n_types == 0 ? "the body has no Content-Type, "
				    : "the body has more than one Content-Type, ";
	type = essence(type);
	m = media_for(op->request, type);
	if (!m)
		return "this operation does not accept the Content-Type of the body, ";
	if (is_json(type))
		*ret_schema = m->schema;
	return NULL;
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

	if (!ret->operation->request && hooked == 0)
		return true;
	if (hooked > 0 && is_coded(r)) {
		fault_set(a, REFUSAL_BODY_COMPRESSED, ret);
		return false;
	}
	if (!r->body) {
		struct wait w = { .kind = WAIT_BODY,
			.body.max_bytes = hooked > 0 ? hooked : SCHEMA_MAX_BODY };

		(void)verdict_await(r, &w, ret);
		return false;
	}
	return hooked > 0 || body_is_as_documented(a, c, r, ret);
}

bool body_is_as_documented(struct arena *a, const struct contract *c, const struct core_request *r,
	struct verdict *ret)
{
	struct span type = { "", 0 };
	const char *wrong;
	size_t n_types = 0;
	size_t schema = SIZE_MAX;

	if (!ret->operation->request)
		return true;
	if (r->header)
		(void)r->header(r->arg, "content-type", &type, &n_types);
	wrong = body_request_wrong(ret->operation, type, n_types, *r->body, &schema);
	if (schema != SIZE_MAX && !r->poll) {
		wrong = body_wrong(a, &c->schemas[schema], *r->body);
	} else if (schema != SIZE_MAX) {
		struct wait w = { .kind = WAIT_VALIDATION,
			.validation.schema = &c->schemas[schema] };

		if (!verdict_await(r, &w, ret))
			return false;
		wrong = w.validation.violations;
	}
	if (wrong)
		fault_describe(a, REFUSAL_BODY_INVALID, wrong, ret);
	return !wrong;
}

const struct contract_schema *body_answer_schema(const struct contract *c,
	const struct contract_operation *op, unsigned int status, struct span type)
{
	const struct contract_body *best = NULL;
	const struct contract_media *m;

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
	m = best && is_json(type) ? media_for(best, type) : NULL;
	return m && m->schema != SIZE_MAX ? &c->schemas[m->schema] : NULL;
}
