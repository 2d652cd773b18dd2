/* Reads multipart/form-data (RFC 7578) piece by piece, and writes its parts as a URL-encoded form.
 *
 * The bytes of a file are not kept: the form has a short text in their place, and the reader checks
 * the file's size and type. A part counts as a file if it has a filename or its schema declares a
 * file, unless the schema constrains more than its size.
 *
 * The reader refuses what backends read in different ways, such as a boundary after a bare LF.
 */
#ifndef GATEWAY_CORE_VALIDATE_MULTIPART_H
#define GATEWAY_CORE_VALIDATE_MULTIPART_H

#include "gateway/core/validate/media.h"
#include "gateway/schema/violation.h"

struct multipart;

enum {
	MULTIPART_MAX_PARTS = 1000,
};

struct multipart_status {
	struct span form;	  /* the parts that are complete; later pieces do not change it */
	bool has_file;		  /* a file part has begun */
	bool is_complete;	  /* the closing boundary was read */
	bool is_too_large;	  /* the failure is that the form exceeds max_bytes */
	struct violation failure; /* its text is NULL until the body fails, which is final */
};

/* Creates a reader. `type` is the Content-Type, and max_bytes limits the resulting form. */
struct multipart *multipart_new(struct arena *a, struct span type,
	const struct contract_media *media, const struct schema *schema, size_t max_bytes);

/* Reads the next piece of the body. The returned status lives as long as the reader. */
const struct multipart_status *multipart_read(struct multipart *m, struct span piece, bool is_last);

#endif
