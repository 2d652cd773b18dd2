/* Loads schemas from the JSON of a contract into the structs of node.h, driven by a table of
 * keywords. */
#include "gateway/schema/format.h"
#include "gateway/schema/node.h"
#include "gateway/schema/pattern.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_ENUM_TEXT = 200, /* limits the list of values in a message */
};

struct loading {
	struct schema_set *set;
	struct arena *a;
	struct err *err;
	struct map definitions;	   /* maps the current entry's definitions to struct schema * */
	const struct json *parent; /* the schema whose keyword is being loaded */
};

static bool schema_fill(struct loading *l, const struct json *v, struct schema *s);

static bool expected(struct loading *l, const char *what)
{
	return err_set(l->err, ERR_INVALID, "expected %s", what);
}

static bool memory_is_left(struct loading *l)
{
	const struct schema_set *set = l->set;

	return set->max_mib == 0 || arena_used(set->a) + set->pattern_bytes <= set->max_mib << 20 ||
	       err_set(l->err, ERR_LIMIT, "the schemas need more than %zu MiB", set->max_mib);
}

/* ---- schemas ---- */

static struct schema *node_new(struct schema_set *set)
{
	struct schema *s = arena_alloc(set->a, sizeof(*s));

	s->types = VALUE_ANY;
	s->entry = (uint32_t)set->n_loaded;
	vec_add(set->a, &set->nodes, s);
	return s;
}

/* Returns the schema of entry i. For a forward reference, it creates a node that is filled
 * later. */
static struct schema *entry_get(struct schema_set *set, size_t i)
{
	while (set->entries.n <= i)
		vec_add(set->a, &set->entries, NULL);
	if (!set->entries.at[i])
		set->entries.at[i] = node_new(set);
	return set->entries.at[i];
}

/* Resolves a $ref, which is the index of an entry in the set, or "#/definitions/NAME" within the
 * current entry. */
static bool reference_read(struct loading *l, const struct json *v, struct schema **ret)
{
	static const char local[] = "#/definitions/";
	int64_t i;

	if (json_int(v, &i) && i >= 0 && i < SCHEMA_MAX_ENTRIES)
		*ret = entry_get(l->set, (size_t)i);
	else if (json_is_str(v) && str_starts(json_str(v), local))
		*ret = map_get(&l->definitions, span_of(json_str(v) + strlen(local)));
	return *ret || err_set(l->err, ERR_INVALID, "refers to a schema that does not exist");
}

static bool schema_read(struct loading *l, const struct json *v, struct schema **ret)
{
	/* A schema with nothing but $ref needs no node of its own. */
	if (json_len(v) == 1 && json_get(v, "$ref"))
		return reference_read(l, json_get(v, "$ref"), ret);
	*ret = node_new(l->set);
	return schema_fill(l, v, *ret);
}

static bool list_read(struct loading *l, const struct json *v, struct schema_list *ret)
{
	if (!json_is_array(v))
		return expected(l, "a list of schemas");
	ret->at = arena_alloc(l->a, json_len(v) * sizeof(struct schema *));
	json_foreach (item, v)
		if (!schema_read(l, item, &ret->at[ret->n++]))
			return false;
	return true;
}

/* ---- names ---- */

static bool name_read(struct loading *l, const char *text, struct value *ret)
{
	if (!text || !value_string(span_of(arena_dup(l->a, text)), ret))
		return expected(l, "a name");
	ret->hash = value_name_hash(ret->text, ret->n);
	return true;
}

static bool names_read(struct loading *l, const struct json *v, struct named_list *ret)
{
	ret->at = arena_alloc(l->a, json_len(v) * sizeof(*ret->at));
	json_foreach (name, v)
		if (!name_read(l, json_str(name), &ret->at[ret->n++].name))
			return false;
	return true;
}

static bool map_member_read(struct loading *l, const struct json *member, struct named *ret)
{
	if (json_is_array(member))
		ret->required = arena_alloc(l->a, sizeof(*ret->required));
	if (!name_read(l, json_key(member), &ret->name))
		return false;
	if (json_is_array(member))
		return names_read(l, member, ret->required);
	return json_is_null(member) || schema_read(l, member, &ret->schema);
}

/* Reads an object whose members are schemas. A member may also be null, or a list of names. */
static bool map_read(struct loading *l, const struct json *v, struct named_list *ret)
{
	if (!json_is_object(v))
		return expected(l, "an object");
	ret->at = arena_alloc(l->a, json_len(v) * sizeof(*ret->at));
	json_foreach (m, v)
		if (!map_member_read(l, m, &ret->at[ret->n++]))
			return err_wrap(l->err, "%.60s", json_key(m));
	return true;
}

static bool schema_map_read(struct loading *l, const struct json *v, struct named_list *ret)
{
	if (!map_read(l, v, ret))
		return false;
	for (size_t i = 0; i < ret->n; i++)
		if (!ret->at[i].schema)
			return expected(l, "an object of schemas");
	return true;
}

/* Builds one hash table (with linear probing) from `properties` and `required`, so that a single
 * lookup per member serves both keywords. */
static bool properties_index(struct loading *l, const struct json *required, struct object_rules *o)
{
	const struct named_list declared = o->properties;
	const size_t capacity = declared.n + json_len(required);
	struct named_list names = { 0 };

	if (!names_read(l, required, &names))
		return err_wrap(l->err, "required");
	/* The table's size is a power of two, and at least half of it remains empty. */
	while (o->table_mask < 2 * capacity)
		o->table_mask = 2 * o->table_mask + 1;
	o->table = arena_alloc(l->a, (o->table_mask + 1) * sizeof(struct named *));
	o->properties =
		(struct named_list){ arena_alloc(l->a, capacity * sizeof(struct named)), 0 };
	/* Insert the names of `properties`, and then those of `required`. A name that is already in
	 * the table reuses its entry. */
	for (size_t i = 0; i < capacity; i++) {
		const bool is_required = i >= declared.n;
		const struct named *from =
			is_required ? &names.at[i - declared.n] : &declared.at[i];
		const struct named *known = property_find(o, &from->name);
		const size_t position =
			known ? (size_t)(known - o->properties.at) : o->properties.n++;
		struct named *to = &o->properties.at[position];
		size_t slot = from->name.hash;

		if (!known) {
			*to = *from;
			while (o->table[slot & o->table_mask])
				slot++;
			o->table[slot & o->table_mask] = to;
		}
		/* `required` may list a name twice. */
		if (is_required && !to->is_required)
			o->n_required++;
		to->is_required = is_required;
	}
	return true;
}

/* ---- groups of keywords ---- */

enum group {
	NODE,
	STRING,
	ARRAY,
	OBJECT,
	LOGIC,
};

/* Returns the struct that stores a group of keywords, allocating it on first use. */
static void *group_get(struct loading *l, struct schema *s, enum group g)
{
	const struct range any = { 0, SIZE_MAX };

	if (g == STRING && !s->string) {
		s->string = arena_alloc(l->a, sizeof(*s->string));
		s->string->length = any;
	} else if (g == ARRAY && !s->array) {
		s->array = arena_alloc(l->a, sizeof(*s->array));
		s->array->length = any;
		s->array->n_contained = (struct range){ 1, SIZE_MAX };
	} else if (g == OBJECT && !s->object) {
		s->object = arena_alloc(l->a, sizeof(*s->object));
		s->object->size = any;
	} else if (g == LOGIC && !s->logic) {
		s->logic = arena_alloc(l->a, sizeof(*s->logic));
	}
	/* The array is in the order of enum group. */
	return (void *[]){ s, s->string, s->array, s->object, s->logic }[g];
}

/* ---- loaders of keywords: `to` points to the field that the table of keywords names ---- */

static bool schema_load(struct loading *l, const struct json *v, void *to)
{
	return schema_read(l, v, to);
}

static bool reference_load(struct loading *l, const struct json *v, void *to)
{
	return reference_read(l, v, to);
}

static bool list_load(struct loading *l, const struct json *v, void *to)
{
	return json_len(v) > 0 ? list_read(l, v, to) : expected(l, "a list of schemas");
}

static bool schema_map_load(struct loading *l, const struct json *v, void *to)
{
	return schema_map_read(l, v, to);
}

static bool dependencies_load(struct loading *l, const struct json *v, void *to)
{
	return map_read(l, v, to);
}

static bool count_load(struct loading *l, const struct json *v, void *to)
{
	int64_t n;

	if (!json_int(v, &n) || n < 0)
		return expected(l, "an integer of at least 0");
	*(size_t *)to = (size_t)n;
	return true;
}

static bool flag_load(struct loading *l, const struct json *v, void *to)
{
	*(bool *)to = json_is_true(v);
	return json_is_bool(v) || expected(l, "true or false");
}

static bool access_load(struct loading *l, const struct json *v, void *to)
{
	*(uint8_t *)to |= str_eq(json_key(v), "readOnly") ? ACCESS_READ_ONLY : ACCESS_WRITE_ONLY;
	return json_is_true(v) || expected(l, "true");
}

const char *type_name(unsigned int type)
{
	static const char *const names[] = { "string", "number", "integer", "boolean", "object",
		"array", "null" };

	/* Each type is one bit, whose position is the index of its name. */
	return names[__builtin_ctz(type)];
}

static bool type_add(struct loading *l, const struct json *v, uint8_t *types)
{
	for (unsigned int type = 1; type < VALUE_ANY; type <<= 1)
		if (str_eq(json_str(v), type_name(type))) {
			*types |= (uint8_t)(type == VALUE_NUMBER ? type | VALUE_INTEGER : type);
			return true;
		}
	return expected(l, "the name of a type");
}

static bool type_load(struct loading *l, const struct json *v, void *to)
{
	*(uint8_t *)to = 0;
	if (!json_is_array(v))
		return type_add(l, v, to);
	json_foreach (name, v)
		if (!type_add(l, name, to))
			return false;
	return true;
}

static bool pattern_get(struct loading *l, const char *text, const struct pattern **ret)
{
	if (!text)
		return expected(l, "a regular expression");
	*ret = map_get(&l->set->patterns, span_of(text));
	if (*ret)
		return true;
	*ret = pattern_compile(l->a, text, l->err);
	if (!*ret)
		return false;
	map_set(l->a, &l->set->patterns, span_of(text), (void *)(uintptr_t)*ret);
	l->set->pattern_bytes += pattern_bytes(*ret);
	return memory_is_left(l);
}

static bool pattern_load(struct loading *l, const struct json *v, void *to)
{
	return pattern_get(l, json_str(v), to);
}

static bool patterns_load(struct loading *l, const struct json *v, void *to)
{
	struct named_list *list = to;

	if (!schema_map_read(l, v, list))
		return false;
	for (size_t i = 0; i < list->n; i++)
		if (!pattern_get(l, list->at[i].name.text, &list->at[i].pattern))
			return false;
	return true;
}

static struct bound *bound_add(struct loading *l, struct schema *s, struct bound b)
{
	b.number = decimal_of(span_of(b.text));
	b.next = s->bounds;
	s->bounds = memcpy(arena_alloc(l->a, sizeof(b)), &b, sizeof(b));
	return s->bounds;
}

static bool bound_load(struct loading *l, const struct json *v, void *to)
{
	/* These are in the order of enum bound_kind. */
	static const char *const keywords[] = { "minimum", "exclusiveMinimum", "maximum",
		"exclusiveMaximum", "multipleOf" };
	const char *text = json_is_str(v) ? arena_dup(l->a, json_str(v)) : json_canonical(l->a, v);
	enum bound_kind kind = BOUND_MINIMUM;
	const struct bound *b;

	if (!decimal_is_valid(span_of(text)))
		return expected(l, "a number");
	while (kind < BOUND_MULTIPLE_OF && !str_eq(keywords[kind], json_key(v)))
		kind++;
	b = bound_add(
		l, to, (struct bound){ .kind = kind, .keyword = keywords[kind], .text = text });
	return kind != BOUND_MULTIPLE_OF ||
	       (b->number.sign > 0 && b->number.n <= DECIMAL_MAX_DIVISOR_DIGITS) ||
	       expected(l, "a number above 0");
}

static bool format_load(struct loading *l, const struct json *v, void *to)
{
	const struct number_format *f = number_format_find(json_str(v));
	struct string_rules *string;

	/* A numeric format such as int32 becomes a minimum and a maximum. */
	if (f) {
		struct bound b = { .kind = BOUND_MINIMUM,
			.keyword = "format",
			.text = f->minimum,
			.is_strict_only = f->is_strict_only };

		(void)bound_add(l, to, b);
		b.kind = BOUND_MAXIMUM;
		b.text = f->maximum;
		(void)bound_add(l, to, b);
		return true;
	}
	string = group_get(l, to, STRING);
	string->format = string_format_find(json_str(v));
	return string->format || expected(l, "a format that is enforced");
}

int hashed_values_compare(const void *x, const void *y)
{
	const struct hashed_value *p = x;
	const struct hashed_value *q = y;

	return (p->hash > q->hash) - (p->hash < q->hash);
}

/* Lists the allowed values for a message. `texts` holds each value as a string of JSON. */
static const char *enum_describe(struct arena *a, const struct vec *texts)
{
	struct str s;
	size_t i = 0;

	str_init(&s, a, 2 * (size_t)MAX_ENUM_TEXT);
	for (; i < texts->n && s.len + strlen(texts->at[i]) <= MAX_ENUM_TEXT; i++)
		str_addf(&s, "%s%s", i > 0 ? " or " : "", (const char *)texts->at[i]);
	if (i == 0)
		return "a value that the API's document lists";
	if (i < texts->n)
		str_addf(&s, " or one of %zu more values", texts->n - i);
	return s.ptr;
}

/* Loads enum, const or enumJson. The values of enumJson are strings of JSON, because lib/json would
 * round their numbers. */
static bool enum_load(struct loading *l, const struct json *v, void *to)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const bool is_const = str_eq(json_key(v), "const");
	const bool has_texts = str_eq(json_key(v), "enumJson");
	struct enum_rules *e = arena_alloc(l->a, sizeof(*e));
	struct vec texts = { 0 };
	int64_t steps = INT64_MAX;
	struct value *items;

	if (!is_const && !json_is_array(v))
		return expected(l, "a list");
	/* Collect each value as JSON text. `const` is treated as a list of one value. */
	if (is_const)
		vec_add(scratch, &texts, json_canonical(scratch, v));
	else
		json_foreach (item, v)
			vec_add(scratch, &texts,
				has_texts ? arena_dup(scratch, json_str(item))
					  : json_canonical(scratch, item));
	items = arena_alloc(l->a, texts.n * sizeof(*items));
	e->by_hash = arena_alloc(l->a, texts.n * sizeof(*e->by_hash));
	for (size_t i = 0; i < texts.n; i++) {
		if (!value_parse(l->a, span_of(texts.at[i]), &items[i], l->err))
			return false;
		e->by_hash[i] = (struct hashed_value){ value_hash(&items[i], &steps), &items[i] };
	}
	qsort(e->by_hash, texts.n, sizeof(*e->by_hash), hashed_values_compare);
	e->list = value_array(items, texts.n);
	e->text = enum_describe(l->a, &texts);
	e->next = *(struct enum_rules **)to;
	*(struct enum_rules **)to = e;
	return true;
}

/* Loads `items` as draft 7 defines it: one schema for all items, or a list of schemas for the first
 * items. */
static bool items_load(struct loading *l, const struct json *v, void *to)
{
	struct array_rules *array = to;
	const struct json *rest = json_is_array(v) ? json_get(l->parent, "additionalItems") : v;

	return (!json_is_array(v) || list_read(l, v, &array->prefix)) &&
	       (!rest || schema_read(l, rest, &array->rest));
}

static bool discriminator_load(struct loading *l, const struct json *v, void *to)
{
	struct discriminator *d = arena_alloc(l->a, sizeof(*d));
	const struct json *otherwise = json_get(v, "defaultMapping");

	*(struct discriminator **)to = d;
	d->any_suffices = json_is_true(json_get(v, "anySuffices"));
	return name_read(l, json_get_str(v, "propertyName"), &d->property) &&
	       map_read(l, json_get(v, "mapping"), &d->mapping) &&
	       (!otherwise || schema_load(l, otherwise, &d->otherwise));
}

/* Skips a keyword that is read together with another one. */
static bool nothing_load(struct loading *l UNUSED, const struct json *v UNUSED, void *to UNUSED)
{
	return true;
}

/* Checks only the type of `required`. properties_index reads the names later. */
static bool required_load(struct loading *l, const struct json *v, void *to UNUSED)
{
	return json_is_array(v) || expected(l, "a list of names");
}

#define IN_NODE(member) NODE, offsetof(struct schema, member)
#define IN_STRING(member) STRING, offsetof(struct string_rules, member)
#define IN_ARRAY(member) ARRAY, offsetof(struct array_rules, member)
#define IN_OBJECT(member) OBJECT, offsetof(struct object_rules, member)
#define IN_LOGIC(member) LOGIC, offsetof(struct logic_rules, member)

/* This table must be sorted by name, for bsearch. */
static const struct keyword {
	const char *name;
	bool (*load)(struct loading *l, const struct json *v, void *to);
	enum group group;
	size_t offset; /* of `to` in the group's struct; a plain 0 passes the whole struct */
} keywords[] = {
	{ "$dynamicAnchors", schema_map_load, IN_LOGIC(anchors) },
	{ "$dynamicRef", schema_map_load, IN_LOGIC(dynamic) },
	{ "$ref", reference_load, IN_LOGIC(ref) },
	{ "additionalItems", nothing_load, NODE, 0 },
	{ "additionalProperties", schema_load, IN_OBJECT(additional) },
	{ "allOf", list_load, IN_LOGIC(all) },
	{ "anyOf", list_load, IN_LOGIC(any) },
	{ "const", enum_load, IN_NODE(enums) },
	{ "contains", schema_load, IN_ARRAY(contains) },
	{ "definitions", nothing_load, NODE, 0 },
	{ "dependencies", dependencies_load, IN_OBJECT(dependencies) },
	{ "discriminator", discriminator_load, IN_LOGIC(discriminator) },
	{ "else", schema_load, IN_LOGIC(otherwise) },
	{ "enum", enum_load, IN_NODE(enums) },
	{ "enumJson", enum_load, IN_NODE(enums) },
	{ "exclusiveMaximum", bound_load, NODE, 0 },
	{ "exclusiveMinimum", bound_load, NODE, 0 },
	{ "file", flag_load, IN_NODE(is_file) },
	{ "format", format_load, NODE, 0 },
	{ "if", schema_load, IN_LOGIC(condition) },
	{ "items", items_load, ARRAY, 0 },
	{ "maxContains", count_load, IN_ARRAY(n_contained.max) },
	{ "maxItems", count_load, IN_ARRAY(length.max) },
	{ "maxLength", count_load, IN_STRING(length.max) },
	{ "maxProperties", count_load, IN_OBJECT(size.max) },
	{ "maximum", bound_load, NODE, 0 },
	{ "minContains", count_load, IN_ARRAY(n_contained.min) },
	{ "minItems", count_load, IN_ARRAY(length.min) },
	{ "minLength", count_load, IN_STRING(length.min) },
	{ "minProperties", count_load, IN_OBJECT(size.min) },
	{ "minimum", bound_load, NODE, 0 },
	{ "multipleOf", bound_load, NODE, 0 },
	{ "not", schema_load, IN_LOGIC(negated) },
	{ "nullable", flag_load, IN_NODE(is_nullable) },
	{ "oneOf", list_load, IN_LOGIC(one) },
	{ "pattern", pattern_load, IN_STRING(pattern) },
	{ "patternProperties", patterns_load, IN_OBJECT(patterns) },
	{ "properties", schema_map_load, IN_OBJECT(properties) },
	{ "propertyNames", schema_load, IN_OBJECT(names) },
	{ "readOnly", access_load, IN_NODE(access) },
	{ "refOnlyIfLenient", flag_load, IN_LOGIC(is_ref_only_if_lenient) },
	{ "required", required_load, OBJECT, 0 },
	{ "then", schema_load, IN_LOGIC(then) },
	{ "type", type_load, IN_NODE(types) },
	{ "unevaluatedItems", schema_load, IN_LOGIC(unevaluated_items) },
	{ "unevaluatedProperties", schema_load, IN_LOGIC(unevaluated_members) },
	{ "uniqueItems", flag_load, IN_ARRAY(is_unique) },
	{ "writeOnly", access_load, IN_NODE(access) },
};

static int keyword_compare(const void *name, const void *keyword)
{
	return strcmp(name, ((const struct keyword *)keyword)->name);
}

static bool schema_fill(struct loading *l, const struct json *v, struct schema *s)
{
	if (json_is_bool(v)) {
		s->types = json_is_true(v) ? VALUE_ANY : 0;
		return true;
	}
	if (!json_is_object(v))
		return expected(l, "a schema");
	json_foreach (m, v) {
		const struct keyword *k = bsearch(
			json_key(m), keywords, ARRAY_LEN(keywords), sizeof(*k), keyword_compare);

		if (!k)
			return err_set(l->err, ERR_INVALID, "%.60s: unknown keyword", json_key(m));
		l->parent = v;
		if (!k->load(l, m, (char *)group_get(l, s, k->group) + k->offset) ||
			!memory_is_left(l))
			return err_wrap(l->err, "%s", k->name);
	}
	return !s->object || properties_index(l, json_get(v, "required"), s->object);
}

/* ---- the set ---- */

struct schema_set *schema_set_new(struct arena *a)
{
	struct schema_set *set = arena_alloc(a, sizeof(*set));

	set->a = a;
	return set;
}

void schema_set_limit_memory(struct schema_set *set, size_t mib)
{
	set->max_mib = mib;
}

size_t schema_set_pattern_bytes(const struct schema_set *set)
{
	return set->pattern_bytes;
}

const struct schema *schema_set_add(
	struct schema_set *set, const struct json *entry, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct json *definitions = json_get(entry, "definitions");
	struct loading l = { .set = set, .a = set->a, .err = err };
	struct schema *s = entry_get(set, set->n_loaded);

	s->entry = (uint32_t)set->n_loaded;
	if (!json_is_object(definitions))
		definitions = NULL;
	/* Create all nodes before filling any, because definitions may refer to each other. */
	json_foreach (v, definitions)
		map_set(scratch, &l.definitions, span_of(json_key(v)), node_new(set));
	json_foreach (v, definitions)
		if (!schema_fill(&l, v, map_get(&l.definitions, span_of(json_key(v))))) {
			err_wrap(err, "definitions: %.60s", json_key(v));
			return NULL;
		}
	if (!schema_fill(&l, entry, s))
		return NULL;
	set->n_loaded++;
	return s;
}
