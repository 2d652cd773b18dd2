/* Authenticates the OAuth clients of applications. A client secret is derived from the portal's
 * master secret, the client id and a serial number (its "generation"). Any replica can therefore
 * compute it, and it is never stored. */
#ifndef PORTAL_TOKEN_CLIENT_H
#define PORTAL_TOKEN_CLIENT_H

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

/* Returns the newest live secret of an application's key, which has 43 characters. Returns NULL if
 * the handler must return (see txn.h). */
char *client_secret(struct txn *t, const struct application *app, enum key_type type);

/* Returns the generation of the live secret that equals `secret`, or 0 if none does. */
int64_t client_secret_generation(struct txn *t, const struct application *app, enum key_type type,
	const char *secret) MUST_CHECK;

/* Finds the application and key type of a client id, preferably in the cache. Returns false if
 * there is no such client or t->incomplete is set. */
bool client_find(struct txn *t, const char *id, struct application *ret_app,
	enum key_type *ret_type) MUST_CHECK;

/* Authenticates a client, and returns the generation of its secret or 0. If the secret does not
 * match, the application is read again from the API server, because another replica may just have
 * changed it. */
int64_t client_find_by_secret(struct txn *t, const char *id, const char *secret,
	struct application *ret_app, enum key_type *ret_type) MUST_CHECK;

#endif
