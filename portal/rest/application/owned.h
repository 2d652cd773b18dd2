/* Loads, validates and changes applications on behalf of the caller.
 *
 * Callers have access to their own applications and to those of their groups. Any other application
 * gets 404, so that its existence is not revealed. Administrators have access to all.
 *
 * All functions with a bool result return false if the handler must return (see txn.h).
 */
#ifndef PORTAL_REST_APPLICATION_OWNED_H
#define PORTAL_REST_APPLICATION_OWNED_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"
#include "portal/core/indexer.h"

struct entry;
struct json;
struct txn;

/* Reads one of the caller's applications from the API server. */
bool application_open(struct txn *t, const char *id, struct application *ret) MUST_CHECK;

/* Reads an application without checking its owner. This is for publishers. */
bool application_load(struct txn *t, const char *id, struct application *ret) MUST_CHECK;

/* Returns the id of the owner's application with exactly that name, or NULL if there is none. */
const char *application_named(struct txn *t, const char *owner, const char *name);

/* Calls fn with the text of each application of the caller and of the caller's groups. */
void applications_each_own(struct txn *t, indexer_fn *fn, void *arg);

/* Queues an update of the application, or its creation if app->object is NULL. */
void application_write(struct txn *t, const struct application *app);

/* Queues the event "application.created", "application.transferred" or "application.deleted". */
void application_announce(struct txn *t, const struct application *app, const char *what);

/* Revokes all access tokens and API keys of an application that is being deleted. */
bool application_revoke(struct txn *t, struct application *app) MUST_CHECK;

/* Revokes the application's access tokens, and the API keys that include a subscription that is
 * being removed or blocked. Does nothing if the subscription is already inactive. The caller must
 * write the application. */
bool subscription_revoke(
	struct txn *t, struct application *app, const struct subscription *s) MUST_CHECK;

/* Initializes a new application with an id, a number and an owner. */
bool application_new(struct txn *t, const char *owner, struct application *ret) MUST_CHECK;

/* Gives the application to a user or a group. Its keys and tokens stay valid. */
bool application_transfer(struct txn *t, struct application *app, const char *owner) MUST_CHECK;

/* Reads the name, tier, token type and so on from a body of any REST API version. Absent fields are
 * unchanged. */
bool application_read(struct txn *t, const struct json *from, struct application *app) MUST_CHECK;

/* Adds a subscription with a plan from plans_offered. It is on hold if the plan needs approval. */
struct subscription *subscription_add(
	struct txn *t, struct application *app, const struct entry *api, const struct json *plan);

/* Parses "PRODUCTION" or "SANDBOX". */
bool key_type_read(struct txn *t, const char *text, enum key_type *ret) MUST_CHECK;

/* Validates the request's optional `name` for a new key. */
bool key_name_is_valid(struct txn *t) MUST_CHECK;
/* Makes a key's label from that name and the end of the key's text. */
struct key_label key_label_make(const struct txn *t, const char *text);

/* Reads `reason` from the body, or else from the query. *ret is NULL if there is none. */
bool reason_read(struct txn *t, const char **ret) MUST_CHECK;

/* These functions queue the events "key.…" and "apikey.…". */
void key_announce(
	struct txn *t, const struct application *app, enum key_type type, const char *what);
void long_key_announce(struct txn *t, const struct application *app, enum key_type type,
	const char *id, const char *what);

/* Returns the OAuth client that is about to get a secret, and creates it if necessary. */
struct client_key *key_prepare(struct txn *t, struct application *app, enum key_type type);

/* Gives the OAuth client a new secret, and creates the client if necessary. */
void key_renew(struct txn *t, struct application *app, enum key_type type);

/* Calls fn for every subscription to an API, of any owner. */
typedef void subscriber_fn(
	void *arg, const struct application *app, const struct subscription *subscription);
void subscribers_each(struct txn *t, const char *api, subscriber_fn *fn, void *arg);
size_t subscribers_count(struct txn *t, const char *api);

/* Queues the deletion of all subscriptions to a retired API. The applications keep their tokens,
 * because no token includes that API any more. */
bool subscribers_delete(struct txn *t, const char *api) MUST_CHECK;

#endif
