#include "api-svc/workload/metrics.h"

#include <string.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/workload/workload.h"
#include "gateway/core/replica/share.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

enum {
	NEW_S = 60, /* how long a ready pod counts as new: twice the TTL of kubeadm's CoreDNS */
};

static const char *pods_selector(const struct world *w)
{
	const char *shared = json_str(json_path(w->root, "status", STATUS_SHARED_GATEWAY, NULL));

	return arena_printf(w->arena, LABEL_GATEWAY "=%s", shared ? shared : w->root_ref.name);
}

void metrics_need(const struct world *w, struct needs *n)
{
	need_recent_list(n, KIND_POD, w->root_ref.ns, pods_selector(w), NULL);
}

static const char *pod_address(const struct json *pod)
{
	return json_get_str(json_get(pod, "status"), "podIP");
}

struct vec pods_ready(const struct world *w, const char *selector)
{
	const struct world_list *pods = world_list(w, KIND_POD, w->root_ref.ns, selector);
	struct vec ret = { 0 };

	if (!pods)
		return ret;
	vec_foreach (const struct object *, pod, &pods->items)
		if (pod_address(pod->json) && !meta_deleting(pod->json) &&
			str_eq(json_get_str(status_condition(pod->json, "Ready"), "status"),
				"True"))
			vec_add(w->arena, &ret, (void *)(uintptr_t)pod->json);
	return ret;
}

struct vec metrics_pods(const struct world *w)
{
	return pods_ready(w, pods_selector(w));
}

static bool pod_is_new(const struct world *w, const struct json *pod)
{
	int64_t ready_s;

	return clock_parse(json_get_str(status_condition(pod, "Ready"), "lastTransitionTime"),
		       &ready_s) &&
	       w->now_s < ready_s + NEW_S;
}

bool metrics_have_new_pods(const struct world *w)
{
	const struct vec pods = metrics_pods(w);

	vec_foreach (const struct json *, pod, &pods)
		if (pod_is_new(w, pod))
			return true;
	return false;
}

char *address_url(struct arena *a, const char *ip, int port, const char *path)
{
	return arena_printf(
		a, strchr(ip, ':') ? "http://[%s]:%d%s" : "http://%s:%d%s", ip, port, path);
}

char *metrics_port_url(const struct world *w, const struct json *pod, const char *path)
{
	if (meta_label(pod, LABEL_SHARED_GATEWAY))
		path = arena_printf(w->arena, "%s?api=%s", path, w->root_ref.name);
	return address_url(w->arena, pod_address(pod), GATEWAY_METRICS_PORT, path);
}

struct vec metrics_urls(const struct world *w)
{
	const struct vec pods = metrics_pods(w);
	struct vec ret = { 0 };

	vec_foreach (const struct json *, pod, &pods)
		if (pod_is_new(w, pod) && ret.n < SHARE_MEMBERS)
			vec_add(w->arena, &ret, metrics_port_url(w, pod, "/metrics"));
	if (ret.n == 0 && pods.n > 0)
		vec_add(w->arena, &ret, metrics_port_url(w, pods.at[0], "/metrics"));
	return ret;
}
