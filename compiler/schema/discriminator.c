/* discriminator_read, at the end of this file, works in three steps. It collects the candidates,
 * adds the values in the discriminator's `mapping`, and then adds the values that each candidate
 * implies by its const, its enum or its name. A "component" is a named schema of the document. */
#include "compiler/schema/discriminator.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_SUBTYPES = 50 * 1000, /* of all discriminators of a document */
	MAX_VISITS = 100,	  /* of schemas, in the search for a candidate's enum */
	MAX_PARENT_VISITS = 12,
};

/* The higher rank wins if two candidates have the same value. */
enum rank {
	RANK_ENUM = 1,
	RANK_NAME,
	RANK_MAPPING,
};

/* A schema that the discriminator may select. */
struct candidate {
	struct located schema;
	const struct json *component; /* the component that it refers to or is, or NULL */
	bool is_mapped;		      /* `mapping` or defaultMapping names it */
};

struct reading {
	struct resources *all;
	struct arena *a;
	struct discriminator_table *table;
	struct vec candidates;	 /* struct candidate * */
	struct map by_component; /* struct candidate * */
	struct map by_value;	 /* struct selection * */
};

static struct located part_of(struct resources *all, struct located whole, struct place p)
{
	return resources_locate(all, whole.resource, p);
}

static bool ref_follow(struct resources *all, struct located from, struct located *ret)
{
	const char *ref = json_get_str(from.place.at, "$ref");

	return ref && resources_resolve(all, from.resource, ref, ret);
}

/* ---- candidates ---- */

static struct candidate *candidate_find(const struct reading *d, const struct json *component)
{
	const uintptr_t address = (uintptr_t)component;

	return map_get(&d->by_component, MAP_KEY(address));
}

static void candidate_add(struct reading *d, struct located schema, const struct json *component)
{
	const uintptr_t address = (uintptr_t)component;
	struct candidate *c;

	if (component && candidate_find(d, component))
		return;
	c = arena_alloc(d->a, sizeof(*c));
	*c = (struct candidate){ .schema = schema, .component = component };
	vec_add(d->a, &d->candidates, c);
	map_set(d->a, &d->by_component, MAP_KEY(address), c);
}

static void alternatives_add(struct reading *d, struct located schema, struct place list)
{
	size_t i = 0;

	json_foreach (v, list.at) {
		const struct located one =
			part_of(d->all, schema, place_element(d->all->r, list, i++, v));
		const char *type = json_get_str(v, "type");
		struct located target;

		/* Only an object can have the discriminator's property. */
		if (!type || str_eq(type, "object"))
			candidate_add(
				d, one, ref_follow(d->all, one, &target) ? target.place.at : NULL);
	}
}

static struct place components_place(struct reader *r)
{
	const struct place root = { .path = "", .at = r->root };

	return r->swagger2 ? place_get(r, root, "definitions")
			   : place_get(r, place_get(r, root, "components"), "schemas");
}

/* Records `child` as a subtype of the schema that this element of its allOf refers to. */
static void subtype_add(
	struct resources *all, struct subtypes *s, struct located child, const struct json *element)
{
	struct arena *a = all->r->a;
	const struct located reference = { { .path = "", .at = element }, child.resource };
	struct located parent = { 0 };
	struct vec *children;
	uintptr_t address;

	if (!ref_follow(all, reference, &parent))
		return;
	address = (uintptr_t)parent.place.at;
	children = map_get(&s->by_parent, MAP_KEY(address));
	if (!children) {
		children = arena_alloc(a, sizeof(*children));
		map_set(a, &s->by_parent, MAP_KEY(address), children);
	}
	vec_add(a, children, memcpy(arena_alloc(a, sizeof(child)), &child, sizeof(child)));
}

static void subtypes_index(struct resources *all, struct subtypes *s)
{
	const struct place components = place_settle(all->r, components_place(all->r));

	s->is_indexed = true;
	if (!json_is_object(components.at))
		return;
	json_foreach (v, components.at)
		json_foreach (element, json_get(v, "allOf"))
			subtype_add(all, s,
				resources_locate(all, NULL, place_member(all->r, components, v)),
				element);
}

/* Adds the schema and all its subtypes as candidates. Returns false if there are too many. */
static bool descendants_add(struct reading *d, struct subtypes *s, struct located schema)
{
	if (!s->is_indexed)
		subtypes_index(d->all, s);
	candidate_add(d, schema, schema.place.at);
	/* Search breadth first: the list of candidates grows during the loop. */
	for (size_t i = 0; i < d->candidates.n; i++) {
		const uintptr_t address =
			(uintptr_t)((const struct candidate *)d->candidates.at[i])->component;
		const struct vec *children = map_get(&s->by_parent, MAP_KEY(address));

		for (size_t k = 0; children && k < children->n; k++) {
			const struct located *child = children->at[k];

			if (++s->n_visited > MAX_SUBTYPES)
				return false;
			candidate_add(d, *child, child->place.at);
		}
	}
	return true;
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

/* ---- values ---- */

/* Lets a value select a schema. The higher rank wins, and after a tie the value selects no single
 * schema. */
static void selection_add(struct reading *d, const char *value, struct located schema, int rank)
{
	struct selection *s = map_get(&d->by_value, span_of(value));

	if (!s) {
		s = arena_alloc(d->a, sizeof(*s));
		map_set(d->a, &d->by_value, span_of(value), s);
		vec_add(d->a, &d->table->selections, s);
	}
	if (rank > s->rank)
		*s = (struct selection){ value, schema, rank };
	else if (rank == s->rank)
		s->schema.place.at = NULL;
}

/* Resolves a value of `mapping`, which is either a reference or a component's name. */
static bool mapping_resolve(
	struct reading *d, struct located schema, const char *text, struct located *ret)
{
	const char *prefix = d->all->r->swagger2 ? "#/definitions" : "#/components/schemas";

	return text && (resources_resolve(d->all, schema.resource, text, ret) ||
			       resources_resolve(d->all, &d->all->document,
				       arena_printf(d->a, "%s/%s", prefix, text), ret));
}

/* Returns the schema that a value of `mapping` names. Its place.at is NULL if it selects none. */
static struct located mapping_target(
	struct reading *d, struct located schema, struct place p, bool has_alternatives)
{
	struct located target = { 0 };
	struct candidate *c;

	if (!mapping_resolve(d, schema, json_str(p.at), &target)) {
		reader_warn(d->all->r, "UnresolvedReference", p,
			"there is no such schema; add it or correct the mapping");
		return (struct located){ 0 };
	}
	c = candidate_find(d, target.place.at);
	/* The mapping names a schema that is not a candidate. With oneOf or anyOf, the value then
	 * selects nothing. */
	if (!c)
		return has_alternatives ? (struct located){ 0 } : target;
	c->is_mapped = true;
	return c->schema;
}

static void mapping_add(struct reading *d, struct located schema, bool has_alternatives)
{
	struct reader *r = d->all->r;
	const struct place discriminator = place_get(r, schema.place, "discriminator");
	const struct place mapping = place_get(r, discriminator, "mapping");
	const struct place otherwise = place_get(r, discriminator, "defaultMapping");

	if (otherwise.at)
		d->table->otherwise = mapping_target(d, schema, otherwise, has_alternatives);
	if (!json_is_object(mapping.at))
		return;
	json_foreach (m, mapping.at)
		selection_add(d, json_key(m),
			mapping_target(d, schema, place_member(r, mapping, m), has_alternatives),
			RANK_MAPPING);
}

bool enum_is_shorter(const struct json *x, const struct json *y)
{
	x = json_first(x);
	y = json_first(y);
	while (x && y) {
		x = json_next(x);
		y = json_next(y);
	}
	return y != NULL;
}

struct enum_search {
	const struct json *shortest; /* an enum, or a const */
	int visits;
};

/* Searches for the shortest enum or const of the property, or of the schema itself if `property` is
 * NULL. The shortest is the most specific, because a parent often lists the values of all its
 * subtypes. A const has the length 0, so it wins over an enum. */
static void enum_find(
	struct resources *all, struct located at, const char *property, struct enum_search *s)
{
	const struct json *v = at.place.at;
	const struct json *own =
		json_get_str(v, "const") ? json_get(v, "const") : json_get(v, "enum");
	struct located part = at;

	if (!v || s->visits++ > MAX_VISITS)
		return;
	if (!property && own && (!s->shortest || enum_is_shorter(own, s->shortest)))
		s->shortest = own;
	if (property) {
		part.place.at = json_path(v, "properties", property, NULL);
		enum_find(all, part, NULL, s);
	}
	json_foreach (element, json_get(v, "allOf")) {
		part.place.at = element;
		enum_find(all, part, property, s);
	}
	if (ref_follow(all, at, &part))
		enum_find(all, part, property, s);
}

/* Adds the values that select the candidate. Returns false if there are none. */
static bool candidate_values_add(struct reading *d, const struct candidate *c)
{
	const char *name = c->component ? json_key(c->component) : NULL;
	struct enum_search s = { 0 };

	enum_find(d->all, c->schema, d->table->property, &s);
	/* A string is a const, which ranks as high as a schema's name. An enum's values rank lower,
	 * except for the one that equals the name. */
	if (json_str(s.shortest))
		selection_add(d, json_str(s.shortest), c->schema, RANK_NAME);
	json_foreach (v, s.shortest)
		if (json_str(v))
			selection_add(d, json_str(v), c->schema,
				str_eq(json_str(v), name) ? RANK_NAME : RANK_ENUM);
	if (!s.shortest && name && !c->is_mapped)
		selection_add(d, name, c->schema, RANK_NAME);
	return s.shortest || name || c->is_mapped;
}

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
	if (ref_follow(all, s, &part))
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
	const struct json *discriminator = json_get(owner.place.at, "discriminator");
	struct reading d = { .all = all, .a = all->r->a, .table = ret };
	const struct json *one_of = json_get(schema.place.at, "oneOf");
	const struct json *any_of = json_get(schema.place.at, "anyOf");

	/* In Swagger 2, the discriminator is just the property's name. */
	*ret = (struct discriminator_table){
		.property = json_is_str(discriminator)
				    ? json_str(discriminator)
				    : json_get_str(discriminator, "propertyName"),
	};
	if (!ret->property || (one_of && any_of))
		return false;
	/* An inherited mapping is read again for each oneOf, so it counts towards the limit. */
	if (is_inherited) {
		subtypes->n_visited += json_len(json_get(discriminator, "mapping"));
		if (subtypes->n_visited > MAX_SUBTYPES)
			return subtypes_warn(all->r, owner.place);
	}
	if (one_of || any_of)
		alternatives_add(
			&d, schema, place_get(all->r, schema.place, one_of ? "oneOf" : "anyOf"));
	else if (!descendants_add(&d, subtypes, schema))
		return subtypes_warn(all->r, schema.place);
	mapping_add(&d, owner, one_of || any_of);
	/* With an inherited discriminator, an unknown value falls back to the plain oneOf, because
	 * the backend may use values that the document lacks. */
	if (is_inherited)
		ret->otherwise = schema;
	/* Without alternatives, subtypes or a mapping, there is nothing to select. */
	if (!one_of && !any_of && d.candidates.n == 1 && ret->selections.n == 0)
		return false;
	vec_foreach (const struct candidate *, c, &d.candidates)
		if (!candidate_values_add(&d, c))
			return false;
	if (ret->selections.n > 1)
		qsort(ret->selections.at, ret->selections.n, sizeof(void *), selections_compare);
	return ret->selections.n > 0;
}
