/* Finds the objects that a root's status should record and does not (lib/plan/stray.h), and
 * requests a reconcile that names them. Internal to the watcher's pure part.
 *
 * Every new child is unrecorded for a moment, so an object counts as a stray only when two searches
 * in a row have found it. It is reported again if the root changes without recording it. */
#ifndef WATCHER_STRAYS_H
#define WATCHER_STRAYS_H

#include "lib/base/vec.h"

struct arena;
struct index;
struct json;
struct node;
struct root;

/* Links the node to the root that the object names. */
void strays_read(struct index *ix, struct node *n, const struct json *object);

/* Searches at most once in INDEX_STRAYS_MS, and only if something may have changed. */
void strays_tick(struct index *ix);

/* Returns the strays (struct node *) that the root's next change event names. */
struct vec strays_of(struct arena *a, const struct root *r);

/* Forgets which strays of the root were reported, so that they are reported again. */
void strays_forget_published(struct index *ix, const struct root *r);

#endif
