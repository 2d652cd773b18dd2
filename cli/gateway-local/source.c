#include "cli/gateway-local/source.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "api-svc/reconcile.h"
#include "cli/gateway-local/pod.h"
#include "cli/gateway-local/process.h"
#include "cli/manifests/apis.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/files.h"
#include "cli/manifests/folder.h"
#include "cli/manifests/manifest.h"
#include "cli/manifests/report.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The file options of toolkit build. */
static const struct {
	const char *flag;
	const char *variable;
	const char *default_path;
} option_files[] = {
	{ "--conf", "GATEWAY_CONF", "/etc/gateway/conf.yaml" },
	{ "--policy", "GATEWAY_POLICY", "/etc/gateway/policies.yaml" },
};

/* Returns the path for option i, or NULL if there is no such file. */
static const char *option_file(size_t i)
{
	const char *file = getenv(option_files[i].variable);

	if (!str_empty(file))
		return file;
	return access(option_files[i].default_path, F_OK) == 0 ? option_files[i].default_path
							       : NULL;
}

static void version_add(struct str *text, const char *path)
{
	struct file_version v = { 0 };

	(void)file_has_changed(path, &v);
	str_addf(text, "%s %llu %lld %lld.%lld\n", path, (unsigned long long)v.inode,
		(long long)v.size, (long long)v.modified_s, (long long)v.modified_ns);
}

const char *source_version(struct arena *a, const struct source *s)
{
	const struct vec paths = paths_list(a, s->path);
	struct str text;

	str_init(&text, a, JSON_MAX_TEXT);
	vec_foreach (const char *, path, &paths)
		version_add(&text, path);
	for (size_t i = 0; i < ARRAY_LEN(option_files); i++)
		if (option_file(i))
			version_add(&text, option_file(i));
	return text.ptr;
}

/* ---- documents alone ---- */

static int documents_compile(const struct source *s, const char *dir)
{
	const char *argv[5 + 2 * ARRAY_LEN(option_files)] = { s->toolkit, "build", s->path, dir };
	size_t n = 4;
	int status;

	for (size_t i = 0; i < ARRAY_LEN(option_files); i++)
		if (option_file(i)) {
			argv[n++] = option_files[i].flag;
			argv[n++] = option_file(i);
		}
	status = process_run(argv);
	if (status != 0)
		(void)fputs(
			"gateway: its file for --conf is $GATEWAY_CONF or /etc/gateway/conf.yaml; manifests in the folder replace that file\n",
			stderr);
	return status;
}

/* ---- manifests ---- */

static int fail(const struct err *err)
{
	(void)fprintf(stderr, "gateway: %s\n", err->msg);
	return EXIT_FAILURE;
}

static int manifests_compile(struct arena *a, struct source *s, const struct vec *manifests,
	const char *dir, struct json *env)
{
	const struct manifest *api;
	struct preview preview;
	struct cluster c;
	const char *text;
	struct err err;

	api = manifests_choose_api(a, manifests, (struct ref){ .name = s->api }, &text);
	if (!text)
		err_set(&err, ERR_INVALID, "%s has no API and no OpenAPI document: add one",
			s->path);
	else if (!api)
		err_set(&err, ERR_INVALID,
			"a gateway serves one API: choose one of %.300s with --api NAME", text);
	if (!api)
		return fail(&err);
	c = cluster_of_namespace(
		namespaces_of_manifests(a, manifests), ref_of(api->object).ns, s->key_seed);
	cluster_preview(&c, cluster_ref(api->object), &preview);
	vec_foreach (const char *, problem, &c.problems)
		(void)fprintf(stderr, "%s\n", problem);
	if (!preview.contract)
		return EXIT_FAILURE;
	text = toolkit_contract_text(a, preview.contract);
	if (!file_write(a, arena_printf(a, "%s/contract.json", dir), text, strlen(text), &err) ||
		!pod_unpack(&c, cluster_ref(api->object).ns, &preview.pod, dir, env, &err))
		return fail(&err);
	s->ns = arena_dup(s->arena, ref_of(api->object).ns);
	return EXIT_SUCCESS;
}

int source_compile(struct arena *a, struct source *s, const char *dir, struct json *env)
{
	struct toolkit_diagnostics diagnostics = { 0 };
	struct vec manifests = { 0 }, paths = { 0 };
	struct err err;

	vec_add(a, &paths, arena_dup(a, s->path));
	if (!manifests_read(a, &paths, &manifests, &diagnostics, &err))
		return fail(&err);
	if (manifests.n == 0)
		return documents_compile(s, dir);
	manifests_check(a, &manifests, TOOLKIT_ERROR, &diagnostics);
	(void)apis_check(a, &manifests, OBJECTS_IGNORED, &diagnostics);
	report_print(a, &diagnostics);
	return diagnostics.errors > 0 ? EXIT_FAILURE
				      : manifests_compile(a, s, &manifests, dir, env);
}
