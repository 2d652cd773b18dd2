/* Authenticates the portal's users, and decides which APIs they may see.
 *
 * A person has a session (a cookie) after signing in on the portal's page, and a program has a REST
 * token from /oauth2/token. Passwords are accepted for two purposes only: the sign-in page of the
 * local user, and clients of /client-registration. docs/how-to/portal/set-up-sign-in.md is the
 * manual.
 *
 * The local user is in Secret PEOPLE_ADMIN_SECRET of the portal's namespace: keys username and
 * password. The portal makes it when it is missing and never changes it, so a user may replace its
 * content. An empty password turns the local user off.
 */
#ifndef PORTAL_PEOPLE_PEOPLE_H
#define PORTAL_PEOPLE_PEOPLE_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "portal/core/txn.h"

struct entry;
struct route_table;

#define PEOPLE_ADMIN_SECRET "wso2apim-admin"

/* Implements route_identify_fn. Fills t->caller from the session cookie or from a REST token. */
bool people_identify(struct txn *t);

enum {
	/* Generated passwords and personal tokens are at least this long. */
	PEOPLE_LONG_PASSWORD = 32,
};

enum people_result {
	PEOPLE_OK,
	PEOPLE_WRONG,
	PEOPLE_THROTTLED, /* too many wrong guesses: respond with 429 and Retry-After */
};

/* Checks a password, which is the local user's or a personal token. Fills *ret for PEOPLE_OK, and
 * *ret_wait_s for PEOPLE_THROTTLED. If t->incomplete is set afterwards, the handler must ignore the
 * result and return.
 *
 * Call it once for each request, because every wrong password is counted (guesses.h). A correct
 * password of at least PEOPLE_LONG_PASSWORD bytes is never throttled.
 */
enum people_result people_password(struct txn *t, const char *user, const char *password,
	struct caller *ret, int64_t *ret_wait_s) MUST_CHECK;

/* Works like people_password, but refuses personal tokens, which must not open the portal's
 * pages. */
enum people_result people_local_password(
	struct txn *t, const char *user, const char *password, int64_t *ret_wait_s) MUST_CHECK;

/* Finds the caller of a REST access token, with their present role and groups. Returns false if the
 * token is invalid, if the password or personal token that obtained it no longer works, or if
 * t->incomplete is set. */
bool people_token(struct txn *t, const char *token, struct caller *ret) MUST_CHECK;

/* Creates the local user's Secret and the binding of its name, if they are missing. This is a
 * background task. */
void people_ensure_local_user(struct txn *t);

/* Returns whether the portal lists the API for this caller. Publishers see all their APIs. Others
 * see prototyped and published APIs whose spec.visibility includes them. Customers also need a plan
 * that is offered to them. */
bool people_may_see(const struct caller *c, const struct entry *e);

/* Returns whether the caller may open the API by its id. This includes deprecated and retired APIs,
 * so that their subscribers can see that state. */
bool people_may_open(const struct caller *c, const struct entry *e);

extern const struct route_table people_routes;

#endif
