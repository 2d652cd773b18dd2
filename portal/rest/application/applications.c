/* The REST handlers that list, create, change and delete applications. t->params[1] is the
 * application's id from the request's path. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/rest/apiview.h"
#include "portal/rest/application/appview.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/deletion.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/handlers.h"
#include "portal/rest/page.h"
#include "portal/rest/precondition.h"

/* ---- lists ---- */

struct listing {
	struct txn *t;
	struct page page;
	size_t n;	   /* the matches so far, on all pages */
	struct json *list; /* the matches on the requested page */
};

/* Counts an application, and parses and lists it only if it is on the requested page. */
static bool list_one(void *arg, const char *text, size_t n)
{
	struct listing *l = arg;
	struct arena *a = l->t->arena;
	struct application app;
	struct err impossible; /* the cache contains only valid JSON */

	if (!page_has(&l->page, l->n++))
		return true;
	application_decode(a, json_parse(a, text, n, &impossible), &app);
	json_add(l->list, application_item(l->t, &app, is_old_family(l->t)));
	return true;
}

/* Lists only the application with exactly this name, because `apictl delete app` deletes the first
 * result. */
static void list_named(struct listing *l, const char *owner, const char *name)
{
	struct txn *t = l->t;
	const char *id = application_named(t, owner, name);
	struct application app;

	if (id && !application_load_owned(t, id, &app))
		return;
	/* Count the match, and list it if it is on the requested page. */
	if (id && page_has(&l->page, l->n++))
		json_add(l->list, application_item(t, &app, is_old_family(t)));
	page_of_items(t, &l->page, l->n, l->list);
}

/* Lists the applications of the query's `user`. By default, these are the applications of the
 * caller and the caller's groups, or all applications for an administrator on the admin API. */
void rest_applications(struct txn *t)
{
	const struct vec *query = &t->request->query;
	const char *name = web_get(query, "query");
	const char *owner = web_get(query, "user");
	const bool is_admin = t->caller.role == ROLE_ADMIN;
	const bool lists_all_owners = is_admin && str_starts(t->request->path, "/api/am/admin/");
	struct listing l = { .t = t, .list = json_array(t->arena) };

	if (!page_read(t, &l.page))
		return;
	if (!is_admin && !str_empty(owner) && !owner_includes(owner, &t->caller)) {
		fault_reply(t, 403,
			"only administrators can list the applications of other users and groups");
		return;
	}
	if (!str_empty(name)) {
		list_named(&l, str_empty(owner) ? t->caller.user : owner, name);
		return;
	}
	if (str_empty(owner) && !lists_all_owners)
		applications_each_own(t, list_one, &l);
	else
		indexer_each(
			t->portal->applications, str_empty(owner) ? NULL : owner, list_one, &l);
	page_of_items(t, &l.page, l.n, l.list);
}

/* ---- single applications ---- */

static void reply(struct txn *t, const struct application *app, int status)
{
	const struct json *v = application_details(t, app, is_old_family(t));

	if (v)
		web_reply_json(t->arena, &t->response, status, v);
}

void rest_application(struct txn *t)
{
	struct application app;

	if (application_load_owned(t, t->params[1], &app))
		reply(t, &app, 200);
}

/* Creates an application. The field `owner` is ignored unless it names a group, because scripts
 * that copy applications from another portal send that portal's user name in it. */
void rest_application_create(struct txn *t)
{
	const char *owner = json_get_str(t->json, "owner");
	struct application app;

	if (!application_new(t, owner_group(owner) ? owner : t->caller.user, &app) ||
		!application_parse_fields(t, t->json, &app))
		return;
	application_write(t, &app);
	application_queue_event(t, &app, "application.created");
	reply(t, &app, 201);
}

/* Loads the application of the request's path, and checks the request's precondition. */
static bool application_load_to_change(struct txn *t, struct application *ret)
{
	return application_load_owned(t, t->params[1], ret) &&
	       precondition_check(t, state_of_application(t, ret));
}

void rest_application_update(struct txn *t)
{
	struct application app;

	if (!application_load_to_change(t, &app) || !application_parse_fields(t, t->json, &app))
		return;
	application_write(t, &app);
	reply(t, &app, 200);
}

/* Refuses a request with anything that a transfer would ignore, because its sender may believe that
 * it revokes the credentials. */
static bool transfer_request_check(struct txn *t)
{
	const struct web_request *r = t->request;
	const char *keep = web_get(&r->query, "keepCredentials");
	struct err ignored;
	const struct json *body = json_parse(t->arena, r->body, r->body_n, &ignored);

	if (r->body_n > 0 && !(json_is_object(body) && json_len(body) == 0)) {
		fault_reply(t, 400,
			"this request takes no body: send owner and keepCredentials in the query");
		return false;
	}
	vec_foreach (const struct web_pair *, p, &r->query) {
		if (!str_eq(p->name, "owner") && !str_eq(p->name, "keepCredentials")) {
			fault_reply(t, 400,
				"there is no parameter \"%.50s\": use owner and keepCredentials",
				p->name);
			return false;
		}
		if (web_count(&r->query, p->name) > 1) {
			fault_reply(t, 400, "parameter %s is repeated: send it once", p->name);
			return false;
		}
	}
	if (keep && !str_eq(keep, "true") && !str_eq(keep, "false")) {
		fault_reply(t, 400, "keepCredentials is \"%.50s\": use true or false", keep);
		return false;
	}
	return true;
}

/* Decides whether a transfer to `owner` revokes the credentials. The former owner knows them, so a
 * request must choose, unless that owner keeps access anyway. Credentials that leave a suspended
 * owner are revoked by default, because the suspension would no longer apply to them. */
static bool transfer_revokes(
	struct txn *t, const struct application *app, const char *owner, bool *ret)
{
	const char *keep = web_get(&t->request->query, "keepCredentials");
	const struct json *suspension;

	*ret = str_eq(keep, "false");
	if (keep || str_eq(owner, app->owner))
		return true;
	/* The cache may lack a suspension that another replica has just written. */
	if (!txn_get(t,
		    (struct ref){
			    KIND_CONFIG_MAP, t->portal->ns, suspension_object(t, app->owner) },
		    &suspension))
		return false;
	*ret = suspension != NULL;
	if (suspension || (!owner_group(app->owner) && owner_includes(app->owner, &t->caller) &&
				  owner_includes(owner, &t->caller)))
		return true;
	fault_reply(t, 409,
		"keepCredentials is missing, and %s may know the keys of application \"%s\": send false to revoke them, or true to keep them valid",
		owner_text(t->arena, app->owner), app->name);
	return false;
}

void rest_application_transfer(struct txn *t)
{
	const char *owner = web_get(&t->request->query, "owner");
	struct application app;
	bool revokes = false;
	struct json *item;

	if (!application_load_to_change(t, &app) || !transfer_request_check(t))
		return;
	const struct application before = app;
	const bool moves = !str_eq(owner, app.owner);

	if (moves && !application_transfer(t, &app, owner))
		return;
	if (!transfer_revokes(t, &before, owner, &revokes) ||
		(moves && !blocked_owners_add(t, &before)))
		return;
	if (revokes && !application_revoke_credentials(t, &app))
		return;
	if (moves || revokes)
		application_write(t, &app);
	if (moves)
		application_queue_event(t, &app, "application.transferred");
	item = application_item(t, &app, false);
	json_set_bool(t->arena, item, "credentialsRevoked", revokes);
	web_reply_json(t->arena, &t->response, 200, item);
}

/* Clears the owner and the keys, and then deletes the application. Unlike the deletion, the update
 * checks the resourceVersion. It therefore fails if another request has just created a key, which
 * would otherwise never be revoked. */
static void delete_one(struct txn *t, const struct application *app)
{
	struct application cleared = *app;

	cleared.owner = "";
	for (int type = 0; type < KEY_TYPES; type++)
		cleared.keys[type].exists = false;
	application_write(t, &cleared);
	txn_delete(t, app->object);
}

void rest_application_delete(struct txn *t)
{
	struct application app;

	if (!application_load_to_change(t, &app) || !deletion_record(t, &app))
		return;
	delete_one(t, &app);
	web_reply_json(t->arena, &t->response, 200, json_object(t->arena));
}

void rest_application_scopes(struct txn *t)
{
	struct application app;

	if (application_load_owned(t, t->params[1], &app))
		page_of_all_items(t, scopes_view(t, &app, true));
}
