/* Searches a URL-encoded form for _method. The functions work as in search.h. */
#ifndef GATEWAY_CORE_OVERRIDE_FORM_H
#define GATEWAY_CORE_OVERRIDE_FORM_H

#include "gateway/core/override/field.h"

struct form_search {
	struct name_matcher name;
	struct value_matcher value;
	bool is_in_value;
	unsigned int missing_digits; /* of a percent escape */
	unsigned char escaped;
};

bool form_search_feed(struct form_search *s, unsigned int allowed_methods, struct span piece);
bool form_search_may_end(const struct form_search *s);

#endif
