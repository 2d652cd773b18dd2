#include "toolkit/cli/compare.h"

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "toolkit/cli/configmaps.h"
#include "toolkit/cli/manifest.h"
#include "toolkit/cli/overlay_files.h"
#include "toolkit/cli/parts.h"
#include "toolkit/diff/diff.h"
#include "toolkit/openapi/reader.h"

/* An API in one of its two versions. */
struct version {
	struct ref ref;	  /* without a name if the files have only documents */
	const char *file; /* of its manifest */
	struct toolkit_inputs inputs;
};

static void documents_add(struct arena *a, const struct vec *files, struct vec *versions)
{
	struct version *v = arena_alloc(a, sizeof(*v));

	v->inputs = overlay_files_apply(a, files);
	v->file = v->inputs.documents[0].name;
	if (v->inputs.n_documents > 0)
		vec_add(a, versions, v);
}

static struct vec versions_find(
	struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret)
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
	if (versions.n == 0)
		reader_refuse(&(struct reader){ .a = a, .diagnostics = ret, .document = "" },
			"NotCompared", (struct place){ .path = "" },
			"one side has no OpenAPI document and no API; check both paths");
	return versions;
}

static const struct version *successor_find(const struct version *old, const struct vec *versions)
{
	vec_foreach (const struct version *, v, versions)
		if (str_eq(v->ref.name, old->ref.name) && str_eq(v->ref.ns, old->ref.ns))
			return v;
	return NULL;
}

static void versions_compare(struct arena *a, const struct version *old,
	const struct version *fresh, struct toolkit_diagnostics *ret)
{
	struct toolkit_diagnostics found = { 0 };

	toolkit_diff(a, &old->inputs, &fresh->inputs, &found);
	vec_foreach (struct toolkit_diagnostic *, d, &found.list) {
		if (!*d->document)
			d->document = fresh->file;
		vec_add(a, &ret->list, d);
	}
	ret->errors += found.errors;
	ret->warnings += found.warnings;
}

void compare_files(struct arena *a, const struct vec *before, const struct vec *after,
	struct toolkit_diagnostics *ret)
{
	const struct vec olds = versions_find(a, before, ret), news = versions_find(a, after, ret);

	if (ret->errors > 0)
		return;
	vec_foreach (const struct version *, old, &olds) {
		const struct version *fresh =
			olds.n == 1 && news.n == 1 ? news.at[0] : successor_find(old, &news);
		struct reader r = { .a = a, .diagnostics = ret, .document = old->file };

		if (fresh)
			versions_compare(a, old, fresh, ret);
		else if (old->ref.name)
			reader_refuse(&r, "OperationRemoved",
				(struct place){ .path = arena_printf(a, "API %s", old->ref.name) },
				"was removed, with all of its operations");
		else
			reader_refuse(&r, "NotCompared", (struct place){ .path = "" },
				"has no API, and the new files have several; compare one API at a time");
	}
}
