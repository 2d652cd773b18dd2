/* Interactive sign-in to a portal. */
#ifndef CLI_APICTL_PORTAL_LOGIN_H
#define CLI_APICTL_PORTAL_LOGIN_H

#include "lib/base/attr.h"

struct err;
struct portal;

/* Prompts for user name and password, signs in, and stores the credentials. Prints to standard
 * error, because a script may read the command's output. Fails without a terminal. */
bool login_ask(struct portal *p, struct err *err) MUST_CHECK;

#endif
