/* `apictl history` lists the images that an API has run, and `apictl rollback` returns to one of
 * them. */
#include <string.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/table.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const struct json *running_entry(const struct json *api)
{
	return api_history_find(api, json_str(json_path(api, "status", "image", "digest", NULL)));
}

bool history_run(struct cli *cli, const struct args *args, struct err *err)
{
	static const char *const titles[] = { "DIGEST", "RUNS", "ROLLED OUT", "TAG", "DOCUMENT" };
	struct table t = { .columns = ARRAY_LEN(titles) };
	const struct json *api = NULL;

	if (!api_name_check(args->name, err) || !publish_get_api(cli, args->name, &api, err))
		return false;
	for (size_t i = 0; i < ARRAY_LEN(titles); i++)
		table_add(cli->arena, &t, titles[i]);
	json_foreach (entry, json_path(api, "status", "history", NULL)) {
		const char *ref = json_get_str(entry, "ref");
		const char *colon = ref ? strrchr(ref, ':') : NULL;

		table_add(cli->arena, &t,
			arena_printf(cli->arena, "%.19s", json_get_str(entry, "digest")));
		table_add(cli->arena, &t, entry == running_entry(api) ? "yes" : "no");
		table_add(cli->arena, &t, json_get_str(entry, "time"));
		table_add(cli->arena, &t, colon ? colon + 1 : ref);
		table_add(cli->arena, &t, json_str(json_first(json_get(entry, "documents"))));
	}
	table_print(&t, cli->out);
	return true;
}

/* Writes spec.rollbackTo. It uses a separate field manager, so that `update api` and this command
 * do not remove each other's fields. */
static bool set_rollback(
	struct cli *cli, const struct json *api, const char *digest, struct err *err)
{
	struct kube_apply step = { .manager = "apictl-rollback",
		.force = true,
		.body = json_format(cli->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'API',"
			"'metadata':{'name':%s,'namespace':%s,'uid':%s},'spec':{'rollbackTo':%s}}",
			ref_of(api).name, cli->ns, meta_uid(api), digest) };

	if (!cli->kube.apply(cli->kube.self, cli->arena, &step, 1, err))
		return false;
	cli_record(cli, ref_of(api), "configured");
	return true;
}

/* Chooses the history entry to roll back to, normally the one before the running image.
 *
 * If the last edit was refused or is still building, the running image is chosen, because it
 * predates that edit. If the running image never became ready, it is not in the history, and the
 * newest entry is chosen.
 */
static const struct json *rollback_target(const struct json *api)
{
	const struct json *running = running_entry(api);

	if (!running)
		return json_first(json_path(api, "status", "history", NULL));
	return str_eq(json_get_str(api_condition(api, "Built"), "status"), "True")
		       ? json_next(running)
		       : running;
}

/* Fails if a ConfigMap with the saved documents of this history entry is missing. */
static bool check_documents(struct cli *cli, const struct json *entry, struct err *err)
{
	json_foreach (name, json_get(entry, "documents")) {
		const struct json *saved = NULL;

		if (!publish_get(cli, KIND_CONFIG_MAP, json_str(name), &saved, err))
			return false;
		if (!saved)
			return err_set(err, ERR_INVALID,
				"ConfigMap \"%s\" with that image's document was deleted, or refused by a quota; apply the former document again, which needs no build",
				json_str(name));
	}
	return true;
}

bool rollback_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct json *api = NULL;
	const struct json *entry;

	if (args->to && args->end)
		return cli_misused(cli, err, "--to and --end cannot be used together");
	if (!api_name_check(args->name, err) || !publish_get_api(cli, args->name, &api, err))
		return false;
	if (args->end) {
		if (!set_rollback(cli, api, "", err))
			return false;
		cli_print(cli, "api.wso2.com/%s follows its documents again", args->name);
		return true;
	}
	if (!str_empty(json_str(json_path(api, "spec", "image", NULL))))
		return err_set(err, ERR_INVALID, "api \"%s\" has spec.image: change that instead",
			args->name);
	entry = args->to ? api_history_find(api, args->to) : rollback_target(api);
	if (!entry)
		return err_set(err, ERR_INVALID,
			"api \"%s\" has no %s image; see apictl history %s -n %s", args->name,
			args->to ? "such" : "former", args->name, cli->ns);
	if (!check_documents(cli, entry, err) ||
		!set_rollback(cli, api, json_get_str(entry, "digest"), err))
		return false;
	cli_print(cli,
		"api.wso2.com/%s rolled back to %.19s of %s\nedits wait until: apictl rollback %s -n %s --end",
		args->name, json_get_str(entry, "digest"), json_get_str(entry, "time"), args->name,
		cli->ns);
	return true;
}
