/* ConfigMap `portal` in the operator's namespace: how gateways trust the API portal.
 *
 * The portal writes it. While it exists, each API is listed in the portal, and the operator's
 * default Security accepts the portal's tokens.
 */
#ifndef LIB_API_PORTAL_H
#define LIB_API_PORTAL_H

#include "lib/base/attr.h"

struct arena;
struct err;
struct json;

#define PORTAL_CONFIG_MAP "portal"

/* This entry names the namespace that has the ConfigMaps of portal_status_name. */
#define PORTAL_STATUS_NAMESPACE "statusNamespace"

/* The portal has a ConfigMap for each API that publishers have changed (ADR 182). Its entry
 * "overrides" is a JSON list with the overridden items of the API's status.portal.documents. */
#define PORTAL_STATUS_PREFIX "portal-status-"
char *portal_status_name(struct arena *a, const char *ns, const char *api);

/* This entry of that ConfigMap has the live list's lines for the API's blocked documents. Pods get
 * it as a file among their credentials, and use it until they have a list (ADR 161). */
#define PORTAL_BLOCKS_FILE "blocked-documents"

struct portal_trust {
	const char *issuer;
	const char *audience;
	const char *jwks_url; /* where the portal publishes its keys */
	const char *live_url; /* where it lists revoked and blocked callers; may be NULL */
	const char *jwks;     /* the current keys, with the signing key first; may be NULL */
	const char *ca;	      /* the CA of both URLs in PEM, or NULL to use the system's CAs */
};

/* Decodes the ConfigMap, copying its strings into the arena. Fails with ERR_INVALID and a message
 * that names the entry. */
bool portal_trust_read(struct arena *a, const struct json *config_map, struct portal_trust *ret,
	struct err *err) MUST_CHECK;

/* Returns whether a URL in a Security leads to the portal's token service, through the portal's
 * Service or through the address in its issuer. Both arguments may be NULL. */
bool portal_has_url(const char *issuer, const char *url);

/* The ConfigMap with the portal's OpenID provider and groups, in the portal's namespace. */
#define PORTAL_PEOPLE_CONFIG_MAP "portal-people"

/* Among the groups of a scope, this one means everybody with a subscription. */
#define PORTAL_ALL_SUBSCRIBERS "*"

/* Every subscriber gets this scope, unless an API lists groups for it. */
#define PORTAL_DEFAULT_SCOPE "default"

#endif
