#include "cli/apictl/cluster/document.h"

#include <dirent.h>
#include <errno.h>
#include <sys/stat.h>

#include "cli/apictl/local/download.h"
#include "cli/apictl/local/path.h"
#include "cli/manifests/files.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

/* ---- files ---- */

static bool path_is_url(const char *path)
{
	return str_starts(path, "http://") || str_starts(path, "https://");
}

static bool folder_has_files(const char *path)
{
	AUTO(dir_auto) DIR *d = opendir(path);
	const struct dirent *entry;

	if (!d)
		return false;
	/* Only this thread reads this stream. */
	while ((entry = readdir(d)) != NULL) // NOLINT(concurrency-mt-unsafe)
		if (entry->d_name[0] != '.')
			return true;
	return false;
}

static bool root_find(struct arena *a, const char *folder, struct document *ret, struct err *err)
{
	struct toolkit_document *found;
	size_t n = 0;

	if (!documents_load(a, folder, REACH_NEARBY, &found, &n, err) || n != 1)
		return err_set(err, ERR_INVALID,
			"%s: the folder has neither Meta-information/swagger.yaml nor exactly one document; name the OpenAPI file itself",
			folder);
	ret->path = path_join(a, folder, found->name);
	ret->whole = found;
	return true;
}

/* An API Manager project has its document at a fixed place. */
static bool find_in_folder(
	struct arena *a, const char *folder, struct document *ret, struct err *err)
{
	const char *interceptors = arena_printf(a, "%s/Interceptors", folder);
	const char *path = arena_printf(a, "%s/Meta-information/swagger.yaml", folder);
	struct stat st;

	if (folder_has_files(interceptors))
		return err_set(err, ERR_INVALID,
			"%s: the gateway runs no interceptors; remove them from the project, and write hooks "
			"instead (x-apim-request-hook of the document)",
			interceptors);
	if (stat(path, &st) != 0)
		return root_find(a, folder, ret, err);
	ret->path = path;
	return true;
}

/* ---- content ---- */

static const char *entry_key(struct arena *a, const char *path)
{
	const char *slash = strrchr(path, '/');
	char *key = arena_dup(a, slash ? slash + 1 : path);

	for (char *p = key; *p; p++)
		if (!strchr("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.",
			    *p))
			*p = '-';
	return key;
}

static bool is_openapi(struct arena *a, const struct document *d, struct err *err)
{
	const struct json *root = yaml_parse(a, d->text, d->n, NULL, err);

	if (!root)
		return err_wrap(err, "%s", d->path);
	if (!json_get(root, "openapi") && !json_get(root, "swagger"))
		return err_set(err, ERR_INVALID,
			"%s: not an OpenAPI document: it has neither openapi nor swagger at the top level",
			d->path);
	if (!json_len(json_get(root, "paths")))
		return err_set(err, ERR_INVALID,
			"%s: paths is empty or missing; a gateway needs at least one operation to serve",
			d->path);
	return true;
}

/* ---- several files ---- */

/* Returns the size of the entry. */
static size_t entry_add(
	struct arena *a, struct json *entries, const struct toolkit_document *file, bool is_binary)
{
	size_t n = file->n;
	const char *text = is_binary ? gzip_pack(a, file->text, n, &n) : file->text;

	json_set_str(a, entries, file->name,
		is_binary ? base64_encode(a, text, n) : arena_dupn(a, text, n));
	return strlen(file->name) + n;
}

static bool entries_make(struct arena *a, struct document *d, struct err *err)
{
	const struct toolkit_document root = { .name = d->key, .text = d->text, .n = d->n };
	struct json *entries = json_object(a);
	size_t size = strlen(d->key) + d->n;

	vec_foreach (const struct toolkit_document *, part, &d->whole->parts) {
		size += strlen(part->name) + part->n;
		d->is_binary |= !utf8_ok(part->text, part->n);
	}
	d->is_binary |= d->packed || size > DOCUMENT_MAX;
	size = entry_add(a, entries, &root, d->is_binary);
	vec_foreach (const struct toolkit_document *, part, &d->whole->parts) {
		if (json_get(entries, part->name))
			return err_set(err, ERR_INVALID,
				"%s: two of its files would be the entry \"%s\" of the ConfigMap; rename one",
				d->path, part->name);
		size += entry_add(a, entries, part, d->is_binary);
	}
	d->entries = entries;
	return size <= DOCUMENT_MAX ||
	       err_set(err, ERR_INVALID,
		       "%s: its files have more than %d bytes even when compressed, the limit of a ConfigMap; split the API or leave out examples",
		       d->path, DOCUMENT_MAX);
}

static bool parts_read(struct arena *a, struct document *d, struct err *err)
{
	struct toolkit_document *root = arena_alloc(a, sizeof(*root));
	struct vec files = { 0 };

	*root = (struct toolkit_document){ .name = d->path, .text = d->text, .n = d->n };
	vec_add(a, &files, root);
	if (path_is_url(d->path)) /* its $refs must not read local files */
		d->whole = root;
	if (!d->whole)
		d->whole = documents_assemble(a, "", &files, REACH_NEARBY).at[0];
	return d->whole->parts.n == 0 || entries_make(a, d, err);
}

static bool bytes_read(struct arena *a, struct document *d, struct err *err)
{
	struct stat st;

	if (path_is_url(d->path)) {
		d->text = download_document(
			a, d->path, false, TOOLKIT_MAX_DOCUMENT_BYTES, &d->n, err);
		if (!d->text)
			err->code = ERR_INVALID; /* any other would blame the API server */
		return d->text != NULL;
	}
	if (stat(d->path, &st) != 0)
		return err_set(err, ERR_INVALID, "%s: %s; check the path given with --from-file",
			d->path,
			strerror(errno)); // NOLINT(concurrency-mt-unsafe)
	if (S_ISDIR(st.st_mode) && !find_in_folder(a, d->path, d, err))
		return false;
	return path_read(a, d->path, &d->text, &d->n, err);
}

bool document_read(struct arena *a, const char *path, struct document *ret, struct err *err)
{
	struct document d = { .path = path };

	if (!bytes_read(a, &d, err))
		return false;
	if (!gzip_unpack(a, &d.text, &d.n, TOOLKIT_MAX_DOCUMENT_BYTES, err))
		return err_wrap(err, "%s", d.path);
	/* A ConfigMap's `data` must be UTF-8. Other encodings are left to libyaml. */
	if (d.n > DOCUMENT_MAX || !utf8_ok(d.text, d.n))
		d.packed = gzip_pack(a, d.text, d.n, &d.packed_n);
	if (d.packed_n > DOCUMENT_MAX)
		return err_set(err, ERR_INVALID,
			"%s: larger than %d bytes even when compressed, the limit of a ConfigMap; split the API or leave out examples",
			d.path, DOCUMENT_MAX);
	if (strspn(d.text, " \t\r\n") == d.n)
		return err_set(
			err, ERR_INVALID, "%s: is empty; expected an OpenAPI document", d.path);
	if (!is_openapi(a, &d, err))
		return false;
	d.key = path_is_url(path) ? "openapi.yaml" : entry_key(a, d.path);
	if (!parts_read(a, &d, err))
		return false;
	*ret = d;
	return true;
}

struct json *document_content(struct arena *a, const struct document *d, const char *key)
{
	if (d->entries)
		return json_format(a, "{%s:%j}", d->is_binary ? "binaryData" : "data", d->entries);
	if (d->packed)
		return json_format(
			a, "{'binaryData':{%s:%s}}", key, base64_encode(a, d->packed, d->packed_n));
	return json_format(a, "{'data':{%s:%s}}", key, d->text);
}

bool document_read_all(struct arena *a, const struct vec *paths, struct vec *ret, struct err *err)
{
	for (size_t i = 0; i < paths->n; i++) {
		struct document *d = arena_alloc(a, sizeof(*d));

		if (!document_read(a, paths->at[i], d, err))
			return false;
		vec_add(a, ret, d);
	}
	return true;
}
