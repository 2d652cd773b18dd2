/* Binds each user name to an account of the OpenID provider (ADR 71).
 *
 * Applications and personal tokens belong to names, and a provider can give a name to another
 * person. So the first sign-in binds the name to the ID token's iss and sub, in a ConfigMap with
 * the entries user, issuer and subject. The local user's binding has neither issuer nor subject.
 * Each sign-in updates three more entries: email is the verified address, publisherGroup is the
 * group that makes the person a publisher or administrator, and groups is a JSON list that decides
 * the person's roles and the scopes of their applications (ADR 193).
 *
 * binding_get and binding_find return false if an object has to be read first (see txn_get).
 */
#ifndef PORTAL_PEOPLE_BINDING_H
#define PORTAL_PEOPLE_BINDING_H

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct json;
struct txn;

struct binding {
	const char *user; /* NULL if there is no binding */
	const char *issuer;
	const char *subject;
	const char *email;	     /* may be NULL */
	const char *publisher_group; /* may be NULL */
	const char *groups;	     /* NULL if no sign-in has recorded them */
	const struct json *object;   /* NULL if the binding is not stored yet */
};

/* Returns the ConfigMap's name: "portal-user-" and the first 32 digits of the user name's
 * SHA-256. */
const char *binding_object(struct txn *t, const char *user);

bool binding_get(struct txn *t, const char *user, struct binding *ret) MUST_CHECK;

/* Returns the user's binding from the cache, without reading from the API server. */
struct binding binding_watched(struct txn *t, struct arena *a, const char *user);

/* Searches the cached bindings for that of an account. */
bool binding_find(
	struct txn *t, const char *issuer, const char *subject, struct binding *ret) MUST_CHECK;

/* Returns the cached bindings (struct binding *) that have a publisher_group. */
struct vec bindings_of_publishers(struct txn *t);

/* Returns a person's groups (const char *). A missing or damaged binding grants none. Bindings of
 * earlier releases lack the entry until the next sign-in, so they yield `copy`, the groups that are
 * stored with a token or key. */
struct vec binding_groups(struct arena *a, const struct binding *b, struct vec copy);

/* Returns whether the name is or was that of the built-in administrator. */
bool binding_is_local(const struct binding *b);

bool binding_is_for(const struct binding *b, const char *issuer, const char *subject);

/* Queues a write of the binding. If another replica binds the name first, the handler runs again
 * and gets that binding. */
void binding_write(struct txn *t, const struct binding *b);

#endif
