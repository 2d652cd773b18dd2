#include "compiler/schema/schema.h"

#include "compiler/openapi/reference.h"
#include "compiler/schema/lower.h"
#include "gateway/core/validate/body.h"
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_LOADED_MIB = 32, /* in a gateway, and for a moment in the operator */
	MAX_SKIPPED = 20,    /* the list is loaded again for each */
};

struct schemas *schemas_new(struct arena *a)
{
	struct schemas *all = arena_alloc(a, sizeof(*all));

	all->a = a;
	return all;
}

static struct lowering lowering_begin(
	struct schemas *all, struct schema_document *d, struct arena *scratch)
{
	return (struct lowering){ all, d,
		{ .r = d->resources->r, .a = scratch, .patterns = &all->patterns } };
}

static struct schema_document *document_get(struct schemas *all, struct reader *r)
{
	const uintptr_t address = (uintptr_t)r;
	struct schema_document *d = map_get(&all->documents, MAP_KEY(address));

	if (!d) {
		d = arena_alloc(all->a, sizeof(*d));
		d->resources = resources_index(r);
		map_set(all->a, &all->documents, MAP_KEY(address), d);
	}
	return d;
}

/* Equal schemas of different operations share an entry. */
static struct schema_entry *entry_of_text(
	struct lowering *l, struct located s, const struct json *lowered)
{
	const char *text = json_canonical(l->k.a, lowered);
	struct schema_entry *e = map_get(&l->all->by_text, span_of(text));

	if (!e) {
		e = schema_entry_new(l, s);
		e->text = arena_dup(l->all->a, text);
		map_set(l->all->a, &l->all->by_text, span_of(text), e);
	}
	e->is_needed |= !l->k.only_warns;
	return e;
}

static struct schema_entry *root_add(struct lowering *l, struct place p)
{
	const struct located s = resources_locate(l->document->resources, NULL, p);
	struct json *lowered;
	struct schema_entry *e;

	if (schema_entry_find(l->all, s) || schema_has_only_ref(l->document->resources, s))
		return schema_entry_get(l, s, true);
	lowered = schema_lower(l, s);
	schema_anchors_put(l, s.resource, lowered);
	e = entry_of_text(l, s, lowered);
	if (!schema_entry_find(l->all, s))
		schema_entry_remember(l->all, s, e);
	return e;
}

static int places_compare(const void *x, const void *y)
{
	const struct place *const *p = x;
	const struct place *const *q = y;

	return strcmp((*p)->path, (*q)->path);
}

size_t schemas_add(struct schemas *all, struct reader *r, struct vec *places, bool only_warns)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct lowering l = lowering_begin(all, document_get(all, r), scratch);
	struct json *list = json_array(scratch);
	struct map listed = { 0 };
	struct schema_entry *e = NULL;

	l.k.only_warns = only_warns;
	vec_foreach (struct place *, p, places)
		*p = place_settle(r, *p);
	qsort(places->at, places->n, sizeof(void *), places_compare);
	vec_foreach (const struct place *, p, places) {
		e = root_add(&l, *p);
		if (!map_get(&listed, MAP_KEY(e->number)))
			json_add(list, json_format(scratch, "{'$ref':%l}", (int64_t)e->number));
		map_set(scratch, &listed, MAP_KEY(e->number), e);
	}
	if (e && listed.n > 1)
		e = entry_of_text(&l, e->schema, json_format(scratch, "{'anyOf':%j}", list));
	return e ? e->number : SIZE_MAX;
}

size_t schemas_add_lowered(
	struct schemas *all, struct reader *r, struct place p, const struct json *lowered)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct lowering l = lowering_begin(all, document_get(all, r), scratch);

	return entry_of_text(&l, resources_locate(l.document->resources, NULL, p), lowered)->number;
}

static void entry_compile(struct schemas *all, struct schema_entry *e, struct arena *scratch)
{
	struct lowering l = lowering_begin(all, e->document, scratch);
	struct json *o;

	if (e->text)
		return;
	/* A subtype that only a discriminator selects must not stop a document that has compiled.
	 */
	l.k.only_warns = !e->is_needed;
	o = schema_lower(&l, e->schema);
	if (json_get(o, "$ref") && json_len(o) > 1)
		json_set_bool(scratch, o, "refOnlyIfLenient", true);
	schema_anchors_put(&l, e->schema.resource, o);
	e->text = arena_dup(all->a, json_canonical(scratch, o));
	arena_reset(scratch);
}

/* Loads the list as a gateway does. Returns the entry at which that fails, or NULL. */
static struct schema_entry *entries_check(
	const struct schemas *all, struct arena *scratch, struct err *err)
{
	AUTO(arena_auto) struct arena *loaded = arena_new();
	struct schema_set *set = schema_set_new(loaded);
	size_t number;

	if (all->entries.n > SCHEMA_MAX_ENTRIES) {
		err_set(err, ERR_LIMIT, "more than %d schemas are in use", SCHEMA_MAX_ENTRIES);
		return all->entries.at[SCHEMA_MAX_ENTRIES];
	}
	schema_set_limit_memory(set, MAX_LOADED_MIB);
	vec_foreach (struct schema_entry *, e, &all->entries) {
		const struct json *v = json_parse(scratch, e->text, strlen(e->text), err);

		if (!v || !schema_set_add(set, v, err))
			return e;
		arena_reset(scratch);
	}
	if (schema_set_link(set, &number, err))
		return NULL;
	err->code = ERR_INVALID; /* also a chain that is too long is the fault of one schema */
	return all->entries.at[number];
}

bool schemas_finish(struct schemas *all, bool only_warns)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct schema_entry *e;
	struct err err;

	/* Both lists grow meanwhile. */
	for (size_t i = 0; i < all->needed.n; i++)
		entry_compile(all, all->needed.at[i], scratch);
	for (size_t i = 0; i < all->entries.n; i++)
		entry_compile(all, all->entries.at[i], scratch);
	for (int i = 0; (e = entries_check(all, scratch, &err)); i++) {
		struct reader *r = e->document->resources->r;
		const bool skips = !e->is_needed && err.code != ERR_LIMIT && i < MAX_SKIPPED;

		if (!only_warns)
			return reader_refuse(r,
				err.code == ERR_LIMIT ? "LimitExceeded" : "InvalidSchema",
				e->schema.place, "%s; correct the schema, or switch validation off",
				err.msg);
		reader_warn(r, "SchemaNotChecked", e->schema.place, "%s, so %s; correct the schema",
			err.msg, skips ? "it is ignored" : "the mode report checks nothing");
		if (!skips)
			return false;
		e->text = "{}";
	}
	return true;
}

struct contract_schema *schemas_list(const struct schemas *all, size_t *ret_n)
{
	struct contract_schema *list = arena_alloc(all->a, (all->entries.n + 1) * sizeof(*list));

	vec_foreach (const struct schema_entry *, e, &all->entries)
		list[e->number].text = e->text;
	*ret_n = all->entries.n;
	return list;
}

bool schema_is_file(struct reader *r, const struct json *schema)
{
	schema = reference_followed(r, schema);
	return str_eq(json_get_str(schema, "type"), "file") ||
	       str_eq(json_get_str(schema, "format"), "binary");
}
