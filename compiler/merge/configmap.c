#include "compiler/merge/configmap.h"

#include "compiler/merge/merge.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_MEMORY = 64 * 1024 * 1024, /* beyond it no further entry is parsed */
	MAX_ROOTS = 16,		       /* the number of candidate roots that are tried */
};

struct entry {
	const char *key;
	const char *path; /* the path by which a $ref first reached it */
	struct toolkit_document file;
};

struct entries {
	struct arena *a;
	struct vec all;	   /* struct entry * */
	struct map by_key; /* struct entry * */
	struct entry *root;
	const char *syntax_error; /* from the first invalid entry with a YAML or JSON file name */
};

/* Implements file_finder. It refuses two different paths that map to the same entry. */
static struct toolkit_document *entry_find(void *arg, const char *path, const char **ret_problem)
{
	struct entries *all = arg;
	struct entry *e = map_get(&all->by_key, span_of(path_as_key(all->a, path)));

	if (!e)
		e = map_get(&all->by_key, span_of(path_as_key(all->a, basename(path))));
	if (!e)
		return NULL;
	if (e == all->root)
		return &e->file;
	if (!e->path)
		e->path = path;
	if (str_eq(e->path, path))
		return &e->file;
	*ret_problem = arena_printf(all->a,
		"entry \"%s\" would be both %.200s and %.200s; name the entries %.200s and %.200s",
		e->key, e->path, path, path_as_key(all->a, e->path), path_as_key(all->a, path));
	return NULL;
}

static bool entry_add(struct entries *all, const struct json *v, bool is_binary, const char *prefix,
	struct err *err)
{
	struct entry *e = arena_alloc(all->a, sizeof(*e));
	const struct span text = span_of(json_str(v));
	struct err syntax;

	e->key = arena_dup(all->a, json_key(v) ? json_key(v) : "");
	e->file = (struct toolkit_document){ .name = arena_printf(all->a, "%s%s", prefix, e->key),
		.n = text.n };
	e->file.text = is_binary ? base64_decode(all->a, text.at, text.n, &e->file.n)
				 : arena_dup(all->a, text.at);
	if (!e->file.text)
		return err_set(err, ERR_INVALID, "entry \"%.253s\" is not valid base64", e->key);
	vec_add(all->a, &all->all, e);
	map_set(all->a, &all->by_key, span_of(e->key), e);
	/* Remember a syntax error only if the key suggests YAML or JSON, because other entries may
	 * be any text. roots_find reports it if no entry has paths. */
	if (!toolkit_parse(all->a, &e->file, &syntax) && !all->syntax_error &&
		(strstr(e->key, ".y") || strstr(e->key, ".json")))
		all->syntax_error =
			arena_printf(all->a, "entry \"%.253s\", %s", e->key, syntax.msg);
	return true;
}

static bool entries_read(
	struct entries *all, const struct json *configmap, const char *prefix, struct err *err)
{
	const size_t before = arena_used(all->a);

	for (int is_binary = 0; is_binary < 2; is_binary++)
		json_foreach (v, json_get(configmap, is_binary ? "binaryData" : "data")) {
			if (arena_used(all->a) - before > MAX_MEMORY)
				return err_set(err, ERR_LIMIT,
					"the entries are too large for one document: split the API");
			if (!entry_add(all, v, is_binary, prefix, err))
				return false;
		}
	return true;
}

/* Collects the candidates for the root, and prefers those with paths. A file of shared components
 * often has "openapi" too, but no paths. */
static bool roots_find(const struct entries *all, struct vec *ret, struct err *err)
{
	struct vec with_version = { 0 };
	struct vec with_paths = { 0 };

	vec_foreach (struct entry *, e, &all->all) {
		if (file_has_version(&e->file))
			vec_add(all->a, &with_version, e);
		if (file_has_version(&e->file) && json_first(json_get(e->file.root, "paths")))
			vec_add(all->a, &with_paths, e);
	}
	*ret = with_paths.n > 0 ? with_paths : with_version;
	if (with_paths.n == 0 && all->syntax_error)
		return err_set(err, ERR_INVALID, "%s", all->syntax_error);
	return ret->n > 0 ||
	       err_set(err, ERR_CONFLICT,
		       "none of its %zu entries has \"openapi\" or \"swagger\"; add the root of the document",
		       all->all.n);
}

/* Merges the document with this root. Returns NULL unless it includes all other candidates. */
static const struct toolkit_document *root_merge(
	struct entries *all, struct entry *root, const struct vec *roots)
{
	const struct file_finder finder = { entry_find, all };
	const struct toolkit_document *whole;

	vec_foreach (struct entry *, e, &all->all)
		e->path = NULL;
	all->root = root;
	whole = document_merge(all->a, &root->file, root->key, &finder);
	/* entry_find has set the path of every entry that the merge reached. */
	vec_foreach (const struct entry *, other, roots)
		if (other != root && !other->path)
			return NULL;
	return whole;
}

bool configmap_merge(struct arena *a, const struct json *configmap, const char *prefix,
	struct toolkit_document *ret, struct err *err)
{
	const size_t before = arena_used(a);
	struct entries all = { .a = a };
	struct vec roots = { 0 };

	if (!entries_read(&all, configmap, prefix, err) || !roots_find(&all, &roots, err) ||
		roots.n == 0)
		return false;
	for (size_t i = 0; i < roots.n && i < MAX_ROOTS; i++) {
		const struct toolkit_document *whole = root_merge(&all, roots.at[i], &roots);

		if (whole) {
			*ret = *whole;
			return true;
		}
		if (arena_used(a) - before > MAX_MEMORY)
			break;
	}
	/* There are at least two candidates here, because a single one always succeeds. */
	return err_set(err, ERR_CONFLICT,
		"entries \"%.100s\" and \"%.100s\" are both OpenAPI documents; give each a ConfigMap of its own "
		"and list them in spec.definition.swaggerConfigmapNames",
		((const struct entry *)roots.at[0])->key, ((const struct entry *)roots.at[1])->key);
}
