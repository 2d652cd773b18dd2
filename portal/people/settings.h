/* ConfigMaps and Secrets of the portal's namespace, as handlers read them. */
#ifndef PORTAL_PEOPLE_SETTINGS_H
#define PORTAL_PEOPLE_SETTINGS_H

#include "lib/api/kind.h"
#include "lib/base/attr.h"

struct arena;
struct json;
struct txn;

/* Gets an object from the cache, or from the API server if it lacks LABEL_PART_OF and so is not
 * watched. *ret is NULL if it does not exist. Returns false if an object has to be read first (see
 * txn_get). */
bool settings_get(
	struct txn *t, enum kind kind, const char *name, const struct json **ret) MUST_CHECK;

/* Returns the first line that is not empty, without surrounding spaces, or NULL if there is
 * none. */
const char *settings_first_line(struct arena *a, const char *text);

/* Applies settings_first_line to an entry of a ConfigMap or Secret. */
const char *settings_line(struct arena *a, const struct json *settings, const char *key);

#endif
