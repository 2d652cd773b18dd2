#include "api-svc/rollout/refresh.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/stage/reports.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

#define ANNOTATION_REFRESH "apim.wso2.com/refresh"

enum {
	RECENT_S = 15,
	SHARED_PERIOD_S = 8,
};

static bool input_has_changed(const struct world *w)
{
	const struct json *status = json_get(w->root, "status");

	json_foreach (d, json_get(status, "dependencies")) {
		const struct object *o = world_find(w, kind_by_name(json_get_str(d, "kind")),
			json_get_str(d, "namespace"), json_get_str(d, "name"));

		if (o && !str_eq(o->json ? meta_version(o->json) : "",
				 json_get_str(d, "resourceVersion")))
			return true;
	}
	return json_get_int(status, "observedGeneration", 0) != meta_generation(w->root);
}

void refresh_need(const struct inputs *in, struct needs *n)
{
	if (json_path(in->world->root, "status", "revision", NULL) && input_has_changed(in->world))
		reports_need(in, n);
}

/* Returns the number of the current attempt. The kubelet may see the pod change before the Secret,
 * so the annotation changes again after 2, 4, 8 and more seconds. */
static int attempt_at(int64_t age_s)
{
	int attempt = 1;

	for (int64_t due_s = 2; due_s <= age_s && due_s < REFRESH_CERTAIN_S; due_s *= 2)
		attempt++;
	return attempt;
}

/* Changes an annotation of the pod, which makes the kubelet update its volumes. The annotation
 * holds the last two marks, because new settings and a changed file may be pending at the same
 * time. The uid prevents the apply from recreating a pod that was just deleted. */
static void pod_mark(struct plan *p, const struct report *r, const char *version, int64_t since_s)
{
	struct arena *a = p->arena;
	const char *live = meta_annotation(r->pod, ANNOTATION_REFRESH);
	const char *mark = arena_printf(a, "%.16s/%lld/%d", version, (long long)since_s,
		attempt_at(p->world->now_s - since_s));

	if ((live && strstr(live, mark)) || plan_apply_find(p, KIND_POD, r->name))
		return;
	plan_apply(p,
		json_format(a,
			"{'apiVersion':'v1','kind':'Pod','metadata':{'name':%s,'uid':%s,'annotations':{%s:%s}}}",
			r->name, meta_uid(r->pod), ANNOTATION_REFRESH,
			live ? arena_printf(a, "%s %.*s", mark, (int)strcspn(live, " "), live)
			     : mark),
		PLAN_FOREIGN | PLAN_FORCED | PLAN_OPTIONAL | PLAN_URGENT);
}

/* A SharedGateway annotates its pods when it has packed a change. Its members help only if that was
 * not enough, and then all write the same mark, so that they cannot flood the pod. */
void refresh_pod(struct plan *p, const struct report *r, const char *version, int64_t since_s)
{
	const int64_t now_s = p->world->now_s;

	if (!r->is_shared || p->world->root_ref.kind == KIND_SHARED_GATEWAY)
		pod_mark(p, r, version, since_s);
	else if (now_s >= since_s + SHARED_PERIOD_S && now_s < since_s + REFRESH_CERTAIN_S)
		pod_mark(p, r, "members", now_s / SHARED_PERIOD_S * SHARED_PERIOD_S);
}

struct check refresh_poll(const struct world *w, struct check c, int64_t since_s)
{
	return check_again(c, w->now_s < since_s + RECENT_S ? 1 : PLAN_POLL_S);
}
