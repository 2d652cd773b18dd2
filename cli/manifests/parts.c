#include "cli/manifests/parts.h"

#include <limits.h>
#include <stdlib.h>

#include "compiler/merge/merge.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

/* The state of resolving the $refs between files. `root` is the document that is being merged. */
struct disk {
	struct arena *a;
	enum reach reach;
	const char *folder; /* "" or with a slash at its end */
	const struct toolkit_document *root;
	struct map files; /* struct toolkit_document *, by resolved name */
	struct map parts; /* the subset of files that a document refers to */
};

bool name_is_of_document(const char *name)
{
	const char *end = strrchr(name, '.');

	return end && (str_eq_nocase(end, ".yaml") || str_eq_nocase(end, ".yml") ||
			      str_eq_nocase(end, ".json") || str_eq_nocase(end, ".gz"));
}

/* Reports whether a resolved path is inside the folder and has no hidden component there. */
static bool path_is_visible_below(const char *path, const char *folder)
{
	char real[PATH_MAX];
	size_t n;

	if (!realpath(folder, real))
		return false;
	n = str_eq(real, "/") ? 0 : strlen(real);
	return strncmp(path, real, n) == 0 && path[n] == '/' && !strstr(path + n, "/.");
}

/* Loads a file that a $ref names, or returns NULL. Only files below the document's folder or the
 * working directory are read, so that a document cannot include arbitrary files. */
static struct toolkit_document *file_load(
	struct disk *d, const char *name, const char **ret_problem)
{
	const char *root = arena_printf(d->a, "%s%s", d->folder, d->root->name);
	const char *root_folder = arena_printf(d->a, "%.*s.", (int)(basename(root) - root), root);
	struct toolkit_document *file = arena_alloc(d->a, sizeof(*file));
	char real[PATH_MAX];
	struct err err;

	if (!name_is_of_document(name) ||
		!realpath(arena_printf(d->a, "%s%s", d->folder, name), real))
		return NULL;
	if (!path_is_visible_below(real, root_folder) && !path_is_visible_below(real, ".")) {
		*ret_problem =
			"the file is hidden, or outside the document's folder and the working directory; move it, or run the command in a folder above it";
		return NULL;
	}
	file->name = name;
	file->text = file_read(d->a, real, TOOLKIT_MAX_DOCUMENT_BYTES, &file->n, &err);
	if (!file->text) {
		*ret_problem = arena_dup(d->a, err.msg);
		return NULL;
	}
	map_set(d->a, &d->files, span_of(name), file);
	return file;
}

static struct toolkit_document *file_find(void *arg, const char *path, const char **ret_problem)
{
	struct disk *d = arg;
	const char *name = path_resolve(d->a, d->root->name, path);
	struct toolkit_document *file = map_get(&d->files, span_of(name));

	if (!file && d->reach == REACH_NEARBY)
		file = file_load(d, name, ret_problem);
	if (file && file != d->root)
		map_set(d->a, &d->parts, span_of(name), file);
	return file;
}

static bool file_has_only_comments(struct arena *a, const struct toolkit_document *file)
{
	struct err ignored;
	const struct json *all = yaml_parse_all(a, file->text, file->n, &ignored);

	return file->n > 0 && all && !json_first(all);
}

/* Returns true for a whole document, and false for a fragment that is meant to be included by $ref.
 * A file with a syntax error or a misspelt "openapi" counts as a document, so that its error is
 * reported. */
static bool file_is_document(const struct disk *d, const struct toolkit_document *file)
{
	const bool is_part = map_get(&d->parts, span_of(path_resolve(d->a, "", file->name)));

	if (is_part)
		return file_has_version(file) && json_first(json_get(file->root, "paths"));
	if (!file->root)
		return !file_has_only_comments(d->a, file);
	return file_has_version(file) || json_get(file->root, "paths") ||
	       json_get(file->root, "info") || json_get(file->root, "overlay");
}

struct vec documents_assemble(
	struct arena *a, const char *folder, const struct vec *files, enum reach reach)
{
	struct disk d = {
		.a = a, .reach = reach, .folder = *folder ? arena_printf(a, "%s/", folder) : ""
	};
	const struct file_finder finder = { file_find, &d };
	struct vec merged = { 0 };
	struct vec documents = { 0 };
	bool has_root = false;
	struct err ignored;

	vec_foreach (struct toolkit_document *, file, files)
		map_set(a, &d.files, span_of(path_resolve(a, "", file->name)), file);
	vec_foreach (struct toolkit_document *, file, files) {
		const bool is_root = toolkit_parse(a, file, &ignored) && file_has_version(file);

		d.root = file;
		has_root |= is_root;
		vec_add(a, &merged,
			is_root ? document_merge(a, file, basename(file->name), &finder) : file);
	}
	vec_foreach (struct toolkit_document *, file, &merged)
		if (!has_root || file_is_document(&d, file))
			vec_add(a, &documents, file);
	return documents;
}
