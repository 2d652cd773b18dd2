/* The commands: a table, and a function for each. A function reads its flags, speaks to the API
 * server or to a portal, and prints what users of kubectl and of the original clients expect.
 *
 * A command checks all it can before it changes anything. False means that it failed: err says why
 * and what to do; its code chooses the words around it (main.c).
 */
#ifndef CLI_APICTL_CLI_COMMANDS_H
#define CLI_APICTL_CLI_COMMANDS_H

#include <stddef.h>

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"

typedef bool command_fn(struct cli *cli, const struct args *args, struct err *err);

struct command {
	const char *verb;
	const char *noun;   /* NULL: none */
	const char *plural; /* of the noun, also understood */
	command_fn *run;
	command_fn *run_portal;	   /* instead of run if --environment is given; NULL: run */
	command_fn *run_files;	   /* the same for --manifests */
	command_fn *run_offline;   /* instead of run if no --from-file is given */
	command_fn *run_all;	   /* instead of run with --all-namespaces; needs an API server */
	bool cluster;		   /* run needs an API server */
	bool local;		   /* run reaches no server */
	bool reports;		   /* runs through change_run (change.h) */
	bool kubectl;		   /* kubectl has the same command, with more flags */
	const char *kubectl_nouns; /* after the verb, these are kubectl's; separated by spaces */
	bool kubectl_word;	   /* so is any single word that does not begin with "api/" or
				      "sharedgateway/" */
	const char *flags;	   /* that it knows, separated by spaces */
	const char *required;	   /* of these */
	const char *operand;   /* what the one word after it is: "ENV", also given as --environment;
				  NULL: there is none */
	bool takes_words;      /* run looks at the words after it */
	const char *arguments; /* for usage */
	const char *about;
	const char *more; /* for --help of the command */
};

/* The flags of a command for one API of a portal. */
#define ONE_API "environment name version provider"

extern const struct command commands[];
extern const size_t commands_n;

/* ---- the cluster ---- */

command_fn add_run;	/* makes ConfigMaps with the documents, then an API that names them */
command_fn update_run;	/* replaces the documents of an API, and the fields that flags name */
command_fn delete_run;	/* removes an API and the ConfigMaps that add_run made for it, except those
			   that another API names */
command_fn get_run;	/* prints APIs as a table, all of a namespace or those named */
command_fn status_run;	/* how far an API is, and what to do next */
command_fn top_run;	/* sums up the access logs of an API's pods */
command_fn logs_run;	/* prints the calls in those logs */
command_fn explain_run; /* prints what applies to a call, and the source of each value */
command_fn diff_run;	/* compares documents with those that an API serves */
command_fn check_run;	/* lists what the operator would refuse or warn about */
command_fn wait_run;
command_fn history_run;
command_fn rollback_run;
command_fn promote_run;
command_fn system_init_run; /* makes the passwords of the message bus, unless they exist.
			       Idempotent, and safe to run twice at once */

command_fn events_run; /* prints stored events, and with --follow new ones */
command_fn grant_run;  /* applies an EventSubscriber and waits for its Secret */
command_fn revoke_run; /* deletes it */

/* ---- this machine ---- */

command_fn set_run; /* changes the settings that are given; prints the mode when none is */
command_fn version_run;
command_fn explain_files_run;
command_fn files_check_run;
command_fn files_diff_run;
command_fn files_overlay_run;
command_fn files_learn_run;
command_fn key_new_run; /* prints a random API key and its SHA-256 */
command_fn key_revoke_run;
command_fn init_run;	   /* makes a project folder from an OpenAPI document */
command_fn completion_run; /* prints a script for bash or zsh */
command_fn manual_run;	   /* prints the manual page */

/* True when `set --mode k8s` was said: what is not ours is for kubectl then. */
bool set_mode_is_kubernetes(struct arena *a);

/* ---- environments ---- */

command_fn env_add_run;
command_fn env_remove_run;
command_fn env_list_run;
command_fn login_run;
command_fn logout_run;

/* ---- a portal ---- */

command_fn import_api_run;
command_fn export_api_run;
command_fn export_apis_run;
command_fn list_apis_run;
command_fn delete_portal_api_run;
command_fn change_status_run;
command_fn get_keys_run;
command_fn usage_run;
command_fn import_app_run;
command_fn export_app_run;
command_fn list_apps_run;
command_fn delete_app_run;

#endif
