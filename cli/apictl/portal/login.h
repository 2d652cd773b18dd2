/* Who uses a portal. */
#ifndef CLI_APICTL_PORTAL_LOGIN_H
#define CLI_APICTL_PORTAL_LOGIN_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct err;
struct portal;

/* Asks for user and password at the terminal, signs in and keeps the credentials. Prints to stderr:
 * the command's own output may be read by a script. ERR_DENIED without a terminal. */
bool login_ask(struct portal *p, struct err *err) MUST_CHECK;

#endif
