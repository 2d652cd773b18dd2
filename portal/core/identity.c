#include "portal/core/identity.h"

#include <string.h>

#include "gateway/core/auth/live/format.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/entry.h"

enum {
	MAX_REMOVED = 50, /* removed documents that are remembered for each API */
	MAX_NAMES = 200,  /* for each document */
	MS_PER_S = 1000,
};

/* ---- the ConfigMap ---- */

const char *identity_config_map(struct arena *a, const char *gateway)
{
	return arena_printf(a, IDENTITY_PREFIX "%.32s", sha256_hex(a, gateway, strlen(gateway)));
}

const char *identity_group(const struct json *config_map)
{
	return str_starts(ref_of(config_map).name, IDENTITY_PREFIX) ? IDENTITY_PREFIX : NULL;
}

static struct former_name *former_name_new(struct arena *a, const char *name)
{
	struct former_name *former = arena_alloc(a, sizeof(*former));

	former->name = name ? name : "";
	return former;
}

/* Decodes a list of [name, until]. */
static struct vec former_names_decode(struct arena *a, const struct json *list)
{
	struct vec names = { 0 };

	json_foreach (item, list) {
		struct former_name *former = former_name_new(a, json_str(json_at(item, 0)));

		(void)json_int(json_at(item, 1), &former->until_s);
		vec_add(a, &names, former);
	}
	return names;
}

static struct json *former_names_encode(struct arena *a, const struct vec *names)
{
	struct json *list = names->n > 0 ? json_array(a) : NULL;

	vec_foreach (const struct former_name *, former, names)
		json_add(list, json_format(a, "[%s,%l]", former->name, former->until_s));
	return list;
}

static const struct json *data_parse(struct arena *a, const struct json *data, const char *key)
{
	const char *text = json_get_str(data, key);
	struct err ignored;

	return text ? json_parse(a, text, strlen(text), &ignored) : NULL;
}

void identity_decode(struct arena *a, const struct json *config_map, struct api_identity *ret)
{
	const struct json *data = json_get(config_map, "data");
	const struct json *list = data_parse(a, data, "documents");

	*ret = (struct api_identity){ .gateway = json_get_str(data, "api"),
		.uid = json_get_str(data, "uid"),
		.stored = json_get_str(data, "documents"),
		.declared = data_parse(a, data, "declared"),
		.approval_plans = data_parse(a, data, "approvalPlans") };
	(void)clock_parse(json_get_str(data, "absentSince"), &ret->absent_s);
	json_foreach (item, list) {
		struct document_identity *d = arena_alloc(a, sizeof(*d));

		*d = (struct document_identity){ .id = json_get_str(item, "id"),
			.context = json_get_str(item, "context"),
			.title = json_get_str(item, "title"),
			.version = json_get_str(item, "version"),
			.is_removed = json_get_bool(item, "removed", false),
			.names = json_texts(a, json_get(item, "names")),
			.former_names = former_names_decode(a, json_get(item, "formerNames")),
			.former_context = json_get_str(item, "formerContext"),
			.former_terms = json_get(item, "formerTerms") };
		if (d->id && d->context && d->title && d->version)
			vec_add(a, &ret->documents, d);
	}
	ret->is_unreadable = !json_is_array(list) || ret->documents.n != json_len(list);
}

static const char *documents_text(struct arena *a, const struct api_identity *api)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct json *list = json_array(scratch);

	vec_foreach (const struct document_identity *, d, &api->documents)
		json_add(list,
			json_prune(json_format(scratch,
				"{'id':%s,'context':%s,'title':%s,'version':%s,'removed':%b,'names':%j,"
				"'formerNames':%j,'formerContext':%s,'formerTerms':%j}",
				d->id, d->context, d->title, d->version, d->is_removed,
				json_of_texts(scratch, &d->names),
				former_names_encode(scratch, &d->former_names), d->former_context,
				d->is_removed ? d->former_terms : NULL)));
	return json_text(a, list);
}

struct json *identity_encode(struct arena *a, const struct api_identity *api)
{
	return json_prune(json_format(a,
		"{'api':%s,'uid':%s,'documents':%s,'declared':%s,'approvalPlans':%s,'absentSince':%s}",
		api->gateway, api->uid, documents_text(a, api),
		api->declared ? json_text(a, api->declared) : NULL,
		api->approval_plans ? json_text(a, api->approval_plans) : NULL,
		api->absent_s > 0 ? clock_rfc3339(a, api->absent_s * MS_PER_S) : NULL));
}

/* ---- complete sets of documents ---- */

static const struct entry *first_document(const struct api_identity *api)
{
	vec_foreach (const struct entry *, e, &api->running)
		if (str_eq(e->document.name, e->api.name))
			return e;
	return api->running.at[0];
}

/* Collects the PortalAPIs that were written together with the API's first one, and returns whether
 * they are all of its documents. api-svc writes them one by one, so a document can be missing or
 * appear twice in between. */
static bool complete_set_find(struct arena *a, const struct api_identity *api, struct vec *ret)
{
	const struct json *set = first_document(api)->document_set;
	struct vec contexts = { 0 };

	vec_foreach (struct entry *, e, &api->running) {
		if (!str_eq(json_get_str(e->document_set, "hash"), json_get_str(set, "hash")))
			continue;
		if (vec_has_str(&contexts, e->context))
			return false;
		vec_add(a, &contexts, arena_dup(a, e->context));
		vec_add(a, ret, e);
	}
	return !set || json_get_int(set, "count", 0) == (int64_t)ret->n;
}

/* ---- matching ---- */

typedef bool match_fn(const struct document_identity *d, const struct entry *e);

static bool has_same_base_path(const struct document_identity *d, const struct entry *e)
{
	return !d->is_removed && str_eq(d->context, e->context);
}

static bool has_returned(const struct document_identity *d, const struct entry *e)
{
	return d->is_removed && str_eq(d->context, e->context) && str_eq(d->title, e->title);
}

static bool has_same_title(const struct document_identity *d, const struct entry *e)
{
	return !d->is_removed && str_eq(d->title, e->title);
}

static bool has_same_name(const struct document_identity *d, const struct entry *e)
{
	return has_same_title(d, e) && str_eq(d->version, e->version);
}

static bool has_same_base_path_and_title(const struct document_identity *d, const struct entry *e)
{
	return has_same_base_path(d, e) && has_same_title(d, e);
}

static bool is_current(const struct document_identity *d, const struct entry *e UNUSED)
{
	return !d->is_removed;
}

static bool entry_is_matched(const struct api_identity *api, const struct entry *e)
{
	vec_foreach (const struct document_identity *, d, &api->documents)
		if (d->running == e)
			return true;
	return false;
}

/* Counts the documents that match the entry. */
static size_t documents_count(
	const struct api_identity *api, const struct entry *e, match_fn *matches)
{
	size_t n = 0;

	vec_foreach (const struct document_identity *, d, &api->documents)
		if (matches(d, e))
			n++;
	return n;
}

/* Pairs the remaining documents and entries that match each other and nothing else. Those that
 * are already paired count as rivals, so that v3 does not continue v1 while v2 has their title. */
static void pairs_match(struct api_identity *api, const struct vec *entries, match_fn *matches)
{
	vec_foreach (struct document_identity *, d, &api->documents) {
		struct entry *found = NULL;
		size_t n = 0;

		vec_foreach (struct entry *, e, entries)
			if (matches(d, e)) {
				found = e;
				n++;
			}
		if (n == 1 && !d->running && !entry_is_matched(api, found) &&
			documents_count(api, found, matches) == 1)
			d->running = found;
	}
}

/* The uid reveals a deletion that the portal has missed. */
static bool api_is_recreated(const struct api_identity *api)
{
	const char *uid = first_document(api)->api_uid;

	return api->absent_s > 0 || (uid && api->uid && !str_eq(uid, api->uid));
}

/* Returns the first rule. Names such as "api" and base paths such as /v1 are often used again for
 * something else, so they do not identify a document after a deletion. */
static match_fn *first_rule(const struct api_identity *api)
{
	return api_is_recreated(api) ? has_same_base_path_and_title : has_same_base_path;
}

static void complete_set_match(struct api_identity *api, const struct vec *entries)
{
	const bool has_only_document =
		entries->n == 1 && documents_count(api, NULL, is_current) == 1;

	pairs_match(api, entries, first_rule(api));
	pairs_match(api, entries, has_returned);
	pairs_match(api, entries, has_same_name);
	pairs_match(api, entries, has_same_title);
	if (has_only_document && !api_is_recreated(api))
		pairs_match(api, entries, is_current);
}

/* Applies only the first rule, whose result the missing documents cannot change. */
static void partial_set_match(struct api_identity *api)
{
	vec_foreach (struct document_identity *, d, &api->documents)
		vec_foreach (struct entry *, e, &api->running)
			if (first_rule(api)(d, e))
				d->running = e;
}

/* ---- updating ---- */

static bool id_is_used(const struct api_identity *api, const char *id)
{
	vec_foreach (const struct document_identity *, d, &api->documents)
		if (str_eq(d->id, id))
			return true;
	return false;
}

/* Returns an unused id that all replicas agree on. An API's first documents get the ids of their
 * PortalAPIs, which are the ids that earlier releases gave them. */
static const char *id_choose(struct arena *a, const struct api_identity *api, const struct entry *e,
	const struct map *taken_ids)
{
	const char *id = api->stored ? NULL : e->id;

	for (int n = 0; !id || id_is_used(api, id) || map_get(taken_ids, span_of(id)); n++)
		id = catalog_id(a, (struct ref){ KIND_PORTAL_API, api->gateway,
					   arena_printf(a, "%d %s %s", n, e->context, e->title) });
	return id;
}

static void documents_add(struct arena *a, struct api_identity *api, const struct vec *entries,
	const struct map *taken_ids)
{
	vec_foreach (struct entry *, e, entries) {
		struct document_identity *d;

		if (entry_is_matched(api, e))
			continue;
		d = arena_alloc(a, sizeof(*d));
		*d = (struct document_identity){ .id = id_choose(a, api, e, taken_ids),
			.running = e };
		vec_add(a, &api->documents, d);
	}
}

/* Removes a name from a document, and returns whether the document had it. */
static bool name_remove(struct document_identity *d, const char *name)
{
	const size_t n = d->names.n;

	d->names.n = 0;
	for (size_t i = 0; i < n; i++)
		if (!str_eq(d->names.at[i], name))
			d->names.at[d->names.n++] = d->names.at[i];
	return d->names.n < n;
}

/* Works like name_remove, for the former names. */
static bool former_name_remove(struct document_identity *d, const char *name)
{
	const struct vec before = d->former_names;

	d->former_names.n = 0;
	vec_foreach (struct former_name *, former, &before)
		if (!str_eq(former->name, name))
			d->former_names.at[d->former_names.n++] = former;
	return d->former_names.n < before.n;
}

struct vec identity_accepted_names(struct arena *a, const struct document_identity *d)
{
	struct vec names = { 0 };

	vec_add(a, &names, live_document_name(a, d->title, d->version));
	vec_foreach (const struct former_name *, former, &d->former_names)
		vec_add(a, &names, arena_dup(a, former->name));
	return names;
}

/* Remembers the name and the base path that a running document is about to give up. */
static void document_remember(struct arena *a, struct document_identity *d)
{
	if (!d->title) /* it is new */
		return;
	if (!str_eq(d->context, d->running->context))
		d->former_context = d->context;
	if (!str_eq(d->title, d->running->title) || !str_eq(d->version, d->running->version)) {
		const char *name = live_document_name(a, d->title, d->version);

		/* Another document may have taken the name already. */
		if (vec_has_str(&d->names, name))
			vec_add(a, &d->former_names, former_name_new(a, name));
	}
}

/* Copies the running entry's description to its document, which becomes the only owner of that
 * title and version. */
static void document_update(struct arena *a, struct api_identity *api, struct document_identity *d)
{
	char *name = live_document_name(a, d->running->title, d->running->version);

	document_remember(a, d);
	d->context = d->running->context;
	d->title = d->running->title;
	d->version = d->running->version;
	vec_foreach (struct document_identity *, other, &api->documents) {
		const bool shares_name =
			other->running && entries_are_namesakes(other->running, d->running);

		if (!shares_name && name_remove(other, name))
			other->has_lost_name = true;
		if (!shares_name && former_name_remove(other, name))
			other->has_lost_name = true;
	}
	if (!vec_has_str(&d->names, name))
		vec_add(a, &d->names, name);
	if (d->names.n > MAX_NAMES)
		(void)name_remove(d, d->names.at[0]);
}

/* Puts the running documents first, followed by those that were removed most recently. */
static void documents_update(struct arena *a, struct api_identity *api)
{
	struct vec kept = { 0 };
	size_t n_removed = 0;

	vec_foreach (struct document_identity *, d, &api->documents) {
		d->is_removed = !d->running;
		if (d->running) {
			document_update(a, api, d);
			vec_add(a, &kept, d);
		}
	}
	vec_foreach (struct document_identity *, d, &api->documents)
		if (d->is_removed && n_removed++ < MAX_REMOVED)
			vec_add(a, &kept, d);
	api->documents = kept;
}

static struct json *approval_plans_list(struct arena *a, const struct entry *e)
{
	struct json *names = json_array(a);

	json_foreach (plan, e->plans)
		if (json_get_bool(plan, "approval", false))
			json_add_str(a, names, json_get_str(plan, "name"));
	return names;
}

/* Gives the documents of a deleted API its terms, from `stored`. A restore also gives an API a new
 * uid, so the uid alone counts as a deletion only if the settings have changed. */
static void former_terms_set(
	struct arena *a, struct api_identity *api, const struct api_identity *stored)
{
	const struct json *plans =
		stored->approval_plans ? stored->approval_plans : api->approval_plans;
	const struct json *declared = stored->declared ? stored->declared : api->declared;
	const bool is_unchanged =
		json_equal(declared, api->declared) && json_equal(plans, api->approval_plans);

	if (!api_is_recreated(api) || (api->absent_s == 0 && is_unchanged))
		return;
	vec_foreach (struct document_identity *, d, &api->documents)
		if (!d->former_terms)
			d->former_terms = json_format(a, "{'approval':%b,'plans':%j}",
				json_get_bool(declared, "approval", false), plans);
}

void identity_match(struct arena *a, struct api_identity *api, const struct map *taken_ids)
{
	const struct api_identity stored = *api;
	struct vec entries = { 0 };

	if (api->is_unreadable || api->running.n == 0)
		return;
	api->declared = entry_declaration(a, first_document(api));
	api->approval_plans = approval_plans_list(a, first_document(api));
	api->edited = first_document(api)->edited;
	if (complete_set_find(a, api, &entries)) {
		former_terms_set(a, api, &stored);
		complete_set_match(api, &entries);
		documents_add(a, api, &entries, taken_ids);
		documents_update(a, api);
		api->has_changed = api->absent_s > 0 ||
				   !str_eq(api->uid, first_document(api)->api_uid) ||
				   !str_eq(api->stored, documents_text(a, api)) ||
				   !json_equal(stored.declared, api->declared) ||
				   !json_equal(stored.approval_plans, api->approval_plans);
		api->absent_s = 0;
		api->uid = first_document(api)->api_uid;
	} else if (api->stored) {
		partial_set_match(api);
	} else {
		documents_add(a, api, &api->running, taken_ids);
	}
}
