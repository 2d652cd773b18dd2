#include "endpoint-svc/backend.h"

#include "lib/api/object.h"
#include "lib/api/targetendpoint.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"

enum {
	HASH_DIGITS = 16,
	REVISIONS_KEPT = 3,
	PROGRESS_DEADLINE_S = 300,
	LINGER_S = 5, /* until every node knows that the pod is ending */
};

static struct json *selector(struct arena *a, const struct backend *b)
{
	return json_format(a, "{'" LABEL_TARGET_ENDPOINT "':%s}", b->te->name);
}

/* Domains of labels by which tools know what they applied. A child that has them looks like an
 * object that left its manifests, and is pruned. */
static const char *const tracking[] = {
	"applyset.kubernetes.io",     /* kubectl apply --prune --applyset */
	"addonmanager.kubernetes.io", /* kube-addon-manager */
	"argocd.argoproj.io", "fluxcd.io", "helm.sh", "config.k8s.io", /* kustomize, kpt */
	"cli-utils.sigs.k8s.io", "kapp.k14s.io", "cattle.io",	       /* Fleet, Rancher, k3s */
	"gke.io",						       /* Config Sync */
	"apim.wso2.com", /* ours: each object has its own */
};

static bool label_is_tracking(const char *key)
{
	const char *slash = strchr(key, '/');
	size_t n = slash ? (size_t)(slash - key) : 0;

	for (size_t i = 0; i < ARRAY_LEN(tracking); i++) {
		size_t m = strlen(tracking[i]);

		if (n >= m && memcmp(key + n - m, tracking[i], m) == 0 &&
			(n == m || key[n - m - 1] == '.'))
			return true;
	}
	return false;
}

/* Pods keep app.kubernetes.io/instance, which network policies and dashboards select them by. */
static struct json *pod_labels(struct arena *a, const struct backend *b)
{
	struct json *out = selector(a, b);

	json_foreach (label, b->labels)
		if (json_key(label) && (!label_is_tracking(json_key(label)) ||
					       vec_has_str(b->inherited_labels, json_key(label))))
			json_set_str(a, out, json_key(label), json_str(label));
	return out;
}

static struct json *labels(struct arena *a, const struct backend *b)
{
	struct json *out = pod_labels(a, b);

	json_remove(out, "app.kubernetes.io/instance"); /* Argo CD's tracking label by default */
	return out;
}

/* As earlier releases had them. */
static struct json *former_pod_labels(struct arena *a, const struct backend *b)
{
	struct json *out = selector(a, b);

	json_foreach (label, b->labels)
		if (json_key(label) && !str_starts(json_key(label), "apim.wso2.com/"))
			json_set_str(a, out, json_key(label), json_str(label));
	return out;
}

/* One container, and Secrets to pull its image with; without any, the ServiceAccount's count. */
static struct json *pod_spec(struct arena *a, const struct backend *b, struct json *container)
{
	struct json *spec = json_format(a, "{'containers':[%j]}", container);
	struct json *secrets = json_array(a);

	vec_foreach (const char *, name, b->pull_secrets)
		json_add(secrets, json_format(a, "{'name':%s}", name));
	if (json_len(secrets) > 0)
		json_set(a, spec, "imagePullSecrets", secrets);
	if (b->te->confined)
		json_set_bool(a, spec, "automountServiceAccountToken", false);
	return spec;
}

static const char *hash_of(struct arena *a, const struct json *spec)
{
	return arena_dupn(a, json_sha256(a, spec), HASH_DIGITS);
}

/* What earlier releases wrote differently goes with the next rollout, and causes none: the labels
 * that they copied, and no terminationMessagePolicy. */
static struct json *spec_of(struct arena *a, const struct backend *b,
	struct json *(*make)(struct arena *, const struct backend *, struct json *))
{
	struct json *former[] = { make(a, b, former_pod_labels(a, b)),
		make(a, b, pod_labels(a, b)) };

	for (size_t i = 0; i < ARRAY_LEN(former); i++) {
		deployment_drop(a, former[i], "terminationMessagePolicy");
		if (str_eq(b->live_hash, hash_of(a, former[i])))
			return former[i];
	}
	return make(a, b, pod_labels(a, b));
}

static struct json *deployment_spec(
	struct arena *a, const struct backend *b, struct json *template_labels)
{
	return json_format(a,
		"{'revisionHistoryLimit':%d,'progressDeadlineSeconds':%d,"
		"'selector':{'matchLabels':%j},'template':{'metadata':{'labels':%j},'spec':%j}}",
		REVISIONS_KEPT, PROGRESS_DEADLINE_S, selector(a, b), template_labels,
		pod_spec(a, b, target_endpoint_container(a, b->te, LINGER_S)));
}

struct json *backend_deployment(struct arena *a, const struct backend *b)
{
	struct json *spec = spec_of(a, b, deployment_spec);
	const char *hash = hash_of(a, spec);

	json_set_int(a, spec, "replicas", b->replicas);
	return json_format(a,
		"{'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':%s,'labels':%j,"
		"'annotations':{'" ANNOTATION_SPEC_HASH "':%s}},'spec':%j}",
		b->te->name, labels(a, b), hash, spec);
}

struct json *backend_service(struct arena *a, const struct backend *b)
{
	return json_format(a,
		"{'apiVersion':'v1','kind':'Service','metadata':{'name':%s,'labels':%j},"
		"'spec':{'type':'ClusterIP','selector':%j,'ports':%j}}",
		b->te->name, labels(a, b), selector(a, b), b->ports);
}

char *backend_hpa_name(struct arena *a, const char *te)
{
	return arena_printf(a, "%s-hpa", te);
}

struct json *backend_hpa(struct arena *a, const struct backend *b)
{
	return json_format(a,
		"{'apiVersion':'autoscaling/v2','kind':'HorizontalPodAutoscaler',"
		"'metadata':{'name':%s,'labels':%j},'spec':{"
		"'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':%s},"
		"'minReplicas':%l,'maxReplicas':%l,'metrics':%j,'behavior':%j}}",
		backend_hpa_name(a, b->te->name), labels(a, b), b->te->name, b->te->min_replicas,
		b->te->max_replicas, b->metrics, b->behavior);
}

/* Knative names the port, probes it and drains the pod by itself, and refuses to be told. */
static struct json *knative_container(struct arena *a, const struct target_endpoint *te)
{
	return json_format(a,
		"{'name':%s,'image':%s,'ports':[{'containerPort':%l}],'resources':%j}",
		te->container_name, te->image, target_endpoint_port(te)->target_port,
		resources_json(a, &te->resources));
}

static struct json *knative_spec(
	struct arena *a, const struct backend *b, struct json *template_labels)
{
	return json_format(a,
		"{'template':{'metadata':{'labels':%j,'annotations':{'autoscaling.knative.dev/min-scale':%s,"
		"'autoscaling.knative.dev/max-scale':%s}},'spec':%j}}",
		template_labels, arena_printf(a, "%lld", (long long)b->te->min_replicas),
		arena_printf(a, "%lld", (long long)b->te->max_replicas),
		pod_spec(a, b, knative_container(a, b->te)));
}

struct json *backend_knative(struct arena *a, const struct backend *b)
{
	struct json *spec = spec_of(a, b, knative_spec);

	return json_format(a,
		"{'apiVersion':'serving.knative.dev/v1','kind':'Service','metadata':{'name':%s,"
		"'labels':%j,'annotations':{'" ANNOTATION_SPEC_HASH "':%s}},'spec':%j}",
		b->te->name, labels(a, b), hash_of(a, spec), spec);
}

bool backend_is_of(const struct json *object, const char *uid)
{
	const struct json *owner = meta_controller(object);

	return owner && str_eq(json_get_str(owner, "uid"), uid);
}
