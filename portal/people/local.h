/* The local user is the portal's built-in account with a password. Scripts use it, as do
 * installations without an OpenID provider. */
#ifndef PORTAL_PEOPLE_LOCAL_H
#define PORTAL_PEOPLE_LOCAL_H

#include "lib/base/attr.h"

struct txn;

struct local_user {
	const char *name;
	const char *password; /* empty if the user is disabled */
};

/* Reads the user from the Secret PEOPLE_ADMIN_SECRET, and creates the Secret if it is missing.
 * Returns false if an object has to be read first (see txn_get). */
bool local_user_get(struct txn *t, struct local_user *ret) MUST_CHECK;

/* Returns a value that changes with the password but does not reveal it. Returns NULL if the
 * handler must return (see txn.h). */
const char *local_password_mac(struct txn *t, const struct local_user *local);

/* Returns 192 random bits as 32 characters of base64url. */
char *secret_new(struct txn *t);

/* Compares two secrets in constant time. */
bool secret_eq(const char *x, const char *y);

#endif
