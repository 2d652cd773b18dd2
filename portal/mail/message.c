#include "portal/mail/message.h"

#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "portal/core/txn.h"

enum {
	MAX_MESSAGE = 64 * 1024,
	MAX_PLAIN_SUBJECT = 200,
	/* An encoded word of this size fits into 76 characters after "Subject: " (RFC 2047). */
	WORD_BYTES = 39,
	LINE_BYTES = 57, /* 76 characters of base64 */
	MAX_DATE = 40,
};

/* Returns the length in bytes of the control character or Unicode line break at c, or 0 for any
 * other character. */
static size_t control_length(const char *c)
{
	if ((unsigned char)*c < ' ' || *c == 0x7f)
		return 1;
	if (str_starts(c, "\xc2\x85"))
		return 2;
	return str_starts(c, "\u2028") || str_starts(c, "\u2029") ? 3 : 0;
}

/* Replaces each line feed with `newline`, and every other control character with a space. */
static const char *controls_replace(struct arena *a, const char *text, const char *newline)
{
	struct str s;

	str_init(&s, a, MAX_MESSAGE);
	for (const char *c = text ? text : ""; *c; c += MAX(1, control_length(c)))
		if (control_length(c) > 0)
			str_add(&s, *c == '\n' ? newline : " ");
		else
			str_addc(&s, *c);
	return s.ptr;
}

const char *message_inline(struct arena *a, const char *text)
{
	return controls_replace(a, text, " ");
}

const char *message_quote(struct arena *a, const char *text)
{
	return arena_printf(a, "> %s\n", controls_replace(a, text, "\n> "));
}

static bool subject_is_plain(const char *text)
{
	for (const char *c = text; *c; c++)
		if ((unsigned char)*c > '~')
			return false;
	return strlen(text) <= MAX_PLAIN_SUBJECT && !strstr(text, "=?");
}

/* Writes the Subject header, as encoded words unless it is short and plain. A word never ends
 * inside a UTF-8 character. */
static void subject_add(struct str *s, const char *text)
{
	str_add(s, "Subject:");
	if (subject_is_plain(text)) {
		str_addf(s, " %s\r\n", text);
		return;
	}
	for (size_t n; *text; text += n) {
		n = utf8_prefix(text, strlen(text), WORD_BYTES);
		str_addf(s, " =?UTF-8?B?%s?=\r\n", base64_encode(s->arena, text, n));
	}
}

static void body_add(struct str *s, const char *body)
{
	const char *text = controls_replace(s->arena, body, "\r\n");

	for (size_t n; *text; text += n) {
		n = strnlen(text, LINE_BYTES);
		str_addf(s, "%s\r\n", base64_encode(s->arena, text, n));
	}
}

const char *message_text(struct txn *t, const struct mail *m)
{
	const time_t now = t->now_s;
	char date[MAX_DATE];
	struct str s;
	struct tm tm;

	(void)strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S +0000", gmtime_r(&now, &tm));
	str_init(&s, t->arena, MAX_MESSAGE);
	str_addf(&s, "Date: %s\r\nFrom: <%s>\r\nTo: <%s>\r\nMessage-ID: <%s%s>\r\n", date, m->from,
		m->to, txn_uuid(t), strchr(m->from, '@'));
	subject_add(&s, message_inline(t->arena, utf8_repair(t->arena, m->subject)));
	str_add(&s, "Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n"
		    "Content-Type: text/plain; charset=utf-8\r\n"
		    "Content-Transfer-Encoding: base64\r\n\r\n");
	body_add(&s, m->body);
	return s.ptr;
}
