#include "cli/manifests/diff/compare.h"

#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/inputs.h"
#include "cli/manifests/declared.h"
#include "cli/manifests/diff/address.h"
#include "cli/manifests/diff/lockouts.h"
#include "cli/manifests/versions.h"
#include "compiler/openapi/model.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the first version of each API, by manifest_key. */
static struct map versions_index(struct arena *a, const struct vec *versions)
{
	struct map index = { 0 };

	vec_foreach (struct version *, v, versions)
		if (!map_get(&index, manifest_key(a, v->ref)))
			map_set(a, &index, manifest_key(a, v->ref), v);
	return index;
}

/* Names the API in each change, because several APIs may share a file. */
static void changes_name_api(
	struct arena *a, const char *name, const struct toolkit_diagnostics *changes)
{
	vec_foreach (struct toolkit_diagnostic *, d, &changes->list)
		d->path = arena_printf(a, "API %s%s%s", name, *d->path ? ", " : "", d->path);
}

static void versions_compare(struct arena *a, const struct version *before,
	const struct version *after, struct toolkit_diagnostics *ret)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct reader r = { .a = a, .diagnostics = ret, .document = after->file };
	struct toolkit_diagnostics unreadable = { 0 }, changes = { 0 };
	const struct version old = version_resolve(scratch, before, &unreadable);
	const struct version fresh = version_resolve(scratch, after, &unreadable);

	reader_add_all(&r, &unreadable, true);
	if (unreadable.errors > 0)
		return;
	toolkit_diff(scratch, &old.inputs, &fresh.inputs, &changes, NULL);
	if (after->ref.name || before->ref.name)
		changes_name_api(
			scratch, after->ref.name ? after->ref.name : before->ref.name, &changes);
	reader_add_all(&r, &changes, true);
	address_compare(a, &old, &fresh, ret);
	lockouts_warn(a, &old, &fresh, ret);
}

void compare_files(struct arena *a, const struct vec *before, const struct vec *after,
	struct toolkit_diagnostics *ret)
{
	const struct vec olds = versions_find(a, before, ret);
	const struct vec news = versions_find(a, after, ret);
	const struct map successors = versions_index(a, &news);

	if (ret->errors > 0)
		return; /* the objects of a broken file would look removed */
	if (olds.n == 0 || news.n == 0) {
		reader_refuse(&(struct reader){ .a = a, .diagnostics = ret, .document = "" },
			"NotCompared", (struct place){ .path = "" },
			"one side has no OpenAPI document and no API; check both paths");
		return;
	}
	vec_foreach (const struct version *, old, &olds) {
		/* If each side has only one API, compare the two even if their names differ. */
		const struct version *fresh =
			olds.n == 1 && news.n == 1
				? news.at[0]
				: map_get(&successors, manifest_key(a, old->ref));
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

/* ---- with a cluster ---- */

struct vec compare_definitions(const struct cluster *c, struct ref api)
{
	struct inputs in;

	cluster_read_api(c, api, &in);
	return in.api.definitions;
}

/* Reads the compiler's inputs for the old or the new side of a comparison. */
static bool side_read(
	const struct cluster *c, struct ref api, struct toolkit_inputs *ret, struct err *err)
{
	struct inputs in;

	cluster_read_api(c, api, &in);
	if (declared_error(&in) || !in.scanned)
		return err_set(err, ERR_INVALID, "API %s: %s", api.name,
			str_empty(declared_error(&in)) ? "it has no document yet"
						       : declared_error(&in));
	*ret = declared_inputs(c, &in);
	return true;
}

bool compare_clusters(const struct cluster *before, struct cluster after, struct ref api,
	const struct json *files, struct toolkit_diagnostics *ret, struct vec *ret_broken,
	struct err *err)
{
	struct toolkit_inputs old, fresh;

	after.env = json_format(after.arena, "{%s:%j}", ENV_FILES, files);
	if (!side_read(before, api, &old, err) || !side_read(&after, api, &fresh, err))
		return false;
	toolkit_diff(after.arena, &old, &fresh, ret, ret_broken);
	return true;
}

/* Sums an operation's calls by client. Paths are compared without their parameters' names, because
 * the usage data may list one operation both as /users/{id} and, after a rename, as
 * /users/{userId}. */
static const struct json *callers_sum(
	struct arena *a, const struct model_operation *op, const struct json *usage)
{
	const char *shape = contract_template_shape(a, op->template);
	struct json *sums = json_object(a);

	/* span_of(text).at turns a missing text into "". */
	json_foreach (called, json_get(usage, "operations")) {
		if (!str_eq(json_get_str(called, "method"), operation_method(op)) ||
			!str_eq(contract_template_shape(
					a, span_of(json_get_str(called, "path")).at),
				shape))
			continue;
		json_foreach (client, json_get(called, "clients")) {
			const char *owner = span_of(json_get_str(client, "owner")).at;
			const char *name =
				arena_printf(a, "%s%s%s", span_of(json_get_str(client, "name")).at,
					*owner ? " of " : "", owner);

			json_set_int(a, sums, name,
				json_get_int(sums, name, 0) + json_get_int(client, "calls", 0));
		}
	}
	return sums;
}

/* Names the period that the usage covers. */
static const char *period_text(struct arena *a, const struct json *usage)
{
	const int days = (int)json_get_int(usage, "days", 30);

	return days == 1 ? "today" : arena_printf(a, "in the last %d days", days);
}

void compare_name_callers(struct arena *a, const struct broken_document *broken,
	const struct json *usage, struct toolkit_diagnostics *ret)
{
	struct reader r = { .a = a, .diagnostics = ret, .document = "" };
	const char *period = period_text(a, usage);

	vec_foreach (const struct model_operation *, op, &broken->operations) {
		const char *call = arena_printf(a, "%s %s", operation_method(op), op->template);
		const struct json *sums = callers_sum(a, op, usage);

		json_foreach (sum, sums)
			reader_refuse(&r, "CallerBroken",
				(struct place){ .path = arena_printf(a, "%s, called by %s", call,
							json_key(sum)) },
				"%s call%s %s", json_text(a, sum),
				json_get_int(sums, json_key(sum), 0) == 1 ? "" : "s", period);
		if (!json_first(sums))
			vec_add(a, &ret->notes,
				arena_printf(
					a, "the portal knows of no call of %s %s", call, period));
	}
}
