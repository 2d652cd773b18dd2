/* The OAuth clients and tokens with which programs use the REST API. Such clients are created by
 * /client-registration.
 *
 * A sign-in with a password starts a grant, which has one usable refresh token at a time. If a
 * refresh token is used twice, it must have been stolen, so the grant ends (RFC 9700, 4.14.2).
 * Nothing is stored except a mark (marks.h) for each grant that was refreshed or has
 * ended.
 */
#ifndef PORTAL_KEYS_REST_H
#define PORTAL_KEYS_REST_H

#include <stdint.h>

#include "lib/base/attr.h"

struct caller;
struct txn;

enum {
	REST_TOKEN_LIFE_S = 3600,
	REST_GRANT_LIFE_S = 24 * 3600, /* then the password is needed again */
};

/* Derives a client id from the user and the client's name. Returns NULL if the handler must return
 * (see txn.h). */
char *rest_client_id(struct txn *t, const char *user, const char *name);
char *rest_client_secret(struct txn *t, const char *id);
bool rest_client_is_valid(struct txn *t, const char *id, const char *secret) MUST_CHECK;

struct rest_tokens {
	const char *access;
	const char *refresh;
	const char *scope;
	int64_t expires_in_s;
};

/* Starts a grant after the password has been checked. life_s is the access token's lifetime, or 0
 * for the default. Returns false if the handler must return (see txn.h). */
bool rest_grant(struct txn *t, const char *client, const struct caller *caller, const char *scope,
	int64_t life_s, struct rest_tokens *ret) MUST_CHECK;

enum rest_refresh {
	REFRESH_OK,
	REFRESH_INVALID, /* the token is expired, used, revoked or another client's */
	REFRESH_SCOPE,	 /* a requested scope was not granted originally */
	REFRESH_LATER,	 /* the handler must return (see txn.h) */
};

/* Exchanges a refresh token for new tokens. A NULL scope keeps the granted scopes. */
enum rest_refresh rest_refresh(struct txn *t, const char *client, const char *token,
	const char *scope, int64_t life_s, struct rest_tokens *ret) MUST_CHECK;

/* Finds the caller of a REST access token, as they were when it was issued. Returns false if the
 * token is invalid or t->incomplete is set. */
bool rest_token_read(struct txn *t, const char *text, struct caller *ret) MUST_CHECK;

enum rest_revocation {
	REVOKE_DONE,
	REVOKE_UNKNOWN,	    /* it is not a token of the REST API */
	REVOKE_NOT_CLIENTS, /* the token belongs to another client */
	REVOKE_LATER,	    /* the handler must return (see txn.h) */
};

/* Ends the grant of an access or refresh token, with all its tokens. */
enum rest_revocation rest_revoke(struct txn *t, const char *client, const char *token) MUST_CHECK;

#endif
