#include "gateway/core/override/json.h"

#include "lib/base/hash.h"

enum {
	/* Stands for an escaped character that is part of neither the key nor a method's name. */
	OTHER_CHARACTER = '?',
};

static const char key[] = "_method";

static bool decoded_add(struct json_search *s, unsigned int allowed_methods, unsigned char c)
{
	if (s->string == JSON_IN_VALUE)
		return value_matcher_add(&s->value, allowed_methods, c);
	if (s->string != JSON_IN_KEY)
		return true;
	if (c && c == key[s->n_matched]) {
		s->n_matched++;
	} else {
		s->n_matched = 0;
		s->string = JSON_IN_OTHER_STRING;
	}
	return true;
}

static bool string_add(struct json_search *s, unsigned int allowed_methods, unsigned char c)
{
	if (s->is_after_backslash) {
		s->is_after_backslash = false;
		s->missing_digits = c == 'u' ? 4 : 0;
		return c == 'u' || decoded_add(s, allowed_methods, OTHER_CHARACTER);
	}
	if (s->missing_digits > 0 && hex_digit((char)c) >= 0) {
		s->escaped = (uint16_t)(s->escaped << 4 | hex_digit((char)c));
		return --s->missing_digits > 0 ||
		       decoded_add(s, allowed_methods,
			       s->escaped < 0x80 ? (unsigned char)s->escaped : OTHER_CHARACTER);
	}
	s->missing_digits = 0;
	s->is_after_backslash = c == '\\';
	if (c != '"')
		return c == '\\' || decoded_add(s, allowed_methods, c);
	const bool may_end = json_search_may_end(s);

	s->string = JSON_OUTSIDE_STRING;
	return may_end;
}

static enum json_string string_classify(const struct json_search *s)
{
	if (s->depth != 1)
		return JSON_IN_OTHER_STRING;
	if (!s->expects_value)
		return JSON_IN_KEY;
	return s->n_matched == sizeof(key) - 1 ? JSON_IN_VALUE : JSON_IN_OTHER_STRING;
}

static void structure_add(struct json_search *s, unsigned char c)
{
	if (c == '"') {
		s->string = string_classify(s);
		s->n_matched = 0;
		s->value = (struct value_matcher){ 0 };
	} else if (c == '{' || c == '[') {
		s->depth++;
	} else if (c == '}' || c == ']') {
		s->depth--;
	} else if (c == ':' || c == ',') {
		s->expects_value = c == ':';
	}
}

bool json_search_feed(struct json_search *s, unsigned int allowed_methods, struct span piece)
{
	for (size_t i = 0; i < piece.n; i++) {
		const unsigned char c = (unsigned char)piece.at[i];

		if (s->string == JSON_OUTSIDE_STRING)
			structure_add(s, c);
		else if (!string_add(s, allowed_methods, c))
			return false;
	}
	return true;
}

bool json_search_may_end(const struct json_search *s)
{
	return s->string != JSON_IN_VALUE || value_matcher_may_end(&s->value);
}
