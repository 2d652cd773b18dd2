/* `apictl check -A` over the API server in memory of served.h. */
#ifndef TESTS_SUPPORT_REVIEW_H
#define TESTS_SUPPORT_REVIEW_H

#include "tests/support/served.h"

/* Returns one line for each diagnostic: "error CODE: API shop/store: MESSAGE", or the same with
 * "warning". It fails if the command does, or if it writes to the cluster. */
const char *review_text(struct served *s);

/* These functions search that text. */
void review_assert_has(struct served *s, const char *text);
void review_assert_lacks(struct served *s, const char *text);

#endif
