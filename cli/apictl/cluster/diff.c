/* `apictl diff NAME --from-file=FILE`: compares local documents with those that an API serves. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/document.h"
#include "cli/apictl/cluster/view.h"
#include "cli/apictl/portal/lookup.h"
#include "cli/apictl/portal/session.h"
#include "cli/manifests/commands.h"
#include "cli/manifests/diff/compare.h"
#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns a copy of the API that uses the documents saved for this image digest, or those of its
 * spec if digest is NULL. */
static const struct json *api_copy_for_digest(
	struct arena *a, const struct json *api, const char *digest)
{
	struct json *copy = json_dup(a, api);

	json_remove(json_sub(a, copy, "spec"), "image");
	json_set_str(a, json_sub(a, copy, "spec"), "rollbackTo", digest);
	return copy;
}

/* Substitutes local documents for the API's ConfigMaps in the view. Fills `files` with the path for
 * each ConfigMap's name. */
static bool documents_replace(
	struct view *v, const struct vec *paths, struct json *files, struct err *err)
{
	struct arena *a = v->cli->arena;
	const struct cluster c = view_cluster(v);
	const struct vec names = compare_definitions(&c, ref_of(v->api));
	struct json *maps = json_object(a);
	struct vec documents = { 0 };

	if (names.n == 0)
		return err_set(err, ERR_INVALID,
			"API \"%s\" has no document; compare two versions of its manifest with apictl diff OLD NEW",
			ref_of(v->api).name);
	if (names.n != paths->n)
		return err_set(err, ERR_INVALID,
			"API \"%s\" has %zu document%s; give one --from-file for each, in the order of its spec",
			ref_of(v->api).name, names.n, names.n == 1 ? "" : "s");
	if (!document_read_all(a, paths, &documents, err))
		return false;
	vec_foreach (const struct document *, d, &documents) {
		json_set_str(a, files, names.at[d_i], d->path);
		json_set(a, maps, names.at[d_i], document_content(a, d, d->key));
	}
	v->config_maps = maps;
	return true;
}

/* Asks the portal which clients have called the broken operations, and adds them to `changes`. */
static bool callers_add(struct cli *cli, const struct args *args, const struct vec *broken,
	struct toolkit_diagnostics *changes, struct err *err)
{
	struct portal p;
	bool ok = true;

	if (!session_open(cli, args, &p, err))
		return false;
	vec_foreach (const struct broken_document *, d, broken) {
		const struct json *api, *usage;

		ok = ok &&
		     api_find_served(&p, &(struct args){ .name = d->title, .version = d->version },
			     (struct ref){ KIND_API, cli->ns, args->names.at[0] }, &api, err) &&
		     portal_get(&p, SITE,
			     arena_printf(cli->arena, "/apis/%s/clients", json_get_str(api, "id")),
			     &usage, err);
		if (ok)
			compare_name_callers(cli->arena, d, usage, changes);
	}
	portal_close(&p);
	return ok;
}

/* Compares the local documents with those that the API serves. If the API's last edit has not been
 * rolled out, the documents saved for the running image are used. */
static bool changes_find(struct cli *cli, const struct args *args, struct toolkit_diagnostics *ret,
	struct vec *ret_broken, struct err *err)
{
	const char *digest;
	struct json *files = json_object(cli->arena);
	struct view old, edited;
	struct cluster before;
	bool ok;

	if (!view_open(cli, args->names.at[0], &old, err))
		return false;
	edited = old;
	edited.api = api_copy_for_digest(cli->arena, old.api, NULL);
	digest = api_image_digest(json_path(old.api, "status", "image", NULL));
	if (!old.is_served && api_history_find(old.api, digest))
		old.api = api_copy_for_digest(cli->arena, old.api, digest);
	before = view_cluster(&old);
	ok = documents_replace(&edited, &args->files, files, err) &&
	     compare_clusters(
		     &before, view_cluster(&edited), ref_of(old.api), files, ret, ret_broken, err);
	/* A failed read looks like a missing object to the comparison, so its error takes
	 * precedence. */
	if (!old.has_failed && !edited.has_failed)
		return ok;
	*err = old.has_failed ? old.err : edited.err;
	return false;
}

bool diff_run(struct cli *cli, const struct args *args, struct err *err)
{
	const struct file_options o = { .format = args->format, .strict = args->strict };
	struct toolkit_diagnostics changes = { 0 };
	struct vec broken = { 0 };
	struct err why;
	bool ok;

	if (args->names.n != 1 || !format_is_known(&o))
		return cli_misused(cli, err,
			"--from-file needs the name of one API; --format is text, json, sarif or github");
	if (!changes_find(cli, args, &changes, args->environment ? &broken : NULL, err))
		return false;
	if (changes.errors > 0 && !args->environment)
		vec_add(cli->arena, &changes.notes,
			arena_dup(
				cli->arena, "with --environment=ENV, a portal names the callers"));
	ok = broken.n == 0 || callers_add(cli, args, &broken, &changes, &why);
	cli->status = diagnostics_report(cli->arena, &o, &changes);
	return ok || err_set(err, ERR_INVALID, "the callers are not known: %.400s", why.msg);
}
