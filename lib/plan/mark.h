/* Defines the shared inputs: objects that many reconciles read, and that services therefore cache.
 *
 * Each message from the watcher carries a mark, msg.system_mark: the resourceVersion of the last
 * change to any shared input. The mark tells a service whether its cache is still current. The
 * watcher and the services must agree on which objects it covers.
 */
#ifndef LIB_PLAN_MARK_H
#define LIB_PLAN_MARK_H

#include "lib/api/object.h"

/* Returns whether the object is a shared input: an APIPolicy, a ConfigMap or Secret in system_ns,
 * or one of the objects with a fixed name in any namespace. */
bool mark_covers(const char *system_ns, struct ref ref);

#endif
