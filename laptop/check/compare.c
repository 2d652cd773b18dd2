#include "laptop/check/compare.h"

#include "laptop/check/versions.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "toolkit/diff/diff.h"
#include "toolkit/openapi/reader.h"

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

	if (olds.n == 0 || news.n == 0)
		reader_refuse(&(struct reader){ .a = a, .diagnostics = ret, .document = "" },
			"NotCompared", (struct place){ .path = "" },
			"one side has no OpenAPI document and no API; check both paths");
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
