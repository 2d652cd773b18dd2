#include "portal/identity/join.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/project/project.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/subscribers.h"
#include "portal/rest/intake.h"
#include "portal/rest/record.h"

static void unjoined_write(struct txn *t, struct record *r, enum join join)
{
	r->entry = NULL;
	json_remove(r->overrides, "state"); /* an import has its state in its spec */
	r->join = catalog_join_text(t->arena, &(struct entry){ .join = join });
	record_write(t, r);
}

/* ---- joining ---- */

/* Returns the settings that an import brings to a join. A hidden import's entry has no audience, so
 * the one that a publisher last chose is used. */
static struct json *import_settings(struct arena *a, const struct record *r)
{
	const struct json *override = json_get(r->entry->overrides, "audience");
	const struct json *chosen = json_get(override, "value");
	struct json *settings = entry_restrictions(a, r->entry);

	if (!r->is_hidden)
		return settings;
	if (!chosen)
		chosen = json_get(override, "restriction");
	if (!chosen)
		chosen = json_get(entry_restrictions(a, r->entry->record), "audience");
	json_set(a, settings, "audience", json_dup(a, chosen));
	return settings;
}

/* Gives the record of a joining import the stricter of both states. CREATED is a project's default,
 * so it replaces only an API's default. */
static void state_join(struct txn *t, struct record *r, const struct entry *import)
{
	enum lifecycle state = r->entry->state;

	if (import->state != STATE_CREATED || state == STATE_PUBLISHED)
		state = record_restrict_state(t, r, import->state);
	json_set_str(t->arena, r->spec, "state", lifecycle_name(state));
	if (r->deprecated_s == 0)
		r->deprecated_s = import->deprecated_s;
}

/* Keeps an import's sunset or successor, unless the API has its own. */
static void announcement_join(
	struct txn *t, struct record *r, const struct json *settings, const char *name)
{
	if (str_empty(json_get_str(entry_settings(t->arena, r->entry), name)))
		record_override(t, r, name, json_get(settings, name));
}

bool join_store(struct txn *t, const struct entry *import, const struct entry *api)
{
	const struct json *settings;
	struct entry joined = *api;
	struct record state;
	struct record r;

	if (!record_open(t, import, &r) || !record_open(t, api, &state))
		return false;
	joined.join = JOIN_DONE;
	if (subscribers_of(t, api).n == 0)
		joined.id = import->id;
	settings = import_settings(t->arena, &r);
	r.entry = &joined;
	r.overrides = state.overrides;
	r.deprecated_s = state.deprecated_s;
	record_restrict(t, &r, settings);
	state_join(t, &r, import);
	announcement_join(t, &r, settings, "sunset");
	announcement_join(t, &r, settings, "successor");
	record_write(t, &r);
	record_delete(t, &state);
	txn_log(t, "import.joined", import->id, api->gateway);
	return true;
}

/* Replaces the project of an API's import with that of a waiting import, as if that had been
 * imported after the release. The waiting import is deleted last, so this is repeated after a
 * crash. */
static void project_replace(struct txn *t, const struct record *import, const struct entry *api)
{
	const struct json *settings = import_settings(t->arena, import);
	struct record r;

	if (!record_open(t, api, &r))
		return;
	record_copy_project(t, &r, import);
	/* Importing the same restrictions again leaves a publisher's later changes alone. */
	if (!json_equal(settings, entry_restrictions(t->arena, api->record)))
		record_restrict(t, &r, settings);
	/* CREATED is a project's default, and must not withdraw a published API. */
	if (import->entry->state != STATE_CREATED)
		record_set_state(t, &r, record_restrict_state(t, &r, import->entry->state));
	record_write(t, &r);
	record_delete(t, import);
	txn_log(t, "import.joined", import->id, api->gateway);
	blocked_owners_delete(t, import->id);
}

/* ---- undoing ---- */

/* An approval was given for the former API, so it does not count at the next one. */
static bool subscription_detach(struct txn *t, struct application *app, struct subscription *s)
{
	s->is_provisional = true;
	if (s->decision.is_approved)
		s->decision = (struct plan_decision){ .policy = NULL };
	return subscription_revoke(t, app, s);
}

/* Copies an import's project to a record with a new id. */
static bool import_copy(struct txn *t, struct record *from, struct record *ret)
{
	struct project p;

	if (!record_project(t, from, &p) ||
		!record_new(t, project_name(&p), project_version(&p), ret))
		return false;
	ret->entry = from->entry;
	ret->spec = from->spec;
	ret->overrides = from->overrides;
	return record_set_project(t, ret, &p);
}

struct vec join_subscribers(struct txn *t, const struct entry *e)
{
	return e->other_id ? subscribers_of(t, e->record) : (struct vec){ 0 };
}

bool join_undo(struct txn *t, const struct entry *e, const char **ret_id)
{
	struct record joined;
	struct record import;

	if (!record_open(t, e, &joined))
		return false;
	import = joined;
	/* Subscriptions stay with their id, and an import made for a running API has the API's. */
	if (e->other_id) {
		if (!subscribers_change(t, e->record, subscription_detach) ||
			!record_leave_state(t, &joined))
			return false;
	} else if (!import_copy(t, &joined, &import)) {
		return false;
	}
	import.is_hidden = true;
	unjoined_write(t, &import, JOIN_UNDECIDED);
	*ret_id = import.id;
	txn_log(t, "import.separated", import.id, e->gateway);
	/* This state record replaces the import, so it is written after the copy. */
	return e->other_id || record_leave_state(t, &joined);
}

/* ---- in the background ---- */

static bool subscription_make_provisional(
	struct txn *t UNUSED, struct application *app UNUSED, struct subscription *s)
{
	s->is_provisional = true;
	return true;
}

/* Stores what the catalog has concluded about a record of an earlier release. The subscribers of a
 * joined import already call its API, so they are not reviewed. */
static void record_migrate(struct txn *t, const struct entry *e)
{
	const bool has_namesakes = catalog_namesakes(t->portal->catalog, t->arena, e).n > 0;
	struct record r;

	if (!record_open(t, e, &r))
		return;
	record_publish_document(t, &r); /* it may still show hidden operations */
	if (e->gateway)
		record_write(t, &r);
	else if (subscribers_change(t, e, subscription_make_provisional))
		unjoined_write(t, &r, has_namesakes ? JOIN_UNDECIDED : e->join);
}

bool join_advance(struct txn *t, const struct entry *e)
{
	const struct entry *api;
	struct vec namesakes;
	bool is_certain;
	struct record r;

	if (!e->record)
		return false;
	if (e->join != JOIN_NONE && !e->is_join_stored) {
		record_migrate(t, e);
		return true;
	}
	if (e->join != JOIN_WAITING)
		return false;
	namesakes = catalog_namesakes(t->portal->catalog, t->arena, e);
	if (namesakes.n == 0)
		return false;
	api = namesakes.at[0];
	is_certain = namesakes.n == 1 && intake_may_join(t, e->context, api);
	if (is_certain && api->join == JOIN_NONE)
		return join_store(t, e, api) || t->incomplete;
	if (!record_open(t, e, &r) || t->incomplete)
		return true;
	/* A replacement ends the import's id, which its subscribers would need. */
	if (is_certain && r.project_map && subscribers_of(t, e).n == 0) {
		project_replace(t, &r, api);
		return true;
	}
	/* The ambiguity is stored, so that deleting one namesake does not choose the other. */
	unjoined_write(t, &r, JOIN_UNDECIDED);
	return true;
}
