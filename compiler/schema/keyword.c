#include "compiler/schema/keyword.h"

#include <math.h>
#include <stdarg.h>

#include "gateway/schema/decimal.h"
#include "gateway/schema/format.h"
#include "gateway/schema/pattern.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

struct json *keyword_refuse(struct keyword_reader *k, struct place p, const char *fmt, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	if (k->only_warns)
		reader_warn(k->r, "InvalidSchema", p, "%s; the keyword is ignored", text);
	else
		reader_refuse(k->r, "InvalidSchema", p, "%s", text);
	return NULL;
}

static struct json *expected(struct keyword_reader *k, struct place p, const char *what)
{
	return keyword_refuse(k, p, "is %.60s, expected %s", json_text(k->a, p.at), what);
}

/* ---- numbers ---- */

/* Returns a number with all the digits that the author wrote. lib/json keeps only those of a
 * double. */
static const char *number_text(struct keyword_reader *k, const struct json *v)
{
	const char *written = yaml_written(k->r->lines, v);
	const char *rounded = json_canonical(k->a, v);
	struct decimal x;
	struct decimal y;

	if (!written || !decimal_is_valid(span_of(written)))
		return rounded;
	x = decimal_of(span_of(written));
	y = decimal_of(span_of(rounded));
	return decimal_compare(&x, &y) == 0 ? rounded : written;
}

struct json *keyword_number(struct keyword_reader *k, struct place p)
{
	if (!json_is_num(p.at))
		return expected(k, p, "a number");
	return json_string(k->a, number_text(k, p.at));
}

struct json *keyword_divisor(struct keyword_reader *k, struct place p)
{
	const struct decimal d =
		decimal_of(span_of(json_is_num(p.at) ? number_text(k, p.at) : "0"));

	if (d.sign <= 0)
		return expected(k, p, "a number above 0");
	if (d.n > DECIMAL_MAX_DIVISOR_DIGITS)
		return keyword_refuse(
			k, p, "has more than %d digits; round it", DECIMAL_MAX_DIVISOR_DIGITS);
	return keyword_number(k, p);
}

struct json *keyword_count(struct keyword_reader *k, struct place p)
{
	double n;

	if (!json_num(p.at, &n) || n < 0 || n != floor(n))
		return expected(k, p, "an integer of at least 0");
	return json_number(k->a, n < UINT32_MAX ? n : UINT32_MAX);
}

/* ---- words ---- */

static bool type_is_known(const struct json *v)
{
	static const char *const types[] = { "string", "number", "integer", "boolean", "object",
		"array", "null" };

	return str_is_among(json_str(v), types, ARRAY_LEN(types));
}

struct json *keyword_type(struct keyword_reader *k, struct place p)
{
	bool ok = json_is_array(p.at) ? json_len(p.at) > 0 : type_is_known(p.at);

	/* Swagger 2's "file" is valid, but is no JSON type. schema_lower marks such schemas. */
	if (str_eq(json_str(p.at), "file"))
		return NULL;
	json_foreach (v, p.at)
		ok = ok && type_is_known(v);
	return ok ? json_dup(k->a, p.at)
		  : expected(k, p, "string, number, integer, boolean, object, array or \"null\"");
}

struct json *keyword_flag(struct keyword_reader *k, struct place p)
{
	return json_is_bool(p.at) ? keyword_mark(k, p) : expected(k, p, "true or false");
}

struct json *keyword_mark(struct keyword_reader *k, struct place p)
{
	return json_is_true(p.at) ? json_boolean(k->a, true) : NULL;
}

struct json *keyword_format(struct keyword_reader *k, struct place p)
{
	const char *name = json_str(p.at);

	return string_format_find(name) || number_format_find(name) ? json_dup(k->a, p.at) : NULL;
}

bool keyword_pattern_is_valid(struct keyword_reader *k, struct place p, const char *text)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct err err;

	if (map_get(k->patterns, span_of(text)))
		return true;
	if (!pattern_compile(scratch, text, &err)) {
		(void)keyword_refuse(k, p, "is not a valid regular expression: %s", err.msg);
		return false;
	}
	/* Remember the valid pattern. The map is used as a set, so any pointer will do. */
	map_set(k->r->a, k->patterns, span_of(text), k->patterns);
	return true;
}

struct json *keyword_pattern(struct keyword_reader *k, struct place p)
{
	if (!json_is_str(p.at))
		return expected(k, p, "a regular expression in quotes");
	return keyword_pattern_is_valid(k, p, json_str(p.at)) ? json_dup(k->a, p.at) : NULL;
}

struct json *keyword_recursive_ref(struct keyword_reader *k, struct place p)
{
	return keyword_refuse(k, p, "belongs to JSON Schema 2019-09; write $dynamicRef");
}

/* ---- lists ---- */

static struct json *names_read(struct keyword_reader *k, struct place p)
{
	bool ok = json_is_array(p.at);

	json_foreach (v, p.at)
		ok = ok && json_is_str(v);
	return ok ? json_dup(k->a, p.at) : expected(k, p, "a list of names, each a string");
}

/* Reads a list of names. `required: true` is ignored: it belongs to parameters and to draft 3, but
 * is a common mistake in schemas. */
struct json *keyword_required(struct keyword_reader *k, struct place p)
{
	return json_is_array(p.at) ? names_read(k, p) : NULL;
}

struct json *keyword_dependent_required(struct keyword_reader *k, struct place p)
{
	bool ok = true;

	if (!json_is_object(p.at))
		return expected(k, p, "an object with a list of names for each property");
	json_foreach (v, p.at)
		ok &= names_read(k, place_member(k->r, p, v)) != NULL;
	return ok ? json_dup(k->a, p.at) : NULL;
}

/* Serializes a value as JSON, keeping all digits of its numbers. */
static void value_write(struct keyword_reader *k, const struct json *v, struct str *s)
{
	const bool is_object = json_is_object(v);

	if (!is_object && !json_is_array(v)) {
		str_add(s, json_is_num(v) ? number_text(k, v) : json_canonical(k->a, v));
		return;
	}
	str_addc(s, is_object ? '{' : '[');
	json_foreach (part, v) {
		if (is_object)
			str_addf(s, "%s:", json_canonical(k->a, json_string(k->a, json_key(part))));
		value_write(k, part, s);
		str_add(s, json_next(part) ? "," : "");
	}
	str_addc(s, is_object ? '}' : ']');
}

static void value_add(struct keyword_reader *k, struct json *list, const struct json *v)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct str s;

	str_init(&s, scratch, JSON_MAX_TEXT);
	value_write(&(struct keyword_reader){ .r = k->r, .a = scratch }, v, &s);
	json_add_str(k->a, list, s.ptr);
}

struct json *keyword_enum(struct keyword_reader *k, struct place p)
{
	struct json *list = json_array(k->a);

	if (!json_is_array(p.at))
		return expected(k, p, "a list of values");
	json_foreach (v, p.at)
		value_add(k, list, v);
	return list;
}

bool schema_enum_is_for_items(const struct json *schema)
{
	const struct json *type = json_get(schema, "type");
	const size_t n_types = json_has_str(type, "null") ? 2 : 1;
	bool has_value = false;

	if (!str_eq(json_str(type), "array") &&
		!(json_has_str(type, "array") && json_len(type) == n_types))
		return false;
	json_foreach (v, json_get(schema, "enum")) {
		if (json_is_array(v) || json_is_object(v))
			return false;
		has_value |= !json_is_null(v);
	}
	return has_value && json_is_array(json_get(schema, "enum"));
}

struct json *keyword_const(struct keyword_reader *k, struct place p)
{
	struct json *list = json_array(k->a);

	value_add(k, list, p.at);
	return list;
}
