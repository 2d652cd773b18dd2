#include "cli/apictl/cluster/publish.h"

#include <unistd.h>

#include "lib/api/mode.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/json/merge.h"

bool api_name_check(const char *name, struct err *err)
{
	if (str_empty(name))
		return err_set(err, ERR_INVALID, "no name is given; name the API with -n NAME");
	/* The gateway's Service has this name, and Services have the strictest rule. */
	return name_is_service(name) ||
	       err_set(err, ERR_INVALID,
		       "\"%.80s\" cannot be the name of an API: expected at most 63 lower-case letters, "
		       "digits and hyphens, starting with a letter and not ending with a hyphen",
		       name);
}

bool publish_check_args(struct cli *cli, const struct args *args, struct err *err)
{
	if (!api_name_check(args->name, err))
		return false;
	return mode_parse(args->mode) != MODE_UNKNOWN ||
	       cli_misused(cli, err,
		       "--mode: \"%s\" is unknown: use privateJet, sidecar, shared or serverless",
		       args->mode);
}

const struct json *api_condition(const struct json *api, const char *type)
{
	json_foreach (c, json_path(api, "status", "conditions", NULL))
		if (str_eq(json_get_str(c, "type"), type))
			return c;
	return NULL;
}

bool publish_get(
	struct cli *cli, enum kind kind, const char *name, const struct json **ret, struct err *err)
{
	struct object o = { .ref = { kind, cli->ns, name } };

	if (!cli->kube.get(cli->kube.self, cli->arena, &o, 1, err))
		return false;
	*ret = o.json;
	return true;
}

bool api_policies_list(struct cli *cli, struct vec *ret, bool *ret_is_known, struct err *err)
{
	const struct kube_query query = { .kind = KIND_API_POLICY };

	*ret_is_known = cli->kube.list(cli->kube.self, cli->arena, &query, ret, err);
	return *ret_is_known || err->code == ERR_DENIED || err->code == ERR_NOT_FOUND;
}

struct ref publish_target(const struct cli *cli, const char *word)
{
	static const char prefix[] = "sharedgateway/";

	if (word && str_starts(word, prefix))
		return (struct ref){ KIND_SHARED_GATEWAY, cli->ns, word + strlen(prefix) };
	return (struct ref){ KIND_API, cli->ns, word };
}

/* Returns a hint if a SharedGateway has the name of a missing API, and otherwise "". */
static const char *namesake_hint(struct cli *cli, struct ref missing)
{
	const struct json *gateway = NULL;
	struct err ignored;

	if (missing.kind != KIND_API ||
		!publish_get(cli, KIND_SHARED_GATEWAY, missing.name, &gateway, &ignored) ||
		!gateway)
		return "";
	return arena_printf(cli->arena,
		", but a SharedGateway has that name; see apictl status sharedgateway/%s -n %s",
		missing.name, missing.ns);
}

bool publish_get_target(
	struct cli *cli, struct ref target, const struct json **ret, struct err *err)
{
	return publish_get(cli, target.kind, target.name, ret, err) &&
	       (*ret || err_set(err, ERR_NOT_FOUND, "%s.wso2.com \"%s\" not found%s",
				kind_info(target.kind)->plural, target.name,
				namesake_hint(cli, target)));
}

bool publish_get_api(struct cli *cli, const char *name, const struct json **ret, struct err *err)
{
	return publish_get_target(cli, (struct ref){ KIND_API, cli->ns, name }, ret, err);
}

void publish_definitions(struct arena *a, const struct json *api, struct vec *ret)
{
	const struct json *definition = json_path(api, "spec", "definition", NULL);
	const struct json *list = json_get(definition, "swaggerConfigmapNames");
	const char *one = json_get_str(definition, "configmapName");

	*ret = json_texts(a, list);
	if (!ret->n && !str_empty(one))
		vec_add(a, ret, arena_dup(a, one));
}

bool publish_other_user(
	struct cli *cli, const char *config_map, const char *api, const char **ret, struct err *err)
{
	const struct kube_query all = { .kind = KIND_API, .ns = cli->ns };
	struct vec apis = { 0 };

	*ret = NULL;
	if (!cli->kube.list(cli->kube.self, cli->arena, &all, &apis, err))
		return false;
	vec_foreach (const struct object *, o, &apis)
		if (!str_eq(o->ref.name, api) && apictl_api_names(o->json, config_map))
			*ret = o->ref.name;
	return true;
}

/* ---- writing one object ---- */

static void say(struct cli *cli, const struct json *object, const char *what)
{
	bool core = kind_by_name(json_get_str(object, "kind")) == KIND_CONFIG_MAP;

	cli_print(cli, "%s/%s %s", core ? "configmap" : "api.wso2.com", ref_of(object).name, what);
	cli_record(cli, ref_of(object), what);
}

/* replaces: an object of this name was deleted just now. In a dry run it still exists. */
static bool create(struct cli *cli, const struct json *body, bool replaces, struct err *err)
{
	const struct json *live = NULL;
	struct ref ref = ref_of(body);

	if (cli->kube.create(cli->kube.self, cli->arena, body, APICTL, &live, err) ||
		(cli->dry_run && replaces && err->code == ERR_CONFLICT)) {
		say(cli, body, "created");
		return true;
	}
	if (err->code == ERR_CONFLICT)
		return err_set(err, ERR_CONFLICT, "%s%s \"%s\" already exists",
			kind_info(ref.kind)->plural, kind_is_ours(ref.kind) ? ".wso2.com" : "",
			ref.name);
	return false;
}

/* Sends a merge patch. A server-side apply would have to repeat the fields of earlier commands, and
 * would then share them with a tool that deploys from git, which could no longer remove them. */
static bool patch(struct cli *cli, struct json *body, const struct json *live, struct err *err)
{
	struct kube_apply step = { .body = body, .manager = APICTL, .merge = true };

	if (json_equal(live, json_merge_patch(cli->arena, live, body))) {
		say(cli, body, "unchanged");
		return true;
	}
	if (!cli->kube.apply(cli->kube.self, cli->arena, &step, 1, err))
		return false;
	say(cli, body, "configured");
	return true;
}

static struct json *configmap_body(
	struct cli *cli, const char *name, const char *key, const struct document *d)
{
	struct json *body = json_format(cli->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'namespace':%s}}",
		name, cli->ns);
	const struct json *content = json_first(document_content(cli->arena, d, key));

	json_set(cli->arena, body, json_key(content), json_dup(cli->arena, content));
	return body;
}

/* Marked as created by apictl, so that it is deleted with the API. */
static bool create_document(
	struct cli *cli, const char *name, const struct document *d, struct err *err)
{
	struct json *body = configmap_body(cli, name, d->key, d);
	struct json *metadata = json_sub(cli->arena, body, "metadata");

	json_set_str(cli->arena, json_sub(cli->arena, metadata, "annotations"),
		ANNOTATION_CREATED_BY, APICTL);
	return create(cli, body, false, err);
}

/* With the labels and annotations of the former one: a ConfigMap that a person created does not
 * become one that apictl created. */
static bool replace_document(
	struct cli *cli, const struct json *live, const struct document *d, struct err *err)
{
	struct ref ref = ref_of(live);
	struct json *body = configmap_body(cli, ref.name, d->key, d);
	struct json *metadata = json_sub(cli->arena, body, "metadata");

	json_set(cli->arena, metadata, "labels",
		json_dup(cli->arena, json_path(live, "metadata", "labels", NULL)));
	json_set(cli->arena, metadata, "annotations",
		json_dup(cli->arena, json_path(live, "metadata", "annotations", NULL)));
	return cli->kube.remove(cli->kube.self, cli->arena, ref, meta_uid(live), err) &&
	       create(cli, json_prune(body), true, err);
}

/* A patch with other keys would leave the former entries in place. */
static bool patch_replaces_entries(const struct json *live, const struct document *d)
{
	const bool is_binary = d->entries ? d->is_binary : d->packed != NULL;
	const struct json *data = json_get(live, is_binary ? "binaryData" : "data");

	json_foreach (entry, d->entries ? data : NULL)
		if (!json_get(d->entries, json_key(entry)))
			return false;
	return (d->entries || json_len(data) == 1) &&
	       !json_len(json_get(live, is_binary ? "data" : "binaryData"));
}

bool publish_document(struct cli *cli, const char *name, const struct document *d,
	const struct json *live, struct err *err)
{
	const struct json *first = json_first(json_get(live, d->packed ? "binaryData" : "data"));

	if (!live)
		return create_document(cli, name, d, err);
	if (patch_replaces_entries(live, d))
		return patch(cli, configmap_body(cli, name, json_key(first), d), live, err);
	return replace_document(cli, live, d, err);
}

bool publish_object(struct cli *cli, struct json *body, const struct json *live, struct err *err)
{
	return live ? patch(cli, body, live, err) : create(cli, json_prune(body), false, err);
}

void publish_warn_of_rollback(const struct json *api)
{
	if (!str_empty(json_str(json_path(api, "spec", "rollbackTo", NULL))))
		(void)fprintf(stderr,
			"warning: the API is rolled back; other documents than those that run wait for apictl rollback %s -n %s --end\n",
			ref_of(api).name, ref_of(api).ns);
}

void publish_name_next_step(const struct cli *cli, const char *name)
{
	(void)fflush(cli->out);
	if (isatty(STDERR_FILENO) && !cli->dry_run)
		(void)fprintf(
			stderr, "check its progress: apictl status %s -n %s\n", name, cli->ns);
}

/* Sets one source of documents, and removes the others. A single ConfigMap is named in
 * configmapName, unless the API already has the list. */
void publish_set_definition(struct arena *a, struct json *body, const char *service,
	const struct vec *configmaps, const struct json *live)
{
	const struct json *list =
		json_path(live, "spec", "definition", "swaggerConfigmapNames", NULL);
	const bool is_single = configmaps->n == 1 && json_len(list) == 0;

	json_set(a, json_sub(a, body, "spec"), "definition",
		json_format(a,
			"{'type':'swagger','configmapName':%s,'swaggerConfigmapNames':%j,'fromService':%s}",
			is_single ? configmaps->at[0] : NULL,
			is_single || service ? NULL : json_of_texts(a, configmaps), service));
}

const char *publish_followed_service(const struct json *api)
{
	const char *name = json_str(json_path(api, "spec", "definition", "fromService", NULL));

	return str_empty(name) ? NULL : name;
}

static struct json *backends_or_null(struct arena *a, const struct vec *backends)
{
	struct json *list = json_array(a);

	vec_foreach (const char *, text, backends)
		json_add(list, json_format(a, "{%s:%s}",
				       strpbrk(text, ":/") ? "url" : "targetEndpoint", text));
	return backends->n > 0 ? list : NULL;
}

struct json *publish_api_body(struct arena *a, const struct cli *cli, const struct args *args)
{
	struct json *body = json_format(a,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':%s,'namespace':%s},'spec':{}}",
		args->name, cli->ns);
	struct json *spec = json_sub(a, body, "spec");

	if (args->replicas >= 0)
		json_set_int(a, spec, "replicas", args->replicas);
	json_set(a, spec, "backends", backends_or_null(a, &args->backends));
	json_set_str(a, spec, "basePath", args->base_path);
	json_set_str(a, spec, "publishedVersion", args->published_version);
	if (args->securities.n > 0)
		json_set(a, spec, "security", json_of_texts(a, &args->securities));
	if (str_eq(args->shared_gateway, "-"))
		json_set(a, spec, "sharedGateway", json_null(a));
	else
		json_set_str(a, spec, "sharedGateway", args->shared_gateway);
	json_set_str(a, spec, "mode", args->mode);
	json_set_str(a, spec, "version", args->version);
	json_set_str(a, spec, "image", args->image);
	json_set_str(a, spec, "ingressHostname", args->hostname);
	if (args->env.n > 0)
		json_set(a, spec, "environmentVariables", json_of_texts(a, &args->env));
	if (args->override)
		json_set_bool(a, spec, "override", true);
	return body;
}
