#include "gateway/core/http/segment.h"

#include "lib/base/err.h"
#include "lib/base/str.h"

/* The text before the next parameter; *rest begins behind that parameter, or at is NULL when there
 * was none. */
static struct span text_before(struct span *rest)
{
	const char *open = rest->n > 0 ? memchr(rest->at, '{', rest->n) : NULL;
	struct span text = { rest->at, open ? (size_t)(open - rest->at) : rest->n };

	*rest = open ? span_from(*rest, text.n) : (struct span){ 0 };
	while (rest->n > 0 && rest->at[0] == '{')
		*rest = span_from(*rest, span_before(*rest, '}').n + 1);
	return text;
}

bool segment_has_parameter(struct span segment)
{
	return segment.n > 0 && memchr(segment.at, '{', segment.n);
}

bool segment_is_parameter(struct span segment)
{
	return text_before(&segment).n == 0 && segment.at && segment.n == 0;
}

bool segment_parameters_ok(struct span segment, struct err *err)
{
	const char *open = NULL;
	const char *end = segment.at + segment.n;

	for (const char *p = segment.at; p < end; p++) {
		if (*p == '{' && open)
			return err_set(err, ERR_INVALID, "a parameter cannot contain \"{\"");
		if (*p == '}' && !open)
			return err_set(err, ERR_INVALID, "a \"}\" without \"{\"");
		if (*p == '}' && p == open + 1)
			return err_set(err, ERR_INVALID, "a parameter has no name");
		if (*p == '{')
			open = p;
		if (*p == '}')
			open = NULL;
	}
	return !open || err_set(err, ERR_INVALID, "a \"{\" without \"}\"");
}

static bool begins(struct span value, struct span text)
{
	return value.n >= text.n && (text.n == 0 || memcmp(value.at, text.at, text.n) == 0);
}

bool segment_matches(struct span segment, struct span value)
{
	struct span text = text_before(&segment);

	if (!begins(value, text))
		return false;
	value.at += text.n;
	value.n -= text.n;
	/* Taking the first place that fits leaves the most for what follows. */
	while (segment.at) {
		const char *found;

		if (value.n == 0)
			return false;
		value.at++; /* a parameter is one character at least */
		value.n--;
		text = text_before(&segment);
		if (!segment.at) /* the last text has to end the value */
			return value.n >= text.n &&
			       begins((struct span){ value.at + value.n - text.n, text.n }, text);
		found = memmem(value.at, value.n, text.at, text.n);
		if (!found)
			return false;
		value.n -= (size_t)(found - value.at) + text.n;
		value.at = found + text.n;
	}
	return value.n == 0;
}

static struct span last_cut(struct span *path)
{
	const struct span whole = *path;

	path->n = (size_t)((const char *)memrchr(whole.at, '/', whole.n) - whole.at);
	return span_from(whole, path->n + 1);
}

bool segments_match_spanning(struct span template, struct span path)
{
	while (path.n > 0) {
		const struct span segment = last_cut(&template);

		if (template.n == 0)
			return segment_matches(segment, span_from(path, 1));
		if (!segment_matches(segment, last_cut(&path)))
			break;
	}
	return false;
}

static size_t own_text(struct span segment)
{
	size_t n = 0;

	while (segment.at)
		n += text_before(&segment).n;
	return n;
}

static int compare_text(struct span x, struct span y)
{
	size_t n = x.n < y.n ? x.n : y.n;
	int order = n > 0 ? memcmp(x.at, y.at, n) : 0;

	return order ? order : (x.n > y.n) - (x.n < y.n);
}

int segment_compare(struct span x, struct span y)
{
	size_t own_x = own_text(x);
	size_t own_y = own_text(y);

	if (own_x != own_y)
		return own_x > own_y ? -1 : 1;
	while (x.at && y.at) {
		int order = compare_text(text_before(&x), text_before(&y));

		if (order)
			return order;
	}
	return (x.at != NULL) - (y.at != NULL);
}

/* The length of the parameter with which `value` begins; `rest` is the template behind it. */
static size_t parameter_length(struct span rest, struct span value, bool is_greedy)
{
	for (size_t i = 1; i <= value.n; i++) {
		const size_t n = is_greedy ? value.n + 1 - i : i;

		if (segment_matches(rest, (struct span){ value.at + n, value.n - n }))
			return n;
	}
	return value.n;
}

struct span segment_capture(struct span segment, struct span value, size_t slot, bool is_greedy)
{
	for (;; slot--) {
		const size_t literal = text_before(&segment).n;
		size_t n;

		if (!segment.at || literal >= value.n)
			return (struct span){ value.at, 0 };
		value = (struct span){ value.at + literal, value.n - literal };
		n = segment.n > 0 ? parameter_length(segment, value, is_greedy) : value.n;
		if (slot == 0)
			return (struct span){ value.at, n };
		value = (struct span){ value.at + n, value.n - n };
	}
}

static int segment_rank(struct span segment)
{
	return span_is(segment, "*")
		       ? 3
		       : segment_has_parameter(segment) + segment_is_parameter(segment);
}

/* This is the order of match() in route.c. Templates that differ only in case show that the backend
 * minds it. Backends agree on no order from a spanning segment on, so there each precedes the
 * other. */
bool segments_precede(struct span x, struct span y, uint32_t x_spanning, uint32_t y_spanning)
{
	for (uint32_t i = 1; x.n > 0 && y.n > 0; i++) {
		const struct span s = segment_cut(&x), t = segment_cut(&y);
		int order = segment_rank(s) - segment_rank(t);

		if (i == y_spanning || (i == x_spanning && segment_rank(t) > 0))
			return true;
		if (order == 0 && segment_rank(s) == 1 && !span_eq_nocase(s, t))
			order = segment_compare(s, t);
		if (order != 0)
			return order < 0;
	}
	return y.n > 0;
}
