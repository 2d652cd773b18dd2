#include "gateway/core/override/form.h"

#include "lib/base/hash.h"

/* Older versions of Rack also split a form at ";". */
static bool character_ends_field(unsigned char c)
{
	return c == '&' || c == ';';
}

static bool field_is_irrelevant(const struct form_search *s)
{
	return s->is_in_value ? !name_matcher_has_matched(&s->name) : s->name.state == NAME_DIFFERS;
}

static bool decoded_add(struct form_search *s, unsigned int allowed_methods, unsigned char c)
{
	if (s->is_in_value)
		return value_matcher_add(&s->value, allowed_methods, c);
	name_matcher_add(&s->name, c);
	return true;
}

/* Takes a character of a name, or of the value of _method. */
static bool character_add(struct form_search *s, unsigned int allowed_methods, unsigned char c)
{
	if (s->missing_digits > 0 && hex_digit((char)c) >= 0) {
		s->escaped = (unsigned char)(s->escaped << 4 | hex_digit((char)c));
		return --s->missing_digits > 0 || decoded_add(s, allowed_methods, s->escaped);
	}
	/* A broken escape stands for itself. */
	if (s->missing_digits > 0 && !decoded_add(s, allowed_methods, '%'))
		return false;
	s->missing_digits = c == '%' ? 2 : 0;
	if (c == '=' && !s->is_in_value) {
		s->is_in_value = true;
		return true;
	}
	return c == '%' || decoded_add(s, allowed_methods, c == '+' ? ' ' : c);
}

bool form_search_feed(struct form_search *s, unsigned int allowed_methods, struct span piece)
{
	for (size_t i = 0; i < piece.n; i++) {
		const unsigned char c = (unsigned char)piece.at[i];

		if (character_ends_field(c)) {
			if (!form_search_may_end(s))
				return false;
			*s = (struct form_search){ 0 };
		} else if (!field_is_irrelevant(s) && !character_add(s, allowed_methods, c)) {
			return false;
		}
	}
	return true;
}

bool form_search_may_end(const struct form_search *s)
{
	return !s->is_in_value || (s->missing_digits == 0 && value_matcher_may_end(&s->value));
}
