#include "cli/apictl/cluster/change.h"

#include "cli/apictl/cluster/wait.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool change_check_args(command_fn *run, const struct args *args, struct err *err)
{
	if (args->output && !str_eq(args->output, "json") && !str_eq(args->output, "text"))
		return err_set(
			err, ERR_INVALID, "--output is \"%s\": use text or json", args->output);
	if (args->environment && (args->dry_run || args->wait || args->output))
		return err_set(err, ERR_INVALID,
			"--dry-run, --wait and --output are for a cluster: remove them or --environment");
	if (args->strict && !args->wait && run != wait_run)
		return err_set(err, ERR_INVALID, "--strict needs --wait: add that flag");
	return !args->dry_run || !args->wait ||
	       err_set(err, ERR_INVALID, "--dry-run and --wait exclude each other");
}

static enum wait_goal change_goal(command_fn *run, const struct args *args)
{
	if (run == delete_run)
		return WAIT_DELETION;
	if (args->strict)
		return WAIT_STRICT;
	return run == rollback_run && !args->end ? WAIT_ROLLBACK : WAIT_EDIT;
}

bool change_run(struct cli *cli, command_fn *run, const struct args *args, struct err *err)
{
	struct arena *a = cli->arena;
	bool ok;

	cli->dry_run = args->dry_run;
	if (str_eq(args->output, "json")) {
		cli->report = json_object(a);
		cli->changes = json_array(a);
	}
	ok = run(cli, args, err) &&
	     (!args->wait || wait_for(cli, args, change_goal(run, args), err));
	if (ok && args->dry_run)
		cli_print(cli, "dry run: nothing was changed");
	if (!cli->report || cli->is_misused)
		return ok;
	if (!ok && !json_get(cli->report, "state")) {
		json_set_str(a, cli->report, "state", "failed");
		json_set_str(a, cli->report, "message", err->msg);
	} else if (!json_get(cli->report, "state")) {
		json_set_str(a, cli->report, "state", args->dry_run ? "dry-run" : "applied");
	}
	if (run != wait_run)
		json_set(a, cli->report, "changes", cli->changes);
	(void)fprintf(cli->out, "%s\n", json_text(a, cli->report));
	return ok;
}
