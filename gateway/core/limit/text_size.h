/* Measures the text in a body, from which the gateway estimates tokens.
 *
 * The length of an image or a PDF in base64 is unrelated to its tokens. A long run of base64 that
 * begins a JSON string or follows ";base64," is therefore counted separately, and up to a cap.
 */
#ifndef GATEWAY_CORE_LIMIT_TEXT_SIZE_H
#define GATEWAY_CORE_LIMIT_TEXT_SIZE_H

#include <stdint.h>

enum {
	TEXT_SIZE_MAX_FILE_BYTES = 4000, /* models count about 1,000 tokens for a photo */
};

/* A zeroed struct is ready for use. The first three members are the result. */
struct text_size {
	int64_t all_bytes;
	int64_t base64_bytes; /* the part of them that is in long runs */
	int64_t capped_bytes; /* the same, with at most TEXT_SIZE_MAX_FILE_BYTES for each run */

	bool is_in_run;
	int64_t run_bytes;
	unsigned int marker_bytes; /* how much of ";base64," has been read */
	unsigned int escape_bytes; /* how much of a JSON escape has been read */
	unsigned int code_point;   /* of that escape */
};

/* Adds the next byte of a body. */
void text_size_add(struct text_size *s, char c);

/* Begins a string, for a caller that adds only the contents of strings. */
void text_size_begin_string(struct text_size *s);

#endif
