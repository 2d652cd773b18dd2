/* Personal tokens: passwords that people make for their programs, each with a name and an end.
 *
 * A ConfigMap for each person (personal_object) has them by their MAC, with what a session has
 * about its owner. Nothing in it opens anything. Who deletes it ends all tokens of that person.
 */
#ifndef PORTAL_PEOPLE_PERSONAL_H
#define PORTAL_PEOPLE_PERSONAL_H

#include <stdbool.h>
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

/* So that people and scanners recognise one. */
#define PERSONAL_PREFIX "apim_pat_"

struct personal_token {
	const char *id; /* its MAC */
	const char *name;
	int64_t created_s;
	int64_t expires_s;
	const struct json *session; /* of the owner, see session_get */
};

/* "portal-tokens-", and the first 32 digits of the user's SHA-256. */
const char *personal_object(struct txn *t, const char *user);

/* Those that have not expired, struct personal_token *, the newest first. False: return at once. */
bool personal_list(struct txn *t, const char *user, struct vec *ret) MUST_CHECK;

/* A new one, for the owner of the session; all is the result of personal_list. NULL: return at
 * once. */
const char *personal_add(struct txn *t, const char *user, const struct json *session,
	const struct vec *all, const char *name, int64_t life_s);

void personal_remove(struct txn *t, const char *user, const struct vec *all, const char *id);

/* At a sign-in: the person's tokens get the groups of the session. Tokens without a subject become
 * the person's, and those of a former owner of the name are deleted. False: return at once. */
bool personal_renew(struct txn *t, const char *user, const struct json *session) MUST_CHECK;

/* Whether it is a token of this user. If t->incomplete is set the answer means nothing. */
bool personal_check(
	struct txn *t, const char *user, const char *token, struct caller *ret) MUST_CHECK;

#endif
