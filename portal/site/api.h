/* The JSON representations of an API for the portal's web pages. */
#ifndef PORTAL_SITE_API_H
#define PORTAL_SITE_API_H

struct arena;
struct entry;
struct json;
struct txn;

/* Returns whether the catalogue page lists the API for the caller. */
bool site_lists(const struct txn *t, const struct entry *e);

/* Returns the text that tells an API from the others with its title and version that the caller may
 * open: its namespace, or more if that is not enough. Returns NULL if there is no such API. */
const char *site_qualifier(const struct txn *t, const struct entry *e);

/* Returns whether the API is known to refuse the portal's API keys at every operation. */
bool site_api_refuses_keys(const struct entry *e);

/* Returns whether the API is known to accept them. Neither is known of an import. */
bool site_api_takes_keys(const struct entry *e);

/* Returns an API without its operations, and with a shortened description. */
struct json *site_api_summary(struct txn *t, const struct entry *e);

/* Copies an item of spec.operations without the members that only the search uses. */
struct json *site_operation(struct arena *a, const struct json *operation);

/* Returns {id, title, version, qualifier} of the API that replaces a deprecated one, or NULL if
 * there is none that the caller may see. */
struct json *site_successor(struct txn *t, const struct entry *e);

#endif
