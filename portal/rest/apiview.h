/* The JSON representations of APIs in the REST API. `is_old` selects the field names of v0.15 and
 * v0.16 instead of those of v1. */
#ifndef PORTAL_REST_APIVIEW_H
#define PORTAL_REST_APIVIEW_H

#include "portal/core/catalog.h"

struct arena;
struct entry;
struct json;
struct txn;
struct vec;

/* Returns whether the request uses v0.15 or v0.16 of the REST API rather than v1. The first
 * parameter of each path is the version, or "store" or "admin" in paths that exist only in
 * v0.15. */
bool is_old_family(const struct txn *t);

/* Returns the short form of an API, for lists. */
struct json *api_item(struct arena *a, const struct entry *e, bool is_old);

/* Converts an HTTP method such as "GET" to its OpenAPI key, "get". Returns NULL for an unknown
 * method. */
const char *api_verb_member(const char *verb);

/* Returns the publisher's view of an API. `document` is its OpenAPI document, or NULL. */
struct json *api_details(
	const struct txn *t, const struct entry *e, const struct json *document, bool is_old);

/* Returns the subscriber's view of an API. `url` is the gateway's URL, or NULL. */
struct json *api_offer(const struct txn *t, const struct entry *e, const char *url);

/* Adds the API's scopes to the list as {key, name, roles, description}, without duplicates. */
void api_add_scopes(struct arena *a, struct json *list, const struct entry *e, bool is_old);

/* Returns the state and its allowed actions as {state, availableTransitions, checkItems}. */
struct json *api_lifecycle(struct arena *a, enum lifecycle state);

#endif
