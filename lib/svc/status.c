#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/check.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

enum {
	LOST_MESSAGE_MS = 120 * 1000, /* longer than the backoff of a message */
};

/* The inputs that were read, with the versions they had: what the watcher compares. An upgrade
 * changes the images in the environment. */
static struct json *dependencies(const struct plan *p)
{
	const struct world *w = p->world;
	struct json *list = json_array(p->arena);

	vec_foreach (const struct need *, need, &w->needed) {
		const char *version;

		if (need->role != REF_INPUT)
			continue;
		version = meta_version(world_get(w, need->ref.kind, need->ref.ns, need->ref.name));
		json_add(list, json_format(p->arena,
				       "{'kind':%s,'namespace':%s,'name':%s,'resourceVersion':%s}",
				       kind_info(need->ref.kind)->kind, need->ref.ns,
				       need->ref.name, version ? version : ""));
	}
	json_foreach (variable, w->env)
		json_add(list,
			json_format(p->arena,
				"{'kind':'" DEPENDENCY_VARIABLE "','name':%s,'resourceVersion':%s}",
				json_key(variable), json_str(variable)));
	return list;
}

/* Until it is Ready it will be looked at again soon. */
static void remember_root(struct runtime *rt, const struct plan *p, const struct json *live)
{
	const struct condition *ready = plan_condition_get(p, COND_READY);
	const struct object root = { .ref = p->world->root_ref, .json = live };

	if (ready && str_eq(ready->status, "True"))
		object_cache_forget(rt->cache, p->arena, root.ref);
	else
		object_cache_put(rt->cache, p->arena, &root, 0, rt->clock.now_ms(rt->clock.self));
}

bool runtime_status_write(
	struct runtime *rt, const struct plan *p, const struct json *status, struct err *err)
{
	const struct world *w = p->world;
	const struct kind_info *info = kind_info(w->root_ref.kind);
	struct kube_apply apply = { .manager = rt->service->name, .force = true, .status = true };

	if (json_equal(status, json_get(w->root, "status"))) {
		rt->counts.unchanged++;
		return true;
	}
	apply.body = json_format(p->arena,
		"{'apiVersion':%s,'kind':%s,'metadata':{'name':%s,'namespace':%s,'resourceVersion':%s},"
		"'status':%j}",
		info->api_version, info->kind, w->root_ref.name, w->root_ref.ns,
		meta_version(w->root), status);
	runtime_keep_alive(rt);
	if (!rt->kube.apply(rt->kube.self, p->arena, &apply, 1, err)) {
		/* It was deleted meanwhile. */
		if (err->code == ERR_NOT_FOUND)
			err->code = ERR_ENDING;
		return err_wrap(err, "write status");
	}
	remember_root(rt, p, apply.live);
	rt->counts.applied++;
	return true;
}

bool runtime_status(
	struct runtime *rt, const struct plan *p, const struct json *children, struct err *err)
{
	return !plan_has_status(p) ||
	       runtime_status_write(rt, p, plan_status_json(p, dependencies(p), children), err);
}

/* Returns the stored condition of that type if it is about the object's current generation. */
static const struct json *current_condition(const struct world *w, const char *type)
{
	const struct json *c = status_condition(w->root, type);

	return c && json_get_int(c, "observedGeneration", 0) == meta_generation(w->root) ? c : NULL;
}

/* Returns the type of the condition that must now show a failing reconcile, or NULL if the stored
 * status is up to date. */
static const char *retrying_type(const struct world *w)
{
	const struct json *shown = current_condition(w, COND_RECONCILING);
	int64_t since_s;

	if (current_condition(w, COND_STALLED))
		return NULL;
	if (!str_eq(json_get_str(shown, "reason"), REASON_RETRYING) ||
		!clock_parse(json_get_str(shown, "lastTransitionTime"), &since_s))
		return COND_RECONCILING;
	return w->now_s - since_s >= PATIENCE_LATE ? COND_STALLED : NULL;
}

/* Ready and observedGeneration stay: what runs keeps running, and the edit is still to be done. */
static struct json *retrying_status(struct plan *p, const char *type, const char *message)
{
	const struct world *w = p->world;
	const struct json *before = json_get(w->root, "status");
	struct arena *a = p->arena;
	struct json *conditions = json_array(a);
	struct json *retrying;
	struct json *status;

	if (before)
		p->status = json_dup(a, before);
	plan_condition_set(p, (struct condition){ type, "True", REASON_RETRYING, message });
	plan_problem(p, REASON_RETRYING, message);
	plan_requeue(p, LOST_MESSAGE_MS);
	status =
		plan_status_json(p, json_get(before, "dependencies"), json_get(before, "children"));
	/* The grace period begins now, even if a long rollout has already set Reconciling. */
	retrying = json_dup(a, json_first(json_get(status, "conditions")));
	json_set_str(a, retrying, "lastTransitionTime", clock_rfc3339(a, w->now_s * 1000));
	json_add(conditions, retrying);
	json_foreach (c, json_get(before, "conditions"))
		if (!str_eq(json_get_str(c, "type"), COND_RECONCILING) &&
			!str_eq(json_get_str(c, "type"), COND_STALLED))
			json_add(conditions, json_dup(a, c));
	json_set(a, status, "conditions", conditions);
	json_set(a, status, "observedGeneration",
		json_dup(a, json_get(before, "observedGeneration")));
	return status;
}

void runtime_status_retrying(struct runtime *rt, const struct world *w, const struct err *failure)
{
	const char *type = retrying_type(w);
	struct plan *p = plan_new(w->arena, w);
	const char *message = arena_printf(w->arena, "%s keeps failing, and tries again: %s",
		rt->service->name, utf8_repair(w->arena, failure->msg));
	struct err ignored;

	if (plan_has_status(p) && type &&
		runtime_status_write(rt, p, retrying_status(p, type, message), &ignored))
		(void)!runtime_publish(rt, p, &ignored); /* last: the bus may be what fails */
}
