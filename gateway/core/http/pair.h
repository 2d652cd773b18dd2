/* Lists of name=value: queries, URL-encoded forms, cookies, headers and matrix parameters. */
#ifndef GATEWAY_CORE_HTTP_PAIR_H
#define GATEWAY_CORE_HTTP_PAIR_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;

enum {
	PAIRS_MAX = 10000, /* of one list */
};

enum escaping {
	ESCAPING_NONE,
	ESCAPING_HEADER, /* the value is trimmed, and bytes that are not UTF-8 become U+FFFD */
	ESCAPING_PATH,	 /* %XX */
	ESCAPING_FORM,	 /* also "+" for a blank */
	ESCAPING_COOKIE, /* %XX, and any other "%" stands for itself */
};

struct pair {
	struct span name;  /* decoded */
	struct span value; /* as sent */
	bool is_shadow;	   /* follows a ";" in a form, where only some backends start a new pair */
	bool is_claimed;   /* the document declares this name */
	bool is_used;	   /* it has become part of a value */
};

struct pairs {
	struct pair *at;
	size_t n;
};

/* Splits a form at "&", and cookies or matrix parameters at ";". Fails if there are more than
 * PAIRS_MAX pairs. */
bool pairs_parse(
	struct arena *a, struct span text, enum escaping escaping, struct pairs *ret) MUST_CHECK;

/* Decodes the text's escapes. Fails for a "%" without two hex digits, except in a cookie. If there
 * is nothing to decode, *ret points into the text. */
bool text_unescape(
	struct arena *a, struct span text, enum escaping escaping, struct span *ret) MUST_CHECK;

/* Returns whether some backend reads `sent` as the name `declared`, perhaps followed by keys in
 * brackets, which *ret_keys receives. ASP.NET ignores case, and PHP and CGI replace punctuation. */
bool name_may_mean(struct span sent, struct span declared, struct span *ret_keys);

#endif
