/* `apictl init`: creates a project folder from an OpenAPI document, in the format that portals
 * import. */
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/local/config.h"
#include "cli/apictl/local/download.h"
#include "cli/apictl/local/path.h"
#include "compiler/openapi/endpoint.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "portal/project/project.h"

static const char readme[] =
	"# API project\n\n"
	"- `Meta-information/api.yaml`: name, context, state and visibility in the portal\n"
	"- `Meta-information/swagger.yaml`: the OpenAPI document\n"
	"- `api_params.yaml`: values that differ between environments\n\n"
	"`apictl import-api -f FOLDER -e ENV` imports it. With `status: PUBLISHED` in api.yaml others find it.\n"
	"They must sign in, unless you add `visibility: public`.\n"
	"`${NAME}` in these files is replaced by the environment variable.\n";

static const char params[] =
	"# Values for one environment, merged into api.yaml by 'apictl import-api -e NAME':\n"
	"#\n"
	"# environments:\n"
	"#   - name: k8s\n"
	"#     endpoints:\n"
	"#       production:\n"
	"#         url: http://products\n"
	"#     security:\n"
	"#       enabled: true\n"
	"#       type: basic\n"
	"#       username: user\n"
	"#       password: ${BACKEND_PASSWORD}\n"
	"environments: []\n";

static const char *const folders[] = { "Docs/FileContents", "Image", "Interceptors", "libs",
	"Sequences/fault-sequence", "Sequences/in-sequence", "Sequences/out-sequence" };

/* ---- the document ---- */

/* Turns a title into a URL path segment, with hyphens in place of unsafe characters. */
static const char *title_slug(struct arena *a, const char *title)
{
	char *part = arena_dup(a, title);
	char *end = part;

	for (const char *c = title; *c; c++) {
		if (strchr("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.~",
			    *c))
			*end++ = *c;
		else if (end > part && end[-1] != '-')
			*end++ = '-';
	}
	while (end > part && end[-1] == '-')
		end--;
	*end = '\0';
	return *part ? part : "api";
}

/* Returns a minimal document for the user to extend. */
static const char *sample_document(struct arena *a, const char *folder)
{
	const char *name = title_slug(a, folder);

	return yaml_text(a,
		json_format(a,
			"{'openapi':'3.0.0','info':{'title':%s,'version':'1.0.0'},'x-wso2-basePath':%s,"
			"'paths':{'/hello':{'get':{'responses':{'200':{'description':'a greeting'}}}}}}",
			name, arena_printf(a, "/%s/{version}", name)));
}

/* Reads the document of --oas, or the sample. *ret_text is the YAML for the project; a YAML source
 * keeps its comments. */
static bool read_document(struct cli *cli, const struct args *args, const char *name,
	const struct json **ret, const char **ret_text, struct err *err)
{
	const char *label = args->oas ? args->oas : name;
	size_t n = 0;

	if (!args->oas) {
		*ret_text = sample_document(cli->arena, name);
		n = strlen(*ret_text);
	} else if (strstr(args->oas, "://")) {
		*ret_text = download_document(
			cli->arena, args->oas, args->insecure, PROJECT_MAX_TEXT, &n, err);
		if (!*ret_text)
			return false;
	} else if (!path_read(cli->arena, args->oas, ret_text, &n, err)) {
		return err_wrap(err, "--oas");
	}
	if (!path_check_text(label, *ret_text, n, err))
		return false;
	*ret = project_document(cli->arena, label, *ret_text, n, err);
	/* A text that begins with "{" is JSON, and is converted to YAML. */
	if (*ret && (*ret_text)[strspn(*ret_text, " \t\r\n")] == '{')
		*ret_text = yaml_text(cli->arena, *ret);
	return *ret != NULL;
}

/* ---- api.yaml ---- */

/* Returns the path of the first server's URL, such as /v1 of https://shop.example/v1, or NULL. */
static const char *server_path(struct arena *a, const struct json *document)
{
	const char *url = json_get_str(json_at(json_get(document, "servers"), 0), "url");
	/* The URL may have variables in its host, too, so it is read as the compiler does. */
	const char *path =
		url && (*url == '/' || strstr(url, "://")) ? endpoint_url_path(a, url) : NULL;

	/* A relative path, or one with a server variable such as {stage}, cannot be the base
	 * path. */
	if (!path || strchr(path, '{'))
		return NULL;
	return arena_dupn(a, path, strcspn(path, "?#"));
}

/* Returns the API's base path, which portals call its context: x-wso2-basePath, basePath, the path
 * of the first server, or else a path made from the title. */
static const char *context_of(struct arena *a, const struct json *document)
{
	const char *path = json_get_str(document, "x-wso2-basePath");
	size_t n;

	if (str_empty(path))
		path = json_get_str(document, "basePath");
	if (str_empty(path))
		path = server_path(a, document);
	/* A path that is empty or has only slashes counts as missing. */
	if (!path || !path[strspn(path, "/")])
		/* Only the path is sanitized. The API's name remains the title, because gateways
		 * compare the title with the API names in a token. */
		path = arena_printf(
			a, "/%s", title_slug(a, json_get_str(json_get(document, "info"), "title")));
	n = strlen(path);
	while (path[n - 1] == '/')
		n--;
	return arena_printf(a, "%s%.*s", *path == '/' ? "" : "/", (int)n, path);
}

/* Replaces "{version}", which the template must contain. */
static const char *with_version(struct arena *a, const char *template, const char *version)
{
	const char *at = strstr(template, "{version}");

	return arena_printf(
		a, "%.*s%s%s", (int)(at - template), template, version, at + strlen("{version}"));
}

/* Converts the URLs of an extension such as x-wso2-production-endpoints to the member `key` of
 * api.yaml's endpointConfig. */
static void add_endpoints(
	struct arena *a, struct json *config, const char *key, const struct json *extension)
{
	const struct json *urls = json_get(extension, "urls");
	struct json *list = json_array(a);

	json_foreach (url, urls)
		if (json_str(url))
			json_add(list, json_format(a, "{'url':%s,'config':null}", json_str(url)));
	/* The format has an object for a single endpoint, and a list for several. */
	if (json_len(list) == 1)
		json_set(a, config, key, json_dup(a, json_first(list)));
	else if (json_len(list) > 1)
		json_set(a, config, key, list);
	if (json_len(list) > 1)
		json_set_str(a, config, "endpoint_type",
			str_eq(json_get_str(extension, "type"), "failover") ? "failover"
									    : "load_balance");
}

static void set_endpoints(struct arena *a, struct json *api, const struct json *document)
{
	struct json *config = json_format(a, "{'endpoint_type':'http'}");

	add_endpoints(a, config, "production_endpoints",
		json_get(document, "x-wso2-production-endpoints"));
	add_endpoints(
		a, config, "sandbox_endpoints", json_get(document, "x-wso2-sandbox-endpoints"));
	/* Any member besides endpoint_type means that the document names a backend. */
	if (json_len(config) > 1) {
		json_set_str(a, api, "endpointConfig", json_text(a, config));
		return;
	}
	json_set_str(a, api, "productionUrl", "http://localhost:8080");
	json_set_str(a, api, "sandboxUrl", "http://localhost:8081");
}

static void merge(struct arena *a, struct json *into, const struct json *from)
{
	json_foreach (member, from) {
		const char *key = json_key(member);

		if (json_is_object(member) && json_is_object(json_get(into, key)))
			merge(a, json_sub(a, into, key), member);
		else
			json_set(a, into, key, json_dup(a, member));
	}
}

static bool merge_file(struct arena *a, struct json *api, const char *path, struct err *err)
{
	const struct json *from;
	const char *text;
	size_t n;

	if (!path_read(a, path, &text, &n, err))
		return false;
	from = yaml_parse(a, text, n, NULL, err);
	if (!from)
		return err_wrap(err, "%s", path);
	if (!json_is_object(from))
		return err_set(err, ERR_INVALID,
			"%s: has type %s, expected a mapping with fields of api.yaml", path,
			json_type_name(from));
	merge(a, api, from);
	return true;
}

/* Returns a copy with the fields in the order that WSO2's apictl writes, followed by all others. */
static struct json *ordered_api(struct arena *a, const struct json *api)
{
	static const char *const keys[] = { "id", "description", "type", "context",
		"contextTemplate", "availableTiers", "status", "visibility", "transports",
		"endpointConfig", "productionUrl", "sandboxUrl", "isDefaultVersion" };
	struct json *all = json_object(a);

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		json_set(a, all, keys[i], json_dup(a, json_get(api, keys[i])));
	json_foreach (member, api)
		if (!json_get(all, json_key(member)))
			json_set(a, all, json_key(member), json_dup(a, member));
	return all;
}

static struct json *ordered_id(struct arena *a, const struct json *id)
{
	return json_format(a, "{'providerName':%s,'apiName':%s,'version':%s}",
		json_get_str(id, "providerName"), json_get_str(id, "apiName"),
		json_get_str(id, "version"));
}

/* Builds api.yaml from these sources, of which later ones win: built-in defaults, the user's
 * default_api.yaml, the OpenAPI document, and the file of --definition. */
static bool make_api(struct cli *cli, const struct args *args, const struct json *document,
	struct json **ret, struct err *err)
{
	struct arena *a = cli->arena;
	const struct json *info = json_get(document, "info");
	const char *version = json_get_str(info, "version");
	const char *description = json_get_str(info, "description");
	const char *context = context_of(a, document);
	const char *template =
		strstr(context, "{version}") ? context : arena_printf(a, "%s/{version}", context);
	struct json *api = json_format(a,
		"{'id':{'providerName':'admin','apiName':'','version':''},'description':'','type':'HTTP',"
		"'context':'','contextTemplate':'','availableTiers':[{'name':'Unlimited'}],"
		"'status':'CREATED','transports':'http,https'}");
	const char *defaults_path;

	if (!config_path(a, "default_api.yaml", &defaults_path, err) ||
		(path_exists(defaults_path) && !merge_file(a, api, defaults_path, err)))
		return false;
	json_set_str(a, json_sub(a, api, "id"), "apiName", json_get_str(info, "title"));
	json_set_str(a, json_sub(a, api, "id"), "version", version);
	if (description)
		json_set_str(a, api, "description", description);
	json_set_str(a, api, "context", with_version(a, template, version));
	json_set_str(a, api, "contextTemplate", template);
	if (args->initial_state)
		json_set_str(a, api, "status", args->initial_state);
	set_endpoints(a, api, document);
	if (!json_get(api, "isDefaultVersion"))
		json_set_bool(a, api, "isDefaultVersion", true);
	if (args->definition && !merge_file(a, api, args->definition, err))
		return err_wrap(err, "--definition");
	json_set(a, api, "id", ordered_id(a, json_get(api, "id")));
	*ret = ordered_api(a, api);
	return true;
}

/* ---- the folder ---- */

static bool write_project(struct arena *a, const char *folder, const struct json *api,
	const char *document, struct err *err)
{
	const struct {
		const char *name;
		const char *text;
	} files[] = {
		{ "README.md", readme },
		{ "api_params.yaml", params },
		{ "Meta-information/api.yaml", yaml_text(a, api) },
		{ "Meta-information/swagger.yaml", document },
	};

	for (size_t i = 0; i < ARRAY_LEN(folders); i++)
		if (!path_make_folder(a, arena_printf(a, "%s/%s", folder, folders[i]), err))
			return false;
	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		if (!path_write(a, arena_printf(a, "%s/%s", folder, files[i].name), files[i].text,
			    strlen(files[i].text), 0644, err))
			return false;
	return true;
}

static const char *absolute(struct arena *a, const char *path)
{
	char here[PATH_MAX];

	return *path == '/' || !getcwd(here, sizeof(here)) ? path
							   : arena_printf(a, "%s/%s", here, path);
}

static bool state_is_valid(struct cli *cli, const struct args *args, struct err *err)
{
	return !args->initial_state || str_eq(args->initial_state, "CREATED") ||
	       str_eq(args->initial_state, "PUBLISHED") ||
	       cli_misused(cli, err,
		       "Invalid initial API state: %s\nValid initial states: [CREATED PUBLISHED]",
		       args->initial_state);
}

bool init_run(struct cli *cli, const struct args *args, struct err *err)
{
	struct arena *a = cli->arena;
	const char *folder = args->names.at[0];
	const struct json *document = NULL;
	const char *text = "";
	const char *slash;
	struct json *api = NULL;
	size_t n = strlen(folder);

	while (n > 1 && folder[n - 1] == '/')
		n--;
	folder = arena_dupn(a, folder, n);
	slash = strrchr(folder, '/');
	if (!state_is_valid(cli, args, err))
		return false;
	if (path_exists(folder) && !args->force)
		return err_set(err, ERR_CONFLICT,
			"%s already exists\nRun with -f or --force to overwrite directory and create project",
			folder);
	(void)fprintf(cli->out, "Initializing a new WSO2 API Manager project in %s\n",
		absolute(a, folder));
	/* Validate all inputs before writing any file. */
	if (!read_document(cli, args, slash ? slash + 1 : folder, &document, &text, err) ||
		!make_api(cli, args, document, &api, err) ||
		!write_project(a, folder, api, text, err))
		return false;
	(void)fprintf(cli->out, "Project initialized\nOpen README file to learn more\n");
	return true;
}
