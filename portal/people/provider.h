/* The settings of the OpenID provider, from the ConfigMap PROVIDER_SETTINGS in the portal's
 * namespace. docs/how-to/portal/set-up-sign-in.md lists the entries. */
#ifndef PORTAL_PEOPLE_PROVIDER_H
#define PORTAL_PEOPLE_PROVIDER_H

#include "lib/api/portal.h"
#include "lib/base/attr.h"
#include "portal/core/txn.h"

#define PROVIDER_SETTINGS PORTAL_PEOPLE_CONFIG_MAP

#define PROVIDER_NO_LOGOUT "none"

/* A line "name=value" of requiredClaims. If several lines have the same name, one must match. */
struct required_claim {
	const char *name;
	const char *value; /* NULL for an invalid line, which matches nothing */
};

/* A line "group=namespace" of namespacePublishers. */
struct namespace_grant {
	const char *group; /* the whole line, if it is invalid */
	const char *ns;	   /* NULL for an invalid line, which grants nothing */
};

struct provider {
	const char *issuer; /* NULL if no provider is configured */
	const char *client_id;
	const char *user_claim;	  /* never NULL */
	const char *groups_claim; /* a name or a path (see openid_claim); never NULL */
	/* Each of these four lists has one group on each line, and may be NULL. */
	const char *admins;
	const char *publishers;
	const char *subscribers;
	const char *customers;
	const char *default_role; /* for people in none of these groups; never NULL */
	/* The groups that get the scopes for which an API lists none, one on each line, or NULL. */
	const char *unlisted_scope_groups;
	struct vec required_claims;  /* struct required_claim * */
	struct vec namespace_grants; /* struct namespace_grant * */
	const char *trust_email;     /* if "true", an address without email_verified gets mail */
	const char *logout_url;	     /* a URL, PROVIDER_NO_LOGOUT, or NULL to use discovery */
	const char *hosts; /* hosts besides that of PORTAL_URL, one on each line, or NULL */
	const char *ca;	   /* a PEM certificate, or NULL */
	const struct json *entries; /* the ConfigMap's data */
};

/* Reads the settings. Returns false if an object has to be read first (see txn_get). */
bool provider_get(struct txn *t, struct provider *ret) MUST_CHECK;

/* Reads the portal's client secret, which is NULL for a public client. Returns false if an object
 * has to be read first (see txn_get). */
bool provider_secret(struct txn *t, const char **ret) MUST_CHECK;

/* Validates the settings. Returns NULL, or the rest of a sentence that begins with the ConfigMap's
 * name, such as "has no clientId". */
const char *provider_error(struct arena *a, const struct provider *p);

/* Returns the highest role of the groups, or else the default role. ROLE_NONE forbids the
 * sign-in, except to namespace publishers. */
enum role provider_role(const struct provider *p, const struct vec *groups);

/* Returns the namespaces (const char *) in which the members of these groups are publishers. */
struct vec provider_namespaces(struct arena *a, const struct provider *p, const struct vec *groups);

bool provider_group_has_namespace(const struct provider *p, const char *group);

/* Returns whether namespacePublishers gives the namespace to any group. */
bool provider_namespace_has_team(const struct provider *p, const char *ns);

/* Returns whether the group's members are global publishers or administrators. */
bool provider_group_publishes(const struct provider *p, const char *group);

/* Returns whether people may create their own accounts, which requires the default role
 * "customer". */
bool provider_offers_registration(const struct provider *p);

/* Returns whether the text is one of the lines of the list. A NULL list is empty. */
bool list_has(const char *list, const char *text);

/* Returns the portal's URL with the request's Host, such as "https://wso2apim:32001", or NULL if
 * that host is not allowed. */
const char *provider_own_url(const struct txn *t, const struct provider *p);

#endif
