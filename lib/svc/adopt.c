#include "lib/svc/adopt.h"

#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/orphan.h"
#include "lib/plan/world.h"
#include "lib/svc/runtime.h"

/* Reads the root again, after the orphan was read. `kubectl delete --cascade=orphan` may have begun
 * in between, and a child that was adopted now would be deleted with the root. */
static bool root_confirm(struct runtime *rt, const struct world *w, struct err *err)
{
	struct object root = { .ref = w->root_ref };

	runtime_keep_alive(rt);
	if (!rt->kube.get(rt->kube.self, w->arena, &root, 1, err))
		return false;
	if (meta_deleting(root.json) || !str_eq(meta_uid(root.json), meta_uid(w->root)) ||
		meta_generation(root.json) != meta_generation(w->root))
		return err_set(err, ERR_CONFLICT, "%s was edited or deleted meanwhile",
			ref_text(w->arena, w->root_ref));
	return true;
}

bool adoption_prepare(struct runtime *rt, const struct world *w, const struct json *orphan,
	struct kube_apply *apply, struct err *err)
{
	const struct json *replicas = json_path(orphan, "spec", "replicas", NULL);
	struct arena *a = w->arena;

	if (!root_confirm(rt, w, err))
		return false;
	/* The plan may be for a new Deployment, but the autoscaler has already sized this one. */
	if (replicas)
		json_set(a, json_sub(a, apply->body, "spec"), "replicas", json_dup(a, replicas));
	apply->replacement = orphan_replacement(a, orphan, apply->body);
	return true;
}
