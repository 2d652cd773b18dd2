#include "endpoint-svc/endpoint.h"

#include "endpoint-svc/backend.h"
#include "endpoint-svc/retained_ports.h"
#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/api/targetendpoint.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/conf/metrics.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/deployment.h"
#include "lib/plan/drain.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	/* The watcher does not see a change of the spec that turns out to be none. */
	KNATIVE_RECHECK_S = 2,
	NOT_SERVED_S = 30, /* Knative may be installed later */
};

/* The configuration that backends depend on. */
static const enum conf_object conf_used[] = { CONF_CONTROLLER, CONF_HPA, CONF_REGISTRY };

/* What a workload may consist of: the first three of a Deployment of its own, the last of a
 * serverless one. */
static const enum kind workload[] = { KIND_HPA, KIND_DEPLOYMENT, KIND_SERVICE,
	KIND_KNATIVE_SERVICE };

static bool is_part(enum kind kind, const struct target_endpoint *te)
{
	return target_endpoint_has_workload(te) &&
	       (kind == KIND_KNATIVE_SERVICE) == (te->mode == MODE_SERVERLESS);
}

static const char *child_name(struct arena *a, enum kind kind, const char *te)
{
	return kind == KIND_HPA ? backend_hpa_name(a, te) : te;
}

static const char *pods_selector(const struct world *w)
{
	return arena_printf(w->arena, LABEL_TARGET_ENDPOINT "=%s", w->root_ref.name);
}

/* The pods of a deleted Deployment may still run until a reconcile has seen them stop. */
static void need_removed_pods(const struct world *w, struct needs *n)
{
	struct child recorded;

	if (status_condition(w->root, COND_RECONCILING) ||
		world_child(w, KIND_DEPLOYMENT, w->root_ref.name, &recorded))
		need_recent_list(n, KIND_POD, w->root_ref.ns, pods_selector(w), NULL);
}

/* What earlier reconciles left behind must be looked at before it is deleted. */
static void need_leftovers(const struct world *w, const struct target_endpoint *te, struct needs *n)
{
	struct child recorded;

	for (size_t i = 0; i < ARRAY_LEN(workload); i++) {
		const char *name = child_name(n->arena, workload[i], w->root_ref.name);

		if (!is_part(workload[i], te) && world_child(w, workload[i], name, &recorded))
			need_child(n, workload[i], w->root_ref.ns, name);
		if (te->mode == MODE_SIDECAR && world_child(w, workload[i], name, &recorded))
			retained_need_callers(w, n);
	}
	if (!is_part(KIND_DEPLOYMENT, te) && name_is_service(w->root_ref.name))
		need_removed_pods(w, n);
}

void endpoint_needs(const struct world *w, struct needs *n)
{
	struct target_endpoint te;
	struct findings ignored;

	if (!w->root)
		return;
	findings_init(&ignored, n->arena);
	target_endpoint_decode(n->arena, w->root, &te, &ignored);
	need_leftovers(w, &te, n);
	if (!target_endpoint_has_workload(&te)) {
		if (te.mode != MODE_SIDECAR)
			need_input(n, KIND_SERVICE, w->root_ref.ns, w->root_ref.name);
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(conf_used); i++)
		need_input(n, KIND_CONFIG_MAP, w->system_ns, conf_object_name(conf_used[i]));
	need_input(n, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	need_child(n, te.mode == MODE_SERVERLESS ? KIND_KNATIVE_SERVICE : KIND_DEPLOYMENT,
		w->root_ref.ns, w->root_ref.name);
	if (te.mode != MODE_SERVERLESS)
		retained_need(w, &te, n);
	deployment_need_pods(w, n);
}

static void read_conf(struct plan *p, struct conf *ret)
{
	const struct world *w = p->world;
	const struct json *status = world_get(w, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	struct conf_input in = { 0 };
	struct findings f;

	findings_init(&f, p->arena);
	for (size_t i = 0; i < ARRAY_LEN(conf_used); i++)
		conf_input_set(&in, conf_used[i],
			world_get(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(conf_used[i])),
			status);
	conf_read(p->arena, &in, ret, &f);
	plan_warn_configuration(p, &f);
}

/* What the TargetEndpoint does not say is the configuration's. */
static void complete(struct arena *a, struct target_endpoint *te, const struct conf *conf)
{
	resources_default(&te->resources, &conf->backend);
	te->image = conf_image_on_nodes(a, &conf->registry, te->image);
	te->confined = conf->tenant_isolation;
	if (te->max_replicas == 0)
		te->max_replicas = conf->backend_max_replicas;
	if (te->max_replicas < te->min_replicas)
		te->max_replicas = te->min_replicas;
}

/* ---- workload ---- */

static const struct json *live_deployment(const struct plan *p)
{
	const struct world *w = p->world;

	return world_get(w, KIND_DEPLOYMENT, w->root_ref.ns, w->root_ref.name);
}

static struct check rollout_check(
	const struct plan *p, const struct target_endpoint *te, const struct json *deployment)
{
	struct arena *a = p->arena;
	const char *rolling = arena_printf(a,
		"Deployment \"%s\" is rolling out; a pod is ready when port %lld accepts connections",
		te->name, (long long)target_endpoint_port(te)->target_port);
	const struct rollout_messages messages = { .changing = rolling,
		.starting = rolling,
		.available = arena_printf(a, "Deployment \"%s\" is available", te->name),
		.stuck = arena_printf(a,
			"Deployment \"%s\" exceeded its progress deadline; see kubectl describe pod",
			te->name) };

	return deployment_check(p->world,
		!str_eq(meta_annotation(live_deployment(p), ANNOTATION_SPEC_HASH),
			meta_annotation(deployment, ANNOTATION_SPEC_HASH)),
		&messages);
}

/* They lead to names: while pods are replaced, each is asked at the number that it has itself. */
static struct json *service_ports(struct plan *p, const struct target_endpoint *te)
{
	struct json *retained = retained_ports(p->world, te);
	struct json *list = json_array(p->arena);

	vec_foreach (const struct target_port *, port, &te->ports)
		json_add(list, json_format(p->arena,
				       "{'name':%s,'port':%l,'targetPort':%s,'protocol':'TCP'}",
				       retained_port_name(p->world, retained, port), port->port,
				       target_endpoint_port_name(te, port)));
	json_foreach (port, retained)
		json_add(list, json_dup(p->arena, port));
	return list;
}

static void run(struct plan *p, const struct target_endpoint *te, const struct conf *conf)
{
	const struct json *live = live_deployment(p);
	/* Once it exists the autoscaler decides; what it decided is repeated, because a field that
	 * we no longer applied would go back to its default. */
	const struct backend b = { .te = te,
		.labels = json_path(p->world->root, "metadata", "labels", NULL),
		.metrics = conf->backend_metrics,
		.behavior = metrics_behavior(p->arena, conf->scale_up_window_s),
		.inherited_labels = &conf->inherited_labels,
		.pull_secrets = &conf->registry.pull_secrets,
		.ports = service_ports(p, te),
		.live_hash = meta_annotation(live, ANNOTATION_SPEC_HASH),
		.replicas = json_get_int(json_get(live, "spec"), "replicas", te->min_replicas) };
	struct json *deployment = backend_deployment(p->arena, &b);

	plan_apply(p, deployment, 0);
	deployment_retry_refused_pods(p, te->min_replicas);
	plan_check(p, rollout_check(p, te, deployment));
	plan_check(p, deployment_replicas_check(p->world, te->min_replicas));
	plan_check(p, deployment_drain_check(p->world, 0));
	plan_apply(p, backend_service(p->arena, &b), 0);
	plan_apply(p, backend_hpa(p->arena, &b), 0);
}

/* ---- serverless ---- */

static struct check knative_check(const struct world *w, const struct json *service)
{
	const char *name = w->root_ref.name;
	const struct json *live = world_get(w, KIND_KNATIVE_SERVICE, w->root_ref.ns, name);
	const char *state = child_state(w->arena, KIND_KNATIVE_SERVICE, live);
	const char *why = json_get_str(status_condition(live, "Ready"), "message");
	const bool changes = !str_eq(meta_annotation(live, ANNOTATION_SPEC_HASH),
		meta_annotation(service, ANNOTATION_SPEC_HASH));

	if (!changes && str_eq(state, "Ready"))
		return check_ok(w->arena, COND_PROGRAMMED, REASON_APPLIED,
			"Knative Service \"%s\" is ready", name);
	if (!changes && str_eq(state, "Failed"))
		return check_failed(w->arena, COND_PROGRAMMED, REASON_UNAVAILABLE, PATIENCE_NONE,
			"Knative Service \"%s\" is not ready: %s", name,
			why ? why : "see its conditions");
	return check_again(check_progressing(w->arena, COND_PROGRAMMED, REASON_PROGRESSING,
				   "Knative Service \"%s\" is rolling out", name),
		live && changes ? KNATIVE_RECHECK_S : 0);
}

static bool knative_is_missing(const struct world *w)
{
	const struct object *o =
		world_find(w, KIND_KNATIVE_SERVICE, w->root_ref.ns, w->root_ref.name);

	return o && o->no_kind;
}

static void run_serverless(
	struct plan *p, const struct target_endpoint *te, const struct conf *conf)
{
	const struct world *w = p->world;
	const struct json *live =
		world_get(w, KIND_KNATIVE_SERVICE, w->root_ref.ns, w->root_ref.name);
	const struct backend b = { .te = te,
		.labels = json_path(w->root, "metadata", "labels", NULL),
		.inherited_labels = &conf->inherited_labels,
		.pull_secrets = &conf->registry.pull_secrets,
		.live_hash = meta_annotation(live, ANNOTATION_SPEC_HASH) };
	struct json *service;

	if (knative_is_missing(w)) {
		plan_check(p,
			check_again(
				check_failed(p->arena, COND_PROGRAMMED, REASON_KIND_NOT_SERVED,
					PATIENCE_LATE,
					"mode serverless needs Knative Serving, which this cluster does not have; install it, or choose "
					"privateJet or sidecar"),
				NOT_SERVED_S));
		return;
	}
	service = backend_knative(p->arena, &b);
	plan_check(p, knative_check(w, service));
	plan_apply(p, service, 0);
}

/* ---- what is not run any more ---- */

/* In another mode it was run in another way. What becomes a sidecar is run on until the gateways
 * have one. */
static void remove_leftovers(struct plan *p, const struct target_endpoint *te)
{
	const struct world *w = p->world;

	if ((te->mode == MODE_SIDECAR && retained_is_called(w)) ||
		(te->mode == MODE_SERVERLESS && knative_is_missing(w)))
		return;
	for (size_t i = 0; i < ARRAY_LEN(workload); i++) {
		struct ref r = { workload[i], w->root_ref.ns,
			child_name(p->arena, workload[i], te->name) };
		const struct json *live = world_get(w, r.kind, r.ns, r.name);

		if (!is_part(workload[i], te) && backend_is_of(live, meta_uid(w->root)))
			plan_delete(p, r, meta_uid(live));
	}
	if (!is_part(KIND_DEPLOYMENT, te))
		plan_check(p, drain_check(w, &(struct drain){ .selector = pods_selector(w),
						     .is_removed = true }));
}

/* A Service that is recorded as our own is being deleted. The next reconcile reads it as a
 * dependency. */
static struct check service_check(const struct world *w, const struct target_endpoint *te)
{
	const struct json *service = world_get(w, KIND_SERVICE, te->ns, te->name);
	struct check c = CHECK_NONE;
	struct child own;

	if (!service || backend_is_of(service, meta_uid(w->root)))
		c = check_failed(w->arena, COND_BACKENDS_READY, REASON_SERVICE_NOT_FOUND,
			PATIENCE_LATE,
			"Service \"%s\" not found in namespace \"%s\"; create it, or set spec.deploy.dockerImage",
			te->name, te->ns);
	else if (!target_endpoint_fits_service(te, service))
		c = check_failed(w->arena, COND_BACKENDS_READY, REASON_SERVICE_NOT_FOUND,
			PATIENCE_LATE,
			"Service \"%s\" has no port %lld; add it there, or correct the TargetEndpoint's port",
			te->name, (long long)target_endpoint_port(te)->port);
	return check_again(c, world_child(w, KIND_SERVICE, te->name, &own) ? PLAN_POLL_S : 0);
}

/* The backend runs elsewhere, or in the gateway's pod. */
static void run_nothing(struct plan *p, const struct target_endpoint *te)
{
	plan_check(p,
		check_ok(p->arena, COND_PROGRAMMED, REASON_NO_WORKLOAD, "%s",
			te->mode == MODE_SIDECAR
				? "runs as a sidecar in the pods of the gateways that use it"
				: "spec.deploy.dockerImage is empty: the existing Service is used"));
	if (te->mode != MODE_SIDECAR)
		plan_check(p, service_check(p->world, te));
}

/* ---- reconcile ---- */

static void publish_readiness(struct plan *p)
{
	const struct condition *ready = plan_condition_get(p, COND_READY);
	const struct json *before = status_condition(p->world->root, COND_READY);
	bool is_ready = str_eq(ready->status, "True");

	if (is_ready == str_eq(json_get_str(before, "status"), "True"))
		return;
	plan_cloud_event(p, is_ready ? "endpoint.ready" : "endpoint.unready",
		json_format(p->arena, "{'url':%s,'reason':%s,'message':%s}",
			json_get_str(p->status, "url"), ready->reason, ready->message));
}

static void decide(struct plan *p, struct target_endpoint *te, struct findings *f)
{
	bool has_workload = target_endpoint_has_workload(te);
	struct conf conf;

	if (has_workload) {
		read_conf(p, &conf);
		plan_inherit_labels(p, conf.inherited_labels);
		complete(p->arena, te, &conf);
	}
	plan_check(p, accepted_check(p->arena, f));
	plan_check(p, unused_fields_check(p->arena, f));
	if (findings_fatal(f)) {
		plan_check(p, check_blocked(p->arena, COND_PROGRAMMED, COND_ACCEPTED));
		return;
	}
	json_set_str(p->arena, p->status, "url",
		te->mode == MODE_SIDECAR ? target_endpoint_local_url(p->arena, te)
					 : target_endpoint_url(p->arena, te));
	remove_leftovers(p, te);
	if (!has_workload)
		run_nothing(p, te);
	else if (te->mode == MODE_SERVERLESS)
		run_serverless(p, te, &conf);
	else
		run(p, te, &conf);
}

bool endpoint_reconcile(const struct world *w, struct plan *p, struct err *err)
{
	struct target_endpoint te;
	struct findings f;

	(void)err;
	if (!w->root || meta_deleting(w->root))
		return true;
	findings_init(&f, p->arena);
	target_endpoint_decode(p->arena, w->root, &te, &f);
	json_set_str(
		p->arena, p->status, STATUS_OBSERVED_LABELS, labels_version(p->arena, w->root));
	plan_check(p, retained_check(w));
	decide(p, &te, &f);
	plan_readiness(p);
	publish_readiness(p);
	return true;
}
