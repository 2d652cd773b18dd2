/* ConfigMaps and Secrets of the portal's namespace, as handlers read them. */
#ifndef PORTAL_PEOPLE_SETTINGS_H
#define PORTAL_PEOPLE_SETTINGS_H

#include <stdbool.h>

#include "lib/api/kind.h"
#include "lib/base/attr.h"

struct arena;
struct json;
struct txn;

/* What the watch knows; an object without LABEL_PART_OF is not watched and read each time. *ret
 * NULL: there is none. False: it has to be read first; return at once. */
bool settings_get(
	struct txn *t, enum kind kind, const char *name, const struct json **ret) MUST_CHECK;

/* The first line that is not empty, without the blanks around it; NULL: there is none. */
const char *settings_first_line(struct arena *a, const char *text);

/* The same of an entry of a ConfigMap or Secret. */
const char *settings_line(struct arena *a, const struct json *settings, const char *key);

#endif
