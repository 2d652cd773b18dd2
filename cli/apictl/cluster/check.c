#include "cli/apictl/cluster/check.h"

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/view.h"
#include "cli/manifests/commands.h"
#include "cli/manifests/review/release.h"
#include "cli/manifests/review/review.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/members.h"
#include "lib/plan/world.h"

/* Serves the reads of the services from the API server. */
struct source {
	struct cli *cli;
	struct arena *arena; /* of the object under review */
	const char *system_ns;
	struct map cache; /* struct object *, by ref_text: the objects that all APIs read */
	bool has_failed;  /* a read has failed, and err has the cause */
	struct err err;
};

/* A kind that the cluster does not serve has no objects. */
static struct vec objects_list(struct source *s, struct arena *a, const struct kube_query *query)
{
	struct vec items = { 0 };

	if (!s->has_failed && !s->cli->kube.list(s->cli->kube.self, a, query, &items, &s->err))
		s->has_failed = s->err.code != ERR_NOT_FOUND;
	return items;
}

static struct vec list_fetch(void *arg, const struct world_list *l)
{
	struct source *s = arg;

	return objects_list(s, s->arena,
		&(struct kube_query){ l->kind, l->ns, l->selector, l->fields, l->recent, l->limit,
			l->containing });
}

static const struct json *object_read(struct source *s, struct arena *a, struct ref ref)
{
	struct object o = { .ref = ref };

	if (str_eq(ref.name, ALL_NAMES)) {
		const struct vec items =
			objects_list(s, a, &(struct kube_query){ .kind = ref.kind, .ns = ref.ns });

		return ref.kind == KIND_API ? members_json(a, &items) : collection_json(a, &items);
	}
	if (!s->has_failed)
		s->has_failed = !s->cli->kube.get(s->cli->kube.self, a, &o, 1, &s->err);
	return o.json;
}

static bool mesh_is_installed(struct source *s)
{
	struct object o = { .ref = { KIND_ISTIO_GATEWAY, s->system_ns, "any" } };

	if (!s->has_failed)
		s->has_failed = !s->cli->kube.get(s->cli->kube.self, s->cli->arena, &o, 1, &s->err);
	return !o.no_kind;
}

static const struct json *object_fetch(void *arg, struct ref ref)
{
	struct source *s = arg;
	struct arena *a = s->cli->arena;

	/* Endpoints decide nothing that is reported. */
	if (ref.kind == KIND_ENDPOINT_SLICE || ref.kind == KIND_READY_ENDPOINTS)
		return NULL;
	if (!str_empty(ref.ns) && !str_eq(ref.ns, s->system_ns))
		return object_read(s, s->arena, ref);
	struct object *o = map_get(&s->cache, span_of(ref_text(s->arena, ref)));

	if (!o) {
		o = arena_alloc(a, sizeof(*o));
		o->json = object_read(s, a, ref);
		map_set(a, &s->cache, span_of(ref_text(a, ref)), o);
	}
	return o->json;
}

static const char *system_namespace(const struct vec *apis)
{
	vec_foreach (const struct object *, o, apis)
		if (json_path(o->json, "status", "dependencies", NULL))
			return view_system_namespace(o->json);
	return CLUSTER_SYSTEM_NAMESPACE;
}

/* Each object gets its own arena, because a cluster's documents may not fit into memory together.
 */
static void gateways_review(struct source *s, const struct cluster *all, const struct vec *objects,
	struct toolkit_diagnostics *ret)
{
	vec_foreach (const struct object *, o, objects) {
		AUTO(arena_auto) struct arena *scratch = arena_new();
		struct cluster c = *all;

		c.arena = s->arena = scratch;
		review_gateway(s->cli->arena, &c, o->ref, ret);
		s->arena = s->cli->arena;
	}
}

bool check_cluster(
	struct cli *cli, struct toolkit_diagnostics *ret, size_t *ret_n_apis, struct err *err)
{
	struct source s = { .cli = cli, .arena = cli->arena };
	struct vec apis = { 0 };

	if (!cli->kube.list(cli->kube.self, cli->arena, &(struct kube_query){ .kind = KIND_API },
		    &apis, err))
		return false;
	const struct vec shared =
		objects_list(&s, cli->arena, &(struct kube_query){ .kind = KIND_SHARED_GATEWAY });

	s.system_ns = system_namespace(&apis);
	struct cluster c = { .arena = cli->arena,
		.system_ns = s.system_ns,
		.is_complete = true,
		.has_mesh = mesh_is_installed(&s),
		.fetch = object_fetch,
		.list = list_fetch,
		.arg = &s };
	const char *runtime = release_runtime_image(&c);

	/* Nothing is built or run, so the other names only need to be valid. */
	c.env = json_format(cli->arena,
		"{'TOOLKIT_IMAGE':'toolkit','RUNTIME_IMAGE':%s,'KANIKO_IMAGE':'kaniko'}",
		runtime ? runtime : "gateway");
	review_installation(cli->arena, &c, ret);
	gateways_review(&s, &c, &shared, ret);
	gateways_review(&s, &c, &apis, ret);
	*ret_n_apis = apis.n;
	if (!s.has_failed)
		return true;
	*err = s.err;
	return err->code == ERR_DENIED &&
	       err_wrap(err,
		       "check -A reads what the operator reads, so run it as an administrator");
}

bool check_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct file_options o = { .format = args->format, .strict = args->strict };
	struct toolkit_diagnostics found = { 0 };
	size_t n_apis = 0;

	if (args->names.n + args->files.n > 0 || !format_is_known(&o))
		return cli_misused(cli, err,
			"--all-namespaces takes no files; --format is text, json, sarif or github");
	if (!check_cluster(cli, &found, &n_apis, err))
		return false;
	cli->status = diagnostics_report(cli->arena, &o, &found);
	if (!o.format || str_eq(o.format, "text"))
		cli_print(cli, "APIs in the cluster: %zu, errors: %zu, warnings: %zu", n_apis,
			found.errors, found.warnings);
	return true;
}
