#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* *ret_uid: of the ConfigMap, if it is to be deleted with the API; else NULL. */
static bool find_removable(
	struct cli *cli, const char *api, const char *name, const char **ret_uid, struct err *err)
{
	const struct json *live = NULL;
	const char *other = NULL;

	*ret_uid = NULL;
	if (!publish_get(cli, KIND_CONFIG_MAP, name, &live, err))
		return false;
	if (!apictl_created(live))
		return true;
	/* Without the right to list APIs it is left to the operator, which deletes it soon after.
	 */
	if (!publish_other_user(cli, name, api, &other, err))
		return err->code == ERR_DENIED;
	if (other)
		cli_print(cli, "configmap/%s kept: api.wso2.com/%s names it", name, other);
	else
		*ret_uid = meta_uid(live);
	return true;
}

/* The operator does the same, some seconds later. */
static bool remove_documents(
	struct cli *cli, const char *api, const struct vec *names, struct err *err)
{
	const char *uid = NULL;

	vec_foreach (const char *, name, names) {
		struct ref ref = { KIND_CONFIG_MAP, cli->ns, name };

		if (!find_removable(cli, api, name, &uid, err) ||
			(uid && !cli->kube.remove(cli->kube.self, cli->arena, ref, uid, err)))
			return false;
		if (uid)
			cli_record(cli, ref, "deleted");
	}
	return true;
}

bool delete_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct ref ref = { KIND_API, cli->ns, args->name };
	const struct json *api = NULL;
	struct vec names = { 0 };

	/* A forgotten --environment must not cost a running gateway. */
	if (args->version || args->provider)
		return cli_misused(cli, err,
			"%s is for APIs of a portal: add --environment=ENV, or leave it out to delete an API "
			"of the cluster",
			args->version ? "--version" : "--provider");
	if (!api_name_check(args->name, err) || !publish_get_api(cli, args->name, &api, err))
		return false;
	publish_definitions(cli->arena, api, &names);
	if (!cli->kube.remove(cli->kube.self, cli->arena, ref, meta_uid(api), err))
		return false;
	cli_print(cli, "api.wso2.com \"%s\" deleted", args->name);
	cli_record(cli, ref, "deleted");
	return remove_documents(cli, args->name, &names, err);
}
