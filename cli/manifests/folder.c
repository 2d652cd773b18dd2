#include "cli/manifests/folder.h"

#include <string.h>

#include "cli/manifests/configmaps.h"
#include "cli/manifests/files.h"
#include "cli/manifests/manifest.h"
#include "cli/manifests/overlay_files.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

/* Parses a file, so that a broken manifest or document is not mistaken for an unused file. Without
 * manifests, errors in documents are left to toolkit build. */
static bool file_parse(
	struct arena *a, struct toolkit_document *file, bool has_manifests, struct err *err)
{
	struct err multi_document_error;

	if (str_ends(file->name, ".lua") || (!has_manifests && !strstr(file->text, "apiVersion")) ||
		toolkit_parse(a, file, err))
		return true;
	if (!yaml_parse_all(a, file->text, file->n, &multi_document_error))
		*err = multi_document_error;
	return err_wrap(err, "%s", file->name);
}

/* Returns the scripts, and the documents merged with the files that they refer to. */
static struct vec files_assemble(struct arena *a, const struct vec *files)
{
	struct vec texts = { 0 };
	struct vec all;

	vec_foreach (struct toolkit_document *, file, files)
		if (!str_ends(file->name, ".lua"))
			vec_add(a, &texts, file);
	all = documents_assemble(a, "", &texts, REACH_NEARBY);
	vec_foreach (struct toolkit_document *, file, files)
		if (str_ends(file->name, ".lua"))
			vec_add(a, &all, file);
	return all;
}

/* If the manifests contain no API, adds one named "local" that uses all documents and overlays
 * among the files. */
static void api_add_default(struct arena *a, const struct vec *files, struct vec *manifests)
{
	struct manifest *api = arena_alloc(a, sizeof(*api));
	struct json *names = json_array(a);
	struct json *overlays = json_array(a);

	vec_foreach (const struct manifest *, m, manifests)
		if (ref_of(m->object).kind == KIND_API)
			return;
	vec_foreach (struct toolkit_document *, file, files)
		if (file_is_openapi(a, file))
			json_add_str(a, names, configmap_name_of(a, file->name));
		else if (file_is_overlay(a, file))
			json_add_str(a, overlays, configmap_name_of(a, file->name));
	*api = (struct manifest){ "",
		json_format(a,
			"{'apiVersion':%s,'kind':'API','metadata':{'name':'local'},"
			"'spec':{'replicas':1,'definition':{'swaggerConfigmapNames':%j,'overlays':%j}}}",
			kind_info(KIND_API)->api_version, names, overlays) };
	if (json_len(names) > 0)
		vec_add(a, manifests, api);
}

struct vec manifests_read_valid(struct arena *a, const char *path, bool *ret_is_complete)
{
	const struct vec below = paths_list(a, path);
	struct vec manifests = { 0 };

	*ret_is_complete = below.n > 0;
	vec_foreach (const char *, name, &below) {
		struct toolkit_document file = { 0 };
		struct err ignored;

		/* An empty file may be a manifest that is being saved. */
		if (!document_file_read(a, name, &file, &ignored) || file.n == 0 ||
			(!manifests_add(a, &file, &manifests) &&
				!file_parse(a, &file, true, &ignored)))
			*ret_is_complete = false;
	}
	return manifests;
}

bool manifests_read(struct arena *a, const struct vec *paths, struct vec *manifests,
	struct toolkit_diagnostics *ret, struct err *err)
{
	struct vec files = { 0 };

	vec_foreach (const char *, given, paths) {
		const struct vec below = paths_list(a, given);

		vec_foreach (const char *, path, &below) {
			struct toolkit_document *file = arena_alloc(a, sizeof(*file));

			if (!document_file_read(a, path, file, err))
				return false;
			if (!manifests_add(a, file, manifests))
				vec_add(a, &files, file);
		}
	}
	vec_foreach (struct toolkit_document *, file, &files)
		if (!file_parse(a, file, manifests->n > 0, err))
			return false;
	if (manifests->n == 0)
		return true;
	files = files_assemble(a, &files);
	api_add_default(a, &files, manifests);
	(void)configmaps_generate(a, &files, manifests, ret);
	return true;
}
