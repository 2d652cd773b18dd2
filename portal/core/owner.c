#include "portal/core/owner.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "portal/core/txn.h"

#define GROUP_PREFIX "group:"

const char *owner_of_group(struct arena *a, const char *group)
{
	return arena_printf(a, GROUP_PREFIX "%s", group);
}

const char *owner_group(const char *owner)
{
	return owner && str_starts(owner, GROUP_PREFIX) ? owner + strlen(GROUP_PREFIX) : NULL;
}

static bool texts_contain(const struct vec *texts, const char *text)
{
	vec_foreach (const char *, other, texts)
		if (str_eq(other, text))
			return true;
	return false;
}

bool owner_includes(const char *owner, const struct caller *c)
{
	const char *group = owner_group(owner);

	if (group)
		return c->user && c->role != ROLE_CUSTOMER && texts_contain(&c->groups, group);
	return c->user && str_eq(owner, c->user);
}

struct vec owners_of_caller(struct arena *a, const struct caller *c)
{
	struct vec owners = { .n = 0 };

	if (owner_includes(c->user, c))
		vec_add(a, &owners, arena_dup(a, c->user));
	vec_foreach (const char *, group, &c->groups) {
		const char *owner = owner_of_group(a, group);

		if (owner_includes(owner, c) && !texts_contain(&owners, owner))
			vec_add(a, &owners, arena_dup(a, owner));
	}
	return owners;
}
