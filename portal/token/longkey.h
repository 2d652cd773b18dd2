/* Long-lived API keys, for APIs whose document accepts them.
 *
 * A key is a JSON Web Token for all APIs that the application is subscribed to when it is made. Its
 * signing key is published and does not rotate: gateways check it without knowing a secret (ADR
 * 38). The application keeps each key's id, never the key.
 */
#ifndef PORTAL_TOKEN_LONGKEY_H
#define PORTAL_TOKEN_LONGKEY_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

#define API_KEY_AUDIENCE "http://org.wso2.apimgt/apikey"

/* All but the last change app->long_keys: the caller writes the application. */

/* ret_text: the key, which nobody can read again. validity_s: -1 for no end. NULL: return at once;
 * the response is set if the application has too many. */
struct long_key *long_key_issue(struct txn *t, struct application *app, enum key_type type,
	int64_t validity_s, const char **ret_text) MUST_CHECK;

/* Leaves out the keys that a wildcard of the denylist has revoked. False: return at once. */
bool long_keys_forget_revoked(struct txn *t, struct application *app) MUST_CHECK;

/* text: the key; returns its id. NULL: return at once; the response is set if the key is not the
 * application's. */
const char *long_key_revoke(
	struct txn *t, struct application *app, enum key_type type, const char *text) MUST_CHECK;

/* The same for a key that is known to be the application's. False: return at once. */
bool long_key_revoke_id(
	struct txn *t, struct application *app, const char *id, int64_t expires_s) MUST_CHECK;

/* Those that were made since the application subscribed, and so name the subscription. False:
 * return at once. */
bool long_keys_revoke_for(
	struct txn *t, struct application *app, const struct subscription *s) MUST_CHECK;

/* Of an application that is deleted. False: return at once. */
bool long_keys_revoke_all(struct txn *t, const struct application *app) MUST_CHECK;

#endif
