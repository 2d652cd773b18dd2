#include "cli/manifests/overlay_files.h"

#include "cli/manifests/parts.h"
#include "compiler/document/openapi.h"
#include "compiler/document/overlay.h"
#include "compiler/merge/merge.h"
#include "compiler/openapi/reader.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

bool file_is_overlay(struct arena *a, struct toolkit_document *file)
{
	struct err ignored;

	return toolkit_parse(a, file, &ignored) && json_get(file->root, "overlay") &&
	       !file_has_version(file);
}

struct toolkit_inputs overlay_files_apply(struct arena *a, const struct vec *files)
{
	struct toolkit_document *documents = arena_alloc(a, (files->n + 1) * sizeof(*documents));
	struct vec overlays = { 0 }, names = { 0 };

	vec_foreach (struct toolkit_document *, file, files)
		if (file_is_overlay(a, file)) {
			vec_add(a, &overlays, file);
		} else {
			documents[names.n] = *file;
			vec_add(a, &names, arena_dup(a, file->name));
		}
	overlays_apply(a, &overlays, documents, &names);
	return (struct toolkit_inputs){ .documents = documents, .n_documents = names.n };
}

struct vec overlay_files_reject(
	struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret)
{
	struct vec others = { 0 };

	vec_foreach (struct toolkit_document *, file, files) {
		struct reader r = { .a = a, .diagnostics = ret, .document = file->name };

		if (file_is_overlay(a, file))
			reader_warn(&r, "OverlayUnused", (struct place){ .path = "" },
				"no API uses this overlay; add the file's name, without its extension, to spec.definition.overlays");
		else
			vec_add(a, &others, file);
	}
	return others;
}

const char *overlay_files_render(
	struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret)
{
	const struct vec first = { .at = files->at, .n = 1 };
	const struct vec overlays = { .at = files->at + 1, .n = files->n - 1 };
	struct toolkit_document *d = documents_assemble(a, "", &first, REACH_NEARBY).at[0];
	struct reader r = { .a = a, .diagnostics = ret, .document = d->name };
	struct vec names = { 0 };

	if (d->root && !file_has_version(d)) {
		reader_refuse(&r, "UnsupportedVersion", (struct place){ .path = "" },
			"is not an OpenAPI document; name the document first, and then its overlays");
		return NULL;
	}
	vec_add(a, &names, arena_dup(a, d->name));
	overlays_apply(a, &overlays, d, &names);
	return openapi_parse(&r, d) ? yaml_text_as_written(a, d->root, d->lines) : NULL;
}
