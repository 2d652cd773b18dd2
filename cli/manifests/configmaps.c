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

/* The files from which one kind of ConfigMap can be generated. */
struct candidates {
	struct vec all;
	struct multimap
		by_name; /* by the derived name, and by each end of it that follows a dash */
	struct multimap by_folder;
};

struct generator {
	struct arena *a;
	struct vec *manifests;
	struct map configmaps; /* those among the manifests, by manifest_key */
	struct candidates documents;
	struct candidates overlays;
	struct json *scripts;
	struct map used; /* the files that an API has used, by their address */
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

static struct span folder_of(const char *path)
{
	return (struct span){ path, (size_t)(base_name(path) - path) };
}

static void candidate_add(struct arena *a, struct candidates *to, struct toolkit_document *file)
{
	const char *name = configmap_name_of(a, file->name);

	vec_add(a, &to->all, file);
	multimap_add(a, &to->by_folder, folder_of(file->name), file);
	multimap_add(a, &to->by_name, span_of(name), file);
	for (const char *dash = strchr(name, '-'); dash; dash = strchr(dash + 1, '-'))
		multimap_add(a, &to->by_name, span_of(dash + 1), file);
}

static struct generator generator_new(
	struct arena *a, const struct vec *files, struct vec *manifests)
{
	struct generator g = { .a = a, .manifests = manifests, .scripts = json_object(a) };

	vec_foreach (struct manifest *, m, manifests)
		if (ref_of(m->object).kind == KIND_CONFIG_MAP)
			map_set(a, &g.configmaps, manifest_key(a, ref_of(m->object)), m);
	vec_foreach (struct toolkit_document *, file, files) {
		if (str_ends(file->name, ".lua"))
			json_set_str(a, g.scripts, base_name(file->name), file->text);
		if (file_is_openapi(a, file))
			candidate_add(a, &g.documents, file);
		if (file_is_overlay(a, file))
			candidate_add(a, &g.overlays, file);
	}
	return g;
}

/* Returns the file for the ConfigMap `name` by the rules in configmaps.h, or NULL if there is no
 * unique match. */
static struct toolkit_document *document_find(const struct candidates *files,
	const struct manifest *api, const char *name, bool is_only_one)
{
	const struct vec named = multimap_get(&files->by_name, span_of(name));
	const struct vec beside = multimap_get(&files->by_folder, folder_of(api->file));

	/* Prefer the file that is named like the ConfigMap. If only one ConfigMap is wanted, fall
	 * back to the only file in the API's folder, and then to the only file anywhere. */
	if (named.n == 1)
		return named.at[0];
	if (is_only_one && beside.n == 1)
		return beside.at[0];
	return is_only_one && files->all.n == 1 ? files->all.at[0] : NULL;
}

static bool configmap_exists(const struct generator *g, const char *ns, const char *name)
{
	return map_get(
		&g->configmaps, manifest_key(g->a, (struct ref){ KIND_CONFIG_MAP, ns, name }));
}

static struct json *configmap_add(
	struct generator *g, const char *file, const char *ns, const char *name)
{
	struct manifest *m = arena_alloc(g->a, sizeof(*m));
	struct json *object = json_prune(json_format(g->a,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'namespace':%s}}",
		name, ns));

	*m = (struct manifest){ file, .object = object };
	vec_add(g->a, g->manifests, m);
	map_set(g->a, &g->configmaps, manifest_key(g->a, ref_of(object)), m);
	return object;
}

/* Generates each wanted ConfigMap that the manifests lack, from the matching file and the files
 * that it refers to. */
static void documents_add(struct generator *g, const struct manifest *m, const struct vec *names,
	const struct candidates *files)
{
	const char *ns = ref_of(m->object).ns;

	vec_foreach (const char *, name, names) {
		struct toolkit_document *file = document_find(files, m, name, names->n == 1);
		const uintptr_t address = (uintptr_t)file;
		const bool exists = configmap_exists(g, ns, name);
		struct json *entries;

		/* A file counts as used if it becomes the ConfigMap. An overlay counts even if its
		 * ConfigMap exists, so that it is not reported as unused. */
		if (file && (!exists || file_is_overlay(g->a, file)))
			map_set(g->a, &g->used, MAP_KEY(address), file);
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

	vec_foreach (const char *, name, &api->hooks)
		if (json_first(g->scripts) && !configmap_exists(g, ns, name))
			json_set(g->a, configmap_add(g, m->file, ns, name), "data",
				json_dup(g->a, g->scripts));
}

static bool file_is_used(const struct generator *g, const struct toolkit_document *file)
{
	const uintptr_t address = (uintptr_t)file;

	return map_get(&g->used, MAP_KEY(address));
}

struct vec configmaps_generate(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret)
{
	struct generator g = generator_new(a, files, manifests);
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
		documents_add(&g, m, &api.definitions, &g.documents);
		documents_add(&g, m, &api.overlays, &g.overlays);
		hooks_add(&g, m, &api);
	}
	vec_foreach (struct toolkit_document *, file, files)
		if (!file_is_used(&g, file))
			vec_add(a, &unused, file);
	return has_api ? overlay_files_reject(a, &unused, ret) : unused;
}
