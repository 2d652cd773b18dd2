/* Recognizes the name and the value of the field _method, one decoded character at a time. Both
 * matchers start as zeroes. */
#ifndef GATEWAY_CORE_OVERRIDE_FIELD_H
#define GATEWAY_CORE_OVERRIDE_FIELD_H

#include <stddef.h>

#include "gateway/core/contract/contract.h"
#include "lib/base/span.h"

enum name_state {
	NAME_AT_START,
	NAME_IN_WORD,  /* after the underscore */
	NAME_COMPLETE, /* it is _method if it ends here */
	NAME_MATCHED,  /* it is _method, whatever follows */
	NAME_DIFFERS,
};

/* Matches each name that some framework reads as _method. PHP skips leading spaces, turns "." into
 * "_" and stops at a NUL, Rack ignores brackets around a name, and Slim expects upper case. */
struct name_matcher {
	enum name_state state;
	size_t n_letters;
};

void name_matcher_add(struct name_matcher *m, unsigned char c);

static inline bool name_matcher_is_open(const struct name_matcher *m)
{
	return m->state == NAME_AT_START || m->state == NAME_IN_WORD;
}

static inline bool name_matcher_has_matched(const struct name_matcher *m)
{
	return m->state == NAME_COMPLETE || m->state == NAME_MATCHED;
}

/* Accepts an empty value, and the name of an allowed method with any whitespace around it. */
struct value_matcher {
	unsigned int excluded; /* a bit for each name that the value no longer matches */
	size_t n_letters;
};

/* Returns false as soon as no allowed method can result. A caller that stops there never passes on
 * the whole name of another method, not even in a body that is cut off. */
bool value_matcher_add(struct value_matcher *m, unsigned int allowed_methods, unsigned char c);

/* Returns whether the value may end here. */
bool value_matcher_may_end(const struct value_matcher *m);

/* Returns the method that a whole value names, or METHOD_OTHER. */
enum method override_parse(struct span value);

#endif
