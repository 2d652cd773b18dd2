#include "portal/core/owner.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"

#define GROUP_PREFIX "group:"
/* The ConfigMap with a line "<application> <owner>" for each recent deletion, latest first. */
#define DELETED "portal-deleted"

enum {
	MAX_DELETED_BYTES = 32 * 1024,
};

const char *owner_of_group(struct arena *a, const char *group)
{
	return arena_printf(a, GROUP_PREFIX "%s", group);
}

const char *owner_group(const char *owner)
{
	return owner && str_starts(owner, GROUP_PREFIX) ? owner + strlen(GROUP_PREFIX) : NULL;
}

const char *owner_text(struct arena *a, const char *owner)
{
	return owner_group(owner) ? arena_printf(a, "team %s", owner_group(owner)) : owner;
}

bool owner_includes(const char *owner, const struct caller *c)
{
	const char *group = owner_group(owner);

	if (group)
		return c->user && c->role > ROLE_CUSTOMER && vec_has_str(&c->groups, group);
	return c->user && str_eq(owner, c->user);
}

struct vec owners_of_caller(struct arena *a, const struct caller *c)
{
	struct vec owners = { .n = 0 };

	if (owner_includes(c->user, c))
		vec_add(a, &owners, arena_dup(a, c->user));
	vec_foreach (const char *, group, &c->groups) {
		const char *owner = owner_of_group(a, group);

		if (owner_includes(owner, c) && !vec_has_str(&owners, owner))
			vec_add(a, &owners, arena_dup(a, owner));
	}
	return owners;
}

/* Prepends a line to the ConfigMap DELETED. The older lines are truncated to MAX_DELETED_BYTES, and
 * a partial last line is dropped. */
bool owner_remember(struct txn *t, const char *application, const char *owner)
{
	const struct json *live;
	const char *before;
	char *text;

	if (!txn_get(t, (struct ref){ KIND_CONFIG_MAP, t->portal->ns, DELETED }, &live))
		return false;
	before = json_get_str(json_get(live, "data"), "owners");
	text = arena_printf(t->arena, "\n%s %s%.*s", application, owner, MAX_DELETED_BYTES,
		str_empty(before) ? "\n" : before);
	strrchr(text, '\n')[1] = '\0';
	txn_put_config_map(t, live, DELETED, json_format(t->arena, "{'owners':%s}", text));
	return true;
}

/* Returns the owner that owner_remember recorded for a deleted application, or NULL. */
const char *owner_remembered(struct arena *a, const struct portal *p, const char *application)
{
	const char *text = json_get_str(
		json_get(indexer_get(p->settings, a, p->ns, DELETED), "data"), "owners");
	const char *start = arena_printf(a, "\n%s ", application);
	const char *line = text ? strstr(text, start) : NULL;

	return line ? arena_dupn(a, line + strlen(start), strcspn(line + strlen(start), "\n"))
		    : NULL;
}
