#include "portal/people/person.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/people/binding.h"
#include "portal/people/openid.h"
#include "portal/people/provider.h"

static bool flag_set(void *arg, const char *text UNUSED, size_t n UNUSED)
{
	*(bool *)arg = true;
	return false;
}

static bool group_has_application(const struct txn *t, const char *group)
{
	bool is_found = false;

	indexer_each(t->portal->applications, owner_of_group(t->arena, group), flag_set, &is_found);
	return is_found;
}

static bool api_names_group(const struct entry *e, const char *group)
{
	json_foreach (scope, e->scopes)
		if (json_has_str(json_get(scope, "roles"), group))
			return true;
	return vec_has_str(&e->roles, group);
}

/* Returns whether the group matters to the portal: it grants a role or a scope, may see an API, or
 * owns an application. */
static bool group_is_known(const struct txn *t, const struct provider *p, const char *group)
{
	if (list_has(p->admins, group) || list_has(p->publishers, group) ||
		list_has(p->subscribers, group) || list_has(p->customers, group) ||
		list_has(p->unlisted_scope_groups, group) || provider_group_has_namespace(p, group))
		return true;
	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (api_names_group(e, group))
			return true;
	return group_has_application(t, group);
}

static struct vec groups_of(struct txn *t, const struct provider *p, const struct json *claims)
{
	const struct json *v = openid_claim(t, claims, p->groups_claim);
	struct vec one = { .n = 0 };

	if (!json_is_str(v))
		return json_texts(t->arena, v);
	vec_add(t->arena, &one, arena_dup(t->arena, json_str(v)));
	return one;
}

/* Keeps as many groups as fit into a cookie. The first pass takes the known groups, and the second
 * the rest. */
static struct json *groups_select(struct txn *t, const struct provider *p, const struct vec *groups)
{
	struct json *kept = json_array(t->arena);
	size_t bytes = 0;

	for (int known = 1; known >= 0; known--)
		vec_foreach (const char *, group, groups) {
			/* In JSON, each group also needs two quotes and a comma. */
			const size_t n = strlen(group) + strlen("'',");

			/* Skip a group that belongs to the other pass, or that does not fit. */
			if (group_is_known(t, p, group) != (known == 1) ||
				bytes + n > PERSON_MAX_GROUPS)
				continue;
			json_add_str(t->arena, kept, group);
			bytes += n;
		}
	return kept;
}

/* Returns {name: value} for each of the required claims that `claims` satisfies. */
static struct json *claims_match(struct txn *t, const struct provider *p, const struct json *claims)
{
	struct json *matched = json_object(t->arena);

	vec_foreach (const struct required_claim *, c, &p->required_claims)
		if (c->value && openid_claim_has(t, claims, c->name, c->value))
			json_set_str(t->arena, matched, c->name, c->value);
	return matched;
}

struct json *person_json(
	struct txn *t, const struct provider *p, const char *user, const struct json *claims)
{
	const struct vec groups = groups_of(t, p, claims);

	return json_format(t->arena, "{'user':%s,'issuer':%s,'subject':%s,'groups':%j,'claims':%j}",
		user, p->issuer, json_get_str(claims, "sub"), groups_select(t, p, &groups),
		claims_match(t, p, claims));
}

/* Returns the name of a required claim that the person's sign-in did not satisfy, or NULL. */
static const char *unmet_claim(struct txn *t, const struct provider *p, const struct json *person)
{
	const struct json *matched = claims_match(t, p, json_get(person, "claims"));

	vec_foreach (const struct required_claim *, c, &p->required_claims)
		if (!json_get(matched, c->name))
			return c->name;
	return NULL;
}

/* Sets the roles that the caller's groups grant, and returns whether there is any. */
static bool roles_assign(struct txn *t, const struct provider *p, struct caller *c)
{
	c->role = provider_role(p, &c->groups);
	c->namespaces = provider_namespaces(t->arena, p, &c->groups);
	return c->role != ROLE_NONE || c->namespaces.n > 0;
}

const char *person_refusal(struct txn *t, const struct provider *p, const struct json *person)
{
	struct caller c = { .groups = json_texts(t->arena, json_get(person, "groups")) };
	const char *claim = unmet_claim(t, p, person);

	if (claim)
		return arena_printf(t->arena,
			"Your account may not use this portal: its claim \"%s\" does not match "
			"requiredClaims in ConfigMap " PROVIDER_SETTINGS ".",
			claim);
	if (!roles_assign(t, p, &c))
		return "Your account may not use this portal: it is in no group of customers, subscribers, "
		       "namespacePublishers, publishers or admins in ConfigMap " PROVIDER_SETTINGS
		       ".";
	return NULL;
}

static bool account_is_valid(struct txn *t, const struct provider *p, const struct binding *b,
	const struct json *account)
{
	const char *subject = json_get_str(account, "subject");

	/* The REST tokens of earlier releases have only the user name. */
	if (!account)
		return !b->user || str_eq(b->issuer, p->issuer);
	return str_eq(json_get_str(account, "issuer"), p->issuer) && !unmet_claim(t, p, account) &&
	       (!subject || binding_is_for(b, p->issuer, subject));
}

/* Takes everything from a suspended caller that reaches beyond their own applications. The router
 * also refuses their changes. */
static void suspension_apply(struct txn *t, struct caller *c)
{
	const struct json *suspension = suspension_of(t, c->user);
	const char *reason = json_get_str(suspension, "reason");

	if (!suspension)
		return;
	c->suspension = reason ? reason : "";
	c->groups = c->namespaces = (struct vec){ .n = 0 };
	if (c->role > ROLE_CUSTOMER)
		c->role = ROLE_CUSTOMER;
}

bool person_resolve(struct txn *t, struct caller *c)
{
	const enum role issued_role = c->role;
	struct binding binding;
	struct provider p;

	if (!provider_get(t, &p) || !p.issuer || !binding_get(t, c->user, &binding) ||
		!account_is_valid(t, &p, &binding, c->account))
		return false;
	/* A valid account lacks a binding only if it last signed in before bindings existed. */
	if ((binding.user || !c->account) && !json_get(c->account, PERSON_WITHOUT_GROUPS))
		c->groups = binding_groups(t->arena, &binding, c->groups);
	if (!roles_assign(t, &p, c))
		return false;
	/* Without an account, the name may have changed hands, so the token gains no role. */
	if (!c->account && c->role > issued_role)
		c->role = issued_role;
	suspension_apply(t, c);
	return true;
}

void person_recall_roles(struct txn *t, struct caller *c)
{
	const struct binding binding = binding_watched(t, t->arena, c->user);
	struct provider p;

	if (binding_is_local(&binding))
		c->role = ROLE_ADMIN;
	else if (binding.groups && provider_get(t, &p) && p.issuer)
		(void)roles_assign(t, &p, c);
}

bool person_read(struct txn *t, const struct json *person, struct caller *ret)
{
	struct json *account = json_dup(t->arena, person);

	*ret = (struct caller){ .user = json_get_str(person, "user"),
		.groups = json_texts(t->arena, json_get(person, "groups")),
		.account = account };
	if (!ret->user)
		return false;
	json_remove(account, "groups");
	return person_resolve(t, ret);
}
