/* Restricts the client addresses that may call an API, with allow and deny lists of CIDR ranges.
 *
 * An address in a `deny` range is always refused. Any other address is admitted if it is in an
 * `allow` range, or if the allow list is empty.
 *
 * IPv4 and IPv6 are matched separately, so "::/0" matches no IPv4 client. An IPv4-mapped address
 * such as "::ffff:192.0.2.1" is treated as IPv4. */
#ifndef GATEWAY_CORE_HTTP_SOURCE_RANGES_H
#define GATEWAY_CORE_HTTP_SOURCE_RANGES_H

#include "gateway/core/contract/contract.h"
#include "lib/base/span.h"

enum {
	SOURCE_RANGES_MAX = 10000, /* of one list */
	/* An operation's lists are shorter, because an ambiguous path makes the gateway compare
	 * them. */
	SOURCE_RANGES_MAX_OF_OPERATION = 1000,
};

struct range_list {
	struct contract_words texts; /* "10.0.0.0/8", or a single address */
	struct range *sorted;	     /* disjoint; filled by source_ranges_index */
	size_t n_sorted;
};

struct source_ranges {
	struct range_list allow;
	struct range_list deny;
};

/* Validates one range. The error quotes the text and suggests a remedy. */
bool source_range_check(const char *text, struct err *err) MUST_CHECK;

/* Parses and sorts the ranges, as the two functions below require. */
bool source_ranges_index(struct arena *a, struct source_ranges *s, struct err *err) MUST_CHECK;

/* Returns whether the address may call the API. An invalid address may not. */
bool source_ranges_admit(const struct source_ranges *s, struct span address);

/* Returns whether every address that passes `inner` also passes `outer`. NULL lets every address
 * pass. */
bool source_ranges_contain(const struct source_ranges *outer, const struct source_ranges *inner);

#endif
