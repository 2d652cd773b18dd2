#include "portal/core/catalog.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/identity.h"
#include "portal/core/indexer.h"
#include "portal/core/override.h"
#include "portal/core/override_annotations.h"

struct catalog {
	const struct indexer *apis;
	const struct indexer *config_maps;
	const char *ns; /* the namespace that contains the imports */
	struct arena *arena;
	struct vec entries;
	struct vec documents;
	struct vec identities;
	uint64_t revision; /* 0 until the entries have been computed */
	/* The caches' change counters at that time. */
	uint64_t api_changes;
	uint64_t identity_changes;
};

/* An import and its annotations. */
struct import {
	struct entry *entry;
	const struct json *join; /* CATALOG_JOIN, or NULL */
	bool was_joined;	 /* CATALOG_JOINED */
};

/* The catalog while it is being computed. */
struct gathering {
	struct catalog *catalog;
	struct arena *arena;
	struct vec imports;	  /* struct import * */
	struct map state_records; /* struct entry *, by id */
	struct map identities;	  /* struct api_identity *, by the name of the ConfigMap */
	struct map documents;	  /* struct entry *, by the document's id */
	struct map portal_apis;	  /* struct entry *, by the catalog_id of a running PortalAPI */
	struct map taken_ids;	  /* of the imports that have joined a document with another id */
};

/* ---- reading the caches ---- */

/* Parses an annotation. Returns NULL if it is missing, and the value null if it is damaged. */
static const struct json *annotation_parse(
	struct arena *a, const struct json *object, const char *key)
{
	const char *text = meta_annotation(object, key);
	const struct json *value;
	struct err ignored;

	if (!text)
		return NULL;
	value = json_parse(a, text, strlen(text), &ignored);
	return json_is_object(value) ? value : json_null(a);
}

static bool identity_gather(void *arg, const char *text, size_t n)
{
	struct gathering *g = arg;
	struct api_identity *api = arena_alloc(g->arena, sizeof(*api));
	struct err impossible; /* the cache contains only valid JSON */
	const struct json *object = json_parse(g->arena, text, n, &impossible);
	const char *name = ref_of(object).name;

	identity_decode(g->arena, object, api);
	map_set(g->arena, &g->identities, span_of(name), api);
	/* Without the right name of its API, it is of no use until that API runs. */
	if (api->gateway && str_eq(name, identity_config_map(g->arena, api->gateway)))
		vec_add(g->arena, &g->catalog->identities, api);
	else
		api->gateway = NULL;
	return true;
}

static void running_gather(struct gathering *g, struct entry *e)
{
	const struct span key = span_of(identity_config_map(g->arena, e->gateway));
	struct api_identity *api = map_get(&g->identities, key);

	if (!api) {
		api = arena_alloc(g->arena, sizeof(*api));
		map_set(g->arena, &g->identities, key, api);
	}
	if (!api->gateway) {
		api->gateway = e->gateway;
		vec_add(g->arena, &g->catalog->identities, api);
	}
	vec_add(g->arena, &api->running, e);
	map_set(g->arena, &g->portal_apis, span_of(e->id), e);
}

static void record_gather(struct gathering *g, const struct json *object, struct entry *e)
{
	struct import *import;
	const char *document;

	e->id = e->document.name;
	if (meta_annotation(object, CATALOG_STATE_OF)) {
		map_set(g->arena, &g->state_records, span_of(e->id), e);
		return;
	}
	import = arena_alloc(g->arena, sizeof(*import));
	*import = (struct import){ .entry = e,
		.join = annotation_parse(g->arena, object, CATALOG_JOIN),
		.was_joined = meta_annotation(object, CATALOG_JOINED) != NULL };
	vec_add(g->arena, &g->imports, import);
	document = json_get_str(import->join, "document");
	if (document && !str_eq(document, e->id))
		map_set(g->arena, &g->taken_ids, span_of(e->id), e);
}

static bool entry_gather(void *arg, const char *text, size_t n)
{
	struct gathering *g = arg;
	struct entry *e = arena_alloc(g->arena, sizeof(*e));
	struct err impossible; /* the cache contains only valid JSON */
	const struct json *object = json_parse(g->arena, text, n, &impossible);

	entry_decode(g->arena, object, e);
	if (e->api.name)
		running_gather(g, e);
	else if (str_eq(e->document.ns, g->catalog->ns))
		record_gather(g, object, e);
	else
		vec_add(g->arena, &g->catalog->entries, e);
	return true;
}

/* ---- documents ---- */

static void document_add(
	struct gathering *g, const struct api_identity *api, const struct document_identity *d)
{
	struct entry *e = d->running;

	if (!e) {
		e = arena_alloc(g->arena, sizeof(*e));
		*e = (struct entry){ .title = d->title,
			.version = d->version,
			.context = d->context,
			.gateway = api->gateway,
			.is_removed = d->is_removed,
			.declared = api->declared,
			.edited = api->edited,
			.is_declared_unknown = !api->declared };
	}
	e->id = e->usage_id = d->id;
	e->names = d->names;
	e->accepted_names = identity_accepted_names(g->arena, d);
	e->former_context = d->former_context;
	e->former_terms = d->former_terms;
	e->record = map_get(&g->state_records, span_of(d->id));
	map_set(g->arena, &g->documents, span_of(d->id), e);
	vec_add(g->arena, &g->catalog->documents, e);
}

static struct vec namesakes_find(
	const struct catalog *c, struct arena *a, const struct entry *import)
{
	struct vec found = { 0 };

	vec_foreach (struct entry *, e, &c->documents)
		if (e->api.name && entries_are_namesakes(e, import))
			vec_add(a, &found, e);
	return found;
}

/* ---- joins ---- */

const char *catalog_join_text(struct arena *a, const struct entry *e)
{
	if (e->join == JOIN_NONE)
		return NULL;
	if (e->join != JOIN_DONE)
		return json_text(a, json_format(a, "{'state':%s}",
					    e->join == JOIN_WAITING ? "waiting" : "undecided"));
	return json_text(
		a, json_format(a, "{'state':'joined','api':%s,'document':%s,'listedAs':%s}",
			   e->gateway, e->usage_id, e->id));
}

/* Returns the document that an import has joined, or NULL. */
static struct entry *joined_document(struct gathering *g, const struct import *import)
{
	const char *id = json_get_str(import->join, "document");
	/* A project that was imported for a running document has that document's id. */
	struct entry *e = map_get(&g->documents, span_of(id ? id : import->entry->id));
	struct vec namesakes;

	if (e || import->join)
		return e;
	/* Earlier releases matched by title and version. The migration stores this result. */
	namesakes = namesakes_find(g->catalog, g->arena, import->entry);
	return namesakes.n == 1 ? namesakes.at[0] : NULL;
}

/* Lists an import that has not joined a document. */
static void import_list(struct gathering *g, const struct import *import)
{
	struct entry *e = arena_alloc(g->arena, sizeof(*e));
	const bool is_waiting = import->join
					? str_eq(json_get_str(import->join, "state"), "waiting")
					: !import->was_joined;

	*e = *import->entry;
	e->record = import->entry;
	e->join = is_waiting ? JOIN_WAITING : JOIN_UNDECIDED;
	e->is_join_stored = import->join != NULL;
	e->is_declared_unknown = import->was_joined;
	if (import->was_joined)
		entry_hide(e);
	vec_add(g->arena, &g->catalog->entries, e);
}

static void import_attach(struct gathering *g, const struct import *import)
{
	const char *id = json_get_str(import->join, "document");
	const char *gateway = json_get_str(import->join, "api");
	const struct entry *record = import->entry;
	struct entry *e;

	/* The join holds even if the portal no longer remembers the document. */
	if (id && gateway && !map_get(&g->documents, span_of(id)))
		document_add(g, &(struct api_identity){ .gateway = gateway },
			&(struct document_identity){ .id = id,
				.context = record->context,
				.title = record->title,
				.version = record->version,
				.is_removed = true });
	e = joined_document(g, import);
	if (!e || e->join == JOIN_DONE) {
		import_list(g, import);
		return;
	}
	e->record = record;
	e->join = JOIN_DONE;
	e->is_join_stored = id != NULL;
	if (str_eq(record->id, e->usage_id))
		return;
	if (str_eq(json_get_str(import->join, "listedAs"), e->usage_id)) {
		e->other_id = record->id;
	} else {
		e->other_id = e->usage_id;
		e->id = record->id;
	}
}

/* ---- records ---- */

/* Merges a running document's record into its entry. Descriptive fields come from the import, and
 * the gateway's behaviour from the running API. */
static void running_merge(struct entry *e)
{
	const struct entry *record = e->record;

	if (e->join == JOIN_NONE)
		return;
	e->provider = record->provider;
	if (!e->plans)
		e->policies = record->policies;
	if (!str_empty(record->description))
		e->description = record->description;
	if (record->tags.n > 0)
		e->tags = record->tags;
}

/* Describes an absent document by its record, but keeps its identity. */
static void absent_merge(struct entry *e)
{
	const struct entry identity = *e;

	*e = *identity.record;
	e->id = identity.id;
	e->other_id = identity.other_id;
	e->usage_id = identity.usage_id;
	e->title = identity.title;
	e->version = identity.version;
	e->context = identity.context;
	e->gateway = identity.gateway;
	e->is_removed = identity.is_removed;
	e->names = identity.names;
	e->accepted_names = identity.accepted_names;
	e->former_context = identity.former_context;
	e->join = identity.join;
	e->is_join_stored = identity.is_join_stored;
	e->record = identity.record;
	e->declared = identity.declared;
	e->edited = identity.edited;
	e->is_declared_unknown = identity.is_declared_unknown;
}

/* Replaces the id of the PortalAPI that spec.portal.successor names with that of its document. */
static void successor_resolve(const struct gathering *g, struct entry *e)
{
	const struct entry *next =
		e->successor ? map_get(&g->portal_apis, span_of(e->successor)) : NULL;

	if (next)
		e->successor = next->usage_id;
}

/* Gives an absent document the settings that its API last declared. */
static void absent_declare(struct arena *a, struct entry *e)
{
	const struct json *audience = json_get(e->declared, "audience");

	if (!lifecycle_parse(json_get_str(e->declared, "state"), &e->state))
		e->state = STATE_PUBLISHED;
	e->visibility = visibility_of(audience);
	e->roles = json_texts(a, json_get(audience, "roles"));
	e->approval = json_get_bool(e->declared, "approval", false);
}

/* Returns whether a running API is offered by neither its manifest nor an import. */
static bool running_is_unoffered(const struct entry *e)
{
	return e->api.name && e->is_unoffered && (e->join == JOIN_NONE || e->record->is_unoffered);
}

static void settings_apply(struct arena *a, struct entry *e)
{
	if (entry_is_absent(e))
		absent_declare(a, e);
	e->approval |= running_is_unoffered(e);
	e->declared = entry_declaration(a, e);
	if (e->record) {
		overrides_read(a, e);
		overrides_apply(a, e);
	}
	e->has_default_approval =
		running_is_unoffered(e) &&
		!json_is_true(json_path(e->overrides, "approval", "restriction", NULL));
	/* The API may return with other restrictions. */
	if (entry_is_absent(e))
		entry_hide(e);
}

/* ---- the catalog ---- */

static int by_title(const void *x, const void *y)
{
	const struct entry *a = *(const struct entry *const *)x;
	const struct entry *b = *(const struct entry *const *)y;
	int order = strcasecmp(a->title, b->title);

	order = order ? order : strcmp(a->version, b->version);
	return order ? order : strcmp(a->id, b->id);
}

static int by_import_id(const void *x, const void *y)
{
	return strcmp((*(const struct import *const *)x)->entry->id,
		(*(const struct import *const *)y)->entry->id);
}

/* Returns whether the import is tied to a document by a stored join or by its id. */
static bool import_names_document(const struct gathering *g, const struct import *import)
{
	return json_get(import->join, "document") ||
	       map_get(&g->documents, span_of(import->entry->id));
}

/* A document has at most one import. The order makes all replicas choose the same one. */
static void imports_attach(struct gathering *g)
{
	struct vec others = { 0 };

	if (g->imports.n > 0)
		qsort(g->imports.at, g->imports.n, sizeof(void *), by_import_id);
	vec_foreach (struct import *, import, &g->imports) {
		if (import_names_document(g, import))
			import_attach(g, import);
		else
			vec_add(g->arena, &others, import);
	}
	vec_foreach (const struct import *, import, &others)
		import_attach(g, import);
}

static void entries_rebuild(struct catalog *c)
{
	struct gathering g = { .catalog = c, .arena = c->arena };

	arena_reset(c->arena);
	c->entries = c->documents = c->identities = (struct vec){ 0 };
	indexer_each(c->config_maps, IDENTITY_PREFIX, identity_gather, &g);
	indexer_each(c->apis, NULL, entry_gather, &g);
	vec_foreach (struct api_identity *, api, &c->identities) {
		identity_match(c->arena, api, &g.taken_ids);
		vec_foreach (const struct document_identity *, d, &api->documents)
			document_add(&g, api, d);
	}
	imports_attach(&g);
	vec_foreach (struct entry *, import, &c->entries)
		settings_apply(c->arena, import);
	vec_foreach (struct entry *, e, &c->documents) {
		successor_resolve(&g, e);
		if (e->record && e->api.name)
			running_merge(e);
		else if (e->record)
			absent_merge(e);
		settings_apply(c->arena, e);
		if (e->api.name || e->join == JOIN_DONE)
			vec_add(c->arena, &c->entries, e);
	}
	if (c->entries.n > 0)
		qsort(c->entries.at, c->entries.n, sizeof(void *), by_title);
}

static void catalog_refresh(struct catalog *c)
{
	const uint64_t api_changes = indexer_changes(c->apis);
	const uint64_t identity_changes = indexer_group_changes(c->config_maps, IDENTITY_PREFIX);

	if (c->revision > 0 && c->api_changes == api_changes &&
		c->identity_changes == identity_changes)
		return;
	entries_rebuild(c);
	c->revision++;
	c->api_changes = api_changes;
	c->identity_changes = identity_changes;
}

struct catalog *catalog_new(
	const struct indexer *apis, const struct indexer *config_maps, const char *ns)
{
	struct catalog *c = calloc(1, sizeof(*c));

	if (!c)
		abort();
	c->apis = apis;
	c->config_maps = config_maps;
	c->ns = ns;
	c->arena = arena_new();
	return c;
}

void catalog_free(struct catalog *c)
{
	if (!c)
		return;
	arena_free(c->arena);
	free(c);
}

uint64_t catalog_revision(struct catalog *c)
{
	catalog_refresh(c);
	return c->revision;
}

const struct vec *catalog_entries(struct catalog *c)
{
	catalog_refresh(c);
	return &c->entries;
}

const struct vec *catalog_documents(struct catalog *c)
{
	catalog_refresh(c);
	return &c->documents;
}

const struct vec *catalog_identities(struct catalog *c)
{
	catalog_refresh(c);
	return &c->identities;
}

struct vec catalog_namesakes(struct catalog *c, struct arena *a, const struct entry *import)
{
	catalog_refresh(c);
	return namesakes_find(c, a, import);
}

const struct entry *catalog_by_id(struct catalog *c, const char *id)
{
	const struct vec *entries = catalog_entries(c);

	vec_foreach (const struct entry *, e, entries)
		if (entry_has_id(e, id))
			return e;
	return NULL;
}

const struct entry *catalog_remembered(struct catalog *c, const char *id)
{
	const struct entry *listed = catalog_by_id(c, id);

	if (listed)
		return listed;
	vec_foreach (const struct entry *, e, &c->documents)
		if (entry_has_id(e, id))
			return e;
	return NULL;
}

const char *catalog_gateway(struct catalog *c, const char *id)
{
	const struct entry *e = catalog_remembered(c, id);

	return e ? e->gateway : NULL;
}

const struct entry *catalog_successor(struct catalog *c, const struct entry *e)
{
	const struct entry *next = catalog_by_id(c, e->successor);

	return next == e ? NULL : next;
}
