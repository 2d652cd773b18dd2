/* Searches a multipart form for _method. The functions work as in search.h.
 *
 * Parsers disagree about where a part begins, and about where its headers end. The search therefore
 * reads headers wherever any of them might: from each occurrence of the delimiter to the next CRLF
 * CRLF. A part that names the field there must be well-formed. The content of other parts is
 * skipped, so a file may contain anything but the delimiter. */
#ifndef GATEWAY_CORE_OVERRIDE_PARTS_H
#define GATEWAY_CORE_OVERRIDE_PARTS_H

#include <stdint.h>

#include "gateway/core/override/field.h"

enum {
	PARTS_MAX_DELIMITER = 2 + 70,
	PARTS_RECENT_BYTES = 24,
};

enum parts_place {
	PARTS_IN_CONTENT, /* of another part, or outside of all parts */
	PARTS_IN_DELIMITER_LINE,
	PARTS_IN_HEADERS,
	PARTS_IN_FIELD_HEADERS, /* they have named _method */
	PARTS_IN_FIELD_VALUE,
};

struct parts_search {
	/* The delimiter is searched with the Knuth-Morris-Pratt algorithm. */
	unsigned char delimiter[PARTS_MAX_DELIMITER];
	uint8_t borders[PARTS_MAX_DELIMITER + 1];
	size_t delimiter_bytes;
	size_t n_matched;

	enum parts_place place;
	char recent[PARTS_RECENT_BYTES]; /* the last bytes of the headers, in lower case */
	bool has_naming_header;
	size_t line_bytes; /* of the present line, since that header began */
	struct name_matcher name;
	struct value_matcher value;
};

/* Returns the beginning of the boundary on which all parsers of this Content-Type agree. It is
 * empty if they may choose different ones, or none. */
struct span parts_boundary(struct span content_type);

/* With an empty boundary, each "--" counts as a delimiter. */
void parts_search_init(struct parts_search *s, struct span boundary);

bool parts_search_feed(struct parts_search *s, unsigned int allowed_methods, struct span piece);
bool parts_search_may_end(const struct parts_search *s);

#endif
