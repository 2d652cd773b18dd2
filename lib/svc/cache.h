/* Inputs as they were read before, to be used again while they are known to be current.
 *
 * Many objects read the same inputs (the operator's configuration, a Security's policy), and one
 * object reads the same inputs pass after pass. An input is taken from here if nobody says
 * otherwise: not the message (it names what moved), not the object's own status (it says which
 * version it was made from), not the clock (an input that the status does not know yet is good for
 * OBJECT_CACHE_NEW_MS only). A stale one does no lasting harm: its version is recorded, the watcher
 * sees that it is old and says so.
 *
 * What the status does not know yet is told by a mark where there is one: the message says up to
 * which change of the shared inputs the watcher had seen (lib/plan/mark.h), and what was
 * read for a message with that mark, or a later one, is current; for ten minutes at most, since a
 * cluster may be set back to a backup.
 *
 * An object on its way to Ready is looked at several times: it is kept as the service that writes
 * its status left it, and taken while the message names no later version.
 *
 * A watch of the operator's namespace in each process would be simpler. It would need the right to
 * list the Secrets there, which no service has, and it would not cover the inputs of other
 * namespaces.
 */
#ifndef LIB_SVC_CACHE_H
#define LIB_SVC_CACHE_H

#include <stdint.h>

#include "lib/api/object.h"

struct arena;
struct object_cache;

enum {
	OBJECT_CACHE_ENTRIES = 512,
	OBJECT_CACHE_BYTES = 64 * 1024, /* of one entry's text; larger ones are read each time */
	OBJECT_CACHE_NEW_MS = 5000,
	OBJECT_CACHE_MARKED_MS = 10 * 60 * 1000,
};

struct object_cache *object_cache_new(void);
void object_cache_free(struct object_cache *c); /* accepts NULL */

/* What is known about an input without having read it. */
struct object_cache_hint {
	const char *recorded; /* the version that the status has, "" if it says that the input was
				 missing, NULL if it says nothing */
	uint64_t mark;	      /* 0: none */
	int64_t now_ms;
	bool may_be_newer; /* a later version than `recorded` is good for OBJECT_CACHE_NEW_MS */
};

/* Fills o->json from memory (NULL: known to be missing). False: read it. Accepts a NULL cache. */
bool object_cache_get(
	struct object_cache *c, struct arena *a, struct object *o, struct object_cache_hint hint);

/* Copies what was read for a message with that mark. */
void object_cache_put(struct object_cache *c, struct arena *a, const struct object *o,
	uint64_t mark, int64_t now_ms);

/* One of several passes that take turns has asked for it, and object_cache_put or
 * object_cache_forget will follow: the others wait instead of asking as well. */
void object_cache_expect(struct object_cache *c, struct arena *a, struct ref ref);

/* Returns a number that identifies the latest such read of the object, or 0 if none is pending. */
uint64_t object_cache_pending_read(struct object_cache *c, struct arena *a, struct ref ref);

void object_cache_forget(struct object_cache *c, struct arena *a, struct ref ref);

#endif
