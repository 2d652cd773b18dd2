/* Links the loaded schemas: rejects cycles, and propagates types, readOnly and writeOnly through
 * $ref, allOf, anyOf and oneOf. Also looks up the schemas of members and items through these
 * keywords. */
#include "gateway/schema/node.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"

enum {
	MAX_SEARCH_STEPS = 1000, /* limits the search for the schema of a member or item */
};

struct linking {
	struct err *err;
	size_t entry; /* the entry of the set in which the error was found */
};

static bool schema_link(struct linking *l, struct schema *s, int depth);

/* Links a subschema that applies to the same value as its parent, and raises *longest to the length
 * of its chain. `part` may be NULL. */
static bool part_link(struct linking *l, struct schema *part, int depth, int *longest)
{
	if (!part)
		return true;
	if (!schema_link(l, part, depth + 1))
		return false;
	*longest = part->chain > *longest ? part->chain : *longest;
	return true;
}

static bool list_link(struct linking *l, const struct schema_list *list, int depth, int *longest)
{
	for (size_t i = 0; i < list->n; i++)
		if (!part_link(l, list->at[i], depth, longest))
			return false;
	return true;
}

/* Links the subschemas of $ref, not, if, allOf, anyOf and oneOf. The alternatives of a
 * discriminator are skipped: they often extend the schema that contains it, and the evaluator
 * breaks that cycle. */
static bool logic_link(struct linking *l, const struct logic_rules *r, int depth, int *longest)
{
	struct schema *const parts[] = { r->ref, r->negated, r->condition, r->then, r->otherwise };

	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (!part_link(l, parts[i], depth, longest))
			return false;
	if (!list_link(l, &r->all, depth, longest))
		return false;
	if (r->discriminator)
		return true;
	return list_link(l, &r->any, depth, longest) && list_link(l, &r->one, depth, longest);
}

/* Merges into s the types and access of a schema that must also match ($ref or allOf). */
static void conjunct_inherit(struct schema *s, const struct schema *part)
{
	s->all_types &= part->all_types;
	s->access |= part->access;
}

/* Restricts s to the types that its alternatives allow. s becomes readOnly or writeOnly if all
 * alternatives are, ignoring any that allows only null. */
static void alternatives_inherit(struct schema *s, const struct schema_list *list)
{
	uint8_t access = ACCESS_READ_ONLY | ACCESS_WRITE_ONLY;
	uint8_t types = 0;

	if (list->n == 0)
		return;
	for (size_t i = 0; i < list->n; i++) {
		types |= list->at[i]->all_types;
		if (list->at[i]->all_types != VALUE_NULL)
			access &= list->at[i]->access;
	}
	s->all_types &= types;
	s->access |= types == VALUE_NULL ? 0 : access;
}

static uint8_t enum_types(const struct enum_rules *e)
{
	uint8_t types = 0;

	for (size_t i = 0; i < e->list.n; i++)
		types |= e->list.items[i].type;
	return types & VALUE_NUMBER ? types | VALUE_INTEGER : types;
}

static void schema_inherit(struct schema *s)
{
	const struct logic_rules *r = s->logic;

	s->all_types = s->types;
	for (const struct enum_rules *e = s->enums; e; e = e->next)
		s->all_types &= enum_types(e);
	if (r && r->ref)
		conjunct_inherit(s, r->ref);
	for (size_t i = 0; r && i < r->all.n; i++)
		conjunct_inherit(s, r->all.at[i]);
	if (r && !r->discriminator) {
		alternatives_inherit(s, &r->any);
		alternatives_inherit(s, &r->one);
	}
	if (s->is_nullable)
		s->all_types |= VALUE_NULL;
}

static bool chain_refuse(struct linking *l, const struct schema *s)
{
	l->entry = s->entry;
	return err_set(l->err, ERR_LIMIT,
		"more than %d schemas apply to one value, each inside the other", SCHEMA_MAX_CHAIN);
}

/* Links s and its subschemas by depth-first search. s->chain is 0 before the visit and -1 during
 * it, which reveals cycles. Afterwards it is the length of the longest chain of schemas that apply
 * to the same value. */
static bool schema_link(struct linking *l, struct schema *s, int depth)
{
	int longest = 0;

	if (s->chain > 0)
		return true;
	if (s->chain < 0) {
		l->entry = s->entry;
		return err_set(l->err, ERR_INVALID, "refers to itself for the same value");
	}
	if (depth > SCHEMA_MAX_CHAIN)
		return chain_refuse(l, s);
	s->chain = -1;
	if (s->logic && !logic_link(l, s->logic, depth, &longest))
		return false;
	for (size_t i = 0; s->object && i < s->object->dependencies.n; i++)
		if (!part_link(l, s->object->dependencies.at[i].schema, depth, &longest))
			return false;
	if (longest >= SCHEMA_MAX_CHAIN)
		return chain_refuse(l, s);
	s->chain = (int8_t)(longest + 1);
	schema_inherit(s);
	return true;
}

/* Marks each property whose name is readOnly or writeOnly anywhere in the set. When an unmarked
 * member is missing, the evaluator can skip the search for these keywords. */
static void names_mark(const struct schema_set *set)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct map marked = { 0 }; /* maps a name to its first readOnly or writeOnly property */

	/* First collect the flags of each name, and then copy them to all properties of that name.
	 */
	vec_foreach (const struct schema *, s, &set->nodes)
		for (size_t i = 0; s->object && i < s->object->properties.n; i++) {
			struct named *p = &s->object->properties.at[i];
			struct named *first = map_get(&marked, value_span(&p->name));

			if (!p->schema || !p->schema->access)
				continue;
			if (!first) {
				first = p;
				map_set(scratch, &marked, value_span(&p->name), first);
			}
			first->access |= p->schema->access;
		}
	vec_foreach (const struct schema *, s, &set->nodes)
		for (size_t i = 0; s->object && i < s->object->properties.n; i++) {
			struct named *p = &s->object->properties.at[i];
			const struct named *first = map_get(&marked, value_span(&p->name));

			p->access = first ? first->access : 0;
		}
}

bool schema_set_link(struct schema_set *set, size_t *ret_entry, struct err *err)
{
	struct linking l = { .err = err };

	/* An entry beyond the loaded ones was created by a forward reference, and never filled. */
	if (set->entries.n > set->n_loaded) {
		*ret_entry = ((const struct schema *)set->entries.at[set->entries.n - 1])->entry;
		return err_set(err, ERR_INVALID, "refers to a schema that does not exist");
	}
	vec_foreach (struct schema *, s, &set->nodes)
		if (!schema_link(&l, s, 0)) {
			*ret_entry = l.entry;
			return false;
		}
	names_mark(set);
	return true;
}

/* ---- schemas of members and items ---- */

unsigned int schema_types(const struct schema *s)
{
	return s->all_types;
}

/* Identifies an object's member by name or, if name is NULL, an array's item by index. */
struct part {
	const struct value *name;
	size_t index;
	bool is_undeclared; /* the member is not listed under `properties` */
};

/* Returns a schema for members that `properties` does not list. Patterns are not matched here: the
 * first one is assumed to apply. */
static const struct schema *undeclared_find(const struct object_rules *r)
{
	return r->patterns.n > 0 ? r->patterns.at[0].schema : r->additional;
}

static const struct schema *own_part_find(const struct schema *s, struct part p)
{
	const struct named *property;

	if (!p.name && !s->array)
		return NULL;
	if (!p.name)
		return p.index < s->array->prefix.n ? s->array->prefix.at[p.index] : s->array->rest;
	if (p.is_undeclared)
		return s->object ? undeclared_find(s->object) : NULL;
	property = s->object ? property_find(s->object, p.name) : NULL;
	return property ? property->schema : NULL;
}

/* Returns the first schema for the member or item in s, or in the schemas that s combines. Returns
 * NULL if there is none. */
static const struct schema *part_find(
	const struct schema *s, struct part p, int depth, int64_t *steps)
{
	const struct schema *found = own_part_find(s, p);
	const struct logic_rules *r = s->logic;

	if (--*steps < 0 || found || !r || depth > SCHEMA_MAX_CHAIN)
		return found;
	found = r->ref ? part_find(r->ref, p, depth + 1, steps) : NULL;
	for (size_t i = 0; !found && i < r->all.n; i++)
		found = part_find(r->all.at[i], p, depth + 1, steps);
	for (size_t i = 0; !found && i < r->any.n; i++)
		found = part_find(r->any.at[i], p, depth + 1, steps);
	for (size_t i = 0; !found && i < r->one.n; i++)
		found = part_find(r->one.at[i], p, depth + 1, steps);
	return found;
}

const struct schema *schema_member_find(
	const struct schema *s, const struct value *name, int64_t *steps)
{
	int64_t steps_left = MAX_SEARCH_STEPS;
	const struct schema *found = part_find(s, (struct part){ .name = name }, 0, &steps_left);

	*steps -= MAX_SEARCH_STEPS - steps_left;
	return found;
}

const struct schema *schema_member(const struct schema *s, struct span name)
{
	const struct value v = {
		.text = name.at, .n = (uint32_t)name.n, .hash = value_name_hash(name.at, name.n)
	};
	int64_t ignored_steps = 0;
	int64_t steps = MAX_SEARCH_STEPS;
	const struct schema *declared = schema_member_find(s, &v, &ignored_steps);

	if (declared)
		return declared;
	return part_find(s, (struct part){ .name = &v, .is_undeclared = true }, 0, &steps);
}

const struct schema *schema_item(const struct schema *s, size_t index)
{
	int64_t steps = MAX_SEARCH_STEPS;

	return part_find(s, (struct part){ .index = index }, 0, &steps);
}

/* ---- names of members ---- */

struct name_search {
	struct arena *a;  /* NULL if only has_rules is wanted */
	struct vec names; /* const struct value * */
	bool has_rules;	  /* a visited schema has keywords for objects */
	int64_t steps;	  /* the remaining budget of work */
};

/* Adds the names that the search has not found yet, and charges it for the comparisons. */
static void names_add(struct name_search *k, const struct named_list *list)
{
	const size_t before = k->names.n;

	k->steps -= (int64_t)(list->n * (1 + before / 8));
	for (size_t i = 0; i < list->n && k->steps >= 0; i++) {
		size_t same = 0;

		while (same < before && !value_name_eq(k->names.at[same], &list->at[i].name))
			same++;
		if (same == before)
			vec_add(k->a, &k->names, &list->at[i].name);
	}
}

static void names_search(struct name_search *k, const struct schema *s, int depth)
{
	const struct logic_rules *r = s->logic;

	k->has_rules |= s->object != NULL;
	if (s->object && k->a)
		names_add(k, &s->object->properties);
	if (--k->steps < 0 || !r || depth > SCHEMA_MAX_CHAIN)
		return;
	if (r->ref)
		names_search(k, r->ref, depth + 1);
	for (size_t i = 0; i < r->all.n; i++)
		names_search(k, r->all.at[i], depth + 1);
	/* A discriminator's alternatives may refer back to this schema. They use up half of the
	 * allowed depth, so the search passes at most one discriminator on each path. */
	if (r->discriminator) {
		if (depth > SCHEMA_MAX_CHAIN / 2)
			return;
		depth += SCHEMA_MAX_CHAIN / 2;
	}
	for (size_t i = 0; i < r->any.n; i++)
		names_search(k, r->any.at[i], depth + 1);
	for (size_t i = 0; i < r->one.n; i++)
		names_search(k, r->one.at[i], depth + 1);
}

struct vec schema_member_names(struct arena *a, const struct schema *s, int64_t *steps)
{
	struct name_search k = { .a = a, .steps = *steps };

	names_search(&k, s, 0);
	*steps = k.steps;
	return k.names;
}

bool schema_has_members(const struct schema *s)
{
	struct name_search k = { .steps = MAX_SEARCH_STEPS };

	names_search(&k, s, 0);
	return k.has_rules;
}
