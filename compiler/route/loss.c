#include "compiler/route/loss.h"

#include "compiler/openapi/template.h"
#include "compiler/setting/security.h"
#include "compiler/setting/setting.h"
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

const struct model_operation *path_operation(
	const struct model *m, const struct model_path *p, enum method method)
{
	return p->removed & method ? operation_removed(m, method, p->template)
				   : model_path_find_operation(p, method);
}

bool operation_is_closed(const struct model_operation *op)
{
	return op->is_hidden || op->contract.fixed_response;
}

/* Returns whether the guard closes a route for all calls, which then only decides what happens to
 * those that no other route takes. With `methods`, such a route is meant to refuse them all. */
static bool guard_closes_fallback(const struct model_operation *op, const struct guard *g)
{
	return g->flags & GUARD_CLOSES && op->route && !op->route->lists_methods &&
	       str_eq(op->template, "/*") &&
	       guard_find_rule(op, g->field, NULL) == &op->route->rule;
}

/* Works like guard_next_weakened, for the guards of access. */
static const struct guard *loss_next(const struct guard_pair *pair, const struct guard *g)
{
	while ((g = guard_next_weakened(pair, g)))
		if (g->flags & GUARD_OF_ACCESS && !guard_closes_fallback(pair->strict, g))
			return g;
	return NULL;
}

const char *loss_find(const struct guard_pair *pair)
{
	const struct guard *g = loss_next(pair, NULL);

	return g ? g->find_lacking(pair) : NULL;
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

	/* A rule for "*" beats a route's `hidden` and `respond`, but the route still has them. */
	if (rule && rule->is_for_all && pair->lax->route &&
		json_get(pair->lax->route->rule.place.at, field))
		return true;
	return setting_joins_route(pair->lax, rule, field) ||
	       (rule && !operation_has_rule(pair->strict, rule));
}

/* Returns the value that `strict` has for the field, as the author could write it. */
static const char *value_of(const struct guard_pair *pair, const struct guard *g)
{
	struct arena *a = pair->lax_model->reader.a;
	const char *field = g->advice->field;
	const struct model_rule *rule = guard_find_rule(pair->strict, field, g->member);

	if (setting_joins_route(pair->strict, rule, field) && operation_has_rule(pair->lax, rule))
		rule = &pair->strict->route->rule;
	const struct json *value = rule ? json_path(rule->place.at, field, g->member, NULL) : NULL;

	if (!value && g->flags & GUARD_IS_SCOPE && pair->strict->scopes->n > 0)
		value = json_of_texts(a, pair->strict->scopes);
	if (!value || strlen(json_text(a, value)) > 100)
		return g->advice->example;
	return g->member ? arena_printf(a, "{%s: %s}", g->member, json_text(a, value))
			 : json_text(a, value);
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

/* Returns whether `strict` may have the guard only because a rule for a prefix joins its route's
 * value. Such a rule once replaced that value, and lists that were valid then must stay so. */
static bool loss_is_by_joining(const struct guard_pair *pair, const char *field)
{
	const struct model_rule *rule = guard_find_rule(pair->strict, field, NULL);

	return setting_joins_route(pair->strict, rule, field) &&
	       (!json_first(json_get(rule->place.at, field)) ||
		       guard_find_rule(pair->lax, field, NULL));
}

/* The guards of access that `lax` lacks. Each text is a list for a message, or NULL. */
struct loss {
	struct vec fields; /* const char * */
	const char *lacking;
	const char *keeping;
	const char *dropping;
	bool is_error;
};

static struct loss loss_collect(const struct guard_pair *pair, bool accepts_exceptions)
{
	struct arena *a = pair->lax_model->reader.a;
	struct loss loss = { 0 };

	for (const struct guard *g = NULL; (g = loss_next(pair, g));) {
		const char *field = g->advice->field;

		if (vec_has_str(&loss.fields, field) || loss_is_by_policy(pair, g) ||
			(accepts_exceptions && field_is_stated(pair, field)))
			continue;
		vec_add(a, &loss.fields, arena_dup(a, field));
		loss.lacking = list_add(a, loss.lacking, " and ", g->find_lacking(pair));
		loss.keeping = list_add(
			a, loss.keeping, ", ", arena_printf(a, "%s: %s", field, value_of(pair, g)));
		loss.dropping = list_add(a, loss.dropping, ", ",
			arena_printf(a, "%s: %s", field, g->advice->exception));
		loss.is_error |= !loss_is_by_joining(pair, field);
	}
	return loss;
}

const char *operation_holder_text(struct arena *a, const struct model_operation *op)
{
	if (op->route)
		return "this route";
	return arena_printf(a, "a rule with match: \"%s %.200s\" in spec.operations",
		method_name(op->method), op->template);
}

const char *loss_describe(const struct guard_pair *pair, const char *relation)
{
	struct reader *r = &pair->lax_model->reader;
	const struct loss loss = loss_collect(pair, true);

	if (!loss.lacking)
		return NULL;
	return arena_printf(r->a,
		"lacks %s of %s, %s; add %s to %s, or make it an exception with %s", loss.lacking,
		operation_describe(r->a, pair->strict), relation, loss.keeping,
		operation_holder_text(r->a, pair->lax), loss.dropping);
}

void loss_warn_access(const struct guard_pair *pair, const char *relation)
{
	struct reader *r = &pair->lax_model->reader;
	const struct loss loss = loss_collect(pair, true);

	/* The route's own place is kept for errors, because a place gets only one message. */
	if (loss.lacking)
		reader_warn(r, "GuardDropped", place_get(r, pair->lax->place, loss.fields.at[0]),
			"%s", loss_describe(pair, relation));
}

void loss_warn_alias(const struct guard_pair *pair)
{
	struct reader *r = &pair->lax_model->reader;
	const struct loss loss = loss_collect(pair, false);

	if (loss.lacking)
		reader_warn(r, "GuardDropped", place_get(r, pair->lax->place, "backendPath"),
			"lacks %s of %s, and reaches all of its paths at the backend; set %s here, or give one of the two other backends or a narrower backendPath",
			loss.lacking, operation_describe(r->a, pair->strict), loss.keeping);
}

/* Returns whether `strict` is a second way to the backend path of `lax`. Its request headers then
 * often serve to tell the two apart, so copying them would be wrong. */
static bool strict_is_second_entry(const struct guard_pair *pair)
{
	return pair->strict->contract.backend_path && !pair->lax->contract.backend_path &&
	       !template_covers(pair->strict->template, pair->lax->template);
}

static const char *remedy_describe(const struct guard_pair *pair, const struct guard *g)
{
	struct arena *a = pair->lax_model->reader.a;
	const struct guard_advice *f = g->advice;
	const char *keeping = arena_printf(a, "add %s: %s to %s", f->field, value_of(pair, g),
		operation_holder_text(a, pair->lax));
	const char *dropping =
		arena_printf(a, "make it an exception with %s: %s", f->field, f->exception);

	if (str_eq(f->field, "headers") && strict_is_second_entry(pair))
		return arena_printf(a, "if that rule is meant only for %.200s, %s; otherwise %s",
			pair->strict->template, dropping, keeping);
	return arena_printf(a, "%s, or %s", keeping, dropping);
}

void loss_warn(const struct guard_pair *pair, const char *relation)
{
	struct reader *r = &pair->lax_model->reader;

	for (const struct guard *g = NULL; (g = guard_next_weakened(pair, g));) {
		const struct guard_advice *f = g->advice;

		if (!f || g->flags & GUARD_OF_ACCESS || field_is_stated(pair, f->field))
			continue;
		reader_warn(r, "GuardDropped", place_get(r, pair->lax->place, f->field),
			"lacks %s of %s, %s; %s", g->find_lacking(pair),
			operation_describe(r->a, pair->strict), relation, remedy_describe(pair, g));
	}
}

bool loss_report(const struct guard_pair *pair, const char *relation)
{
	if (loss_collect(pair, true).is_error)
		return reader_refuse(&pair->lax_model->reader, "GuardDropped", pair->lax->place,
			"%s", loss_describe(pair, relation));
	loss_warn_access(pair, relation);
	loss_warn(pair, relation);
	return true;
}
