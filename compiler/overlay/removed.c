/* This file has two halves. removed_record compares the paths before and after the overlays, and
 * writes x-apim-removed into the "draft", the copy of the document that overlays edit. removed_hide
 * reads that list when the document is compiled.
 *
 * Paths are compared by their "shape", the template without parameter names, such as "/pets/{}". A
 * "multi-segment" parameter also matches slashes, and a path that has one is "marked". */
#include "compiler/overlay/removed.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/openapi/reference.h"
#include "compiler/overlay/action.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define EXTENSION "x-apim-removed"

struct served_path {
	const char *key; /* of `paths` */
	const char *shape;
	unsigned int methods;
	const char *multi_segment; /* the parameter that takes several segments, or NULL */
	/* Only with multi_segment: the shape, with "*" instead of that parameter and all that
	 * follows. */
	const char *reach;
};

struct served_paths {
	struct vec list;
	struct map by_shape;
};

/* Returns the path template of a key, or NULL if the gateway could not route it. */
static const char *template_of(struct arena *a, const char *key)
{
	const char *template = key ? model_path_template(a, key) : NULL;
	struct err ignored;

	return template && contract_template_ok(template, &ignored) ? template : NULL;
}

/* Returns the segment, from 1, that contains the parameter, or 0 if it cannot span segments. */
static uint32_t parameter_segment(struct arena *a, const char *template, const char *name)
{
	const char *at = name ? strstr(template, arena_printf(a, "{%s}", name)) : NULL;

	return at && !str_ends(template, "/*") ? contract_template_segment(template, at) : 0;
}

/* ---- recording ---- */

/* Returns the multi-segment parameter of a path item or an operation, or NULL if it has none. */
static const char *multi_segment_find(
	struct reader *r, const struct json *owner, const char *template)
{
	if (!strchr(template, '{'))
		return NULL;
	json_foreach (v, json_get(owner, "parameters")) {
		const struct json *parameter = reference_followed(r, v);
		const char *name = json_get_str(parameter, "name");

		if (json_get_bool(parameter, EXTENSION_MULTI_SEGMENT, false) &&
			parameter_segment(r->a, template, name) > 0)
			return name;
	}
	return NULL;
}

/* Replaces the segments from the given one on with a wildcard. */
static const char *shape_cut(struct arena *a, const char *shape, uint32_t segment)
{
	size_t n = 0;

	while (--segment > 0)
		n += 1 + strcspn(shape + n + 1, "/");
	return arena_printf(a, "%.*s/*", (int)n, shape);
}

/* Reads a member of `paths`. Returns NULL if the gateway would not serve it. */
static struct served_path *path_read(struct reader *r, const struct json *member)
{
	struct arena *a = r->a;
	const struct json *item = reference_followed(r, member);
	const char *template = template_of(a, json_key(member));
	struct served_path *p = arena_alloc(a, sizeof(*p));

	if (!template)
		return NULL;
	p->key = json_key(member);
	p->shape = contract_template_shape(a, template);
	p->multi_segment = multi_segment_find(r, item, template);
	json_foreach (v, item) {
		/* The mask drops METHOD_OTHER, the result for a key that is not a method. */
		p->methods |= model_method_of(r, json_key(v)) & (METHOD_OTHER - 1);
		if (!p->multi_segment)
			p->multi_segment = multi_segment_find(r, v, template);
	}
	if (p->multi_segment)
		p->reach = shape_cut(a, p->shape, parameter_segment(a, template, p->multi_segment));
	return p->methods ? p : NULL;
}

void removed_note_marks(struct draft *d, const struct json *root)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct reader r = { .a = a, .root = root, .has_query = true };

	json_foreach (item, json_get(root, "paths")) {
		const struct served_path *p = path_read(&r, item);
		struct served_path *kept;

		if (!p || !p->multi_segment || map_get(&d->marked_paths, span_of(p->shape)))
			continue;
		kept = arena_alloc(d->a, sizeof(*kept));
		*kept = *p;
		kept->shape = arena_dup(d->a, p->shape);
		kept->reach = arena_dup(d->a, p->reach);
		map_set(d->a, &d->marked_paths, span_of(p->shape), kept);
	}
}

static struct served_paths paths_of(struct arena *a, const struct json *root)
{
	struct served_paths all = { 0 };
	struct reader r = { .a = a, .root = root, .has_query = true };

	json_foreach (item, json_get(root, "paths")) {
		struct served_path *p = path_read(&r, item), *twin;

		if (!p)
			continue;
		twin = map_get(&all.by_shape, span_of(p->shape));
		if (twin) {
			twin->methods |= p->methods;
			continue;
		}
		map_set(a, &all.by_shape, span_of(p->shape), p);
		vec_add(a, &all.list, p);
	}
	return all;
}

enum coverage {
	ALL_REQUESTS,
	SOME_REQUESTS,
};

/* Returns whether the shape `wide` matches all, or possibly some, of the requests that `shape`
 * matches. "/pets/{}" covers all requests for "/pets/admin", but "/pets/{}.json" covers only some
 * for "/pets/{}". */
static bool shape_covers(const char *wide, const char *shape, enum coverage coverage)
{
	while (*wide && *shape && !str_eq(wide, "/*")) {
		const size_t wide_length = 1 + strcspn(wide + 1, "/");
		const size_t shape_length = 1 + strcspn(shape + 1, "/");
		/* To match every value, a parameter must fill its whole segment. */
		const bool is_parameter =
			memchr(wide, '{', wide_length) &&
			(coverage == SOME_REQUESTS || wide_length == strlen("/{}"));

		if (str_eq(shape, "/*"))
			return false; /* only a wildcard covers a wildcard */
		if (!is_parameter &&
			(wide_length != shape_length || memcmp(wide, shape, wide_length) != 0))
			return false;
		wide += wide_length;
		shape += shape_length;
	}
	return str_eq(wide, "/*") || (!*wide && !*shape);
}

static uint32_t segments_count(const char *shape)
{
	return contract_template_segment(shape, strchr(shape, '\0'));
}

/* Returns whether a request that matches `shape` may be routed to p, a path of the original
 * document, instead of to the added path. */
static bool path_precedes(const struct served_path *p, const char *shape, const char *added)
{
	/* The more specific path wins, so p loses if it covers the whole added path. */
	if (shape_covers(p->shape, shape, SOME_REQUESTS) &&
		!shape_covers(p->shape, added, ALL_REQUESTS))
		return true;
	/* p may also match through its multi-segment parameter, if p lies within the added path and
	 * has fewer segments than `shape`. */
	return p->multi_segment && shape_covers(p->reach, shape, SOME_REQUESTS) &&
	       shape_covers(added, p->reach, ALL_REQUESTS) &&
	       segments_count(p->shape) < segments_count(shape);
}

/* Returns whether all requests for the removed path are now routed to a path that an overlay
 * added. */
static bool path_is_replaced(struct draft *d, const struct served_paths *before,
	const struct served_paths *after, const struct served_path *removed)
{
	const char *added = NULL;

	d->budget->steps -= (int64_t)after->list.n;
	if (d->budget->steps < 0)
		return false;
	/* Find the most specific added path that covers the removed one. */
	vec_foreach (const struct served_path *, p, &after->list)
		if (shape_covers(p->shape, removed->shape, ALL_REQUESTS) &&
			!map_get(&before->by_shape, span_of(p->shape)) &&
			(!added || shape_covers(added, p->shape, ALL_REQUESTS)))
			added = p->shape;
	/* A multi-segment parameter is replaced only by a wildcard in the same position. */
	if (!added || (removed->multi_segment && !str_eq(added, removed->reach)))
		return false;
	vec_foreach (const struct served_path *, p, &after->list)
		if (path_precedes(p, removed->shape, added) &&
			map_get(&before->by_shape, span_of(p->shape)))
			return false;
	return true;
}

/* Returns an entry's method and path. An entry is "GET /export", or {operation: "GET
 * /files/{name}", multiSegment: name}. */
static const char *entry_operation(const struct json *entry)
{
	return span_of(json_str(json_is_object(entry) ? json_get(entry, "operation") : entry)).at;
}

static struct json *entry_make(struct arena *a, enum method method, const struct served_path *p)
{
	const char *operation = arena_printf(a, "%s %s", method_name(method), p->key);

	if (!p->multi_segment)
		return json_string(a, operation);
	return json_format(a, "{'operation':%s,'multiSegment':%s}", operation, p->multi_segment);
}

static int entries_compare(const void *x, const void *y)
{
	return strcmp(entry_operation(*(const struct json *const *)x),
		entry_operation(*(const struct json *const *)y));
}

void removed_record(struct draft *d, const struct json *original)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct served_paths before = paths_of(a, original), after = paths_of(a, d->root);
	struct json *list = json_array(d->a);
	struct vec entries = { 0 };

	removed_note_marks(d, original);
	vec_foreach (const struct served_path *, p, &before.list) {
		const struct served_path *remaining = map_get(&after.by_shape, span_of(p->shape));
		const struct served_path *marked = map_get(&d->marked_paths, span_of(p->shape));
		const unsigned int lost_methods =
			p->methods & ~(remaining ? remaining->methods : 0);
		struct served_path removed = marked ? *marked : *p;

		if (!remaining && path_is_replaced(d, &before, &after, &removed))
			continue;
		/* Omit multiSegment, because the path's remaining operations still declare it.
		 * Stored images have the hash of a bundle without it. */
		if (remaining && remaining->multi_segment)
			removed.multi_segment = NULL;
		for (unsigned int m = METHOD_GET; m < METHOD_OTHER; m <<= 1)
			if (lost_methods & m)
				vec_add(a, &entries, entry_make(d->a, (enum method)m, &removed));
	}
	if (entries.n == 0)
		return;
	json_foreach (given, json_get(d->root, EXTENSION))
		vec_add(a, &entries, json_dup(d->a, given));
	/* Sort the list, so that reordering a document's paths causes no build. */
	qsort(entries.at, entries.n, sizeof(void *), entries_compare);
	vec_foreach (struct json *, entry, &entries)
		json_add(list, entry);
	json_set(d->a, d->root, EXTENSION, list);
}

/* ---- hiding ---- */

static void multi_segment_restore(
	struct reader *r, struct place entry, const char *template, struct model_path *p)
{
	const struct place name = place_get(r, entry, "multiSegment");
	const uint32_t segment = parameter_segment(r->a, template, json_str(name.at));

	if (segment == 0)
		reader_refuse(r, "InvalidSetting", name,
			"expected the name of a parameter of %.200s", template);
	else if (!p->spanning)
		p->spanning = segment;
}

/* Reads one entry of x-apim-removed and marks its method as hidden, adding the path if necessary.
 * An operation that the document still has is not hidden. */
static void route_hide(struct model *m, struct place entry, struct map *by_shape)
{
	struct arena *a = m->reader.a;
	const char *text = entry_operation(entry.at);
	const size_t method_length = strcspn(text, " ");
	const enum method method = method_parse(text, method_length);
	const char *template =
		text[method_length] ? template_of(a, text + method_length + 1) : NULL;
	struct model_path *p;

	if (method == METHOD_OTHER || !template) {
		reader_refuse(&m->reader, "InvalidSetting", entry,
			"is %.100s, expected a method and a path, such as \"GET /export\"",
			json_text(a, entry.at));
		return;
	}
	p = map_get(by_shape, span_of(contract_template_shape(a, template)));
	if (!p) {
		p = arena_alloc(a, sizeof(*p));
		*p = (struct model_path){ entry, template,
			.ending = PATH_ENDS_BARE | PATH_ENDS_IN_SLASH };
		map_set(a, by_shape, span_of(contract_template_shape(a, template)), p);
		vec_add(a, &m->paths, p);
	}
	vec_foreach (const struct model_operation *, op, &p->operations)
		if (op->method == method)
			return;
	p->hidden |= method;
	p->removed |= method;
	if (json_is_object(entry.at))
		multi_segment_restore(&m->reader, entry, template, p);
}

static int paths_compare(const void *x, const void *y)
{
	return strcmp((*(const struct model_path *const *)x)->template,
		(*(const struct model_path *const *)y)->template);
}

void removed_hide(struct model *m)
{
	struct reader *r = &m->reader;
	const struct place list =
		place_get(r, (struct place){ .path = "", .at = r->root }, EXTENSION);
	struct map by_shape;
	size_t i = 0;

	if (!list.at || m->paths.n == 0)
		return;
	if (!json_is_array(list.at))
		reader_refuse(r, "InvalidSetting", list, "expected a list such as [GET /export]");
	by_shape = model_paths_by_shape(r->a, m);
	json_foreach (v, list.at)
		route_hide(m, place_element(r, list, i++, v), &by_shape);
	if (m->paths.n > CONTRACT_MAX_OPERATIONS)
		reader_refuse(r, "LimitExceeded", list,
			"makes more than %d paths; split the document", CONTRACT_MAX_OPERATIONS);
	qsort(m->paths.at, m->paths.n, sizeof(void *), paths_compare);
}
