/* An API as the pages show it. */
#ifndef PORTAL_SITE_API_H
#define PORTAL_SITE_API_H

#include <stdbool.h>

struct arena;
struct entry;
struct json;
struct txn;

/* Whether the caller's catalogue has it. */
bool site_lists(const struct txn *t, const struct entry *e);

/* Without operations, and with the beginning of its description. */
struct json *site_api_summary(struct txn *t, const struct entry *e);

/* A copy of an item of spec.operations, without the words for the search. */
struct json *site_operation(struct arena *a, const struct json *operation);

/* {id, title, version} of the API that replaces a deprecated one. NULL: there is none that the
 * caller may see. */
struct json *site_successor(struct txn *t, const struct entry *e);

#endif
