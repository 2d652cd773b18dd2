#include "api-svc/workload/sizing.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "api-svc/workload/workload.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/conf/metrics.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

/* Lowers a quantity to the administrator's maximum. A limit of 0 is capped too, because to
 * Kubernetes it means unlimited. */
static void cap_quantity(
	struct inputs *in, const char **value, const char *path, const char *max, const char *key)
{
	double requested;
	double allowed;

	if (!*value || !quantity_parse(*value, &requested) || !quantity_parse(max, &allowed) ||
		allowed == 0)
		return;
	if (requested <= allowed && (requested > 0 || !str_starts(path, "spec.resources.limits")))
		return;
	finding_add(&in->findings, FINDING_ADJUSTED, path,
		"is %s, but %s of ConfigMap controller-config allows at most %s, which is used instead",
		*value, key, max);
	*value = max;
}

static void read_resources(struct inputs *in)
{
	const struct resources *paths = &api_resource_paths;
	struct resources r = in->api.resources;
	struct conf *c = &in->conf;
	const char *cpu = c->max_cpu ? c->max_cpu : c->gateway.limit_cpu;
	const char *memory = c->max_memory ? c->max_memory : c->gateway.limit_memory;

	cap_quantity(in, &r.request_cpu, paths->request_cpu, cpu, "resourceMaxCPU");
	cap_quantity(in, &r.limit_cpu, paths->limit_cpu, cpu, "resourceMaxCPU");
	cap_quantity(in, &r.request_memory, paths->request_memory, memory, "resourceMaxMemory");
	cap_quantity(in, &r.limit_memory, paths->limit_memory, memory, "resourceMaxMemory");
	resources_default(&r, &c->gateway);
	c->gateway = r;
}

/* Refuses a memory limit below 16Mi. Such a pod would fail with a misleading error about a full
 * disk or a stopped process. */
static void check_memory(struct inputs *in)
{
	const char *limit = in->api.resources.limit_memory;
	double bytes;

	if (limit && quantity_parse(limit, &bytes) && bytes > 0 && bytes < 16 * 1024 * 1024)
		finding_add(&in->findings, FINDING_INVALID_FIELD, api_resource_paths.limit_memory,
			"is %s, but a gateway needs at least 16Mi: write it like 128Mi", limit);
}

static void cap_replicas(struct inputs *in, int64_t *value, const char *path)
{
	if (*value <= in->conf.max_replicas)
		return;
	finding_add(&in->findings, FINDING_ADJUSTED, path,
		"is %lld, above hpaMaxReplicas or mgwMaxReplicas of the operator's configuration; %lld is used instead",
		(long long)*value, (long long)in->conf.max_replicas);
	*value = in->conf.max_replicas;
}

static bool taint_is_tolerated(const struct conf *c, const char *key)
{
	vec_foreach (const char *, listed, &c->tolerated_taints)
		if (str_eq(listed, key) || str_eq(listed, "*"))
			return true;
	return false;
}

void sizing_read(struct inputs *in)
{
	struct api *api = &in->api;

	read_resources(in);
	check_memory(in);
	cap_replicas(in, &api->replicas, "spec.replicas");
	cap_replicas(in, &api->max_replicas, "spec.autoscaling.maxReplicas");
	if (api->cpu_percent > 0)
		in->conf.metrics = metrics_cpu(in->arena, api->cpu_percent);
	json_foreach (toleration, api->tolerations) {
		const char *key = json_get_str(toleration, "key");

		if (!taint_is_tolerated(&in->conf, key))
			finding_add(&in->findings, FINDING_INVALID_FIELD,
				"spec.placement.tolerations",
				"taint \"%.100s\" is not listed in toleratedTaints of ConfigMap controller-config: ask the operator's administrator",
				key ? key : "*");
	}
}

static struct json *pods_of(const struct inputs *in)
{
	return json_format(in->arena, "{'matchLabels':{'" LABEL_GATEWAY "':%s}}", in->name);
}

void sizing_fill(const struct inputs *in, struct pod *pod)
{
	struct arena *a = in->arena;
	struct json *spread = json_array(a);

	vec_foreach (const char *, key, &in->api.spread_over)
		json_add(spread,
			json_format(a,
				"{'topologyKey':%s,'maxSkew':1,'whenUnsatisfiable':'ScheduleAnyway','labelSelector':%j}",
				key, pods_of(in)));
	json_set(a, pod->spec, "topologySpreadConstraints", json_len(spread) > 0 ? spread : NULL);
	json_set(a, pod->spec, "nodeSelector", json_dup(a, in->api.node_selector));
	json_set(a, pod->spec, "affinity", json_dup(a, in->api.affinity));
	json_set(a, pod->spec, "tolerations", json_dup(a, in->api.tolerations));
}

/* Writes the PodDisruptionBudget. It has AlwaysAllow, so that a crashing gateway cannot block the
 * drain of a node. */
void sizing_apply(struct plan *p, const struct inputs *in)
{
	struct child recorded;

	if (in->api.max_unavailable > 0)
		plan_apply(p,
			json_format(p->arena,
				"{'apiVersion':'policy/v1','kind':'PodDisruptionBudget','metadata':{'name':%s},"
				"'spec':{'maxUnavailable':%l,'selector':%j,'unhealthyPodEvictionPolicy':'AlwaysAllow'}}",
				in->name, in->api.max_unavailable, pods_of(in)),
			0);
	else if (world_child(p->world, KIND_PDB, in->name, &recorded))
		plan_delete(p, (struct ref){ KIND_PDB, in->ns, in->name }, NULL);
}
