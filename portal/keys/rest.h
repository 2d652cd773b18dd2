/* Programs at the REST API: their clients, made by /client-registration, and their tokens.
 *
 * A password opens a grant. It has one access token and one refresh token at a time that may be
 * used; a refresh token that comes again was stolen from somebody, so the grant ends (RFC 9700,
 * 4.14.2). Nothing is stored but a mark for each grant that was refreshed or has ended.
 */
#ifndef PORTAL_KEYS_REST_H
#define PORTAL_KEYS_REST_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct caller;
struct txn;

enum {
	REST_TOKEN_LIFE_S = 3600,
	REST_GRANT_LIFE_S = 24 * 3600, /* then the password is needed again */
};

/* The client that belongs to a user and a name: equal ones have equal ids. NULL: as seal_mac. */
char *rest_client_id(struct txn *t, const char *user, const char *name);
char *rest_client_secret(struct txn *t, const char *id);
bool rest_client_is_valid(struct txn *t, const char *id, const char *secret) MUST_CHECK;

struct rest_tokens {
	const char *access;
	const char *refresh;
	const char *scope;
	int64_t expires_in_s;
};

/* After a password. life_s: of the access token; 0: the usual one. False: return at once. */
bool rest_grant(struct txn *t, const char *client, const struct caller *caller, const char *scope,
	int64_t life_s, struct rest_tokens *ret) MUST_CHECK;

enum rest_refresh {
	REFRESH_OK,
	REFRESH_INVALID, /* not of this client, expired, used or revoked */
	REFRESH_SCOPE,	 /* more is asked for than was granted */
	REFRESH_LATER,	 /* return at once */
};

/* scope NULL: as before. */
enum rest_refresh rest_refresh(struct txn *t, const char *client, const char *token,
	const char *scope, int64_t life_s, struct rest_tokens *ret) MUST_CHECK;

/* The caller of an access token for the REST API. False: it is not valid, or t->incomplete is set.
 */
bool rest_token_read(struct txn *t, const char *text, struct caller *ret) MUST_CHECK;

enum rest_revocation {
	REVOKE_DONE,
	REVOKE_UNKNOWN,	    /* no token of the REST API */
	REVOKE_NOT_CLIENTS, /* another client's */
	REVOKE_LATER,
};

/* Ends the grant of an access or refresh token, with all its tokens. */
enum rest_revocation rest_revoke(struct txn *t, const char *client, const char *token) MUST_CHECK;

#endif
