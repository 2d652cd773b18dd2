#include "gateway/core/validate/media.h"

#include <strings.h>

#include "lib/base/attr.h"

struct span media_essence(struct span type)
{
	return span_trim(span_before(type, ';'));
}

static bool span_ends_nocase(struct span s, struct span end)
{
	return s.n >= end.n && strncasecmp(s.at + s.n - end.n, end.at, end.n) == 0;
}

enum media_format media_format_of(struct span essence)
{
	if (span_is_nocase(essence, "application/json") || span_is_nocase(essence, "text/json") ||
		span_ends_nocase(essence, span_of("+json")))
		return MEDIA_JSON;
	if (span_is_nocase(essence, "application/x-www-form-urlencoded"))
		return MEDIA_FORM;
	return span_is_nocase(essence, "multipart/form-data") ? MEDIA_MULTIPART : MEDIA_OTHER;
}

/* The score is 4 for the type itself, 3 for a range with a suffix such as *+json, 2 for all
 * subtypes, and 1 for all types. */
int media_fit(struct span range, struct span essence)
{
	const struct span head = span_before(range, '*');
	const struct span tail = span_from(range, head.n + 1);

	if (head.n == range.n)
		return span_eq_nocase(essence, range) ? 4 : 0;
	if (span_is(range, "*/*"))
		return 1;
	if (essence.n <= head.n + tail.n || strncasecmp(essence.at, head.at, head.n) != 0 ||
		!span_ends_nocase(essence, tail))
		return 0;
	return tail.n > 0 ? 3 : 2;
}

/* ---- parameters ---- */

/* Consumes a token or a quoted string, and the ";" after it. */
static bool value_take(struct span *rest, struct span *ret)
{
	size_t end = 1;

	if (rest->n == 0 || rest->at[0] != '"') {
		const struct span token = span_before(*rest, ';');

		*rest = span_from(*rest, token.n + 1);
		*ret = span_trim(token);
		return span_before(*ret, '"').n == ret->n;
	}
	while (end < rest->n && rest->at[end] != '"')
		end += rest->at[end] == '\\' ? 2 : 1;
	if (end >= rest->n)
		return false;
	*ret = (struct span){ rest->at + 1, end - 1 };
	*rest = span_trim(span_from(*rest, end + 1));
	if (rest->n > 0 && rest->at[0] != ';')
		return false;
	*rest = span_from(*rest, 1);
	return true;
}

struct span media_parameters(struct span header)
{
	return span_from(header, span_before(header, ';').n);
}

enum media_parameter media_parameter_next(struct span *rest, struct span *name, struct span *value)
{
	for (*rest = span_trim(*rest); span_starts_nocase(*rest, ";");)
		*rest = span_trim(span_from(*rest, 1));
	if (rest->n == 0)
		return MEDIA_PARAMETER_ABSENT;
	*name = span_before(*rest, '=');
	if (name->n == rest->n || !span_is_printable(*name) || span_before(*name, ';').n < name->n)
		return MEDIA_PARAMETER_MALFORMED;
	*rest = span_from(*rest, name->n + 1);
	return value_take(rest, value) ? MEDIA_PARAMETER_FOUND : MEDIA_PARAMETER_MALFORMED;
}

static enum media_parameter parameter_find(struct span header, struct span name, struct span *ret)
{
	struct span rest = media_parameters(header), key, value;
	enum media_parameter found = MEDIA_PARAMETER_ABSENT, next;

	while ((next = media_parameter_next(&rest, &key, &value)) == MEDIA_PARAMETER_FOUND) {
		/* RFC 2231 also allows the spellings name* and name*0. */
		if (!span_eq_nocase(span_before(key, '*'), name))
			continue;
		*ret = value;
		/* Backends disagree about a repeated parameter, those spellings and backslashes. */
		found = found == MEDIA_PARAMETER_ABSENT && key.n == name.n &&
					span_before(value, '\\').n == value.n
				? MEDIA_PARAMETER_FOUND
				: MEDIA_PARAMETER_AMBIGUOUS;
	}
	return next == MEDIA_PARAMETER_MALFORMED ? next : found;
}

enum media_parameter media_parameter_find(struct span header, const char *name, struct span *ret)
{
	return parameter_find(header, span_of(name), ret);
}

int media_parameters_fit(const char *declared, struct span header)
{
	struct span rest = span_of(declared), name, wanted, value;
	int n = 0;

	for (; media_parameter_next(&rest, &name, &wanted) == MEDIA_PARAMETER_FOUND; n++) {
		const enum media_parameter found = parameter_find(header, name, &value);

		if (found == MEDIA_PARAMETER_AMBIGUOUS || found == MEDIA_PARAMETER_MALFORMED)
			return MEDIA_FIT_UNCLEAR;
		if (found == MEDIA_PARAMETER_ABSENT || !span_eq_nocase(value, wanted))
			return MEDIA_FIT_NONE;
	}
	return n;
}

bool media_charset_is_ascii(struct span type)
{
	static const char *const names[] = { "utf-8", "utf8", "us-ascii", "ascii", "iso-8859-1",
		"windows-1252" };
	struct span charset = { "", 0 };
	const enum media_parameter found = media_parameter_find(type, "charset", &charset);

	for (size_t i = 0; found == MEDIA_PARAMETER_FOUND && i < ARRAY_LEN(names); i++)
		if (span_is_nocase(charset, names[i]))
			return true;
	return found == MEDIA_PARAMETER_ABSENT;
}
