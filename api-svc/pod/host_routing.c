#include "api-svc/pod/host_routing.h"

#include "api-svc/inputs/backend_services.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

/* Only routes pass on the caller's Host by default, and any member may have routes. */
static bool may_have_routes(const struct inputs *in)
{
	return in->conf.deploy && (in->is_shared_gateway || json_get(in->api.settings, "routes"));
}

/* Adds the host of a plain HTTP URL to the keys of `hosts`. */
static void url_add(struct arena *a, struct json *hosts, const char *url)
{
	struct contract_target target;
	struct err ignored;

	if (url && contract_target_parse(a, url, &target, &ignored) && !target.tls)
		json_set_bool(a, hosts, str_lower(a, target.host), true);
}

static void backends_add(struct arena *a, struct json *hosts, const struct json *owner)
{
	json_foreach (backend, json_get(owner, "backends"))
		url_add(a, hosts, json_get_str(backend, "url"));
}

/* Returns the backends' hosts as keys. Those in the spec are known before the API is compiled, so
 * no pod serves an edit of them without this variable. */
static struct json *hosts_collect(const struct inputs *in)
{
	struct arena *a = in->arena;
	struct json *hosts = json_object(a);

	backends_add(a, hosts, in->api.settings);
	json_foreach (route, json_get(in->api.settings, "routes"))
		backends_add(a, hosts, route);
	json_foreach (rule, json_get(in->api.settings, "operations"))
		backends_add(a, hosts, rule);
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (setting_looks_like_endpoint(e->name))
			url_add(a, hosts, e->value);
	vec_foreach (const struct backend *, b, &in->backends)
		url_add(a, hosts, b->url);
	json_foreach (host, backend_services_hosts(in))
		if (json_str(host))
			url_add(a, hosts, arena_printf(a, "http://%s", json_str(host)));
	return hosts;
}

void host_routing_need(const struct inputs *in, struct needs *n)
{
	if (!may_have_routes(in))
		return;
	/* Only the kind matters, so the object is no dependency. */
	if (!in->api.shared_gateway)
		need_child(n, KIND_ISTIO_GATEWAY, in->ns, in->name);
	json_foreach (host, hosts_collect(in))
		backend_services_need_host(in, json_key(host), n);
}

/* Returns whether the cluster serves the kinds of Istio, or may do so. */
static bool cluster_has_mesh(const struct inputs *in)
{
	const struct object *probe = world_find(in->world, KIND_ISTIO_GATEWAY, in->ns, in->name);

	return !probe || !probe->no_kind;
}

const char *host_routing_list(const struct inputs *in)
{
	const char *list = NULL;

	if (!may_have_routes(in))
		return NULL;
	json_foreach (entry, hosts_collect(in)) {
		const char *host = json_key(entry);

		if (backend_services_may_be_proxy(in, host))
			list = list ? arena_printf(in->arena, "%s,%s", list, host) : host;
	}
	return list;
}

void host_routing_fill(const struct inputs *in, struct pod *pod)
{
	if (may_have_routes(in))
		pod_add_variable(pod, SETTING_ROUTED_BY_HOST,
			cluster_has_mesh(in) ? "*" : host_routing_list(in));
}
