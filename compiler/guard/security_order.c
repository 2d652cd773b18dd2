/* A `security` list has alternatives, called entries, and a caller needs all schemes of one entry.
 * The model stores the schemes of all entries in one list, in which each entry is a range. */
#include "compiler/guard/security_order.h"

#include "gateway/core/contract/stricter.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct entry {
	const struct model_operation *op;
	size_t begin;
	size_t end;
};

/* The scopes that a caller needs with one scheme. */
struct demand {
	struct contract_words scopes;
	bool needs_all; /* otherwise, any one of them is enough */
};

bool security_scopes_are_replaced(const struct model_operation *op)
{
	return op->required_scopes || json_get(op->place.at, "x-scope");
}

static bool scopes_are_present(const struct vec *scopes, const struct vec *present)
{
	vec_foreach (const char *, scope, scopes)
		if (!vec_has_str(present, scope))
			return false;
	return true;
}

const char *security_scope_lacking(const struct model_operation *op, const struct vec *present)
{
	const char *lacking = NULL;

	if (op->security && !security_scopes_are_replaced(op))
		vec_foreach (const struct model_name *, n, &op->security->names)
			if (n->scopes.n > 0 && scopes_are_present(&n->scopes, present))
				return NULL; /* op->scopes has those of all alternatives */
	vec_foreach (const char *, scope, op->scopes) {
		const bool is_present = vec_has_str(present, scope);

		if (is_present && !op->contract.all_scopes)
			return NULL;
		if (!is_present && !lacking)
			lacking = scope;
	}
	return lacking;
}

/* An operation that names no scheme has the default Security as its only one. */
static size_t schemes_count(const struct model_operation *op)
{
	return op->security && op->security->names.n > 0 ? op->security->names.n : 1;
}

static const struct model_name *scheme_at(const struct model_operation *op, size_t i)
{
	static const struct model_name by_default = { .name = "default" };

	return op->security && i < op->security->names.n ? op->security->names.at[i] : &by_default;
}

/* Advances to the next entry, or from an empty range to the first. Returns false at the end. */
static bool entry_next(struct entry *e)
{
	const size_t n = schemes_count(e->op);

	if (e->end == n)
		return false;
	e->begin = e->end;
	while (e->end < n && scheme_at(e->op, e->end)->entry == scheme_at(e->op, e->begin)->entry)
		e->end++;
	return true;
}

static struct demand demand_of(const struct model_operation *op, const struct model_name *scheme)
{
	const bool are_replaced = security_scopes_are_replaced(op);
	/* A hidden operation still has the document's scopes in op->scopes. */
	const struct vec *replacement = op->required_scopes ? op->required_scopes : op->scopes;
	const struct vec *scopes = are_replaced ? replacement : &scheme->scopes;

	return (struct demand){ { (const char **)(uintptr_t)scopes->at, scopes->n },
		are_replaced || op->contract.all_scopes };
}

/* Returns whether the callers of an entry satisfy one scheme of another operation. */
static bool entry_satisfies(struct entry given, const struct model_operation *other,
	const struct model_name *needed, unsigned int parts)
{
	const struct demand wanted = demand_of(other, needed);

	for (size_t i = given.begin; i < given.end; i++) {
		const struct model_name *scheme = scheme_at(given.op, i);
		const struct demand met = demand_of(given.op, scheme);

		if (parts & SECURITY_SCHEMES && !str_eq(scheme->name, needed->name))
			continue;
		if (!(parts & SECURITY_SCOPES) ||
			scopes_imply(&met.scopes, met.needs_all, &wanted.scopes, wanted.needs_all))
			return true;
	}
	return false;
}

static bool entry_implies(struct entry given, struct entry needed, unsigned int parts)
{
	for (size_t i = needed.begin; i < needed.end; i++)
		if (!entry_satisfies(given, needed.op, scheme_at(needed.op, i), parts))
			return false;
	return true;
}

static bool entry_is_enough(
	struct entry given, const struct model_operation *needed, unsigned int parts)
{
	for (struct entry wanted = { .op = needed }; entry_next(&wanted);)
		if (entry_implies(given, wanted, parts))
			return true;
	return false;
}

bool security_implies(const struct model_operation *given, const struct model_operation *needed,
	unsigned int parts)
{
	for (struct entry met = { .op = given }; entry_next(&met);)
		if (!entry_is_enough(met, needed, parts))
			return false;
	return true;
}

bool security_lists(const struct model_security *list, const char *name)
{
	vec_foreach (const struct model_name *, n, &list->names)
		if (str_eq(n->name, name))
			return true;
	return false;
}

bool security_binding_is_lost(const struct model *m, const struct model_operation *strict,
	const struct model_operation *lax)
{
	if (!strict->security || !strict->security->is_bound)
		return false;
	for (struct entry met = { .op = lax }; entry_next(&met);) {
		bool is_listed = true;

		for (size_t i = met.begin; i < met.end; i++)
			is_listed &= security_lists(
				model_securities(m, strict), scheme_at(lax, i)->name);
		if (is_listed && !entry_is_enough(met, strict, SECURITY_SCHEMES))
			return true;
	}
	return false;
}
