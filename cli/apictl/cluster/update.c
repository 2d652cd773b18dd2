#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/document.h"
#include "cli/apictl/cluster/precheck.h"
#include "cli/apictl/cluster/publish.h"
#include "compiler/merge/configmap.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

static bool same_number(
	const struct args *args, size_t documents, size_t definitions, struct err *err)
{
	if (documents == definitions)
		return true;
	if (definitions == 0)
		return err_set(err, ERR_INVALID,
			"API \"%s\" has only routes; to give it a document, set spec.definition in its manifest",
			args->name);
	return err_set(err, ERR_INVALID,
		"API \"%s\" has %zu document%s, but %zu --from-file %s given; give all documents in "
		"the order of the API's spec, or use apictl add with --override",
		args->name, definitions, definitions == 1 ? "" : "s", documents,
		documents == 1 ? "is" : "are");
}

static bool update_documents(
	struct cli *cli, const struct vec *documents, const struct vec *names, struct err *err)
{
	const struct json *live = NULL;

	for (size_t i = 0; i < documents->n; i++)
		if (!publish_get(cli, KIND_CONFIG_MAP, names->at[i], &live, err) ||
			!publish_document(cli, names->at[i], documents->at[i], live, err))
			return false;
	return true;
}

static bool stored_document_read(struct arena *a, const struct json *map, struct document *d)
{
	struct toolkit_document *whole = arena_alloc(a, sizeof(*whole));
	struct err ignored;
	size_t entries;

	if (!data_only_entry(a, map, &d->key, &whole->text, &whole->n, &entries) &&
		!configmap_merge(a, map, arena_printf(a, "%s/", d->path), whole, &ignored))
		return false;
	whole->name = d->path;
	d->whole = whole;
	return true;
}

/* New settings are checked against the documents in the cluster. One that cannot be read is left to
 * the operator, which names it in the status. */
static bool documents_get(
	struct cli *cli, const struct vec *names, struct vec *ret, struct err *err)
{
	vec_foreach (const char *, name, names) {
		struct document *d = arena_alloc(cli->arena, sizeof(*d));
		const struct json *map;

		if (!publish_get(cli, KIND_CONFIG_MAP, name, &map, err))
			return false;
		d->path = arena_printf(cli->arena, "configmap/%s", name);
		if (!map || !stored_document_read(cli->arena, map, d)) {
			ret->n = 0;
			break;
		}
		vec_add(cli->arena, ret, d);
	}
	return true;
}

bool update_run(struct cli *cli, const struct args *args, struct err *err)
{
	const bool settings = args->backends.n > 0 || args->base_path || args->published_version ||
			      args->securities.n > 0;
	struct json *body = publish_api_body(cli->arena, cli, args);
	const bool spec = json_len(json_get(body, "spec")) > 0;
	struct vec documents = { 0 };
	struct vec stored = { 0 };
	struct vec names = { 0 };
	const struct json *api = NULL;

	if (!publish_check_args(cli, args, err))
		return false;
	if (!args->files.n && !spec)
		return err_set(err, ERR_INVALID,
			"nothing to update; name a document with --from-file=FILE");
	if (!document_read_all(cli->arena, &args->files, &documents, err) ||
		!publish_get_api(cli, args->name, &api, err))
		return false;
	if (documents.n && publish_followed_service(api))
		return err_set(err, ERR_INVALID,
			"API \"%s\" gets its document from Service \"%s\"; deploy that service, or use apictl add with --override",
			args->name, publish_followed_service(api));
	publish_definitions(cli->arena, api, &names);
	if (documents.n && !same_number(args, documents.n, names.n, err))
		return false;
	if (settings && !documents.n && !documents_get(cli, &names, &stored, err))
		return false;
	if (!precheck_api(cli, body, api, documents.n ? &documents : &stored, err) ||
		!update_documents(cli, &documents, &names, err) ||
		(spec && !publish_object(cli, body, api, err)))
		return false;
	publish_warn_of_rollback(api);
	publish_name_next_step(cli, args->name);
	return true;
}
