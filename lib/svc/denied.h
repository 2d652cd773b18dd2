/* Handles missing RBAC permissions. A service has permissions in a namespace only through a
 * RoleBinding there (docs/rights.md), which the watcher creates before it publishes a message. If
 * the watcher may not create the RoleBinding, it lists it in the message's field `moved`. */
#ifndef LIB_SVC_DENIED_H
#define LIB_SVC_DENIED_H

struct err;
struct runtime;
struct world;

/* Returns whether RBAC refused the call, as opposed to admission control or authentication. */
bool denied_by_role(const struct err *err);

/* Returns whether RBAC refused one of the first attempts, when the API server may not have seen a
 * new RoleBinding yet. */
bool denied_is_recent(const struct err *err, unsigned int attempt);

/* Returns whether RBAC refused a call for an object that is deleted. RoleBindings are deleted with
 * their namespace, or some time after its last object, so another attempt does not help. */
bool denied_after_deletion(const struct world *w, const struct err *err);

/* Returns the commands that create the RoleBindings in msg.moved, or NULL if it lists none. */
const char *denied_commands(const struct world *w);

/* Reports a failed read in the object's status, if missing permissions caused it. Returns true if
 * it wrote the status, which then also schedules the next attempt. */
bool denied_show(struct runtime *rt, const struct world *w, const struct err *denial);

#endif
