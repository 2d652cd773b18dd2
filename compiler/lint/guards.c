/* A guard can be lost in two ways, and this file has a section for each.
 *
 * A setting can have several sources ("origins"): an extension in the document, a field of the API,
 * and rules in spec.operations. The strongest replaces the others, with their guards.
 *
 * A path that ends in a wildcard below /files gets the longer requests that its "sibling"
 * /files/{name} does not match, and so bypasses the sibling's guards. */
#include "compiler/lint/guards.h"

#include <string.h>

#include "compiler/setting/merge.h"
#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

/* Returns a needed text that is missing from `had`, or NULL. Unless needs_all is set, any one of
 * the needed texts is enough. */
static const char *text_lacking(const struct vec *needed, bool needs_all, const struct vec *had)
{
	const char *lacking = NULL;

	vec_foreach (const char *, text, needed)
		if (!vec_has_str(had, text))
			lacking = lacking ? lacking : text;
		else if (!needs_all)
			return NULL;
	return lacking;
}

/* Returns a string of the JSON list `needed` that the list `had` lacks, or NULL. */
static const char *entry_lacking(struct arena *a, const struct json *needed, const struct json *had)
{
	const struct vec x = json_texts(a, needed), y = json_texts(a, had);

	return text_lacking(&x, true, &y);
}

/* ---- sources ---- */

/* Returns how many operations a source of a setting applies to: SIZE_MAX for a field or rule that
 * covers the whole API, and 1 for an extension in the document. */
static size_t origin_width(const struct setting_origin *o)
{
	if (o->rule && !o->rule->is_for_all)
		return o->rule->operations.n;
	return o->place.is_field ? SIZE_MAX : 1;
}

static void loss_warn(struct reader *r, struct place lost, const char *guard, struct place by)
{
	if (guard)
		reader_warn(r, "GuardDropped", lost,
			"\"%.100s\" does not apply, because %s replaces the whole value; repeat it there, or remove it here",
			guard, place_settle(r, by).path);
}

/* Returns the name of a guard, such as a header rule or a denied range, that `member` has and its
 * replacement `kept` lacks. Returns NULL if nothing is lost. */
static const char *member_lacking(
	struct arena *a, const char *field, const struct json *member, const struct json *kept)
{
	if (str_eq(field, "headers")) {
		const struct vec named = policy_header_names(a, kept);
		const struct vec rest =
			policy_header_names(a, policy_headers_without(a, member, &named));

		return rest.n > 0 ? rest.at[0] : NULL;
	}
	/* An empty deny list drops the denied ranges on purpose. */
	if (str_eq(field, "sourceRanges") && str_eq(json_key(member), "deny"))
		return kept && !json_first(kept) ? NULL : entry_lacking(a, member, kept);
	return kept ? NULL : json_key(member);
}

/* Warns of each guard that is lost because the source `strong` replaces the value of `weak`. */
static void origins_compare(struct reader *r, const char *field, const struct setting_origin *weak,
	const struct setting_origin *strong)
{
	if (json_is_object(weak->place.at))
		json_foreach (v, weak->place.at)
			loss_warn(r, place_member(r, weak->place, v),
				member_lacking(
					r->a, field, v, json_get(strong->value, json_key(v))),
				strong->place);
	/* An override for the same number of operations, or for fewer, is deliberate. */
	else if (origin_width(strong) > origin_width(weak))
		loss_warn(r, weak->place, entry_lacking(r->a, weak->place.at, strong->value),
			strong->place);
}

/* Warns if a broader source replaces the scopes of the operation's own `security` or x-scope. */
static void declared_scopes_compare(
	struct reader *r, const struct model_operation *op, const struct setting_origin *strong)
{
	const struct place p =
		place_get(r, op->place, json_get(op->place.at, "x-scope") ? "x-scope" : "security");

	if (p.at && op->required_scopes && origin_width(strong) > 1)
		loss_warn(r, p,
			text_lacking(op->scopes, op->contract.all_scopes, op->required_scopes),
			strong->place);
}

static void setting_check(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	const struct vec origins = setting_origins(m, op, row);

	vec_foreach (const struct setting_origin *, o, &origins) {
		if (!json_first(o->place.at))
			return; /* an empty value drops all weaker guards on purpose */
		if (o_i > 0)
			origins_compare(&m->reader, row->field, o, origins.at[0]);
	}
	if (op && origins.n > 0 && str_eq(row->field, "scopes") &&
		!json_get(op->place.at, row->name))
		declared_scopes_compare(&m->reader, op, origins.at[0]);
}

/* Checks each setting with guards, for an operation or, if op is NULL, for the document's root. */
static void level_check(struct model *m, const struct model_operation *op)
{
	const unsigned int wanted =
		SETTING_HAS_GUARDS | 1U << (op ? EXTENSION_AT_OPERATION : EXTENSION_AT_ROOT);

	for (size_t i = 0; i < m->n_settings; i++)
		if ((m->settings[i].levels & wanted) == wanted)
			setting_check(m, op, &m->settings[i]);
}

void guards_check_sources(struct model *m)
{
	if (m->reader.diagnostics->errors > 0)
		return;
	level_check(m, NULL);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->rules.n > 0 && !op->is_hidden)
				level_check(m, op);
}

/* ---- wildcards ---- */

static const char *access_lacking(struct model *m, const struct model_operation *sibling,
	const struct model_operation *wildcard)
{
	const struct setting_row *claims = setting_row_get(m, "x-apim-claims");
	const char *scope =
		text_lacking(sibling->scopes, sibling->contract.all_scopes, wildcard->scopes);
	struct arena *a = m->reader.a;

	if (!wildcard->secured)
		return "the credentials";
	if (scope)
		return arena_printf(a, "the scope \"%.100s\"", scope);
	json_foreach (claim, setting_own_value(m, sibling, claims)) {
		const struct json *values =
			json_get(setting_own_value(m, wildcard, claims), json_key(claim));

		/* The wildcard is weaker if it lacks the claim or accepts additional values. */
		if (!values || entry_lacking(a, values, claim))
			return arena_printf(a, "the claim \"%.100s\"", json_key(claim));
	}
	return NULL;
}

static bool body_is_enforced(const struct model *m, const struct model_operation *op)
{
	bool has_body = op->request_body.at != NULL;

	vec_foreach (const struct model_parameter *, p, &op->parameters)
		has_body |= str_eq(json_get_str(p->place.at, "in"), "body");
	return has_body &&
	       validation_of(&m->contract, &op->contract).requests == VALIDATION_ENFORCE;
}

/* Describes a guard of the sibling that the wildcard operation lacks, or returns NULL. */
static const char *guard_lacking(struct model *m, const struct model_operation *sibling,
	const struct model_operation *wildcard)
{
	const struct setting_row *limits = setting_row_get(m, "x-apim-rate-limits");
	const char *limit = entry_lacking(m->reader.a, setting_own_value(m, sibling, limits),
		setting_own_value(m, wildcard, limits));
	const char *access = sibling->secured ? access_lacking(m, sibling, wildcard) : NULL;
	const int64_t max = sibling->contract.max_body_bytes,
		      own = wildcard->contract.max_body_bytes;

	if (sibling->is_hidden)
		return "the setting hidden";
	if (access)
		return access;
	if (limit)
		return arena_printf(m->reader.a, "the limit \"%.100s\"", limit);
	if (max > 0 && (own == 0 || own > max))
		return "the maxBodySize";
	return body_is_enforced(m, sibling) && !body_is_enforced(m, wildcard)
		       ? "the body validation"
		       : NULL;
}

static void siblings_compare(
	struct model *m, const struct vec *siblings, const struct model_path *path)
{
	vec_foreach (const struct model_operation *, sibling, siblings)
		vec_foreach (const struct model_operation *, wildcard, &path->operations) {
			const char *guard = wildcard->method == sibling->method
						    ? guard_lacking(m, sibling, wildcard)
						    : NULL;

			if (guard)
				reader_warn(&m->reader, "GuardDropped", wildcard->place,
					"lacks %s of %s %.200s, and takes its calls that have more segments; give both the same guards, or replace the wildcard by " EXTENSION_MULTI_SEGMENT,
					guard, method_name(sibling->method), sibling->template);
		}
}

void guards_check_wildcards(struct model *m)
{
	struct arena *a = m->reader.a;
	/* The wildcard paths, keyed by their shape with "{}" in place of the wildcard. */
	struct map wildcards = { 0 };

	vec_foreach (struct model_path *, p, &m->paths)
		if (str_ends(p->template, "/*")) {
			const char *shape = contract_template_shape(a, p->template);

			map_set(a, &wildcards,
				span_of(arena_printf(a, "%.*s{}", (int)strlen(shape) - 1, shape)),
				p);
		}
	if (wildcards.n == 0 || m->reader.diagnostics->errors > 0)
		return;
	vec_foreach (const struct model_path *, p, &m->paths) {
		const struct model_path *wildcard =
			map_get(&wildcards, span_of(contract_template_shape(a, p->template)));

		if (wildcard) {
			siblings_compare(m, &p->operations, wildcard);
			siblings_compare(m, &p->hidden_operations, wildcard);
		}
	}
}
