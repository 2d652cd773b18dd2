/* Builds the merged document by copying the root file value by value, starting at tree_copy. Other
 * files are parsed when a $ref first names them. The copy tracks the role of each value (enum
 * kind), because a $ref means something different in a schema, in another object and in example
 * data. A "component" is a named schema in components/schemas, or in Swagger 2's definitions. */
#include "compiler/merge/merge.h"

#include <ctype.h>

#include "compiler/document/openapi.h"
#include "compiler/openapi/reference.h"
#include "compiler/openapi/resource.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

enum {
	MAX_PATH = 1024,
	MAX_GENERATIONS = 8,		/* the depth of inheritance that is searched */
	MAX_SEARCHED = 5 * 1000 * 1000, /* values that all searches for subtypes may visit */
	SEARCHED_PER_REFERENCE = 50,	/* resolving a $ref counts as this many values */
	COMPONENT_DEPTH = 3,		/* the nesting level of components/schemas/NAME */
};

struct file {
	const char *path; /* relative to the root's folder */
	struct toolkit_document *document;
};

/* A value in its file. */
struct node {
	const struct file *file;
	const struct json *v;
};

struct component {
	const char *name;
	struct node schema;
};

struct merge {
	struct arena *a;
	const struct file_finder *finder;
	const struct file *root;
	struct map files;	  /* struct file *, by path */
	struct map members;	  /* for reference_member */
	struct map components;	  /* struct component *, by the address of a schema */
	struct map names;	  /* struct component *, by name */
	struct vec added;	  /* struct component *, those that the root does not declare */
	struct yaml_lines *lines; /* the file and line of each copied value */
	struct vec parts;	  /* struct toolkit_document *, the imported files */
	struct toolkit_diagnostics errors;
	size_t n_values;   /* copied so far */
	size_t n_bytes;	   /* copied so far */
	size_t n_searched; /* see MAX_SEARCHED */
	bool is_too_large;
};

/* ---- paths ---- */

char *path_resolve(struct arena *a, const char *base, const char *relative)
{
	const char *slash = strrchr(base, '/');
	const int folder_length = slash ? (int)(slash - base) + 1 : 0;
	struct span rest = span_of(arena_printf(a, "%.*s%s", folder_length, base, relative));
	/* The length of the result's leading "/" and ".." segments, which no ".." can remove. */
	size_t fixed = rest.at[0] == '/' ? 1 : 0;
	struct str s;

	str_init(&s, a, rest.n + 2);
	str_addn(&s, "/", fixed);
	while (rest.n > 0) {
		const struct span segment = span_before(rest, '/');

		rest = span_from(rest, segment.n + 1);
		if (span_is(segment, "..") && s.len > fixed) {
			/* Remove the last segment, so "a/b/" becomes "a/". */
			slash = memrchr(s.ptr, '/', s.len - 1);
			str_cut(&s, slash ? (size_t)(slash - s.ptr) + 1 : 0);
		} else if (segment.n > 0 && !span_is(segment, ".")) {
			str_addf(&s, "%.*s%s", (int)segment.n, segment.at, rest.n > 0 ? "/" : "");
			fixed = span_is(segment, "..") ? s.len : fixed;
		}
	}
	return s.ptr;
}

char *path_as_key(struct arena *a, const char *path)
{
	char *key = arena_dup(a, path);

	/* Replace each leading "../" by "up/", because a key must not begin with two dots. */
	for (char *up = key; str_starts(up, "../"); up += 3) {
		up[0] = 'u';
		up[1] = 'p';
	}
	for (char *c = key; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("-_.", *c))
			*c = *c == '/' ? '_' : '-';
	return key;
}

bool file_has_version(const struct toolkit_document *file)
{
	return json_get(file->root, "openapi") || json_get(file->root, "swagger");
}

/* ---- references ---- */

static struct reader reader_of(struct merge *m, const struct toolkit_document *file)
{
	return (struct reader){
		.a = m->a, .diagnostics = &m->errors, .document = file->name, .lines = file->lines
	};
}

static void reference_refuse(struct merge *m, struct node ref, const char *problem)
{
	struct reader r = reader_of(m, ref.file->document);

	reader_refuse(&r, "UnresolvedReference",
		(struct place){ .path = json_str(ref.v), .at = ref.v }, "%s", problem);
}

/* Finds and parses the file f, and records it as a part of the document. A problem in finding it is
 * reported at `ref`. */
static void file_import(struct merge *m, struct file *f, struct node ref)
{
	const char *problem = NULL;
	struct toolkit_document *part;
	struct reader r;

	f->document = m->finder->find(m->finder->arg, f->path, &problem);
	if (problem)
		reference_refuse(m, ref, problem);
	if (!f->document || f->document == m->root->document)
		return;
	r = reader_of(m, f->document);
	(void)openapi_parse(&r, f->document);
	part = arena_alloc(m->a, sizeof(*part));
	*part = *f->document;
	part->name = path_as_key(m->a, f->path);
	vec_add(m->a, &m->parts, part);
}

/* Returns the file that the string `ref` names, or NULL for a URL or a missing file. */
static const struct file *file_find(struct merge *m, struct node ref)
{
	const char *name = reference_file(m->a, json_str(ref.v));
	struct file *f;
	char *path;

	if (!name || strlen(name) > MAX_PATH || *name == '/')
		return NULL;
	if (*name == '\0')
		return ref.file;
	path = path_resolve(m->a, ref.file->path, name);
	f = map_get(&m->files, span_of(path));
	if (!f) {
		f = arena_alloc(m->a, sizeof(*f));
		f->path = path;
		map_set(m->a, &m->files, span_of(path), f);
		file_import(m, f, ref);
	}
	if (f->document == m->root->document)
		return m->root;
	return f->document && f->document->root ? f : NULL;
}

static const char *fragment_of(struct node ref)
{
	const char *mark = strchr(json_str(ref.v), '#');

	return mark ? mark + 1 : "";
}

static bool fragment_is_anchor(const char *fragment)
{
	return *fragment != '\0' && *fragment != '/';
}

/* Resolves a reference into a file other than the root. The result has no file for a URL or a
 * missing file. It has no value if there is nothing to import: the target is in the root, is an
 * anchor of the same file, or does not exist. An anchor of another file yields that whole file. */
static struct node target_find(struct merge *m, struct node ref)
{
	struct node target = { json_is_str(ref.v) ? file_find(m, ref) : NULL, NULL };
	struct vec tokens = { 0 };
	bool is_local;

	if (!target.file || target.file == m->root)
		return target;
	is_local = *json_str(ref.v) == '#';
	if (!fragment_is_anchor(fragment_of(ref)))
		tokens = reference_tokens(m->a, fragment_of(ref));
	else if (is_local)
		return target;
	target.v = target.file->document->root;
	vec_foreach (const char *, token, &tokens)
		target.v = reference_member(m->a, &m->members, target.v, token);
	/* A missing "#/components/…" is no error, because it may mean a component of the root. */
	if (!target.v && !is_local)
		reference_refuse(m, ref, "the file has no such value; add it or correct the $ref");
	return target;
}

static struct node node_get(struct node object, const char *key)
{
	return (struct node){ object.file, json_get(object.v, key) };
}

/* Follows a chain of $refs through other files, and returns the value at its end. */
static struct node node_follow(struct merge *m, struct node n)
{
	for (int i = 0; i < JSON_MAX_DEPTH; i++) {
		const struct node target = target_find(m, node_get(n, "$ref"));

		if (!target.v)
			break;
		n = target;
	}
	return n;
}

/* ---- components ---- */

static bool merge_is_swagger2(const struct merge *m)
{
	return json_get(m->root->document->root, "swagger") != NULL;
}

static struct component *component_find(const struct merge *m, const struct json *schema)
{
	const uintptr_t address = (uintptr_t)schema;

	return map_get(&m->components, MAP_KEY(address));
}

static void component_remember(struct merge *m, const struct json *schema, struct component *c)
{
	const uintptr_t address = (uintptr_t)schema;

	map_set(m->a, &m->components, MAP_KEY(address), c);
}

static struct component *component_new(struct merge *m, const char *name, struct node schema)
{
	struct component *c = arena_alloc(m->a, sizeof(*c));

	*c = (struct component){ name, schema };
	map_set(m->a, &m->names, span_of(name), c);
	component_remember(m, schema.v, c);
	return c;
}

/* Registers the root's own components. With "Pet: {$ref: pet.yaml}", that file is the component
 * Pet. */
static void components_declare(struct merge *m)
{
	const struct node root = { m->root, m->root->document->root };
	const struct node schemas = node_follow(
		m, merge_is_swagger2(m)
			   ? node_get(root, "definitions")
			   : node_get(node_follow(m, node_get(root, "components")), "schemas"));

	if (!json_is_object(schemas.v))
		return;
	json_foreach (v, schemas.v)
		(void)component_new(m, json_key(v), (struct node){ schemas.file, v });
	/* Follow each chain of bare $refs, and register its targets as the same component. */
	json_foreach (v, schemas.v)
		for (struct node n = { schemas.file, v }; json_len(n.v) == 1;) {
			const struct node ref = node_get(n, "$ref");

			n = target_find(m, ref);
			if (!n.v || component_find(m, n.v) || fragment_is_anchor(fragment_of(ref)))
				break;
			component_remember(m, n.v, component_find(m, v));
		}
}

/* Chooses a unique name from the schema's key, or else from its file's name. The name matters
 * because discriminators select by it. */
static const char *component_name(struct merge *m, struct node schema)
{
	const char *file = basename(schema.file->path);
	const char *own = json_key(schema.v);
	char *name = own ? arena_printf(m->a, "%.200s", own)
			 : arena_dupn(m->a, file, strcspn(file, "."));

	for (char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("-_.", *c))
			*c = '_';
	if (*name && !map_get(&m->names, span_of(name)))
		return name;
	for (size_t i = m->names.n;; i++)
		if (!map_get(&m->names, span_of(arena_printf(m->a, "%s_%zu", name, i))))
			return arena_printf(m->a, "%s_%zu", name, i);
}

/* Returns the reference for the merged document, and makes its target a component if necessary. */
static const char *reference_rewrite(struct merge *m, struct node ref, struct node target)
{
	struct component *c;

	/* With nothing to import, a reference to a known file becomes local. A reference to a URL
	 * or a missing file is unchanged. */
	if (!target.v)
		return target.file ? arena_printf(m->a, "#%s", fragment_of(ref)) : json_str(ref.v);
	c = component_find(m, target.v);
	if (!c) {
		c = component_new(m, component_name(m, target), target);
		vec_add(m->a, &m->added, c);
	}
	if (fragment_is_anchor(fragment_of(ref)))
		return arena_printf(m->a, "#%s", fragment_of(ref));
	return reference_to_member(
		m->a, merge_is_swagger2(m) ? "#/definitions" : "#/components/schemas", c->name);
}

/* Returns whether an element of an allOf in the parent's file has a local $ref to the parent. */
static bool element_refers_to(struct merge *m, const struct json *element, struct node parent)
{
	const struct node ref = { parent.file, json_get(element, "$ref") };
	const char *text = json_str(ref.v);

	return text && *text == '#' && target_find(m, ref).v == parent.v;
}

/* Imports the schemas that extend the parent, searching its file from v downwards. A discriminator
 * selects them although nothing refers to them. */
static void subtypes_import(
	struct merge *m, struct node parent, const struct json *v, int generation)
{
	const struct node child = { parent.file, v };

	if (++m->n_searched > MAX_SEARCHED || generation > MAX_GENERATIONS)
		return;
	/* A discriminator selects by name, so only a schema with a key can be a subtype. */
	const struct json *all_of = json_key(v) ? json_get(v, "allOf") : NULL;

	json_foreach (element, all_of) {
		m->n_searched += SEARCHED_PER_REFERENCE;
		if (!element_refers_to(m, element, parent))
			continue;
		if (!component_find(m, v))
			vec_add(m->a, &m->added, component_new(m, component_name(m, child), child));
		subtypes_import(m, child, parent.file->document->root, generation + 1);
	}
	/* Search deeper, except in inline schemas, whose keys are not names of types. */
	json_foreach (member, v)
		if (!str_eq(json_key(member), "properties") && !str_eq(json_key(member), "items") &&
			!str_eq(json_key(member), "schema"))
			subtypes_import(m, parent, member, generation);
}

/* ---- copying ---- */

/* The role of a value in the document, which decides how its references are treated. */
enum kind {
	KIND_FIELDS, /* an object of the specification, or a list of them */
	KIND_NAMES,  /* a map of such objects, with keys that the author chose */
	KIND_SCHEMA,
	KIND_SCHEMAS, /* a map or list of schemas */
	KIND_DISCRIMINATOR,
	KIND_REFERENCES, /* a map of references */
	KIND_REFERENCE,
	KIND_DATA,
};

static enum kind field_kind(const char *key)
{
	static const char *const names[] = { "callbacks", "content", "encoding", "examples",
		"headers", "links", "mediaTypes", "parameters", "pathItems", "paths",
		"requestBodies", "responses", "securityDefinitions", "securitySchemes",
		"webhooks" };
	static const char *const schemas[] = { "$defs", "definitions", "schemas" };
	static const char *const data[] = { "dataValue", "default", "enum", "example", "value" };

	if (str_eq(key, "schema") || str_eq(key, "itemSchema"))
		return KIND_SCHEMA;
	if (str_is_among(key, schemas, ARRAY_LEN(schemas)))
		return KIND_SCHEMAS;
	if (str_is_among(key, names, ARRAY_LEN(names)))
		return KIND_NAMES;
	return str_is_among(key, data, ARRAY_LEN(data)) ? KIND_DATA : KIND_FIELDS;
}

static enum kind keyword_kind(const char *key)
{
	if (keyword_has_schema(key))
		return KIND_SCHEMA;
	if (keyword_has_schemas(key))
		return KIND_SCHEMAS;
	if (str_eq(key, "$ref"))
		return KIND_REFERENCE;
	return str_eq(key, "discriminator") ? KIND_DISCRIMINATOR : KIND_DATA;
}

/* Returns the kind of a child value. `key` is NULL for an element of a list. */
static enum kind kind_below(enum kind kind, const char *key)
{
	switch (kind) {
	case KIND_FIELDS:
		if (!key)
			return kind;
		return str_eq(key, "$ref") ? KIND_REFERENCE : field_kind(key);
	case KIND_NAMES:
		return KIND_FIELDS;
	case KIND_SCHEMA:
		return key ? keyword_kind(key) : kind;
	case KIND_SCHEMAS:
		return KIND_SCHEMA;
	case KIND_DISCRIMINATOR:
		if (str_eq(key, "defaultMapping"))
			return KIND_REFERENCE;
		return str_eq(key, "mapping") ? KIND_REFERENCES : KIND_DATA;
	case KIND_REFERENCES:
		return KIND_REFERENCE;
	case KIND_REFERENCE:
	case KIND_DATA:
		break;
	}
	return KIND_DATA;
}

/* Enforces the limits on size and depth. Without them, a few files that refer to each other could
 * exhaust the memory. */
static bool copy_fits(struct merge *m, struct node n, int depth)
{
	const bool is_deep = depth >= JSON_MAX_DEPTH;
	struct reader r = reader_of(m, n.file->document);

	m->n_bytes += span_of(json_str(n.v)).n + span_of(json_key(n.v)).n;
	if (!m->is_too_large && (is_deep || ++m->n_values > YAML_MAX_VALUES ||
					m->n_bytes > TOOLKIT_MAX_DOCUMENT_BYTES)) {
		m->is_too_large = true;
		reader_refuse(&r, "LimitExceeded", (struct place){ .path = "", .at = n.v }, "%s",
			is_deep ? "references lead in a circle, or more than 100 levels deep; only schemas may be recursive"
				: "with its other files, the document has more than 10 MB or 750,000 values; split the API");
	}
	return !m->is_too_large;
}

static struct json *value_copy(struct merge *m, struct node n, enum kind kind, int depth);

/* Copies the target of a reference. Fields beside the `$ref` replace those of its target. */
static struct json *target_copy(
	struct merge *m, struct node n, struct node target, enum kind kind, int depth)
{
	struct json *copy = value_copy(m, target, kind, depth + 1);

	if (!json_is_object(copy))
		return copy;
	json_foreach (v, n.v) {
		if (str_eq(json_key(v), "$ref"))
			continue;
		m->n_bytes += json_len(copy) / 8; /* charges for the linear search in json_set */
		json_set(m->a, copy, json_key(v),
			value_copy(m, (struct node){ n.file, v }, kind_below(kind, json_key(v)),
				depth + 1));
		if (m->is_too_large)
			break;
	}
	return copy;
}

static struct json *children_copy(struct merge *m, struct node n, enum kind kind, int depth)
{
	struct json *copy = json_is_array(n.v) ? json_array(m->a) : json_object(m->a);

	json_foreach (v, n.v) {
		const char *key = json_is_array(n.v) ? NULL : json_key(v);
		struct json *child =
			value_copy(m, (struct node){ n.file, v }, kind_below(kind, key), depth + 1);

		if (m->is_too_large)
			break;
		if (key)
			json_append(m->a, copy, key, child);
		else
			json_add(copy, child);
	}
	return copy;
}

/* Returns whether a reference is replaced by its target. For schemas that happens only where a
 * component is declared by nothing but a $ref. */
static bool target_is_copied(
	const struct merge *m, struct node n, struct node target, enum kind kind)
{
	const struct component *own = component_find(m, n.v);

	if (kind != KIND_SCHEMA)
		return true;
	return own && own == component_find(m, target.v) && json_len(n.v) == 1;
}

/* Copies a value into the merged document. A reference to another file is either replaced by its
 * target or rewritten to point to a component. */
static struct json *value_copy(struct merge *m, struct node n, enum kind kind, int depth)
{
	struct node target = { 0 };
	struct json *copy;

	if (!copy_fits(m, n, depth))
		return json_null(m->a);
	if (kind != KIND_DATA)
		target = target_find(m, node_get(n, "$ref"));
	if (target.v && target_is_copied(m, n, target, kind))
		return target_copy(m, n, target, kind, depth);
	if (kind == KIND_SCHEMA && n.file != m->root && json_get(n.v, "discriminator"))
		subtypes_import(m, n, n.file->document->root, 0);
	if (kind == KIND_REFERENCE && json_is_str(n.v))
		copy = json_string(m->a, reference_rewrite(m, n, target_find(m, n)));
	else if (json_is_object(n.v) || json_is_array(n.v))
		copy = children_copy(m, n, kind, depth);
	else
		copy = json_dup(m->a, n.v);
	yaml_lines_add(m->lines, copy, n.file->document->name, n.file->document->lines, n.v);
	return copy;
}

static struct json *tree_copy(struct merge *m)
{
	struct json *tree;
	struct json *schemas;

	components_declare(m);
	tree = value_copy(m, (struct node){ m->root, m->root->document->root }, KIND_FIELDS, 0);
	if (m->added.n == 0 || !json_is_object(tree))
		return tree;
	schemas = merge_is_swagger2(m)
			  ? json_sub(m->a, tree, "definitions")
			  : json_sub(m->a, json_sub(m->a, tree, "components"), "schemas");
	/* Copying a component may append further ones to the list. */
	for (size_t i = 0; i < m->added.n; i++) {
		const struct component *c = m->added.at[i];

		json_append(m->a, schemas, c->name,
			value_copy(m, c->schema, KIND_SCHEMA, COMPONENT_DEPTH));
	}
	return tree;
}

/* Returns whether the document refers to another file, and so needs merging. */
static bool value_names_file(struct merge *m, const struct json *v)
{
	const struct node ref = { m->root, json_get(v, "$ref") };

	/* If the file exists, file_find adds it to m->parts or records an error. */
	if (json_is_str(ref.v) && *json_str(ref.v) != '#')
		(void)file_find(m, ref);
	json_foreach (child, v)
		if (value_names_file(m, child))
			return true;
	return m->parts.n > 0 || m->errors.errors > 0;
}

struct toolkit_document *document_merge(struct arena *a, struct toolkit_document *root,
	const char *file_name, const struct file_finder *finder)
{
	const struct file file = { file_name, root };
	struct merge m = { .a = a, .finder = finder, .root = &file };
	struct toolkit_document *whole;

	if (!value_names_file(&m, root->root))
		return root;
	m.lines = yaml_lines_new(a);
	whole = arena_alloc(a, sizeof(*whole));
	*whole = *root;
	whole->root = tree_copy(&m);
	yaml_lines_finish(m.lines);
	whole->lines = m.lines;
	whole->parts = m.parts;
	whole->errors = m.errors.list;
	vec_foreach (struct toolkit_diagnostic *, d, &whole->errors)
		d->file = d->document;
	return whole;
}
