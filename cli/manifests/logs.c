#include "cli/manifests/logs.h"

#include <errno.h>
#include <stdio.h>

#include "cli/manifests/files.h"
#include "cli/manifests/report.h"
#include "cli/manifests/versions.h"
#include "compiler/document/openapi.h"
#include "compiler/learn/learn.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_LINE = 16 * 1024, /* a gateway writes at most 4,096 bytes */
};

/* A document that the logged calls may belong to. */
struct candidate {
	const char *name; /* of the document's ConfigMap or file */
	const char *api;  /* the name of its API, or NULL if the files have no manifest */
	bool api_has_other_documents;
	bool has_logged_calls;
	struct learner *learner;
};

static void candidates_add(
	struct arena *a, const struct version *v, struct vec *to, struct toolkit_diagnostics *ret)
{
	struct toolkit_inputs *in = arena_alloc(a, sizeof(*in));

	*in = version_resolve(a, v, ret).inputs;
	for (size_t i = 0; i < in->n_documents; i++) {
		struct model *m = openapi_read(a, &in->documents[i], in, ret);
		const char *name = basename(in->documents[i].name);
		struct candidate *c = arena_alloc(a, sizeof(*c));

		if (!m || ret->errors > 0)
			return;
		if (m->is_stub)
			continue;
		c->name = strrchr(name, '#') ? strrchr(name, '#') + 1 : name;
		c->api = v->ref.name;
		c->api_has_other_documents = in->n_documents > 1;
		c->learner = learner_new(m);
		vec_add(a, to, c);
	}
}

static bool candidates_read(struct arena *a, const char *folder, struct vec *ret, struct err *err)
{
	struct toolkit_diagnostics *diagnostics = arena_alloc(a, sizeof(*diagnostics));
	struct vec all = { 0 }, files = { 0 }, versions;

	if (!path_files_read(a, folder, &all, err))
		return false;
	/* Skip empty files: with `> overlay.yaml`, the shell has already created the output file in
	 * this folder. */
	vec_foreach (struct toolkit_document *, file, &all)
		if (file->n > 0)
			vec_add(a, &files, file);
	versions = versions_find(a, &files, diagnostics);
	vec_foreach (const struct version *, v, &versions)
		candidates_add(a, v, ret, diagnostics);
	if (diagnostics->errors == 0)
		return ret->n > 0 ||
		       err_set(err, ERR_INVALID, "%s has no OpenAPI document", folder);
	report_print(a, diagnostics);
	return err_set(err, ERR_INVALID, "%s: correct the errors above", folder);
}

/* Passes a log line to each learner. kubectl may put a pod's name or a time before the JSON, and
 * includes nginx's own lines. */
static void line_read(const char *text, const struct vec *candidates)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *start = strchr(text, '{');
	struct err ignored;
	const struct json *line = start ? json_parse(a, start, strlen(start), &ignored) : NULL;
	const char *member = json_get_str(line, "member");

	/* Two members of a shared gateway may have the same title and version. */
	vec_foreach (struct candidate *, c, candidates)
		if (!member || !c->api || str_eq(member, c->api))
			c->has_logged_calls |= learner_read(c->learner, line);
}

static bool log_read(const char *path, const struct vec *candidates, struct err *err)
{
	FILE *f = fopen(str_eq(path, "-") ? "/dev/stdin" : path, "re");
	char line[MAX_LINE];
	bool ok;

	while (f && fgets(line, sizeof(line), f))
		line_read(line, candidates);
	ok = (f && !ferror(f)) ||
	     err_set(err, ERR_UNAVAILABLE, "%s: %s", path, strerrordesc_np(errno));
	if (f)
		(void)fclose(f);
	return ok;
}

const char *logs_learn(struct arena *a, char *const *paths, const char *document, struct err *err)
{
	const struct candidate *chosen = NULL;
	struct vec candidates = { 0 };
	const char *names = NULL;
	size_t n = 0;

	if (!candidates_read(a, *paths, &candidates, err))
		return NULL;
	while (*++paths)
		if (!log_read(*paths, &candidates, err))
			return NULL;
	vec_foreach (const struct candidate *, c, &candidates) {
		if (c->has_logged_calls)
			names = names ? arena_printf(a, "%s, %s", names, c->name) : c->name;
		if (c->has_logged_calls && (!document || str_eq(document, c->name))) {
			chosen = c;
			n++;
		}
	}
	if (chosen && n == 1)
		return learner_overlay(
			chosen->learner, chosen->api_has_other_documents ? chosen->name : NULL);
	if (names)
		err_set(err, ERR_INVALID,
			"the logs have calls of %.300s; choose one with --document NAME", names);
	else
		err_set(err, ERR_INVALID,
			"the logs have no call with the title and version of these documents; save the gateway's standard output, as uncompressed UTF-8");
	return NULL;
}
