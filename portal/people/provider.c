#include "portal/people/provider.h"

#include <ctype.h>
#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/http/url.h"
#include "lib/json/json.h"
#include "portal/core/portal.h"
#include "portal/people/settings.h"

/* Parses lines of the form "name=value". A malformed line is kept as a name without a value, so
 * that provider_error can report it. */
static struct vec required_claims_read(struct arena *a, const char *text)
{
	char *rest = arena_dup(a, text);
	struct vec claims = { .n = 0 };
	char *line;

	while ((line = strsep(&rest, "\n"))) {
		/* settings_first_line trims its text, and returns NULL if nothing is left. After
		 * strsep, `line` is the text behind the "=", or NULL. */
		const char *whole = settings_first_line(a, line);
		const char *name = settings_first_line(a, strsep(&line, "="));
		const char *value = name ? settings_first_line(a, line) : NULL;
		struct required_claim *c;

		if (!whole)
			continue;
		c = arena_alloc(a, sizeof(*c));
		*c = (struct required_claim){ value ? name : whole, value };
		vec_add(a, &claims, c);
	}
	return claims;
}

/* Splits at the last "=", because an LDAP group such as "cn=shop,ou=teams" contains that sign. */
static struct namespace_grant namespace_grant_parse(struct arena *a, const char *line)
{
	const char *sign = strrchr(line, '=');
	const char *ns = sign ? settings_first_line(a, sign + 1) : NULL;

	if (!ns || sign == line || !name_is_label(ns))
		return (struct namespace_grant){ line, NULL };
	return (struct namespace_grant){
		settings_first_line(a, arena_dupn(a, line, (size_t)(sign - line))), ns
	};
}

static struct vec namespace_grants_read(struct arena *a, const char *text)
{
	char *rest = arena_dup(a, text);
	struct vec grants = { .n = 0 };

	while (rest) {
		const char *line = settings_first_line(a, strsep(&rest, "\n"));
		struct namespace_grant *grant;

		if (!line)
			continue;
		grant = arena_alloc(a, sizeof(*grant));
		*grant = namespace_grant_parse(a, line);
		vec_add(a, &grants, grant);
	}
	return grants;
}

bool provider_get(struct txn *t, struct provider *ret)
{
	struct arena *a = t->arena;
	const struct json *s;
	const char *user_claim;
	const char *groups_claim;
	const char *default_role;

	if (!settings_get(t, KIND_CONFIG_MAP, PROVIDER_SETTINGS, &s))
		return false;
	user_claim = settings_line(a, s, "userClaim");
	groups_claim = settings_line(a, s, "groupsClaim");
	default_role = settings_line(a, s, "defaultRole");
	*ret = (struct provider){ .issuer = settings_line(a, s, "issuer"),
		.client_id = settings_line(a, s, "clientId"),
		.user_claim = user_claim ? user_claim : "preferred_username",
		.groups_claim = groups_claim ? groups_claim : "groups",
		.admins = data_entry(a, s, "admins", NULL),
		.publishers = data_entry(a, s, "publishers", NULL),
		.subscribers = data_entry(a, s, "subscribers", NULL),
		.customers = data_entry(a, s, "customers", NULL),
		.default_role = default_role ? default_role : "none",
		.unlisted_scope_groups = data_entry(a, s, "unlistedScopeGroups", NULL),
		.required_claims =
			required_claims_read(a, data_entry(a, s, "requiredClaims", NULL)),
		.namespace_grants =
			namespace_grants_read(a, data_entry(a, s, "namespacePublishers", NULL)),
		.logout_url = settings_line(a, s, "logoutUrl"),
		.trust_email = settings_line(a, s, "trustEmail"),
		.hosts = data_entry(a, s, "hosts", NULL),
		.ca = data_entry(a, s, "ca.crt", NULL),
		.entries = json_get(s, "data") };
	return true;
}

static enum role role_by_default(const struct provider *p)
{
	if (str_eq(p->default_role, "customer"))
		return ROLE_CUSTOMER;
	return str_eq(p->default_role, "subscriber") ? ROLE_SUBSCRIBER : ROLE_NONE;
}

bool provider_offers_registration(const struct provider *p)
{
	return p->issuer && role_by_default(p) == ROLE_CUSTOMER;
}

/* Returns the name in lower case, without separators and a final "s". */
static const char *entry_stem(struct arena *a, const char *name)
{
	char *stem = arena_dup(a, name);
	size_t n = 0;

	for (const char *c = name; *c; c++)
		if (isalnum((unsigned char)*c))
			stem[n++] = (char)tolower((unsigned char)*c);
	if (n > 0 && stem[n - 1] == 's')
		n--;
	stem[n] = '\0';
	return stem;
}

/* Reports an entry that looks like a misspelled setting, because the default of that setting may
 * admit more people. Other unknown entries are allowed, as in earlier releases. */
static const char *misspelling_error(struct arena *a, const struct json *entries)
{
	static const char *const names[] = { "clientId", "userClaim", "groupsClaim", "admins",
		"publishers", "subscribers", "customers", "defaultRole", "requiredClaims",
		"logoutUrl", "hosts", "ca.crt", "trustEmail", "namespacePublishers",
		"unlistedScopeGroups" };

	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		if (json_get(entries, names[i]))
			continue;
		json_foreach (entry, entries)
			if (str_eq(entry_stem(a, json_key(entry)), entry_stem(a, names[i])))
				return arena_printf(a, "has the unknown entry %s: rename it to %s",
					json_key(entry), names[i]);
	}
	return NULL;
}

const char *provider_error(struct arena *a, const struct provider *p)
{
	const char *misspelling = misspelling_error(a, p->entries);
	const char *url = p->logout_url;

	if (misspelling)
		return misspelling;
	if (!p->client_id)
		return "has no clientId";
	if (role_by_default(p) == ROLE_NONE && !str_eq(p->default_role, "none"))
		return arena_printf(a,
			"is invalid: defaultRole is \"%s\", expected customer, subscriber or none",
			p->default_role);
	if (p->trust_email && !str_eq(p->trust_email, "true") && !str_eq(p->trust_email, "false"))
		return arena_printf(a, "is invalid: trustEmail is \"%s\", expected true or false",
			p->trust_email);
	if (url && !str_eq(url, PROVIDER_NO_LOGOUT) && !str_starts(url, "https://") &&
		!str_starts(url, "http://"))
		return arena_printf(a,
			"is invalid: logoutUrl is \"%s\", expected a URL or " PROVIDER_NO_LOGOUT,
			url);
	vec_foreach (const struct required_claim *, c, &p->required_claims)
		if (!c->value)
			return arena_printf(a,
				"is invalid: requiredClaims has the line \"%s\", expected name=value",
				c->name);
	vec_foreach (const struct namespace_grant *, grant, &p->namespace_grants)
		if (!grant->ns)
			return arena_printf(a,
				"is invalid: namespacePublishers has the line \"%s\", expected group=namespace with the name of one namespace",
				grant->group);
	return NULL;
}

bool provider_secret(struct txn *t, const char **ret)
{
	const struct json *secret;

	if (!settings_get(t, KIND_SECRET, PROVIDER_SETTINGS, &secret))
		return false;
	*ret = settings_line(t->arena, secret, "clientSecret");
	return true;
}

/* ---- lists ---- */

bool list_has(const char *list, const char *text)
{
	const size_t n = strlen(text);

	while (list && *list) {
		const char *line = list + strspn(list, " \t\r");
		size_t length = strcspn(line, "\n");

		/* Advance to the next line, and then trim the end of this one. */
		list = line + length + (line[length] == '\n');
		while (length > 0 && strchr(" \t\r", line[length - 1]))
			length--;
		if (n > 0 && length == n && memcmp(line, text, n) == 0)
			return true;
	}
	return false;
}

bool provider_group_publishes(const struct provider *p, const char *group)
{
	return list_has(p->publishers, group) || list_has(p->admins, group);
}

bool provider_group_has_namespace(const struct provider *p, const char *group)
{
	vec_foreach (const struct namespace_grant *, grant, &p->namespace_grants)
		if (grant->ns && str_eq(grant->group, group))
			return true;
	return false;
}

bool provider_namespace_has_team(const struct provider *p, const char *ns)
{
	vec_foreach (const struct namespace_grant *, grant, &p->namespace_grants)
		if (str_eq(grant->ns, ns))
			return true;
	return false;
}

struct vec provider_namespaces(struct arena *a, const struct provider *p, const struct vec *groups)
{
	struct vec namespaces = { .n = 0 };

	vec_foreach (const struct namespace_grant *, grant, &p->namespace_grants)
		if (grant->ns && vec_has_str(groups, grant->group) &&
			!vec_has_str(&namespaces, grant->ns))
			vec_add(a, &namespaces, arena_dup(a, grant->ns));
	return namespaces;
}

enum role provider_role(const struct provider *p, const struct vec *groups)
{
	const char *const lists[] = { [ROLE_CUSTOMER] = p->customers,
		[ROLE_SUBSCRIBER] = p->subscribers,
		[ROLE_PUBLISHER] = p->publishers,
		[ROLE_ADMIN] = p->admins };

	/* Return the highest role that any of the groups grants. */
	for (enum role role = ROLE_ADMIN; role > ROLE_NONE; role--)
		vec_foreach (const char *, group, groups)
			if (list_has(lists[role], group))
				return role;
	return role_by_default(p);
}

/* ---- hosts ---- */

const char *provider_own_url(const struct txn *t, const struct provider *p)
{
	const char *host = web_header(t->request, "host");
	struct url known;

	if (!host || !url_parse(t->arena, t->portal->url, &known))
		return NULL;
	/* Accept only the host of the portal's URL, and those in the setting `hosts`. */
	if (!str_eq(host, known.authority) && !list_has(p->hosts, host))
		return NULL;
	return arena_printf(t->arena, "%s://%s", known.scheme, host);
}
