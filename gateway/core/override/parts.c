#include "gateway/core/override/parts.h"

#include <ctype.h>

#include "gateway/core/validate/media.h"

enum {
	ESCAPE = 0x1b,
	MAX_LINE_BYTES = 5000, /* PHP splits a line after 5120 bytes */
};

/* ---- the delimiter ---- */

struct span parts_boundary(struct span content_type)
{
	static const char word[] = "boundary";
	struct span first = content_type;
	struct span value;

	if (media_parameter_find(content_type, word, &value) != MEDIA_PARAMETER_FOUND)
		return span_of("");
	while (first.n > 0 && !span_starts_nocase(first, word))
		first = span_from(first, 1);
	/* Rack and PHP search for the word instead of parsing parameters. PHP prefers lower case.
	 */
	const char *lower = memmem(first.at, first.n, word, strlen(word));
	const struct span after = span_from(first, strlen("boundary="));

	if ((lower && lower != first.at) || after.n == 0 ||
		value.at != after.at + (after.at[0] == '"'))
		return span_of("");
	for (size_t i = 0; i < value.n; i++)
		if (strchr(";, \t", value.at[i]))
			return (struct span){ value.at, i };
	return value;
}

/* Returns how much of the delimiter is matched after c, if n bytes were matched before. */
static size_t delimiter_advance(const struct parts_search *s, size_t n, unsigned char c)
{
	while (n > 0 && (n == s->delimiter_bytes || s->delimiter[n] != c))
		n = s->borders[n];
	return n + (s->delimiter[n] == c);
}

void parts_search_init(struct parts_search *s, struct span boundary)
{
	*s = (struct parts_search){ .delimiter = "--", .delimiter_bytes = 2 };
	for (size_t i = 0; i < boundary.n && s->delimiter_bytes < PARTS_MAX_DELIMITER; i++)
		s->delimiter[s->delimiter_bytes++] = (unsigned char)boundary.at[i];
	for (size_t n = 1; n < s->delimiter_bytes; n++)
		s->borders[n + 1] = (uint8_t)delimiter_advance(s, s->borders[n], s->delimiter[n]);
}

/* ---- a part's headers ---- */

static bool recent_ends(const struct parts_search *s, const char *text)
{
	const size_t n = strlen(text);

	return memcmp(s->recent + PARTS_RECENT_BYTES - n, text, n) == 0;
}

/* Returns whether the last bytes begin a name in the encoding of RFC 2231, which could be any. */
static bool name_is_encoded(const struct parts_search *s)
{
	return recent_ends(s, "name*") && !recent_ends(s, "filename*");
}

/* A name may follow each "=" and, because Rack also takes it from Content-ID, each ":". */
static void name_add(struct parts_search *s, unsigned char c)
{
	/* PHP joins the lines of a header, and Rack drops backslashes. */
	const bool is_skipped = name_matcher_is_open(&s->name) && c && strchr("\r\n\\\"'", c);

	if (!is_skipped)
		name_matcher_add(&s->name, c);
	if (s->name.state == NAME_MATCHED || (c == '*' && name_is_encoded(s)))
		s->place = PARTS_IN_FIELD_HEADERS;
	else if (c == ':' || (c == '=' && !recent_ends(s, "filename=")))
		s->name = (struct name_matcher){ 0 };
}

/* Returns whether a parser may drop text after c, and so find a name that the search does not. PHP
 * drops the rest of a line that is long or has a NUL, and Rack drops a charset's escape sequences.
 */
static bool character_hides_name(const struct parts_search *s, unsigned char c)
{
	return s->has_naming_header && (c == 0 || s->line_bytes > MAX_LINE_BYTES ||
					       (c == ESCAPE && name_matcher_is_open(&s->name)));
}

static void line_end(struct parts_search *s)
{
	/* PHP's headers end at any empty line, and may be followed by binary content. */
	if ((recent_ends(s, "\n\n") || recent_ends(s, "\n\r\n")) && !name_matcher_is_open(&s->name))
		s->has_naming_header = false;
	if (s->place == PARTS_IN_DELIMITER_LINE) {
		s->place = PARTS_IN_HEADERS;
		/* Rack does not count this line's end towards the empty line. */
		s->recent[PARTS_RECENT_BYTES - 2] = 0;
	} else if (recent_ends(s, "\r\n\r\n")) {
		s->place = s->place == PARTS_IN_HEADERS ? PARTS_IN_CONTENT : PARTS_IN_FIELD_VALUE;
		s->value = (struct value_matcher){ 0 };
	}
}

static bool header_add(struct parts_search *s, unsigned char c)
{
	memmove(s->recent, s->recent + 1, PARTS_RECENT_BYTES - 1);
	s->recent[PARTS_RECENT_BYTES - 1] = (char)tolower(c);
	if (c == ':' && (recent_ends(s, "content-disposition:") || recent_ends(s, "content-id:")))
		s->has_naming_header = true;
	s->line_bytes = s->has_naming_header && c != '\n' ? s->line_bytes + 1 : 0;
	if (character_hides_name(s, c))
		return false;
	if (s->place != PARTS_IN_FIELD_HEADERS)
		name_add(s, c);
	/* After a bare LF, Rack and PHP could find different values. */
	if (s->place == PARTS_IN_FIELD_HEADERS && c == '\n' && !recent_ends(s, "\r\n"))
		return false;
	if (c == '\n')
		line_end(s);
	return true;
}

/* ---- the body ---- */

static bool byte_add(struct parts_search *s, unsigned int allowed_methods, unsigned char c)
{
	if (s->place == PARTS_IN_CONTENT)
		return true;
	if (s->place != PARTS_IN_FIELD_VALUE)
		return header_add(s, c);
	if (c != '-')
		return value_matcher_add(&s->value, allowed_methods, c);
	/* This begins the delimiter, or else the value names no method. */
	s->place = PARTS_IN_CONTENT;
	return value_matcher_may_end(&s->value);
}

static bool delimiter_add(struct parts_search *s)
{
	if (s->place == PARTS_IN_FIELD_HEADERS)
		return false;
	/* Within headers, a parser may as well take the delimiter for text. */
	if (s->place == PARTS_IN_CONTENT) {
		s->name.state = NAME_DIFFERS;
		s->has_naming_header = false;
	}
	s->place = PARTS_IN_DELIMITER_LINE;
	return true;
}

bool parts_search_feed(struct parts_search *s, unsigned int allowed_methods, struct span piece)
{
	for (size_t i = 0; i < piece.n; i++) {
		if (s->place == PARTS_IN_CONTENT && s->n_matched == 0) {
			const char *dash = memchr(piece.at + i, '-', piece.n - i);

			if (!dash)
				return true;
			i = (size_t)(dash - piece.at);
		}
		const unsigned char c = (unsigned char)piece.at[i];

		s->n_matched = delimiter_advance(s, s->n_matched, c);
		if (!byte_add(s, allowed_methods, c) ||
			(s->n_matched == s->delimiter_bytes && !delimiter_add(s)))
			return false;
	}
	return true;
}

bool parts_search_may_end(const struct parts_search *s)
{
	if (s->place == PARTS_IN_FIELD_VALUE)
		return value_matcher_may_end(&s->value);
	return s->place != PARTS_IN_FIELD_HEADERS;
}
