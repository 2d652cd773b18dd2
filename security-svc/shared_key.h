/* Reads and checks the key that the field sharedKey of a Security refers to. No message quotes the
 * key. */
#ifndef SECURITY_SVC_SHARED_KEY_H
#define SECURITY_SVC_SHARED_KEY_H

#include "lib/base/span.h"

struct findings;
struct security;
struct security_entry;
struct world;

/* Refuses each sharedKey of a Security in the operator's namespace, where all teams can use it. */
void shared_keys_refuse(const struct security *s, struct findings *f);

/* Converts `stored`, the content of the Secret's entry, to the key. Returns NULL on success, and
 * otherwise the rest of a sentence that begins with the Secret's name. Adds a warning to f if the
 * key ends with a line break. */
const char *shared_key_convert(
	const struct security_entry *e, struct span stored, struct findings *f, struct span *ret);

/* Returns the key `name` in base64 for a Security that is not Ready, or NULL if it is no longer
 * listed, or if its Secret or entry is missing or invalid. */
const char *shared_key_refresh(const struct world *w, const struct security *s, const char *name);

#endif
