/* What the tables in format*.c share. A `form` describes one struct, and each of its rows maps a
 * JSON field to a member. The same tables are used for reading and for writing. */
#ifndef GATEWAY_CORE_CONTRACT_FORMAT_ROWS_H
#define GATEWAY_CORE_CONTRACT_FORMAT_ROWS_H

#include <string.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/field.h"

enum {
	DAY_S = 24 * 3600,
	DAY_MS = DAY_S * 1000,
};

/* format_security.c */
extern const struct form issuer_form;
extern const struct form scheme_form;
extern const struct form key_location_form;
extern const struct form source_ranges_form;
extern const struct form requirement_form;
extern const struct form authorization_form;

/* format_traffic.c */
extern const struct form limits_form;
extern const struct form backend_path_form;
extern const struct form rivals_form;

/* format_message.c */
extern const struct form parameter_form;
extern const struct form request_form;
extern const struct form response_form;
extern const struct form request_headers_form;
extern const struct form response_headers_form;
extern const struct form example_form;
extern const struct form mcp_form;

static inline bool text_is_scope(const char *text)
{
	return *text && !strchr(text, ' ');
}

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression): arguments name members */
/* Each table defines OF as the struct that its rows describe. A row has the JSON key, the type, and
 * then these macros:
 *
 * ONE names the member that stores a single value. LIST names an array, its count and its maximum
 * length, and ALL does the same for a struct with `at` and `n`.
 *
 * RANGE, WORDS and VALID restrict a number, an enum and a text. INTO and INDEX mark a number that
 * refers to an element of a top-level list. SHARED lets several loaded contracts use one copy of an
 * equal value. */
#define ONE(member) .offset = offsetof(OF, member), .size = sizeof(((OF *)0)->member)
#define LIST(member, count, limit) .offset = offsetof(OF, member), \
	.size = sizeof(*((OF *)0)->member), .most = (limit), .count_offset = offsetof(OF, count)
#define ALL(member, limit) LIST(member.at, member.n, limit)
#define REQUIRED .required = true
#define SHARED .is_shared = true
#define NOT_EMPTY REQUIRED, .not_empty = true
#define RANGE(least, greatest) .min = (least), .max = (greatest)
#define WORDS(list, text) .words = (list), .max = ARRAY_LEN(list), .expected = (text)
#define VALID(function, text) .is_valid = (function), .expected = (text)
#define INTO(list, count, what) .list_offset = offsetof(struct contract, list), \
	.list_count_offset = offsetof(struct contract, count), \
	.list_size = sizeof(*((struct contract *)0)->list), \
	.expected = "the number of an existing " what
#define INDEX(list, count, what) INTO(list, count, what), .absent = -1
#define ISSUERS LIST(issuers, n_issuers, CONTRACT_MAX_ISSUERS), INDEX(issuers, n_issuers, "issuer")
#define SCHEMES LIST(schemes, n_schemes, CONTRACT_MAX_SCHEMES), INDEX(schemes, n_schemes, "scheme")
#define CLAIMS ALL(claims, CLAIM_RULES_MAX), .form = &claim_rule_form
#define A_SCRIPT INTO(scripts.at, scripts.n, "script")
#define A_HEADER VALID(header_name_is_lower, "a header name in lower case")

/* NOLINTEND(bugprone-macro-parentheses,bugprone-sizeof-expression) */
/* clang-format on */

#endif
