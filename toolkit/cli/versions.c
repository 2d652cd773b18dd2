#include "toolkit/cli/versions.h"

#include "lib/base/arena.h"
#include "toolkit/cli/configmaps.h"
#include "toolkit/cli/manifest.h"
#include "toolkit/cli/overlay_files.h"
#include "toolkit/cli/parts.h"

static void documents_add(struct arena *a, const struct vec *files, struct vec *versions)
{
	struct version *v = arena_alloc(a, sizeof(*v));

	v->inputs = overlay_files_apply(a, files);
	v->file = v->inputs.documents[0].name;
	if (v->inputs.n_documents > 0)
		vec_add(a, versions, v);
}

struct vec versions_find(struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret)
{
	struct vec manifests = { 0 }, plain = { 0 }, versions = { 0 };

	vec_foreach (struct toolkit_document *, file, files)
		if (!manifests_add(a, file, &manifests))
			vec_add(a, &plain, file);
	plain = documents_assemble(a, "", &plain, REACH_NEARBY);
	plain = configmaps_generate(a, &plain, &manifests, &(struct toolkit_diagnostics){ 0 });
	vec_foreach (const struct manifest *, m, &manifests) {
		struct version *v = arena_alloc(a, sizeof(*v));

		if (ref_of(m->object).kind != KIND_API)
			continue;
		*v = (struct version){ ref_of(m->object), m->file,
			manifest_inputs(a, &manifests, m, ret) };
		vec_add(a, &versions, v);
	}
	if (versions.n == 0)
		documents_add(a, &plain, &versions);
	return versions;
}
