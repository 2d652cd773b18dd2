/* The commands for a portal's applications: list apps, export-app, import-app and delete app. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/listing.h"
#include "cli/apictl/local/path.h"
#include "cli/apictl/portal/lookup.h"
#include "cli/apictl/portal/session.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

enum {
	MAX_PATH = 4096,
	LIMIT = 25, /* the default of --limit, as in WSO2's apictl */
};

static const char *groups_join(struct arena *a, const struct json *application)
{
	const char *all = json_get_str(application, "groupId");

	json_foreach (group, json_get(application, "groups"))
		if (json_str(group))
			all = str_empty(all) ? json_str(group)
					     : arena_printf(a, "%s,%s", all, json_str(group));
	return all ? all : "";
}

static bool applications_list(struct portal *p, const struct args *args, struct err *err)
{
	static const struct column columns[] = { { "Id", "ID" }, { "Name", "NAME" },
		{ "Owner", "OWNER" }, { "Status", "STATUS" }, { "GroupId", "GROUP ID" } };
	struct arena *a = p->cli->arena;
	struct json *rows = json_array(a);
	const struct json *found;
	struct str path;

	str_init(&path, a, MAX_PATH);
	str_addf(&path, "/applications?limit=%lld",
		(long long)(args->limit < 0 ? LIMIT : args->limit));
	query_add(&path, "user", args->owner);
	if (!portal_get(p, ADMIN, path.ptr, &found, err))
		return false;
	json_foreach (app, json_get(found, "list"))
		json_add(rows,
			json_format(a, "{'Id':%s,'Name':%s,'Owner':%s,'Status':%s,'GroupId':%s}",
				json_get_str(app, "applicationId"), json_get_str(app, "name"),
				json_get_str(app, "owner"), json_get_str(app, "status"),
				groups_join(a, app)));
	return listing_print(p->cli, columns, ARRAY_LEN(columns), rows, args->format, err);
}

static bool application_export(struct portal *p, const struct args *args, struct err *err)
{
	struct arena *a = p->cli->arena;
	struct portal_request q = { .part = ADMIN, .method = "GET" };
	struct portal_response r;
	struct str path;
	char *file;

	str_init(&path, a, MAX_PATH);
	str_add(&path, "/export/applications");
	query_add(&path, "appName", args->name);
	query_add(&path, "appOwner", args->owner);
	query_add(&path, "withKeys", args->with_keys ? "true" : NULL);
	q.path = path.ptr;
	if (!portal_send(p, &q, &r, err))
		return false;
	file = arena_printf(a, "%s_%s.zip", args->owner, args->name);
	for (char *c = file; *c; c++)
		*c = *c == '/' ? '#' : *c; /* as WSO2's apictl does */
	file = arena_printf(a, "%s/apps/%s/%s", p->exported, p->env.name, file);
	if (!portal_save(p, &r, file, args->with_keys ? 0600 : 0644, err))
		return false;
	(void)fprintf(p->cli->out,
		"Successfully exported Application!\nFind the exported Application at %s\n", file);
	return true;
}

static bool application_import(struct portal *p, const struct args *args, struct err *err)
{
	const char *slash = strrchr(args->file, '/');
	struct portal_request q = {
		.part = ADMIN, .method = "POST", .file_name = slash ? slash + 1 : args->file
	};
	struct portal_response r;
	struct str path;

	if (!path_read(p->cli->arena, args->file, &q.file, &q.file_n, err))
		return err_wrap(err, "--file");
	str_init(&path, p->cli->arena, MAX_PATH);
	str_add(&path, "/import/applications");
	query_add(&path, "appOwner", args->owner);
	query_add(&path, "preserveOwner", args->preserve_owner ? "true" : "false");
	query_add(&path, "skipSubscriptions", args->skip_subscriptions ? "true" : "false");
	query_add(&path, "skipApplicationKeys", args->skip_keys ? "true" : "false");
	query_add(&path, "update", args->update ? "true" : "false");
	q.path = path.ptr;
	if (!portal_send(p, &q, &r, err))
		return false;
	(void)fprintf(p->cli->out,
		"ZipFilePath: %s\n\nCompleted importing the Application '%s'\n%s Application%s\n",
		args->file, args->file,
		r.status == 207 ? "Partially imported" : "Successfully imported",
		r.status == 207 ? "" : "!");
	if (r.status == 207)
		(void)fprintf(p->cli->out, "NOTE: some subscriptions were not imported: %s\n",
			r.body.ptr);
	return true;
}

static bool application_delete(struct portal *p, const struct args *args, struct err *err)
{
	struct portal_request q = { .part = STORE, .method = "DELETE" };
	const struct json *application;
	struct portal_response r;
	size_t matches;

	if (!application_find(p, args->name, args->owner, &application, &matches, err))
		return false;
	if (matches > 1)
		return err_set(err, ERR_CONFLICT,
			"%zu applications are named \"%s\": choose one with --owner=USER", matches,
			args->name);
	if (!application)
		return err_set(err, ERR_NOT_FOUND,
			"application \"%s\" is not in portal %s: see 'apictl list apps -e %s'",
			args->name, p->env.name, p->env.name);
	q.path = arena_printf(
		p->cli->arena, "/applications/%s", json_get_str(application, "applicationId"));
	if (!portal_send(p, &q, &r, err))
		return false;
	(void)fprintf(p->cli->out, "%s Application deleted successfully!\n", args->name);
	return true;
}

bool list_apps_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, applications_list, err);
}

bool export_app_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, application_export, err);
}

bool import_app_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, application_import, err);
}

bool delete_app_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, application_delete, err);
}
