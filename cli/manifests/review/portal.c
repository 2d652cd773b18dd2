#include "cli/manifests/review/portal.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the reference to the portal's settings. Its namespace is NULL if there is no portal. */
static struct ref settings_ref(const struct cluster *c)
{
	const struct json *announcement =
		cluster_get(c, (struct ref){ KIND_CONFIG_MAP, c->system_ns, PORTAL_CONFIG_MAP });

	return (struct ref){ KIND_CONFIG_MAP,
		json_get_str(json_get(announcement, "data"), PORTAL_STATUS_NAMESPACE),
		PORTAL_PEOPLE_CONFIG_MAP };
}

void portal_review_default_role(const struct review *r)
{
	struct review of_settings = *r;
	const struct json *data;

	of_settings.object = settings_ref(r->cluster);
	if (!of_settings.object.ns)
		return;
	data = json_get(cluster_get(r->cluster, of_settings.object), "data");
	if (!str_empty(json_get_str(data, "issuer")) &&
		str_empty(json_get_str(data, "defaultRole")) &&
		str_empty(json_get_str(data, "subscribers")))
		review_change(&of_settings,
			"defaultRole: people who are in no listed group can no longer sign in; list their groups in subscribers, or set defaultRole to subscriber or none");
}

/* Returns whether all operations of a PortalAPI are known to be open or to trust other issuers. */
static bool document_ignores_portal(const struct json *spec)
{
	json_foreach (operation, json_get(spec, "operations"))
		if (!json_get(operation, "open") &&
			(!json_get(operation, "issuers") ||
				json_has_str(json_get(operation, "security"), "oauth")))
			return false;
	return json_get(spec, "operations") != NULL;
}

static void unlisted_scopes_add(struct arena *a, const struct json *spec, struct json *names)
{
	if (document_ignores_portal(spec))
		return;
	json_foreach (scope, json_get(spec, "scopes")) {
		const char *name = json_get_str(scope, "name");

		if (name && !json_first(json_get(scope, "roles")) &&
			!str_eq(name, PORTAL_DEFAULT_SCOPE) && !json_has_str(names, name))
			json_add_str(a, names, name);
	}
}

/* Reads the stored PortalAPIs, because the portal uses them even while the API is invalid. */
void portal_review_scopes(struct review *r, const struct inputs *in)
{
	const struct cluster *c = r->cluster;
	const struct ref settings = settings_ref(c);
	struct json *names = json_array(c->arena);

	if (!settings.ns ||
		json_path(cluster_get(c, settings), "data", "unlistedScopeGroups", NULL))
		return;
	for (size_t i = 0;; i++) {
		const struct json *listed =
			cluster_get(c, (struct ref){ KIND_PORTAL_API, in->ns,
					       names_portal_api(c->arena, in->name, i) });

		if (!listed)
			break;
		unlisted_scopes_add(c->arena, json_get(listed, "spec"), names);
	}
	if (json_first(names))
		review_change(r,
			"spec.portal.scopeGroups: the portal grants the scopes %.400s only to the API's publishers, and revokes the tokens of others that have them; list their groups in this field, or set unlistedScopeGroups in ConfigMap %s/%s to groups, to \"*\" for every subscriber, or to \"\" for nobody else",
			json_text(c->arena, names), settings.ns, settings.name);
}
