/* Decides which APIs a caller may see. people.h describes the rules. */
#include "lib/base/str.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/plans.h"
#include "portal/people/people.h"

static bool is_in_group(const struct caller *c, const struct vec *roles)
{
	vec_foreach (const char *, role, roles)
		vec_foreach (const char *, group, &c->groups)
			if (str_eq(role, group))
				return true;
	return false;
}

static bool is_visible(const struct caller *c, const struct entry *e)
{
	const bool has_role = c->user && c->role != ROLE_NONE;

	if (c->role == ROLE_CUSTOMER && !plans_admit_customers(e))
		return false;
	switch (e->visibility) {
	case VISIBLE_TO_ALL:
		return true;
	case VISIBLE_SIGNED_IN:
		return has_role;
	case VISIBLE_TO_ROLES:
		return has_role && is_in_group(c, &e->roles);
	}
	return false;
}

bool people_may_see(const struct caller *c, const struct entry *e)
{
	if (c->user && caller_publishes(c, e->gateway))
		return true;
	return (e->state == STATE_PUBLISHED || e->state == STATE_PROTOTYPED) && is_visible(c, e);
}

bool people_may_open(const struct caller *c, const struct entry *e)
{
	return people_may_see(c, e) ||
	       (entry_is_deprecated(e) && !e->is_page_hidden && is_visible(c, e));
}
