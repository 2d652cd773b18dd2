/* Validates a complete body: decompresses it, parses it as JSON or as a form, and checks it against
 * its schema.
 *
 * The validation level determines the effect of a violation. REPORT only logs it, ENFORCE refuses
 * the body, and COMPATIBLE refuses JSON that also fails a lenient check. A form has no lenient
 * check, so COMPATIBLE only reports its violations. */
#include "gateway/core/validate/content.h"

#include "gateway/core/validate/multipart.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"

/* ---- results ---- */

struct body_result body_result_of(
	struct arena *a, enum validation_level level, enum refusal_id refusal, struct violation v)
{
	struct body_result result = { .refusal =
					      level == VALIDATION_REPORT ? REFUSAL_NONE : refusal };

	violations_add(a, &result.violations, v);
	return result;
}

struct body_result body_result_too_large(
	struct arena *a, const struct body_check *check, size_t n_bytes)
{
	const bool can_fit = body_limit_can_rise(check) && n_bytes <= BODY_MAX_LARGE_BYTES;
	const struct body_result result = body_result_of(a, check->level, REFUSAL_BODY_TOO_LARGE,
		(struct violation){ "", "limit",
			arena_printf(a, "must have at most %zu bytes to be validated%s",
				body_limit_can_rise(check) ? check->max_bytes : BODY_MAX_BYTES,
				can_fit ? "; the API's setting maxBodySize raises this limit"
					: "") });

	/* Record in the log whether a higher maxBodySize would help. */
	result.violations.causes->got = can_fit ? "large" : NULL;
	return result;
}

struct body_result body_result_of_multipart(
	struct arena *a, enum validation_level level, const struct multipart_status *failed)
{
	return body_result_of(a, level,
		failed->is_too_large ? REFUSAL_BODY_TOO_LARGE : REFUSAL_BODY_INVALID,
		failed->failure);
}

static struct body_result result_copy(
	struct arena *a, const struct violations *list, bool is_refused, bool is_too_costly)
{
	struct body_result result = { .refusal = is_refused ? REFUSAL_BODY_INVALID : REFUSAL_NONE,
		.is_too_costly = is_too_costly };

	violations_add_all(a, &result.violations, list);
	return result;
}

/* ---- formats ---- */

/* These functions parse the body in the temporary arena `scratch`, and copy only the violations to
 * the caller's arena `a`. */

/* Validates strictly first. At VALIDATION_COMPATIBLE, a body is refused only if it fails the
 * lenient validation too. */
static struct body_result json_validate(
	struct arena *a, struct arena *scratch, const struct body_check *check, struct span body)
{
	struct schema_options options = { .max_steps = check->max_steps,
		.media_type = check->media ? check->media->type : NULL,
		.is_response = check->is_response,
		.allows_read_only = check->allows_read_only };
	struct violations strict = { 0 };
	struct violations lenient = { 0 };
	enum schema_outcome strict_outcome;
	enum schema_outcome lenient_outcome;
	struct value value;
	struct err err;

	if (!value_parse(scratch, body, &value, &err))
		return body_result_of(a, check->level, REFUSAL_BODY_INVALID,
			(struct violation){ "", "json", err.msg });
	strict_outcome = schema_validate(scratch, check->schema, &value, &options, &strict);
	if (strict_outcome == SCHEMA_VALID)
		return (struct body_result){ 0 };
	if (check->level != VALIDATION_COMPATIBLE)
		return result_copy(a, &strict, check->level == VALIDATION_ENFORCE,
			strict_outcome == SCHEMA_TOO_COSTLY);
	options.is_lenient = true;
	lenient_outcome = schema_validate(scratch, check->schema, &value, &options, &lenient);
	/* If the body passes leniently, the strict violations are reported without a refusal. */
	return result_copy(a, lenient_outcome == SCHEMA_VALID ? &strict : &lenient,
		lenient_outcome != SCHEMA_VALID,
		strict_outcome == SCHEMA_TOO_COSTLY || lenient_outcome == SCHEMA_TOO_COSTLY);
}

static struct body_result form_validate(
	struct arena *a, struct arena *scratch, const struct body_check *check, struct span body)
{
	const size_t n = check->media->n_encodings;
	struct style_field *fields = arena_alloc(scratch, n * sizeof(*fields));
	struct violations list = { 0 };
	struct decoder d = { .a = scratch,
		.steps = check->max_steps > 0 ? check->max_steps : SCHEMA_MAX_STEPS,
		.allows_read_only = check->allows_read_only,
		.place = "",
		.violations = &list };
	struct schema_options options = decoder_options(&d);
	struct value value;

	options.media_type = check->media->type;
	options.is_partial = check->is_partial;
	for (size_t i = 0; i < n; i++) {
		const struct contract_encoding *e = &check->media->encodings[i];

		fields[i] = (struct style_field){ .name = span_of(e->name),
			.style = e->style,
			.explode = e->explode,
			.allows_empty = e->allows_empty };
	}
	if (form_decode(&d, body, check->schema, fields, n, &value))
		(void)schema_validate(scratch, check->schema, &value, &options, &list);
	return result_copy(a, &list, list.n > 0 && check->level == VALIDATION_ENFORCE, d.steps < 0);
}

/* Validates an uncompressed body. A multipart body is first converted to a URL-encoded form. */
static struct body_result plain_validate(
	struct arena *a, struct arena *scratch, const struct body_check *check, struct span body)
{
	const struct multipart_status *status;

	if (check->format == MEDIA_JSON)
		return json_validate(a, scratch, check, body);
	if (check->format == MEDIA_FORM)
		return form_validate(a, scratch, check, body);
	status = multipart_read(
		multipart_new(scratch, check->type, check->media, check->schema, BODY_MAX_BYTES),
		body, true);
	return status->failure.text ? body_result_of_multipart(a, check->level, status)
				    : form_validate(a, scratch, check, status->form);
}

/* ---- codings ---- */

enum body_coding body_coding_of(struct span content_encoding)
{
	if (content_encoding.n == 0 || span_is_nocase(content_encoding, "identity"))
		return CODING_NONE;
	return span_is_nocase(content_encoding, "gzip") ||
			       span_is_nocase(content_encoding, "x-gzip")
		       ? CODING_GZIP
		       : CODING_UNKNOWN;
}

/* Validates a body that has a Content-Encoding. Only gzip can be decoded. */
static struct body_result coded_validate(
	struct arena *a, struct arena *scratch, const struct body_check *check, struct span body)
{
	enum validation_level level = check->level;
	struct err err;

	if (check->coding == CODING_GZIP && gzip_is_packed(body.at, body.n)) {
		if (gzip_unpack(scratch, &body.at, &body.n, BODY_MAX_BYTES, &err))
			return plain_validate(a, scratch, check, body);
		if (err.code == ERR_LIMIT)
			return body_result_too_large(a, check, SIZE_MAX); /* size unknown */
	}
	/* Earlier releases ignored a request's Content-Encoding, and some clients wrongly put a
	 * charset there. So a body that is valid without decoding is only reported. */
	if (level == VALIDATION_COMPATIBLE && !check->is_response &&
		plain_validate(a, scratch, check, body).refusal == REFUSAL_NONE)
		level = VALIDATION_REPORT;
	if (check->coding == CODING_GZIP)
		return body_result_of(a, level, REFUSAL_BODY_INVALID,
			(struct violation){ "", "gzip", "is not valid gzip" });
	return body_result_of(a, level, REFUSAL_BODY_COMPRESSED,
		(struct violation){
			"header Content-Encoding", "content", "must be gzip or absent" });
}

struct body_result body_validate(struct arena *a, const struct body_check *check, struct span body)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	return check->coding == CODING_NONE ? plain_validate(a, scratch, check, body)
					    : coded_validate(a, scratch, check, body);
}
