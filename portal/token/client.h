/* The secrets of OAuth clients. Each is derived from the client's id and its generation: nothing is
 * stored, and every replica knows it.
 */
#ifndef PORTAL_TOKEN_CLIENT_H
#define PORTAL_TOKEN_CLIENT_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

/* The newest live secret of an application's key; 43 characters. NULL: as seal_mac. */
char *client_secret(struct txn *t, const struct application *app, enum key_type type);

/* Which of the live secrets it is; 0: none. */
int64_t client_secret_generation(struct txn *t, const struct application *app, enum key_type type,
	const char *secret) MUST_CHECK;

/* The application's key of that client id, as far as this replica knows it. False: there is none,
 * or t->incomplete is set. */
bool client_find(struct txn *t, const char *id, struct application *ret_app,
	enum key_type *ret_type) MUST_CHECK;

/* The same, with the generation of the secret, or 0. A wrong one is looked at again with the
 * application as the API server has it: another replica may have changed it a moment ago. */
int64_t client_find_by_secret(struct txn *t, const char *id, const char *secret,
	struct application *ret_app, enum key_type *ret_type) MUST_CHECK;

#endif
