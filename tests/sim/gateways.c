#include "tests/sim/gateways.h"

#include <string.h>

#include "api-svc/pod/pod.h"
#include "api-svc/stage/reports.h"
#include "api-svc/stage/stage.h"
#include "api-svc/workload/workload.h"
#include "lib/api/gateway_pod.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "tests/sim/sim.h"

enum {
	REFRESH_MS = 400,    /* after a change of the pod */
	SYNC_MS = 60 * 1000, /* after a change of only the Secret */
	SEEN_MS = 60 * 1000, /* a pod of this age is in every list */
};

static const char kubelet[] = "kubelet";

static const struct json *pod_report(const struct json *pod)
{
	return json_path(pod, "status", "report", NULL);
}

/* Returns the sources of a shared pod's volume with the members, or NULL for any other pod. */
static const struct json *pod_packs(const struct json *pod)
{
	return json_path(
		pod_member(pod, "volumes", POD_MEMBERS_VOLUME), "projected", "sources", NULL);
}

static const char *pack_name(const struct json *source)
{
	return json_get_str(json_get(source, "secret"), "name");
}

const struct json *gateways_report(struct sim *s, const struct json *pod, const char *api)
{
	const struct json *members = json_get(pod_report(pod), "members");

	if (!members)
		return pod_report(pod);
	return json_get(members, api) ? json_get(members, api)
				      : json_format(s->arena, "{'files':{},'gateway':{}}");
}

static bool pod_mounts(const struct slot *x, struct ref secret)
{
	json_foreach (source, pod_packs(x->json))
		if (str_eq(pack_name(source), secret.name))
			return str_eq(x->ref.ns, secret.ns);
	return str_eq(x->ref.ns, secret.ns) && str_eq(pod_stage_secret(x->json), secret.name);
}

/* ---- kubelet and gateway ---- */

static bool entry_has_bad_issuer(struct arena *a, const struct json *secret, const char *entry)
{
	const char *text = data_entry(a, secret, entry, NULL);

	return text && strstr(text, GATEWAYS_BAD_ISSUER);
}

static struct json *report_make(struct arena *a, const struct json *secret)
{
	const char *accepted = data_entry(a, secret, STAGE_ACCEPTED_REVISION, NULL);
	const char *candidate = data_entry(a, secret, STAGE_CANDIDATE_REVISION, NULL);
	struct json *report =
		json_format(a, "{'revision':%s,'credentials':{},'files':{}}", accepted);

	if (entry_has_bad_issuer(a, secret, STAGE_CANDIDATE) &&
		!entry_has_bad_issuer(a, secret, STAGE_ACCEPTED))
		json_set(a, report, "refused",
			json_format(a, "{'revision':%s,'message':'no keys'}", candidate));
	else if (candidate)
		json_set_str(a, report, "revision", candidate);
	return report;
}

static const struct json *mount_get(struct sim *s, const struct json *pod, const char *name)
{
	return name ? store_get(&s->store, (struct ref){ KIND_SECRET, ref_of(pod).ns, name })
		    : NULL;
}

/* Adds the report on each member of a pack. */
static void pack_load(struct arena *a, const struct json *pack, struct json *reports)
{
	struct json *secrets = json_object(a);

	json_foreach (entry, json_get(pack, "data")) {
		const size_t n = strcspn(json_key(entry), "_");

		if (json_key(entry)[n] == '\0')
			continue;
		struct json *secret = json_sub(a, secrets, arena_dupn(a, json_key(entry), n));

		json_set_str(a, secret, "kind", "Secret");
		json_set_str(
			a, json_sub(a, secret, "data"), json_key(entry) + n + 1, json_str(entry));
	}
	json_foreach (secret, secrets)
		json_set(a, reports, json_key(secret), report_make(a, secret));
}

/* Returns the report that the pod's Secrets lead to, or NULL while one of them is missing. */
static struct json *mounts_load(struct sim *s, const struct json *pod)
{
	const struct json *stage = mount_get(s, pod, pod_stage_secret(pod));
	struct json *report = json_object(s->arena);

	if (!pod_packs(pod))
		return stage ? report_make(s->arena, stage) : NULL;
	json_foreach (source, pod_packs(pod)) {
		const struct json *pack = mount_get(s, pod, pack_name(source));

		if (!pack)
			return NULL;
		pack_load(s->arena, pack, json_sub(s->arena, report, "members"));
	}
	return report;
}

static void pod_loads(struct sim *s, struct task *t)
{
	const struct json *pod = store_get(&s->store, t->ref);
	struct arena *a = s->arena;
	struct json *report = mounts_load(s, pod);
	struct json *status;

	if (!report || json_equal(report, pod_report(pod)))
		return;
	status =
		pod_report(pod)
			? json_dup(a, json_get(pod, "status"))
			: json_format(a,
				  "{'podIP':'192.0.2.1','startedMs':%l,'conditions':[{'type':'Ready','status':'True'}]}",
				  s->now_us / US_PER_MS);
	sim_trace(s, kubelet, "%s reports %s", ref_text(a, t->ref), json_text(a, report));
	if (!pod_packs(pod))
		json_set_bool(a, json_sub(a, status, "hasServed"), json_get_str(report, "revision"),
			true);
	json_set(a, status, "report", report);
	store_set_status(&s->store, t->ref, t->uid, status, kubelet);
}

static void load_later(struct sim *s, const struct json *pod, int64_t ms)
{
	sim_at(s, s->now_us + (ms / 2 + (int64_t)chance_of(&s->chance, (uint64_t)ms)) * US_PER_MS,
		(struct task){ .run = pod_loads, .ref = ref_of(pod), .uid = meta_uid(pod) });
}

/* Returns how the names of a template's pods begin, or NULL if those pods are not simulated. */
static const char *template_prefix(struct arena *a, const struct json *template)
{
	if (pod_packs(template))
		return arena_printf(a, "%s-%.8s", meta_label(template, LABEL_SHARED_GATEWAY),
			json_sha256(a, template));
	return pod_stage_secret(template);
}

/* Returns the spec of a template's pods. The operator reads a pod's hosts from its container. */
static const struct json *pod_spec(struct arena *a, const struct json *template)
{
	const struct json *spec = json_get(template, "spec");
	const struct json *container = json_first(json_get(spec, "containers"));

	if (pod_variable(template, json_get_str(container, "name"), HOST_LIST_VARIABLE))
		return spec;
	return json_format(a, "{'volumes':%j}", json_get(spec, "volumes"));
}

void gateways_create(struct sim *s, const struct json *deployment)
{
	const struct json *template = json_path(deployment, "spec", "template", NULL);
	const int64_t replicas = json_get_int(json_get(deployment, "spec"), "replicas", 1);
	const char *prefix = template_prefix(s->arena, template);
	const struct kube_ops k = store_ops(&s->store);
	const struct ref owner = ref_of(deployment);
	struct err ignored;

	for (int i = 0; prefix && i < replicas; i++)
		(void)!k.create(k.self, s->arena,
			json_format(s->arena,
				"{'apiVersion':'v1','kind':'Pod','metadata':{'name':%s,'namespace':%s,'labels':%j,"
				"'ownerReferences':[{'kind':'Deployment','name':%s,'uid':%s}]},'spec':%j}",
				arena_printf(s->arena, "%s-%s-%d", prefix, meta_uid(deployment), i),
				owner.ns, json_path(template, "metadata", "labels", NULL),
				owner.name, meta_uid(deployment), pod_spec(s->arena, template)),
			kubelet, NULL, &ignored);
}

void gateways_delete_old(struct sim *s, const struct json *deployment)
{
	const char *prefix =
		template_prefix(s->arena, json_path(deployment, "spec", "template", NULL));
	const struct kube_ops k = store_ops(&s->store);
	const struct ref owner = ref_of(deployment);
	struct err ignored;

	vec_foreach (const struct slot *, x, &s->store.slots[KIND_POD])
		if (str_eq(x->ref.ns, owner.ns) &&
			str_eq(meta_label(x->json, LABEL_GATEWAY), owner.name) &&
			!(prefix && str_starts(x->ref.name, prefix)))
			(void)!k.remove(k.self, s->arena, x->ref, NULL, &ignored);
}

void gateways_observe(struct sim *s, struct world *w)
{
	const struct vec reports = reports_read(w);
	struct arena *a = w->arena;
	struct json *observed = json_object(a);

	vec_foreach (const struct report *, r, &reports) {
		const struct json *body =
			gateways_report(s, store_get(&s->store, ref_of(r->pod)), w->root_ref.name);

		if (report_is_wanted(w, r))
			json_set(a, json_sub(a, observed, "reports"), r->name,
				body ? json_format(a, "{'status':200,'body':%j}", body)
				     : json_format(a, "{'error':'timed out'}"));
	}
	w->observed = observed;
}

/* ---- invariants ---- */

/* A paused process may act on what it saw minutes ago, and a first gateway that a crash has left
 * unrecorded is taken for new. Later reconciles correct both. */
static void check_served(struct sim *s, struct ref secret, const char *revision, const char *claim)
{
	if (sim_may_be_stalled(s))
		return;
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_POD]) {
		const struct json *status = json_get(x->json, "status");

		if (pod_mounts(x, secret) && !json_path(status, "hasServed", revision, NULL) &&
			json_get_int(status, "startedMs", INT64_MAX) <
				s->now_us / US_PER_MS - SEEN_MS)
			sim_violated(s, "revision %s is %s, but %s has never served it", revision,
				claim, ref_text(s->arena, x->ref));
	}
}

static const char *api_revision(const struct json *api)
{
	return json_get_str(json_get(api, "status"), "revision");
}

static void secret_see(struct sim *s, const struct change *c)
{
	const char *before = data_entry(s->arena, c->before, STAGE_ACCEPTED_REVISION, NULL);
	const char *after = data_entry(s->arena, c->after, STAGE_ACCEPTED_REVISION, NULL);
	const struct ref api = { KIND_API, c->ref.ns, meta_label(c->after, LABEL_OWNER) };

	if (before && after && !str_eq(before, after) && api_revision(store_get(&s->store, api)))
		check_served(s, c->ref, after, "accepted");
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_POD])
		if (pod_mounts(x, c->ref))
			load_later(s, x->json, pod_report(x->json) ? SYNC_MS : REFRESH_MS);
}

static void api_see(struct sim *s, const struct change *c)
{
	const struct json *d =
		store_get(&s->store, (struct ref){ KIND_DEPLOYMENT, c->ref.ns, c->ref.name });
	const char *secret = pod_stage_secret(json_path(d, "spec", "template", NULL));

	if (secret && !json_path(c->after, "status", "sharedGateways", NULL) &&
		api_revision(c->before) && !str_eq(api_revision(c->before), api_revision(c->after)))
		check_served(s, (struct ref){ KIND_SECRET, c->ref.ns, secret },
			api_revision(c->after), "in the status");
}

void gateways_see(struct sim *s, const struct change *c)
{
	if (c->ref.kind == KIND_POD && (pod_stage_secret(c->after) || pod_packs(c->after)) &&
		(!c->before || !str_eq(c->writer, kubelet)))
		load_later(s, c->after, REFRESH_MS);
	if (c->ref.kind == KIND_SECRET && c->after)
		secret_see(s, c);
	if (c->ref.kind == KIND_API && api_revision(c->after))
		api_see(s, c);
}

void gateways_check_quiet(struct sim *s)
{
	vec_foreach (const struct slot *, x, &s->store.slots[KIND_POD]) {
		const struct ref api = { KIND_API, x->ref.ns, meta_label(x->json, LABEL_GATEWAY) };

		if (api.name && !pod_packs(x->json) &&
			!str_eq(json_get_str(pod_report(x->json), "revision"),
				api_revision(store_get(&s->store, api))))
			sim_violated(s, "%s does not serve the revision of its API",
				ref_text(s->arena, x->ref));
	}
}
