#include "portal/rest/record.h"

#include <string.h>

#include "lib/api/document/published.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "portal/core/caller.h"
#include "portal/core/fault.h"
#include "portal/core/override.h"
#include "portal/core/override_annotations.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/project/project.h"
#include "portal/rest/apiview.h"
#include "portal/rest/tiers.h"

#define HISTORY "apim.wso2.com/history"
#define ARCHIVE "project.zip"

enum {
	MS_PER_S = 1000,
};

static const char *project_map_name(struct txn *t, const char *id)
{
	return arena_printf(t->arena, "portal-project-%s", id);
}

/* ---- opening ---- */

/* Builds the record of an API without an import. A publisher's edit of it does not offer the API.
 */
static struct json *spec_of(struct arena *a, const struct entry *e)
{
	return json_format(a,
		"{'title':%s,'version':%s,'context':%s,'description':%s,'provider':%s,'state':%s,"
		"'visibility':%s,'roles':%j,'policies':%j,'tags':%j,'unoffered':true}",
		e->title, e->version, e->context, e->description, e->provider,
		lifecycle_name(e->state), visibility_name(e->visibility),
		json_of_texts(a, &e->roles), json_of_texts(a, &e->policies),
		json_of_texts(a, &e->tags));
}

static struct json *history_of(struct arena *a, const struct json *object)
{
	const char *text = meta_annotation(object, HISTORY);
	struct err err;
	struct json *list = text ? json_parse(a, text, strlen(text), &err) : NULL;

	return json_is_array(list) ? list : json_array(a);
}

/* Reads the PortalAPI and the project's ConfigMap. txn_get is called for both before either result
 * is checked, so that the handler has to be repeated only once (see txn.h). */
static bool read_objects(struct txn *t, struct record *r)
{
	const char *ns = t->portal->ns;
	const bool is_api_read = txn_get(t, (struct ref){ KIND_PORTAL_API, ns, r->id }, &r->object);
	const bool is_project_read = txn_get(t,
		(struct ref){ KIND_CONFIG_MAP, ns, project_map_name(t, r->id) }, &r->project_map);

	if (!is_api_read || !is_project_read)
		return false;
	r->history = history_of(t->arena, r->object);
	r->overrides = r->entry && r->entry->overrides ? json_dup(t->arena, r->entry->overrides)
						       : json_object(t->arena);
	r->is_hidden = meta_annotation(r->object, CATALOG_JOINED) != NULL;
	r->join = meta_annotation(r->object, CATALOG_JOIN);
	return true;
}

bool record_open(struct txn *t, const struct entry *e, struct record *ret)
{
	*ret = (struct record){
		.id = e->record ? e->record->id : e->id, .entry = e, .deprecated_s = e->deprecated_s
	};
	if (!read_objects(t, ret))
		return false;
	/* A stricter state of the manifest can cover a publisher's deprecation for a while. */
	if (e->record && e->deprecated_s == 0 && json_get(e->overrides, "state"))
		ret->deprecated_s = e->record->deprecated_s;
	/* An import has its own spec. For any other API, build one from the catalog entry. */
	ret->spec = ret->object && e->join != JOIN_NONE
			    ? json_dup(t->arena, json_get(ret->object, "spec"))
			    : spec_of(t->arena, e);
	json_set_str(t->arena, ret->spec, "state", lifecycle_name(e->state));
	return true;
}

bool record_new(struct txn *t, const char *title, const char *version, struct record *ret)
{
	struct ref name = { KIND_PORTAL_API, t->portal->ns,
		arena_printf(t->arena, "%s/%s", title, version) };

	/* An earlier import keeps this id after its API has got another title or version. */
	while (catalog_by_id(t->portal->catalog, catalog_id(t->arena, name)))
		name.name = arena_printf(t->arena, "%s\n", name.name);
	*ret = (struct record){ .id = catalog_id(t->arena, name) };
	if (!read_objects(t, ret))
		return false;
	ret->spec = json_object(t->arena);
	ret->join = catalog_join_text(t->arena, &(struct entry){ .join = JOIN_WAITING });
	return true;
}

bool record_document_copy(struct txn *t, struct arena *a, const struct entry *e, struct json **ret)
{
	const struct json *object;
	const char *text;
	struct err err;

	*ret = NULL;
	if (!txn_get(t, e->document, &object))
		return false;
	text = published_unpack(a, json_get_str(json_get(object, "spec"), "document"));
	if (text)
		*ret = json_parse_exact(a, text, strlen(text), &err);
	return true;
}

bool record_document(struct txn *t, const struct entry *e, const struct json **ret)
{
	struct json *document;
	const bool is_read = record_document_copy(t, t->arena, e, &document);

	*ret = document;
	return is_read;
}

/* ---- projects ---- */

static const char *visibility_word(enum visibility v)
{
	static const char *const words[] = { "public", "private", "restricted" };

	return words[v];
}

/* Builds api.yaml from a catalog entry, with the keys that `apictl init` writes, in the same
 * order. */
static struct json *api_yaml_of(struct arena *a, const struct entry *e)
{
	struct json *tiers = json_array(a);

	vec_foreach (const char *, name, &e->policies)
		json_add(tiers, json_format(a, "{'name':%s}", name));
	return json_format(a,
		"{'id':{'providerName':%s,'apiName':%s,'version':%s},'description':%s,'type':'HTTP',"
		"'context':%s,'contextTemplate':%s,'tags':%j,'availableTiers':%j,'status':%s,"
		"'visibility':%s,'transports':'http,https'}",
		e->provider, e->title, e->version, e->description, e->context, e->context,
		json_of_texts(a, &e->tags), tiers, lifecycle_name(e->state),
		visibility_word(e->visibility));
}

bool record_project(struct txn *t, struct record *r, struct project *ret)
{
	size_t n = 0;
	const char *archive = data_entry(t->arena, r->project_map, ARCHIVE, &n);
	const struct json *document;
	struct err err;

	/* An import joins by title and version, so it may be another team's. */
	if (archive && caller_publishes_all(&t->caller)) {
		if (project_read(t->arena, archive, n, ret, &err))
			return true;
		fault_reply(t, 500, "ConfigMap %s: %s", project_map_name(t, r->id), err.msg);
		return false;
	}
	if (!record_document(t, r->entry, &document))
		return false;
	if (!document)
		document = json_format(t->arena,
			"{'swagger':'2.0','info':{'title':%s,'version':%s},'paths':{}}",
			r->entry->title, r->entry->version);
	project_new(t->arena, api_yaml_of(t->arena, r->entry), document, ret);
	if (r->entry->visibility == VISIBLE_TO_ROLES)
		record_copy_audience(t->arena, r, ret);
	return true;
}

void record_copy_audience(struct arena *a, const struct record *r, struct project *p)
{
	struct json *api = json_dup(a, p->api);

	json_set_str(a, api, "visibility", visibility_word(r->entry->visibility));
	json_set(a, api, "visibleRoles",
		r->entry->roles.n > 0 ? json_of_texts(a, &r->entry->roles) : NULL);
	project_set_api(a, p, api);
}

struct entry record_as_entry(struct txn *t, const struct record *r)
{
	struct entry e;

	entry_decode(t->arena,
		json_format(t->arena,
			"{'kind':'PortalAPI','metadata':{'namespace':%s,'name':%s},'spec':%j}",
			t->portal->ns, r->id, r->spec),
		&e);
	return e;
}

void record_publish_document(struct txn *t, struct record *r)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	size_t n = 0;
	const char *archive = data_entry(a, r->project_map, ARCHIVE, &n);
	struct project p;
	struct err ignored;

	if (archive && project_read(a, archive, n, &p, &ignored))
		json_set_str(t->arena, r->spec, "document", json_text(a, project_published(a, &p)));
}

static bool check_size(
	struct txn *t, const struct json *object, const char *what, const char *remedy)
{
	const size_t n = strlen(json_text(t->arena, object));

	if (n <= RECORD_MAX_BYTES)
		return true;
	fault_reply(
		t, 413, "%s has %zu bytes, the limit is %d: %s", what, n, RECORD_MAX_BYTES, remedy);
	return false;
}

static bool restrictions_are_valid(struct txn *t, const struct project *p)
{
	struct err err;

	if (project_check_restrictions(t->arena, p, &err))
		return true;
	fault_reply(t, 400, "%s", err.msg);
	return false;
}

/* Refuses unknown tiers, because gateways would reject every call of a subscription with such a
 * tier. */
static bool tiers_exist(struct txn *t, const struct json *spec)
{
	json_foreach (tier, json_get(spec, "policies"))
		if (!tier_exists(t->arena, POLICY_SUBSCRIPTION, json_str(tier))) {
			fault_reply(t, 400,
				"there is no tier \"%.100s\" for subscriptions: use one of %s",
				json_str(tier), tier_names(t->arena, POLICY_SUBSCRIPTION));
			return false;
		}
	return true;
}

/* Removes the names of the running API's plans from spec.policies. An exported project lists those
 * names as tiers, but only the API's spec.portal.plans may define them. */
static void plans_remove(struct arena *a, const struct entry *e, struct json *spec)
{
	struct json *tiers = json_array(a);

	if (!e || !e->plans)
		return;
	json_foreach (tier, json_get(spec, "policies"))
		if (!plans_find(e->plans, json_str(tier)))
			json_add(tiers, json_dup(a, tier));
	json_set(a, spec, "policies", tiers);
}

/* Puts a project's spec and its archive, in base64, into the record. */
static void project_put(struct txn *t, struct record *r, struct json *spec, const char *archive)
{
	const char *name = project_map_name(t, r->id);
	const char *state = json_get_str(r->spec, "state");

	json_set_str(t->arena, spec, "state", state ? state : lifecycle_name(STATE_CREATED));
	json_set_bool(t->arena, spec, "approval", json_get_bool(r->spec, "approval", false));
	json_set_str(t->arena, spec, "project", name);
	plans_remove(t->arena, r->entry, spec);
	r->spec = spec;
	r->new_project_map = json_format(t->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':%s,'name':%s,"
		"'labels':{%s:%s}},'binaryData':{'" ARCHIVE "':%s}}",
		t->portal->ns, name, LABEL_PART_OF, PART_OF, archive);
}

bool record_set_project(struct txn *t, struct record *r, struct project *p)
{
	struct json *spec = project_listing(t->arena, p);
	size_t n;
	const char *archive = project_write(t->arena, p, &n);

	if (!json_get(spec, "visibility"))
		json_set_str(t->arena, spec, "visibility", json_get_str(r->spec, "visibility"));
	json_set(t->arena, spec, "unoffered", json_dup(t->arena, json_get(r->spec, "unoffered")));
	project_put(t, r, spec, base64_encode(t->arena, archive, n));
	return restrictions_are_valid(t, p) && tiers_exist(t, spec) &&
	       check_size(t, spec, "the OpenAPI document",
		       "shorten descriptions and examples, or split the API") &&
	       check_size(t, r->new_project_map, "the project",
		       "remove what the portal does not need from Docs, Image and libs");
}

bool record_import_project(struct txn *t, struct record *r, struct project *p)
{
	json_remove(r->spec, "visibility");
	json_remove(r->spec, "unoffered");
	return record_set_project(t, r, p);
}

void record_copy_project(struct txn *t, struct record *r, const struct record *from)
{
	project_put(t, r, json_dup(t->arena, from->spec),
		json_get_str(json_get(from->project_map, "binaryData"), ARCHIVE));
}

/* ---- state and settings ---- */

/* Returns the entry to which the overrides apply once the record is written. An import without an
 * API declares its own settings. */
static struct entry overridden_entry(struct txn *t, const struct record *r)
{
	struct entry e;

	if (r->entry && r->entry->gateway)
		return *r->entry;
	e = record_as_entry(t, r);
	if (r->is_hidden)
		entry_hide(&e);
	e.declared = entry_declaration(t->arena, &e);
	return e;
}

const struct json *record_audience(struct txn *t, const struct record *r)
{
	const struct entry e = overridden_entry(t, r);

	return override_result(t->arena, &e, r->overrides, "audience");
}

void record_override(struct txn *t, struct record *r, const char *name, const struct json *value)
{
	override_set(t->arena, r->overrides,
		(struct override_change){ r->entry, name, value, t->caller.user });
}

static void restriction_add(
	struct txn *t, struct record *r, const char *name, const struct json *value)
{
	override_restrict(t->arena, r->overrides,
		(struct override_change){ r->entry, name, value, t->caller.user });
}

void record_restrict(struct txn *t, struct record *r, const struct json *settings)
{
	restriction_add(t, r, "audience", json_get(settings, "audience"));
	restriction_add(t, r, "approval", json_get(settings, "approval"));
}

enum lifecycle record_restrict_state(struct txn *t, struct record *r, enum lifecycle state)
{
	restriction_add(t, r, "state", json_string(t->arena, lifecycle_name(state)));
	(void)lifecycle_parse(
		json_str(override_result(t->arena, r->entry, r->overrides, "state")), &state);
	return state;
}

void record_set_state(struct txn *t, struct record *r, enum lifecycle state)
{
	const char *before = json_get_str(r->spec, "state");
	const char *after = lifecycle_name(state);

	if (str_eq(before, after))
		return;
	json_set_str(t->arena, r->spec, "state", after);
	if (r->entry && r->entry->gateway)
		record_override(t, r, "state", json_get(r->spec, "state"));
	/* A publisher's sunset date and successor belong to one deprecation. */
	if (state == STATE_PUBLISHED && r->entry && entry_is_deprecated(r->entry)) {
		json_remove(r->overrides, "sunset");
		json_remove(r->overrides, "successor");
	}
	/* A retired API keeps the time of its deprecation. */
	if (state != STATE_RETIRED)
		r->deprecated_s = state == STATE_DEPRECATED ? t->now_s : 0;
	json_add(r->history,
		json_format(t->arena,
			"{'previousState':%s,'postState':%s,'user':%s,'updatedTime':%s}", before,
			after, t->caller.user, clock_rfc3339(t->arena, t->now_s * MS_PER_S)));
	txn_event(t, "api.state", r->id,
		json_format(t->arena,
			"{'id':%s,'name':%s,'version':%s,'before':%s,'state':%s,'user':%s}", r->id,
			json_get_str(r->spec, "title"), json_get_str(r->spec, "version"), before,
			after, t->caller.user));
}

/* ---- writing ---- */

/* Serializes the last RECORD_MAX_HISTORY entries of the history. */
static const char *history_text(struct txn *t, const struct json *history)
{
	const size_t n = json_len(history);
	const size_t first_kept = n > RECORD_MAX_HISTORY ? n - RECORD_MAX_HISTORY : 0;
	struct json *last = json_array(t->arena);
	size_t i = 0;

	json_foreach (item, history)
		if (i++ >= first_kept)
			json_add(last, json_dup(t->arena, item));
	return json_text(t->arena, last);
}

static void write_object(struct txn *t, const struct json *before, struct json *body)
{
	if (before)
		txn_update(t, before, body);
	else
		txn_create(t, body);
}

/* Adds the annotations that tie a record to the document of an API. */
static void ties_annotate(struct arena *a, const struct record *r, struct json *annotations)
{
	struct entry joined = *r->entry;

	if (json_get(r->spec, "project"))
		joined.join = JOIN_DONE;
	if (joined.join == JOIN_NONE)
		json_set_str(a, annotations, CATALOG_STATE_OF, joined.gateway);
	json_set_str(a, annotations, CATALOG_JOIN, catalog_join_text(a, &joined));
	json_set_str(a, annotations, CATALOG_JOINED, "true");
}

void record_write(struct txn *t, const struct record *r)
{
	struct json *annotations =
		json_format(t->arena, "{%s:%s}", HISTORY, history_text(t, r->history));

	json_set_str(t->arena, annotations, CATALOG_OVERRIDES, json_text(t->arena, r->overrides));
	json_set_str(t->arena, annotations, CATALOG_JOIN, r->join);
	json_set_int(t->arena, r->spec, "deprecated", r->deprecated_s);
	if (r->is_hidden)
		json_set_str(t->arena, annotations, CATALOG_JOINED, "true");
	if (r->entry && r->entry->gateway)
		ties_annotate(t->arena, r, annotations);
	/* Write the PortalAPI first, so that a conflict on it also skips the project's
	 * ConfigMap. */
	write_object(t, r->object,
		json_format(t->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
			"{'namespace':%s,'name':%s,'annotations':%j},'spec':%j}",
			t->portal->ns, r->id, annotations, r->spec));
	if (r->new_project_map)
		write_object(t, r->project_map, r->new_project_map);
}

bool record_leave_state(struct txn *t, const struct record *import)
{
	struct entry api = *import->entry;
	struct record state;

	api.id = api.usage_id;
	api.join = JOIN_NONE;
	api.record = NULL;
	if (!record_open(t, &api, &state))
		return false;
	state.deprecated_s = import->deprecated_s;
	state.history = import->history;
	record_write(t, &state);
	if (state.project_map)
		txn_delete(t, state.project_map);
	return true;
}

void record_delete(struct txn *t, const struct record *r)
{
	if (r->object)
		txn_delete(t, r->object);
	if (r->project_map)
		txn_delete(t, r->project_map);
}
