#include "lib/api/access/binding.h"

#include "lib/base/arena.h"

char *binding_role(struct arena *a, const char *account)
{
	return arena_printf(a, BINDING_PREFIX "%s-namespace", account);
}

char *binding_command(struct arena *a, const char *system_ns, const char *account, const char *ns)
{
	return arena_printf(a,
		"kubectl create rolebinding " BINDING_PREFIX
		"%s -n %s --clusterrole=%s --serviceaccount=%s:%s",
		account, ns, binding_role(a, account), system_ns, account);
}
