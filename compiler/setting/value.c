#include "compiler/setting/value.h"

#include <ctype.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool value_refuse(struct reader *r, struct place p, const char *expected)
{
	return reader_refuse(r, "InvalidSetting", p, "is %.60s, expected %s",
		p.at ? json_text(r->a, p.at) : "missing", expected);
}

bool value_is_object(struct reader *r, struct place p, const char *const *known)
{
	struct str names;

	if (!p.at)
		return false;
	str_init(&names, r->a, 256);
	for (const char *const *k = known; *k; k++)
		str_addf(&names, "%s%s", k == known ? "" : k[1] ? ", " : " or ", *k);
	if (!json_is_object(p.at))
		return value_refuse(r, p, arena_printf(r->a, "an object with %s", names.ptr));
	json_foreach (v, p.at) {
		const char *const *k = known;

		while (*k && !str_eq(*k, json_key(v)))
			k++;
		if (!*k)
			reader_refuse(r, "InvalidSetting", place_member(r, p, v),
				"unknown field; write %s", names.ptr);
	}
	return true;
}

bool value_is_list(struct reader *r, struct place p, size_t max, const char *example)
{
	if (!p.at)
		return false;
	if (!json_is_array(p.at))
		return value_refuse(r, p, arena_printf(r->a, "a list such as %s", example));
	if (json_len(p.at) == 0)
		return reader_refuse(r, "InvalidSetting", p,
			"is empty; remove it, or write a list such as %s", example);
	return json_len(p.at) <= max ||
	       reader_refuse(r, "LimitExceeded", p, "has %zu entries, the limit is %zu",
		       json_len(p.at), max);
}

bool value_flag(struct reader *r, struct place p)
{
	return json_is_bool(p.at) ? json_is_true(p.at) : value_refuse(r, p, "true or false");
}

uint32_t value_integer(struct reader *r, struct place p, uint32_t min, uint32_t max)
{
	int64_t n;

	if (json_int(p.at, &n) && n >= min && n <= max)
		return (uint32_t)n;
	value_refuse(r, p, arena_printf(r->a, "an integer from %u to %u", min, max));
	return min;
}

/* Returns whether the text after a "$" names a variable. Prices and OData's "$filter" do not. */
static bool text_names_variable(const char *text)
{
	static const char *const words[] = { "args", "connection", "host", "hostname", "http2",
		"https", "msec", "pid", "request", "scheme", "status", "uri" };
	const bool has_braces = *text == '{';
	const char *start = has_braces ? text + 1 : text;
	const struct span name = { start, strspn(start, "abcdefghijklmnopqrstuvwxyz0123456789_") };

	if (!islower((unsigned char)*start))
		return false;
	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (span_is(name, words[i]))
			return true;
	return has_braces || memchr(name.at, '_', name.n);
}

void value_check_variables(struct reader *r, struct place p)
{
	for (const char *c = json_str(p.at); c && (c = strchr(c, '$')); c++)
		if (text_names_variable(c + 1))
			reader_warn(r, "NotSupported", p,
				"has a variable of nginx, which is sent as text; write a fixed value, or use headers.request.fromRequest for a request's address or URL");
}

/* Returns whether the text after a "{" completes a placeholder of Caddy. Only Caddy's own names
 * count, because JSON and URI templates have braces, too. */
static bool text_names_placeholder(const char *text)
{
	static const char *const words[] = { "client_ip", "host", "hostport", "method", "remote",
		"remote_host", "remote_port", "scheme", "upstream_hostport", "uri", "uuid" };
	static const char *const prefixes[] = { "cookie.", "env.", "err.", "file.", "header.",
		"http.", "labels.", "path.", "query.", "re.", "rp.", "system.", "time.", "tls_",
		"vars." };
	const struct span name = { text, strcspn(text, "{}\" :,") };

	if (text[name.n] != '}')
		return false;
	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (span_is(name, words[i]))
			return true;
	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++)
		if (str_starts(text, prefixes[i]))
			return true;
	return false;
}

void value_check_placeholders(struct reader *r, struct place p)
{
	for (const char *c = json_str(p.at); c && (c = strchr(c, '{')); c++)
		if (text_names_placeholder(c + 1))
			reader_warn(r, "NotSupported", p,
				"has a placeholder of Caddy, which is sent as text; write a fixed value, or use headers.request.fromRequest for a request's address or URL");
}
