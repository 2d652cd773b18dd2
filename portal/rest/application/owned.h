/* Applications of the caller.
 *
 * These are the caller's own and those of the caller's groups.
 * Nobody learns whether an application of somebody else exists: it is "not found". Administrators
 * may use all.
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

/* As it is stored at this moment. False: the response is set, or it has to be read first. */
bool application_open(struct txn *t, const char *id, struct application *ret) MUST_CHECK;

/* The same for publishers, whoever owns it. */
bool application_load(struct txn *t, const char *id, struct application *ret) MUST_CHECK;

/* The id of the owner's application of exactly that name; NULL: none. */
const char *application_named(struct txn *t, const char *owner, const char *name);

/* Calls fn with the text of each application of the caller and of the caller's groups. */
void applications_each_own(struct txn *t, indexer_fn *fn, void *arg);

/* Notes the write of a changed or new (object NULL) one. */
void application_write(struct txn *t, const struct application *app);

/* Notes the event "application.created", "application.transferred" or "application.deleted". */
void application_announce(struct txn *t, const struct application *app, const char *what);

/* Ends all access tokens and API keys of an application that is deleted. False: return at once. */
bool application_revoke(struct txn *t, struct application *app) MUST_CHECK;

/* Ends access tokens, and API keys that name the subscription: it is being removed or blocked.
 * Nothing ends with one that lets no calls through any more. The caller writes the application.
 * False: return at once. */
bool subscription_revoke(
	struct txn *t, struct application *app, const struct subscription *s) MUST_CHECK;

/* A new one with id, number and owner. False: its number has to be read first. */
bool application_new(struct txn *t, const char *owner, struct application *ret) MUST_CHECK;

/* Gives the application to a user or a group. Its keys and tokens stay valid. False: the response
 * is set. */
bool application_transfer(struct txn *t, struct application *app, const char *owner) MUST_CHECK;

/* Name, tier, token type and so on from the fields of either family; absent ones stay. False: the
 * response is set. */
bool application_read(struct txn *t, const struct json *from, struct application *app) MUST_CHECK;

/* plan: one of plans_offered. The subscription waits if the plan needs approval. */
struct subscription *subscription_add(
	struct txn *t, struct application *app, const struct entry *api, const struct json *plan);

/* "PRODUCTION" or "SANDBOX" of a request. False: the response is set. */
bool key_type_read(struct txn *t, const char *text, enum key_type *ret) MUST_CHECK;

/* For a new key with that text, and the request's `name`. key_name_is_valid sets the response. */
bool key_name_is_valid(struct txn *t) MUST_CHECK;
struct key_label key_label_make(const struct txn *t, const char *text);

/* In the body, or else in the query. *ret NULL: none. False: the response is set. */
bool reason_read(struct txn *t, const char **ret) MUST_CHECK;

/* Note the events "key.…" and "apikey.…". */
void key_announce(
	struct txn *t, const struct application *app, enum key_type type, const char *what);
void long_key_announce(struct txn *t, const struct application *app, enum key_type type,
	const char *id, const char *what);

/* The key that is about to get a secret; made if it is missing. */
struct client_key *key_prepare(struct txn *t, struct application *app, enum key_type type);

/* A new secret for the key, or a new key. */
void key_renew(struct txn *t, struct application *app, enum key_type type);

/* Calls fn for every subscription to an API, whoever has it. */
typedef void subscriber_fn(
	void *arg, const struct application *app, const struct subscription *subscription);
void subscribers_each(struct txn *t, const char *api, subscriber_fn *fn, void *arg);
size_t subscribers_count(struct txn *t, const char *api);

/* Notes the deletion of all subscriptions to a retired API: no token names it any more, so the
 * applications keep theirs. False: the response is set, or they have to be read first. */
bool subscribers_delete(struct txn *t, const char *api) MUST_CHECK;

#endif
