/* The inputs that many objects share. msg.system_mark is the resourceVersion of the last change of
 * any of them, so a service knows that its cached copies are current, or that they are still
 * missing. The watcher and the services have to agree on them.
 */
#ifndef LIB_PLAN_MARK_H
#define LIB_PLAN_MARK_H

#include <stdbool.h>

#include "lib/api/object.h"

/* APIPolicies, the ConfigMaps and Secrets of system_ns, and the objects with fixed names in any
 * namespace. */
bool mark_covers(const char *system_ns, struct ref ref);

#endif
