#include "cli/apictl/cli/commands.h"
#include "cli/apictl/local/config.h"
#include "cli/apictl/local/path.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *config_folder(struct arena *a)
{
	const char *xdg = getenv("XDG_CONFIG_HOME"); // NOLINT(concurrency-mt-unsafe)
	const char *home = getenv("HOME");	     // NOLINT(concurrency-mt-unsafe)

	if (!str_empty(xdg))
		return arena_printf(a, "%s/apictl", xdg);
	return str_empty(home) ? NULL : arena_printf(a, "%s/.wso2apictl", home);
}

/* What the original clients have set. */
static const char *original_mode(struct arena *a)
{
	struct err ignored = { .code = ERR_NONE };
	struct config c;

	return config_read(a, &c, &ignored) &&
			       json_get_bool(json_get(c.root, "config"), "kubernetes_mode", false)
		       ? "k8s"
		       : "default";
}

/* "default" when nothing was ever set. */
static const char *read_mode(struct arena *a)
{
	const char *folder = config_folder(a);
	char line[64] = "";
	char mode[32] = "";
	FILE *f = folder ? fopen(arena_printf(a, "%s/config.yaml", folder), "re") : NULL;

	if (!f)
		return original_mode(a);
	while (fgets(line, sizeof(line), f))
		if (sscanf(line, "mode: %31[a-z0-9]", mode) == 1)
			break;
	(void)fclose(f);
	return mode[0] ? arena_dup(a, mode) : "default";
}

bool set_mode_is_kubernetes(struct arena *a)
{
	return str_eq(read_mode(a), "k8s");
}

static bool write_mode(struct arena *a, const char *mode, struct err *err)
{
	const char *folder = config_folder(a);
	const char *text = arena_printf(a, "mode: %s\n", mode);

	if (!folder)
		return err_set(err, ERR_INVALID,
			"HOME is not set: set it, because apictl saves the mode there");
	return path_write(
		a, arena_printf(a, "%s/config.yaml", folder), text, strlen(text), 0644, err);
}

static bool set_mode(struct cli *cli, const char *mode, struct err *err)
{
	if (str_eq_nocase(mode, "k8s") || str_eq_nocase(mode, "kubernetes"))
		mode = "k8s";
	else if (str_eq_nocase(mode, "default"))
		mode = "default";
	else
		return err_set(
			err, ERR_INVALID, "--mode: expected k8s or default, not \"%s\"", mode);
	if (!write_mode(cli->arena, mode, err))
		return false;
	(void)fprintf(cli->out, "Mode is set to: %s\n", mode);
	return true;
}

/* ---- settings of portals, in main_config.yaml ---- */

static bool set_portal_settings(struct cli *cli, const struct args *args, struct err *err)
{
	const char *type = args->token_type;
	struct json *settings;
	struct config c;

	if (type && !str_eq_nocase(type, "JWT") && !str_eq_nocase(type, "OAUTH"))
		return cli_misused(
			cli, err, "--token-type: expected JWT or OAUTH, not \"%s\"", type);
	if (!config_read(cli->arena, &c, err))
		return false;
	settings = json_sub(cli->arena, c.root, "config");
	if (type)
		json_set_str(cli->arena, settings, "token_type",
			str_eq_nocase(type, "JWT") ? "JWT" : "OAUTH");
	if (args->http_request_timeout >= 0)
		json_set_int(
			cli->arena, settings, "http_request_timeout", args->http_request_timeout);
	if (args->export_directory)
		json_set_str(cli->arena, settings, "export_directory", args->export_directory);
	if (!config_write(cli->arena, &c, err))
		return false;
	if (type) /* with two blanks, as the original clients */
		(void)fprintf(cli->out, "Token type set to:  %s\n", type);
	return true;
}

/* `set token-type JWT`, as the original's tutorial has it. */
static bool add_words(struct cli *cli, struct args *args, struct err *err)
{
	const char *key = args->names.n == 2 ? args->names.at[0] : NULL;

	if (str_eq(key, "token-type"))
		args->token_type = args->names.at[1];
	else if (str_eq(key, "mode"))
		args->mode = args->names.at[1];
	else if (args->names.n)
		return cli_misused(cli, err,
			"\"%s\": expected flags, as in 'apictl set --token-type=JWT'",
			(const char *)args->names.at[0]);
	return true;
}

bool set_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct args all = *args;
	bool of_portals;

	if (!add_words(cli, &all, err))
		return false;
	of_portals = all.token_type || all.http_request_timeout >= 0 || all.export_directory;
	if (!all.mode && !of_portals) {
		(void)fprintf(cli->out, "Mode is set to: %s\n", read_mode(cli->arena));
		return true;
	}
	return (!all.mode || set_mode(cli, all.mode, err)) &&
	       (!of_portals || set_portal_settings(cli, &all, err));
}
