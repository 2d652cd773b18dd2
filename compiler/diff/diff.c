/* Pairs the documents, paths and operations of an old and a new ("fresh") version of an API, and
 * compares each pair. models_compare is the place to start.
 *
 * Paths are paired by their "shape", the template without parameter names, such as "/items/{}". An
 * added path "shadows" an old one if the gateway now routes some of the old path's calls to it.
 *
 * reader_refuse reports a breaking change, and reader_warn one that breaks only some callers.
 * diff_spend counts work against a budget, and returns false once that is used up. */
#include "compiler/diff/diff.h"

#include <string.h>

#include "compiler/diff/defaults.h"
#include "compiler/diff/message.h"
#include "compiler/diff/path.h"
#include "compiler/diff/routes.h"
#include "compiler/diff/schema.h"
#include "compiler/diff/security.h"
#include "compiler/diff/tools.h"
#include "compiler/document/openapi.h"
#include "compiler/extension.h"
#include "compiler/guard/fall.h"
#include "compiler/lint/matches.h"
#include "compiler/route/methods.h"
#include "compiler/route/unlisted.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	DIFF_MAX_BYTES = 2000 * 1000 * 1000,
	STEPS_PER_BYTE = 4, /* steps allowed for each byte of the memory budget */
};

/* ---- operations ---- */

/* Warns of changed settings of an operation, or of the root if old and fresh are NULL. */
static void settings_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	const struct vec names = extensions_with_diff_warning(d->a);

	vec_foreach (const char *, name, &names) {
		const struct setting_row *row = setting_row_get(d->old_model, name);
		const struct place was = setting_source(d->old_model, old, row);
		const struct place now = setting_source(d->fresh_model, fresh, row);

		if (!old && diff_default_is_kept(d, row))
			continue;
		if (!diff_values_are_equal(d, setting_own_value(d->old_model, old, row),
			    setting_own_value(d->fresh_model, fresh, row)))
			/* Report at the new source, or at the API's old field if the setting is
			 * gone. */
			reader_warn(d->fresh, "BehaviorChanged",
				was.is_field && !now.at ? was : now,
				"changed; check that callers can cope with it");
	}
}

static void operations_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (!diff_spend(d, 1))
		return;
	diff_security(d, old, fresh);
	for (size_t i = 0; i < d->old_model->n_settings; i++)
		if (d->old_model->settings[i].compare_operations)
			d->old_model->settings[i].compare_operations(d, old, fresh);
	settings_compare(d, old, fresh);
	if (d->old->swagger2 == d->fresh->swagger2)
		diff_messages(d, old, fresh);
}

static const struct model_operation *path_operation(
	const struct model_path *path, enum method method)
{
	vec_foreach (const struct model_operation *, op, &path->operations)
		if (op->method == method)
			return op;
	return NULL;
}

/* Finds the path with the shape of `other`, in a map of model_paths_by_shape. */
static const struct model_path *path_find(
	struct arena *a, const struct map *paths, const struct model_path *other)
{
	return map_get(paths, span_of(contract_template_shape(a, other->template)));
}

/* Compares a new HEAD or OPTIONS operation with the implicit one that it replaces. Without them,
 * GET serves HEAD, and the gateway answers OPTIONS without authentication. */
static void implied_compare(
	struct diff *d, const struct model_path *old, const struct model_path *fresh)
{
	const struct model_operation *head = path_operation(fresh, METHOD_HEAD);
	const struct model_operation *options = path_operation(fresh, METHOD_OPTIONS);
	const struct model_operation *get = model_path_find_operation(old, METHOD_GET);

	if (d->only)
		return;
	if (head && get && !model_path_find_operation(old, METHOD_HEAD))
		diff_new_head(d, get, head);
	if (options && !path_operation(old, METHOD_OPTIONS))
		diff_security(d, &(struct model_operation){ .secured = false }, options);
}

/* Compares op with `now`, the operation of an added path that receives some of op's calls. */
static void takeover_compare(struct diff *d, const struct model_path *old,
	const struct model_operation *op, const struct model_operation *now)
{
	const struct toolkit_diagnostics *found = d->fresh->diagnostics;
	const size_t before = found->errors + found->warnings;

	operations_compare(d, op, now);
	if (found->errors + found->warnings > before)
		reader_warn(d->fresh, "PathShadowed", now->place,
			"takes calls from %.200s, so it is compared with that operation",
			old->template);
}

/* Returns whether an added path changes nothing for the operation of an old route: a narrower route
 * already had those calls, or they fall through to the same route as before. */
static bool route_keeps_calls(struct diff *d, const struct model_path *old,
	const struct model_path *fresh, const struct model_path *added, enum method method)
{
	if (!diff_path_gets_calls(d, d->old_model, old, added->template, method))
		return true;
	return fresh && route_fallback_methods(d->fresh_model, added, fresh) & method;
}

/* Compares an old path with a new one that takes some of its calls. The first matching path wins,
 * even if it lacks the method. */
static void shadow_compare(struct diff *d, const struct model_path *old,
	const struct model_path *fresh, const struct model_path *added)
{
	bool takes_calls = false;

	vec_foreach (const struct model_operation *, op, &old->operations) {
		const struct model_operation *now = path_operation(added, op->method);
		const bool is_hidden = added->operations.n == 0 || (added->hidden & op->method);

		if ((d->only && op != d->only) || operation_is_unlisted(op) ||
			!template_takes_calls(d, added->template, old->template, op) ||
			(old->is_route && route_keeps_calls(d, old, fresh, added, op->method)))
			continue;
		takes_calls = true;
		if (now && !now->contract.needs_listing)
			takeover_compare(d, old, op, now);
		else
			reader_refuse(d->fresh, "OperationRemoved", added->place,
				"hides %s %.200s: calls that match both paths get %d",
				operation_method(op), old->template, is_hidden ? 404 : 405);
	}
	if (takes_calls)
		implied_compare(d, old, added);
}

/* Reports an operation that the new version lacks. */
static void removal_report(struct diff *d, const struct model_operation *op, bool is_hidden)
{
	const struct model_operation *heir = is_hidden ? NULL : diff_find_heir(d, op);
	const struct model_operation *taker =
		op->route || is_hidden
			? NULL
			: diff_find_taker(d, d->fresh_model, op->method, op->template);
	const char *name = op->route ? arena_printf(d->a, "%s ", operation_describe(d->a, op)) : "";

	if (taker) {
		reader_refuse(d->old, "OperationRemoved", op->place,
			"was removed, so its calls go to %s, which does not validate them",
			operation_describe(d->a, taker));
		return;
	}
	if (!heir) {
		reader_refuse(d->old, "OperationRemoved", op->place, "%s%s", name,
			is_hidden ? "is hidden now" : "was removed");
		return;
	}
	reader_warn(d->old, "RouteRemoved", op->place,
		"%swas removed, so its calls go to %s; check that it serves them", name,
		operation_describe(d->a, heir));
	operations_compare(d, op, heir);
}

/* Follows the calls of a documented path whose methods the old version left to a route. */
static void omitted_methods_compare(
	struct diff *d, const struct model_path *old, const struct model_path *fresh)
{
	for (unsigned int bit = METHOD_GET; bit < METHOD_OTHER; bit <<= 1) {
		const enum method method = (enum method)bit;
		const struct model_operation *was =
			diff_find_taker(d, d->old_model, method, old->template);
		const struct model_operation *now = path_operation(fresh, method);

		if (!was || method == METHOD_HEAD)
			continue;
		if (now)
			takeover_compare(
				d, &(struct model_path){ .template = was->template }, was, now);
		else if (!diff_find_taker(d, d->fresh_model, method, fresh->template))
			reader_refuse(d->fresh, "OperationRemoved", fresh->place,
				"no longer leaves %s to %s, so those calls get 404 or 405; document that method, or keep the route's guards no weaker than those of this path",
				method_name(method), operation_describe(d->a, was));
	}
}

/* Compares the operations of a path. `fresh` is NULL if the path was removed. */
static void paths_compare(
	struct diff *d, const struct model_path *old, const struct model_path *fresh)
{
	if (fresh)
		implied_compare(d, old, fresh);
	if (fresh && !d->only && old->others_are_like && !fresh->others_are_like)
		reader_note(d->fresh, fresh->place,
			"no longer forwards an application's own methods, such as PROPFIND; list those that callers send");
	if (fresh && !old->is_route && !d->only)
		omitted_methods_compare(d, old, fresh);
	vec_foreach (const struct model_operation *, op, &old->operations) {
		const struct model_operation *now =
			fresh ? path_operation(fresh, op->method) : NULL;
		/* The bit mask `hidden` also includes the methods that an overlay has removed. */
		const bool is_hidden = fresh && (fresh->hidden & ~fresh->removed & op->method);

		if ((d->only && op != d->only) || op->contract.needs_listing)
			continue;
		/* Such a method changes with the usual ones of its route, unless a route now lists
		 * it. */
		if (operation_is_unlisted(op) && (!now || operation_is_unlisted(now)))
			continue;
		if (now && now->contract.needs_listing)
			now = NULL;
		/* `spanning` identifies a parameter whose value may span several segments. */
		if (now && old->spanning && old->spanning != fresh->spanning)
			reader_refuse(d->fresh, "OperationRemoved", now->place,
				"has lost " EXTENSION_MULTI_SEGMENT
				", so it takes no values with a slash");
		if (!is_hidden && diff_report_weaker_heir(d, op, now))
			continue;
		if (now)
			operations_compare(d, op, now);
		else
			removal_report(d, op, is_hidden);
	}
	for (unsigned int method = METHOD_GET;
		!d->only && method < api_methods_end(&d->old_model->contract); method <<= 1)
		if (old->hidden & method && !(fresh && model_path_operation(d->fresh_model, fresh,
							       (enum method)method)))
			(void)diff_report_weaker_heir(d,
				model_path_operation(d->old_model, old, (enum method)method), NULL);
	if (!fresh)
		return;
	vec_foreach (const struct model_operation *, op, &fresh->operations) {
		if (old->hidden & op->method)
			reader_warn(d->fresh, "OperationOpened", op->place,
				"is not hidden any more; check that callers may see it");
	}
}

/* Compares what applies to the whole API: base path, title, credentials and transports. */
static void roots_compare(struct diff *d, const struct model *old, struct model *fresh)
{
	const struct place root = { .path = "", .at = d->fresh->root };
	const struct contract_api *was = &old->contract, *now = &fresh->contract;

	settings_compare(d, NULL, NULL);
	if (d->old->swagger2 != d->fresh->swagger2)
		reader_refuse(d->fresh, "NotCompared", root,
			"parameters and bodies of Swagger 2 cannot be compared with those of OpenAPI 3; convert the old document first");
	if (!str_eq(old->base_path, fresh->base_path))
		reader_refuse(d->fresh, "BasePathChanged",
			fresh->base_path_place.is_field ? fresh->base_path_place : root,
			"the base path changed from %s/ to %s/", old->base_path, fresh->base_path);
	if (!str_eq(old->title, fresh->title) || !str_eq(old->version, fresh->version))
		reader_warn(d->fresh, "IdentityChanged", place_get(d->fresh, root, "info"),
			"title or version changed; endpoint variables and other issuers' subscriptions that name the former ones no longer match%s",
			str_eq(old->version, fresh->version)
				? ""
				: arena_printf(d->fresh->a,
					  "; to keep them, set spec.publishedVersion of the API to \"%.60s\"",
					  old->version));
	/* auth_scheme is the word before the token in the header. Without one, tokens follow
	 * "Bearer", so only the loss of another word breaks them. */
	if (!str_eq(was->auth_header, now->auth_header))
		reader_refuse(d->fresh, "SecurityChanged",
			setting_place(fresh, NULL, "x-wso2-auth-header"),
			"callers must now send credentials in another header");
	else if (was->auth_scheme && !str_eq_nocase(was->auth_scheme, "bearer") &&
		 !(now->auth_scheme && str_eq_nocase(was->auth_scheme, now->auth_scheme)))
		reader_refuse(d->fresh, "SecurityChanged",
			setting_place(fresh, NULL, "x-wso2-auth-header"),
			"tokens with the scheme \"%s\" get 401 now", was->auth_scheme);
	else if (was->auth_scheme && !now->auth_scheme)
		reader_warn(d->fresh, "BehaviorChanged",
			setting_place(fresh, NULL, "x-wso2-auth-header"),
			"API keys after Bearer get 401 now; keep authHeader if callers send them so");
	if ((was->token_cookie && !str_eq(was->token_cookie, now->token_cookie)) ||
		(was->token_query && !str_eq(was->token_query, now->token_query)))
		reader_refuse(d->fresh, "SecurityChanged",
			setting_place(fresh, NULL, "x-apim-token-from"),
			"tokens in the former cookie or query parameter get 401 now");
	if (now->transport.client_cert == CLIENT_CERT_MANDATORY &&
		was->transport.client_cert != CLIENT_CERT_MANDATORY)
		reader_refuse(d->fresh, "SecurityChanged",
			place_get(d->fresh, root, "x-wso2-mutual-ssl"),
			"callers now need a client certificate");
	if (was->transport.client_cert == CLIENT_CERT_MANDATORY &&
		now->transport.client_cert != CLIENT_CERT_MANDATORY)
		reader_warn(d->fresh, "OperationOpened",
			place_get(d->fresh, root, "x-wso2-mutual-ssl"),
			"callers need no client certificate any more; check that they may call without one");
	if (now->transport.only != TRANSPORT_BOTH && now->transport.only != was->transport.only)
		reader_refuse(d->fresh, "TransportRemoved",
			place_get(d->fresh, root, "x-wso2-transports"),
			"the API is no longer served over one of http and https");
}

/* Runs the comparisons that the table of settings names for the whole API. */
static void rows_compare(struct diff *d)
{
	for (size_t i = 0; i < d->old_model->n_settings; i++) {
		const struct setting_row *row = &d->old_model->settings[i];

		if (row->compare)
			row->compare(d);
		if (row->if_turned_off && setting_is_on(d->old_model, row) &&
			!setting_is_on(d->fresh_model, row))
			reader_refuse(d->fresh, "ValuesNarrowed",
				setting_source(d->fresh_model, NULL, row), "%s",
				row->if_turned_off);
	}
}

/* Compares an old path with every path that now receives its calls: its new version, and the added
 * paths that shadow it. */
static void calls_compare(struct diff *d, const struct model_path *old,
	const struct model_path *fresh, const struct added_paths *added)
{
	if (!diff_spend(d, 1))
		return;
	/* A final multi-segment parameter matches longer paths, as a wildcard does. */
	const char *template =
		old->spanning && contract_template_takes_rest(old->template, old->spanning)
			? arena_printf(d->a, "%s/*", old->template)
			: old->template;
	const struct vec shadowing = paths_shadowing(d, added, template);

	vec_foreach (const struct model_path *, other, &shadowing)
		shadow_compare(d, old, fresh, other);
	paths_compare(d, old, fresh);
}

static void budget_fill(struct diff *d, size_t max_bytes)
{
	d->budget = (struct diff_budget){ .steps = (int64_t)max_bytes * STEPS_PER_BYTE,
		.max_used = arena_used(d->a) + max_bytes };
}

/* Returns whether this operation has a breaking change. It is compared again on its own, because
 * the full comparison reports a shared schema only once. Once the budget is spent, every
 * operation counts as broken. */
static bool operation_breaks(struct diff *d, const struct model_operation *op,
	const struct model_path *old, const struct model_path *fresh,
	const struct added_paths *added)
{
	struct toolkit_diagnostics *all = d->old->diagnostics, own = { 0 };

	d->only = op;
	d->walk = arena_alloc(d->a, sizeof(*d->walk));
	d->old->diagnostics = d->fresh->diagnostics = &own;
	calls_compare(d, old, fresh, added);
	d->old->diagnostics = d->fresh->diagnostics = all;
	d->walk->is_clean = own.errors == 0 && !d->budget.is_spent;
	return !d->walk->is_clean;
}

/* Compares two versions of a document. Unless ret_broken is NULL, also lists the operations that
 * have breaking changes. */
static void models_compare(
	struct diff d, struct model *old, struct model *fresh, struct vec *ret_broken)
{
	struct toolkit_diagnostics *found = old->reader.diagnostics;
	struct arena *a = d.a;
	const struct map fresh_paths = model_paths_by_shape(a, fresh);
	const struct added_paths added = paths_added(a, old, fresh);
	const size_t errors = found->errors;
	struct broken_document *broken = arena_alloc(a, sizeof(*broken));
	bool breaks_all, lists_broken;

	d.old = &old->reader;
	d.fresh = &fresh->reader;
	d.old_model = old;
	d.fresh_model = fresh;
	diff_complete_cors(a, d.before, old);
	diff_complete_cors(a, d.after, fresh);
	d.walk = arena_alloc(a, sizeof(*d.walk));
	roots_compare(&d, old, fresh);
	rows_compare(&d);
	diff_defaults(&d);
	diff_schemes(&d, old);
	/* An error up to here concerns the whole API, and so breaks every operation. */
	breaks_all = found->errors > errors;
	diff_tools(&d, old, fresh);
	vec_foreach (const struct model_path *, path, &old->paths)
		calls_compare(&d, path, path_find(a, &fresh_paths, path), &added);
	/* Restore the diagnostics, which diff_spend redirects when the budget runs out. */
	d.old->diagnostics = d.fresh->diagnostics = found;
	/* If there were errors and the comparison was complete, find the operations that they
	 * affect. */
	lists_broken = ret_broken && found->errors > errors && !d.budget.is_spent;
	for (size_t i = 0; lists_broken && i < old->paths.n; i++) {
		const struct model_path *path = old->paths.at[i];
		const struct model_path *now = path_find(a, &fresh_paths, path);

		vec_foreach (struct model_operation *, op, &path->operations)
			if (breaks_all || operation_breaks(&d, op, path, now, &added))
				vec_add(a, &broken->operations, op);
	}
	broken->title = old->title;
	broken->version = old->version;
	if (broken->operations.n > 0)
		vec_add(a, ret_broken, broken);
}

static struct vec models_read(
	struct arena *a, const struct toolkit_inputs *in, struct toolkit_diagnostics *ret)
{
	struct vec models = { 0 };

	for (size_t i = 0; i < in->n_documents; i++) {
		struct model *m = openapi_read(a, &in->documents[i], in, ret);

		if (m)
			vec_add(a, &models, m);
	}
	if (ret->errors > 0)
		return models;
	matches_check(&models);
	vec_foreach (struct model *, m, &models)
		unlisted_methods_decide(m);
	return models;
}

static struct toolkit_inputs *inputs_copy(struct arena *a, const struct toolkit_inputs *in)
{
	struct toolkit_inputs *copy = arena_alloc(a, sizeof(*copy));

	*copy = *in;
	return copy;
}

/* The old version may have errors that only edits get, and the new one may be their remedy. */
static struct toolkit_inputs *inputs_accepted(struct arena *a, const struct toolkit_inputs *in)
{
	struct toolkit_inputs *copy = inputs_copy(a, in);

	copy->is_accepted_revision = true;
	return copy;
}

/* Finds the new version of a document by its base path, or else by its title. */
static struct model *successor_find(const struct model *old, const struct vec *models)
{
	vec_foreach (struct model *, m, models)
		if (str_eq(m->base_path, old->base_path))
			return m;
	vec_foreach (struct model *, m, models)
		if (str_eq(m->title, old->title))
			return m;
	return NULL;
}

/* Reads both versions so that each other method has the same bit in them. */
static void versions_read(struct arena *a, struct toolkit_inputs before,
	struct toolkit_inputs after, struct toolkit_diagnostics *found, struct vec *ret_olds,
	struct vec *ret_news)
{
	struct contract_words *listed = arena_alloc(a, sizeof(*listed));

	methods_add_listed(a, before.fields, listed);
	methods_add_listed(a, after.fields, listed);
	before.other_methods = listed;
	*ret_olds = models_read(a, inputs_accepted(a, &before), found);
	if (ret_olds->n > 0)
		after.other_methods =
			&((const struct model *)ret_olds->at[0])->contract.other_methods;
	*ret_news = models_read(a, inputs_copy(a, &after), found);
}

void toolkit_diff(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, struct toolkit_diagnostics *ret, struct vec *ret_broken)
{
	struct diff d = { .a = a, .before = before, .after = after };
	struct vec olds, news;

	versions_read(a, *before, *after, ret, &olds, &news);
	if (ret->errors > 0)
		return;
	/* Drops the readers' warnings, which `check` reports. */
	*ret = (struct toolkit_diagnostics){ 0 };
	vec_foreach (struct model *, old, &olds) {
		struct model *fresh =
			olds.n == 1 && news.n == 1 ? news.at[0] : successor_find(old, &news);

		budget_fill(&d, DIFF_MAX_BYTES);
		if (fresh)
			models_compare(d, old, fresh, ret_broken);
		else
			reader_refuse(&old->reader, "OperationRemoved",
				(struct place){ .path = "" },
				"was removed, with all operations below %s/", old->base_path);
	}
}

void toolkit_diff_release(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, size_t max_bytes, struct toolkit_diagnostics *ret)
{
	struct model *old = openapi_read(a, before->documents, inputs_accepted(a, before), ret);
	struct model *fresh = openapi_read(a, after->documents, after, ret);
	struct diff d = { .a = a, .before = before, .after = after };
	const bool are_valid = old && fresh && ret->errors == 0;

	*ret = (struct toolkit_diagnostics){ 0 };
	budget_fill(&d, max_bytes);
	if (are_valid)
		models_compare(d, old, fresh, NULL);
	else
		reader_refuse(&(struct reader){ .a = a, .diagnostics = ret, .document = "" },
			"NotCompared", (struct place){ .path = "" },
			"one of the documents is not valid with the API's settings; review the changes yourself");
}
