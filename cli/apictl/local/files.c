/* Adapts the file commands of cli/manifests to apictl's table of commands. */
#include "cli/apictl/cli/commands.h"
#include "cli/manifests/commands.h"
#include "lib/base/arena.h"

static bool files_run(struct cli *cli, const struct args *args, files_command_fn *run)
{
	char **paths = arena_alloc(cli->arena, (args->names.n + 1) * sizeof(*paths));

	vec_foreach (char *, path, &args->names)
		paths[path_i] = path;
	cli->status = run(
		cli->arena, &(struct file_options){ "apictl", paths, args->names.n, args->format,
				    args->strict, args->document, args->complete });
	return true;
}

bool files_check_run(struct cli *cli, const struct args *args, struct err *err UNUSED)
{
	struct args all = *args;

	vec_foreach (char *, path, &args->files)
		vec_add(cli->arena, &all.names, path);
	return files_run(cli, &all, command_check);
}

bool files_diff_run(struct cli *cli, const struct args *args, struct err *err)
{
	if (args->environment || args->ns)
		return cli_misused(
			cli, err, "--environment and --namespace need NAME --from-file=FILE");
	return files_run(cli, args, command_diff);
}

bool files_overlay_run(struct cli *cli, const struct args *args, struct err *err UNUSED)
{
	return files_run(cli, args, command_overlay);
}

bool files_learn_run(struct cli *cli, const struct args *args, struct err *err UNUSED)
{
	return files_run(cli, args, command_learn);
}
