#include "compiler/document/overlay.h"

#include <stdlib.h>

#include "compiler/document/openapi.h"
#include "compiler/extension.h"
#include "compiler/openapi/model.h"
#include "compiler/openapi/spelling.h"
#include "compiler/overlay/action.h"
#include "compiler/overlay/jsonpath.h"
#include "compiler/overlay/removed.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/lines.h"

enum {
	MAX_STEPS = 30 * 1000 * 1000,
	MAX_BYTES = 64 * 1024 * 1024, /* of parsed overlays and changed documents */
	STEPS_PER_ACTION = 500,
};

/* The state while overlays are applied to an API's documents. */
struct overlay_state {
	struct arena *a;
	struct toolkit_diagnostics diagnostics;
	struct overlay_budget budget;
	const struct toolkit_document *documents;
	const struct vec *names;
	/* A working copy of each document, made when the first action applies to it. */
	struct draft *drafts;
};

/* ---- ConfigMaps ---- */

static int names_compare(const void *x, const void *y)
{
	const struct toolkit_document *const *p = x;
	const struct toolkit_document *const *q = y;

	return strcmp((*p)->name, (*q)->name);
}

bool overlays_add(struct arena *a, const struct json *configmap, const char *name,
	struct vec *overlays, struct err *err)
{
	const size_t before = overlays->n;

	/* Read `data` in the first pass, and `binaryData` in the second. */
	for (int is_binary = 0; is_binary < 2; is_binary++)
		json_foreach (v, json_get(configmap, is_binary ? "binaryData" : "data")) {
			struct toolkit_document *d = arena_alloc(a, sizeof(*d));
			const struct span text = span_of(json_str(v));
			const char *key = span_of(json_key(v)).at;

			d->name = arena_printf(a, "%s/%s", name, key);
			d->n = text.n;
			d->text = is_binary ? base64_decode(a, text.at, text.n, &d->n)
					    : arena_dup(a, text.at);
			if (!d->text)
				return err_set(err, ERR_INVALID,
					"entry \"%.253s\" is not valid base64", key);
			vec_add(a, overlays, d);
		}
	if (overlays->n == before)
		return err_set(
			err, ERR_INVALID, "has no entry, expected one that holds an overlay");
	qsort(overlays->at + before, overlays->n - before, sizeof(void *), names_compare);
	return true;
}

/* ---- reading ---- */

/* Refuses unknown fields, because a misspelt one may have been meant to remove or protect an
 * operation. */
static bool fields_are_known(struct reader *r, struct place p, const char *const *known, size_t n)
{
	const char *list = known[0];

	if (!json_is_object(p.at))
		return reader_refuse(
			r, "InvalidOverlay", p, "%s, expected an object", json_type_name(p.at));
	json_foreach (v, p.at) {
		if (str_is_among(json_key(v), known, n) || key_is_extension(json_key(v)))
			continue;
		for (size_t i = 1; i < n; i++)
			list = arena_printf(r->a, "%s, %s", list, known[i]);
		return reader_refuse(r, "InvalidOverlay", place_member(r, p, v),
			"unknown field, expected one of %s", list);
	}
	return true;
}

static bool path_read(
	struct arena *a, struct reader *r, struct place p, const struct jsonpath **ret)
{
	struct err err;

	if (!json_is_str(p.at))
		return reader_refuse(r, "InvalidOverlay", p,
			"%s, expected a JSONPath such as $.paths['/pets'].get",
			json_type_name(p.at));
	*ret = jsonpath_parse(a, json_str(p.at), &err);
	return *ret || reader_refuse(r, "InvalidOverlay", p, "is not valid JSONPath: %s", err.msg);
}

/* Checks the overlay's version. "1.0" matches 1.0 and 1.0.2, but not 1.01. */
static bool version_is(struct reader *r, const char *minor)
{
	const char *text = span_of(reader_text(r, json_get(r->root, "overlay"))).at;

	return str_starts(text, minor) && (!text[strlen(minor)] || text[strlen(minor)] == '.');
}

static bool action_read(
	struct arena *a, struct reader *r, struct place p, struct overlay_action *ret)
{
	static const char *const known[] = { "target", "description", "update", "copy", "remove" };
	const struct place removal = place_get(r, p, "remove");
	const struct place copy = place_get(r, p, "copy");

	*ret = (struct overlay_action){ .overlay = r,
		.place = p,
		.update = place_get(r, p, "update"),
		.removes = json_is_true(removal.at),
		.may_change_kind = version_is(r, "1.0") };
	if (!fields_are_known(r, p, known, ARRAY_LEN(known)))
		return false;
	if (removal.at && !json_is_bool(removal.at))
		return reader_refuse(r, "InvalidOverlay", removal, "%s, expected true or false",
			json_type_name(removal.at));
	if (copy.at && ret->update.at)
		return reader_refuse(
			r, "InvalidOverlay", p, "has both update and copy; write two actions");
	if (!removal.at && !copy.at && !ret->update.at)
		reader_warn(r, "OverlayUnused", p, "changes nothing; add update, copy or remove");
	return path_read(a, r, place_get(r, p, "target"), &ret->target) &&
	       (!copy.at || path_read(a, r, copy, &ret->copy));
}

/* Finds the document that `extends` names. "specs/orders.yaml" matches the file orders.yaml, the
 * ConfigMap orders, or else shop-orders. */
static bool extended_find(
	const struct overlay_state *state, struct reader *r, struct place p, size_t *ret)
{
	const char *file = basename(span_of(json_str(p.at)).at);
	const char *suffix = arena_printf(r->a, "-%.*s", (int)strcspn(file, "."), file);
	const char *stem = suffix + strlen("-");

	/* Try exact names first, and then suffixes. A match must be unique. */
	for (int is_exact = 1; is_exact >= 0; is_exact--) {
		size_t n = 0;

		for (size_t i = 0; i < state->names->n; i++) {
			const char *name = basename((const char *)state->names->at[i]);

			if (is_exact ? str_eq(name, file) || str_eq(name, stem)
				     : str_ends(name, suffix)) {
				*ret = i;
				n++;
			}
		}
		if (n == 1)
			return true;
	}
	return reader_refuse(r, "InvalidOverlay", p,
		"\"%.100s\" does not name exactly one of the API's documents; write a name such as \"%.253s\"",
		file, basename((const char *)state->names->at[0]));
}

/* ---- applying ---- */

static bool budget_check(const struct overlay_state *state, struct reader *r, struct place p)
{
	if (state->budget.steps < 0)
		return reader_refuse(r, "LimitExceeded", p,
			"the overlays take more than %d steps; write fewer targets with \"..\" and filters",
			MAX_STEPS);
	return state->budget.bytes >= 0 ||
	       reader_refuse(r, "LimitExceeded", p,
		       "with the overlays, the documents take more than %d MiB or have more than %d levels; add less, or split the API",
		       MAX_BYTES >> 20, JSON_MAX_DEPTH);
}

/* Reports whether x-apim-multi-segment occurs anywhere in the value. */
static bool value_has_multi_segment(const struct json *v)
{
	json_foreach (member, v)
		if (str_eq(json_key(member), EXTENSION_MULTI_SEGMENT) ||
			value_has_multi_segment(member))
			return true;
	return false;
}

/* Returns whether the target is a literal path or operation, such as $.paths['/debug'].get. */
static bool target_names_operations(const struct jsonpath *target)
{
	static const struct reader newest = { .has_query = true };
	const char *method = jsonpath_name_at(target, 2);

	if (!jsonpath_is_singular(target) || !str_eq(jsonpath_name_at(target, 0), "paths") ||
		!jsonpath_name_at(target, 1))
		return false;
	return !method ||
	       (model_method_of(&newest, method) != METHOD_OTHER && !jsonpath_name_at(target, 3));
}

/* A schema's property may be called "security", too, but it is no list. */
static bool value_has_guard(const struct json *v)
{
	json_foreach (member, v) {
		const char *key = json_key(member);
		const bool is_setting = str_eq(key, "security") ? json_is_array(member)
								: key && key_is_extension(key);

		if ((is_setting && extension_restricts(key, member)) || value_has_guard(member))
			return true;
	}
	return false;
}

/* The guard is in the action's value, or its target lies in a guard of the root or an operation. */
static bool action_adds_guard(const struct overlay_action *action)
{
	const bool is_in_paths = str_eq(jsonpath_name_at(action->target, 0), "paths");
	const char *key = jsonpath_name_at(action->target, is_in_paths ? 3 : 0);
	const struct json *value =
		action->copy ? json_get(action->place.at, "copy") : action->update.at;

	return value_has_guard(value) || (key && value && extension_restricts(key, value));
}

/* An action that misses a renamed operation would publish it, or leave it without its guard. */
static void unused_action_report(const struct overlay_action *action)
{
	struct reader r = *action->overlay;
	const struct place target = place_get(&r, action->place, "target");

	if (json_is_true(json_get(action->place.at, "x-optional")))
		return;
	r.only_warns = true; /* openapi_parse makes it an error for an edit */
	if (action->removes && target_names_operations(action->target))
		reader_refuse_edit(&r, "OverlayUnused", target, "",
			"%.200s selects nothing, so a renamed operation would be published; correct the target, or add x-optional: true to the action if only some releases have it",
			json_str(target.at));
	else if (action_adds_guard(action))
		reader_refuse_edit(&r, "OverlayUnused", target, "",
			"%.200s selects nothing, so a renamed operation would lack the guard that the action adds; correct the target, or add x-optional: true to the action if only some releases have it",
			json_str(target.at));
	else
		reader_warn(&r, "OverlayUnused", target,
			"%.200s selects nothing; correct it, or remove the action",
			json_str(target.at));
}

/* Applies an action to the document with the index `only`, or to all for SIZE_MAX. Returns false if
 * the budget is exhausted. */
static bool action_run(struct overlay_state *state, struct reader *r, struct place p, size_t only)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct overlay_action action;
	size_t n_selected = 0;

	state->budget.steps -= STEPS_PER_ACTION;
	/* After an error, actions are only validated, because they may depend on the one that
	 * failed. */
	if (!action_read(scratch, r, p, &action) || state->diagnostics.errors > 0)
		return budget_check(state, r, p);
	for (size_t i = 0; i < state->names->n; i++) {
		if (only != SIZE_MAX && only != i)
			continue;
		if (!state->drafts[i].root)
			draft_init(
				&state->drafts[i], state->a, &state->documents[i], &state->budget);
		n_selected += action_apply(&action, &state->drafts[i]);
		/* Remember which paths now match several segments, in case a later action removes
		 * them (overlay/removed.h). */
		if (value_has_multi_segment(action.update.at)) {
			removed_note_marks(&state->drafts[i], state->drafts[i].root);
			state->budget.steps -= (int64_t)state->drafts[i].n_values;
		}
		if (!budget_check(state, r, p))
			return false;
	}
	if (n_selected == 0)
		unused_action_report(&action);
	return true;
}

static bool overlay_run(struct overlay_state *state, struct reader *r)
{
	static const char *const known[] = { "overlay", "info", "extends", "actions", "$schema" };
	const struct place root = { .path = "", .at = r->root };
	const struct place actions = place_get(r, root, "actions");
	const struct place extends = place_get(r, root, "extends");
	size_t only = SIZE_MAX;
	size_t i = 0;

	if (!version_is(r, "1.0") && !version_is(r, "1.1"))
		return reader_refuse(r, "InvalidOverlay", place_get(r, root, "overlay"),
			"is missing or not supported, expected 1.0.0 or 1.1.0");
	if (!budget_check(state, r, root) || !fields_are_known(r, root, known, ARRAY_LEN(known)))
		return false;
	/* `actions` is null if all actions are commented out. */
	if (!json_is_array(actions.at) && !json_is_null(actions.at))
		return reader_refuse(r, "InvalidOverlay", actions, "%s, expected a list",
			json_type_name(actions.at));
	if (extends.at && state->names->n > 1 && !extended_find(state, r, extends, &only))
		return false;
	json_foreach (v, actions.at)
		if (!action_run(state, r, place_element(r, actions, i++, v), only))
			return false;
	return true;
}

static bool documents_parse(struct arena *a, struct toolkit_document *documents, size_t n)
{
	struct err ignored;

	for (size_t i = 0; i < n; i++)
		if (!toolkit_parse(a, &documents[i], &ignored) ||
			!json_is_object(documents[i].root))
			return false;
	return n > 0;
}

static void overlays_run(struct arena *a, const struct vec *overlays,
	struct toolkit_document *documents, const struct vec *names, bool is_lenient)
{
	struct overlay_state state = {
		.a = a, .budget = { MAX_STEPS, MAX_BYTES }, .documents = documents, .names = names
	};

	if (overlays->n == 0 || !documents_parse(a, documents, names->n))
		return;
	state.drafts = arena_alloc(a, names->n * sizeof(*state.drafts));
	vec_foreach (struct toolkit_document *, overlay, overlays) {
		struct reader r = { .a = a,
			.diagnostics = &state.diagnostics,
			.document = overlay->name,
			.only_warns = is_lenient };
		const size_t before = arena_used(a);
		const bool is_parsed = openapi_parse(&r, overlay);

		state.budget.bytes -= (int64_t)(arena_used(a) - before);
		if (!is_parsed || !overlay_run(&state, &r))
			break;
	}
	const bool has_succeeded =
		state.diagnostics.errors == 0 && state.budget.steps >= 0 && state.budget.bytes >= 0;

	/* Replace the documents with their working copies only if all overlays succeeded. */
	for (size_t i = 0; i < names->n && has_succeeded; i++)
		if (state.drafts[i].root) {
			struct toolkit_document *original = arena_alloc(a, sizeof(*original));

			*original = documents[i];
			documents[i].original = original;
			removed_record(&state.drafts[i], documents[i].root);
			yaml_lines_finish(state.drafts[i].lines);
			documents[i].root = state.drafts[i].root;
			documents[i].lines = state.drafts[i].lines;
		}
	/* Attach the diagnostics to the first document, but keep the overlay as their file. */
	vec_foreach (struct toolkit_diagnostic *, d, &state.diagnostics.list) {
		d->file = d->document;
		vec_add(a, d->severity == TOOLKIT_ERROR ? &documents->errors : &documents->warnings,
			d);
	}
}

void overlays_apply(struct arena *a, const struct vec *overlays, struct toolkit_document *documents,
	const struct vec *names)
{
	overlays_run(a, overlays, documents, names, false);
}

void overlays_apply_leniently(struct arena *a, const struct vec *overlays,
	struct toolkit_document *documents, const struct vec *names)
{
	overlays_run(a, overlays, documents, names, true);
}
