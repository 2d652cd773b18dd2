#include "tests/support/sharing.h"

#include "api-svc/pod/pod.h"
#include "api-svc/stage/reports.h"
#include "lib/api/gateway_pod.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/unit.h"

enum {
	STEPS = 8,
};

static struct {
	struct served *s;
	bool are_rollouts_held;
	bool are_reports_blocked;
	bool are_calls_made;
	struct json *reports; /* those that a test has set, by pod */
} cluster;

static struct vec objects_of(struct served *s, enum kind kind)
{
	struct vec slots = { 0 };

	vec_foreach (struct slot *, x, &s->memory.store.slots[kind])
		if (x->json && str_eq(x->ref.ns, "shop"))
			vec_add(s->arena, &slots, x);
	return slots;
}

/* Returns the Secrets (struct slot *) whose names begin with "<gateway>.". */
static struct vec packs_of(struct served *s, const char *gateway)
{
	const struct vec secrets = objects_of(s, KIND_SECRET);
	const char *prefix = arena_printf(s->arena, "%s.", gateway);
	struct vec packs = { 0 };

	vec_foreach (struct slot *, x, &secrets)
		if (str_starts(x->ref.name, prefix))
			vec_add(s->arena, &packs, x);
	return packs;
}

const char *sharing_file(struct served *s, const char *gateway, const char *file)
{
	const struct vec packs = packs_of(s, gateway);

	vec_foreach (const struct slot *, x, &packs)
		if (json_path(x->json, "data", file, NULL))
			return data_entry(s->arena, x->json, file, NULL);
	const char *shared = strchr(file, '_');

	return shared && shared != file ? sharing_file(s, gateway, shared) : NULL;
}

void sharing_assert_file(struct served *s, const char *gateway, const char *file, const char *text)
{
	const char *found = sharing_file(s, gateway, file);

	if (!found || !strstr(found, text))
		fail_msg("no %s in %s: %.2000s", text, file, found ? found : "(missing)");
}

/* ---- pods ---- */

static const char *pod_file(
	struct served *s, const struct json *pod, const char *api, const char *file)
{
	const char *gateway = meta_label(pod, LABEL_SHARED_GATEWAY);

	if (gateway)
		return sharing_file(s, gateway, arena_printf(s->arena, "%s_%s", api, file));
	return data_entry(s->arena, served_get(s, KIND_SECRET, pod_stage_secret(pod)), file, NULL);
}

static const char *pod_revision(struct served *s, const struct json *pod, const char *api)
{
	const char *candidate = pod_file(s, pod, api, "candidate.revision");

	return candidate ? candidate : pod_file(s, pod, api, "revision");
}

/* The report covers the credentials of Security "keys" and the deny list of "login". */
static struct json *pod_report(struct served *s, const struct json *pod, const char *api)
{
	struct arena *a = s->arena;
	const char *deny = pod_file(s, pod, api, "login.json");

	if (cluster.are_reports_blocked)
		return json_format(a, "{'error':'timed out'}");
	if (json_get(cluster.reports, ref_of(pod).name))
		return json_format(a, "{'body':%j}", json_get(cluster.reports, ref_of(pod).name));
	return json_prune(json_format(a,
		"{'body':{'revision':%s,'credentials':{'keys.json':%s},'files':{%s:%s}}}",
		pod_revision(s, pod, api), pod_file(s, pod, api, "keys.json.version"),
		arena_printf(a, "/etc/gateway/credentials/%s_login.json", api),
		deny ? arena_dupn(a, sha256_hex(a, deny, strlen(deny)), 16) : NULL));
}

static bool pods_respond(struct world *w, struct err *err UNUSED)
{
	const struct vec reports = reports_read(w);
	struct json *asked = json_object(w->arena);

	vec_foreach (const struct report *, r, &reports)
		if (report_is_wanted(w, r))
			json_set(w->arena, asked, r->name,
				pod_report(cluster.s, r->pod, w->root_ref.name));
	w->observed = json_format(w->arena, "{'reports':%j}", asked);
	return true;
}

static void call_make(struct served *s)
{
	const struct json *selector =
		json_path(served_get(s, KIND_SERVICE, "store"), "spec", "selector", NULL);
	const struct json *pod = served_get(s, KIND_POD, json_get_str(selector, "app"));

	json_foreach (label, selector)
		assert_true(str_eq(meta_label(pod, json_key(label)), json_str(label)));
	assert_non_null(pod_revision(s, pod, "store"));
}

/* ---- controllers ---- */

static void deployment_roll_out(struct served *s, const struct json *deployment)
{
	const struct json *template = json_path(deployment, "spec", "template", NULL);
	const char *name = ref_of(deployment).name;
	struct arena *a = s->arena;

	if (json_get_int(json_get(deployment, "status"), "observedGeneration", 0) ==
		meta_generation(deployment))
		return;
	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'apiVersion':'v1','kind':'Pod','metadata':{'namespace':'shop','name':%s,'labels':%j,"
				"'ownerReferences':[{'kind':'Deployment','name':%s,'uid':%s,'controller':true}]},"
				"'status':{'podIP':'192.0.2.1','conditions':[{'type':'Ready','status':'True'}]}}",
				name, json_path(template, "metadata", "labels", NULL), name,
				meta_uid(deployment))));
	struct json *pod = json_dup(a, served_get(s, KIND_POD, name));

	json_set(a, pod, "spec", json_dup(a, json_get(template, "spec")));
	store_update(&s->memory.store, ref_of(pod), pod, "test");
	served_put(s, "Deployment", name,
		arena_printf(a,
			"'status':{'observedGeneration':%d,'replicas':1,'updatedReplicas':1,'availableReplicas':1,"
			"'conditions':[{'type':'Progressing','reason':'NewReplicaSetAvailable'}]}",
			(int)meta_generation(deployment)));
}

static void garbage_collect(struct served *s, enum kind kind)
{
	const struct vec all = objects_of(s, kind);

	vec_foreach (const struct slot *, x, &all) {
		const struct json *owner = meta_controller(x->json);

		if (owner && !served_get(s, kind_by_name(json_get_str(owner, "kind")),
				     json_get_str(owner, "name")))
			memory_delete(&s->memory, kind, "shop", x->ref.name);
	}
}

size_t sharing_reconcile(struct served *s, enum kind kind, const char *name)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct msg wake = { .ref = { kind, "shop", name }, .cause = "test" };

	assert_false(runtime_reconcile(&s->rt, a, &wake, 1).again);
	if (cluster.are_calls_made)
		call_make(s);
	return arena_used(a);
}

void sharing_step(struct served *s)
{
	const struct vec apis = objects_of(s, KIND_API);
	const struct vec gateways = objects_of(s, KIND_SHARED_GATEWAY);

	s->memory.now_ms += 1000;
	for (enum kind kind = KIND_CONFIG_MAP; kind < KIND_COUNT; kind++)
		garbage_collect(s, kind);
	vec_foreach (const struct slot *, x, &apis) {
		sharing_reconcile(s, KIND_API, x->ref.name);
		if (!str_eq(json_get_str(status_condition(x->json, COND_BUILT), "status"), "True"))
			served_answer_build(s, x->ref.name);
	}
	vec_foreach (const struct slot *, x, &gateways)
		sharing_reconcile(s, KIND_SHARED_GATEWAY, x->ref.name);
	const struct vec deployments = objects_of(s, KIND_DEPLOYMENT);

	vec_foreach (const struct slot *, x, &deployments)
		if (!cluster.are_rollouts_held)
			deployment_roll_out(s, x->json);
}

void sharing_settle(struct served *s)
{
	for (int i = 0; i < STEPS; i++)
		sharing_step(s);
}

void sharing_settle_under_calls(struct served *s)
{
	cluster.are_calls_made = true;
	sharing_settle(s);
	cluster.are_calls_made = false;
}

void sharing_hold_rollouts(bool are_held)
{
	cluster.are_rollouts_held = are_held;
}

void sharing_block_reports(bool are_blocked)
{
	cluster.are_reports_blocked = are_blocked;
}

void sharing_add_pod(struct served *s, const char *name, bool is_ready, const char *report)
{
	struct arena *a = s->arena;
	struct json *labels =
		json_dup(a, json_path(served_get(s, KIND_POD, "team"), "metadata", "labels", NULL));

	json_set_str(a, labels, "pod-template-hash", name);
	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'apiVersion':'v1','kind':'Pod','metadata':{'namespace':'shop','name':%s,'labels':%j},"
				"'status':{'podIP':'192.0.2.2','conditions':[{'type':'Ready','status':%s}]}}",
				name, labels, is_ready ? "True" : "False")));
	sharing_set_report(s, name, report);
}

void sharing_set_report(struct served *s, const char *pod, const char *report)
{
	json_set(s->arena, cluster.reports, pod, json_format(s->arena, report));
}

/* ---- objects ---- */

struct served *sharing_new(struct arena *a)
{
	struct served *s = served_new(a);
	struct service *service = arena_alloc(a, sizeof(*service));

	*service = *s->rt.service;
	service->observe = pods_respond;
	s->rt.service = service;
	cluster.s = s;
	cluster.reports = json_object(a);
	cluster.are_rollouts_held = cluster.are_reports_blocked = cluster.are_calls_made = false;
	served_installation_key(s, 'k');
	served_put(s, "SharedGateway", "team", "'spec':{'replicas':1}");
	served_put(s, "Service", "products", "'spec':{'ports':[{'port':80}]}");
	return s;
}

struct served *sharing_with_member(struct arena *a)
{
	struct served *s = sharing_new(a);

	served_spec(s, "{'sharedGateway':'team'}");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	return s;
}

void sharing_add_member(struct served *s, const char *name, const char *base_path)
{
	served_put(s, "API", name,
		arena_printf(s->arena,
			"'spec':{'sharedGateway':'team','definition':{'configmapName':'doc'},'basePath':'%s'}",
			base_path));
}

void sharing_put_security(struct served *s, const char *name, const char *policy)
{
	struct arena *a = s->arena;
	const char *text = json_text(a, json_format(a, policy));

	served_put(s, "Secret", security_policy_name(a, name),
		arena_printf(a, "'data':{'" SECURITY_POLICY_KEY "':'%s'}",
			base64_encode(a, text, strlen(text))));
}

void sharing_says(
	struct served *s, enum kind kind, const char *name, const char *type, const char *text)
{
	const struct json *c = status_condition(served_get(s, kind, name), type);
	const char *found = c ? arena_printf(s->arena, "%s %s: %s", json_get_str(c, "status"),
					json_get_str(c, "reason"), json_get_str(c, "message"))
			      : "absent";

	if (!strstr(found, text))
		fail_msg("%s of %s is \"%s\", expected \"%s\"", type, name, found, text);
}

const char *sharing_noise(struct served *s, const char *seed, size_t n)
{
	struct str text;

	str_init(&text, s->arena, 2 * n);
	while (text.len < n) {
		seed = sha256_hex(s->arena, seed, strlen(seed));
		str_add(&text, seed);
	}
	return text.ptr;
}

void sharing_protect(struct served *s)
{
	sharing_put_security(s, "login", SHARING_JWT("eve"));
	sharing_put_security(s, "keys", SHARING_KEYS("first"));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_spec(s, "{'security':['login','keys']}");
}

void sharing_put_policy(struct served *s, const char *spec)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'APIPolicy','metadata':{'name':'company'},'spec':%s}", spec));
}
