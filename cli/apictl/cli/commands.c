#include "cli/apictl/cli/commands.h"

#include "lib/base/arena.h"
#include "lib/base/version.h"

#define CHANGE_FLAGS "dry-run wait timeout output"
#define GATEWAY_HELP                                                                                \
	"MODE is privateJet, sidecar, shared or serverless. The mode shared is for one API with\n"  \
	"several documents. To share pods with other APIs, use --shared-gateway instead. To give\n" \
	"the API its own pods again, update it with --shared-gateway=-.\n\n"

#define API_FLAGS                                                                                  \
	"name version namespace from-file backend base-path replicas mode env image hostname "     \
	"published-version security shared-gateway override strict " CHANGE_FLAGS

/* All commands, in the order in which the help lists them. If several rows have the same verb, the
 * help for that verb shows the first. */
const struct command commands[] = {
	{
		.verb = "add",
		.noun = "api",
		.plural = "apis",
		.run = add_run,
		.cluster = true,
		.reports = true,
		.flags = API_FLAGS " from-service",
		.arguments = "-n NAME --from-file=FILE",
		.about = "add an API from an OpenAPI document",
		.more = "Stores the document in a ConfigMap, and creates an API that refers to it. If you pass\n"
			"several documents, one gateway serves them all.\n\n" GATEWAY_HELP
			"If the API portal is installed, it shows the API to all signed-in users, unless\n"
			"spec.portal changes that (kubectl explain api.spec.portal).\n\n"
			"  apictl add api -n online-store --from-file=products_swagger.yaml\n"
			"  apictl add api online-store -n shop --from-file=swagger.yaml --replicas=2\n"
			"  apictl add api orders --from-service=orders-app --base-path=/orders/v1 \\\n"
			"      --published-version=v1 --security=keycloak",
	},
	{
		.verb = "update",
		.noun = "api",
		.plural = "apis",
		.run = update_run,
		.cluster = true,
		.reports = true,
		.flags = API_FLAGS,
		.arguments = "-n NAME --from-file=FILE",
		.about = "give an API a new document",
		.more = "Replaces the documents in the API's ConfigMaps, which starts a rolling update of the\n"
			"gateway. If you omit a flag, its field is unchanged. --env replaces all environment\n"
			"variables.\n\n" GATEWAY_HELP
			"  apictl update api -n online-store --from-file=products_swagger.yaml",
	},
	{
		.verb = "get",
		.noun = "api",
		.plural = "apis",
		.run = get_run,
		.cluster = true,
		.kubectl = true,
		.flags = "namespace all-namespaces",
		.takes_words = true,
		.arguments = "[NAME...]",
		.about = "list APIs of the cluster",
		.more = "  apictl get apis\n  apictl get apis -n shop",
	},
	{
		.verb = "status",
		.run = status_run,
		.cluster = true,
		.flags = "name namespace",
		.required = "name",
		.arguments = "NAME",
		.about =
			"show whether an API is built, deployed and reachable, and what to do next",
		.more = "Also shows missing throttling tiers, warnings about the document, and whether the portal\n"
			"blocks calls. The exit status is 1 if you need to fix something.\n"
			"A backend without ready pods is reported too, but does not affect the exit status.\n\n"
			"  apictl status online-store\n  apictl status online-store -n shop\n"
			"  apictl status sharedgateway/common -n shop",
	},
	{
		.verb = "explain",
		.run = explain_run,
		.run_files = explain_files_run,
		.cluster = true,
		.kubectl = true,
		.kubectl_word = true,
		.flags = "namespace all-namespaces manifests output",
		.takes_words = true,
		.arguments = "NAME [METHOD PATH] [-f FOLDER] [-o json]",
		.about = "show what applies to a call, and where each value comes from",
		.more = "If you omit METHOD and PATH, all operations are listed. You can omit NAME if the folder\n"
			"contains only one API. With -o csv and no NAME, the command lists who may call each\n"
			"operation in the namespace, or with -A in the cluster.\n\n"
			"  apictl explain orders DELETE /orders/v1/users/7\n  apictl explain -f apis/orders\n"
			"  apictl explain -A -o csv",
	},
	{
		.verb = "top",
		.run = top_run,
		.cluster = true,
		.kubectl = true,
		.kubectl_nouns = "pod pods po node nodes no",
		.flags = "name namespace all-namespaces since follow limit output",
		.arguments = "[NAME] [--since=TIME] [-o json]",
		.about = "show the calls, errors, latency and refusals of APIs",
		.more = "Without a NAME, prints one row for each API of the namespace, and with sharedgateway/NAME for\n"
			"each of its members.\n"
			"Follows the access logs of all pods, and summarizes the last minute. For one API, it does so\n"
			"by operation, backend and caller.\n"
			"With --since, it prints one summary of that period and exits, unless you add\n"
			"--follow. The rows with the most errors come first, and --limit sets the number of rows per\n"
			"table. Calls to pods that have since been deleted are not included.\n\n"
			"  apictl top -A\n  apictl top online-store\n  apictl top online-store -n shop --since 10m",
	},
	{
		.verb = "logs",
		.run = logs_run,
		.cluster = true,
		.kubectl = true,
		.kubectl_word = true,
		.flags =
			"name namespace all-namespaces request-id caller status since follow output",
		.arguments = "[NAME] [--request-id=ID] [-f] [-o json]",
		.about = "print the calls of APIs, and why they have failed",
		.more = "Without a NAME, prints the calls of all APIs in the namespace, and with sharedgateway/NAME\n"
			"those of that gateway. The calls come from the access logs of the running pods, oldest first.\n"
			"-o json prints all keys of the log, with one call on each line.\n\n"
			"  apictl logs -A --request-id 33c401c20a057165474f11511a105760\n"
			"  apictl logs online-store --status 5xx --since 10m -f",
	},
	{
		.verb = "history",
		.run = history_run,
		.cluster = true,
		.flags = "name namespace",
		.required = "name",
		.arguments = "NAME",
		.about = "list the last ten images of an API",
		.more = "The DOCUMENT column shows which ConfigMap stores the OpenAPI document of each image.\n\n  apictl history online-store",
	},
	{
		.verb = "wait",
		.run = wait_run,
		.cluster = true,
		.reports = true,
		.flags = "name namespace timeout output strict fail-on-breaking",
		.required = "name",
		.arguments = "NAME [--timeout=DURATION] [--strict] [-o json]",
		.about = "wait until the last change of an API is rolled out or refused",
		.more = "If the change is refused, the command prints the reason and exits at once with status 1.\n"
			"While it waits, it prints each new problem on standard error.\n\n"
			"  apictl wait api/online-store -n shop\n  apictl wait sharedgateway/common -n shop",
	},
	{
		.verb = "rollback",
		.run = rollback_run,
		.cluster = true,
		.reports = true,
		.flags = "name namespace to end " CHANGE_FLAGS,
		.required = "name",
		.arguments = "NAME [--to=DIGEST | --end]",
		.about = "run a previous image of an API",
		.more = "Each run goes back by one more image, and waits until the gateway serves it. If the operator\n"
			"refuses the rollback, the command undoes it and fails. Edits to documents and hooks are not\n"
			"deployed until you end the rollback with --end, or promote another image.\n"
			"--to takes a full or abbreviated digest from apictl history.\n\n"
			"An image has only documents and hooks, so routes and settings are not rolled back. To undo\n"
			"an edit of those, apply the API's previous manifest.\n\n"
			"  apictl rollback online-store\n  apictl rollback online-store --end",
	},
	{
		.verb = "promote",
		.run = promote_run,
		.cluster = true,
		.flags = "name from from-context to replace dry-run timeout",
		.required = "name from to",
		.arguments = "NAME --from=NAMESPACE --to=NAMESPACE",
		.about = "run a tested release of an API in another namespace",
		.more = "Gives the API in the namespace of --to the documents, overlays, hooks and image of the API in\n"
			"the namespace of --from, and waits until its gateway serves them. Routes, settings and\n"
			"Securities are not copied. If the operator refuses the release, the command undoes it and fails.\n"
			"It changes nothing if an operation would lose a guard, or if a new one would lack a guard from\n"
			"the source's rules. Without --replace, the same applies if the target would call a new URL from\n"
			"a document, or lose an overlay or hook that no earlier promotion has brought.\n"
			"--dry-run makes the same checks and prints the objects, so that you can commit them to git.\n\n"
			"  apictl promote store --from staging --to production\n"
			"  apictl promote store --from shop --to shop --from-context staging",
	},
	{
		.verb = "delete",
		.noun = "api",
		.plural = "apis",
		.run = delete_run,
		.run_portal = delete_portal_api_run,
		.cluster = true,
		.reports = true,
		.kubectl = true,
		.flags = "namespace " ONE_API " " CHANGE_FLAGS,
		.arguments = "-n NAME [-e ENV -v VERSION]",
		.about = "remove an API and its gateway, or with -e, remove an API from a portal",
		.more = "  apictl delete api -n online-store\n"
			"  apictl delete api -n Online-Store -v v1.0.0 -e k8s",
	},
	{
		.verb = "key",
		.noun = "new",
		.run = key_new_run,
		.local = true,
		.flags = "output",
		.arguments = "[-o json]",
		.about = "print a random API key and its hash",
		.more = "Give the key to the caller, and put the hash into spec.consumers of a Security of type apiKey.\n"
			"The hash is safe in git. The key is stored nowhere.",
	},
	{
		.verb = "key",
		.noun = "revoke",
		.run = key_revoke_run,
		.flags = "environment",
		.arguments = "[-e ENV] <FILE",
		.about = "revoke the API key on standard input",
		.more = "The key is sent only to the configured portal that issued it, where you must be a publisher.\n"
			"For any other key, this prints the edit that stops it. The exit status is 1 unless the key is revoked.",
	},
	{
		.verb = "events",
		.noun = "grant",
		.run = grant_run,
		.cluster = true,
		.flags = "namespaces namespace dry-run",
		.operand = "NAME",
		.arguments = "NAME --namespaces=A,B",
		.about = "let a program read the events of some namespaces",
		.more = "Creates or updates an EventSubscriber. The operator then writes the address, user and\n"
			"password for the message bus to the Secret NAME-events. --namespace selects where the Secret\n"
			"is created, and defaults to the first entry of --namespaces.\n\n"
			"  apictl events grant chat --namespaces shop,billing",
	},
	{
		.verb = "events",
		.noun = "revoke",
		.run = revoke_run,
		.cluster = true,
		.flags = "",
		.operand = "NAME",
		.arguments = "NAME",
		.about = "revoke a program's access to events",
		.more = "Deletes the EventSubscriber with its connections, consumers and Secret.",
	},
	{
		.verb = "events",
		.run = events_run,
		.kubectl = true,
		.flags = "since follow api output namespace all-namespaces",
		.arguments = "[--since=TIME] [--follow] [--api=NAME]",
		.about = "print the events of builds and rollouts",
		.more = "By default, the command prints the events of the last hour from all namespaces.\n"
			"-o json prints one CloudEvent per line.\n\n"
			"To connect directly to the message bus, set NATS_URL, NATS_USER, NATS_PASSWORD and\n"
			"NATS_CA_PEM from a subscriber's Secret. Otherwise, the command runs kubectl port-forward,\n"
			"for which you need an administrator's permissions.\n\n"
			"  apictl events --since 1h --follow --api shop",
	},
	{
		.verb = "system",
		.noun = "init",
		.run = system_init_run,
		.cluster = true,
		.flags = "namespace",
		.arguments = "",
		.about = "create the passwords of the operator's message bus",
		.more = "Creates the Secret apim-bus-credentials in the operator's namespace (SYSTEM_NAMESPACE, or\n"
			"wso2-system by default). If the Secret exists, only missing entries are added.",
	},
	{
		.verb = "check",
		.run = files_check_run,
		.run_all = check_run,
		.flags = "format strict complete manifests all-namespaces",
		.takes_words = true,
		.arguments = "[-f] FILE|FOLDER|-... | -A",
		.about = "find what the operator would refuse or warn about",
		.more = "Files are checked without a cluster. With -A, the command checks all objects of a cluster\n"
			"instead, and also lists the calls that an upgrade to this version changes. That needs an\n"
			"administrator's permission to read, and changes nothing.\n"
			"FORMAT is text, json, sarif or github.\n\n"
			"  apictl check apis/ --complete --strict\n  apictl check -A",
	},
	{
		.verb = "diff",
		.run = diff_run,
		.run_offline = files_diff_run,
		.cluster = true,
		.kubectl = true,
		.kubectl_word = true,
		.flags = "format strict from-file namespace environment",
		.takes_words = true,
		.arguments = "OLD NEW | NAME --from-file=FILE [-e ENV]",
		.about = "name the changes that break callers",
		.more = "OLD and NEW are documents, manifests, or folders. FORMAT is text, json, sarif or github.\n"
			"With NAME, it compares FILE with what that API serves, under the API's settings.\n"
			"With -e, it asks the portal which clients called each broken operation in up to 30 days of statistics.",
	},
	{
		.verb = "overlay",
		.run = files_overlay_run,
		.local = true,
		.flags = "",
		.takes_words = true,
		.arguments = "DOCUMENT OVERLAY...",
		.about = "print a document with overlays applied",
		.more = "",
	},
	{
		.verb = "learn",
		.run = files_learn_run,
		.local = true,
		.flags = "document",
		.takes_words = true,
		.arguments = "FOLDER ACCESS_LOG|-...",
		.about = "print an overlay that relaxes the schemas to fit successful calls",
		.more = "",
	},
	{
		.verb = "add-env",
		.run = env_add_run,
		.local = true,
		.flags =
			"environment apim token registration publisher devportal admin api-list app-list ca-cert",
		.required = "environment",
		.operand = "ENV",
		.arguments = "-e ENV --apim=URL",
		.about = "add an environment: the URLs of a portal",
		.more = "Usually you need only --apim. Use the other URL flags if parts of the portal have their own\n"
			"addresses. Each accepts a base URL or a full URL. The certificates in --ca-cert are saved,\n"
			"so later commands trust them too.\n\n"
			"  apictl add-env -e k8s --apim=https://wso2apim:32001",
	},
	{
		.verb = "remove-env",
		.run = env_remove_run,
		.local = true,
		.flags = "environment",
		.required = "environment",
		.operand = "ENV",
		.arguments = "-e ENV",
		.about = "remove an environment and its credentials",
		.more = "",
	},
	{
		.verb = "remove",
		.noun = "env",
		.run = env_remove_run,
		.local = true,
		.flags = "environment",
		.operand = "ENV",
		.arguments = "ENV",
		.about = "the same as remove-env",
		.more = "",
	},
	{
		.verb = "list",
		.noun = "envs",
		.plural = "env",
		.run = env_list_run,
		.local = true,
		.flags = "format",
		.arguments = "",
		.about = "list environments",
		.more = "FORMAT is a template such as '{{.Name}}', 'table {{.Name}}\\t{{.TokenEndpoint}}' or '{{jsonPretty .}}'.",
	},
	{
		.verb = "login",
		.run = login_run,
		.flags = "environment username password password-stdin",
		.operand = "ENV",
		.arguments = "ENV",
		.about = "sign in to a portal",
		.more = "In a terminal, other commands prompt for the password if you have not signed in. The\n"
			"password is saved in ~/.wso2apictl/keys.json, which only you can read. To keep your password\n"
			"off the disk, enter a personal token from the portal instead.\n\n"
			"  apictl login k8s -u admin --password-stdin <password.txt",
	},
	{
		.verb = "logout",
		.run = logout_run,
		.local = true,
		.flags = "environment",
		.operand = "ENV",
		.arguments = "ENV",
		.about = "forget the credentials of a portal",
		.more = "",
	},
	{
		.verb = "init",
		.run = init_run,
		.flags = "oas definition force initial-state",
		.operand = "FOLDER",
		.arguments = "FOLDER --oas=FILE",
		.about = "create a project that a portal can import",
		.more = "Without --oas, the API is named after the folder. The initial values of api.yaml come from\n"
			"~/.wso2apictl/default_api.yaml. Only people who have signed in can see the published API,\n"
			"unless you add `visibility: public` to api.yaml. If the API runs on the cluster, spec.portal\n"
			"sets its visibility instead.\n\n"
			"  apictl init online-store --oas=products_swagger.yaml --initial-state=PUBLISHED",
	},
	{
		.verb = "import-api",
		.run = import_api_run,
		.flags = "file environment preserve-provider update params skip-cleanup",
		.required = "file environment",
		.arguments = "-f FOLDER -e ENV",
		.about = "import a project into a portal",
		.more = "${NAME} in the project's files is replaced with the environment variable NAME, except in\n"
			"descriptions, summaries, examples and comments. If api_params.yaml has values for ENV, they\n"
			"override the values in api.yaml.\n\n"
			"  apictl import-api -f online-store/ -e k8s --update",
	},
	{
		.verb = "export-api",
		.run = export_api_run,
		.flags = ONE_API " preserve-status format",
		.required = "environment name",
		.arguments = "-n NAME -v VERSION -e ENV",
		.about = "export an API of a portal as an archive",
		.more = "FORMAT is YAML or JSON, and applies to the files in the archive.",
	},
	{
		.verb = "export-apis",
		.run = export_apis_run,
		.flags = "environment force preserve-status format",
		.required = "environment",
		.arguments = "-e ENV",
		.about = "export all APIs of a portal",
		.more = "An API is skipped if its archive already exists, unless you pass --force.\n"
			"FORMAT is YAML or JSON, and applies to the files in the archives.",
	},
	{
		.verb = "list",
		.noun = "apis",
		.plural = "api",
		.run = list_apis_run,
		.flags = "environment query limit format",
		.required = "environment",
		.arguments = "-e ENV",
		.about = "list APIs of a portal",
		.more = "FORMAT is a template such as '{{.Name}}', 'table {{.Name}}\\t{{.Version}}' or '{{jsonPretty .}}'.",
	},
	{
		.verb = "change-status",
		.noun = "api",
		.run = change_status_run,
		.flags = "action " ONE_API,
		.required = "action environment name",
		.arguments = "-a ACTION -n NAME -v VERSION -e ENV",
		.about = "publish, block, deprecate or retire an API of a portal",
		.more = "ACTION is Publish, 'Deploy as a Prototype', 'Demote to Created', 'Demote to Prototyped',\n"
			"Block, Re-Publish, Deprecate or Retire.",
	},
	{
		.verb = "usage",
		.run = usage_run,
		.flags = "name namespace environment month days output",
		.arguments = "NAME [--days=N] | --month=YYYY-MM [-o csv]",
		.about = "show who calls an API, or a month's calls for invoices",
		.more = "Needs the portal, and a publisher's apictl login. -e is optional if there is one environment.\n"
			"NAME is the name of an API or the title of a document, in any namespace by default.\n"
			"With --month, -o csv prints the portal's file of that month.\n\n"
			"  apictl usage catalog-v1 --days 30\n  apictl usage --month 2027-01 -o csv >2027-01.csv",
	},
	{
		.verb = "get-keys",
		.run = get_keys_run,
		.flags = ONE_API " attribute",
		.required = "environment name",
		.arguments = "-n NAME -v VERSION -e ENV",
		.about = "print an access token for an API",
		.more = "Creates the application default-apictl-app and its subscription to the API, if they do not\n"
			"exist yet.\n\n"
			"  TOKEN=$(apictl get-keys -n Online-Store -v v1.0.0 -e k8s)",
	},
	{
		.verb = "list",
		.noun = "apps",
		.plural = "app",
		.run = list_apps_run,
		.flags = "environment owner limit format",
		.required = "environment",
		.arguments = "-e ENV",
		.about = "list applications of a portal",
		.more = "FORMAT is a template such as '{{.Name}}', 'table {{.Name}}\\t{{.Owner}}' or '{{jsonPretty .}}'.",
	},
	{
		.verb = "export-app",
		.run = export_app_run,
		.flags = "name owner environment with-keys",
		.required = "environment name owner",
		.arguments = "-n NAME -o USER -e ENV",
		.about = "export an application of a portal as an archive",
		.more = "",
	},
	{
		.verb = "import-app",
		.run = import_app_run,
		.flags =
			"file environment owner preserve-owner skip-subscriptions skip-keys update",
		.required = "file environment",
		.arguments = "-f FILE -e ENV",
		.about = "import an application into a portal",
		.more = "",
	},
	{
		.verb = "delete",
		.noun = "app",
		.plural = "apps",
		.run = delete_app_run,
		.flags = "name owner environment",
		.required = "environment name",
		.arguments = "-n NAME -e ENV",
		.about = "delete an application of a portal and revoke its tokens",
		.more = "",
	},
	{
		.verb = "set",
		.run = set_run,
		.local = true,
		.flags = "mode token-type http-request-timeout export-directory",
		.takes_words = true,
		.arguments = "--mode k8s",
		.about = "change settings of apictl",
		.more = "With --mode k8s, apictl passes unknown commands, such as `apictl get pods`, to kubectl.\n"
			"--mode default turns that off. The commands for APIs work in either mode.",
	},
	{
		.verb = "completion",
		.run = completion_run,
		.local = true,
		.flags = "",
		.operand = "SHELL",
		.arguments = "bash|zsh",
		.about = "print a script that completes apictl's command line",
		.more = "  source <(apictl completion bash)",
	},
	{
		.verb = "manual",
		.run = manual_run,
		.local = true,
		.flags = "",
		.arguments = "",
		.about = "print the manual page",
		.more = "  apictl manual >apictl.1; man ./apictl.1",
	},
	{
		.verb = "version",
		.run = version_run,
		.local = true,
		.flags = "",
		.arguments = "",
		.about = "print the version",
		.more = "",
	},
};

const size_t commands_n = ARRAY_LEN(commands);

bool version_run(struct cli *cli, const struct args *args, struct err *err)
{
	(void)args;
	(void)err;
	(void)fprintf(cli->out, "apictl %s\n", APIM_VERSION);
	return true;
}
