#include "builder-svc/build/action.h"

#include "builder-svc/build/auth.h"
#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "lib/api/api.h"
#include "lib/api/gateway_pod.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/conf/pull.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

void action_start(const struct build *b, struct plan *p)
{
	b->builder->start(b, p);
}

void action_discard(const struct build *b, struct plan *p)
{
	b->builder->discard(b, p);
}

/* ---- the image exists ---- */

void action_record_built(const struct build *b, struct plan *p)
{
	result_built(b, p, b->attempt.digest ? b->attempt.digest : b->lookup.digest);
	b->builder->release(b, p);
}

void action_record_existing(const struct build *b, struct plan *p)
{
	/* Unless builds have their own namespace, gateway pods pull the image with the push Secret,
	 * so it is needed even though nothing was built. */
	auth_push_write(b, p);
	result_found(b, p, b->lookup.digest);
}

void action_record_forced(const struct build *b, struct plan *p)
{
	result_found(b, p, b->record.result.digest);
}

/* ---- gateways cannot pull the image ---- */

/* The finished build attempt is deleted first. Otherwise the next reconcile would report that
 * attempt's digest again, although the registry no longer has the image. */
void action_rebuild(const struct build *b, struct plan *p)
{
	b->builder->discard(b, p);
	result_waiting(b, p, REASON_IMAGE_MISSING,
		arena_printf(p->arena, "the registry no longer has image %s; it is built again",
			b->record.request.image));
}

void action_renew_secret(const struct build *b, struct plan *p)
{
	auth_push_write(b, p);
}

/* builder-svc could not check whether the image still exists, for example because only build Jobs
 * can log in to the registry. It rebuilds once the retry is due, and until then only renews the
 * credentials. */
void action_rebuild_unchecked(const struct build *b, struct plan *p)
{
	if (b->config.problem || b->w->now_s < b->record.result.retry_at) {
		action_renew_secret(b, p);
		return;
	}
	b->builder->discard(b, p);
	result_waiting(b, p, REASON_IMAGE_MISSING,
		arena_printf(p->arena,
			"pods cannot pull image %s, which the registry may have pruned; it is built again",
			b->record.request.image));
}

/* ---- the image is not ready ---- */

void action_report_config(const struct build *b, struct plan *p)
{
	result_waiting(b, p, b->config.problem_reason, b->config.problem);
}

void action_report_pull(const struct build *b, struct plan *p)
{
	result_waiting(b, p, REASON_REGISTRY_NOT_CONFIGURED,
		arena_printf(p->arena,
			"gateways have no password to pull their images: create Secret \"%s/%s\" with username and "
			"password of a user who can only pull, or without entries if nodes need no password",
			b->w->system_ns, conf_pull_secret(&b->config.conf.registry)));
}

/* Describes the configuration key that names the registry, and how to turn TLS off there. */
static const char *registry_setting(const struct build *b)
{
	const char *ns = b->w->system_ns;
	const char *name = conf_object_name(CONF_REGISTRY);
	const bool is_plain = b->config.conf.registry.insecure;

	if (json_path(world_get(b->w, KIND_CONFIG_MAP, ns, name), "data", "repositoryName", NULL))
		return arena_printf(b->arena, "repositoryName in ConfigMap \"%s/%s\"%s", ns, name,
			is_plain ? "" : ", and registryType: HTTP if the registry has no TLS");
	return arena_printf(b->arena, "dockerRegistry in ConfigMap \"%s/%s\"%s", ns,
		conf_object_name(CONF_CONTROLLER),
		is_plain ? "" : ", which begins with http:// if the registry has no TLS");
}

static const char *lookup_remedy(const struct build *b)
{
	if (b->lookup.is_denied)
		return arena_printf(b->arena, ": correct Secret \"%s/%s\"", b->w->system_ns,
			b->config.conf.registry.secret);
	if (b->lookup.is_untrusted)
		return "; put its CA into caCertificate of ConfigMap docker-registry-config";
	if (b->lookup.retry_after_s > 0)
		return "; the request is repeated after its Retry-After";
	return arena_printf(b->arena, ": check %s", registry_setting(b));
}

void action_report_registry(const struct build *b, struct plan *p)
{
	result_waiting(b, p,
		b->lookup.is_denied ? REASON_REGISTRY_DENIED : REASON_REGISTRY_UNAVAILABLE,
		arena_printf(p->arena, "%s%s", b->lookup.error, lookup_remedy(b)));
}

/* Returns when the current request entered the build queue, or 0 if its result records no such
 * time. */
static int64_t queued_since(const struct build *b)
{
	return b->record.is_answered ? b->record.result.since : 0;
}

void action_report_queued(const struct build *b, struct plan *p)
{
	result_pending(b, p, queued_since(b) ? queued_since(b) : b->w->now_s, b->attempt.message);
}

void action_report_blocked(const struct build *b, struct plan *p)
{
	result_waiting(b, p, REASON_BUILD_PENDING,
		arena_printf(p->arena, "%s: %s", b->attempt.title, b->attempt.message));
}

/* Records that the build is running only if it was last reported as queued or waiting. Most builds
 * start at once, and so need no write here. */
void action_report_running(const struct build *b, struct plan *p)
{
	if (queued_since(b) || (build_result_is(b, BUILD_WAITING) && b->attempt.has_started))
		result_pending(
			b, p, 0, arena_printf(p->arena, "%s builds the image", b->attempt.title));
}

/* ---- there is no request ---- */

/* These objects have no owner reference, because all APIs of a namespace use them. */
static const struct {
	enum kind kind;
	const char *name;
} shared_objects[] = {
	{ KIND_SECRET, CREDENTIALS_SECRET },
	{ KIND_SECRET, API_REPLICAS },
	{ KIND_SERVICE, API_REPLICAS },
};

/* The shared objects are read only after the API's build Jobs are deleted. If the API's namespace
 * is gone, RBAC refuses these reads, and an earlier refusal would prevent the deletion of the
 * Jobs. */
void action_clean_up_need(const struct build *b, struct needs *n)
{
	const char *ns = b->w->root_ref.ns;

	if (b->w->root || !b->attempt.is_read || b->attempt.phase != ATTEMPT_NONE)
		return;
	need_query(n, &(struct world_list){ .kind = KIND_API, .ns = ns, .limit = 1 });
	need_child(n, KIND_SHARED_GATEWAY, ns, ALL_NAMES);
	need_list(n, KIND_DEPLOYMENT, ns, LABEL_GATEWAY);
	for (size_t i = 0; i < ARRAY_LEN(shared_objects); i++)
		need_child(n, shared_objects[i].kind, ns, shared_objects[i].name);
}

/* Returns whether the namespace has a gateway that was kept with --cascade=orphan. A Deployment
 * that still names its owner is about to be collected. */
static bool orphaned_gateway_exists(const struct world *w)
{
	const struct world_list *gateways =
		world_list(w, KIND_DEPLOYMENT, w->root_ref.ns, LABEL_GATEWAY);

	vec_foreach (const struct object *, o, &gateways->items)
		if (!meta_controller(o->json) && !meta_deleting(o->json))
			return true;
	return false;
}

void action_clean_up(const struct build *b, struct plan *p)
{
	const char *ns = b->w->root_ref.ns;
	const struct world_list *apis = world_list(b->w, KIND_API, ns, NULL);

	/* Delete the shared objects only when the namespace's last API and SharedGateway are gone.
	 */
	if (b->w->root || !apis || apis->items.n > 0 ||
		world_get(b->w, KIND_SHARED_GATEWAY, ns, ALL_NAMES) ||
		orphaned_gateway_exists(b->w))
		return;
	for (size_t i = 0; i < ARRAY_LEN(shared_objects); i++) {
		const struct object *o =
			world_find(b->w, shared_objects[i].kind, ns, shared_objects[i].name);

		if (object_exists(o) && str_eq(meta_label(o->json, LABEL_PART_OF), PART_OF))
			plan_delete(p, o->ref, meta_uid(o->json));
	}
}
