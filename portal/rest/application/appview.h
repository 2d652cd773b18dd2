/* Applications, keys and subscriptions as clients read them. */
#ifndef PORTAL_REST_APPLICATION_APPVIEW_H
#define PORTAL_REST_APPLICATION_APPVIEW_H

#include <stdbool.h>

#include "portal/core/application.h"

struct entry;
struct json;
struct txn;

/* One in a list. */
struct json *application_item(struct txn *t, const struct application *app, bool is_old);

/* With its keys, secrets included: older clients read them again. NULL: return at once. */
struct json *application_details(struct txn *t, const struct application *app, bool is_old);

/* NULL: return at once. */
struct json *key_view(struct txn *t, const struct application *app, enum key_type type);

/* Of all its keys. NULL: return at once. */
struct json *keys_view(struct txn *t, const struct application *app);

struct json *scopes_view(struct txn *t, const struct application *app, bool is_old);

/* api NULL: it is not listed any more. */
struct json *subscription_view(struct txn *t, const struct application *app,
	const struct subscription *s, const struct entry *api, bool is_old);

#endif
