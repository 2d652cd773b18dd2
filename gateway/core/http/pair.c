/* Splits queries, forms and cookies into name=value pairs, and decodes their escapes. */
#include "gateway/core/http/pair.h"

#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"

/* ---- escapes ---- */

bool text_unescape(struct arena *a, struct span text, enum escaping escaping, struct span *ret)
{
	if (escaping == ESCAPING_NONE || escaping == ESCAPING_HEADER) {
		*ret = escaping == ESCAPING_HEADER ? span_trim(text) : text;
		if (escaping == ESCAPING_HEADER && !utf8_ok(ret->at, ret->n))
			*ret = span_of(utf8_replace_invalid(a, arena_dupn(a, ret->at, ret->n)));
		return true;
	}
	return percent_decode(a, text, escaping == ESCAPING_FORM ? '+' : ' ', ret) ||
	       escaping == ESCAPING_COOKIE;
}

/* ---- lists ---- */

static struct pair pair_parse(struct arena *a, struct span text, enum escaping escaping)
{
	struct pair p = { .name = span_before(text, '=') };

	p.value = span_from(text, p.name.n + 1);
	if (escaping == ESCAPING_COOKIE) {
		p.name = span_trim(p.name);
		p.value = span_trim(p.value);
		if (p.value.n >= 2 && p.value.at[0] == '"' && p.value.at[p.value.n - 1] == '"')
			p.value = (struct span){ p.value.at + 1, p.value.n - 2 };
	}
	(void)percent_decode(a, p.name, escaping == ESCAPING_FORM ? '+' : ' ', &p.name);
	return p;
}

/* Adds the extra pairs that a backend would see if it also split a form at ";". For "a=1;b=2", that
 * is b=2. */
static void shadows_add(struct arena *a, struct span text, struct pairs *to)
{
	struct span piece = span_before(text, ';');

	while (piece.n < text.n) {
		text = span_from(text, piece.n + 1);
		piece = span_before(text, ';');
		if (span_before(piece, '=').n == piece.n)
			continue; /* it has no "=" */
		to->at[to->n] = pair_parse(a, piece, ESCAPING_FORM);
		to->at[to->n++].is_shadow = true;
	}
}

bool pairs_parse(struct arena *a, struct span text, enum escaping escaping, struct pairs *ret)
{
	const char separator = escaping == ESCAPING_FORM ? '&' : ';';
	size_t capacity = 1;

	*ret = (struct pairs){ 0 };
	for (size_t i = 0; i < text.n; i++)
		capacity += text.at[i] == separator || text.at[i] == ';';
	if (capacity > PAIRS_MAX)
		return false;
	ret->at = arena_alloc(a, capacity * sizeof(*ret->at));
	while (text.n > 0) {
		const struct span piece = span_before(text, separator);

		if (piece.n > 0)
			ret->at[ret->n++] = pair_parse(a, piece, escaping);
		if (escaping == ESCAPING_FORM)
			shadows_add(a, piece, ret);
		text = span_from(text, piece.n + 1);
	}
	return true;
}

/* ---- names ---- */

/* Normalizes a character of a name. ASP.NET ignores case, and PHP and CGI turn punctuation into
 * "_". */
static int letter_fold(char c)
{
	if (c == '-' || c == '.' || c == ' ' || c == '[')
		return '_';
	return c >= 'A' && c <= 'Z' ? c | 0x20 : c;
}

/* Returns whether some backend would read `sent` as the name `declared`. Such a backend may skip
 * leading spaces, and stop at a NUL. *ret_keys receives any keys in brackets after the name. */
bool name_may_mean(struct span sent, struct span declared, struct span *ret_keys)
{
	while (sent.n > declared.n && sent.at[0] == ' ')
		sent = span_from(sent, 1);
	if (sent.n < declared.n)
		return false;
	for (size_t i = 0; i < declared.n; i++)
		if (sent.at[i] != declared.at[i] &&
			letter_fold(sent.at[i]) != letter_fold(declared.at[i]))
			return false;
	*ret_keys = (struct span){ sent.at + declared.n, sent.n - declared.n };
	if (ret_keys->n > 0 && ret_keys->at[0] == '\0')
		ret_keys->n = 0;
	return ret_keys->n == 0 || ret_keys->at[0] == '[';
}
