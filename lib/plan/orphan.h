/* An orphan is a child that has its owner labels but no controller. A restore from a backup leaves
 * orphans, and so does `kubectl delete --cascade=orphan`. The runtime adopts an orphan when a plan
 * applies it (ADR 134).
 *
 * Anybody who may create objects in the namespace can make an orphan. A service must therefore not
 * copy from an orphan anything that it can derive from its inputs. */
#ifndef LIB_PLAN_ORPHAN_H
#define LIB_PLAN_ORPHAN_H

#include "lib/api/object.h"

struct world;

bool object_is_orphan(const struct json *object);
bool object_is_orphan_of(const struct json *object, struct ref owner);

/* Returns whether the object's controller has the owner's kind and name, whatever its uid. */
bool object_is_child_of(const struct json *object, struct ref owner);

/* Adds an object to status.children of w->root, with an empty hash, unless it is listed there.
 * Services then treat it like any child that has to be written again. */
void child_record(struct world *w, const struct json *object);

/* Calls child_record for the root's orphan. Any other object is ignored. */
void orphan_record(struct world *w, const struct json *object);

/* Lists a manifest's annotations with a foreign prefix in a further annotation. A restore loses the
 * field managers, so an adoption could not otherwise tell them from those of other tools. */
void orphan_list_annotations(struct arena *a, struct json *body);

/* Returns the object that replaces an orphan: `wanted`, with the few fields of the orphan that
 * belong to the cluster, such as a Service's addresses. */
struct json *orphan_replacement(
	struct arena *a, const struct json *orphan, const struct json *wanted);

#endif
