/* Servers that ask about tokens: gateways, with the key manager's user of their configuration, and
 * OAuth clients.
 */
#ifndef PORTAL_TOKEN_OAUTH_INQUIRER_H
#define PORTAL_TOKEN_OAUTH_INQUIRER_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct txn;

/* By "Authorization: Basic" with a user's password, or with a client's id and secret (in the form,
 * too). False: the response is set, or t->incomplete. */
bool inquirer_is_known(struct txn *t) MUST_CHECK;

#endif
