#include "cli/manifests/folder.h"

#include "cli/manifests/configmaps.h"
#include "cli/manifests/files.h"
#include "cli/manifests/manifest.h"
#include "cli/manifests/overlay_files.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The files below some paths. Both lists have struct toolkit_document. */
struct folder {
	struct vec texts; /* YAML and JSON */
	struct vec scripts;
};

/* Adds the files below the path. Fails if one cannot be read, but still adds the others. */
static bool folder_add(struct arena *a, const char *path, struct folder *f, struct err *err)
{
	const struct vec below = paths_list(a, path);
	bool ok = true;

	vec_foreach (const char *, name, &below) {
		struct toolkit_document *file = arena_alloc(a, sizeof(*file));

		if (document_file_read(a, name, file, err))
			vec_add(a, str_ends(name, ".lua") ? &f->scripts : &f->texts, file);
		else
			ok = false;
	}
	return ok;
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
		.object = json_format(a,
			"{'apiVersion':%s,'kind':'API','metadata':{'name':'local'},"
			"'spec':{'replicas':1,'definition':{'swaggerConfigmapNames':%j,'overlays':%j}}}",
			kind_info(KIND_API)->api_version, names, overlays) };
	if (json_len(names) > 0)
		vec_add(a, manifests, api);
}

struct vec manifests_read_valid(struct arena *a, const char *path, bool *ret_is_complete)
{
	struct toolkit_diagnostics syntax = { 0 };
	struct vec manifests = { 0 };
	struct folder f = { 0 };
	struct err ignored;
	const bool is_read = folder_add(a, path, &f, &ignored);

	(void)manifests_parse(a, &f.texts, &manifests, &syntax);
	*ret_is_complete = is_read && syntax.errors == 0;
	return manifests;
}

static bool syntax_fail(const struct toolkit_diagnostic *d, struct err *err)
{
	return d->line > 0 ? err_set(err, ERR_INVALID, "%s: line %zu, %s", d->document, d->line,
				     d->message)
			   : err_set(err, ERR_INVALID, "%s: %s", d->document, d->message);
}

bool manifests_read(struct arena *a, const struct vec *paths, struct vec *manifests,
	struct toolkit_diagnostics *ret, struct err *err)
{
	struct toolkit_diagnostics syntax = { 0 };
	struct folder f = { 0 };

	vec_foreach (const char *, path, paths)
		if (!folder_add(a, path, &f, err))
			return false;
	struct vec files = manifests_parse(a, &f.texts, manifests, &syntax);

	if (syntax.errors > 0)
		return syntax_fail(syntax.list.at[0], err);
	if (manifests->n == 0)
		return true;
	files = documents_assemble(a, "", &files, REACH_NEARBY);
	vec_foreach (struct toolkit_document *, script, &f.scripts)
		vec_add(a, &files, script);
	api_add_default(a, &files, manifests);
	(void)configmaps_generate(a, &files, manifests, ret);
	return true;
}
