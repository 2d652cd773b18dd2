/* Evaluates the JSON Schema keywords for objects. A frame pairs a schema with the value that it
 * checks. Work is subtracted from e->steps, a budget that limits CPU time.
 *
 * A member is "hidden" if it is readOnly in a request, or writeOnly in a response. It should not be
 * sent, so it may be missing even if `required` lists it. */
#include "gateway/schema/evaluate.h"

/* ---- readOnly and writeOnly ---- */

/* The path from a value down to a nested member, as a linked list. */
struct path {
	const struct value *name; /* NULL for an item of an array */
	size_t index;
	const struct path *next;
};

static bool path_is_hidden(
	struct evaluation *e, const struct schema *s, const struct path *p, int depth);

/* Returns whether at least one alternative allows more than null, and every such alternative hides
 * the member. */
static bool path_is_hidden_in_all(
	struct evaluation *e, const struct schema_list *list, const struct path *p, int depth)
{
	size_t n = 0;

	for (size_t i = 0; i < list->n; i++) {
		if (list->at[i]->all_types == VALUE_NULL)
			continue;
		if (!path_is_hidden(e, list->at[i], p, depth))
			return false;
		n++;
	}
	return n > 0;
}

/* Returns the subschema of s for the first element of the path, or NULL if there is none. */
static const struct schema *path_step(const struct schema *s, const struct path *p)
{
	const struct named *property;

	if (!p->name && s->array)
		return p->index < s->array->prefix.n ? s->array->prefix.at[p->index]
						     : s->array->rest;
	if (!p->name || !s->object)
		return NULL;
	property = property_find(s->object, p->name);
	return property ? property->schema : NULL;
}

/* Returns whether s or a schema that it is composed of hides the member at the end of the path. A
 * member is hidden if it is readOnly in a request, or writeOnly in a response. */
static bool path_is_hidden(
	struct evaluation *e, const struct schema *s, const struct path *p, int depth)
{
	const struct logic_rules *r = s->logic;
	const struct schema *part;

	if (!p)
		return s->access & e->hidden;
	if (--e->steps < 0 || ++depth > 4 * SCHEMA_MAX_CHAIN)
		return false;
	part = path_step(s, p);
	if (part && path_is_hidden(e, part, p->next, depth))
		return true;
	if (!r)
		return false;
	for (size_t i = 0; i < r->all.n; i++)
		if (path_is_hidden(e, r->all.at[i], p, depth))
			return true;
	if (r->ref && path_is_hidden(e, r->ref, p, depth))
		return true;
	/* A discriminator's alternatives are skipped, because they may refer back to s. */
	if (r->discriminator)
		return false;
	return path_is_hidden_in_all(e, &r->any, p, depth) ||
	       path_is_hidden_in_all(e, &r->one, p, depth);
}

/* Returns whether the schema of this frame or of any enclosing frame hides the member. One schema
 * may require a member that another one declares as readOnly or writeOnly. */
static bool member_is_hidden(struct evaluation *e, const struct frame *f, const struct path *p)
{
	struct path longer = { .next = p };

	/* Try each frame that validates this same value. */
	for (;; f = f->up) {
		if (path_is_hidden(e, f->schema, p, 0))
			return true;
		if (!f->up)
			return false;
		if (f->up->value != f->value)
			break;
	}
	/* Continue in the enclosing object or array, with a path that is one step longer. */
	longer.index = frame_index(f);
	if (f->up->value->type == VALUE_OBJECT)
		longer.name = &f->up->value->members[longer.index].name;
	return member_is_hidden(e, f->up, &longer);
}

/* Returns whether a required member may be missing, because it is readOnly in a request or
 * writeOnly in a response. */
static bool absence_is_excused(
	struct evaluation *e, const struct frame *f, const struct named *property)
{
	bool is_hidden;

	/* Skip the search if no schema in the whole set hides a member of this name. */
	if (!(property->access & e->hidden))
		return false;
	/* Inside `if` and `not`, only the property's own schema can hide the member. */
	if (e->is_condition)
		is_hidden = property->schema && (property->schema->access & e->hidden);
	else
		is_hidden = member_is_hidden(e, f, &(struct path){ .name = &property->name });
	if (is_hidden)
		e->n_excused++;
	return is_hidden;
}

/* ---- members ---- */

static bool required_check(struct evaluation *e, const struct frame *f)
{
	const struct named_list *list = &f->schema->object->properties;
	bool ok = true;

	e->steps -= (int64_t)(list->n / 8);
	for (const struct named *p = list->at; p < list->at + list->n; p++) {
		const bool is_missing = p->is_required && !value_get(f->value, &p->name, &e->steps);

		if (!is_missing || absence_is_excused(e, f, p))
			continue;
		if (!should_continue(e, &ok, violate(e, f, &p->name, "required", "is required")))
			break;
	}
	return ok;
}

static inline bool property_check(
	struct evaluation *e, const struct frame *f, const struct schema *s, size_t i)
{
	const struct value_member *m = &f->value->members[i];
	/* Only strict validation refuses a hidden member, and never inside `if` or `not`. */
	const bool is_refused =
		(s->access & e->hidden) && e->is_strict && !e->is_condition && !e->allows_read_only;

	seen_set(f->seen, i);
	if (!is_refused)
		return schema_check(e, f, s, &m->value, NULL);
	if (e->hidden == ACCESS_READ_ONLY)
		return violate(e, f, &m->name, "readOnly", "is read-only: leave it out");
	return violate(e, f, &m->name, "writeOnly", "is write-only: leave it out");
}

static bool additional_check(struct evaluation *e, const struct frame *f, size_t i)
{
	const struct object_rules *r = f->schema->object;
	const struct value *name = &f->value->members[i].name;
	const bool is_forbidden = r->additional->types == 0; /* additionalProperties: false */
	const bool can_list_names = is_forbidden && r->patterns.n == 0 && r->properties.n > 0;

	/* List the allowed names only in the first violation, to keep the message short. */
	if (can_list_names && violations_are_wanted(e) && e->violations->n == 0) {
		seen_set(f->seen, i);
		return violate_choice(
			e, f, name, "additionalProperties", "is not allowed: use ", &r->properties);
	}
	return part_check(e, f, r->additional, i, "additionalProperties");
}

/* Checks member i against propertyNames, patternProperties and additionalProperties. */
static bool other_keywords_check(
	struct evaluation *e, const struct frame *f, size_t i, bool is_declared)
{
	const struct object_rules *r = f->schema->object;
	const struct value *name = &f->value->members[i].name;
	bool ok = !r->names || schema_check(e, f, r->names, name, NULL);

	for (size_t k = 0; k < r->patterns.n && e->steps >= 0; k++)
		if (pattern_matches(r->patterns.at[k].pattern, value_span(name), true, &e->patterns,
			    &e->steps)) {
			is_declared = true;
			ok &= part_check(e, f, r->patterns.at[k].schema, i, "patternProperties");
		}
	return (is_declared || !r->additional || additional_check(e, f, i)) && ok;
}

static bool members_check(struct evaluation *e, const struct frame *f)
{
	const struct object_rules *r = f->schema->object;
	const bool has_name_keywords = r->names || r->patterns.n > 0;
	size_t n_required = 0;
	bool ok = true;

	for (size_t i = 0; i < f->value->n; i++) {
		const struct named *p = property_find(r, &f->value->members[i].name);
		const struct schema *s = p ? p->schema : NULL;

		e->steps--;
		n_required += p && p->is_required;
		if (s && !should_continue(e, &ok, property_check(e, f, s, i)))
			return false;
		if ((has_name_keywords || (!s && r->additional)) &&
			!should_continue(e, &ok, other_keywords_check(e, f, i, s != NULL)))
			return false;
	}
	/* Search for missing members only if the loop has counted too few required ones. */
	return (n_required == r->n_required || required_check(e, f)) && ok;
}

/* Checks an entry of `dependencies`. If the object has the member d->name, it must also match
 * d->schema, or have the members in d->required. */
static bool dependency_check(struct evaluation *e, const struct frame *f, const struct named *d)
{
	bool ok = true;

	if (!value_get(f->value, &d->name, &e->steps))
		return true;
	if (d->schema)
		return schema_check(e, f, d->schema, f->value, f->seen);
	for (size_t i = 0; d->required && i < d->required->n && e->steps >= 0; i++)
		if (!value_get(f->value, &d->required->at[i].name, &e->steps))
			ok = violate(e, f, &d->required->at[i].name, "dependentRequired",
				"is required together with \"%.100s\"", d->name.text);
	return ok;
}

bool object_check(struct evaluation *e, const struct frame *f)
{
	static const char *const keywords[] = { "minProperties", "maxProperties" };
	const struct object_rules *r = f->schema->object;
	bool ok = true;

	if (!should_continue(e, &ok, range_check(e, f, r->size, f->value->n, keywords, "member")) ||
		!should_continue(e, &ok, members_check(e, f)))
		return false;
	for (size_t i = 0; i < r->dependencies.n && e->steps >= 0; i++)
		if (!should_continue(e, &ok, dependency_check(e, f, &r->dependencies.at[i])))
			break;
	return ok;
}

/* Checks the scalar members of an object that is not yet complete. Arrays and objects are skipped,
 * because a later form field with the same name may still change them. */
bool partial_check(struct evaluation *e, const struct frame *f)
{
	const struct object_rules *r = f->schema->object;
	const struct logic_rules *logic = f->schema->logic;
	bool ok = true;

	e->steps -= 1 + (int64_t)f->value->n;
	if (e->steps < 0)
		return false;
	for (size_t i = 0; r && i < f->value->n; i++) {
		const struct named *p = property_find(r, &f->value->members[i].name);

		if (p && p->schema && !(p->schema->all_types & (VALUE_ARRAY | VALUE_OBJECT)))
			ok &= property_check(e, f, p->schema, i);
	}
	if (logic && logic->ref)
		ok &= partial_check(e, &(struct frame){ f, logic->ref, f->value, NULL });
	for (size_t i = 0; logic && i < logic->all.n; i++)
		ok &= partial_check(e, &(struct frame){ f, logic->all.at[i], f->value, NULL });
	return ok;
}
