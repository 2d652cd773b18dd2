/* The representation of a schema in memory, private to this folder. Keywords are grouped by the
 * type that they apply to, and a group is absent if the schema has none of them. */
#ifndef GATEWAY_SCHEMA_NODE_H
#define GATEWAY_SCHEMA_NODE_H

#include "gateway/schema/decimal.h"
#include "gateway/schema/schema.h"
#include "lib/base/map.h"
#include "lib/base/vec.h"

enum access {
	ACCESS_READ_ONLY = 1 << 0,
	ACCESS_WRITE_ONLY = 1 << 1,
};

struct schema_list {
	struct schema **at;
	size_t n;
};

struct hashed_value {
	uint64_t hash;
	const struct value *value;
};

/* The values that `enum` or `const` allows. */
struct enum_rules {
	struct value list;
	struct hashed_value *by_hash;
	const char *text; /* the list as messages show it */
	struct enum_rules *next;
};

enum bound_kind {
	BOUND_MINIMUM,
	BOUND_EXCLUSIVE_MINIMUM,
	BOUND_MAXIMUM,
	BOUND_EXCLUSIVE_MAXIMUM,
	BOUND_MULTIPLE_OF,
};

/* One keyword about numbers, or one end of a format's range. */
struct bound {
	enum bound_kind kind;
	const char *keyword;
	const char *text;
	struct decimal number;
	bool is_strict_only;
	struct bound *next;
};

struct range {
	size_t min;
	size_t max;
};

struct string_rules {
	struct range length;
	const struct pattern *pattern;
	const struct string_format *format;
};

struct array_rules {
	struct range length;
	struct schema_list prefix;
	struct schema *rest;
	struct schema *contains;
	struct range n_contained;
	bool is_unique;
};

/* One entry of a keyword that maps names to schemas, such as `properties`. */
struct named {
	struct value name;
	struct schema *schema;	       /* may be NULL */
	const struct pattern *pattern; /* only in patternProperties */
	struct named_list *required;   /* only in dependencies */
	bool is_required;	       /* only in properties */
	/* Only in properties: the combined access of all properties with this name in the set. */
	uint8_t access;
};

struct named_list {
	struct named *at;
	size_t n;
};

struct object_rules {
	struct range size;
	struct named_list properties; /* includes names that only `required` lists */
	const struct named **table;   /* a hash table of properties, with linear probing */
	size_t table_mask;
	size_t n_required;
	struct named_list patterns;
	struct schema *additional;
	struct schema *names;
	struct named_list dependencies;
};

struct discriminator {
	struct value property;
	struct named_list mapping; /* a value without a schema is allowed, and selects none */
	/* Applies if the tag is missing or not in the mapping. May be NULL. */
	struct schema *otherwise;
	bool any_suffices; /* if the tag is missing or selects none, oneOf counts as anyOf */
};

/* Keywords that apply other schemas to the same value, or depend on those. */
struct logic_rules {
	struct schema *ref;
	struct schema_list all;
	struct schema_list any;
	struct schema_list one;
	struct schema *negated;
	struct schema *condition;
	struct schema *then;
	struct schema *otherwise;
	struct discriminator *discriminator;
	struct named_list anchors; /* the dynamic anchors of the schema's resource */
	struct named_list dynamic; /* $dynamicRef: one anchor, with its default */
	struct schema *unevaluated_items;
	struct schema *unevaluated_members;
	bool is_ref_only_if_lenient;
};

struct schema {
	uint8_t types;
	bool is_nullable;  /* null is valid, whatever the other keywords are */
	bool is_file;	   /* a string is the bytes of a file */
	uint8_t access;	   /* enum access; linking adds that of the combined schemas */
	uint8_t all_types; /* `types`, narrowed by linking to what the combined schemas allow */
	int8_t chain; /* for linking: 0 not visited, -1 being visited, else the longest chain */
	uint32_t entry;
	struct enum_rules *enums;
	struct bound *bounds;
	struct string_rules *string;
	struct array_rules *array;
	struct object_rules *object;
	struct logic_rules *logic;
};

struct schema_set {
	struct arena *a;
	struct vec entries; /* struct schema *; NULL until an entry is loaded or referred to */
	size_t n_loaded;
	struct vec nodes;    /* every struct schema of the set */
	struct map patterns; /* compiled patterns by their text */
	size_t pattern_bytes;
	size_t max_mib; /* 0 means no limit */
};

/* Returns the property with that name, or NULL if neither `properties` nor `required` lists it. */
static inline const struct named *property_find(
	const struct object_rules *o, const struct value *name)
{
	size_t i = name->hash;

	while (o->table[i & o->table_mask] &&
		!value_name_eq(&o->table[i & o->table_mask]->name, name))
		i++;
	return o->table[i & o->table_mask];
}

/* Returns the name of a single type, such as "string" for VALUE_STRING. */
const char *type_name(unsigned int type);

/* Compares two struct hashed_value by hash, for qsort. */
int hashed_values_compare(const void *x, const void *y);

/* Works like schema_member, but finds only members that `properties` lists. name->hash must be
 * set. */
const struct schema *schema_member_find(
	const struct schema *s, const struct value *name, int64_t *steps);

#endif
