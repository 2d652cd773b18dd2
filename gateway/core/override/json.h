/* Searches JSON for _method. The functions work as in search.h. Like Laravel, the search reads only
 * a string in a member of the outermost object. It does not check the syntax. */
#ifndef GATEWAY_CORE_OVERRIDE_JSON_H
#define GATEWAY_CORE_OVERRIDE_JSON_H

#include <stdint.h>

#include "gateway/core/override/field.h"

enum json_string {
	JSON_OUTSIDE_STRING,
	JSON_IN_OTHER_STRING,
	JSON_IN_KEY,
	JSON_IN_VALUE, /* of _method */
};

struct json_search {
	int64_t depth;
	enum json_string string;
	size_t n_matched; /* characters of _method in the last key, or 0 if that differs */
	bool expects_value;
	struct value_matcher value;
	bool is_after_backslash;
	unsigned int missing_digits; /* of a \u escape */
	uint16_t escaped;
};

bool json_search_feed(struct json_search *s, unsigned int allowed_methods, struct span piece);
bool json_search_may_end(const struct json_search *s);

#endif
