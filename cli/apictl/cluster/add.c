#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/document.h"
#include "cli/apictl/cluster/precheck.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

enum {
	DELETION_TRIES = 25,
	DELETION_PAUSE_MS = 200,
};

/* What add_run is about to make, and what is there of it already. */
struct addition {
	struct vec documents;	/* struct document * */
	struct vec configmaps;	/* const char *, beside documents */
	struct vec live;	/* const struct json * or NULL, beside documents */
	const struct json *api; /* NULL: does not exist */
	size_t created;		/* how many of configmaps this run has created */
};

/* The operator deletes what this command created a few seconds after the API. *ret: the ConfigMap
 * as it is then. */
static bool await_deletion(
	struct cli *cli, const char *name, const struct json **ret, struct err *err)
{
	for (int i = 0; i < DELETION_TRIES && cli->pause && apictl_created(*ret); i++) {
		cli->pause(DELETION_PAUSE_MS);
		if (!publish_get(cli, KIND_CONFIG_MAP, name, ret, err))
			return false;
	}
	return true;
}

/* Whether the ConfigMap may be created, or written with --override. */
static bool check_free(struct cli *cli, const struct args *args, const char *name,
	const struct json *live, struct err *err)
{
	const char *other = NULL;

	if (!live)
		return true;
	if (!args->override)
		return err_set(err, ERR_CONFLICT, "configmaps \"%s\" already exists", name);
	if (!publish_other_user(cli, name, args->name, &other, err))
		return false;
	if (other)
		return err_set(err, ERR_INVALID,
			"configmaps \"%s\" holds a document of API \"%s\": choose a name other than \"%s\"",
			name, other, args->name);
	return true;
}

/* Looks before anything is made, so that a name that is taken leaves nothing behind. */
static bool look(struct cli *cli, const struct args *args, struct addition *add, struct err *err)
{
	const struct json *live = NULL;

	if (!publish_get(cli, KIND_API, args->name, &add->api, err))
		return false;
	if (add->api && !args->override)
		return err_set(
			err, ERR_CONFLICT, "apis.wso2.com \"%s\" already exists", args->name);
	for (size_t i = 0; i < add->documents.n; i++) {
		char *name = apictl_document_name(cli->arena, args->name, i, add->documents.n);

		if (!publish_get(cli, KIND_CONFIG_MAP, name, &live, err) ||
			(!args->override && !await_deletion(cli, name, &live, err)) ||
			!check_free(cli, args, name, live, err))
			return false;
		vec_add(cli->arena, &add->configmaps, name);
		vec_add(cli->arena, &add->live, live ? json_dup(cli->arena, live) : NULL);
	}
	return true;
}

static bool make_configmaps(struct cli *cli, struct addition *add, struct err *err)
{
	if (add->documents.n > 0)
		cli_print(cli, "creating configmap with swagger definition");
	for (size_t i = 0; i < add->documents.n; i++) {
		if (!publish_document(
			    cli, add->configmaps.at[i], add->documents.at[i], add->live.at[i], err))
			return false;
		add->created++;
	}
	return true;
}

/* So that the command can simply be given again. The first error is what the user needs to see. */
static void take_back(struct cli *cli, const struct addition *add)
{
	struct err ignored;

	for (size_t i = 0; i < add->created && !cli->dry_run; i++) {
		struct ref ref = { KIND_CONFIG_MAP, cli->ns, add->configmaps.at[i] };

		if (!add->live.at[i] &&
			cli->kube.remove(cli->kube.self, cli->arena, ref, NULL, &ignored)) {
			cli_print(cli, "configmap/%s removed again", ref.name);
			cli_record(cli, ref, "deleted");
		}
	}
}

bool add_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct addition add = { 0 };
	struct json *body;

	if (!publish_check_args(cli, args, err))
		return false;
	if (args->from_service && args->files.n > 0)
		return cli_misused(cli, err, "give either --from-service or --from-file");
	if (args->from_service && !args->override &&
		(!args->base_path || !args->published_version || args->securities.n == 0))
		return cli_misused(cli, err,
			"--from-service needs --base-path, --published-version and --security");
	if (!args->files.n && !args->from_service)
		return err_set(err, ERR_INVALID,
			"no OpenAPI document is given; name one with --from-file=FILE");
	if (!document_read_all(cli->arena, &args->files, &add.documents, err) ||
		!look(cli, args, &add, err))
		return false;
	body = publish_api_body(cli->arena, cli, args);
	publish_set_definition(cli->arena, body, args->from_service, &add.configmaps, add.api);
	if (!add.api && args->replicas < 0)
		json_set_int(cli->arena, json_sub(cli->arena, body, "spec"), "replicas", 1);
	if (!precheck_api(cli, body, add.api, &add.documents, err))
		return false;
	if (make_configmaps(cli, &add, err) && publish_object(cli, body, add.api, err)) {
		publish_warn_of_rollback(add.api);
		publish_name_next_step(cli, args->name);
		return true;
	}
	take_back(cli, &add);
	return false;
}
