#include "compiler/lint/matches.h"

#include <string.h>

#include "compiler/openapi/spelling.h"
#include "compiler/setting/rule.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_LISTED_ROUTES_BYTES = 1000,
};

/* Returns the operation's tag, operationId or route if `match` was probably meant as that, or
 * NULL. */
static const char *operation_suggestion(
	struct arena *a, const struct model *m, const struct model_operation *op, const char *match)
{
	const char *route = rule_route_text(a, op, op->template);

	json_foreach (tag, op->tags)
		if (json_is_str(tag)) {
			const char *text = arena_printf(a, RULE_TAG_PREFIX "%s", json_str(tag));

			if (word_is_close(match, text) || str_eq(match, json_str(tag)))
				return text;
		}
	/* Accept a prefix, because FastAPI's operationIds are the function's name followed by the
	 * path and method. */
	if (op->operation_id &&
		(word_is_close(match, op->operation_id) || str_starts(op->operation_id, match)))
		return op->operation_id;
	/* The route may be misspelt, lack its method, or include the base path. */
	if (word_is_close(match, route) || str_eq(match, op->template) ||
		str_eq(match, arena_printf(a, "%s %s%s", operation_method(op),
				      m->base_path ? m->base_path : "", op->template)))
		return route;
	return NULL;
}

static const char *match_remedy(struct arena *a, const struct vec *models, const char *match)
{
	if (rule_prefix_parse(a, match))
		return arena_printf(a,
			"leave out the base path, or add a route with path: %.200s to take those calls from a wider path.",
			match);
	vec_foreach (const struct model *, m, models)
		vec_foreach (const struct model_path *, p, &m->paths)
			vec_foreach (const struct model_operation *, op, &p->operations) {
				const char *meant = operation_suggestion(a, m, op, match);

				if (meant)
					return arena_printf(a, "did you mean \"%.200s\"?", meant);
			}
	return "write " RULE_MATCH_FORMS ", and leave out the base path.";
}

/* Adds a note if rule i opens operations of several documents. A `match` has no base path, so its
 * author may have meant only one of them. */
static void opening_note(const struct vec *models, size_t i)
{
	struct model *first = models->at[0];
	const struct model_rule *rule = first->rules.at[i];
	struct reader *r = &first->reader;
	size_t n_documents = 0;
	struct str routes;

	if (rule->is_for_all || !rule_opens(rule))
		return;
	str_init(&routes, r->a, MAX_LISTED_ROUTES_BYTES);
	vec_foreach (const struct model *, m, models) {
		const struct model_rule *own = m->rules.at[i];
		const struct model_operation *op =
			own->operations.n > 0 ? own->operations.at[0] : NULL;

		if (op)
			str_addf(&routes, "%s%s %.200s%.200s", n_documents++ > 0 ? ", " : "",
				operation_method(op), m->base_path, op->template);
	}
	if (n_documents > 1)
		vec_add(r->a, &r->diagnostics->notes,
			arena_printf(r->a,
				"%s opens operations of %zu documents (%s); to open only one, match an operationId that the others lack",
				rule->place.path, n_documents, routes.ptr));
}

/* Refuses backendPath unless rule i names one operation. Joined operations count as one. */
static void backend_path_check_match(const struct vec *models, size_t i)
{
	struct model *first = models->at[0];
	const struct model_rule *rule = first->rules.at[i];
	const struct place p = place_get(&first->reader, rule->place, "backendPath");
	size_t n_matches = 0, n_twins = 0;

	if (!p.at)
		return;
	vec_foreach (const struct model *, m, models) {
		const struct model_rule *own = m->rules.at[i];

		n_matches += own->operations.n;
		vec_foreach (const struct model_operation *, op, &own->operations)
			n_twins += op->twins.n;
	}
	if (rule_group_kind(rule) || rule->is_for_all || n_matches > 1 + n_twins)
		reader_refuse(&first->reader, "InvalidRule", p,
			"needs a rule for exactly one operation; match a \"METHOD /path\" or an operationId that no other operation has");
}

/* Reports a match with a star that is no prefix, and whose author expects it to be a pattern. Even
 * an optional rule is reported, because the operations that it means are not protected. */
static void pattern_report(struct reader *r, const struct model_rule *rule)
{
	const struct place match = place_get(r, rule->place, "match");
	const char *remedy =
		rule_prefix_parse(r->a, json_str(match.at))
			? arena_printf(r->a,
				  "a rule for a prefix cannot set %s, so write a route, or a rule for each operation",
				  rule_find_narrow_field(rule))
			: "write a prefix such as \"/admin/*\" without a method, or give the operations a tag and write \"tag:NAME\"";
	const char *text = arena_printf(r->a,
		"\"%.200s\" matches no operation, because * is not a pattern here; %s",
		json_str(match.at), remedy);

	if (rule->is_optional)
		reader_refuse_edit(r, "InvalidRule", match, "the rule does not apply", "%s", text);
	else
		reader_refuse(r, "OperationNotFound", match, "%s", text);
}

void matches_check(const struct vec *models)
{
	struct model *first = models->n > 0 ? models->at[0] : NULL;
	const char *remedy = NULL;

	/* Each model has its own copy of the API's rules, in the same order. */
	for (size_t i = 0; first && i < first->rules.n; i++) {
		const struct model_rule *rule = first->rules.at[i];
		const struct place match = place_get(&first->reader, rule->place, "match");
		size_t n_matches = 0;

		opening_note(models, i);
		backend_path_check_match(models, i);
		vec_foreach (const struct model *, m, models)
			n_matches += ((const struct model_rule *)m->rules.at[i])->operations.n;
		if (n_matches > 0 || str_empty(json_str(match.at)))
			continue;
		if (!rule->is_for_all && !rule->prefix && strchr(json_str(match.at), '*')) {
			pattern_report(&first->reader, rule);
			continue;
		}
		if (rule->is_optional)
			continue;
		/* A suggestion costs a pass over all operations, so only the first rule gets one.
		 */
		remedy = remedy ? "correct it."
				: match_remedy(first->reader.a, models, json_str(match.at));
		reader_refuse(&first->reader, "OperationNotFound", match,
			"\"%.200s\" matches no operation; %s If only some releases have the operation, set optional: true",
			json_str(match.at), remedy);
	}
}
