/* People: who asks, and what they may see.
 *
 * A person has a session (a cookie) after signing in on the portal's page, programs have a REST
 * token of /oauth2/token. Passwords are accepted for two purposes only: the sign-in page of the
 * local user, and clients of /client-registration. docs/how-to/portal/set-up-sign-in.md is the
 * manual.
 *
 * The local user is in Secret PEOPLE_ADMIN_SECRET of the portal's namespace: keys username and
 * password. The portal makes it when it is missing and never changes it, so a user may replace its
 * content. An empty password turns the local user off.
 */
#ifndef PORTAL_PEOPLE_PEOPLE_H
#define PORTAL_PEOPLE_PEOPLE_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "portal/core/txn.h"

struct entry;
struct route_table;

#define PEOPLE_ADMIN_SECRET "wso2apim-admin"

/* A route_identify_fn: fills t->caller from the session cookie or from a REST token
 * (SEAL_REST_TOKEN with members user, role, groups, scope). */
bool people_identify(struct txn *t);

enum {
	PEOPLE_LONG_PASSWORD = 32, /* as generated passwords and personal tokens are */
};

enum people_answer {
	PEOPLE_OK,
	PEOPLE_WRONG,
	PEOPLE_LATER, /* guessed too often: answer 429 with Retry-After: *ret_wait_s */
};

/* Whether the password is that of the user: the local user's, or a personal token. ret and
 * ret_wait_s are filled for PEOPLE_OK and PEOPLE_LATER. If t->incomplete is set afterwards, the
 * answer means nothing: return at once, the handler runs again. Each wrong password is counted, see
 * guesses.h: ask once for each request. A right password of PEOPLE_LONG_PASSWORD bytes or more
 * never gets PEOPLE_LATER. */
enum people_answer people_password(struct txn *t, const char *user, const char *password,
	struct caller *ret, int64_t *ret_wait_s) MUST_CHECK;

/* The same for the local user alone: personal tokens do not open the portal's pages. */
enum people_answer people_local_password(
	struct txn *t, const char *user, const char *password, int64_t *ret_wait_s) MUST_CHECK;

/* At start and every minute: creates the Secret of the local user and the binding of its name. */
void people_chore(struct txn *t);

/* Whether the portal shows the API to this caller. Publishers see all. Others see prototypes and
 * published APIs, if spec.visibility includes them; a deprecated API only serves those who have
 * subscribed to it already. For customers it also needs a plan that is offered to them. */
bool people_may_see(const struct caller *c, const struct entry *e);

/* Whether the caller may read it by its id: also when it is deprecated or retired, so that
 * its subscribers learn of that. */
bool people_may_open(const struct caller *c, const struct entry *e);

extern const struct route_table people_routes;

#endif
