/* The period in which a certificate is valid, and when its end deserves a warning. All times are in
 * seconds since 1970. */
#ifndef LIB_X509_VALIDITY_H
#define LIB_X509_VALIDITY_H

#include <stdint.h>

#include "lib/base/vec.h"

enum {
	VALIDITY_MAX_WARNING_S = 30 * 24 * 60 * 60,
};

struct validity {
	int64_t not_before;
	int64_t not_after; /* 0 if nothing expires */
};

/* Returns when the warning begins: 30 days or a quarter of the lifetime before the end, whichever
 * is shorter. cert-manager renews earlier, when a third remains. */
int64_t validity_warning_s(struct validity v);

/* Returns a number that is lower for a more urgent certificate. Those whose warning has begun come
 * first, in the order of their ends, and none of them ranks above now_s + VALIDITY_MAX_WARNING_S.
 * The others follow in the order of their warnings. */
int64_t validity_rank(struct validity v, int64_t now_s);

/* Returns the element (struct validity *) with the lowest rank, or zeroes if there is none. */
struct validity validity_find_most_urgent(const struct vec *all, int64_t now_s);

#endif
