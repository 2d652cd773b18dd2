/* Finds the tokens that a language model reports in its response (ADR 183).
 *
 * The scanner reads JSON, a JSON array, lines of JSON or server-sent events, and recognises the
 * framing by the first byte. It needs no memory beyond its struct, accepts any bytes, and reaches
 * the same state wherever the response is split.
 */
#ifndef GATEWAY_CORE_LIMIT_COST_H
#define GATEWAY_CORE_LIMIT_COST_H

#include <stdint.h>

#include "gateway/core/limit/text_size.h"
#include "lib/base/span.h"

/* A larger number in a response counts as this one, so that sums cannot overflow. */
#define COST_MAX_NUMBER INT64_C(1000000000000)

enum cost_source {
	COST_FREE, /* the call has failed, or is not metered */
	COST_REPORTED,
	COST_ESTIMATED,
	COST_MISSING, /* a whole response that is no stream has reported nothing */
};

struct cost {
	enum cost_source source;
	int64_t amount;
};

enum {
	COST_MEMBERS = 55,
	COST_MAX_DEPTH = 6, /* [{"predictions": [{"embeddings": {"statistics": { */
	COST_MAX_NAME = 32,
};

/* An open object or array. */
struct cost_level {
	unsigned char scope; /* of an object */
	unsigned char items; /* the scope of an array's objects */
};

/* The position in a JSON value. */
struct cost_json {
	size_t depth;
	struct cost_level levels[COST_MAX_DEPTH + 1]; /* by depth */
	const struct cost_member *member; /* the known member whose value follows, or NULL */
	int64_t number;
	char name[COST_MAX_NAME]; /* the beginning of the last string */
	size_t name_bytes;
	bool is_in_string;
	bool is_escaped;
	bool is_after_colon;
	bool is_in_choices;
	unsigned int event; /* what is known about the current event */
};

/* A zeroed struct is ready for use. Only the first two members are public. */
struct cost_scan {
	bool is_stream;	       /* set it if the response's type is that of a stream */
	int64_t header_tokens; /* set it if the response's headers report tokens */
	unsigned char framing;
	struct cost_json json;
	char line[sizeof("data: [DONE]")]; /* the beginning of the current line of an event */
	size_t line_bytes;
	bool is_in_data;
	bool is_after_cr;
	bool is_done;	     /* the stream has announced its end */
	bool is_provisional; /* the last usage was that at the start of a message */
	bool has_error;
	bool has_output;
	bool has_usage;
	bool has_number;       /* of a known format */
	uint32_t frame_length; /* of the current binary frame */
	uint32_t frame_bytes;  /* how much of it has been read */
	int64_t maxima[COST_MEMBERS];
	int64_t list_sums[COST_MEMBERS]; /* over the current list */
	int64_t n_events;		 /* since the usage last grew */
	struct text_size strings;
};

void cost_scan_feed(struct cost_scan *s, struct span bytes);

/* Returns the cost of the response so far. An unfinished response, a stream without usage, or a
 * usage that cannot be read gets an estimate of at least 1: the reported tokens or else a quarter
 * of request_bytes, plus one for each later event. A response that is no stream adds a quarter of
 * its strings' bytes instead. An error without any output or usage is free. */
struct cost cost_scan_result(const struct cost_scan *s, bool is_whole, int64_t request_bytes);

/* Reads a header's value. The cost is missing unless that is a whole number. */
struct cost cost_parse(struct span value);

/* The body of a request. A zeroed struct is ready for use. */
struct cost_prompt {
	struct text_size size;
	bool is_upload; /* a multipart form, which counts as one file */
};

void cost_prompt_feed(struct cost_prompt *p, struct span bytes);

/* Returns the request_bytes for cost_scan_result. declared_bytes is -1 without a Content-Length. */
int64_t cost_prompt_bytes(const struct cost_prompt *p, int64_t declared_bytes);

#endif
