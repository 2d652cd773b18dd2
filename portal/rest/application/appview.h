/* The JSON representations of applications, keys and subscriptions in the REST API. The functions
 * that include secrets return NULL if the handler must return (see txn.h). */
#ifndef PORTAL_REST_APPLICATION_APPVIEW_H
#define PORTAL_REST_APPLICATION_APPVIEW_H

#include "portal/core/application.h"

struct entry;
struct json;
struct txn;

/* Returns the short form of an application, for lists. */
struct json *application_item(struct txn *t, const struct application *app, bool is_old);

/* Returns an application with its keys. It includes the secrets, because older clients read them
 * here. */
struct json *application_details(struct txn *t, const struct application *app, bool is_old);

/* Returns one OAuth client with its secret. */
struct json *key_view(struct txn *t, const struct application *app, enum key_type type);

/* Returns all OAuth clients of the application with their secrets. */
struct json *keys_view(struct txn *t, const struct application *app);

struct json *scopes_view(struct txn *t, const struct application *app, bool is_old);

/* Returns a subscription. `api` is NULL if the API is no longer listed. */
struct json *subscription_view(struct txn *t, const struct application *app,
	const struct subscription *s, const struct entry *api, bool is_old);

/* Adds to a row of a publisher's list the subscription's etag, and whether its owner is blocked or
 * suspended. */
void subscriber_view_complete(struct txn *t, struct json *row, const struct application *app,
	const struct subscription *s);

#endif
