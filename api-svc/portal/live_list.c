#include "api-svc/portal/live_list.h"

#include "api-svc/expose/health_path.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "lib/json/json.h"

void live_list_fill(const struct inputs *in, struct pod *pod)
{
	static const char *const probes[] = { "startupProbe", "livenessProbe" };
	struct arena *a = in->arena;

	if (!pod_has_variable(pod, "PORTAL_LIVE_URL"))
		return;
	for (size_t i = 0; i < ARRAY_LEN(probes); i++)
		json_set_str(a, json_sub(a, json_sub(a, pod->gateway, probes[i]), "httpGet"),
			"path", HEALTH_PROBE_PATH "?live");
}
