#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/table.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

static char *age(struct cli *cli, const struct json *api)
{
	const char *text = json_str(json_path(api, "metadata", "creationTimestamp", NULL));
	int64_t created_s;

	if (!clock_parse(text, &created_s))
		return arena_dup(cli->arena, "<unknown>");
	return age_text(cli->arena, cli->now_s - created_s);
}

static const char *replicas(struct arena *a, const struct json *spec)
{
	if (!str_empty(json_get_str(spec, "sharedGateway")))
		return "shared";
	return arena_printf(a, "%lld", (long long)json_get_int(spec, "replicas", 0));
}

/* An API whose route was refused has no endpoint, but still serves inside the cluster. */
static const char *address(const struct json *status)
{
	const char *endpoint = json_get_str(status, "endpoint"), *url = json_get_str(status, "url");

	return url && str_eq(endpoint, "<pending>") ? url : endpoint;
}

static void add_row(struct cli *cli, struct table *t, const struct json *api, bool with_namespace)
{
	const struct json *ready = api_condition(api, COND_READY);
	struct ref ref = ref_of(api);

	if (with_namespace)
		table_add(cli->arena, t, ref.ns);
	table_add(cli->arena, t, ref.name);
	table_add(cli->arena, t, ready ? json_get_str(ready, "status") : "Unknown");
	table_add(cli->arena, t, json_get_str(ready, "reason"));
	table_add(cli->arena, t, address(json_get(api, "status")));
	table_add(cli->arena, t, replicas(cli->arena, json_get(api, "spec")));
	table_add(cli->arena, t, age(cli, api));
}

static void print_apis(struct cli *cli, const struct vec *apis, bool with_namespace)
{
	static const char *const titles[] = { "NAMESPACE", "NAME", "READY", "REASON", "ENDPOINT",
		"REPLICAS", "AGE" };
	struct table t = { .columns = ARRAY_LEN(titles) - !with_namespace };

	for (size_t i = with_namespace ? 0 : 1; i < ARRAY_LEN(titles); i++)
		table_add(cli->arena, &t, titles[i]);
	vec_foreach (const struct object *, o, apis)
		add_row(cli, &t, o->json, with_namespace);
	table_print(&t, cli->out);
}

static int by_name(const void *x, const void *y)
{
	const struct object *const *ox = x;
	const struct object *const *oy = y;
	int by_ns = strcmp((*ox)->ref.ns, (*oy)->ref.ns);

	return by_ns ? by_ns : strcmp((*ox)->ref.name, (*oy)->ref.name);
}

static bool get_named(struct cli *cli, const struct vec *names, struct vec *ret, struct err *err)
{
	vec_foreach (const char *, name, names) {
		struct object *o = arena_alloc(cli->arena, sizeof(*o));

		o->ref = (struct ref){ KIND_API, cli->ns, name };
		if (!publish_get_api(cli, name, &o->json, err))
			return false;
		vec_add(cli->arena, ret, o);
	}
	return true;
}

bool get_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct kube_query all = { .kind = KIND_API,
		.ns = args->all_namespaces ? NULL : cli->ns };
	struct vec apis = { 0 };

	if (args->names.n) {
		if (!get_named(cli, &args->names, &apis, err))
			return false;
	} else {
		if (!cli->kube.list(cli->kube.self, cli->arena, &all, &apis, err))
			return false;
		if (apis.n)
			qsort(apis.at, apis.n, sizeof(*apis.at), by_name);
	}
	if (apis.n)
		print_apis(cli, &apis, args->all_namespaces);
	else if (all.ns)
		(void)fprintf(stderr, "No resources found in %s namespace.\n", all.ns);
	else
		(void)fprintf(stderr, "No resources found\n");
	return true;
}
