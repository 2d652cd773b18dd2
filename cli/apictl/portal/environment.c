/* The commands add-env, remove-env and list envs. */
#include <unistd.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/listing.h"
#include "cli/apictl/local/config.h"
#include "cli/apictl/local/path.h"
#include "cli/apictl/local/trust.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Validates an environment's name, which becomes part of file paths. */
static bool name_is_valid(const char *name)
{
	return name[strspn(name,
		       "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.")] ==
		       '\0' &&
	       name[0] != '.';
}

static bool urls_check(struct cli *cli, const struct args *args, struct err *err)
{
	const struct {
		const char *flag;
		const char *url;
	} rows[] = {
		{ "--apim", args->apim },
		{ "--token", args->token },
		{ "--registration", args->registration },
		{ "--publisher", args->publisher },
		{ "--devportal", args->devportal },
		{ "--admin", args->admin },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		if (rows[i].url && !url_is_http(cli->arena, rows[i].url))
			return cli_misused(cli, err,
				"%s: \"%s\" does not begin with https:// and a host name",
				rows[i].flag, rows[i].url);
	/* --apim is the default for the other URLs, so it is optional only if all are given. */
	if (args->apim || (args->token && args->registration && args->publisher &&
				  args->devportal && args->admin))
		return true;
	return cli_misused(cli, err,
		"--apim is missing: add the portal's URL, as in --apim=https://wso2apim:32001");
}

static bool store_certificate(struct cli *cli, const struct args *args, struct err *err)
{
	const char *bytes;
	const char *path;
	size_t n;

	if (!args->ca_cert)
		return true;
	if (!trust_read_file(cli->arena, args->ca_cert, &bytes, &n, err))
		return err_wrap(err, "--ca-cert");
	return trust_certificate_path(cli->arena, args->environment, &path, err) &&
	       path_write(cli->arena, path, bytes, n, 0644, err);
}

bool env_add_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct arena *a = cli->arena;
	struct environment e;
	struct json *environments;
	struct config c;

	if (!name_is_valid(args->environment))
		return cli_misused(cli, err,
			"--environment: \"%s\" is not a valid name: expected letters, digits, \"-\", \"_\" and \".\"",
			args->environment);
	if (!urls_check(cli, args, err) || !config_read(a, &c, err))
		return false;
	environments = json_sub(a, c.root, "environments");
	if (json_get(environments, args->environment))
		return err_set(err, ERR_CONFLICT,
			"environment \"%s\" already exists in %s: remove it with 'apictl remove-env -e %s' first",
			args->environment, c.path, args->environment);
	json_set(a, environments, args->environment,
		json_prune(json_format(a,
			"{'apim':%s,'publisher':%s,'devportal':%s,'registration':%s,'admin':%s,'token':%s}",
			url_base(a, args->apim), url_base(a, args->publisher),
			url_base(a, args->devportal), url_base(a, args->registration),
			url_base(a, args->admin), args->token)));
	if (!config_environment(a, &c, args->environment, &e, err) ||
		!store_certificate(cli, args, err))
		return false;
	/* WSO2's apictl, which shares this file, needs an explicit token endpoint. */
	json_set_str(a, json_sub(a, environments, e.name), "token", e.token);
	if (!config_write(a, &c, err))
		return false;
	(void)fprintf(cli->out, "Successfully added environment '%s'\n", e.name);
	return true;
}

bool env_remove_run(struct cli *cli, const struct args *args, struct err *err)
{
	const char *name = args->environment;
	struct json *environments;
	const char *certificate;
	struct config c;

	if (!config_read(cli->arena, &c, err) ||
		!trust_certificate_path(cli->arena, name, &certificate, err))
		return false;
	environments = json_sub(cli->arena, c.root, "environments");
	if (!json_get(environments, name))
		return err_set(err, ERR_NOT_FOUND,
			"environment \"%s\" not found in %s: see 'apictl list envs'", name, c.path);
	json_remove(environments, name);
	if (!config_set_credentials(cli->arena, name, NULL, err) ||
		!config_write(cli->arena, &c, err))
		return false;
	(void)unlink(certificate);
	(void)fprintf(cli->out,
		"Successfully removed environment '%s'\n"
		"Execute 'apictl add-env --help' to see how to add a new environment\n",
		name);
	return true;
}

bool env_list_run(struct cli *cli, const struct args *args, struct err *err)
{
	static const struct column columns[] = {
		{ "Name", "NAME" },
		{ "ApiManagerEndpoint", "API MANAGER ENDPOINT" },
		{ "RegistrationEndpoint", "REGISTRATION ENDPOINT" },
		{ "TokenEndpoint", "TOKEN ENDPOINT" },
		{ "PublisherEndpoint", "PUBLISHER ENDPOINT" },
		{ "DevPortalEndpoint", "DEVPORTAL ENDPOINT" },
		{ "AdminEndpoint", "ADMIN ENDPOINT" },
	};
	struct arena *a = cli->arena;
	struct json *rows = json_array(a);
	struct environment e;
	struct config c;

	if (!config_read(a, &c, err))
		return false;
	json_foreach (member, json_get(c.root, "environments")) {
		if (!config_environment(a, &c, json_key(member), &e, err))
			return false;
		json_add(rows,
			json_format(a,
				"{'Name':%s,'ApiManagerEndpoint':%s,'RegistrationEndpoint':%s,'TokenEndpoint':%s,"
				"'PublisherEndpoint':%s,'DevPortalEndpoint':%s,'AdminEndpoint':%s}",
				e.name, e.apim, e.registration, e.token, e.publisher, e.devportal,
				e.admin));
	}
	return listing_print(cli, columns, ARRAY_LEN(columns), rows, args->format, err);
}
