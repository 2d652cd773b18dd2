#include "cli/manifests/references.h"

#include "api-svc/inputs/inputs.h"
#include "cli/manifests/declared.h"
#include "lib/api/apipolicy.h"
#include "lib/api/finding.h"
#include "lib/api/limit/policies.h"
#include "lib/api/limit/ratelimiting.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/yaml/yaml.h"

/* Reads what ratelimit-svc would publish, which includes built-in policies and aliases. */
static struct policies policies_of_namespace(
	struct arena *a, const struct cluster *c, const char *ns)
{
	const struct json *map =
		cluster_get(c, (struct ref){ KIND_CONFIG_MAP, ns, POLICIES_CONFIG_MAP });
	size_t n = 0;
	const char *text = map ? data_entry(a, map, POLICIES_KEY, &n) : NULL;
	struct err ignored;
	const struct json *document = text ? yaml_parse(a, text, n, NULL, &ignored) : NULL;
	struct policies all = { 0 };

	if (!document || !policies_read(a, document, &all, &ignored))
		policies_defaults(a, &all);
	return all;
}

static bool limit_exists(
	const struct cluster *c, const char *ns, enum policy_list list, const char *name)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *object = cluster_get(c, (struct ref){ KIND_RATE_LIMITING, ns, name });
	struct rate_limiting limiting;
	struct findings f;

	if (object) {
		findings_init(&f, a);
		rate_limiting_decode(a, object, &limiting, &f);
		/* An invalid object has an error of its own. */
		if (findings_fatal(&f) || limiting.list == list)
			return true;
	}
	const struct policies all = policies_of_namespace(a, c, ns);

	return str_eq(name, "Unlimited") || policies_get(&all, list, name);
}

static void name_add(struct arena *a, struct vec *names, const char *name)
{
	if (name && !api_policy_object(name) && !vec_has_str(names, name))
		vec_add(a, names, arena_dup(a, name));
}

static void listed_names_add(struct arena *a, struct vec *names, const struct json *list)
{
	json_foreach (name, list)
		name_add(a, names, json_str(name));
}

/* Returns the names in one field of the spec, its rules and its routes. The scan of the documents
 * lacks them if the files have no document, as with fromService. */
static struct vec names_in_spec(const struct inputs *in, const char *field)
{
	const struct json *spec = json_get(in->world->root, "spec");
	struct vec names = { 0 };

	listed_names_add(in->arena, &names, json_get(spec, field));
	json_foreach (rule, json_get(spec, "operations"))
		listed_names_add(in->arena, &names, json_get(rule, field));
	json_foreach (route, json_get(spec, "routes"))
		listed_names_add(in->arena, &names, json_get(route, field));
	return names;
}

/* Whose references are checked, and where the objects must be. */
struct referrer {
	struct reader *r;
	struct place place;
	const struct cluster *cluster;
	const char *ns;
};

static void securities_check(
	const struct referrer *from, const struct toolkit_scan *scan, struct vec names)
{
	/* The compiler warns if the default Security replaces an optional one. */
	for (size_t i = 0; i < scan->securities.n; i++)
		if (!toolkit_names_contain(&scan->optional, scan->securities.at[i]))
			name_add(from->r->a, &names, scan->securities.at[i]);
	vec_foreach (const char *, name, &names)
		if (!str_eq(name, DEFAULT_SECURITY) &&
			!declared_security(from->cluster, from->ns, name))
			reader_warn(from->r, "SecurityNotFound", from->place,
				"the files have no Security \"%.253s\"; add it, or correct the name",
				name);
}

static void limits_check(
	const struct referrer *from, const struct toolkit_scan *scan, struct vec names)
{
	for (size_t i = 0; i < scan->tiers.n; i++)
		name_add(from->r->a, &names, scan->tiers.at[i]);
	vec_foreach (const char *, name, &names)
		if (!limit_exists(from->cluster, from->ns, POLICY_RESOURCE, name))
			reader_warn(from->r, "PolicyNotFound", from->place,
				"the files have no RateLimiting \"%.253s\" of type advance; add it, or correct the name",
				name);
}

static void plan_check(const struct referrer *from, const char *plan)
{
	if (!limit_exists(from->cluster, from->ns, POLICY_SUBSCRIPTION, plan))
		reader_warn(from->r, "PlanNotFound", from->place,
			"the files have no RateLimiting \"%.253s\" of type subscription; add it, or correct the plan",
			plan);
}

void references_check_api(
	struct reader *r, struct place place, const struct cluster *c, const struct inputs *in)
{
	const struct referrer from = { r, place, c, in->ns };
	const char *gateway = in->api.shared_gateway;

	securities_check(&from, &in->scan, names_in_spec(in, "security"));
	limits_check(&from, &in->scan, names_in_spec(in, "rateLimits"));
	vec_foreach (const struct api_plan *, plan, &in->api.portal.plans)
		plan_check(&from, plan->name);
	if (gateway && !cluster_get(c, (struct ref){ KIND_SHARED_GATEWAY, in->ns, gateway }))
		reader_warn(r, "SharedGatewayNotFound", place,
			"the files have no SharedGateway \"%.253s\"; add it, or correct spec.sharedGateway",
			gateway);
}

void references_check_documents(
	struct reader *r, const struct cluster *c, const char *ns, const struct toolkit_scan *scan)
{
	const struct referrer from = { r, { .path = "" }, c, ns };

	securities_check(&from, scan, (struct vec){ 0 });
	limits_check(&from, scan, (struct vec){ 0 });
}

void references_check_security(struct reader *r, const struct cluster *c, const struct manifest *m)
{
	const struct referrer from = { r, manifest_place(r->a, m), c, cluster_ref(m->object).ns };
	const struct vec plans =
		consumers_plans(r->a, cluster_decode_security(c, m->object)->consumers.valid);

	vec_foreach (const char *, plan, &plans)
		plan_check(&from, plan);
}
