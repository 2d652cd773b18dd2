/* Defines the inputs that many objects share. msg.system_mark is the resourceVersion of the last
 * change to any of them. From it, a service knows that its cached copy of such an input is current,
 * or that the input still does not exist. The watcher and the services must use the same
 * definition. */
#ifndef LIB_PLAN_MARK_H
#define LIB_PLAN_MARK_H

#include <stdbool.h>

#include "lib/api/object.h"

/* Returns whether the object is a shared input: an APIPolicy, a ConfigMap or Secret in system_ns,
 * or one of the objects with a fixed name in any namespace. */
bool mark_covers(const char *system_ns, struct ref ref);

#endif
