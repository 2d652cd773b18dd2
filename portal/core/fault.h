/* Error responses of the REST API, in the format of WSO2 API Manager: {code, message, description,
 * moreInfo, error}. */
#ifndef PORTAL_CORE_FAULT_H
#define PORTAL_CORE_FAULT_H

#include "lib/base/attr.h"

struct txn;

/* Sets an error response. The description should explain what is wrong and what to do. */
void fault_reply(struct txn *t, int status, const char *fmt, ...) PRINTF_LIKE(3, 4);

/* Returns a reason phrase such as "Not Found", or "Error" for an unknown status. */
const char *fault_reason(int status);

#endif
