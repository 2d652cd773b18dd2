/* Long-lived API keys, for APIs whose document accepts them.
 *
 * A key is a JSON Web Token for the APIs that the application is subscribed to when it is made. Its
 * signing key is published and does not rotate: gateways check it without knowing a secret (ADR
 * 38). The application keeps each key's id, never the key.
 */
#ifndef PORTAL_TOKEN_LONGKEY_H
#define PORTAL_TOKEN_LONGKEY_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct json;
struct txn;

#define API_KEY_AUDIENCE "http://org.wso2.apimgt/apikey"

/* Queues an event about an API key, such as "apikey.revoked". */
void api_key_queue_event(struct txn *t, const struct application *app, enum key_type type,
	const char *id, const char *what);

/* Returns the claims of an API key that this portal has signed, even if it is expired or revoked.
 * Returns NULL for any other text, or if t->incomplete is set. */
const struct json *long_key_claims(struct txn *t, const char *text);

/* Revokes the key with those claims, whoever owns it, and writes its application. Returns false if
 * the handler must return (see txn.h). */
bool long_key_revoke_presented(struct txn *t, const struct json *claims) MUST_CHECK;

/* The following functions change app->long_keys, so the caller must write the application.
 * They return false or NULL if the handler must return (see txn.h). */

/* Issues a key for the APIs that `resources` selects (see claims_apis), unless they do not fit or
 * the application has too many keys. *ret_text is the key itself, which cannot be
 * read again later. With a validity_s of -1 it never expires. */
struct long_key *long_key_issue(struct txn *t, struct application *app, enum key_type type,
	const struct vec *resources, int64_t validity_s, const char **ret_text) MUST_CHECK;

/* Removes the keys that a wildcard in the denylist has revoked. */
bool long_keys_forget_revoked(struct txn *t, struct application *app) MUST_CHECK;

/* Revokes the key with that text and returns its id. Responds with 400 if the key is not the
 * application's. */
const char *long_key_revoke(
	struct txn *t, struct application *app, enum key_type type, const char *text) MUST_CHECK;

/* Revokes a key by its id. The caller has checked that it belongs to the application. */
bool long_key_revoke_id(
	struct txn *t, struct application *app, const char *id, int64_t expires_s) MUST_CHECK;

/* Revokes the keys that grant access through the subscription. */
bool long_keys_revoke_for(
	struct txn *t, struct application *app, const struct subscription *s) MUST_CHECK;

/* Revokes all keys of an application that is being deleted. */
bool long_keys_revoke_all(struct txn *t, struct application *app) MUST_CHECK;

#endif
