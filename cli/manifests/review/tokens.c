#include "cli/manifests/review/tokens.h"

#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns an entry of the portal's ConfigMap, or NULL if no portal is installed. */
static const char *portal_value(const struct cluster *c, const char *key)
{
	const struct json *portal =
		cluster_get(c, (struct ref){ KIND_CONFIG_MAP, c->system_ns, PORTAL_CONFIG_MAP });

	return json_get_str(json_get(portal, "data"), key);
}

/* An entry with a certificate has another key than the portal, which publishes its own by URL. */
static bool entry_trusts_portal(const struct review *r, const struct security_entry *e)
{
	const char *issuer = portal_value(r->cluster, "issuer");

	return issuer && str_eq(e->issuer, issuer) && !e->certificate && !e->shared_key;
}

/* security-svc replaces such an entry with its own, which has always checked subscriptions. */
static bool entry_is_replaced(const struct review *r, const struct security_entry *e)
{
	const struct cluster *c = r->cluster;

	return ref_eq(r->object, (struct ref){ KIND_SECURITY, c->system_ns, DEFAULT_SECURITY }) &&
	       e->jwks_url && str_eq(e->jwks_url, portal_value(c, "jwksURL"));
}

static void issuer_review(struct review *r, const struct security_entry *e)
{
	const char *owner_error = security_entry_owner_error(r->arena, e);

	if (owner_error)
		review_change(r, "%s: after the upgrade, its tokens will get 401: %s", e->path,
			owner_error);
	if (entry_trusts_portal(r, e)) {
		if (!e->validate_subscription && !entry_is_replaced(r, e))
			review_change(r,
				"%s: the portal's tokens will get 403 without a subscription to the API; let the callers subscribe, and then set validateSubscription: true",
				e->path);
	} else if (json_len(e->claims) > 0 && security_entry_has_default_audience(e)) {
		review_change(r,
			"%s: has no audience, and its claims name no client, so tokens that name an audience will get 401; set audience to the aud of your tokens, or to \"*\" to keep accepting all",
			e->path);
	}
}

static void key_manager_review(struct review *r, const struct security_entry *e)
{
	const char *portal = portal_value(r->cluster, "issuer");
	const char *url = e->introspection_url ? e->introspection_url : e->endpoint;

	if (str_empty(e->audience) && !security_entry_uses_soap(e) &&
		!(portal && portal_has_url(portal, url)))
		review_change(r,
			"%s: has no audience, so tokens whose aud names another service will get 401; set audience to the aud of your tokens, or to \"*\" to keep accepting all",
			e->path);
}

void tokens_review_security(struct review *r, const struct security *s)
{
	/* Only the last entry's audience counts for a key manager. */
	if (s->type == SECURITY_OAUTH && s->entries.n > 0)
		key_manager_review(r, s->entries.at[s->entries.n - 1]);
	vec_foreach (const struct security_entry *, e, &s->entries)
		if (s->type == SECURITY_JWT)
			issuer_review(r, e);
}
