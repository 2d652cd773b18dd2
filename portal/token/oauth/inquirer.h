/* Authenticates the servers that introspect or validate tokens. They are OAuth clients, or gateways
 * that use the key manager's user from their configuration. */
#ifndef PORTAL_TOKEN_OAUTH_INQUIRER_H
#define PORTAL_TOKEN_OAUTH_INQUIRER_H

#include "lib/base/attr.h"

struct txn;

/* Accepts Basic credentials with a user's password, or a client's id and secret in the header or
 * the form. Returns false if the handler must return (see txn.h). */
bool inquirer_is_known(struct txn *t) MUST_CHECK;

#endif
