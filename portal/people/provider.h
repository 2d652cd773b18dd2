/* The company's OpenID provider, as ConfigMap PROVIDER_SETTINGS of the portal's namespace names it.
 * docs/how-to/portal/set-up-sign-in.md lists the entries.
 */
#ifndef PORTAL_PEOPLE_PROVIDER_H
#define PORTAL_PEOPLE_PROVIDER_H

#include <stdbool.h>

#include "lib/base/attr.h"
#include "portal/core/txn.h"

#define PROVIDER_SETTINGS "portal-people"

#define PROVIDER_NO_LOGOUT "none"

/* A line "name=value". Of lines with the same name, one must match. */
struct required_claim {
	const char *name;
	const char *value; /* NULL: the line is invalid, and matches nothing */
};

struct provider {
	const char *issuer; /* NULL: there is no provider */
	const char *client_id;
	const char *user_claim;	  /* never NULL, as groups_claim */
	const char *groups_claim; /* a name or a path, see openid_claim */
	const char *admins;	  /* groups, one a line, as publishers; NULL: none */
	const char *publishers;
	const char *subscribers;
	const char *customers;
	const char *default_role;   /* of people in none of these groups; never NULL */
	struct vec required_claims; /* struct required_claim * */
	const char *trust_email;    /* "true": an address without email_verified gets mail */
	const char *logout_url;	    /* NULL: the provider's own; or PROVIDER_NO_LOGOUT */
	const char *hosts;	    /* besides that of PORTAL_URL, one a line; NULL: none */
	const char *ca;		    /* PEM; NULL: none */
	const struct json *entries; /* the ConfigMap's data */
};

/* False: it has to be read first; return at once. */
bool provider_get(struct txn *t, struct provider *ret) MUST_CHECK;

/* Of the portal at the provider; NULL: a public client. False: return at once. */
bool provider_secret(struct txn *t, const char **ret) MUST_CHECK;

/* What is wrong with the entries, to follow the ConfigMap's name in a sentence; NULL: nothing. */
const char *provider_error(struct arena *a, const struct provider *p);

/* The highest role that a group gives, else the default. ROLE_NONE: no sign-in is allowed. */
enum role provider_role(const struct provider *p, const struct vec *groups);

bool provider_group_publishes(const struct provider *p, const char *group);

/* Whether people may create their own accounts: only if those become customers. */
bool provider_offers_registration(const struct provider *p);

/* Whether a text is one of the lines of a list; NULL: an empty list. */
bool list_has(const char *list, const char *text);

/* Where the portal is for this request: "https://wso2apim:32001", from the Host header. NULL: that
 * host is not allowed. */
const char *provider_own_url(const struct txn *t, const struct provider *p);

#endif
