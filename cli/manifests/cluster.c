/* Runs the operator's services without Kubernetes. A service consists of two pure functions:
 * `needs` lists the objects to read into a "world", and `reconcile` turns that world into a "plan"
 * of objects to write. This file serves those reads and writes from a list in memory. */
#include "cli/manifests/cluster.h"

#include <string.h>
#include <time.h>

#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/reconcile.h"
#include "lib/api/finding.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "ratelimit-svc/live.h"
#include "ratelimit-svc/ratelimit.h"
#include "security-svc/outdated.h"
#include "security-svc/security.h"

struct stored {
	struct object object;
	const struct security *security; /* NULL for other kinds */
};

struct namespaces {
	struct cluster shared; /* the objects that can be referred to from another namespace */
	struct map manifests;  /* for each namespace, a struct vec with those of its cluster */
	struct vec common;     /* the manifests of every namespace's cluster */
};

/* ---- objects ---- */

static struct stored *stored_find(const struct cluster *c, struct ref ref)
{
	struct stored *own = map_get(&c->objects, manifest_key(c->arena, ref));

	return own || !c->shared ? own : stored_find(c->shared, ref);
}

static const struct security *security_new(struct arena *a, const struct json *object)
{
	struct security *s = arena_alloc(a, sizeof(*s));
	struct findings ignored;

	findings_init(&ignored, a);
	security_decode(a, object, s, &ignored);
	return s;
}

static void cluster_store(struct cluster *c, const struct json *json)
{
	struct arena *a = c->arena;
	const struct ref ref = ref_of(json);
	struct stored *s = arena_alloc(a, sizeof(*s));

	s->object = (struct object){ .ref = ref, .json = json };
	if (ref.kind == KIND_SECURITY)
		s->security = security_new(a, json);
	map_set(a, &c->objects, manifest_key(a, ref), s);
	multimap_add(
		a, &c->lists, manifest_key(a, (struct ref){ ref.kind, ref.ns, NULL }), &s->object);
	multimap_add(
		a, &c->lists, manifest_key(a, (struct ref){ ref.kind, NULL, NULL }), &s->object);
}

static void string_data_encode(struct arena *a, struct json *secret)
{
	json_foreach (entry, json_get(secret, "stringData"))
		if (json_key(entry) && json_is_str(entry))
			json_set_str(a, json_sub(a, secret, "data"), json_key(entry),
				base64_encode(a, json_str(entry), strlen(json_str(entry))));
}

/* Stores an object like kubectl apply. ns is the default namespace. */
static void cluster_apply(struct cluster *c, const struct json *manifest, const char *ns)
{
	struct arena *a = c->arena;
	const struct ref ref = ref_of(manifest);
	struct json *json;

	if (ref.kind == KIND_NONE || !ref.name)
		return;
	/* Avoid copying ConfigMaps, because documents are large. */
	if (ref.kind == KIND_CONFIG_MAP && ref.ns) {
		cluster_store(c, manifest);
		return;
	}
	json = json_dup(a, manifest);
	json_remove(json, "status");
	if (ref.kind == KIND_API_POLICY)
		json_set_str(
			a, json_sub(a, json, "metadata"), "namespace", CLUSTER_SYSTEM_NAMESPACE);
	else if (!ref.ns)
		json_set_str(a, json_sub(a, json, "metadata"), "namespace", ns);
	if (ref.kind == KIND_SECRET)
		string_data_encode(a, json);
	cluster_store(c, json);
}

const struct json *cluster_get(const struct cluster *c, struct ref ref)
{
	const struct stored *s = stored_find(c, ref);

	if (s)
		return s->object.json;
	return c->fetch ? c->fetch(c->arg, ref) : NULL;
}

const struct security *cluster_decode_security(const struct cluster *c, const struct json *object)
{
	const struct stored *s = stored_find(c, ref_of(object));

	return s && s->security ? s->security : security_new(c->arena, object);
}

/* Lists the objects of a kind in one namespace, or in all if ns is NULL. */
static struct vec cluster_list(const struct cluster *c, enum kind kind, const char *ns)
{
	const struct span key = manifest_key(c->arena, (struct ref){ .kind = kind, .ns = ns });
	struct vec items = { 0 };

	if (c->list)
		return c->list(c->arg, &(struct world_list){ .kind = kind, .ns = ns });
	for (const struct cluster *layer = c; layer; layer = layer->shared) {
		const struct vec versions = multimap_get(&layer->lists, key);

		/* If an object was applied several times, list only its last version. */
		vec_foreach (struct object *, o, &versions)
			if (&stored_find(c, o->ref)->object == o)
				vec_add(c->arena, &items, o);
	}
	return items;
}

/* ---- services ---- */

/* Returns what the services get for an object that the cluster lacks, which is normally NULL. Users
 * seldom have the operator's configuration, and must not get the strict values of a deleted one. */
static const struct json *object_assume(const struct cluster *c, struct ref ref)
{
	if (c->is_complete || ref.kind != KIND_CONFIG_MAP || !str_eq(ref.ns, c->system_ns) ||
		(!str_eq(ref.name, conf_object_name(CONF_CONTROLLER)) &&
			!str_eq(ref.name, conf_object_name(CONF_APIM))))
		return NULL;
	return json_object(c->arena);
}

/* Adds the requested objects that the world still lacks. The name ALL_NAMES requests all objects of
 * a kind, combined into one. */
static void world_add_objects(const struct cluster *c, struct world *w, const struct needs *n)
{
	vec_foreach (const struct need *, need, &n->refs) {
		const struct ref ref = need->ref;
		const bool is_list = str_eq(ref.name, ALL_NAMES) && !c->fetch;
		const struct vec all =
			is_list ? cluster_list(c, ref.kind, ref.ns) : (struct vec){ 0 };
		struct object *o;

		if (ref_eq(ref, w->root_ref) || world_find(w, ref.kind, ref.ns, ref.name))
			continue;
		o = arena_alloc(c->arena, sizeof(*o));
		o->ref = ref;
		o->json = is_list ? collection_json(c->arena, &all) : cluster_get(c, ref);
		if (!o->json)
			o->json = object_assume(c, ref);
		o->no_kind = ref.kind == KIND_ISTIO_GATEWAY && !c->has_mesh;
		vec_add(c->arena, &w->objects, o);
	}
}

/* Adds the requested lists. Without a real cluster, those with a selector remain empty, because
 * they ask for pods, routes and other objects of a running operator. */
static void world_add_lists(const struct cluster *c, struct world *w, const struct needs *n)
{
	vec_foreach (struct world_list *, l, &n->lists) {
		if (world_list(w, l->kind, l->ns, l->selector))
			continue;
		if (c->list)
			l->items = c->list(c->arg, l);
		else if (!l->selector)
			l->items = cluster_list(c, l->kind, l->ns);
		vec_add(c->arena, &w->lists, l);
	}
}

struct plan *cluster_plan_begin(const struct cluster *c, struct ref root,
	void (*needs)(const struct world *w, struct needs *n))
{
	struct world *w = arena_alloc(c->arena, sizeof(*w));
	size_t known;

	*w = (struct world){ .arena = c->arena,
		.context = arena_alloc(c->arena, sizeof(*w->context)),
		.root_ref = root,
		.root = cluster_get(c, root),
		.env = c->env,
		.system_ns = c->system_ns,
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

/* Stores the plan's objects, and records its failed conditions. */
static void plan_carry_out(struct cluster *c, const struct plan *p)
{
	const struct ref root = p->world->root_ref;

	vec_foreach (const struct plan_apply *, apply, &p->applies)
		if (!(apply->flags & PLAN_FOREIGN))
			cluster_apply(c, apply->body, root.ns);
	/* Ready is skipped, because it only summarizes the other conditions. */
	json_foreach (condition, json_get(plan_status_json(p, NULL, NULL), "conditions"))
		if (str_eq(json_get_str(condition, "status"), "False") &&
			!str_eq(json_get_str(condition, "type"), COND_READY))
			vec_add(c->arena, &c->problems,
				arena_printf(c->arena, "%s %s: %s", kind_info(root.kind)->kind,
					root.name, json_get_str(condition, "message")));
}

/* Reconciles one object, and stores the output in the cluster. */
static const struct plan *service_run(struct cluster *c, struct ref root,
	void (*needs)(const struct world *w, struct needs *n),
	bool (*reconcile)(const struct world *w, struct plan *p, struct err *err))
{
	struct plan *p = cluster_plan_begin(c, root, needs);
	struct err err;

	if (reconcile(p->world, p, &err))
		plan_carry_out(c, p);
	else
		vec_add(c->arena, &c->problems,
			arena_printf(c->arena, "%s: %s", ref_text(c->arena, root), err.msg));
	return p;
}

static void needs_nothing(const struct world *w UNUSED, struct needs *n UNUSED)
{
}

/* All RateLimitings of a namespace render the same ConfigMaps, so only the first is reconciled in
 * full. `rendered` has its result of live_collect, by namespace. */
static const struct plan *rate_limiting_run(
	struct cluster *c, struct ref root, struct map *rendered)
{
	struct vec *all = map_get(rendered, span_of(root.ns));

	if (all) {
		struct plan *p = cluster_plan_begin(c, root, needs_nothing);

		ratelimit_report(all, p);
		plan_carry_out(c, p);
		return p;
	}
	const struct plan *first = service_run(c, root, ratelimit_needs, ratelimit_reconcile);

	all = arena_alloc(c->arena, sizeof(*all));
	live_collect(c->arena, first->world, all);
	map_set(c->arena, rendered, span_of(root.ns), all);
	return first;
}

void cluster_run_services(
	struct cluster *c, void (*visit)(void *arg, const struct plan *p), void *arg)
{
	const struct vec securities = cluster_list(c, KIND_SECURITY, NULL);
	const struct vec limits = cluster_list(c, KIND_RATE_LIMITING, NULL);
	struct map rendered = { 0 };

	vec_foreach (const struct object *, root, &securities) {
		const struct plan *p =
			service_run(c, root->ref, security_needs, security_reconcile);

		if (visit)
			visit(arg, p);
	}
	vec_foreach (const struct object *, root, &limits) {
		const struct plan *p = rate_limiting_run(c, root->ref, &rendered);

		if (visit)
			visit(arg, p);
	}
}

/* ---- manifests ---- */

struct ref cluster_ref(const struct json *manifest)
{
	const struct ref ref = ref_of(manifest);

	return (struct ref){ ref.kind, ref.ns ? ref.ns : CLUSTER_DEFAULT_NAMESPACE, ref.name };
}

static void manifest_apply(struct cluster *c, const struct json *manifest, const char *ns)
{
	struct arena *a = c->arena;
	const enum kind kind = ref_of(manifest).kind;
	const bool needs_editing = kind == KIND_API || (kind == KIND_API_POLICY && !ns);

	/* Remove the fields that select an image, so that an API is always compiled from its
	 * documents. If no namespace is given, also remove an APIPolicy's namespace filters, so
	 * that the policy applies. */
	if (needs_editing && json_is_object(json_get(manifest, "spec"))) {
		struct json *copy = json_dup(a, manifest);
		struct json *spec = json_sub(a, copy, "spec");

		json_remove(spec, "image");
		json_remove(spec, "rollbackTo");
		json_remove(spec, "namespaces");
		json_remove(spec, "exceptNamespaces");
		manifest = copy;
	}
	cluster_apply(c, manifest, ns ? ns : CLUSTER_DEFAULT_NAMESPACE);
}

static struct vec *namespace_add(struct namespaces *all, const char *ns, struct vec *lists)
{
	struct arena *a = all->shared.arena;
	struct vec *own = arena_alloc(a, sizeof(*own));

	vec_foreach (struct manifest *, m, &all->common)
		vec_add(a, own, m);
	map_set(a, &all->manifests, span_of(ns), own);
	vec_add(a, lists, own);
	return own;
}

const struct namespaces *namespaces_of_manifests(struct arena *a, const struct vec *manifests)
{
	struct namespaces *all = arena_alloc(a, sizeof(*all));
	struct vec lists = { 0 };

	all->shared.arena = a;
	vec_add(a, &lists, &all->common);
	vec_foreach (struct manifest *, m, manifests) {
		const struct ref ref = ref_of(m->object);
		const bool is_reconciled = ref.kind == KIND_API || ref.kind == KIND_SECURITY ||
					   ref.kind == KIND_RATE_LIMITING;

		if (!ref.ns || ref.kind == KIND_API_POLICY ||
			(is_reconciled && str_eq(ref.ns, CLUSTER_SYSTEM_NAMESPACE))) {
			vec_foreach (struct vec *, list, &lists)
				vec_add(a, list, m);
			continue;
		}
		struct vec *own = map_get(&all->manifests, span_of(ref.ns));

		vec_add(a, own ? own : namespace_add(all, ref.ns, &lists), m);
		/* An API cannot see the APIs, Securities and RateLimitings of other teams. */
		if (!is_reconciled)
			cluster_apply(&all->shared, m->object, ref.ns);
	}
	return all;
}

struct cluster cluster_of_namespace(
	const struct namespaces *all, const char *ns, const char *key_seed)
{
	const struct vec *own =
		map_get(&all->manifests, span_of(ns ? ns : CLUSTER_DEFAULT_NAMESPACE));
	struct arena *a = all->shared.arena;
	struct json *env = json_object(a);
	struct cluster c = { .arena = a,
		.shared = &all->shared,
		.system_ns = CLUSTER_SYSTEM_NAMESPACE,
		.env = env };

	if (!cluster_get(&c, (struct ref){ KIND_SECRET, c.system_ns, SECURITY_KEYS_SECRET }))
		cluster_apply(&c,
			json_format(a,
				"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'stringData':{'key':%s}}",
				SECURITY_KEYS_SECRET, key_seed),
			c.system_ns);
	vec_foreach (const struct manifest *, m, own ? own : &all->common) {
		const struct ref ref = ref_of(m->object);

		/* Remember each ConfigMap's file, so that diagnostics can name it. */
		if (ref.kind == KIND_CONFIG_MAP && ref.name)
			json_set_str(a, json_sub(a, env, ENV_FILES), ref.name, m->file);
		manifest_apply(&c, m->object, ns);
	}
	cluster_run_services(&c, NULL, NULL);
	return c;
}

const char *cluster_outdated_policy(const struct cluster *c, struct ref security, struct span last)
{
	const struct world *w = cluster_plan_begin(c, security, security_needs)->world;

	return w->root ? outdated_policy(w, cluster_decode_security(c, w->root), last) : NULL;
}

void cluster_read_api(const struct cluster *c, struct ref api, struct inputs *ret)
{
	api_inputs_read(cluster_plan_begin(c, api, api_needs)->world, ret);
}

void cluster_preview(struct cluster *c, struct ref api, struct preview *ret)
{
	struct json *alone = json_dup(c->arena, cluster_get(c, api));
	struct json *spec = json_sub(c->arena, alone, "spec");
	const struct ref tls = { KIND_SECRET, api.ns, json_get_str(spec, "tlsSecretName") };
	struct plan *p;

	/* A member behaves the same in a pod of its own, which needs no SharedGateway. */
	json_remove(spec, "sharedGateway");
	json_remove(spec, "hosts");
	/* Private keys are seldom kept beside the manifests, so the gateway signs its own
	 * certificate. With acmeHosts it does that anyway, and needs the name. */
	if (tls.name && !cluster_get(c, tls) && !json_path(spec, "service", "acmeHosts", NULL))
		json_remove(spec, "tlsSecretName");
	cluster_apply(c, alone, api.ns);
	p = cluster_plan_begin(c, api, api_needs);
	api_preview(p->world, p, ret);
	plan_carry_out(c, p);
}
