/* The commands for a portal's APIs: list apis, change-status api and delete api -e. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/listing.h"
#include "cli/apictl/portal/lookup.h"
#include "cli/apictl/portal/session.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

enum {
	MAX_PATH = 4096,
	LIMIT = 25, /* the default of --limit, as in WSO2's apictl */
};

static bool apis_list(struct portal *p, const struct args *args, struct err *err)
{
	static const struct column columns[] = { { "Id", "ID" }, { "Name", "NAME" },
		{ "Version", "VERSION" }, { "Context", "CONTEXT" }, { "LifeCycleStatus", "STATUS" },
		{ "Provider", "PROVIDER" } };
	struct arena *a = p->cli->arena;
	struct json *rows = json_array(a);
	const struct json *found;
	struct str query;
	struct str path;
	int64_t total;

	str_init(&path, a, MAX_PATH);
	str_addf(&path, "/apis?limit=%lld", (long long)(args->limit < 0 ? LIMIT : args->limit));
	str_init(&query, a, MAX_PATH);
	vec_foreach (const char *, part, &args->queries)
		str_addf(&query, "%s%s", query.len ? " " : "", part);
	query_add(&path, "query", query.len ? query.ptr : NULL);
	if (!portal_get(p, PUBLISHER, path.ptr, &found, err))
		return false;
	json_foreach (api, json_get(found, "list"))
		json_add(rows,
			json_format(a,
				"{'Id':%s,'Name':%s,'Version':%s,'Context':%s,'LifeCycleStatus':%s,'Provider':%s}",
				json_get_str(api, "id"), json_get_str(api, "name"),
				json_get_str(api, "version"), json_get_str(api, "context"),
				json_get_str(api, "lifeCycleStatus"),
				json_get_str(api, "provider")));
	total = json_get_int(json_get(found, "pagination"), "total", 0);
	if (args->limit < 0 && total > (int64_t)json_len(rows))
		(void)fprintf(stderr, "%zu of %lld APIs; --limit=%lld lists all\n", json_len(rows),
			(long long)total, (long long)total);
	return listing_print(p->cli, columns, ARRAY_LEN(columns), rows, args->format, err);
}

static bool api_change_status(struct portal *p, const struct args *args, struct err *err)
{
	struct portal_request q = { .part = PUBLISHER, .method = "POST" };
	struct portal_response r;
	const struct json *api;
	struct str path;

	if (!api_find_to_change(p, args, &api, err))
		return false;
	str_init(&path, p->cli->arena, MAX_PATH);
	str_add(&path, "/apis/change-lifecycle");
	query_add(&path, "action", args->action);
	query_add(&path, "apiId", json_get_str(api, "id"));
	q.path = path.ptr;
	if (!portal_send(p, &q, &r, err))
		return false;
	(void)fprintf(p->cli->out, "%s API state changed successfully!\n", args->name);
	return true;
}

static bool api_delete(struct portal *p, const struct args *args, struct err *err)
{
	struct portal_request q = { .part = PUBLISHER, .method = "DELETE" };
	struct portal_response r;
	const struct json *api;

	if (!api_find_to_change(p, args, &api, err))
		return false;
	q.path = arena_printf(p->cli->arena, "/apis/%s", json_get_str(api, "id"));
	if (!portal_send(p, &q, &r, err))
		return false;
	(void)fprintf(p->cli->out, "%s API deleted successfully!\n", args->name);
	return true;
}

bool list_apis_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, apis_list, err);
}

bool change_status_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, api_change_status, err);
}

bool delete_portal_api_run(struct cli *cli, const struct args *args, struct err *err)
{
	if (!args->name)
		return cli_misused(cli, err, "--name is missing: add --name=NAME");
	return session_run(cli, args, api_delete, err);
}
