/* Loads, validates and changes applications for the user who sent the request.
 *
 * Users have access to their own applications and to those of their groups. Any other application
 * gets 404, so that its existence is not revealed. Administrators have access to all.
 *
 * A bool result of false means that the handler must return at once, because an error response was
 * set or an object has to be read first (see txn.h).
 */
#ifndef PORTAL_REST_APPLICATION_OWNED_H
#define PORTAL_REST_APPLICATION_OWNED_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "portal/core/application.h"
#include "portal/core/indexer.h"

struct entry;
struct json;
struct txn;

/* Reads an application from the API server, and checks that the user has access to it. */
bool application_load_owned(struct txn *t, const char *id, struct application *ret) MUST_CHECK;

/* Reads an application without checking its owner. This is for publishers. */
bool application_load_any(struct txn *t, const char *id, struct application *ret) MUST_CHECK;

/* Loads a subscription and its application, whose id is the start of the subscription's id. With
 * is_publisher, the application may belong to anybody, but the API must be the caller's. */
bool subscription_load(struct txn *t, const char *id, bool is_publisher, struct application *app,
	struct subscription **ret) MUST_CHECK;

/* Returns the id of the owner's application with exactly that name, or NULL if there is none. */
const char *application_named(struct txn *t, const char *owner, const char *name);

/* Calls fn with the JSON text of each application of the user and of the user's groups. */
void applications_each_own(struct txn *t, indexer_fn *fn, void *arg);

/* Queues an update of the application, or its creation if app->object is NULL. */
void application_write(struct txn *t, const struct application *app);

/* Queues the event "application.created", "application.transferred" or "application.deleted". */
void application_queue_event(struct txn *t, const struct application *app, const char *what);

/* Revokes all client secrets, access tokens and API keys. */
bool application_revoke_credentials(struct txn *t, struct application *app) MUST_CHECK;

/* Returns whether the subscription is active for some keys, or its block has kept them. */
bool subscription_has_credentials(const struct subscription *s);

/* Revokes the credentials for a subscription that is being removed or blocked: all of the
 * application's access tokens, and the API keys that cover the subscription. Does nothing if the
 * subscription is inactive and has kept no credentials. Call application_write afterwards. */
bool subscription_revoke(struct txn *t, struct application *app, struct subscription *s) MUST_CHECK;

/* Works like subscription_revoke, but spares API keys where it can (token/spared.h). */
bool subscription_revoke_sparing(
	struct txn *t, struct application *app, struct subscription *s) MUST_CHECK;

/* Initializes a new application with an id, a number and an owner. */
bool application_new(struct txn *t, const char *owner, struct application *ret) MUST_CHECK;

/* Gives the application to a user or a group. Its keys and tokens stay valid. */
bool application_transfer(struct txn *t, struct application *app, const char *owner) MUST_CHECK;

/* Reads the name, tier, token type and so on from a body of any REST API version. Absent fields are
 * unchanged. */
bool application_parse_fields(
	struct txn *t, const struct json *from, struct application *app) MUST_CHECK;

/* Adds a subscription with a plan from plans_offered. It is on hold if the plan needs approval, or
 * if the owner is blocked (blocked_owners.h). */
struct subscription *subscription_add(
	struct txn *t, struct application *app, const struct entry *api, const struct json *plan);

/* Parses "PRODUCTION" or "SANDBOX". */
bool key_type_read(struct txn *t, const char *text, enum key_type *ret) MUST_CHECK;

/* Validates the request's optional `name` for a new key. */
bool key_name_is_valid(struct txn *t) MUST_CHECK;
/* Makes a key's label from the request's `name` and the end of the key's text. */
struct key_label key_label_make(const struct txn *t, const char *text);

/* Reads `reason` from the body, or else from the query. *ret is NULL if there is none. */
bool reason_read(struct txn *t, const char **ret) MUST_CHECK;

/* Queues an event about an OAuth client. `what` is the event's type. */
void client_key_queue_event(
	struct txn *t, const struct application *app, enum key_type type, const char *what);

/* Returns the OAuth client that is about to get a secret, and creates it if necessary. */
struct client_key *key_prepare(struct txn *t, struct application *app, enum key_type type);

/* Gives the OAuth client a new secret, and creates the client if necessary. */
void key_renew(struct txn *t, struct application *app, enum key_type type);

#endif
