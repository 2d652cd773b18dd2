/* APIs as clients read them. */
#ifndef PORTAL_REST_APIVIEW_H
#define PORTAL_REST_APIVIEW_H

#include <stdbool.h>

#include "portal/core/catalog.h"

struct arena;
struct entry;
struct json;
struct txn;
struct vec;

/* Whether the request is of the family v0.15, v0.16: the first parameter of all our paths is the
 * version, or the name of a part that has only that one. */
bool is_old_family(const struct txn *t);

/* One in a list. */
struct json *api_item(struct arena *a, const struct entry *e, bool is_old);

/* The member of an OpenAPI path for an HTTP method in any case: "get"; NULL: there is none. */
const char *api_verb_member(const char *verb);

/* Of the publisher; document: its OpenAPI document or NULL. */
struct json *api_details(
	const struct txn *t, const struct entry *e, const struct json *document, bool is_old);

/* Of the store, whose tiers are objects; url: of the gateway, or NULL. */
struct json *api_offer(const struct txn *t, const struct entry *e, const char *url);

/* [{key, name, roles, description}]: what callers may ask for. */
void api_add_scopes(struct arena *a, struct json *list, const struct entry *e, bool is_old);

/* {state, availableTransitions, checkItems}. */
struct json *api_lifecycle(struct arena *a, enum lifecycle state);

#endif
