#include "compiler/schema/candidate.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_VISITS = 100, /* of schemas, in the search for a candidate's enum */
	MAX_NESTING = 8,  /* of unions, and of references on the way to one */
};

bool located_follow_ref(struct resources *all, struct located from, struct located *ret)
{
	const char *ref = json_get_str(from.place.at, "$ref");

	return ref && resources_resolve(all, from.resource, ref, ret);
}

const char *discriminator_property(const struct json *schema)
{
	const struct json *discriminator = json_get(schema, "discriminator");

	/* In Swagger 2, the discriminator is just the property's name. */
	return json_is_str(discriminator) ? json_str(discriminator)
					  : json_get_str(discriminator, "propertyName");
}

const char *union_keyword(const struct json *schema)
{
	if (json_get(schema, "oneOf"))
		return json_get(schema, "anyOf") ? NULL : "oneOf";
	return json_get(schema, "anyOf") ? "anyOf" : NULL;
}

/* ---- a candidate's own values ---- */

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

/* Returns X for the schema "X or null", or else NULL. */
static const struct json *nullable_unwrap(const struct json *schema)
{
	const struct json *list =
		union_keyword(schema) ? json_get(schema, union_keyword(schema)) : NULL;
	const struct json *first = json_first(list);
	const struct json *second = first ? json_next(first) : NULL;

	if (!second || json_next(second))
		return NULL;
	if (str_eq(json_get_str(first, "type"), "null"))
		return second;
	return str_eq(json_get_str(second, "type"), "null") ? first : NULL;
}

struct enum_search {
	struct resources *all;
	struct candidate *candidate;
	int visits;
};

/* How the search has come to a schema. */
enum descent {
	DESCENT_OWN,
	DESCENT_IN_ALL_OF,
	DESCENT_INHERITED, /* through a $ref in an allOf */
};

/* Searches for the shortest enum or const of the property, or of the schema itself if `property` is
 * NULL. The shortest is the most specific, because a parent often lists the values of all its
 * subtypes. A const has the length 0, so it wins over an enum. */
static void enum_find(
	struct enum_search *s, struct located at, const char *property, enum descent descent)
{
	struct candidate *c = s->candidate;
	const struct json *v = at.place.at;
	const struct json *own =
		json_get_str(v, "const") ? json_get(v, "const") : json_get(v, "enum");
	struct located part = at;

	if (!v || s->visits++ > MAX_VISITS)
		return;
	if (!property && own && (!c->values || enum_is_shorter(own, c->values))) {
		c->values = own;
		c->inherits_values = descent == DESCENT_INHERITED;
	}
	part.place.at = property ? json_path(v, "properties", property, NULL) : nullable_unwrap(v);
	enum_find(s, part, NULL, descent == DESCENT_INHERITED ? descent : DESCENT_OWN);
	json_foreach (element, json_get(v, "allOf")) {
		part.place.at = element;
		enum_find(s, part, property,
			property && descent == DESCENT_OWN ? DESCENT_IN_ALL_OF : descent);
	}
	if (located_follow_ref(s->all, at, &part))
		enum_find(s, part, property, descent == DESCENT_OWN ? descent : DESCENT_INHERITED);
}

/* ---- the list ---- */

struct candidate *candidates_find(const struct candidates *c, const struct json *component)
{
	const uintptr_t address = (uintptr_t)component;

	return map_get(&c->by_component, MAP_KEY(address));
}

/* Adds a candidate, unless the parent already has this component. */
static void candidate_add(struct candidates *all, struct located schema,
	const struct json *component, struct candidate *parent)
{
	struct arena *a = all->all->r->a;
	const uintptr_t address = (uintptr_t)component;
	const struct candidate *same = component ? candidates_find(all, component) : NULL;

	if (same && same->parent == parent)
		return;
	struct candidate *c = arena_alloc(a, sizeof(*c));

	*c = (struct candidate){ .schema = schema, .component = component, .parent = parent };
	enum_find(&(struct enum_search){ all->all, .candidate = c }, schema, all->property,
		DESCENT_OWN);
	vec_add(a, &all->list, c);
	if (!same)
		map_set(a, &all->by_component, MAP_KEY(address), c);
}

/* ---- alternatives ---- */

/* Returns whether the union may be listed as a part of c without forming a cycle. */
static bool union_may_nest(
	const struct candidate *c, const struct json *root, const struct json *nested)
{
	int depth = 0;

	for (c = c->parent; c; c = c->parent)
		if (c->nested.place.at == nested || ++depth == MAX_NESTING)
			return false;
	return nested != root;
}

static bool ref_has_siblings(const struct json *schema)
{
	static const char *const harmless[] = { "$ref", "description", "summary", "title" };

	json_foreach (m, schema)
		if (!str_is_among(json_key(m), harmless, ARRAY_LEN(harmless)))
			return true;
	return false;
}

/* Sets c->nested if the candidate is a union. One with its own values for the property needs no
 * further names, and its union probably has another purpose. */
static void nested_find(const struct candidates *all, struct candidate *c, const struct json *root)
{
	struct located at = c->schema;
	bool has_siblings = false;

	for (int i = 0; i < MAX_NESTING && !union_keyword(at.place.at); i++) {
		has_siblings |= ref_has_siblings(at.place.at);
		if (!located_follow_ref(all->all, at, &at))
			return;
	}
	const char *property = discriminator_property(at.place.at);

	if (c->values || !union_keyword(at.place.at) || !union_may_nest(c, root, at.place.at))
		return;
	c->nested = at;
	c->is_whole = has_siblings || (property && !str_eq(property, all->property));
}

static void alternatives_add(
	struct candidates *all, struct located schema, struct candidate *parent)
{
	struct reader *r = all->all->r;
	const struct place list = place_get(r, schema.place, union_keyword(schema.place.at));
	size_t i = 0;

	json_foreach (v, list.at) {
		const struct located one =
			resources_locate(all->all, schema.resource, place_element(r, list, i++, v));
		const char *type = json_get_str(v, "type");
		struct located target;

		all->subtypes->n_visited += parent != NULL;
		/* Only an object can have the discriminator's property. */
		if (!type || str_eq(type, "object"))
			candidate_add(all, one,
				located_follow_ref(all->all, one, &target) ? target.place.at : NULL,
				parent);
	}
}

bool candidates_add_alternatives(struct candidates *c, struct located schema, bool with_nested)
{
	alternatives_add(c, schema, NULL);
	/* Search breadth first: the list grows during the loop. */
	for (size_t i = 0; with_nested && i < c->list.n; i++) {
		struct candidate *one = c->list.at[i];

		nested_find(c, one, schema.place.at);
		if (!one->nested.place.at)
			continue;
		if (c->subtypes->n_visited > MAX_SUBTYPES)
			return false;
		alternatives_add(c, one->nested, one);
	}
	return true;
}

/* ---- descendants ---- */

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

	if (!located_follow_ref(all, reference, &parent))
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

bool candidates_add_descendants(struct candidates *c, struct located schema)
{
	struct subtypes *s = c->subtypes;

	if (!s->is_indexed)
		subtypes_index(c->all, s);
	candidate_add(c, schema, schema.place.at, NULL);
	/* Search breadth first: the list of candidates grows during the loop. */
	for (size_t i = 0; i < c->list.n; i++) {
		const uintptr_t address =
			(uintptr_t)((const struct candidate *)c->list.at[i])->component;
		const struct vec *children = map_get(&s->by_parent, MAP_KEY(address));

		for (size_t k = 0; children && k < children->n; k++) {
			const struct located *child = children->at[k];

			if (++s->n_visited > MAX_SUBTYPES)
				return false;
			candidate_add(c, *child, child->place.at, NULL);
		}
	}
	return true;
}
