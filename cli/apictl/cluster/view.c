#include "cli/apictl/cluster/view.h"

#include "cli/apictl/cluster/freshness.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* Returns the summary that the API's status.policies has of a Security or RateLimiting, or NULL if
 * there is none. */
static const struct json *description_find(const struct json *api, struct ref ref)
{
	const char *field = ref.kind == KIND_SECURITY ? "security" : "rateLimits";

	if (ref.kind != KIND_SECURITY && ref.kind != KIND_RATE_LIMITING)
		return NULL;
	json_foreach (policy, json_path(api, "status", "policies", NULL))
		json_foreach (description, json_get(policy, field))
			if (str_eq(json_get_str(description, "name"), ref.name))
				return description;
	return NULL;
}

/* Rebuilds a Security or RateLimiting that an APIPolicy refers to from its summary, for a user who
 * may not read the object itself. */
static const struct json *object_from_status(struct view *v, struct ref ref)
{
	struct arena *a = v->cli->arena;
	struct json *spec = json_dup(a, description_find(v->api, ref));

	if (!spec)
		return NULL;
	if (ref.kind == KIND_RATE_LIMITING)
		json_set_str(a, spec, "type", "advance");
	if (json_get_bool(spec, "hasConditions", false))
		json_add_str(a, v->notes,
			arena_printf(a,
				"RateLimiting %s has conditions or overrides, which you may not read",
				ref.name));
	return json_format(a, "{'kind':%s,'metadata':{'namespace':%s,'name':%s},'spec':%j}",
		kind_info(ref.kind)->kind, ref.ns, ref.name, spec);
}

/* Reads an object for the in-memory cluster, but never a Secret. If RBAC denies the read in another
 * namespace, the object is rebuilt from the API's status, or else counts as missing. */
static const struct json *object_fetch(void *arg, struct ref ref)
{
	struct view *v = arg;
	struct cli *cli = v->cli;
	struct object o = { .ref = ref };

	if (ref_eq(ref, ref_of(v->api)))
		return v->api;
	if (ref.kind == KIND_CONFIG_MAP && str_eq(ref.ns, cli->ns) &&
		json_get(v->config_maps, ref.name))
		return json_get(v->config_maps, ref.name);
	if (ref.kind == KIND_API_POLICY)
		return collection_json(cli->arena, &v->policies);
	/* A SharedGateway changes nothing about a call, and older roles cannot read it. */
	if (v->has_failed || ref.kind == KIND_SHARED_GATEWAY || str_eq(ref.name, ALL_NAMES) ||
		(ref.kind != KIND_CONFIG_MAP && !kind_is_ours(ref.kind)))
		return NULL;
	if (cli->kube.get(cli->kube.self, cli->arena, &o, 1, &v->err))
		return o.json;
	v->has_failed = v->err.code != ERR_DENIED || str_eq(ref.ns, cli->ns);
	if (!v->has_failed && str_eq(ref.name, "apim-config"))
		json_add_str(cli->arena, v->notes,
			"you may not read ConfigMap apim-config, so the cluster's switches for validation are not applied");
	return object_from_status(v, ref);
}

/* Lists the APIPolicies. A user who may not list them gets an error only if an enforced policy
 * changes this API. */
static bool policies_fetch(struct view *v, struct err *err)
{
	bool is_known;

	if (!api_policies_list(v->cli, &v->policies, &is_known, err))
		return false;
	json_foreach (policy, json_path(v->api, "status", "policies", NULL))
		if (!is_known && json_get(policy, "changes") &&
			str_eq(json_get_str(policy, "mode"), "enforce"))
			return err_set(err, ERR_DENIED,
				"APIPolicy \"%s\" changes this API; ask an administrator for the right to list apipolicies.wso2.com",
				json_get_str(policy, "name"));
	return true;
}

const char *view_system_namespace(const struct json *api)
{
	json_foreach (read, json_path(api, "status", "dependencies", NULL))
		if (str_eq(json_get_str(read, "name"), "controller-config") &&
			json_get_str(read, "namespace"))
			return json_get_str(read, "namespace");
	return CLUSTER_SYSTEM_NAMESPACE;
}

static bool api_is_served(const struct json *api, const struct freshness *f)
{
	return f->unseen.kind == KIND_NONE &&
	       json_get_int(json_get(api, "status"), "observedGeneration", 0) ==
		       meta_generation(api) &&
	       str_eq(json_get_str(api_condition(api, COND_READY), "status"), "True");
}

bool view_open(struct cli *cli, const char *name, struct view *ret, struct err *err)
{
	struct freshness fresh = { 0 };

	*ret = (struct view){ .cli = cli, .notes = json_array(cli->arena) };
	if (!publish_get_api(cli, name, &ret->api, err) || !policies_fetch(ret, err) ||
		!freshness_check(cli, ret->api, &fresh, err))
		return false;
	ret->is_served = api_is_served(ret->api, &fresh);
	return true;
}

struct cluster view_cluster(struct view *v)
{
	return (struct cluster){ .arena = v->cli->arena,
		.system_ns = view_system_namespace(v->api),
		.fetch = object_fetch,
		.arg = v };
}

struct json *view_explain(struct view *v, const struct explain_call *call, struct err *err)
{
	struct arena *a = v->cli->arena;
	const char *revision = json_str(json_path(v->api, "status", "revision", NULL));
	const struct cluster c = view_cluster(v);
	struct json *result;

	if (!v->is_served)
		json_add_str(a, v->notes,
			arena_printf(a, "%s%s; see apictl status %s -n %s",
				revision
					? "this is not rolled out, and the pods may serve the older revision "
					: "no pod serves this yet",
				revision ? revision : "", call->api.name, v->cli->ns));
	result = explain_cluster(&c, call, v->notes, err);
	if (v->has_failed) {
		*err = v->err;
		return NULL;
	}
	if (result)
		json_set_bool(a, result, "served", v->is_served);
	return result;
}
