#include "tests/sim/releases.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/sim/sim.h"

#define SERVICE "orders-app"

enum {
	PODS = 2,
	RELEASES = 6,
	VALID = 3, /* the first so many documents */
};

static const char *const documents[] = {
	"{openapi: 3.0.0, info: {title: t, version: r0}, paths: {/a: {get: {}}}}",
	"{openapi: 3.0.0, info: {title: t, version: r1}, paths: {/b: {get: {}}}}",
	"{openapi: 3.0.0, info: {title: t, version: r2}, paths: {/c: {get: {}}}}",
	"{openapi: 3.0.0, info: {title: t, version: bad}, paths: {'/{': {get: {}}}}",
	"{openapi: 3.0.0, info: {title: t, version: bad}, paths: {/a: {get: {x-auth-type: None}}}}",
};

static const struct ref stored = { KIND_CONFIG_MAP, "shop", "orders-fetched" };

static void object_put(struct sim *s, struct ref ref, struct json *body)
{
	struct kube_apply x = { .body = body, .manager = "kubectl", .force = true };
	struct json *metadata = json_sub(s->arena, body, "metadata");
	struct vec taken = { 0 };
	struct err err;

	json_set_str(s->arena, body, "apiVersion", kind_info(ref.kind)->api_version);
	json_set_str(s->arena, body, "kind", kind_info(ref.kind)->kind);
	json_set_str(s->arena, metadata, "namespace", ref.ns);
	json_set_str(s->arena, metadata, "name", ref.name);
	if (!store_apply_one(&s->store, &x, &taken, &err))
		sim_violated(s, "cannot apply %s: %s", ref.name, err.msg);
}

static struct ref pod_ref(struct sim *s, int i)
{
	return (struct ref){ KIND_POD, "shop", arena_printf(s->arena, SERVICE "-%d", i) };
}

static void api_create(struct sim *s, struct task *t UNUSED)
{
	object_put(s, (struct ref){ KIND_API, "shop", "orders" },
		json_format(s->arena,
			"{'spec':{'definition':{'fromService':'" SERVICE "'},'basePath':'/orders',"
			"'publishedVersion':'v1','security':['sec0']}}"));
	object_put(s, (struct ref){ KIND_SERVICE, "shop", SERVICE },
		json_format(s->arena,
			"{'metadata':{'annotations':{'apim.wso2.com/openapi':'/doc'}},"
			"'spec':{'selector':{'app':'" SERVICE "'},'ports':[{'port':8000}]}}"));
}

/* The pod gets a new address, at which it serves document t->number. */
static void pod_replace(struct sim *s, struct task *t)
{
	struct arena *a = s->arena;
	const char *image = arena_printf(a, "r%d", (int)t->number);

	sim_trace(s, "user", "%s runs %s", t->ref.name, image);
	object_put(s, t->ref,
		json_format(a,
			"{'metadata':{'labels':{'app':'" SERVICE
			"'}},'spec':{'containers':[{'image':%s}]}}",
			image));
	store_set_status(&s->store, t->ref, meta_uid(store_get(&s->store, t->ref)),
		json_format(a,
			"{'podIP':%s,'document':%s,'conditions':[{'type':'Ready','status':'True'}]}",
			t->data, documents[t->number]),
		"kubelet");
}

static void document_spoil(struct sim *s, struct task *t UNUSED)
{
	struct json *map = json_dup(s->arena, store_get(&s->store, stored));

	if (!map)
		return;
	json_set_str(s->arena, json_sub(s->arena, map, "data"), "openapi.json", "spoiled");
	store_update(&s->store, stored, map, "kubectl-edit");
}

void releases_plan(struct sim *s, int64_t end_us)
{
	const uint64_t span_us = (uint64_t)(end_us - s->now_us);
	struct chance chance = { .state = s->script };
	int64_t at_us = s->now_us + US_PER_S;

	sim_at(s, at_us, (struct task){ .run = api_create });
	sim_at(s, at_us + (int64_t)chance_of(&chance, span_us),
		(struct task){ .run = document_spoil });
	for (int i = 1; i <= RELEASES; i++) {
		const uint64_t document =
			chance_of(&chance, i == RELEASES ? VALID : ARRAY_LEN(documents));

		for (int pod = 0; pod < PODS; pod++) {
			at_us += (int64_t)chance_of(
				&chance, pod == 0 ? span_us / RELEASES : US_PER_S);
			sim_at(s, at_us,
				(struct task){ .run = pod_replace,
					.ref = pod_ref(s, pod),
					.number = (int64_t)document,
					.data = arena_printf(s->arena, "192.0.2.%d%d", i, pod) });
		}
	}
}

struct json *releases_respond(struct sim *s, const struct world *w, const char *url)
{
	for (int i = 0; i < PODS; i++) {
		const struct json *status = json_get(store_get(&s->store, pod_ref(s, i)), "status");
		const char *ip = json_get_str(status, "podIP");

		if (ip && str_eq(url, arena_printf(w->arena, "http://%s:8000/doc", ip)) &&
			!chance_hits(&s->chance, s->trouble.registry_fails))
			return json_format(w->arena, "{'status':200,'body':%s}",
				json_get_str(status, "document"));
	}
	return json_format(w->arena, "{'error':'timed out'}");
}

/* A slice for each pod, so that the Service has several. */
static void slice_update(struct sim *s, struct task *t)
{
	object_put(s, (struct ref){ KIND_ENDPOINT_SLICE, t->ref.ns, t->ref.name },
		json_format(s->arena,
			"{'metadata':{'labels':{'" LABEL_SERVICE_NAME "':'" SERVICE
			"'}},'endpoints':[{'addresses':[%j]}]}",
			json_path(store_get(&s->store, t->ref), "status", "podIP", NULL)));
}

void releases_see(struct sim *s, const struct change *c)
{
	if (c->ref.kind == KIND_POD && str_starts(c->ref.name, SERVICE))
		sim_at(s, s->now_us + (int64_t)chance_of(&s->chance, US_PER_S),
			(struct task){ .run = slice_update, .ref = c->ref });
	if (ref_eq(c->ref, stored) && c->after &&
		strstr(data_entry(s->arena, c->after, "openapi.json", NULL), "bad"))
		sim_violated(s, "an invalid document is stored");
}

void releases_check_quiet(struct sim *s)
{
	const struct json *api = store_get(&s->store, (struct ref){ KIND_API, "shop", "orders" });
	const struct json *pod = store_get(&s->store, pod_ref(s, 0));
	const char *release =
		json_get_str(json_first(json_path(pod, "spec", "containers", NULL)), "image");

	if (!str_eq(release, json_str(json_path(api, "status", "image", "version", NULL))))
		sim_violated(s, "the gateway lacks the document of release %s", release);
}
