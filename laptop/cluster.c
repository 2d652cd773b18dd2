#include "laptop/cluster.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "ratelimit-svc/ratelimit.h"
#include "security-svc/security.h"

/* The services whose output api-svc reads. */
static const struct service {
	enum kind kind;
	void (*needs)(const struct world *w, struct needs *n);
	bool (*reconcile)(const struct world *w, struct plan *p, struct err *err);
} services[] = {
	{ KIND_SECURITY, security_needs, security_reconcile },
	{ KIND_RATE_LIMITING, ratelimit_needs, ratelimit_reconcile },
};

static void string_data_encode(struct arena *a, struct json *secret)
{
	json_foreach (entry, json_get(secret, "stringData"))
		if (json_key(entry) && json_is_str(entry))
			json_set_str(a, json_sub(a, secret, "data"), json_key(entry),
				base64_encode(a, json_str(entry), strlen(json_str(entry))));
}

void cluster_apply(struct cluster *c, const struct json *manifest, const char *ns)
{
	struct arena *a = c->arena;
	const struct ref ref = ref_of(manifest);
	struct object *o = arena_alloc(a, sizeof(*o));
	struct json *json;

	if (ref.kind == KIND_NONE || !ref.name)
		return;
	json = json_dup(a, manifest);
	json_remove(json, "status");
	if (ref.kind == KIND_API_POLICY)
		json_set_str(
			a, json_sub(a, json, "metadata"), "namespace", CLUSTER_SYSTEM_NAMESPACE);
	else if (!ref.ns)
		json_set_str(a, json_sub(a, json, "metadata"), "namespace", ns);
	if (ref.kind == KIND_SECRET)
		string_data_encode(a, json);
	*o = (struct object){ .ref = ref_of(json), .json = json };
	vec_add(a, &c->objects, o);
}

const struct json *cluster_get(const struct cluster *c, struct ref ref)
{
	const struct json *last = NULL;

	vec_foreach (const struct object *, o, &c->objects)
		if (ref_eq(o->ref, ref))
			last = o->json;
	return last;
}

/* ns NULL: of all namespaces. */
static struct vec cluster_list(const struct cluster *c, enum kind kind, const char *ns)
{
	struct vec items = { 0 };

	vec_foreach (struct object *, o, &c->objects)
		if (o->ref.kind == kind && (!ns || str_eq(o->ref.ns, ns)) &&
			cluster_get(c, o->ref) == o->json)
			vec_add(c->arena, &items, o);
	return items;
}

static void world_add_objects(const struct cluster *c, struct world *w, const struct needs *n)
{
	vec_foreach (const struct need *, need, &n->refs) {
		const struct ref ref = need->ref;
		const struct vec all = cluster_list(c, ref.kind, ref.ns);
		struct object *o;

		if (ref_eq(ref, w->root_ref) || world_find(w, ref.kind, ref.ns, ref.name))
			continue;
		o = arena_alloc(c->arena, sizeof(*o));
		o->ref = ref;
		o->json = str_eq(ref.name, ALL_NAMES) ? collection_json(c->arena, &all)
						      : cluster_get(c, ref);
		vec_add(c->arena, &w->objects, o);
	}
}

/* Selectors ask for pods, routes and other objects that only a running operator has. */
static void world_add_lists(const struct cluster *c, struct world *w, const struct needs *n)
{
	vec_foreach (struct world_list *, l, &n->lists) {
		if (world_list(w, l->kind, l->ns, l->selector))
			continue;
		if (!l->selector)
			l->items = cluster_list(c, l->kind, l->ns);
		vec_add(c->arena, &w->lists, l);
	}
}

static struct plan *plan_begin(const struct cluster *c, struct ref root,
	void (*needs)(const struct world *w, struct needs *n))
{
	struct world *w = arena_alloc(c->arena, sizeof(*w));
	size_t known;

	*w = (struct world){ .arena = c->arena,
		.context = arena_alloc(c->arena, sizeof(*w->context)),
		.root_ref = root,
		.root = cluster_get(c, root),
		.env = json_object(c->arena),
		.system_ns = CLUSTER_SYSTEM_NAMESPACE,
		.now_s = time(NULL),
		.attempt = 1 };
	w->context->arena = c->arena;
	do {
		struct needs n = { .arena = c->arena };

		known = w->objects.n + w->lists.n;
		needs(w, &n);
		world_add_objects(c, w, &n);
		world_add_lists(c, w, &n);
	} while (w->objects.n + w->lists.n > known);
	return plan_new(c->arena, w);
}

static void plan_carry_out(struct cluster *c, const struct plan *p)
{
	const struct ref root = p->world->root_ref;

	vec_foreach (const struct plan_apply *, apply, &p->applies)
		if (!(apply->flags & PLAN_FOREIGN))
			cluster_apply(c, apply->body, root.ns);
	json_foreach (condition, json_get(plan_status_json(p, NULL, NULL), "conditions"))
		if (str_eq(json_get_str(condition, "status"), "False") &&
			!str_eq(json_get_str(condition, "type"), COND_READY))
			(void)fprintf(stderr, "%s %s: %s\n", kind_info(root.kind)->kind, root.name,
				json_get_str(condition, "message"));
}

static void service_run(struct cluster *c, const struct service *s)
{
	const struct vec roots = cluster_list(c, s->kind, NULL);
	struct err err;

	vec_foreach (const struct object *, root, &roots) {
		struct plan *p = plan_begin(c, root->ref, s->needs);

		if (s->reconcile(p->world, p, &err))
			plan_carry_out(c, p);
		else
			(void)fprintf(stderr, "%s: %s\n", ref_text(c->arena, root->ref), err.msg);
	}
}

void cluster_preview(struct cluster *c, struct ref api, struct preview *ret)
{
	struct plan *p;

	for (size_t i = 0; i < ARRAY_LEN(services); i++)
		service_run(c, &services[i]);
	p = plan_begin(c, api, api_needs);
	api_preview(p->world, p, ret);
	plan_carry_out(c, p);
}
