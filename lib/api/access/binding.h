/* The RoleBindings that give a service its rights in one namespace. docs/rights.md has the rights.
 * `account` is the name of a ServiceAccount in the operator's namespace.
 */
#ifndef LIB_API_ACCESS_BINDING_H
#define LIB_API_ACCESS_BINDING_H

struct arena;

#define BINDING_PREFIX "apim-" /* a RoleBinding is named this prefix plus the account */

/* Returns the name of the ClusterRole that the account is bound to. */
char *binding_role(struct arena *a, const char *account);

/* Returns the kubectl command with which an administrator creates the RoleBinding in ns. */
char *binding_command(struct arena *a, const char *system_ns, const char *account, const char *ns);

#endif
