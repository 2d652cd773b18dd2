#include "cli/manifests/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/manifests/apis.h"
#include "cli/manifests/diff/compare.h"
#include "cli/manifests/files.h"
#include "cli/manifests/logs.h"
#include "cli/manifests/overlay_files.h"
#include "cli/manifests/report.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

int exit_status_of(const struct err *err)
{
	return err->code == ERR_INVALID || err->code == ERR_LIMIT ? EXIT_WRONG : EXIT_FILES;
}

static int fail(const struct file_options *o, const struct err *err)
{
	(void)fprintf(stderr, "%s: %s\n", o->program, err->msg);
	return exit_status_of(err);
}

static int misuse(const struct file_options *o, const char *what)
{
	(void)fprintf(stderr, "%s: %s; see %s --help\n", o->program, what, o->program);
	return EXIT_USAGE;
}

static bool format_is_text(const struct file_options *o)
{
	return !o->format || str_eq(o->format, "text");
}

/* Prints `what` and the comma-separated names as one line, or nothing if there are no names. */
static void print_names(const char *what, const struct toolkit_names *names)
{
	for (size_t i = 0; i < names->n; i++)
		(void)printf(
			"%s%s%s", i ? ", " : what, names->at[i], i + 1 == names->n ? "\n" : "");
}

bool format_is_known(const struct file_options *o)
{
	return format_is_text(o) || str_eq(o->format, "json") || str_eq(o->format, "sarif") ||
	       str_eq(o->format, "github");
}

int diagnostics_report(
	struct arena *a, const struct file_options *o, const struct toolkit_diagnostics *list)
{
	if (format_is_text(o))
		report_print(a, list);
	else if (str_eq(o->format, "github"))
		vec_foreach (const struct toolkit_diagnostic *, d, &list->list)
			(void)puts(report_github(a, d));
	else
		(void)puts(
			str_eq(o->format, "json") ? report_json(a, list) : report_sarif(a, list));
	return list->errors > 0 || (o->strict && list->warnings > 0) ? EXIT_WRONG : EXIT_SUCCESS;
}

static void broken_links_warn(struct arena *a, const char *folder, struct toolkit_diagnostics *ret)
{
	const struct vec links = broken_links_find(a, folder);

	vec_foreach (const char *, name, &links) {
		struct reader r = {
			.a = a, .diagnostics = ret, .document = path_join(a, folder, name)
		};

		reader_warn(&r, "NotChecked", (struct place){ .path = "" },
			"is a symbolic link without a target; correct or remove it");
	}
}

static void scan_print(const struct toolkit_scan *scan)
{
	for (size_t i = 0; i < scan->n_documents; i++)
		(void)printf("%s: %s %s at %s/\n", scan->documents[i].document,
			scan->documents[i].title, scan->documents[i].version,
			scan->documents[i].base_path ? scan->documents[i].base_path : "?");
	print_names("needs Security: ", &scan->securities);
	print_names("the default Security can replace: ", &scan->optional);
	print_names("names schemes: ", &scan->schemes);
	if (scan->needs_default_security)
		(void)printf("needs the default Security\n");
	print_names("needs TargetEndpoint: ", &scan->endpoints);
	print_names("names throttling tier: ", &scan->tiers);
}

static size_t securities_and_limits_count(const struct vec *manifests)
{
	size_t n = 0;

	vec_foreach (const struct manifest *, m, manifests)
		n += ref_of(m->object).kind == KIND_SECURITY ||
		     ref_of(m->object).kind == KIND_RATE_LIMITING;
	return n;
}

/* Returns the path as one argument of a shell's command. */
static const char *path_for_shell(struct arena *a, const char *path)
{
	static const char plain[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-+./";
	struct str s;

	if (!path[strspn(path, plain)])
		return path;
	str_init(&s, a, strlen(path) * strlen("'\\''") + sizeof("''"));
	str_addc(&s, '\'');
	for (const char *c = path; *c; c++)
		if (*c == '\'')
			str_add(&s, "'\\''");
		else
			str_addc(&s, *c);
	str_addc(&s, '\'');
	return s.ptr;
}

/* Prints the command that checks the output of each kustomization among the files. */
static void kustomizations_note(
	struct arena *a, const struct file_options *o, const struct vec *files)
{
	vec_foreach (const struct toolkit_document *, file, files) {
		const char *slash = strrchr(file->name, '/');
		const char *name = slash ? slash + 1 : file->name;
		const char *folder =
			slash ? arena_dupn(a, file->name, (size_t)(slash - file->name)) : ".";

		if (str_eq(name, "kustomization.yaml") || str_eq(name, "kustomization.yml"))
			(void)fprintf(stderr,
				"note: %s is not applied; to check its result, run: kubectl kustomize %s | %s check -\n",
				file->name, path_for_shell(a, folder), o->program);
	}
}

/* Checks the documents that no API uses, then the manifests, and then each API with its documents.
 * Prints the diagnostics, and returns an exit status. */
static int files_check(struct arena *a, const struct file_options *o, const struct vec *files)
{
	struct toolkit_diagnostics found = { 0 };
	struct reader r = { .a = a, .diagnostics = &found, .document = "" };
	struct toolkit_inputs in;
	struct vec manifests = { 0 };
	const struct vec documents_and_overlays = files_sort(a, files, &manifests, &found);
	const struct json *policies;
	struct toolkit_scan scan;
	size_t apis, others;
	int status;

	in = overlay_files_apply(a, &documents_and_overlays);
	if (in.n_documents > TOOLKIT_MAX_DOCUMENTS)
		return misuse(o, "check accepts at most 1000 documents");
	policies = manifests_policies(a, &manifests);
	toolkit_check_inputs(a,
		&(struct toolkit_inputs){ .documents = in.documents,
			.n_documents = in.n_documents,
			.fields = policies },
		&scan);
	reader_add_all(&r, &scan.diagnostics, true);
	found.notes = scan.diagnostics.notes;
	changes_note(a, "the documents", &scan.changes, &found);
	if (o->is_complete && scan.n_documents > 0)
		loose_documents_check_references(a, &manifests, &scan, &found);
	manifests_check(a, &manifests, TOOLKIT_WARNING, &found);
	apis = apis_check(
		a, &manifests, o->is_complete ? OBJECTS_COMPLETE : OBJECTS_OPTIONAL, &found);
	for (size_t i = 0; i < o->n_paths; i++)
		broken_links_warn(a, o->paths[i], &found);
	status = diagnostics_report(a, o, &found);
	if (format_is_text(o))
		scan_print(&scan);
	if (format_is_text(o) && apis > 0)
		(void)printf("APIs in manifests: %zu\n", apis);
	others = securities_and_limits_count(&manifests);
	if (format_is_text(o) && apis == 0 && others > 0)
		(void)printf("Securities and RateLimitings in manifests: %zu\n", others);
	/* Do not report success if the files contained nothing to check. */
	if (files->n > 0 && in.n_documents + apis + others == 0 && !policies &&
		status == EXIT_SUCCESS)
		return fail(o,
			&(struct err){ .code = ERR_INVALID,
				.msg = "found no OpenAPI document, API, Security or RateLimiting" });
	return status;
}

int command_check(struct arena *a, const struct file_options *o)
{
	struct vec files = { 0 };
	int read_status = 0, status;
	struct err err;

	if (o->n_paths == 0 || !format_is_known(o))
		return misuse(
			o, "check needs files or folders; --format is text, json, sarif or github");
	for (size_t i = 0; i < o->n_paths; i++)
		if (!path_files_read(a, o->paths[i], &files, &err))
			read_status = fail(o, &err);
	status = files_check(a, o, &files);
	kustomizations_note(a, o, &files);
	return read_status ? read_status : status;
}

int command_diff(struct arena *a, const struct file_options *o)
{
	struct vec before = { 0 }, after = { 0 };
	struct toolkit_diagnostics changes = { 0 };
	struct err err;

	if (o->n_paths != 2 || !format_is_known(o))
		return misuse(o,
			"diff needs two files or folders; --format is text, json, sarif or github");
	if (!path_files_read(a, o->paths[0], &before, &err) ||
		!path_files_read(a, o->paths[1], &after, &err))
		return fail(o, &err);
	compare_files(a, &before, &after, &changes);
	return diagnostics_report(a, o, &changes);
}

int command_overlay(struct arena *a, const struct file_options *o)
{
	struct toolkit_diagnostics diagnostics = { 0 };
	struct vec files = { 0 };
	const char *text;
	struct err err;

	if (o->n_paths < 2 || path_is_folder(o->paths[0]))
		return misuse(o, "overlay needs the file of a document, and at least one overlay");
	for (size_t i = 0; i < o->n_paths; i++)
		if (!path_files_read(a, o->paths[i], &files, &err))
			return fail(o, &err);
	text = overlay_files_render(a, &files, &diagnostics);
	report_print(a, &diagnostics);
	(void)fputs(text ? text : "", stdout);
	return text ? EXIT_SUCCESS : EXIT_WRONG;
}

int command_learn(struct arena *a, const struct file_options *o)
{
	const char *text;
	struct err err;

	if (o->n_paths < 2)
		return misuse(o, "learn needs the folder of an API, and at least one access log");
	text = logs_learn(a, o->paths, o->document, &err);
	if (!text)
		return fail(o, &err);
	(void)fputs(text, stdout);
	return EXIT_SUCCESS;
}
