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
	/* The largest body that is validated, measured after decompression and without files. */
	BODY_MAX_BYTES = 1024 * 1024,
	/* The upper limit for an operation that allows larger bodies. */
	BODY_MAX_LARGE_BYTES = 8 * 1024 * 1024,
};

enum body_coding {
	CODING_NONE,
	CODING_GZIP,
	CODING_UNKNOWN,
};

enum body_coding body_coding_of(struct span content_encoding);

struct body_check {
	const struct contract_media *media; /* NULL if the document does not list the type */
	const struct schema *schema;	    /* NULL if the body is not validated */
	struct span type;		    /* its Content-Type */
	enum media_format format;
	enum body_coding coding;
	enum validation_level level;
	bool is_response;
	bool allows_read_only; /* a request may contain readOnly members */
	bool is_streamed;      /* it is validated on its way to the backend */
	bool is_partial;       /* further fields of the form may follow */
	int64_t max_steps;     /* 0 selects the default, SCHEMA_MAX_STEPS */
	size_t max_bytes;      /* enforced by the code that reads the body */
};

struct body_result {
	struct violations violations;
	enum refusal_id refusal; /* REFUSAL_NONE if the violations are only reported */
	bool is_too_costly;	 /* the validation needed more than max_steps */
};

struct body_result body_validate(struct arena *a, const struct body_check *check, struct span body);

/* Returns whether maxBodySize may raise max_bytes. It may not for a compressed body, where a small
 * request would cost as much as a large one, nor for a multipart form, whose fields are copied
 * several times. */
static inline bool body_limit_can_rise(const struct body_check *check)
{
	return check->schema && check->coding == CODING_NONE && check->format != MEDIA_MULTIPART;
}

/* These build the result for a body that fails before it reaches its schema. */
struct body_result body_result_of(
	struct arena *a, enum validation_level level, enum refusal_id refusal, struct violation v);
struct body_result body_result_too_large(
	struct arena *a, const struct body_check *check, size_t n_bytes);
struct body_result body_result_of_multipart(
	struct arena *a, enum validation_level level, const struct multipart_status *failed);

#endif
