#include "cli/apictl/project/folder.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/apictl/local/path.h"
#include "cli/apictl/project/variables.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "portal/project/archive.h"

enum {
	MAX_DEPTH = 16 /* stops loops of symbolic links */
};

/* ---- files ---- */

/* A recursive read of a folder. The limits of an archive apply, because the user may have named a
 * huge folder by mistake. */
struct walk {
	struct arena *arena;
	const char *root;
	struct vec *files; /* struct archive_file * */
	size_t left;	   /* bytes that may still be read */
};

/* Escapes bytes outside printable ASCII as \xNN, for a terminal. */
static const char *name_escape(struct arena *a, const char *name)
{
	struct str s;

	str_init(&s, a, strlen(name) * sizeof("\\xNN"));
	for (const unsigned char *c = (const unsigned char *)name; *c; c++)
		if (*c < ' ' || *c > '~')
			str_addf(&s, "\\x%02x", *c);
		else
			str_addc(&s, (char)*c);
	return s.ptr;
}

static bool add_file(struct walk *w, const char *name, const struct stat *st, struct err *err)
{
	struct archive_file *f = arena_alloc(w->arena, sizeof(*f));
	const size_t n = S_ISREG(st->st_mode) ? (size_t)st->st_size : 0;

	*f = (struct archive_file){ .name = name, .bytes = "" };
	if (!archive_name_is_valid(name))
		return err_set(err, ERR_INVALID,
			"%s: the name \"%s\" is not UTF-8 or has a control character: rename it",
			w->root, name_escape(w->arena, name));
	if (w->files->n == ARCHIVE_MAX_FILES || n > w->left)
		return err_set(err, ERR_LIMIT,
			"%s: has more than %d files or %d MB, which is too much for a project",
			w->root, ARCHIVE_MAX_FILES, ARCHIVE_MAX_BYTES / 1024 / 1024);
	vec_add(w->arena, w->files, f);
	if (S_ISDIR(st->st_mode))
		return true;
	w->left -= n;
	return path_read(
		w->arena, arena_printf(w->arena, "%s/%s", w->root, name), &f->bytes, &f->n, err);
}

/* Reads a subfolder recursively. `below` is "" or a relative path that ends in "/". */
static bool read_files(struct walk *w, const char *below, int depth, struct err *err)
{
	struct arena *a = w->arena;
	AUTO(dir_auto) DIR *d = opendir(arena_printf(a, "%s/%s", w->root, below));
	const struct dirent *entry;

	if (!d || depth > MAX_DEPTH)
		return err_set(err, ERR_INVALID, "%s/%s: %s", w->root, below,
			d ? "folders are nested too deeply" : strerror(errno));
	while ((entry = readdir(d)) != NULL) {
		const char *name = arena_printf(a, "%s%s", below, entry->d_name);
		struct stat st;

		if (entry->d_name[0] == '.' ||
			stat(arena_printf(a, "%s/%s", w->root, name), &st) != 0)
			continue;
		if (S_ISDIR(st.st_mode)) {
			name = arena_printf(a, "%s/", name);
			if (!add_file(w, name, &st, err) || !read_files(w, name, depth + 1, err))
				return false;
		} else if (S_ISREG(st.st_mode) && !add_file(w, name, &st, err)) {
			return false;
		}
	}
	return true;
}

static bool replace_variables(struct arena *a, struct archive_file *f, struct err *err)
{
	bool ok = true;

	if (str_starts(f->name, "Meta-information/") &&
		!path_check_text(f->name, f->bytes, f->n, err))
		return false;
	/* Leave binary files unchanged. */
	if (memchr(f->bytes, '\0', f->n))
		return true;
	if (str_ends(f->name, ".yaml") || str_ends(f->name, ".yml") || str_ends(f->name, ".json"))
		ok = variables_replace_in_settings(a, f->bytes, &f->bytes, err);
	else if (str_starts(f->name, "Sequences/"))
		ok = variables_replace(a, f->bytes, &f->bytes, err);
	if (!ok)
		return err_wrap(err, "%s", f->name);
	f->n = strlen(f->bytes);
	return true;
}

/* ---- the project ---- */

/* Returns the last component of the path, without ".zip". */
static const char *name_from_path(struct arena *a, const char *path)
{
	const size_t suffix_n = strlen(".zip");
	size_t n = strlen(path);
	size_t start;

	while (n > 1 && path[n - 1] == '/')
		n--;
	start = n;
	while (start > 0 && path[start - 1] != '/')
		start--;
	/* Drop ".zip", unless it is the whole name. */
	if (n - start > suffix_n && strncmp(path + n - suffix_n, ".zip", suffix_n) == 0)
		n -= suffix_n;
	return arena_dupn(a, path + start, n - start);
}

static bool read_source(struct arena *a, const char *path, struct vec *files, struct err *err)
{
	struct walk w = { a, path, files, ARCHIVE_MAX_BYTES };
	const char *bytes;
	struct stat st;
	size_t n;

	if (stat(path, &st) == 0 && S_ISDIR(st.st_mode))
		return read_files(&w, "", 0, err) &&
		       (files->n > 0 ||
			       err_set(err, ERR_INVALID,
				       "%s: is empty, expected the folder of a project", path));
	if (!path_read(a, path, &bytes, &n, err))
		return false;
	/* Every zip archive begins with "PK". */
	if (n < 2 || memcmp(bytes, "PK", 2) != 0)
		return err_set(err, ERR_INVALID,
			"%s: is not a project folder or archive: create one with 'apictl init FOLDER "
			"--oas=FILE'",
			path);
	return archive_read(a, bytes, n, files, err) || err_wrap(err, "%s", path);
}

bool folder_read(struct arena *a, const char *path, struct project *ret, const char **ret_name,
	struct err *err)
{
	struct vec files = { 0 };
	const char *bytes;
	size_t n;

	if (!read_source(a, path, &files, err))
		return false;
	/* Variables are expanded only in the project's configuration files. */
	vec_foreach (struct archive_file *, f, &files)
		if ((str_starts(f->name, "Meta-information/") ||
			    str_starts(f->name, "Sequences/") ||
			    str_eq(f->name, "Docs/docs.yaml")) &&
			!replace_variables(a, f, err))
			return false;
	*ret_name = name_from_path(a, path);
	/* Parse the archive with the portal's own code, so that errors are found before the
	 * upload. */
	bytes = archive_write(a, *ret_name, &files, &n);
	return project_read(a, bytes, n, ret, err) || err_wrap(err, "%s", path);
}
