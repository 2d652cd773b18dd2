#include "api-svc/inputs/document_cleanup.h"

#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "lib/api/apictl.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

enum {
	/* The delay before a deleted API's documents are removed. `kubectl replace --force` creates
	 * the API again up to a second later, and still needs them. */
	REPLACED_MS = 3000,
	FIRST_NUMBERED = 2, /* see candidate_name */
};

/* ---- documents that the API no longer names ---- */

static bool is_copy_of_definition(const struct inputs *in, const char *copy)
{
	vec_foreach (const char *, map, &in->api.definitions)
		if (str_eq(copy, definitions_copy_name(in, map)))
			return true;
	return in->api.has_only_routes &&
	       str_eq(copy, definitions_copy_name(in, names_stub(in->arena, in->name)));
}

/* Returns the ConfigMap that a recorded child was copied from, if the API no longer names it.
 * Otherwise returns NULL. */
static const char *former_document(const struct inputs *in, const struct json *child)
{
	const char *name = json_get_str(child, "name");

	if (kind_by_name(json_get_str(child, "kind")) != KIND_CONFIG_MAP ||
		is_copy_of_definition(in, name))
		return NULL;
	return names_document(in->arena, in->name, name);
}

void documents_need(const struct inputs *in, struct needs *n)
{
	json_foreach (child, json_path(in->world->root, "status", "children", NULL))
		need_child(n, KIND_CONFIG_MAP, in->ns, former_document(in, child));
}

static bool is_owned_by(const struct json *object, const char *uid)
{
	json_foreach (owner, json_path(object, "metadata", "ownerReferences", NULL))
		if (str_eq(json_get_str(owner, "uid"), uid))
			return true;
	return false;
}

/* Removes the API's owner reference from a ConfigMap, so that Kubernetes does not delete the
 * ConfigMap with the API. */
static void disown(struct plan *p, const struct inputs *in, const char *config_map)
{
	const struct json *live = world_get(p->world, KIND_CONFIG_MAP, in->ns, config_map);

	if (is_owned_by(live, meta_uid(p->world->root)))
		plan_apply(p,
			json_format(p->arena,
				"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'uid':%s}}",
				config_map, meta_uid(live)),
			PLAN_FOREIGN | PLAN_DISOWNED);
}

void documents_apply(struct plan *p, const struct inputs *in, bool rolled_out)
{
	vec_foreach (const char *, map, &in->api.definitions)
		disown(p, in, map);
	json_foreach (child, json_path(p->world->root, "status", "children", NULL)) {
		const char *document = former_document(in, child);

		if (!document)
			continue;
		disown(p, in, document);
		if (rolled_out && !in->rollback.entry)
			plan_delete(p,
				(struct ref){
					KIND_CONFIG_MAP, in->ns, json_get_str(child, "name") },
				NULL);
	}
}

/* ---- an API that was deleted ---- */

/* Returns the i-th possible name of a generated document: <api>-fetched, <api>-swagger,
 * <api>-1-swagger, <api>-2-swagger and so on. */
static const char *candidate_name(const struct world *w, size_t i)
{
	if (i == 0)
		return api_fetched_name(w->arena, w->root_ref.name);
	if (i == 1)
		return apictl_document_name(w->arena, w->root_ref.name, 0, 1);
	/* The last argument is the number of documents. Any above 1 gives a numbered name. */
	return apictl_document_name(w->arena, w->root_ref.name, i - FIRST_NUMBERED, 2);
}

/* Returns the i-th candidate if it exists and apictl or the operator created it, or else NULL. */
static const struct json *generated_config_map(const struct world *w, size_t i)
{
	const struct json *live =
		world_get(w, KIND_CONFIG_MAP, w->root_ref.ns, candidate_name(w, i));

	if (apictl_created(live) ||
		str_eq(meta_annotation(live, ANNOTATION_CREATED_BY), CREATED_BY_OPERATOR))
		return live;
	return NULL;
}

/* Counts the candidates before the first missing numbered one. apictl leaves no gaps in its
 * numbers. */
static size_t count_candidates(const struct world *w)
{
	size_t n = FIRST_NUMBERED;

	while (world_get(w, KIND_CONFIG_MAP, w->root_ref.ns, candidate_name(w, n)))
		n++;
	return n;
}

void documents_need_orphans(const struct world *w, struct needs *n)
{
	size_t count = count_candidates(w);

	need_child(
		n, KIND_CONFIG_MAP, w->root_ref.ns, names_dockerfile(w->arena, w->root_ref.name));
	/* Read twice as many candidates as have been found, because a reconcile has only a few
	 * rounds of reads. */
	for (size_t i = 0; i < 2 * count; i++)
		need_child(n, KIND_CONFIG_MAP, w->root_ref.ns, candidate_name(w, i));
	/* Other APIs may use a generated ConfigMap. List those whose JSON has a string that begins
	 * with "<api>-", as all candidates do. */
	for (size_t i = 0; i < count; i++)
		if (generated_config_map(w, i))
			need_query(n, &(struct world_list){ .kind = KIND_API,
					      .ns = w->root_ref.ns,
					      .containing = arena_printf(
						      n->arena, "\"%s-", w->root_ref.name) });
}

static bool is_used_by_an_api(const struct world *w, const char *config_map)
{
	const struct world_list *apis = world_list(w, KIND_API, w->root_ref.ns, NULL);

	vec_foreach (const struct object *, api, &apis->items)
		if (apictl_api_names(api->json, config_map))
			return true;
	return false;
}

/* Detects `kubectl delete --cascade=orphan`, which leaves the API's children without an owner. */
static bool is_kept_on_purpose(const struct world *w)
{
	const struct json *dockerfile = world_get(
		w, KIND_CONFIG_MAP, w->root_ref.ns, names_dockerfile(w->arena, w->root_ref.name));

	return dockerfile &&
	       json_len(json_path(dockerfile, "metadata", "ownerReferences", NULL)) == 0;
}

void documents_delete_orphans(struct plan *p)
{
	const struct world *w = p->world;
	size_t count = count_candidates(w);

	if (is_kept_on_purpose(w))
		return;
	for (size_t i = 0; i < count; i++) {
		const struct json *live = generated_config_map(w, i);

		if (!live || is_used_by_an_api(w, candidate_name(w, i)))
			continue;
		/* The first attempt only waits, in case the API is being replaced. */
		if (w->attempt > 1)
			plan_delete(p, ref_of(live), meta_uid(live));
		else
			plan_requeue(p, REPLACED_MS);
	}
}
