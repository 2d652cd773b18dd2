#include "compiler/openapi/resource.h"

#include <ctype.h>

#include "compiler/openapi/reference.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define DOCUMENT_URI "openapi:/document"

/* ---- URIs: RFC 3986, section 5.2 ---- */

/* Returns the length of the scheme with its colon, or 0 if there is none. */
static size_t scheme_length(const char *uri)
{
	const size_t n = strcspn(uri, ":/?#");

	return isalpha((unsigned char)*uri) && uri[n] == ':' ? n + 1 : 0;
}

/* Returns the length of the scheme and the authority. */
static size_t origin_length(const char *uri)
{
	const size_t n = scheme_length(uri);

	return str_starts(uri + n, "//") ? n + 2 + strcspn(uri + n + 2, "/?") : n;
}

static const char *dot_segments_remove(struct arena *a, const char *uri)
{
	const size_t origin = origin_length(uri);
	struct str s;

	str_init(&s, a, strlen(uri) + 1);
	str_addn(&s, uri, origin);
	for (const char *at = uri + origin; *at;) {
		const struct span segment = { at, 1 + strcspn(at + 1, "/") };
		const char *slash = strrchr(s.ptr + origin, '/');

		if (span_is(segment, "/.."))
			str_cut(&s, slash ? (size_t)(slash - s.ptr) : s.len);
		else if (!span_is(segment, "/."))
			str_addn(&s, at, segment.n);
		at += segment.n;
	}
	return s.ptr;
}

/* Resolves a reference against a base URI, and drops its fragment. */
static const char *uri_resolve(struct arena *a, const char *base, const char *ref)
{
	const int ref_length = (int)strcspn(ref, "#");
	const size_t origin = origin_length(base);
	const char *slash = memrchr(base + origin, '/', strcspn(base + origin, "?"));
	/* `kept` is the length of the base's prefix that the result keeps. For a relative path,
	 * that is everything up to the last slash. */
	size_t kept = slash ? (size_t)(slash - base) + 1 : origin;

	if (ref_length == 0)
		return base;
	if (scheme_length(ref) > 0)
		kept = 0;
	else if (str_starts(ref, "//"))
		kept = scheme_length(base);
	else if (*ref == '/')
		kept = origin;
	/* A base without a path, such as "https://host", needs a slash before a relative path. */
	const bool needs_slash = kept > 0 && !slash && *ref != '/';

	return dot_segments_remove(a, arena_printf(a, "%.*s%s%.*s", (int)kept, base,
					      needs_slash ? "/" : "", ref_length, ref));
}

/* ---- the index ---- */

/* Builds a map key from a value's address and a name. */
static struct span key_within(struct arena *a, const struct json *owner, const char *name)
{
	const uintptr_t address = (uintptr_t)owner;
	const size_t n = sizeof(address) + strlen(name);
	char *key = arena_alloc(a, n + 1);

	memcpy(key, &address, sizeof(address));
	memcpy(key + sizeof(address), name, strlen(name) + 1);
	return (struct span){ key, n };
}

static void map_set_if_absent(struct arena *a, struct map *m, struct span key, void *value)
{
	if (!map_get(m, key))
		map_set(a, m, key, value);
}

/* Registers v as a schema resource, which is a scope for anchors and relative references. `around`
 * is the enclosing resource, or NULL. */
static struct resource *resource_add(
	struct resources *all, const struct json *v, const struct resource *around)
{
	struct arena *a = all->r->a;
	const char *id = json_get_str(v, "$id");
	const uintptr_t address = (uintptr_t)v;
	struct resource *resource = arena_alloc(a, sizeof(*resource));

	resource->uri = uri_resolve(a, around ? around->uri : DOCUMENT_URI, id ? id : "");
	resource->root = id ? v : all->r->root;
	resource->top = around ? around->top : v;
	map_set(a, &all->by_schema, MAP_KEY(address), resource);
	/* Index the URI twice: within its outermost schema, which lookups try first, and for the
	 * whole document. */
	if (id) {
		map_set_if_absent(
			a, &all->by_uri, key_within(a, resource->top, resource->uri), resource);
		map_set_if_absent(a, &all->by_uri, key_within(a, NULL, resource->uri), resource);
	}
	return resource;
}

static void anchor_add(
	struct resources *all, struct resource *resource, const struct json *v, const char *keyword)
{
	struct arena *a = all->r->a;
	const char *name = json_get_str(v, keyword);
	struct located *anchor;

	if (!name || map_get(&resource->anchors, span_of(name)))
		return;
	anchor = arena_alloc(a, sizeof(*anchor));
	*anchor = (struct located){ { .path = arena_printf(a, "#%s", name), .at = v }, resource };
	map_set(a, &resource->anchors, span_of(name), anchor);
	/* The anchors of a schema without an $id are visible in the whole document. */
	if (resource->root == all->r->root)
		map_set_if_absent(a, &all->document.anchors, span_of(name), anchor);
	if (str_eq(keyword, "$dynamicAnchor"))
		vec_add(a, &resource->dynamic_anchors, anchor);
}

static bool key_is_among(const char *key, const char *const *keys)
{
	while (*keys && !str_eq(key, *keys))
		keys++;
	return *keys != NULL;
}

bool keyword_has_schema(const char *keyword)
{
	static const char *const all[] = { "additionalItems", "additionalProperties", "contains",
		"contentSchema", "else", "if", "items", "not", "propertyNames", "then",
		"unevaluatedItems", "unevaluatedProperties", NULL };

	return key_is_among(keyword, all);
}

bool keyword_has_schemas(const char *keyword)
{
	static const char *const all[] = { "$defs", "allOf", "anyOf", "definitions",
		"dependentSchemas", "oneOf", "patternProperties", "prefixItems", "properties",
		NULL };

	return key_is_among(keyword, all);
}

static void schema_index(struct resources *all, const struct json *v, struct resource *resource)
{
	if (!json_is_object(v))
		return;
	if (!resource || json_get_str(v, "$id"))
		resource = resource_add(all, v, resource);
	anchor_add(all, resource, v, "$dynamicAnchor");
	anchor_add(all, resource, v, "$anchor");
	json_foreach (m, v) {
		if (keyword_has_schema(json_key(m)))
			schema_index(all, m, resource);
		else if (keyword_has_schemas(json_key(m)))
			json_foreach (part, m)
				schema_index(all, part, resource);
	}
}

/* Searches the document for outermost schemas, and indexes their resources and anchors. */
static void document_index(struct resources *all, const struct json *v)
{
	static const char *const lists[] = { "schemas", "$defs", "definitions", NULL };
	static const char *const data[] = { "example", "examples", NULL };

	json_foreach (m, v) {
		if (str_eq(json_key(m), "schema"))
			schema_index(all, m, NULL);
		else if (key_is_among(json_key(m), lists))
			json_foreach (schema, m)
				schema_index(all, schema, NULL);
		else if (!key_is_among(json_key(m), data))
			document_index(all, m);
	}
}

struct resources *resources_index(struct reader *r)
{
	struct resources *all = arena_alloc(r->a, sizeof(*all));
	const char *version = reader_text(r, json_get(r->root, "openapi"));

	all->r = r;
	all->is_2020 = version && !str_starts(version, "3.0");
	all->document = (struct resource){ .uri = DOCUMENT_URI, .root = r->root };
	if (all->is_2020)
		document_index(all, r->root);
	return all;
}

struct located resources_locate(
	const struct resources *all, const struct resource *around, struct place p)
{
	const uintptr_t address = (uintptr_t)p.at;
	const struct resource *own = map_get(&all->by_schema, MAP_KEY(address));

	if (own)
		return (struct located){ p, own };
	return (struct located){ p, around ? around : &all->document };
}

/* ---- references ---- */

/* Follows a JSON pointer. Fails if it leads nowhere, or to the document's root, which is not a
 * schema. */
static bool pointer_follow(
	struct resources *all, struct located start, const char *pointer, struct located *ret)
{
	const struct vec tokens = reference_tokens(all->r->a, pointer);

	*ret = start;
	vec_foreach (const char *, token, &tokens) {
		const struct json *v = ret->place.at;
		struct place p = { .path = place_settle(all->r, ret->place).path, .key = token };

		p.at = reference_member(all->r->a, &all->members, v, token);
		*ret = resources_locate(all, ret->resource, p);
	}
	return ret->place.at != NULL && ret->place.at != all->r->root;
}

/* Resolves a URI's fragment, which is a JSON pointer or an anchor's name, within a resource. */
static bool fragment_follow(
	struct resources *all, const struct resource *in, const char *fragment, struct located *ret)
{
	const bool is_document = in->root == all->r->root;
	const struct located root = { { .path = is_document ? "" : in->uri, .at = in->root },
		is_document ? &all->document : in };
	const struct located *anchor;

	if (*fragment == '/' || *fragment == '\0')
		return pointer_follow(all, root, fragment, ret);
	anchor = map_get(&in->anchors, span_of(fragment));
	if (anchor)
		*ret = *anchor;
	return anchor != NULL;
}

/* Follows a pointer from the outermost schema, because a generated schema that was pasted into the
 * document refers to its own $defs. */
static bool definition_follow(struct resources *all, const struct resource *from,
	const char *pointer, struct located *ret)
{
	const struct located top =
		resources_locate(all, NULL, (struct place){ .path = "", .at = from->top });

	return pointer_follow(all, top, pointer, ret);
}

bool resources_resolve(
	struct resources *all, const struct resource *from, const char *ref, struct located *ret)
{
	struct arena *a = all->r->a;
	const char *fragment = strchr(ref, '#') ? strchr(ref, '#') + 1 : "";
	const struct resource *in;
	const char *uri;

	/* Authors also write "#/components/…" below an $id, and "#/$defs/…" without one. */
	if (*ref == '#' || *ref == '\0')
		return fragment_follow(all, from, fragment, ret) ||
		       fragment_follow(all, &all->document, fragment, ret) ||
		       (from->top && str_starts(fragment, "/$defs/") &&
			       definition_follow(all, from, fragment, ret));
	uri = uri_resolve(a, from->uri, ref);
	in = map_get(&all->by_uri, key_within(a, from->top, uri));
	if (!in)
		in = map_get(&all->by_uri, key_within(a, NULL, uri));
	return in && fragment_follow(all, in, fragment, ret);
}
