/* The validation of one body: JSON, a URL-encoded form or a multipart form, perhaps compressed.
 * It may run in any thread. */
#ifndef GATEWAY_CORE_VALIDATE_CONTENT_H
#define GATEWAY_CORE_VALIDATE_CONTENT_H

#include <stdint.h>

#include "gateway/core/refusal.h"
#include "gateway/core/validate/media.h"
#include "gateway/schema/violation.h"

struct multipart_status;

enum {
	/* That are validated, after decompression and without files. */
	BODY_MAX_BYTES = 1024 * 1024,
	/* The same for a body whose operation allows more. */
	BODY_MAX_LARGE_BYTES = 8 * 1024 * 1024,
};

enum body_coding {
	CODING_NONE,
	CODING_GZIP,
	CODING_UNKNOWN,
};

enum body_coding body_coding_of(struct span content_encoding);

struct body_check {
	const struct contract_media *media; /* NULL: the document does not name the type */
	const struct schema *schema;	    /* NULL: the body is not validated */
	struct span type;		    /* its Content-Type */
	enum media_format format;
	enum body_coding coding;
	enum validation_level level;
	bool is_response;
	bool is_streamed;  /* it is validated on its way to the backend */
	bool is_partial;   /* further fields of the form may follow */
	int64_t max_steps; /* 0: all that a body may take */
	size_t max_bytes;  /* those who read the body apply it */
};

struct body_result {
	struct violations violations;
	enum refusal_id refusal; /* REFUSAL_NONE: the violations are only reported */
	bool is_too_costly;	 /* the steps ran out */
};

struct body_result body_validate(struct arena *a, const struct body_check *check, struct span body);

/* Whether maxBodySize raises max_bytes. Not if the body is compressed: a small one would cost as
 * much as a large one. The fields of a multipart form are copied several times. */
static inline bool body_limit_can_rise(const struct body_check *check)
{
	return check->schema && check->coding == CODING_NONE && check->format != MEDIA_MULTIPART;
}

/* Results without a validation. */
struct body_result body_result_of(
	struct arena *a, enum validation_level level, enum refusal_id refusal, struct violation v);
struct body_result body_result_too_large(
	struct arena *a, const struct body_check *check, size_t n_bytes);
struct body_result body_result_of_multipart(
	struct arena *a, enum validation_level level, const struct multipart_status *failed);

#endif
