#include "gateway/core/limit/text_size.h"

#include <sys/param.h>

#include "lib/base/hash.h"

enum {
	MIN_LONG_RUN_BYTES = 256, /* longer than words and identifiers */
	SHORT_ESCAPE_BYTES = 2,
	UNICODE_ESCAPE_BYTES = 6,
};

/* Accepts the alphabet for URLs too, which Google's SDK uses. */
static bool character_is_base64(unsigned int c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
	       c == '+' || c == '/' || c == '=' || c == '-' || c == '_';
}

void text_size_begin_string(struct text_size *s)
{
	s->is_in_run = true;
	s->run_bytes = 0;
	s->marker_bytes = 0;
	s->escape_bytes = 0;
}

static void run_extend(struct text_size *s, unsigned int bytes)
{
	const int64_t counted = s->run_bytes >= MIN_LONG_RUN_BYTES ? s->run_bytes : 0;

	s->run_bytes += bytes;
	if (s->run_bytes < MIN_LONG_RUN_BYTES)
		return;
	s->base64_bytes += s->run_bytes - counted;
	if (counted < TEXT_SIZE_MAX_FILE_BYTES)
		s->capped_bytes += MIN(s->run_bytes, TEXT_SIZE_MAX_FILE_BYTES) - counted;
}

/* Adds a character that took this many bytes in the body. */
static void character_add(struct text_size *s, unsigned int c, unsigned int bytes)
{
	static const unsigned char marker[] = ";base64,";

	s->is_in_run = s->is_in_run && character_is_base64(c);
	if (s->is_in_run)
		run_extend(s, bytes);
	else if (c != marker[s->marker_bytes])
		s->marker_bytes = c == marker[0];
	else if (++s->marker_bytes == sizeof(marker) - 1)
		text_size_begin_string(s);
}

/* Decodes an escape, because PHP escapes the "/" in base64, and .NET the "+". */
static void escape_continue(struct text_size *s, char c)
{
	s->escape_bytes++;
	if (s->escape_bytes == SHORT_ESCAPE_BYTES && c != 'u') {
		s->escape_bytes = 0;
		character_add(s, c == '/' ? '/' : ' ', SHORT_ESCAPE_BYTES);
		return;
	}
	if (s->escape_bytes == SHORT_ESCAPE_BYTES)
		s->code_point = 0;
	else
		s->code_point = s->code_point << 4 | (unsigned int)hex_digit(c);
	if (s->escape_bytes == UNICODE_ESCAPE_BYTES) {
		s->escape_bytes = 0;
		character_add(s, s->code_point, UNICODE_ESCAPE_BYTES);
	}
}

void text_size_add(struct text_size *s, char c)
{
	s->all_bytes++;
	if (s->escape_bytes > 0)
		escape_continue(s, c);
	else if (c == '\\')
		s->escape_bytes = 1;
	else if (c == '"') /* it may also end a string, but then no base64 follows */
		text_size_begin_string(s);
	else
		character_add(s, (unsigned char)c, 1);
}
