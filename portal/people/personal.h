/* Personal tokens are passwords that users create for their programs. Each has a name and an expiry
 * date.
 *
 * A ConfigMap for each user (personal_object) stores the MAC of each token, with a copy of the
 * owner's session data. It contains no usable credential. Deleting it revokes all of the user's
 * tokens.
 */
#ifndef PORTAL_PEOPLE_PERSONAL_H
#define PORTAL_PEOPLE_PERSONAL_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct caller;
struct json;
struct txn;

enum {
	PERSONAL_MAX = 20,	 /* for each person */
	PERSONAL_MAX_NAME = 100, /* characters */
	PERSONAL_MAX_LIFE_S = 366 * 86400,
};

/* The prefix lets people and secret scanners recognise a token. */
#define PERSONAL_PREFIX "apim_pat_"

struct personal_token {
	const char *id; /* its MAC */
	const char *name;
	int64_t created_s;
	int64_t expires_s;
	const struct json *session; /* of the owner, see session_get */
};

/* Returns the ConfigMap's name: "portal-tokens-" and the first 32 digits of the user name's
 * SHA-256. */
const char *personal_object(struct txn *t, const char *user);

/* Lists the user's unexpired tokens (struct personal_token *), newest first. Returns false if an
 * object has to be read first (see txn_get). */
bool personal_list(struct txn *t, const char *user, struct vec *ret) MUST_CHECK;

/* Creates a token for the session's owner and returns its text. `all` is the result of
 * personal_list. Returns NULL if the handler must return (see txn.h). */
const char *personal_add(struct txn *t, const char *user, const struct json *session,
	const struct vec *all, const char *name, int64_t life_s);

void personal_remove(struct txn *t, const char *user, const struct vec *all, const char *id);

/* Updates the user's tokens after a sign-in, so that they have the session's claims. Tokens that
 * were stored without an OpenID subject get this account's. Tokens of another account that once had
 * this user name are deleted. Returns false if an object has to be read first (see txn_get). */
bool personal_renew(struct txn *t, const char *user, const struct json *session) MUST_CHECK;

/* Returns whether the token is valid for this user. Ignore the result if t->incomplete is set. */
bool personal_check(
	struct txn *t, const char *user, const char *token, struct caller *ret) MUST_CHECK;

/* Works like personal_check for a token's id. This runs for each request with a REST token, so it
 * prefers the cache, which learns of a revocation by another replica a moment later. */
bool personal_is_valid(struct txn *t, const char *user, const char *id) MUST_CHECK;

#endif
