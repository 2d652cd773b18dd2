/* Which account of the OpenID provider has a user name (ADR 71).
 *
 * Applications and personal tokens belong to names, and a provider can give a name to another
 * person. So the first sign-in binds the name to the ID token's iss and sub, in a ConfigMap with
 * the entries user, issuer and subject. That of the local user has neither issuer nor subject.
 * Entry email is the address that the provider had verified at the last sign-in, and publisherGroup
 * the group that made the person a publisher or administrator then.
 *
 * All functions that return false need an object to be read first: return at once.
 */
#ifndef PORTAL_PEOPLE_BINDING_H
#define PORTAL_PEOPLE_BINDING_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct json;
struct txn;

struct binding {
	const char *user; /* NULL: there is no binding */
	const char *issuer;
	const char *subject;
	const char *email;	     /* NULL: none */
	const char *publisher_group; /* NULL: none */
	const struct json *object;   /* NULL: it is not stored yet */
};

/* "portal-user-", and the first 32 digits of the name's SHA-256. */
const char *binding_object(struct txn *t, const char *user);

bool binding_get(struct txn *t, const char *user, struct binding *ret) MUST_CHECK;

/* The same from the cache alone, in the arena. */
struct binding binding_watched(struct txn *t, struct arena *a, const char *user);

/* The binding of an account, among those that this replica has seen. */
bool binding_find(
	struct txn *t, const char *issuer, const char *subject, struct binding *ret) MUST_CHECK;

/* struct binding *: those with a publisher_group that this replica has seen. */
struct vec bindings_of_publishers(struct txn *t);

bool binding_is_for(const struct binding *b, const char *issuer, const char *subject);

/* If another replica binds the name first, the handler runs again and gets that binding. */
void binding_write(struct txn *t, const struct binding *b);

#endif
