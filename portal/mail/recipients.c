#include "portal/mail/recipients.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/people/binding.h"

/* Returns whether the user has a verified address and access to the owner's applications. A user
 * whose groups no sign-in has recorded is still taken for a member. */
static bool user_is_reachable(struct txn *t, const char *user, const char *owner)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *team = owner_group(owner);

	if (!team)
		return str_eq(user, owner);
	if (!user || suspension_of(t, user))
		return false;
	const struct binding b = binding_watched(t, scratch, user);
	const struct vec groups = binding_groups(scratch, &b, (struct vec){ 0 });

	return !str_empty(b.email) && (!b.groups || vec_has_str(&groups, team));
}

struct vec recipients_of(struct txn *t, const struct application *app, const struct subscription *s)
{
	const char *first = owner_group(app->owner) ? s->user : app->owner;
	struct vec users = { 0 };

	if (user_is_reachable(t, first, app->owner)) {
		vec_add(t->arena, &users, arena_dup(t->arena, first));
		return users;
	}
	vec_foreach (const struct subscription *, other, &app->subscriptions)
		if (other->user && !vec_has_str(&users, other->user) &&
			user_is_reachable(t, other->user, app->owner))
			vec_add(t->arena, &users, arena_dup(t->arena, other->user));
	return users;
}

struct address_search {
	struct txn *t;
	const char *owner;
	bool is_of_outsider;
};

/* Several accounts can have one address, so the search ends only at an account with access. */
static bool account_check(void *arg, const char *text, size_t n)
{
	struct address_search *search = arg;
	struct err impossible; /* the cache contains only valid JSON */
	const struct json *object = json_parse(search->t->arena, text, n, &impossible);
	const char *user = json_get_str(json_get(object, "data"), "user");

	search->is_of_outsider = !user_is_reachable(search->t, user, search->owner);
	return search->is_of_outsider;
}

bool address_is_of_outsider(struct txn *t, const char *address, const char *owner)
{
	struct address_search search = { .t = t, .owner = owner };

	if (address)
		indexer_each_tagged(t->portal->settings, str_lower(t->arena, address), NULL,
			account_check, &search);
	return search.is_of_outsider;
}

const char *contact_for_publishers(struct txn *t, const struct application *app)
{
	if (owner_group(app->owner) && address_is_of_outsider(t, app->contact, app->owner))
		return NULL;
	return app->contact;
}
