/* Error responses of the REST API, in the format of WSO2 API Manager: {code, message, description,
 * moreInfo, error}. */
#ifndef PORTAL_CORE_FAULT_H
#define PORTAL_CORE_FAULT_H

#include "lib/base/attr.h"

struct txn;

/* Sets an error response. The description should explain what is wrong and what to do. */
void fault_reply(struct txn *t, int status, const char *fmt, ...) PRINTF_LIKE(3, 4);

/* Formats a part of a description that helps only the author of a program, such as an id or a
 * request to send. Returns "" if the request comes from the portal's pages. */
const char *fault_detail(struct txn *t, const char *fmt, ...) PRINTF_LIKE(2, 3);

/* Responds with 400 and returns false unless the text, which may be NULL, is a valid name for
 * people to read. `what` begins the description, as in "the name". */
bool fault_require_name(struct txn *t, const char *what, const char *text) MUST_CHECK;

/* Returns a reason phrase such as "Not Found", or "Error" for an unknown status. */
const char *fault_reason(int status);

#endif
