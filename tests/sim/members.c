#include "tests/sim/members.h"

#include "api-svc/names.h"
#include "api-svc/stage/footprint.h"
#include "api-svc/stage/stage.h"
#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/orphan.h"
#include "lib/plan/reasons.h"
#include "tests/sim/gateways.h"
#include "tests/sim/hosts.h"
#include "tests/sim/platform.h"
#include "tests/sim/process.h"
#include "tests/sim/sim.h"

static const struct json *namesake_get(struct sim *s, enum kind kind, struct ref ref)
{
	return store_get(&s->store, (struct ref){ kind, ref.ns, ref.name });
}

/* Returns the SharedGateway that a Service selects, or NULL for an API's own pods. */
static const char *service_gateway(const struct json *service)
{
	return json_str(json_path(service, "spec", "selector", LABEL_SHARED_GATEWAY, NULL));
}

static const char *api_gateway(const struct json *api)
{
	return json_get_str(json_get(api, "spec"), "sharedGateway");
}

static bool api_owns(const struct json *api, const struct json *child)
{
	return api && child &&
	       (object_is_orphan(child) ||
		       str_eq(json_get_str(meta_controller(child), "uid"), meta_uid(api)));
}

static bool service_selects(const struct json *service, const struct slot *pod)
{
	json_foreach (label, json_path(service, "spec", "selector", NULL))
		if (!str_eq(meta_label(pod->json, json_key(label)), json_str(label)))
			return false;
	return service && str_eq(ref_of(service).ns, pod->ref.ns);
}

/* Returns whether the Service selects pods, and all ready ones serve its API. With a revision, they
 * must serve that one. */
static bool service_is_served(struct sim *s, const struct json *service, const char *revision)
{
	bool has_pods = false;

	vec_foreach (const struct slot *, pod, &s->store.slots[KIND_POD]) {
		if (!service_selects(service, pod))
			continue;
		const struct json *report = gateways_report(s, pod->json, ref_of(service).name);
		const char *served = json_get_str(report, "revision");

		if (report && (!served || (revision && !str_eq(served, revision))))
			return false;
		/* Here, a Deployment can be available before its dedicated pods have started. */
		has_pods |= report || !service_gateway(service);
	}
	return has_pods;
}

/* Returns whether the user has deleted the object at or after that time. */
static bool user_has_deleted(struct sim *s, struct ref ref, int64_t since_us)
{
	vec_foreach (const struct task *, t, &s->deletions)
		if (ref_eq(t->ref, ref) && t->due_us >= since_us)
			return true;
	return false;
}

/* Returns whether a stalled reconcile may have seen the object before its deletion. No precondition
 * covers two objects, so it then moves the Service, and the next reconcile moves it back. */
static bool stall_may_hide_deletion(struct sim *s, struct ref ref)
{
	vec_foreach (const struct change *, c, &s->store.history[ref.kind])
		if (ref_eq(c->ref, ref) && !c->after && c->at_us >= s->now_us - STALL_US)
			return sim_may_be_stalled(s);
	return false;
}

static void service_check(struct sim *s, const struct change *c)
{
	const char *to = service_gateway(c->after);
	const struct ref destination = { to ? KIND_SHARED_GATEWAY : KIND_DEPLOYMENT, c->ref.ns,
		to ? to : c->ref.name };

	if (str_eq(service_gateway(c->before), to) ||
		!api_owns(namesake_get(s, KIND_API, c->ref), c->before) ||
		user_has_deleted(s, destination, s->now_us - RECONCILE_US) ||
		stall_may_hide_deletion(s, destination))
		return;
	if (service_is_served(s, c->before, NULL) && !service_is_served(s, c->after, NULL))
		sim_violated(s, "%s moves to %s, which does not serve the API",
			ref_text(s->arena, c->ref), ref_text(s->arena, destination));
}

static void deployment_deletion_check(struct sim *s, const struct change *c)
{
	const struct json *service = namesake_get(s, KIND_SERVICE, c->ref);

	if (api_owns(namesake_get(s, KIND_API, c->ref), c->before) && service &&
		!service_gateway(service) && !user_has_deleted(s, c->ref, s->now_us))
		sim_violated(s, "%s is deleted while the API's Service selects it",
			ref_text(s->arena, c->ref));
}

static bool pack_has(struct arena *a, const struct json *pack, const char *member, const char *file)
{
	return json_path(pack, "data", arena_printf(a, "%s_%s", member, file), NULL) != NULL;
}

/* Returns whether the pack has the member of a deleted API with the same name. */
static bool pack_has_predecessor(struct sim *s, const struct json *pack, const struct slot *api)
{
	const char *note = meta_annotation(pack, "apim.wso2.com/members");
	const char *uid = arena_printf(s->arena, "\"%s\"", meta_uid(api->json));

	return !(note && strstr(note, uid)) && user_has_deleted(s, api->ref, 0);
}

static bool pack_has_member(struct arena *a, const struct json *pack, const char *member)
{
	return pack_has(a, pack, member, STAGE_ACCEPTED) ||
	       pack_has(a, pack, member, STAGE_CANDIDATE);
}

static bool offer_is_only_contested(struct arena *a, const struct json *offer)
{
	const struct stage candidate = stage_of_data(a, json_get(offer, "data"), true);
	const struct footprint footprint = footprint_read(a, &candidate);

	return !json_path(offer, "data", STAGE_ACCEPTED, NULL) &&
	       (vec_has_str(&footprint.paths.base, PLATFORM_CONTESTED_PATH) ||
		       vec_has_str(&footprint.paths.hosts, HOSTS_CONTESTED));
}

/* A new or restored API has no accepted revision yet. If an edit then gives it a base path or a
 * host that may be taken, its gateway has nothing to fall back on. */
static bool member_may_lack_revision(struct sim *s, struct ref api, const char *gateway)
{
	const struct ref offer = { KIND_SECRET, api.ns, names_member(s->arena, api.name, gateway) };

	vec_foreach (const struct change *, c, &s->store.history[KIND_SECRET])
		if (ref_eq(c->ref, offer) && c->at_us >= s->now_us - RECONCILE_US &&
			offer_is_only_contested(s->arena, c->before))
			return true;
	return offer_is_only_contested(s->arena, store_get(&s->store, offer));
}

static void pack_check(struct sim *s, const struct change *c)
{
	vec_foreach (const struct slot *, api, &s->store.slots[KIND_API]) {
		const struct json *service = namesake_get(s, KIND_SERVICE, api->ref);

		if (!str_eq(api->ref.ns, c->ref.ns) || !api_owns(api->json, service) ||
			!str_eq(service_gateway(service), meta_label(c->after, LABEL_OWNER)))
			continue;
		if (pack_has_member(s->arena, c->before, api->ref.name) &&
			!pack_has_member(s->arena, c->after, api->ref.name) &&
			!pack_has_predecessor(s, c->before, api) &&
			!member_may_lack_revision(s, api->ref, service_gateway(service)))
			sim_violated(s, "%s drops %s while its Service selects that gateway",
				ref_text(s->arena, c->ref), ref_text(s->arena, api->ref));
	}
}

void members_check_change(struct sim *s, const struct change *c)
{
	if (c->ref.kind == KIND_DEPLOYMENT && !c->after)
		deployment_deletion_check(s, c);
	if (!c->before || !c->after)
		return;
	if (c->ref.kind == KIND_SERVICE)
		service_check(s, c);
	if (c->ref.kind == KIND_SECRET && str_eq(meta_label(c->after, LABEL_OWNER_KIND),
						  kind_info(KIND_SHARED_GATEWAY)->token))
		pack_check(s, c);
}

static void api_check_quiet(struct sim *s, const struct slot *api)
{
	const struct json *service = namesake_get(s, KIND_SERVICE, api->ref);
	const char *revision = json_get_str(json_get(api->json, "status"), "revision");
	const char *gateway = api_gateway(api->json);

	if (!str_eq(service_gateway(service), gateway) ||
		(gateway && !service_is_served(s, service, revision ? revision : "")))
		sim_violated(s, "the Service of %s does not lead to its revision",
			ref_text(s->arena, api->ref));
	if (gateway && namesake_get(s, KIND_DEPLOYMENT, api->ref))
		sim_violated(s, "member %s keeps its own pods", ref_text(s->arena, api->ref));
}

static void pod_check_quiet(struct sim *s, const struct slot *pod)
{
	json_foreach (member, json_path(pod->json, "status", "report", "members", NULL)) {
		const struct ref api = { KIND_API, pod->ref.ns, json_key(member) };

		if (!str_eq(api_gateway(store_get(&s->store, api)),
			    meta_label(pod->json, LABEL_SHARED_GATEWAY)))
			sim_violated(s, "%s still serves %s", ref_text(s->arena, pod->ref),
				ref_text(s->arena, api));
	}
}

void members_check_quiet(struct sim *s)
{
	vec_foreach (const struct slot *, api, &s->store.slots[KIND_API])
		if (api->json)
			api_check_quiet(s, api);
	vec_foreach (const struct slot *, pod, &s->store.slots[KIND_POD])
		pod_check_quiet(s, pod);
}
