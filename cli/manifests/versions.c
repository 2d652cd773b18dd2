#include "cli/manifests/versions.h"

#include "api-svc/inputs/inputs.h"
#include "cli/manifests/apis.h"
#include "cli/manifests/declared.h"
#include "cli/manifests/overlay_files.h"
#include "lib/base/arena.h"

/* Adds one version that consists of all the documents, for files that contain no API manifest. */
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
	struct vec manifests = { 0 }, versions = { 0 };
	const struct vec plain =
		files_sort(a, files, &manifests, &(struct toolkit_diagnostics){ 0 });
	struct manifest_set set = { a, .manifests = &manifests };

	vec_foreach (const struct manifest *, m, &manifests) {
		if (!manifest_is_api(m))
			continue;
		struct version *v = arena_alloc(a, sizeof(*v));
		struct inputs *in = arena_alloc(a, sizeof(*in));
		const struct cluster *c = api_resolve(&set, m, in, ret);

		*v = (struct version){ ref_of(m->object), m->file, declared_inputs(c, in),
			in->api.shared_gateway,
			in->api.ingress_hostname || in->api.http_route.is_set, c, in };
		vec_add(a, &versions, v);
	}
	if (versions.n == 0)
		documents_add(a, &plain, &versions);
	return versions;
}
