#include "laptop/source.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "api-svc/reconcile.h"
#include "laptop/cluster.h"
#include "laptop/pod.h"
#include "laptop/process.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "toolkit/cli/configmaps.h"
#include "toolkit/cli/files.h"
#include "toolkit/cli/manifest.h"
#include "toolkit/cli/overlay_files.h"
#include "toolkit/cli/report.h"

/* The options of toolkit build: name, variable, usual file. */
static const char *const option_files[][3] = {
	{ "--conf", "GATEWAY_CONF", "/etc/gateway/conf.yaml" },
	{ "--policy", "GATEWAY_POLICY", "/etc/gateway/policies.yaml" },
};

/* NULL: there is none. */
static const char *option_file(size_t i)
{
	const char *file = getenv(option_files[i][1]);

	if (!str_empty(file))
		return file;
	return access(option_files[i][2], F_OK) == 0 ? option_files[i][2] : NULL;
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
			argv[n++] = option_files[i][0];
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

static bool api_choose(struct arena *a, const struct source *s, const struct vec *manifests,
	struct ref *ret, struct err *err)
{
	const char *names = NULL;
	size_t n = 0;

	vec_foreach (const struct manifest *, m, manifests) {
		const struct ref ref = ref_of(m->object);

		if (ref.kind != KIND_API || !ref.name)
			continue;
		names = names ? arena_printf(a, "%s, %s", names, ref.name) : ref.name;
		if (!s->api || str_eq(s->api, ref.name)) {
			*ret = (struct ref){ KIND_API, ref.ns ? ref.ns : "default", ref.name };
			n++;
		}
	}
	if (!names)
		return err_set(err, ERR_INVALID, "%s has no API and no OpenAPI document: add one",
			s->path);
	return n == 1 ||
	       err_set(err, ERR_INVALID,
		       "a gateway serves one API: choose one of %.300s with --api NAME", names);
}

static bool api_names_namespace(const struct vec *manifests, struct ref api)
{
	vec_foreach (const struct manifest *, m, manifests)
		if (ref_eq(ref_of(m->object), api))
			return true;
	return false;
}

/* As in toolkit check, every APIPolicy applies to an API without a namespace. */
static const struct json *policy_for_all_namespaces(struct arena *a, const struct json *policy)
{
	struct json *copy = json_dup(a, policy);

	json_remove(json_sub(a, copy, "spec"), "namespaces");
	return copy;
}

/* The API is compiled from its documents, even if it names an image. */
static struct cluster cluster_make(
	struct arena *a, const struct source *s, const struct vec *manifests, struct ref api)
{
	struct cluster c = { .arena = a };
	struct json *object;

	cluster_apply(&c,
		json_format(a,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s},'stringData':{'key':%s}}",
			SECURITY_KEYS_SECRET, s->key_seed),
		CLUSTER_SYSTEM_NAMESPACE);
	vec_foreach (const struct manifest *, m, manifests)
		if (ref_of(m->object).kind == KIND_API_POLICY &&
			!api_names_namespace(manifests, api))
			cluster_apply(&c, policy_for_all_namespaces(a, m->object), api.ns);
		else
			cluster_apply(&c, m->object, api.ns);
	object = json_dup(a, cluster_get(&c, api));
	json_remove(json_sub(a, object, "spec"), "image");
	json_remove(json_sub(a, object, "spec"), "rollbackTo");
	cluster_apply(&c, object, api.ns);
	return c;
}

static int manifests_compile(struct arena *a, const struct source *s, const struct vec *manifests,
	const char *dir, struct json *env)
{
	struct ref api = { KIND_NONE, NULL, NULL };
	struct preview preview;
	struct cluster c;
	const char *text;
	struct err err;

	if (!api_choose(a, s, manifests, &api, &err))
		return fail(&err);
	c = cluster_make(a, s, manifests, api);
	cluster_preview(&c, api, &preview);
	if (!preview.contract)
		return EXIT_FAILURE;
	text = toolkit_contract_text(a, preview.contract);
	if (!file_write(a, arena_printf(a, "%s/contract.json", dir), text, strlen(text), &err) ||
		!pod_unpack(&c, api.ns, &preview.pod, dir, env, &err))
		return fail(&err);
	return EXIT_SUCCESS;
}

/* A broken manifest or document must not pass for a file that is not needed. Without manifests,
 * toolkit build reports the documents. */
static bool file_parse(
	struct arena *a, struct toolkit_document *file, bool has_manifests, struct err *err)
{
	struct err of_all;

	if (str_ends(file->name, ".lua") || (!has_manifests && !strstr(file->text, "apiVersion")) ||
		toolkit_parse(a, file, err))
		return true;
	if (!yaml_parse_all(a, file->text, file->n, &of_all))
		*err = of_all;
	return err_wrap(err, "%s", file->name);
}

/* The documents with their other files, and the scripts. */
static struct vec files_assemble(struct arena *a, const struct vec *files)
{
	struct vec texts = { 0 };
	struct vec all;

	vec_foreach (struct toolkit_document *, file, files)
		if (!str_ends(file->name, ".lua"))
			vec_add(a, &texts, file);
	all = documents_assemble(a, "", &texts, REACH_NEARBY);
	vec_foreach (struct toolkit_document *, file, files)
		if (str_ends(file->name, ".lua"))
			vec_add(a, &all, file);
	return all;
}

static void api_add_default(struct arena *a, const struct vec *files, struct vec *manifests)
{
	struct manifest *api = arena_alloc(a, sizeof(*api));
	struct json *names = json_array(a);
	struct json *overlays = json_array(a);

	vec_foreach (const struct manifest *, m, manifests)
		if (ref_of(m->object).kind == KIND_API)
			return;
	vec_foreach (struct toolkit_document *, file, files)
		if (file_is_openapi(a, file))
			json_add_str(a, names, configmap_name_of(a, file->name));
		else if (file_is_overlay(a, file))
			json_add_str(a, overlays, configmap_name_of(a, file->name));
	*api = (struct manifest){ "",
		json_format(a,
			"{'apiVersion':%s,'kind':'API','metadata':{'name':'local'},"
			"'spec':{'replicas':1,'definition':{'swaggerConfigmapNames':%j,'overlays':%j}}}",
			kind_info(KIND_API)->api_version, names, overlays) };
	if (json_len(names) > 0)
		vec_add(a, manifests, api);
}

int source_compile(struct arena *a, const struct source *s, const char *dir, struct json *env)
{
	const struct vec paths = paths_list(a, s->path);
	struct toolkit_diagnostics diagnostics = { 0 };
	struct vec manifests = { 0 }, files = { 0 };
	struct err err;

	vec_foreach (const char *, path, &paths) {
		struct toolkit_document *file = arena_alloc(a, sizeof(*file));

		if (!document_file_read(a, path, file, &err))
			return fail(&err);
		if (!manifests_add(a, file, &manifests))
			vec_add(a, &files, file);
	}
	vec_foreach (struct toolkit_document *, file, &files)
		if (!file_parse(a, file, manifests.n > 0, &err))
			return fail(&err);
	if (manifests.n == 0)
		return documents_compile(s, dir);
	files = files_assemble(a, &files);
	api_add_default(a, &files, &manifests);
	(void)configmaps_generate(a, &files, &manifests, &diagnostics);
	(void)manifests_check(a, &manifests, TOOLKIT_ERROR, &diagnostics);
	report_print(a, &diagnostics);
	return diagnostics.errors > 0 ? EXIT_FAILURE
				      : manifests_compile(a, s, &manifests, dir, env);
}
