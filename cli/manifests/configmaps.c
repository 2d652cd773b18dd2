#include "cli/manifests/configmaps.h"

#include <ctype.h>
#include <string.h>

#include "cli/manifests/manifest.h"
#include "cli/manifests/overlay_files.h"
#include "compiler/merge/merge.h"
#include "lib/api/api.h"
#include "lib/api/finding.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct generator {
	struct arena *a;
	const struct vec *files;
	struct vec *manifests;
	struct vec used; /* the files that an API has used */
};

/* The ConfigMap names in one field of an API, and a predicate for the files from which those
 * ConfigMaps can be generated. */
struct wanted {
	const struct vec *names;
	bool (*file_fits)(struct arena *a, struct toolkit_document *file);
};

static const char *base_name(const char *path)
{
	return strrchr(path, '/') ? strrchr(path, '/') + 1 : path;
}

char *configmap_name_of(struct arena *a, const char *path)
{
	const char *extension = strrchr(base_name(path), '.');
	char *name = arena_dupn(a, path, extension ? (size_t)(extension - path) : strlen(path));

	for (char *c = name; *c; c++)
		*c = (char)(isalnum((unsigned char)*c) ? tolower((unsigned char)*c) : '-');
	return name + strspn(name, "-");
}

bool file_is_openapi(struct arena *a, struct toolkit_document *file)
{
	struct err ignored;

	return (file->root || toolkit_parse(a, file, &ignored)) && file_has_version(file);
}

static bool paths_share_folder(const char *x, const char *y)
{
	const size_t n = (size_t)(base_name(x) - x);

	return n == (size_t)(base_name(y) - y) && strncmp(x, y, n) == 0;
}

/* Returns the file for the ConfigMap `name` by the rules in configmaps.h, or NULL if there is no
 * unique match. */
static struct toolkit_document *document_find(
	const struct generator *g, const struct manifest *api, const char *name, struct wanted w)
{
	const bool is_only_one = w.names->n == 1;
	struct vec named = { 0 }, beside = { 0 }, all = { 0 };

	vec_foreach (struct toolkit_document *, file, g->files) {
		const char *derived_name = configmap_name_of(g->a, file->name);

		if (!w.file_fits(g->a, file))
			continue;
		if (str_eq(derived_name, name) ||
			str_ends(derived_name, arena_printf(g->a, "-%s", name)))
			vec_add(g->a, &named, file);
		if (paths_share_folder(api->file, file->name))
			vec_add(g->a, &beside, file);
		vec_add(g->a, &all, file);
	}
	/* Prefer the file that is named like the ConfigMap. If only one ConfigMap is wanted, fall
	 * back to the only file in the API's folder, and then to the only file anywhere. */
	if (named.n == 1)
		return named.at[0];
	if (is_only_one && beside.n == 1)
		return beside.at[0];
	return is_only_one && all.n == 1 ? all.at[0] : NULL;
}

static bool configmap_exists(const struct generator *g, const char *ns, const char *name)
{
	vec_foreach (const struct manifest *, m, g->manifests)
		if (ref_eq(ref_of(m->object), (struct ref){ KIND_CONFIG_MAP, ns, name }))
			return true;
	return false;
}

static struct json *configmap_add(
	struct generator *g, const char *file, const char *ns, const char *name)
{
	struct manifest *m = arena_alloc(g->a, sizeof(*m));
	struct json *object = json_prune(json_format(g->a,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'namespace':%s}}",
		name, ns));

	*m = (struct manifest){ file, object };
	vec_add(g->a, g->manifests, m);
	return object;
}

/* Generates each wanted ConfigMap that the manifests lack, from the matching file and the files
 * that it refers to. */
static void documents_add(struct generator *g, const struct manifest *m, struct wanted w)
{
	const char *ns = ref_of(m->object).ns;

	vec_foreach (const char *, name, w.names) {
		struct toolkit_document *file = document_find(g, m, name, w);
		const bool exists = configmap_exists(g, ns, name);
		struct json *entries;

		/* A file counts as used if it becomes the ConfigMap. An overlay counts even if its
		 * ConfigMap exists, so that it is not reported as unused. */
		if (file && (!exists || file_is_overlay(g->a, file)))
			vec_add(g->a, &g->used, file);
		if (!file || exists)
			continue;
		entries = json_sub(g->a, configmap_add(g, file->name, ns, name), "binaryData");
		json_set_str(g->a, entries, path_as_key(g->a, base_name(file->name)),
			base64_encode(g->a, file->text, file->n));
		vec_foreach (const struct toolkit_document *, part, &file->parts)
			json_set_str(g->a, entries, part->name,
				base64_encode(g->a, part->text, part->n));
	}
}

/* Generates each missing ConfigMap of spec.definition.hooks, with all Lua files as its entries. */
static void hooks_add(struct generator *g, const struct manifest *m, const struct api *api)
{
	const char *ns = ref_of(m->object).ns;
	struct json *scripts = json_object(g->a);

	vec_foreach (const struct toolkit_document *, file, g->files)
		if (str_ends(file->name, ".lua"))
			json_set_str(g->a, scripts, base_name(file->name), file->text);
	vec_foreach (const char *, name, &api->hooks)
		if (json_len(scripts) > 0 && !configmap_exists(g, ns, name))
			json_set(g->a, configmap_add(g, m->file, ns, name), "data",
				json_dup(g->a, scripts));
}

static bool file_is_used(const struct generator *g, const struct toolkit_document *file)
{
	vec_foreach (const struct toolkit_document *, used, &g->used)
		if (used == file)
			return true;
	return false;
}

struct vec configmaps_generate(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret)
{
	struct generator g = { a, files, manifests, { 0 } };
	const size_t n = manifests->n;
	struct vec unused = { 0 };
	bool has_api = false;

	/* Visit only the original manifests, because the loop appends ConfigMaps to the list. */
	for (size_t i = 0; i < n; i++) {
		const struct manifest *m = manifests->at[i];
		struct findings ignored;
		struct api api;

		if (ref_of(m->object).kind != KIND_API)
			continue;
		has_api = true;
		findings_init(&ignored, a);
		api_decode(a, m->object, &api, &ignored);
		documents_add(&g, m, (struct wanted){ &api.definitions, file_is_openapi });
		documents_add(&g, m, (struct wanted){ &api.overlays, file_is_overlay });
		hooks_add(&g, m, &api);
	}
	vec_foreach (struct toolkit_document *, file, files)
		if (!file_is_used(&g, file))
			vec_add(a, &unused, file);
	return has_api ? overlay_files_reject(a, &unused, ret) : unused;
}
