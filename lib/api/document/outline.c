#include "lib/api/document/outline.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_REFERENCES = 8, /* length of a chain of $ref */
	MAX_DEPTH = 3,	    /* levels of nested objects */
	MAX_SCHEMAS = 100,  /* schemas visited per body */
};

/* Unescapes a segment of a JSON pointer in place (RFC 6901): "~1" is a slash, and "~0" a tilde. */
static char *segment_unescape(char *segment)
{
	char *to = segment;

	for (const char *from = segment; *from; from++) {
		if (*from == '~' && from[1]) {
			from++;
			*to++ = *from == '1' ? '/' : '~';
		} else {
			*to++ = *from;
		}
	}
	*to = '\0';
	return segment;
}

/* Follows a chain of $refs within the document. Returns v itself if it is not such a reference, and
 * NULL if the target is missing. */
static const struct json *ref_resolve(
	struct arena *a, const struct json *root, const struct json *v)
{
	for (int i = 0; i < MAX_REFERENCES; i++) {
		const char *pointer = json_get_str(v, "$ref");

		if (!pointer || !str_starts(pointer, "#/"))
			break;
		v = root;
		/* Skip the "#", and descend by one "/segment" at a time. */
		pointer++;
		while (*pointer && v) {
			const char *segment = pointer + 1;
			const size_t n = strcspn(segment, "/");

			v = json_get(v, segment_unescape(arena_dupn(a, segment, n)));
			pointer = segment + n;
		}
	}
	return v;
}

const struct json *outline_path_item(struct arena *a, const struct json *root, const char *path)
{
	return ref_resolve(a, root, json_path(root, "paths", path, NULL));
}

const struct json *outline_operation(
	struct arena *a, const struct json *root, const char *method, const char *path)
{
	return method && path ? json_get(outline_path_item(a, root, path), str_lower(a, method))
			      : NULL;
}

struct walk {
	struct arena *arena;
	const struct json *root;
	struct vec fields;
	struct vec queue; /* struct visit *, of the current body */
};

struct visit {
	const struct json *schema; /* with its $ref resolved */
	const char *prefix;	   /* begins the paths of its fields, such as "source." */
	int depth;
	const char *variant; /* see struct outline_field */
};

static struct outline_field *field_add(
	struct walk *w, enum outline_part part, const char *name, const struct json *schema)
{
	struct outline_field *f = arena_alloc(w->arena, sizeof(*f));
	const struct json *type = json_get(schema, "type");

	*f = (struct outline_field){ .part = part,
		.name = name,
		.path = name,
		.schema = schema,
		.type = json_str(json_is_array(type) ? json_first(type) : type),
		.description = json_get_str(schema, "description") };
	vec_add(w->arena, &w->fields, f);
	return f;
}

/* Queues a schema if it can contain further fields, and the limits allow it. */
static void visit_queue(struct walk *w, const struct json *schema, struct visit next)
{
	static const char *const nested[] = { "$ref", "properties", "items", "allOf", "oneOf",
		"anyOf" };

	if (next.depth >= MAX_DEPTH || w->queue.n >= MAX_SCHEMAS)
		return;
	for (size_t i = 0; i < ARRAY_LEN(nested); i++) {
		struct visit *v;

		if (!json_get(schema, nested[i]))
			continue;
		v = arena_alloc(w->arena, sizeof(*v));
		*v = next;
		v->schema = ref_resolve(w->arena, w->root, schema);
		vec_add(w->arena, &w->queue, v);
		return;
	}
}

static bool is_required(const struct json *schema, const char *name)
{
	return json_has_str(json_get(schema, "required"), name);
}

static void properties_add(struct walk *w, enum outline_part part, const struct visit *v)
{
	const char *hidden = part == OUTLINE_REQUEST ? "readOnly" : "writeOnly";

	json_foreach (property, json_get(v->schema, "properties")) {
		const struct json *schema = ref_resolve(w->arena, w->root, property);
		struct outline_field *f;

		if (!json_key(property) || json_get_bool(schema, hidden, false))
			continue;
		f = field_add(w, part, json_key(property), schema);
		f->path = arena_printf(w->arena, "%s%s", v->prefix, f->name);
		f->variant = v->variant;
		f->required = is_required(v->schema, f->name);
		if (json_get_str(property, "description"))
			f->description = json_get_str(property, "description");
		visit_queue(w, schema,
			(struct visit){ .prefix = arena_printf(w->arena, "%s.", f->path),
				.depth = v->depth + 1,
				.variant = v->variant });
	}
}

/* Queues the alternatives of a oneOf or anyOf, each labelled with its title, the name in its $ref,
 * or its number. If only one alternative is not null, no label is added. */
static void variants_queue(struct walk *w, const struct visit *v, const char *keyword)
{
	const struct json *list = json_get(v->schema, keyword);
	struct visit next = *v;
	size_t n_non_null = 0;
	size_t i = 0;

	json_foreach (schema, list)
		n_non_null += !str_eq(json_get_str(schema, "type"), "null");
	json_foreach (schema, list) {
		const char *name = json_get_str(ref_resolve(w->arena, w->root, schema), "title");
		const char *pointer = json_get_str(schema, "$ref");

		i++;
		if (!name && pointer && strrchr(pointer, '/'))
			name = strrchr(pointer, '/') + 1;
		if (!name)
			name = arena_printf(w->arena, "%zu", i);
		if (n_non_null > 1)
			next.variant = v->variant
					       ? arena_printf(w->arena, "%s, %s", v->variant, name)
					       : name;
		visit_queue(w, schema, next);
	}
}

/* Adds the fields of a body. The walk is breadth-first, so that the limits cut off the deepest
 * fields. */
static void body_add(struct walk *w, enum outline_part part, const struct json *body)
{
	const struct json *media =
		ref_resolve(w->arena, w->root, json_first(json_get(body, "content")));

	w->queue = (struct vec){ .n = 0 };
	/* OpenAPI 3 has the schema under a media type, and Swagger 2 directly in the body. */
	visit_queue(w, json_get(media ? media : body, "schema"), (struct visit){ .prefix = "" });
	for (size_t i = 0; i < w->queue.n; i++) {
		const struct visit *v = w->queue.at[i];

		properties_add(w, part, v);
		visit_queue(w, json_get(v->schema, "items"), *v);
		json_foreach (schema, json_get(v->schema, "allOf"))
			visit_queue(w, schema, *v);
		variants_queue(w, v, "oneOf");
		variants_queue(w, v, "anyOf");
	}
}

/* Adds the parameters of a path item or an operation. A Swagger 2 body parameter is returned
 * instead of being added; without one, the result is NULL. */
static const struct json *parameters_add(struct walk *w, const struct json *owner)
{
	const struct json *body = NULL;

	json_foreach (item, json_get(owner, "parameters")) {
		const struct json *p = ref_resolve(w->arena, w->root, item);
		const struct json *schema = ref_resolve(w->arena, w->root, json_get(p, "schema"));
		struct outline_field *f;

		if (str_eq(json_get_str(p, "in"), "body")) {
			body = p;
		} else if (json_get_str(p, "name")) {
			f = field_add(
				w, OUTLINE_PARAMETER, json_get_str(p, "name"), schema ? schema : p);
			f->in = json_get_str(p, "in");
			f->description = json_get_str(p, "description");
			f->required = json_get_bool(p, "required", false);
		}
	}
	return body;
}

struct vec outline_fields(
	struct arena *a, const struct json *root, const char *method, const char *path)
{
	const struct json *operation = outline_operation(a, root, method, path);
	struct walk w = { .arena = a, .root = root };
	const struct json *body;

	if (!operation)
		return w.fields;
	(void)parameters_add(&w, outline_path_item(a, root, path));
	body = parameters_add(&w, operation);
	body_add(&w, OUTLINE_REQUEST,
		body ? body : ref_resolve(a, root, json_get(operation, "requestBody")));
	/* Only the first 2xx response is described. */
	json_foreach (response, json_get(operation, "responses"))
		if (json_key(response) && *json_key(response) == '2') {
			body_add(&w, OUTLINE_RESPONSE, ref_resolve(a, root, response));
			break;
		}
	return w.fields;
}
