#include "cli/apictl/cluster/backends.h"

#include "cli/apictl/cli/cli.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/endpoints.h"

/* Returns true if the Service exists but has no ready endpoint. A missing Service gives false,
 * because the API's condition BackendsReady already reports it. */
static bool service_lacks_pods(struct cli *cli, struct ref ref)
{
	const struct kube_query query = { .kind = KIND_ENDPOINT_SLICE,
		.ns = ref.ns,
		.labels = arena_printf(cli->arena, LABEL_SERVICE_NAME "=%s", ref.name) };
	struct object service = { .ref = ref };
	struct vec slices = { 0 };
	struct err ignored;

	if (!cli->kube.get(cli->kube.self, cli->arena, &service, 1, &ignored) || !service.json ||
		str_eq(json_get_str(json_get(service.json, "spec"), "type"), "ExternalName") ||
		!cli->kube.list(cli->kube.self, cli->arena, &query, &slices, &ignored))
		return false;
	return !ready_endpoints_json(cli->arena, &slices);
}

struct vec backends_without_pods(struct cli *cli, const struct json *api)
{
	struct vec messages = { 0 };

	json_foreach (host, json_path(api, "status", "backendHosts", NULL)) {
		char *rest = arena_dup(cli->arena, json_str(host));
		const char *name = strsep(&rest, ".");
		const char *ns = rest ? strsep(&rest, ".") : ref_of(api).ns;

		if (name && service_lacks_pods(cli, (struct ref){ KIND_SERVICE, ns, name }))
			vec_add(cli->arena, &messages,
				arena_printf(cli->arena,
					"Service \"%s\" has no ready pod; see kubectl describe service %s -n %s",
					name, name, ns));
	}
	return messages;
}
