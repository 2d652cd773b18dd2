/* A session is a sealed text (keys/seal.h) in a cookie, so every replica can verify it. Only a
 * sign-out is stored (keys/grant.h).
 *
 * The session of the local (built-in) user ends when the password changes. An OpenID user's session
 * ends when the issuer changes, or when the user name is no longer bound to that account
 * (binding.h). The role is computed for each request, from the groups in that binding.
 */
#ifndef PORTAL_PEOPLE_SESSION_H
#define PORTAL_PEOPLE_SESSION_H

#include "lib/base/attr.h"

struct caller;
struct json;
struct txn;

/* The prefix binds the cookie to this host, and makes browsers insist on Secure. */
#define SESSION_COOKIE "__Host-apim-session"

enum {
	SESSION_LIFE_S = 8 * 3600,
};

/* Sets the cookie of the local user. Returns false if the handler must return (see txn.h). */
bool session_begin_local(struct txn *t) MUST_CHECK;

/* Sets the cookie of an OpenID user. Returns false if the handler must return (see txn.h). */
bool session_begin(struct txn *t, const struct json *person) MUST_CHECK;

/* Ends the request's session on all replicas, and deletes its cookie. */
void session_end(struct txn *t);

/* Returns the content of the caller's session: a person (person.h), or {user, password} for the
 * local user, where `password` is a MAC of the password. Returns NULL if there is no valid session
 * or t->incomplete is set. */
const struct json *session_get(struct txn *t);

/* Turns a session's content into a caller. Returns false if the session has ended as described
 * above, or if t->incomplete is set. */
bool session_read(struct txn *t, const struct json *session, struct caller *ret) MUST_CHECK;

/* Sets a cookie. A max_age_s of 0 deletes it. */
void cookie_set(struct txn *t, const char *name, const char *value, int max_age_s);

/* Returns whether one of the portal's own pages sent the request, as a defence against CSRF. The
 * Origin must match the Host. A request without an Origin needs X-Requested-With, which pages of
 * other sites cannot add. */
bool request_is_own(const struct txn *t);

#endif
