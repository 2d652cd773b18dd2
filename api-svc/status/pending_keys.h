/* Reports a shared key that an invalid API cannot start to accept.
 *
 * A key's bytes reach the gateway with the credentials, even while the API is invalid. The rules
 * for its tokens are among the API's settings (the "stage"), which change only while it is valid.
 */
#ifndef API_SVC_STATUS_PENDING_KEYS_H
#define API_SVC_STATUS_PENDING_KEYS_H

#include "lib/plan/check.h"

struct inputs;

/* Returns a failed condition KeysAvailable, or CHECK_NONE. */
struct check pending_keys_check(const struct inputs *in);

#endif
