/* The commands import-api, export-api and export-apis. */
#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/local/path.h"
#include "cli/apictl/portal/lookup.h"
#include "cli/apictl/portal/session.h"
#include "cli/apictl/project/folder.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "portal/project/archive.h"

enum {
	MAX_PATH = 4096,
	BATCH = 20,
};

/* ---- import ---- */

/* Adds the fields that portals expect, but that `apictl init` does not write. */
static void defaults_add(struct arena *a, struct project *p)
{
	struct json *api = json_dup(a, p->api);

	if (!json_get(api, "contextTemplate"))
		json_set_str(a, api, "contextTemplate", json_get_str(api, "context"));
	if (!json_get(api, "tags"))
		json_set(a, api, "tags", json_array(a));
	if (!json_get(api, "uriTemplates"))
		json_set(a, api, "uriTemplates", json_array(a));
	if (!json_get(api, "implementation"))
		json_set_str(a, api, "implementation", "ENDPOINT");
	project_set_api(a, p, api);
}

/* Looks up the project's name and version in the portal, and sets *ret to true if at least one API
 * matches. */
static bool existing_api_find(
	struct portal *portal, const struct project *p, bool *ret, struct err *err)
{
	const struct args wanted = { .name = project_name(p), .version = project_version(p) };
	const struct json *api;

	*ret = api_find(portal, &wanted, &api, err);
	if (*ret)
		(void)fprintf(portal->cli->out,
			"Existing API found, attempting to update it...\nAPI ID: %s\n",
			json_get_str(api, "id"));
	else if (err->code == ERR_NOT_FOUND)
		(void)fprintf(portal->cli->out,
			"The specified API was not found.\nCreating: %s %s\n", wanted.name,
			wanted.version);
	/* Several APIs match. Try an update, because only the portal knows whether it can replace
	 * one of them. */
	else if (err->code == ERR_CONFLICT)
		*ret = true;
	return *ret || err->code == ERR_NOT_FOUND;
}

/* Uploads the archive. If the API to be replaced does not exist (404), uploads it again as a new
 * API. */
static bool archive_upload(struct portal *portal, const struct args *args, struct portal_request *q,
	bool replaces, struct err *err)
{
	struct portal_response r;
	struct str url;

	str_init(&url, portal->cli->arena, MAX_PATH);
	str_add(&url, "/import/api");
	query_add(&url, "overwrite", replaces ? "true" : NULL);
	query_add(&url, "preserveProvider", args->preserve_provider ? "true" : "false");
	q->path = url.ptr;
	q->accepted = replaces ? 404 : 0;
	if (!portal_send(portal, q, &r, err))
		return false;
	if (replaces && r.status == 404)
		return archive_upload(portal, args, q, false, err);
	return true;
}

/* Warns if no gateway serves the imported API. */
static void warn_if_idle(struct portal *portal, const struct project *p, const char *path)
{
	const struct args imported = { .name = project_name(p), .version = project_version(p) };
	const bool is_folder =
		path_exists(arena_printf(portal->cli->arena, "%s/Meta-information", path));
	struct err ignored = { .code = ERR_NONE };
	const struct json *api;

	if (api_find(portal, &imported, &api, &ignored))
		api_warn_if_idle(portal, api, is_folder ? path : "FILE");
}

/* Returns the path of --file, which may also be relative to the folder of exported APIs. */
static const char *source_path(struct portal *portal, const struct args *args)
{
	const char *exported =
		arena_printf(portal->cli->arena, "%s/apis/%s", portal->exported, args->file);

	return !path_exists(args->file) && path_exists(exported) ? exported : args->file;
}

static bool import(struct portal *portal, const struct args *args, struct err *err)
{
	struct arena *a = portal->cli->arena;
	const char *path = source_path(portal, args);
	struct portal_request q = { .part = ADMIN, .method = "POST" };
	struct project p;
	const char *name;
	bool exists = false;

	if (!folder_read(a, path, &p, &name, err) ||
		!folder_apply_params(a, &p, path, args->params, args->environment, err))
		return false;
	defaults_add(a, &p);
	if (args->update && !existing_api_find(portal, &p, &exists, err))
		return false;
	q.file_name = arena_printf(a, "%s.zip", name);
	q.file = archive_write(a, name, &p.files, &q.file_n);
	if (!archive_upload(portal, args, &q, exists, err))
		return false;
	(void)fprintf(portal->cli->out, "Successfully imported API\n");
	warn_if_idle(portal, &p, path);
	return true;
}

/* ---- export ---- */

/* Returns "<folder>/<Name>_<version>.zip". A slash in the name or version becomes "#". */
static const char *archive_path(struct arena *a, const char *folder, const struct json *api)
{
	char *name = arena_printf(
		a, "%s_%s.zip", json_get_str(api, "name"), json_get_str(api, "version"));

	for (char *c = name; *c; c++)
		*c = *c == '/' ? '#' : *c;
	return arena_printf(a, "%s/%s", folder, name);
}

static bool download(struct portal *portal, const struct args *args, struct portal_request q,
	struct str *url, struct portal_response *ret, struct err *err)
{
	query_add(url, "preserveStatus", args->preserve_status ? "true" : "false");
	query_add(url, "format", args->format);
	q.method = "GET";
	q.path = url->ptr;
	return portal_send(portal, &q, ret, err);
}

/* Fails if several APIs share this name and version, because the portal might export the wrong
 * one. */
static bool name_check_unique(struct portal *portal, const struct json *api, struct err *err)
{
	const struct args named = { .name = json_get_str(api, "name"),
		.version = json_get_str(api, "version"),
		.provider = json_get_str(api, "provider") };
	const struct json *same;

	if (api_find(portal, &named, &same, err) || err->code != ERR_CONFLICT)
		return true;
	return err_set(err, ERR_CONFLICT,
		"portal %s exports by name and version, and several APIs are %s %s: give this one "
		"another version first",
		portal->env.name, named.name, named.version);
}

static bool download_by_name(struct portal *portal, const struct args *args, const struct json *api,
	struct portal_response *ret, struct err *err)
{
	struct str url;

	if (!name_check_unique(portal, api, err))
		return false;
	str_init(&url, portal->cli->arena, MAX_PATH);
	str_add(&url, "/export/api");
	query_add(&url, "name", json_get_str(api, "name"));
	query_add(&url, "version", json_get_str(api, "version"));
	query_add(&url, "providerName", json_get_str(api, "provider"));
	return download(portal, args, (struct portal_request){ .part = ADMIN }, &url, ret, err);
}

/* Downloads an API's archive to `path`. If the export by id returns 404, the API is exported by
 * name. */
static bool archive_save(struct portal *portal, const struct args *args, const struct json *api,
	const char *path, struct err *err)
{
	const struct portal_request by_id = { .part = PUBLISHER, .accepted = 404 };
	struct arena *a = portal->cli->arena;
	struct portal_response r;
	struct str url;

	str_init(&url, a, MAX_PATH);
	str_add(&url, "/apis/export");
	query_add(&url, "apiId", json_get_str(api, "id"));
	if (!download(portal, args, by_id, &url, &r, err) ||
		(r.status == 404 && !download_by_name(portal, args, api, &r, err)))
		return false;
	/* The archive is private, because it may contain a backend's password. */
	return portal_save(portal, &r, path, 0600, err);
}

static bool export_one(struct portal *portal, const struct args *args, struct err *err)
{
	struct arena *a = portal->cli->arena;
	const struct json *api;
	const char *path;

	if (!api_find(portal, args, &api, err))
		return false;
	path = archive_path(
		a, arena_printf(a, "%s/apis/%s", portal->exported, portal->env.name), api);
	if (!archive_save(portal, args, api, path, err))
		return false;
	(void)fprintf(portal->cli->out, "Successfully exported API!\nFind the exported API at %s\n",
		path);
	return true;
}

static bool get_batch(
	struct portal *portal, size_t offset, const struct json **ret, struct err *err)
{
	const char *path =
		arena_printf(portal->cli->arena, "/apis?limit=%d&offset=%zu", BATCH, offset);
	const struct json *found;

	if (!portal_get(portal, PUBLISHER, path, &found, err))
		return false;
	*ret = json_get(found, "list");
	return true;
}

/* Returns a path that is not taken yet. If APIs share a name and version, their id is appended. */
static const char *unique_archive_path(
	struct arena *a, const char *folder, const struct json *api, struct vec *taken)
{
	char *path = arena_dup(a, archive_path(a, folder, api));

	vec_foreach (const char *, other, taken)
		if (str_eq(other, path))
			return arena_printf(a, "%.*s_%s.zip", (int)(strlen(path) - strlen(".zip")),
				path, json_get_str(api, "id"));
	vec_add(a, taken, path);
	return path;
}

static bool export_all(struct portal *portal, const struct args *args, struct err *err)
{
	struct arena *a = portal->cli->arena;
	const char *folder = arena_printf(
		a, "%s/migration/%s/tenant-default/apis", portal->exported, portal->env.name);
	struct vec paths = { .n = 0 };
	const struct json *batch;
	const char *first = NULL; /* the first id, to detect a server that ignores the offset */
	size_t exported = 0;

	for (size_t offset = 0;; offset += BATCH) {
		const size_t before = exported;

		if (!get_batch(portal, offset, &batch, err))
			return false;
		if (!json_len(batch) || str_eq(json_get_str(json_first(batch), "id"), first))
			break;
		if (!first)
			first = json_get_str(json_first(batch), "id");
		json_foreach (api, batch) {
			const char *path = unique_archive_path(a, folder, api, &paths);

			if (!args->force && path_exists(path))
				continue;
			if (!archive_save(portal, args, api, path, err))
				return false;
			exported++;
		}
		if (exported > before)
			(void)fprintf(portal->cli->out,
				"Batch of %zu APIs exported successfully..!\n", exported - before);
	}
	if (!exported) {
		(void)fprintf(portal->cli->out, "No APIs available to be exported..!\n");
		return true;
	}
	(void)fprintf(portal->cli->out,
		"Total number of APIs exported: %zu\nAPI export path: %s\n"
		"Command: export-apis execution completed !\n",
		exported, folder);
	return true;
}

bool import_api_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, import, err);
}

bool export_api_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, export_one, err);
}

bool export_apis_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, export_all, err);
}
