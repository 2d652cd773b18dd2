#include "api-svc/workload/workload.h"

#include "api-svc/expose/health_path.h"
#include "api-svc/expose/ingress.h"
#include "api-svc/expose/routes.h"
#include "api-svc/expose/service_port.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "api-svc/workload/balancer.h"
#include "api-svc/workload/port80.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/conf/metrics.h"
#include "lib/conf/pod.h"
#include "lib/json/json.h"
#include "lib/plan/labels.h"
#include "lib/plan/world.h"

enum {
	/* On a busy node, a pod with a small CPU request waits seconds for its TLS handshake. */
	PROBE_TIMEOUT_S = 10,
	REVISIONS_KEPT = 3,
	STARTUP_TRIES = 60, /* one a second */
	LIVENESS_TRIES = 3,
	PROGRESS_DEADLINE_S = 120,
};

static struct json *gateway_labels(const struct inputs *in)
{
	return json_format(in->arena, "{'app':%s,'" LABEL_GATEWAY "':%s}", in->name, in->name);
}

/* tries 0: as many as Kubernetes likes. */
static struct json *gateway_probe(const struct inputs *in, struct conf_probe times, int tries)
{
	struct json *p = json_format(in->arena,
		"{'httpGet':{'path':%s,'port':%l,'scheme':'HTTPS'},'periodSeconds':%l,'timeoutSeconds':%d}",
		HEALTH_PROBE_PATH, in->conf.https_port, times.period_s, PROBE_TIMEOUT_S);

	if (times.delay_s > 0)
		json_set_int(in->arena, p, "initialDelaySeconds", times.delay_s);
	if (tries > 0)
		json_set_int(in->arena, p, "failureThreshold", tries);
	return p;
}

static bool metrics_port_may_differ(const struct json *container)
{
	json_foreach (variable, json_get(container, "env"))
		if (str_eq(json_get_str(variable, "name"), "GATEWAY_METRICS_PORT"))
			return true;
	return json_len(json_get(container, "envFrom")) > 0;
}

/* Moves the frequent readiness probe to the metrics port, because TLS handshakes would be most of
 * an idle gateway's work. The template must already have
 * all its variables. */
static void readiness_probe_move(struct arena *a, struct json *template, const char *gateway)
{
	struct json *containers = json_array(a);

	json_foreach (container, json_path(template, "spec", "containers", NULL)) {
		struct json *copy = json_dup(a, container);

		if (str_eq(json_get_str(copy, "name"), gateway) && !metrics_port_may_differ(copy))
			json_set(a, json_sub(a, copy, "readinessProbe"), "httpGet",
				json_format(a, "{'path':'/health','port':%d,'scheme':'HTTP'}",
					GATEWAY_METRICS_PORT));
		json_add(containers, copy);
	}
	json_set(a, json_sub(a, template, "spec"), "containers", containers);
}

static struct json *container_port(struct arena *a, const char *name, int64_t port)
{
	return json_format(a, "{'name':%s,'containerPort':%l,'protocol':'TCP'}", name, port);
}

/* The user belongs to the container: a sidecar's image has its own. */
void workload_pod(const struct inputs *in, struct pod *ret)
{
	const struct conf *c = &in->conf;
	struct arena *a = in->arena;
	const struct json *id = c->cluster_user_ids ? NULL : json_number(a, 10001);

	*ret = (struct pod){ .arena = a,
		.labels = gateway_labels(in),
		.sidecars = json_array(a),
		.env = json_array(a) };
	ret->annotations = json_format(a,
		"{'prometheus.io/scrape':'true','prometheus.io/path':'/metrics','prometheus.io/port':'%d'}",
		GATEWAY_METRICS_PORT);
	ret->spec = json_format(a,
		"{'automountServiceAccountToken':false,'enableServiceLinks':false,"
		"'securityContext':{'fsGroup':%j,'seccompProfile':{'type':'RuntimeDefault'}}}",
		id);
	ret->gateway = json_format(a,
		"{'name':%s,'resources':%j,'startupProbe':%j,'readinessProbe':%j,'livenessProbe':%j,"
		"'terminationMessagePolicy':'FallbackToLogsOnError',"
		"'securityContext':{'runAsNonRoot':true,'runAsUser':%j,'runAsGroup':%j,"
		"'allowPrivilegeEscalation':false,'readOnlyRootFilesystem':true,"
		"'capabilities':{'drop':['ALL']}}}",
		names_gateway_container(a, in->name), resources_json(a, &c->gateway),
		gateway_probe(in, c->startup, STARTUP_TRIES), gateway_probe(in, c->readiness, 0),
		gateway_probe(in, c->liveness, LIVENESS_TRIES), id, id);
	ret->ports = json_array(a);
	json_add(ret->ports, container_port(a, "https", c->https_port));
	if (routes_allow_http(in))
		json_add(ret->ports, container_port(a, "http", c->http_port));
	json_add(ret->ports, container_port(a, "metrics", GATEWAY_METRICS_PORT));
	ret->volumes = json_format(a, "[%j]", pod_scratch_volume(ret, "run"));
	ret->mounts = json_format(a, "[{'name':'run','mountPath':'/tmp'}]");
}

struct json *workload_deployment(const struct inputs *in, struct pod *pod, int64_t replicas)
{
	struct json *template = pod_template(pod);

	conf_pod_apply_to(
		in->arena, in->conf.gateway_pod, template, json_get_str(pod->gateway, "name"));
	if (!ingress_may_copy_probe(in))
		readiness_probe_move(in->arena, template, json_get_str(pod->gateway, "name"));
	labels_inherit(in->arena, &in->conf.inherited_labels, in->world->root, template);
	return json_format(in->arena,
		"{'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':%s,'labels':%j},"
		"'spec':{'replicas':%l,'revisionHistoryLimit':%d,'progressDeadlineSeconds':%d,"
		"'selector':{'matchLabels':%j},"
		"'strategy':{'type':'RollingUpdate','rollingUpdate':{'maxSurge':1,'maxUnavailable':0}},"
		"'template':%j}}",
		in->name, gateway_labels(in), replicas, REVISIONS_KEPT, PROGRESS_DEADLINE_S,
		gateway_labels(in), template);
}

static struct json *service_port(struct arena *a, const char *name, int64_t port, int64_t pod_port)
{
	return json_format(
		a, "{'name':%s,'port':%l,'targetPort':%l,'protocol':'TCP'}", name, port, pod_port);
}

/* Contour reads the protocol of a backend from its Service, and not from the Ingress. */
static const struct json *service_annotations(const struct inputs *in)
{
	static const char key[] = "projectcontour.io/upstream-protocol.tls";
	struct json *all = json_dup(in->arena, in->conf.default_service_annotations);

	json_foreach (own, in->api.service_annotations)
		json_set(in->arena, all, json_key(own), json_dup(in->arena, own));
	if (!json_get(all, key) &&
		(ingress_calls_https(in) || routes_live_call(in, KIND_INGRESS, "https")))
		json_set_str(in->arena, all, key, "https");
	return json_len(all) > 0 ? all : NULL;
}

/* The third label keeps a member's Service from selecting the pods of an API with that name. */
static struct json *shared_pods_labels(struct arena *a, const char *gateway)
{
	return json_format(a, "{'app':%s,%s:%s,%s:%s}", gateway, LABEL_GATEWAY, gateway,
		LABEL_SHARED_GATEWAY, gateway);
}

struct json *workload_service(const struct inputs *in, const char *gateway)
{
	struct arena *a = in->arena;
	const bool is_balanced =
		!gateway && !in->api.shared_gateway && serving_pods(in).has_load_balancer;
	struct json *ports = json_array(a);
	struct json *service;

	json_add(
		ports, service_port(a, "https", service_port_of(in, gateway), in->conf.https_port));
	if (routes_allow_http(in))
		json_add(ports, service_port(a, "http", in->conf.http_port, in->conf.http_port));
	if (is_balanced)
		port80_add_to_service(in, ports);
	if (in->conf.observability)
		json_add(ports,
			service_port(a, "metrics", GATEWAY_METRICS_PORT, GATEWAY_METRICS_PORT));
	service = json_format(a,
		"{'apiVersion':'v1','kind':'Service','metadata':{'name':%s,'labels':%j,'annotations':%j},"
		"'spec':{'type':%s,'selector':%j,'ports':%j,'ipFamilyPolicy':%s,'externalTrafficPolicy':%s}}",
		in->name, gateway_labels(in), service_annotations(in),
		is_balanced ? "LoadBalancer" : "ClusterIP",
		gateway ? shared_pods_labels(a, gateway) : gateway_labels(in), ports,
		in->api.dual_stack ? "PreferDualStack" : NULL,
		is_balanced && in->conf.keep_client_address ? "Local" : NULL);
	if (is_balanced)
		balancer_fill(in, json_sub(a, service, "spec"));
	else if (in->conf.mode == OPERATOR_DEFAULT)
		json_set_str(a,
			json_sub(a, json_sub(a, json_prune(service), "metadata"), "annotations"),
			ANNOTATION_BALANCED, "true");
	return service;
}

struct json *workload_hpa(const struct inputs *in)
{
	const int64_t least = in->api.replicas > 0 ? in->api.replicas : 1;
	const struct json *metrics = in->conf.metrics;

	if (!metrics)
		metrics = metrics_of_gateway(in->arena, &in->conf, json_len(in->sidecars) > 0);
	return json_format(in->arena,
		"{'apiVersion':'autoscaling/v2','kind':'HorizontalPodAutoscaler','metadata':{'name':%s},"
		"'spec':{'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':%s},"
		"'minReplicas':%l,'maxReplicas':%l,'metrics':%j,'behavior':%j}}",
		workload_hpa_name(in), in->name, least,
		in->api.max_replicas > 0 ? in->api.max_replicas : in->conf.max_replicas, metrics,
		metrics_behavior(in->arena, in->conf.scale_up_window_s));
}

const char *workload_hpa_name(const struct inputs *in)
{
	return arena_printf(in->arena, "%s-hpa", in->name);
}
