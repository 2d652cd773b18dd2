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
	struct toolkit_diagnostics found = { 0 };
	struct vec *manifests = arena_alloc(a, sizeof(*manifests)), versions = { 0 };
	const struct vec plain = files_sort(a, files, manifests, &found);
	struct manifest_set *set = arena_alloc(a, sizeof(*set));

	reader_add_all(
		&(struct reader){ .a = a, .diagnostics = ret, .document = "" }, &found, false);
	*set = (struct manifest_set){ a, .manifests = manifests };
	vec_foreach (const struct manifest *, m, manifests) {
		if (!manifest_is_api(m))
			continue;
		struct version *v = arena_alloc(a, sizeof(*v));

		*v = (struct version){ ref_of(m->object), m->file, m, .set = set };
		vec_add(a, &versions, v);
	}
	if (versions.n == 0)
		documents_add(a, &plain, &versions);
	return versions;
}

struct version version_resolve(
	struct arena *a, const struct version *v, struct toolkit_diagnostics *ret)
{
	struct version whole = *v;

	if (!v->manifest)
		return whole;
	struct inputs *in = arena_alloc(a, sizeof(*in));

	whole.cluster = api_resolve(a, v->set, v->manifest, in, ret);
	whole.resolved = in;
	whole.inputs = declared_inputs(whole.cluster, in);
	whole.shared_gateway = in->api.shared_gateway;
	whole.has_route = in->api.ingress_hostname || in->api.http_route.is_set;
	return whole;
}
