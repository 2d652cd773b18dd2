#include "api-svc/inputs/rollback_rules.h"

#include "api-svc/inputs/inputs.h"
#include "compiler/diff/restored.h"
#include "compiler/diff/rollback.h"
#include "compiler/openapi/reader.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

/* Returns the names of the ConfigMaps with the newest image's documents. */
static const struct json *newest_config_maps(const struct inputs *in)
{
	return json_get(
		json_first(json_path(in->world->root, "status", "history", NULL)), "documents");
}

void rollback_rules_need(const struct inputs *in, struct needs *n)
{
	if (!in->rollback.entry)
		return;
	json_foreach (name, newest_config_maps(in))
		need_input(n, KIND_CONFIG_MAP, in->ns, json_str(name));
}

/* Replaces the documents of *ret by the newest image's. Fails if one is missing or damaged. */
static bool newest_documents_read(
	struct arena *a, const struct inputs *in, struct toolkit_inputs *ret)
{
	const struct json *names = newest_config_maps(in);
	struct toolkit_document *documents =
		arena_alloc(a, (json_len(names) + 1) * sizeof(*documents));

	ret->documents = documents;
	ret->n_documents = 0;
	json_foreach (name, names) {
		const struct json *map =
			world_get(in->world, KIND_CONFIG_MAP, in->ns, json_str(name));
		struct toolkit_document *d = &documents[ret->n_documents++];
		struct err ignored;
		size_t n_entries;

		if (!data_only_entry(a, map, &d->name, &d->text, &d->n, &n_entries) ||
			!toolkit_parse(a, d, &ignored))
			return false;
	}
	return true;
}

static bool scan_has_unmatched_rule(const struct toolkit_scan *scan)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &scan->diagnostics.list)
		if (d->severity == TOOLKIT_ERROR && str_eq(d->code, "OperationNotFound"))
			return true;
	return false;
}

void rollback_rules_excuse(struct arena *a, const struct inputs *in, struct toolkit_inputs *target,
	struct toolkit_scan *scan)
{
	struct toolkit_diagnostics objections = { 0 };
	struct toolkit_inputs newest = *target;

	if (!in->rollback.entry || !json_get(in->api.settings, "operations") ||
		!newest_documents_read(a, in, &newest))
		return;
	const struct json *fields = rollback_excuse_rules(a, target, &newest, &objections);

	if (!fields) {
		scan->diagnostics = objections;
		return;
	}
	if (!scan_has_unmatched_rule(scan))
		return;
	target->fields = fields;
	toolkit_scan(a, target, scan);
}

/* Once the earlier image runs, removing a rule is an ordinary edit. */
bool rollback_has_begun(const struct inputs *in)
{
	const struct json *running = json_path(in->world->root, "status", "image", NULL);

	return str_eq(api_image_digest(running), json_get_str(in->rollback.entry, "digest"));
}

/* Returns whether the API has rules, or a route that can take the calls of a documented operation.
 * Only the newest documents show whether a rollback gets past these. */
static bool settings_need_comparison(const struct json *settings)
{
	json_foreach (route, json_get(settings, "routes"))
		if (json_get_bool(route, "undocumented", false))
			return true;
	return json_len(json_get(settings, "operations")) > 0;
}

static void lost_documents_refuse(
	struct arena *a, const struct inputs *in, struct toolkit_scan *scan)
{
	struct reader r = { .a = a, .diagnostics = &scan->diagnostics, .document = "" };

	reader_refuse(&r, "DefinitionNotFound",
		(struct place){ .path = in->api.rollback_to ? "spec.rollbackTo" : "spec.image",
			.is_field = true },
		"the saved documents of the newest image are missing or damaged, so the rollback cannot be "
		"checked against the API's rules and routes; instead of rolling back, apply the earlier "
		"documents as an edit; apictl history %s -n %s shows where they are",
		in->name, in->ns);
}

void rollback_guards_check(struct arena *a, const struct inputs *in,
	const struct toolkit_inputs *target, struct toolkit_scan *scan)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct toolkit_inputs newest = *target;

	if (!in->rollback.entry || rollback_has_begun(in))
		return;
	if (!newest_documents_read(scratch, in, &newest))
		newest.n_documents = 0;
	if (newest.n_documents == 0 && settings_need_comparison(in->api.settings)) {
		lost_documents_refuse(a, in, scan);
		return;
	}
	rollback_check_omissions(a, target, &newest, &scan->diagnostics);
	restored_guards_check(
		a, target, &newest, json_get(in->rollback.entry, "guards"), &scan->diagnostics);
}

const char *rollback_stricter_operation(const struct inputs *in,
	const struct toolkit_inputs *target, const struct toolkit_scan *scan)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct toolkit_inputs newest = *target;
	struct toolkit_scan of_newest;

	if (!in->rollback.entry || !scan->unconfirmed_scopes)
		return NULL;
	if (!newest_documents_read(scratch, in, &newest))
		return scan->unconfirmed_scopes;
	newest.fields = json_dup(scratch, in->api.settings);
	toolkit_scan(scratch, &newest, &of_newest);
	if (of_newest.unconfirmed_scopes && !of_newest.accepts_any_scope)
		return NULL;
	return scan->unconfirmed_scopes;
}

const struct json *rollback_newest_scopes(
	struct arena *a, const struct inputs *in, const struct toolkit_inputs *target)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct toolkit_inputs newest = *target;
	struct json *scopes = json_object(a);
	struct toolkit_scan scan;

	if (!in->rollback.entry || !newest_documents_read(scratch, in, &newest))
		return scopes;
	newest.fields = json_dup(scratch, in->api.settings);
	toolkit_scan(scratch, &newest, &scan);
	for (size_t i = 0; i < scan.scopes.n; i++)
		json_set_bool(a, scopes, scan.scopes.at[i], true);
	return scopes;
}
