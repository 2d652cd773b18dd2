#include "portal/core/caller.h"

#include <string.h>

#include "lib/base/str.h"
#include "portal/core/fault.h"
#include "portal/core/route.h"

enum role caller_role_at(const struct caller *c, const char *gateway)
{
	if (!gateway || c->role >= ROLE_PUBLISHER)
		return c->role;
	vec_foreach (const char *, ns, &c->namespaces)
		if (str_starts(gateway, ns) && gateway[strlen(ns)] == '/')
			return ROLE_PUBLISHER;
	return c->role;
}

bool caller_publishes(const struct caller *c, const char *gateway)
{
	return caller_role_at(c, gateway) >= ROLE_PUBLISHER;
}

bool caller_publishes_all(const struct caller *c)
{
	return caller_publishes(c, NULL);
}

bool caller_require_role(struct txn *t, enum role needed, const char *gateway)
{
	if (caller_role_at(&t->caller, gateway) >= needed)
		return true;
	fault_reply(t, 403,
		"user \"%s\" is not a %s of this API, which is outside the user's namespaces: ask an administrator",
		t->caller.user, role_name(needed));
	return false;
}
