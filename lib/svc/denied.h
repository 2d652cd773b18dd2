/* A service has rights in a namespace only by a RoleBinding there (docs/rights.md). The watcher
 * creates it before it publishes a msg. If it may not, msg.moved names the RoleBinding.
 */
#ifndef LIB_SVC_DENIED_H
#define LIB_SVC_DENIED_H

#include <stdbool.h>

struct err;
struct runtime;
struct world;

/* The API server's authorizer refused the call, not an admission rule or the authentication. */
bool denied_by_role(const struct err *err);

/* The same, so early that the API server may not know a new RoleBinding yet. */
bool denied_is_recent(const struct err *err, unsigned int attempt);

/* The same, for a root that is deleted. RoleBindings are deleted with their namespace, or some time
 * after its last object, so another attempt does not help. */
bool denied_after_deletion(const struct world *w, const struct err *err);

/* The commands that create the RoleBindings which the message names; NULL if it names none. */
const char *denied_commands(const struct world *w);

/* Writes a failed read to the status, if rights are its cause. True: the status has the time of
 * the next attempt. */
bool denied_show(struct runtime *rt, const struct world *w, const struct err *denial);

#endif
