/* discriminator_read, at the end of this file, works in three steps. It collects the candidates,
 * adds the values in each `mapping`, and then adds the values that each candidate implies by its
 * const, its enum or its name. */
#include "compiler/schema/discriminator.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_PARENT_VISITS = 12,
	MAX_NAMED = 64, /* candidates of one value; with more, it selects no particular ones */
};

/* The higher rank wins if two candidates have the same value. */
enum rank {
	RANK_SHARED = 1, /* an enum that does not tell the candidates apart */
	RANK_OWN,
	RANK_MAPPING,
};

struct reading {
	struct resources *all;
	struct arena *a;
	struct discriminator_table *table;
	struct candidates candidates;
	bool has_alternatives;
	struct map by_value; /* struct selection * */
	struct map by_name;  /* struct candidate * */
};

static struct located part_of(struct resources *all, struct located whole, struct place p)
{
	return resources_locate(all, whole.resource, p);
}

/* Warns once that the document has too many subtypes. Always returns false. */
static bool subtypes_warn(struct reader *r, struct place schema)
{
	if (!reader_has_reported_at(r, "InvalidSchema", "discriminator"))
		reader_warn(r, "InvalidSchema", place_get(r, schema, "discriminator"),
			"is ignored: the document's discriminators have more than %d subtypes",
			MAX_SUBTYPES);
	return false;
}

/* ---- selections ---- */

/* Returns whether the mapping of a nested union above the candidate has decided the value. */
static bool value_is_mapped_above(const struct candidate *c, const char *value)
{
	for (c = c->parent; c; c = c->parent)
		if (map_get(&c->mapped_values, span_of(value)))
			return true;
	return false;
}

/* Returns the outermost union above the candidate that applies as a whole, or else the candidate.
 */
static struct candidate *candidate_widen(struct candidate *c)
{
	struct candidate *widest = c;

	for (; c; c = c->parent)
		if (c->is_whole)
			widest = c;
	return widest;
}

/* Lets a value select a candidate, or no particular one if c is NULL. The higher rank wins. In a
 * union, candidates of one rank are all named. Among subtypes, a tie selects none. */
static void selection_add(struct reading *d, const char *value, struct candidate *c, int rank)
{
	struct selection *s = map_get(&d->by_value, span_of(value));
	const size_t most = d->table->is_union ? MAX_NAMED : 1;

	if (!s) {
		s = arena_alloc(d->a, sizeof(*s));
		map_set(d->a, &d->by_value, span_of(value), s);
		vec_add(d->a, &d->table->selections, s);
	}
	const bool is_stronger = rank > s->rank;

	if (is_stronger)
		*s = (struct selection){ value, .rank = rank };
	if (!c || rank < s->rank || (!is_stronger && s->named.n == 0))
		return;
	c = candidate_widen(c);
	vec_foreach (const struct candidate *, named, &s->named)
		if (named == c)
			return;
	if (s->named.n < most)
		vec_add(d->a, &s->named, c);
	else
		s->named.n = 0;
}

/* ---- mappings ---- */

/* Resolves a value of `mapping`, which is either a reference or a component's name. */
static bool mapping_resolve(
	struct reading *d, struct located schema, const char *text, struct located *ret)
{
	const char *prefix = d->all->r->swagger2 ? "#/definitions" : "#/components/schemas";

	return text && (resources_resolve(d->all, schema.resource, text, ret) ||
			       resources_resolve(d->all, &d->all->document,
				       arena_printf(d->a, "%s/%s", prefix, text), ret));
}

/* Returns the candidate for the component among the alternatives of `parent`, at any depth. */
static struct candidate *candidate_find_below(
	const struct reading *d, const struct candidate *parent, const struct json *component)
{
	struct candidate *first = candidates_find(&d->candidates, component);

	if (!parent || !first || first->parent == parent)
		return first;
	vec_foreach (struct candidate *, c, &d->candidates.list)
		for (const struct candidate *above = c->parent; above && c->component == component;
			above = above->parent)
			if (above == parent)
				return c;
	return NULL;
}

/* Returns the candidate that a value of `mapping` names, or NULL if it selects none. `parent` is
 * the nested union with that mapping, or NULL. */
static struct candidate *mapping_target(
	struct reading *d, struct located schema, const struct candidate *parent, struct place p)
{
	struct located target = { 0 };

	if (!mapping_resolve(d, schema, json_str(p.at), &target)) {
		reader_warn(d->all->r, "UnresolvedReference", p,
			"there is no such schema; add it or correct the mapping");
		return NULL;
	}
	struct candidate *c = candidate_find_below(d, parent, target.place.at);

	/* The mapping names a schema that is not a candidate. With oneOf or anyOf, the value then
	 * selects nothing. */
	if (!c && d->has_alternatives)
		return NULL;
	if (!c) {
		c = arena_alloc(d->a, sizeof(*c));
		c->schema = target;
	}
	c->is_mapped = true;
	return c;
}

static void mapping_add(struct reading *d, struct located schema)
{
	struct reader *r = d->all->r;
	const struct place discriminator = place_get(r, schema.place, "discriminator");
	const struct place mapping = place_get(r, discriminator, "mapping");
	const struct place otherwise = place_get(r, discriminator, "defaultMapping");

	if (otherwise.at)
		d->table->otherwise = mapping_target(d, schema, NULL, otherwise);
	if (!json_is_object(mapping.at))
		return;
	json_foreach (m, mapping.at)
		selection_add(d, json_key(m),
			mapping_target(d, schema, NULL, place_member(r, mapping, m)), RANK_MAPPING);
}

/* The mapping of a nested union is exclusive only among that union's alternatives. */
static void nested_mapping_add(struct reading *d, struct candidate *nested)
{
	struct reader *r = d->all->r;
	const struct place mapping =
		place_get(r, place_get(r, nested->nested.place, "discriminator"), "mapping");

	if (!json_is_object(mapping.at))
		return;
	json_foreach (m, mapping.at) {
		struct candidate *target =
			mapping_target(d, nested->nested, nested, place_member(r, mapping, m));

		if (!value_is_mapped_above(nested, json_key(m)))
			selection_add(d, json_key(m), target ? target : nested, RANK_OWN);
		map_set(d->a, &nested->mapped_values, span_of(json_key(m)), nested);
	}
}

/* ---- implied values ---- */

static const char *candidate_name(const struct candidate *c)
{
	return c->component ? json_key(c->component) : NULL;
}

static bool candidate_discriminates(const struct reading *d, const struct candidate *c)
{
	return str_eq(discriminator_property(c->nested.place.at), d->table->property);
}

/* Returns whether the candidate's enum is meant for several candidates, rather than for this one.
 */
static bool enum_is_shared(const struct reading *d, const struct candidate *c)
{
	if (!d->table->is_union)
		return true;
	if (json_len(c->values) < 2)
		return false;
	if (c->inherits_values)
		return true;
	/* Generators also copy the list of all names into each alternative. */
	json_foreach (v, c->values) {
		const struct candidate *named =
			json_str(v) ? map_get(&d->by_name, span_of(json_str(v))) : NULL;

		if (named && named->component != c->component)
			return c->values == named->values ||
			       (named->values && json_equal(c->values, named->values));
	}
	return false;
}

static void value_add(struct reading *d, const char *value, struct candidate *c, int rank)
{
	if (value && !value_is_mapped_above(c, value))
		selection_add(d, value, c, rank);
}

/* Adds the values that select the candidate. Returns false if nothing can select it. */
static bool candidate_values_add(struct reading *d, struct candidate *c)
{
	const char *name = candidate_name(c);
	const bool is_shared = c->values && enum_is_shared(d, c);

	value_add(d, json_str(c->values), c, RANK_OWN); /* a const */
	json_foreach (v, c->values)
		value_add(d, json_str(v), c,
			is_shared && !str_eq(json_str(v), name) ? RANK_SHARED : RANK_OWN);
	/* A union with the same discriminator would refuse its own name. */
	if (!c->values && !c->is_mapped && !candidate_discriminates(d, c))
		value_add(d, name, c, RANK_OWN);
	for (; c; c = c->parent)
		if (c->values || candidate_name(c) || c->is_mapped)
			return true;
	return false;
}

/* Returns false if some alternative cannot be selected. */
static bool implied_values_add(struct reading *d)
{
	vec_foreach (struct candidate *, c, &d->candidates.list) {
		if (candidate_name(c))
			map_set(d->a, &d->by_name, span_of(candidate_name(c)), c);
		if (candidate_discriminates(d, c))
			nested_mapping_add(d, c);
	}
	vec_foreach (struct candidate *, c, &d->candidates.list)
		if (!candidate_values_add(d, c) && !c->nested.place.at)
			return false;
	return true;
}

/* ---- the table ---- */

static int selections_compare(const void *x, const void *y)
{
	const struct selection *const *p = x;
	const struct selection *const *q = y;

	return strcmp((*p)->value, (*q)->value);
}

/* Returns s if it has a discriminator, or else the first schema with one that s extends through
 * $ref or allOf. The result's place.at is NULL if there is none. */
static struct located parent_find(struct resources *all, struct located s, int *visits)
{
	struct located found = { 0 };
	struct located part = s;

	if (json_get(s.place.at, "discriminator"))
		return s;
	if (++*visits > MAX_PARENT_VISITS)
		return found;
	if (located_follow_ref(all, s, &part))
		return parent_find(all, part, visits);
	for (const struct json *v = json_first(json_get(s.place.at, "allOf"));
		v && !found.place.at && *visits <= MAX_PARENT_VISITS; v = json_next(v))
		found = parent_find(
			all, part_of(all, s, (struct place){ .path = "", .at = v }), visits);
	return found;
}

/* Returns the schema whose discriminator applies to s. That is s itself, unless s has no
 * discriminator and all alternatives of its oneOf inherit the same one, as in springdoc's
 * output. */
static struct located owner_find(struct resources *all, struct located s)
{
	struct located owner = s;

	if (json_get(s.place.at, "discriminator"))
		return s;
	json_foreach (v, json_get(s.place.at, "oneOf")) {
		const bool is_first = owner.place.at == s.place.at;
		int visits = 0;
		const struct located parent = parent_find(
			all, part_of(all, s, (struct place){ .path = "", .at = v }), &visits);

		/* Give up if this alternative has no parent, or a different parent than the
		 * previous alternatives. */
		if (!parent.place.at || (!is_first && owner.place.at != parent.place.at))
			return s;
		owner = parent;
	}
	return owner;
}

bool discriminator_read(struct resources *all, struct subtypes *subtypes, struct located schema,
	struct discriminator_table *ret)
{
	const struct located owner = owner_find(all, schema);
	const bool is_inherited = owner.place.at != schema.place.at;
	const char *property = discriminator_property(owner.place.at);
	struct reading d = { .all = all,
		.a = all->r->a,
		.table = ret,
		.candidates = { all, subtypes, .property = property },
		.has_alternatives =
			json_get(schema.place.at, "oneOf") || json_get(schema.place.at, "anyOf") };

	*ret = (struct discriminator_table){ property,
		.is_union = d.has_alternatives && !is_inherited };
	if (!property || (d.has_alternatives && !union_keyword(schema.place.at)))
		return false;
	/* An inherited mapping is read again for each oneOf, so it counts towards the limit. */
	if (is_inherited) {
		subtypes->n_visited +=
			json_len(json_path(owner.place.at, "discriminator", "mapping", NULL));
		if (subtypes->n_visited > MAX_SUBTYPES)
			return subtypes_warn(all->r, owner.place);
	}
	if (d.has_alternatives ? !candidates_add_alternatives(&d.candidates, schema, ret->is_union)
			       : !candidates_add_descendants(&d.candidates, schema))
		return subtypes_warn(all->r, schema.place);
	mapping_add(&d, owner);
	/* With an inherited discriminator, an unknown value falls back to the plain oneOf, because
	 * the backend may use values that the document lacks. */
	if (is_inherited) {
		ret->otherwise = arena_alloc(d.a, sizeof(*ret->otherwise));
		ret->otherwise->schema = schema;
	}
	/* Without alternatives, subtypes or a mapping, there is nothing to select. */
	if (!d.has_alternatives && d.candidates.list.n == 1 && ret->selections.n == 0)
		return false;
	if (!implied_values_add(&d))
		return false;
	if (ret->selections.n > 1)
		qsort(ret->selections.at, ret->selections.n, sizeof(void *), selections_compare);
	return ret->selections.n > 0;
}
