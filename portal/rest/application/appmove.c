#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/owner.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/mail/notice.h"
#include "portal/project/archive.h"
#include "portal/rest/application/appview.h"
#include "portal/rest/application/claim.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/subscribers.h"
#include "portal/rest/handlers.h"
#include "portal/rest/listed.h"
#include "portal/rest/upload.h"
#include "portal/token/revocation/live.h"

/* Exports and imports an application as an archive with one file: {applicationInfo, subscribedAPIs:
 * [{apiId: {providerName, apiName, version}, throttlingPolicy}]}. The archive contains no secrets,
 * because they are derived from the application's id. */
#define FILE_NAME "application.json"

/* Responds with 403 and returns false unless the caller is that owner or an administrator. */
static bool may_act_for(struct txn *t, const char *owner)
{
	if (owner_includes(owner, &t->caller) || t->caller.role == ROLE_ADMIN)
		return true;
	fault_reply(t, 403,
		"only administrators can export or import the applications of other users and groups");
	return false;
}

/* ---- export ---- */

static struct json *subscribed_apis_json(struct txn *t, const struct application *app)
{
	struct json *list = json_array(t->arena);

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

		if (e)
			json_add(list,
				json_format(t->arena,
					"{'apiId':{'providerName':%s,'apiName':%s,'version':%s},"
					"'throttlingPolicy':%s}",
					e->provider, e->title, e->version, s->policy));
	}
	return list;
}

static struct json *key_types_json(struct txn *t, const struct application *app)
{
	struct json *list = json_array(t->arena);

	for (int type = 0; type < KEY_TYPES; type++)
		if (app->keys[type].exists)
			json_add_str(t->arena, list, key_type_name((enum key_type)type));
	return list;
}

void rest_export_application(struct txn *t)
{
	const char *name = web_get(&t->request->query, "appName");
	const char *owner = web_get(&t->request->query, "appOwner");
	struct archive_file file = { .name = FILE_NAME };
	struct vec files = { .n = 0 };
	struct application app;
	const char *id;
	const char *bytes;
	size_t n;

	owner = str_empty(owner) ? t->caller.user : owner;
	if (!may_act_for(t, owner))
		return;
	if (str_empty(name)) {
		fault_reply(t, 400, "appName is missing: send the name of the application");
		return;
	}
	id = application_named(t, owner, name);
	/* If no application has this name, try the name as an id. */
	if (!application_load_owned(t, id ? id : name, &app))
		return;
	file.bytes = json_pretty(t->arena,
		json_format(t->arena, "{'applicationInfo':%j,'subscribedAPIs':%j,'keyTypes':%j}",
			application_item(t, &app, false), subscribed_apis_json(t, &app),
			upload_option(t, "withKeys", false) ? key_types_json(t, &app)
							    : json_array(t->arena)));
	file.n = strlen(file.bytes);
	vec_add(t->arena, &files, &file);
	bytes = archive_write(t->arena, app.name, &files, &n);
	upload_reply(t,
		arena_printf(t->arena, "%s_%s.zip", name_for_tag(t->arena, app.owner),
			name_for_tag(t->arena, app.name)),
		bytes, n);
}

/* ---- import ---- */

static const struct archive_file *application_file(const struct vec *files)
{
	vec_foreach (const struct archive_file *, f, files)
		if (str_ends(f->name, ".json") || str_ends(f->name, ".yaml"))
			return f;
	return NULL;
}

static const struct json *read_archive(
	struct arena *a, const struct web_file *upload, struct err *err)
{
	const struct archive_file *f;
	const struct json *v;
	struct vec files;

	if (!archive_read(a, upload->bytes, upload->n, &files, err))
		return NULL;
	f = application_file(&files);
	if (!f) {
		err_set(err, ERR_INVALID,
			"the archive has no " FILE_NAME ": use an archive from apictl export-app");
		return NULL;
	}
	v = yaml_parse(a, f->bytes, f->n, NULL, err);
	if (!v) {
		(void)err_wrap(err, "%s", f->name);
		return NULL;
	}
	if (!json_is_object(json_get(v, "applicationInfo"))) {
		err_set(err, ERR_INVALID,
			"%s: has no applicationInfo: use an archive from apictl export-app",
			f->name);
		return NULL;
	}
	return v;
}

/* Returns the parsed file of the uploaded archive, or sets an error response and returns NULL. */
static const struct json *read_upload(struct txn *t)
{
	const struct web_file *upload = upload_file(t);
	struct err err;
	const struct json *v = upload ? read_archive(t->arena, upload, &err) : NULL;

	if (upload && !v)
		fault_reply(t, err.code == ERR_LIMIT ? 413 : 400, "%s", err.msg);
	return v;
}

/* Returns the plan of that name, or else the default plan, or NULL if the API offers none. */
static const struct json *plan_for(struct txn *t, const struct entry *e, const char *name)
{
	const struct json *plans = plans_offered(t->arena, e, &t->caller);
	const struct json *plan = plans_find(plans, name);

	return plan ? plan : json_first(plans);
}

static void subscribe_one(
	struct txn *t, struct application *app, const struct entry *e, const struct json *plan)
{
	const struct subscription *s = subscription_add(t, app, e, plan);

	if (subscription_is_waiting(s))
		notice_request(t, app, s);
	subscription_queue_event(t, app, s, "subscription.created");
}

/* Subscribes the application to the listed APIs, and returns those that had to be skipped. */
static struct json *subscribe_all(struct txn *t, struct application *app, const struct json *list)
{
	struct json *skipped = json_array(t->arena);

	json_foreach (item, list) {
		const struct json *id = json_get(item, "apiId");
		const struct entry *e =
			api_named(t, json_get_str(id, "apiName"), json_get_str(id, "version"));
		const struct json *plan =
			e ? plan_for(t, e, json_get_str(item, "throttlingPolicy")) : NULL;

		/* An existing subscription is kept, and is not reported as skipped. */
		if (e && application_subscription_to(app, e))
			continue;
		if (plan && api_is_offered(t, e) &&
			app->subscriptions.n < APPLICATION_MAX_SUBSCRIPTIONS &&
			plan_claim(t, app, e, plan))
			subscribe_one(t, app, e, plan);
		else
			json_add(skipped, json_dup(t->arena, id));
	}
	return skipped;
}

static void make_keys(struct txn *t, struct application *app, const struct json *types)
{
	enum key_type type;

	json_foreach (name, types)
		if (key_type_parse(json_str(name), &type) && !app->keys[type].exists)
			key_renew(t, app, type);
}

/* Loads the owner's application of the same name if it exists and the request has update=true.
 * Otherwise prepares a new application. */
static bool open_target(
	struct txn *t, const char *owner, const struct json *info, struct application *app)
{
	const char *name = json_get_str(info, "name");
	const char *id = name && upload_option(t, "update", false)
				 ? application_named(t, owner, name)
				 : NULL;

	if (!id)
		return application_new(t, owner, app);
	return application_load_owned(t, id, app) && live_require_room(t, owner);
}

void rest_import_application(struct txn *t)
{
	const struct json *upload = read_upload(t);
	const struct json *info = json_get(upload, "applicationInfo");
	const char *owner = web_get(&t->request->query, "appOwner");
	struct json *skipped = json_array(t->arena);
	struct application app;

	if (!upload)
		return;
	/* The owner is appOwner, or else the archive's owner with preserveOwner, or else the
	 * caller. */
	if (str_empty(owner))
		owner = upload_option(t, "preserveOwner", false) ? json_get_str(info, "owner")
								 : t->caller.user;
	owner = str_empty(owner) ? t->caller.user : owner;
	if (!may_act_for(t, owner) || !open_target(t, owner, info, &app) ||
		!application_parse_fields(t, info, &app))
		return;
	if (!app.object) /* it was not stored before */
		application_queue_event(t, &app, "application.created");
	if (!upload_option(t, "skipSubscriptions", false))
		skipped = subscribe_all(t, &app, json_get(upload, "subscribedAPIs"));
	if (!upload_option(t, "skipApplicationKeys", false))
		make_keys(t, &app, json_get(upload, "keyTypes"));
	application_write(t, &app);
	/* Status 207 (Multi-Status) reports that some subscriptions were skipped. */
	web_reply_json(t->arena, &t->response, json_len(skipped) > 0 ? 207 : 201, skipped);
}
