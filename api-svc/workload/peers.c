#include "api-svc/workload/peers.h"

#include <stdlib.h>
#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "api-svc/pod/telemetry.h"
#include "api-svc/workload/metrics.h"
#include "gateway/core/replica/share.h"
#include "lib/api/access/bus.h"
#include "lib/api/api.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ANNOTATION_REPLICAS "apim.wso2.com/replicas" /* another key rolls the pods */

enum {
	REPLICAS_PORT = 9798, /* the gateway's own choice, by UDP */
	VERSION_DIGITS = 16,
};

/* The stored status shows that a rollout has not been reported as complete yet. */
static bool replicas_may_be_joining(const struct inputs *in)
{
	const struct json *d = world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);

	return json_get_int(json_get(d, "status"), "availableReplicas", 0) > 1 &&
	       (status_condition(in->world->root, COND_RECONCILING) ||
		       status_condition(in->world->root, COND_STALLED));
}

void peers_need(const struct inputs *in, struct needs *n)
{
	if (replicas_may_be_joining(in))
		metrics_need(in->world, n);
	if (in->conf.deploy) {
		need_input(n, KIND_SECRET, in->world->system_ns, SECURITY_KEYS_SECRET);
		need_input(n, KIND_SECRET, in->world->system_ns, BUS_SECRET);
		need_input(n, KIND_SECRET, in->ns, API_REPLICAS);
		need_input(n, KIND_SERVICE, in->ns, API_REPLICAS);
	}
}

/* As the namespace has it. While the secret of the installation is missing, pods stay as they are.
 */
static const char *present_key(const struct inputs *in)
{
	return json_str(json_path(
		world_get(in->world, KIND_SECRET, in->ns, API_REPLICAS), "data", "key", NULL));
}

/* Base64 of 64 hexadecimal digits; NULL: there is no secret to make it with. */
static const char *key(const struct inputs *in)
{
	const char *what = arena_printf(in->arena, "replicas in %s", in->ns);
	unsigned char sum[SHA256_BYTES];
	size_t n = 0;
	const struct json *installation =
		world_get(in->world, KIND_SECRET, in->world->system_ns, SECURITY_KEYS_SECRET);
	const char *secret = data_entry(in->arena, installation, "key", &n);
	char *text;

	if (!installation)
		return present_key(in);
	if (!secret || n < SHA256_BYTES)
		return NULL;
	hmac_sha256(secret, n, what, strlen(what), sum);
	text = hex(in->arena, sum, sizeof(sum));
	return base64_encode(in->arena, text, strlen(text));
}

void peers_validate(struct inputs *in)
{
	const struct object *secret =
		world_find(in->world, KIND_SECRET, in->world->system_ns, SECURITY_KEYS_SECRET);

	if (in->conf.deploy && object_exists(secret) && !key(in))
		finding_add(&in->conf_findings, FINDING_ADJUSTED, "rate limits",
			"are counted separately in each gateway pod: Secret \"" SECURITY_KEYS_SECRET
			"\" in namespace \"%s\" has no entry \"key\" of 32 bytes or more",
			in->world->system_ns);
}

static void add_field_variable(struct pod *pod, const char *name, const char *path)
{
	if (!pod_has_variable(pod, name))
		json_add(pod->env, json_format(pod->arena,
					   "{'name':%s,'valueFrom':{'fieldRef':{'fieldPath':%s}}}",
					   name, path));
}

void peers_fill(const struct inputs *in, struct pod *pod)
{
	const char *k = in->conf.deploy && !in->no_credentials ? key(in) : NULL;
	struct arena *a = in->arena;

	if (!k)
		return;
	json_set_str(a, pod->labels, LABEL_REPLICA, "true");
	json_set_str(a, pod->annotations, ANNOTATION_REPLICAS,
		arena_dupn(a, sha256_hex(a, k, strlen(k)), VERSION_DIGITS));
	json_set_str(a, pod->spec, "hostname", in->name);
	json_set_str(a, pod->spec, "subdomain", API_REPLICAS);
	json_add(pod->ports,
		json_format(a, "{'name':'replicas','containerPort':%d,'protocol':'UDP'}",
			REPLICAS_PORT));
	pod_mount_secret(pod, "replicas", API_REPLICAS, false);
	add_field_variable(pod, "GATEWAY_INSTANCE", "metadata.name"); /* all have one host name */
	pod_add_variable(pod, "GATEWAY_QUOTAS_URL", telemetry_bus_url(in));
	if (pod_has_variable(pod, "GATEWAY_REPLICAS") ||
		pod_has_variable(pod, "GATEWAY_REPLICAS_ADDRESS"))
		return;
	pod_add_variable(pod, "GATEWAY_REPLICAS", arena_printf(a, "%s." API_REPLICAS, in->name));
	add_field_variable(pod, "GATEWAY_REPLICAS_ADDRESS", "status.podIP");
}

/* Pods that have a host's name in common have <host>.<this Service> in common as well (Kubernetes'
 * DNS specification, 2.4.1), so one Service does for all gateways of a namespace. Also of pods that
 * are not ready: they have to meet before they serve. */
static struct json *headless_service(struct arena *a)
{
	return json_format(a,
		"{'apiVersion':'v1','kind':'Service','metadata':{'name':'" API_REPLICAS "'},"
		"'spec':{'clusterIP':'None','publishNotReadyAddresses':true,"
		"'selector':{'" LABEL_REPLICA "':'true'},"
		"'ports':[{'name':'replicas','port':%d,'targetPort':%d,'protocol':'UDP'}]}}",
		REPLICAS_PORT, REPLICAS_PORT);
}

void peers_apply(struct plan *p, const struct inputs *in)
{
	const char *k = in->conf.deploy ? key(in) : NULL;
	struct json *data;

	if (!k)
		return;
	data = telemetry_bus_login(in, bus_quota_user(p->arena, in->ns));
	if (!data)
		data = json_object(p->arena);
	else if (!json_get(data, "ca.crt")) /* a missing entry would not replace an old one */
		json_set_str(p->arena, data, "ca.crt", "");
	json_set_str(p->arena, data, "key", k);
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':'" API_REPLICAS
			"'},'type':'Opaque','data':%j}",
			data),
		PLAN_UNOWNED | PLAN_UNRECORDED);
	plan_apply(p, headless_service(p->arena), PLAN_UNOWNED | PLAN_UNRECORDED);
}

/* A pod that shares no limits has no such series. */
static bool pod_lacks_replicas(const char *metrics, size_t expected)
{
	static const char series[] = "\ngateway_limit_replicas{state=\"here\"} ";
	const char *at = strstr(metrics, series);

	return at && strtoul(at + strlen(series), NULL, 10) < expected;
}

struct check peers_check(const struct inputs *in)
{
	const size_t ready = metrics_pods(in->world).n;

	if (ready > SHARE_MEMBERS || !replicas_may_be_joining(in) ||
		!metrics_have_new_pods(in->world))
		return CHECK_NONE;
	json_foreach (metrics, json_get(in->world->observed, "metrics"))
		if (pod_lacks_replicas(json_str(metrics), ready))
			return check_again(
				check_progressing(in->arena, CHECK_LIVE, REASON_REPLICAS_JOINING,
					"new pods have not found each other through DNS yet, so they count rate limits separately"),
				1);
	return CHECK_NONE;
}
