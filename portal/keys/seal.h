/* Encrypts and authenticates texts with the installation's master secret (keyring.h). Any replica
 * can open what another has sealed, so nothing has to be stored.
 *
 * All functions return NULL if keyring_get does, and the handler must then return.
 */
#ifndef PORTAL_KEYS_SEAL_H
#define PORTAL_KEYS_SEAL_H

#include <stdint.h>

#include "lib/base/attr.h"

struct json;
struct txn;

/* A text that was sealed for one use cannot be opened for another. */
enum seal_use {
	SEAL_REST_TOKEN, /* opens the REST API: {user, role, groups, scope, …} */
	SEAL_REFRESH_TOKEN,
	SEAL_API_TOKEN, /* an opaque access token for APIs */
	SEAL_SESSION,	/* of the portal's pages */
	SEAL_SIGN_IN,	/* the state parameter of an OpenID sign-in */
};

enum {
	SEAL_MAX_TEXT = 16 * 1024, /* longer ones are not opened */
	SEAL_MAC_CHARACTERS = 43,
};

/* Encrypts and authenticates the content with AES-256-GCM, and returns it in base64url. */
char *seal_text(struct txn *t, enum seal_use use, const struct json *content, int64_t expires_s);

/* Returns the content of a sealed text, or NULL if it is forged, expired or meant for another
 * use. */
const struct json *seal_open(struct txn *t, enum seal_use use, const char *text);

/* Identifies a sealed text, however its base64 is spelt. */
struct seal_stamp {
	const char *id;
	int64_t expires_s;
};

/* Works like seal_open, and also fills *ret if it succeeds. */
const struct json *seal_open_stamped(
	struct txn *t, enum seal_use use, const char *text, struct seal_stamp *ret);

/* Returns the text's HMAC-SHA-256 in base64url. Each purpose has its own key, and must be
 * unique. */
char *seal_mac(struct txn *t, const char *purpose, const char *text);

#endif
