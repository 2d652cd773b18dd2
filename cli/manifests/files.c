#include "cli/manifests/files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/manifests/parts.h"
#include "gateway/core/contract/script.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

enum {
	MAX_DEPTH = 8,
	MAX_FILES = 20000, /* a document may have a file for each schema */
};

static bool failed(struct err *err, const char *path)
{
	return err_set(err, errno == ENOENT ? ERR_NOT_FOUND : ERR_UNAVAILABLE, "%s: %s", path,
		strerrordesc_np(errno));
}

bool file_write(struct arena *a, const char *path, const char *text, size_t n, struct err *err)
{
	const char *fresh = arena_printf(a, "%s.new", path);
	FILE *f = fopen(fresh, "wbe");
	bool ok;

	if (!f)
		return failed(err, fresh);
	ok = fwrite(text, 1, n, f) == n;
	ok = fclose(f) == 0 && ok;
	if (!ok || rename(fresh, path) != 0) {
		failed(err, path);
		(void)unlink(fresh);
		return false;
	}
	return true;
}

bool folder_make(const char *path, struct err *err)
{
	return mkdir(path, 0755) == 0 || errno == EEXIST || failed(err, path);
}

static bool is_script(const char *name)
{
	return str_ends(name, ".lua");
}

static bool is_document_or_script(const char *name)
{
	return name_is_of_document(name) || is_script(name);
}

/* The names that a walk collects. */
struct listing {
	bool (*is_wanted)(const char *name);
	struct vec files;
	struct vec broken_links;
};

static bool walk(struct arena *a, const char *folder, const char *below, int depth,
	struct listing *l, struct err *err)
{
	const char *path = *below ? arena_printf(a, "%s/%s", folder, below) : folder;
	AUTO(dir_auto) DIR *d = opendir(path);
	const struct dirent *e;

	if (!d)
		return failed(err, path);
	if (depth > MAX_DEPTH)
		return err_set(err, ERR_LIMIT, "%s: folders nested too deeply", path);
	while ((e = readdir(d))) {
		char *name = *below ? arena_printf(a, "%s/%s", below, e->d_name)
				    : arena_dup(a, e->d_name);
		struct stat st;

		if (e->d_name[0] == '.')
			continue;
		if (stat(arena_printf(a, "%s/%s", folder, name), &st) != 0) {
			if (l->is_wanted(e->d_name))
				vec_add(a, &l->broken_links, name);
			continue;
		}
		if (S_ISDIR(st.st_mode) && !walk(a, folder, name, depth + 1, l, err))
			return false;
		if (S_ISREG(st.st_mode) && l->is_wanted(e->d_name))
			vec_add(a, &l->files, name);
	}
	return true;
}

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

static void names_sort(struct vec *names)
{
	if (names->n > 1)
		qsort(names->at, names->n, sizeof(void *), by_text);
}

static bool read_all(struct arena *a, const char *folder, struct vec *names,
	struct toolkit_document **ret, struct err *err)
{
	struct toolkit_document *list = arena_alloc(a, (names->n + 1) * sizeof(*list));

	names_sort(names);
	for (size_t i = 0; i < names->n; i++) {
		list[i].name = names->at[i];
		list[i].text = file_read(a, arena_printf(a, "%s/%s", folder, list[i].name),
			TOOLKIT_MAX_DOCUMENT_BYTES, &list[i].n, err);
		if (!list[i].text)
			return false;
	}
	*ret = list;
	return true;
}

bool documents_read(struct arena *a, const char *folder, struct toolkit_document **ret,
	size_t *ret_n, struct err *err)
{
	struct listing l = { .is_wanted = name_is_of_document };

	if (!walk(a, folder, "", 0, &l, err))
		return false;
	if (l.files.n == 0 || l.files.n > MAX_FILES)
		return err_set(err, ERR_INVALID,
			"%s: %zu OpenAPI files (*.yaml, *.yml, *.json), "
			"expected 1 to %d",
			folder, l.files.n, MAX_FILES);
	*ret_n = l.files.n;
	return read_all(a, folder, &l.files, ret, err);
}

bool scripts_read(struct arena *a, const char *folder, struct toolkit_document **ret, size_t *ret_n,
	struct err *err)
{
	struct listing l = { .is_wanted = is_script };

	if (!walk(a, folder, "", 0, &l, err))
		return false;
	if (l.files.n > SCRIPT_MAX)
		return err_set(err, ERR_LIMIT, "%s: %zu scripts (*.lua), the limit is %d", folder,
			l.files.n, SCRIPT_MAX);
	*ret_n = l.files.n;
	return read_all(a, folder, &l.files, ret, err);
}

struct vec broken_links_find(struct arena *a, const char *folder)
{
	struct listing l = { .is_wanted = name_is_of_document };
	struct err ignored;

	return walk(a, folder, "", 0, &l, &ignored) ? l.broken_links : (struct vec){ 0 };
}

bool document_file_read(
	struct arena *a, const char *path, struct toolkit_document *ret, struct err *err)
{
	ret->name = path;
	ret->text = file_read(a, str_eq(path, "-") ? "/dev/stdin" : path,
		TOOLKIT_MAX_DOCUMENT_BYTES, &ret->n, err);
	return ret->text != NULL;
}

char *path_join(struct arena *a, const char *folder, const char *name)
{
	return arena_printf(a, "%s%s%s", folder, str_ends(folder, "/") ? "" : "/", name);
}

bool path_is_folder(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

bool path_files_read(struct arena *a, const char *path, struct vec *files, struct err *err)
{
	struct toolkit_document *found = arena_alloc(a, sizeof(*found));
	const bool is_folder = path_is_folder(path);
	size_t n = 1;

	if (is_folder ? !documents_read(a, path, &found, &n, err)
		      : !document_file_read(a, path, found, err))
		return false;
	for (size_t i = 0; i < n; i++) {
		if (is_folder)
			found[i].name = path_join(a, path, found[i].name);
		vec_add(a, files, &found[i]);
	}
	return true;
}

struct vec paths_list(struct arena *a, const char *path)
{
	struct listing l = { .is_wanted = is_document_or_script };
	struct vec paths = { 0 };
	struct err ignored;

	(void)walk(a, path, "", 0, &l, &ignored);
	names_sort(&l.files);
	vec_foreach (const char *, name, &l.files)
		vec_add(a, &paths, path_join(a, path, name));
	if (paths.n == 0)
		vec_add(a, &paths, arena_dup(a, path));
	return paths;
}

bool documents_load(struct arena *a, const char *path, enum reach reach,
	struct toolkit_document **ret, size_t *ret_n, struct err *err)
{
	struct toolkit_document *found = arena_alloc(a, sizeof(*found));
	const bool is_folder = path_is_folder(path);
	struct vec files = { 0 };
	size_t n = 1;

	if (is_folder ? !documents_read(a, path, &found, &n, err)
		      : !document_file_read(a, path, found, err))
		return false;
	for (size_t i = 0; i < n; i++)
		vec_add(a, &files, &found[i]);
	files = documents_assemble(a, is_folder ? path : "", &files, reach);
	*ret = arena_alloc(a, (files.n + 1) * sizeof(**ret));
	*ret_n = 0;
	vec_foreach (const struct toolkit_document *, d, &files)
		(*ret)[(*ret_n)++] = *d;
	return (files.n > 0 && files.n <= TOOLKIT_MAX_DOCUMENTS) ||
	       err_set(err, ERR_INVALID, "%s: %zu OpenAPI documents, expected 1 to %d", path,
		       files.n, TOOLKIT_MAX_DOCUMENTS);
}
