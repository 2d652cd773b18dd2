/* Texts that only the portal can read, and texts that only it can make: by the master secret of the
 * installation (keyring.h), so that every replica reads what another has made and nothing is
 * stored.
 *
 * All three return NULL if the secret is not known yet, with t->incomplete set: the handler returns
 * at once and runs again. (If the Secret is damaged, the response is set instead.)
 */
#ifndef PORTAL_KEYS_SEAL_H
#define PORTAL_KEYS_SEAL_H

#include <stdint.h>

#include "lib/base/attr.h"

struct json;
struct txn;

/* A text of one use is unreadable for all others. */
enum seal_use {
	SEAL_REST_TOKEN, /* opens the REST API: {user, role, groups, scope, …} */
	SEAL_REFRESH_TOKEN,
	SEAL_API_TOKEN, /* opaque, for calls of APIs */
	SEAL_SESSION,	/* of the portal's pages */
	SEAL_SIGN_IN,	/* between the portal and the OpenID provider */
};

enum {
	SEAL_MAX_TEXT = 16 * 1024, /* longer ones are not opened */
	SEAL_MAC_CHARACTERS = 43,
};

/* Encrypted and authenticated (AES-256-GCM); characters of base64url. */
char *seal_text(struct txn *t, enum seal_use use, const struct json *content, int64_t expires_s);

/* NULL also if the text is not ours, for another use, or has expired. */
const struct json *seal_open(struct txn *t, enum seal_use use, const char *text);

/* A MAC of the text (HMAC-SHA-256), for a purpose that nothing else uses; characters of base64url.
 */
char *seal_mac(struct txn *t, const char *purpose, const char *text);

#endif
