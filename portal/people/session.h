/* Sessions: sealed texts in a cookie, so that every replica knows them and nothing is stored.
 *
 * A session of the local user ends when the password changes, one of a person of the provider when
 * the issuer or the binding of the name does. The role is decided at each request, from the groups
 * at the sign-in.
 */
#ifndef PORTAL_PEOPLE_SESSION_H
#define PORTAL_PEOPLE_SESSION_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct caller;
struct json;
struct txn;

/* The prefix binds the cookie to this host, and makes browsers insist on Secure. */
#define SESSION_COOKIE "__Host-apim-session"

enum {
	SESSION_LIFE_S = 8 * 3600,
};

/* Sets the cookie of the local user. False: return at once. */
bool session_begin_local(struct txn *t) MUST_CHECK;

/* Sets the cookie of a person of the provider. False: return at once. */
bool session_begin(struct txn *t, const struct json *person) MUST_CHECK;

void session_end(struct txn *t);

/* What the caller's session has: a person (person.h), or {user, password} of the local
 * user, where password is a mark. NULL: there is no session, or it is over, or t->incomplete. */
const struct json *session_get(struct txn *t);

/* Who that is now. False: the issuer or the password is another one by now, or t->incomplete. */
bool session_read(struct txn *t, const struct json *session, struct caller *ret) MUST_CHECK;

/* max_age_s 0: the browser forgets it. */
void cookie_set(struct txn *t, const char *name, const char *value, int max_age_s);

/* Whether a page of the portal sent the request, not one of another site: it has an Origin with the
 * host that it asks, or, without an Origin, the header X-Requested-With, which pages of other sites
 * cannot add. */
bool request_is_own(const struct txn *t);

#endif
