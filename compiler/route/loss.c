#include "compiler/route/loss.h"

#include "compiler/setting/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

const struct model_operation *operation_removed(
	const struct model *m, enum method method, const char *template)
{
	static const struct vec no_scopes = { 0 };
	struct model_operation *op = arena_alloc(m->reader.a, sizeof(*op));

	*op = (struct model_operation){ .method = method,
		.template = template,
		.is_hidden = true,
		.scopes = &no_scopes,
		.production = m->production,
		.contract.traffic = &m->contract.traffic };
	return op;
}

const char *loss_find(const struct guard_pair *pair)
{
	for (const struct guard *g = NULL; (g = guard_next_weakened(pair, g));)
		if (g->flags & GUARD_OF_ACCESS)
			return g->find_lacking(pair);
	return NULL;
}

static bool operation_has_rule(const struct model_operation *op, const struct model_rule *wanted)
{
	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (rule == wanted)
			return true;
	return false;
}

/* Returns whether `lax` has the field from its route, or from a rule that `strict` does not have.
 */
static bool field_is_stated(const struct guard_pair *pair, const char *field)
{
	const struct model_rule *rule = guard_find_rule(pair->lax, field, NULL);

	return rule && !operation_has_rule(pair->strict, rule);
}

/* Returns the value that `strict` has for the field, as the author could write it. */
static const char *value_of(const struct guard_pair *pair, const char *field, const char *example)
{
	struct arena *a = pair->lax_model->reader.a;
	const struct model_rule *rule = guard_find_rule(pair->strict, field, NULL);
	const struct json *value = rule ? json_get(rule->place.at, field) : NULL;

	if (!value && str_eq(field, "scopes") && pair->strict->scopes->n > 0)
		value = json_of_texts(a, pair->strict->scopes);
	const char *text = value ? json_text(a, value) : example;

	return strlen(text) <= 100 ? text : example;
}

static const char *list_add(struct arena *a, const char *list, const char *word, const char *item)
{
	return list ? arena_printf(a, "%s%s%s", list, word, item) : item;
}

/* Returns whether a guard is lost only because a policy has closed one of the two operations. A
 * policy must not make an API invalid. */
static bool loss_is_by_policy(const struct guard_pair *pair, const struct guard *g)
{
	if (!(g->flags & GUARD_OF_CREDENTIALS))
		return false;
	if (!pair->lax->secured)
		return !security_is_required(pair->strict_model, pair->strict);
	return !security_is_required(pair->lax_model, pair->lax) &&
	       (field_is_stated(pair, "open") || field_is_stated(pair, "signIn"));
}

const char *loss_describe(const struct guard_pair *pair, const char *relation)
{
	struct reader *r = &pair->lax_model->reader;
	const char *lacking = NULL, *keeping = NULL, *dropping = NULL;
	struct vec listed = { 0 };

	for (const struct guard *g = NULL; (g = guard_next_weakened(pair, g));) {
		const struct guard_advice *f = g->advice;

		if (!(g->flags & GUARD_OF_ACCESS) || vec_has_str(&listed, f->field) ||
			field_is_stated(pair, f->field) || loss_is_by_policy(pair, g))
			continue;
		vec_add(r->a, &listed, arena_dup(r->a, f->field));
		lacking = list_add(r->a, lacking, " and ", g->find_lacking(pair));
		keeping = list_add(r->a, keeping, ", ",
			arena_printf(
				r->a, "%s: %s", f->field, value_of(pair, f->field, f->example)));
		dropping = list_add(
			r->a, dropping, ", ", arena_printf(r->a, "%s: %s", f->field, f->exception));
	}
	if (!lacking)
		return NULL;
	return arena_printf(r->a,
		"lacks %s of %s, %s; add %s to this route, or make it an exception with %s",
		lacking, operation_describe(r->a, pair->strict), relation, keeping, dropping);
}

void loss_warn(const struct guard_pair *pair, const char *relation)
{
	struct reader *r = &pair->lax_model->reader;
	const struct model_rule *headers = guard_find_rule(pair->strict, "headers", NULL);

	for (const struct guard *g = NULL; (g = guard_next_weakened(pair, g));) {
		const struct guard_advice *f = g->advice;

		if (!f || g->flags & GUARD_OF_ACCESS || field_is_stated(pair, f->field))
			continue;
		reader_warn(r, "GuardDropped", place_get(r, pair->lax->place, f->field),
			"lacks %s of %s, %s; add %s: %s to this route, or make it an exception with %s: %s",
			g->find_lacking(pair), operation_describe(r->a, pair->strict), relation,
			f->field, value_of(pair, f->field, f->example), f->field, f->exception);
	}
	if (headers && json_first(json_get(headers->place.at, "headers")) &&
		!operation_has_rule(pair->lax, headers) && !field_is_stated(pair, "headers"))
		reader_warn(r, "GuardDropped", place_get(r, pair->lax->place, "headers"),
			"lacks the header rules of %s, %s; add headers: %s to this route, or make it an exception with headers: {}",
			operation_describe(r->a, pair->strict), relation,
			value_of(pair, "headers", "{…}"));
}

void loss_report(const struct guard_pair *pair, const char *relation)
{
	const char *text = loss_describe(pair, relation);

	if (text)
		reader_refuse(
			&pair->lax_model->reader, "GuardDropped", pair->lax->place, "%s", text);
	else
		loss_warn(pair, relation);
}
