#include "portal/people/person.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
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
		provider_group_has_namespace(p, group))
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

const char *person_refusal(struct txn *t, const struct provider *p, const struct json *person)
{
	const struct json *matched = claims_match(t, p, json_get(person, "claims"));
	const struct vec groups = json_texts(t->arena, json_get(person, "groups"));

	vec_foreach (const struct required_claim *, c, &p->required_claims)
		if (!json_get(matched, c->name))
			return arena_printf(t->arena,
				"Your account may not use this portal: its claim \"%s\" does not match "
				"requiredClaims in ConfigMap " PROVIDER_SETTINGS ".",
				c->name);
	if (provider_role(p, &groups) == ROLE_NONE &&
		provider_namespaces(t->arena, p, &groups).n == 0)
		return "Your account may not use this portal: it is in no group of customers, subscribers, "
		       "namespacePublishers, publishers or admins in ConfigMap " PROVIDER_SETTINGS
		       ".";
	return NULL;
}

bool person_read(struct txn *t, const struct json *person, struct caller *ret)
{
	const char *user = json_get_str(person, "user");
	const char *subject = json_get_str(person, "subject");
	struct binding binding;
	struct provider p;

	if (!provider_get(t, &p) || !p.issuer ||
		!str_eq(p.issuer, json_get_str(person, "issuer")) || person_refusal(t, &p, person))
		return false;
	/* The user name must still be bound to this OpenID account. */
	if (subject &&
		(!binding_get(t, user, &binding) || !binding_is_for(&binding, p.issuer, subject)))
		return false;
	*ret = (struct caller){ .user = user,
		.groups = json_texts(t->arena, json_get(person, "groups")) };
	ret->role = provider_role(&p, &ret->groups);
	ret->namespaces = provider_namespaces(t->arena, &p, &ret->groups);
	return true;
}
