/* The REST handlers that import and export the projects of apictl. */
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/project/project.h"
#include "portal/rest/handlers.h"
#include "portal/rest/intake.h"
#include "portal/rest/listed.h"
#include "portal/rest/upload.h"

/* ---- import ---- */

/* Makes the caller the project's provider, unless preserveProvider keeps the project's own. Only
 * administrators may import for another provider. */
static bool set_provider(struct txn *t, struct project *p)
{
	const char *named = json_get_str(json_get(p->api, "id"), "providerName");
	const bool keeps_provider = upload_option(t, "preserveProvider", true) && !str_empty(named);
	struct json *api;

	if (keeps_provider && !str_eq(named, t->caller.user) && t->caller.role < ROLE_ADMIN) {
		fault_reply(t, 403,
			"the project's provider is %.100s and you are %s: import it with --preserve-provider=false",
			named, t->caller.user);
		return false;
	}
	if (keeps_provider)
		return true;
	api = json_dup(t->arena, p->api);
	json_set_str(t->arena, json_sub(t->arena, api, "id"), "providerName", t->caller.user);
	project_set_api(t->arena, p, api);
	return true;
}

void rest_import_api(struct txn *t)
{
	const struct web_file *file = upload_file(t);
	struct project p;
	struct record r;
	struct err err;

	if (!file)
		return;
	if (!project_read(t->arena, file->bytes, file->n, &p, &err)) {
		fault_reply(t, err.code == ERR_LIMIT ? 413 : 400, "%s", err.msg);
		return;
	}
	if (set_provider(t, &p) &&
		intake(t, &p, upload_option(t, "overwrite", false) ? INTAKE_REPLACE : INTAKE_NEW,
			&r))
		web_reply_text(&t->response, 200, "text/plain", "API imported successfully.");
}

/* ---- export ---- */

/* Writes the API's provider and lifecycle state into the project's api.yaml. If the request has
 * preserveStatus=false, the state is written as CREATED. */
static void set_state(struct txn *t, struct project *p, const struct entry *e)
{
	const char *state =
		lifecycle_name(upload_option(t, "preserveStatus", true) ? e->state : STATE_CREATED);
	const struct json *id = json_get(p->api, "id");
	struct json *api;

	if (str_eq(json_get_str(p->api, "status"), state) &&
		str_eq(json_get_str(id, "providerName"), e->provider))
		return;
	api = json_dup(t->arena, p->api);
	json_set_str(t->arena, api, "status", state);
	json_set_str(t->arena, json_sub(t->arena, api, "id"), "providerName", e->provider);
	project_set_api(t->arena, p, api);
}

static bool set_format(struct txn *t, struct project *p)
{
	const char *format = web_get(&t->request->query, "format");

	if (str_empty(format))
		return true;
	if (!str_eq_nocase(format, "YAML") && !str_eq_nocase(format, "JSON")) {
		fault_reply(t, 400, "format is \"%.50s\": use YAML or JSON", format);
		return false;
	}
	project_convert(t->arena, p, str_eq_nocase(format, "JSON") ? PROJECT_JSON : PROJECT_YAML);
	return true;
}

static const struct entry *find_api_to_export(struct txn *t)
{
	const char *id = web_get(&t->request->query, "apiId");
	const char *name = web_get(&t->request->query, "name");
	const char *version = web_get(&t->request->query, "version");
	const char *provider = web_get(&t->request->query, "providerName");
	const struct vec managed = apis_managed(t);
	const struct entry *e;
	size_t n;

	if (!str_empty(id))
		return api_managed(t, id);
	if (str_empty(name) || str_empty(version)) {
		fault_reply(t, 400, "%s is missing: send name and version, or apiId",
			str_empty(name) ? "name" : "version");
		return NULL;
	}
	e = api_named_among(&managed, name, version, &n);
	if (e && (str_empty(provider) || str_eq(provider, e->provider)))
		return e;
	/* Choose the error. If an API was found, only its provider differs (404). Otherwise, either
	 * several APIs have this name and version (409), or none has (404). */
	if (!e && n > 1) {
		fault_reply(t, 409,
			"%zu APIs are named %s %s: choose one with apiId instead of name", n, name,
			version);
		return NULL;
	}
	fault_reply(t, 404, "there is no API %.200s %.100s%s%.100s: see \"apictl list apis\"", name,
		version, str_empty(provider) ? "" : " of ", provider ? provider : "");
	return NULL;
}

void rest_export_api(struct txn *t)
{
	const struct entry *e = find_api_to_export(t);
	struct project p;
	struct record r;
	const char *bytes;
	size_t n;

	if (!e || !record_open(t, e, &r) || !record_project(t, &r, &p) || !set_format(t, &p))
		return;
	set_state(t, &p, e);
	/* The project may be imported elsewhere, so it needs the groups that are in force. */
	if (e->visibility == VISIBLE_TO_ROLES && e->roles.n > 0 &&
		(e->api.name || json_get(e->overrides, "audience")))
		record_copy_audience(t->arena, &r, &p);
	bytes = project_write(t->arena, &p, &n);
	upload_reply(t,
		arena_printf(t->arena, "%s_%s.zip", name_for_tag(t->arena, e->title),
			name_for_tag(t->arena, e->version)),
		bytes, n);
}
