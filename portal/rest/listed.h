/* Finding the API that a request is about.
 */
#ifndef PORTAL_REST_LISTED_H
#define PORTAL_REST_LISTED_H

#include <stddef.h>

#include "lib/base/vec.h"

struct entry;
struct txn;

/* Finds an API by its id, or by "<provider>-<name>-<version>" as older clients name it. Responds
 * with 404 if there is none that the caller may open. Returns NULL if the handler must return (see
 * txn.h). */
const struct entry *api_listed(struct txn *t, const char *id);

/* Works like api_listed, but responds with 403 unless the caller is a publisher of the API. */
const struct entry *api_managed(struct txn *t, const char *id);

/* Finds an API by its case-insensitive name and its version, and prefers an imported one. Returns
 * NULL if there is none, or if several running APIs match. */
const struct entry *api_named(struct txn *t, const char *name, const char *version);

/* Does the same for some entries, and counts those with that name and version. */
const struct entry *api_named_among(
	const struct vec *entries, const char *name, const char *version, size_t *ret_n);

/* Returns the entries (struct entry *) of which the caller is a publisher. */
struct vec apis_managed(struct txn *t);

/* Returns whether the store offers the API to the caller. This is a search_filter whose arg is the
 * transaction. */
bool api_is_offered(const void *arg, const struct entry *e);

/* Returns whether the entry has an import of that title and version. A joined API may have been
 * released under another version since its import. */
bool api_has_import(const struct entry *e, const char *name, const char *version);

#endif
