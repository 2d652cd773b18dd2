#include "toolkit/diff_schema.h"

#include <search.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_DEPTH = 100,
	MAX_PARTS = 100,
};

/* Two schemas at one place. Each is a list of parts, which apply together as by allOf. */
struct comparison {
	struct diff *d;
	struct place place;
	struct vec old;
	struct vec fresh;
	bool is_request;
	int depth;
};

#define SENDER(c) ((c)->is_request ? &(c)->old : &(c)->fresh)
#define RECEIVER(c) ((c)->is_request ? &(c)->fresh : &(c)->old)

/* ---- visited pairs ---- */

struct visit {
	const void *ids[5];
};

static int by_visit(const void *x, const void *y)
{
	return memcmp(x, y, sizeof(struct visit));
}

static void visit_leave(void *visit)
{
	(void)visit; /* it is the arena's */
}

static bool visit_is_first(struct arena *a, void **tree, struct visit visit)
{
	struct visit *kept;

	if (tfind(&visit, tree, by_visit))
		return false;
	kept = arena_alloc(a, sizeof(*kept));
	*kept = visit;
	return tsearch(kept, tree, by_visit) != NULL;
}

void diff_release(struct diff *d)
{
	tdestroy(d->compared, visit_leave);
}

/* ---- keywords ---- */

static bool words_have(const char *const *words, const char *word)
{
	for (; *words; words++)
		if (str_eq(*words, word))
			return true;
	return false;
}

static bool keyword_is_annotation(const char *keyword)
{
	static const char *const words[] = { "$anchor", "$comment", "$defs", "$id", "$ref",
		"$schema", "definitions", "deprecated", "description", "example", "examples",
		"externalDocs", "summary", "title", NULL };

	return !keyword || str_starts(keyword, "x-") || words_have(words, keyword);
}

static const char *const bounds[] = { "maximum", "maxLength", "maxItems", "maxProperties",
	"minimum", "minLength", "minItems", "minProperties", NULL };

/* The last four belong to a parameter of Swagger 2, which is its own schema. */
static bool keyword_has_rule(const char *keyword)
{
	static const char *const words[] = { "additionalProperties", "allOf", "anyOf", "default",
		"enum", "items", "nullable", "oneOf", "properties", "readOnly", "required", "type",
		"writeOnly", "allowEmptyValue", "collectionFormat", "in", "name", NULL };

	return words_have(words, keyword) || words_have(bounds, keyword);
}

bool diff_list_has(const struct json *list, const struct json *wanted)
{
	json_foreach (v, list)
		if (json_equal(v, wanted))
			return true;
	return json_equal(list, wanted);
}

/* A property may be named "title", but its value is then a schema. */
static bool member_counts(const struct json *v)
{
	return !keyword_is_annotation(json_key(v)) || json_is_object(v);
}

static bool values_are_equal(
	const struct diff *d, void **seen, const struct json *x, const struct json *y, int depth)
{
	const struct json *old = reference_followed(d->a, d->old->root, x);
	const struct json *fresh = reference_followed(d->a, d->fresh->root, y);

	if (json_is_array(x) && json_is_array(y) && json_len(x) == json_len(y)) {
		y = json_first(y);
		json_foreach (v, x) {
			if (!values_are_equal(d, seen, v, y, depth))
				return false;
			y = json_next(y);
		}
		return true;
	}
	if (!old || !fresh || depth > MAX_DEPTH)
		return x == y || json_equal(x, y);
	if (!visit_is_first(d->a, seen, (struct visit){ { old, fresh } }))
		return true;
	json_foreach (v, fresh)
		if (member_counts(v) && !json_get(old, json_key(v)))
			return false;
	json_foreach (v, old)
		if (member_counts(v) &&
			!values_are_equal(d, seen, v, json_get(fresh, json_key(v)), depth + 1))
			return false;
	return true;
}

bool diff_values_are_equal(const struct diff *d, const struct json *old, const struct json *fresh)
{
	void *seen = NULL;
	const bool are_equal = values_are_equal(d, &seen, old, fresh, 0);

	tdestroy(seen, visit_leave);
	return are_equal;
}

/* ---- parts ---- */

static bool schema_has_constraint(const struct json *schema)
{
	json_foreach (v, schema)
		if (!keyword_is_annotation(json_key(v)))
			return true;
	return false;
}

static void parts_add(struct reader *r, struct vec *parts, const struct json *schema, int depth)
{
	const struct json *target = reference_followed(r->a, r->root, schema);
	const char *ref = json_get_str(schema, "$ref");

	if (ref && !target)
		warn(r, "NotCompared", (struct place){ .path = ref, .at = schema },
			"is not in this document; bundle the document into one file");
	if (!target || parts->n >= MAX_PARTS || depth > MAX_DEPTH)
		return;
	vec_add(r->a, parts, (void *)(uintptr_t)target);
	if (ref && schema_has_constraint(schema)) /* OpenAPI 3.1 allows keywords beside $ref */
		vec_add(r->a, parts, (void *)(uintptr_t)schema);
	json_foreach (part, json_get(target, "allOf"))
		parts_add(r, parts, part, depth + 1);
}

/* name may be NULL. */
static const struct json *parts_get(const struct vec *parts, const char *keyword, const char *name)
{
	vec_foreach (const struct json *, part, parts)
		if (json_path(part, keyword, name, NULL))
			return json_path(part, keyword, name, NULL);
	return NULL;
}

static bool parts_have_flag(const struct vec *parts, const char *keyword)
{
	return json_is_true(parts_get(parts, keyword, NULL));
}

static struct vec parts_below(
	struct reader *r, const struct vec *parts, const char *keyword, const char *name)
{
	struct vec below = { 0 };

	vec_foreach (const struct json *, part, parts)
		parts_add(r, &below, json_path(part, keyword, name, NULL), 0);
	return below;
}

static bool parts_are_closed(const struct vec *parts)
{
	const struct json *more = parts_get(parts, "additionalProperties", NULL);

	return json_is_bool(more) && !json_is_true(more);
}

/* ---- types and values ---- */

/* An empty list: any type. */
static struct json *parts_types(struct arena *a, const struct vec *parts)
{
	const struct json *type = parts_get(parts, "type", NULL);
	struct json *types = json_is_array(type) ? json_dup(a, type) : json_array(a);

	if (json_is_str(type))
		json_add_str(a, types, json_str(type));
	else if (!type && parts_get(parts, "properties", NULL))
		json_add_str(a, types, "object");
	else if (!type && parts_get(parts, "items", NULL))
		json_add_str(a, types, "array");
	if (json_len(types) > 0 &&
		(parts_have_flag(parts, "nullable") || parts_have_flag(parts, "x-nullable")))
		json_add_str(a, types, "null");
	return types;
}

static void types_compare(const struct comparison *c)
{
	struct arena *a = c->d->a;
	const struct json *sent = parts_types(a, SENDER(c)), *taken = parts_types(a, RECEIVER(c));
	const struct json *old = c->is_request ? sent : taken;
	bool fit = json_len(sent) > 0;

	json_foreach (type, sent)
		fit = fit && (diff_list_has(taken, type) ||
				     (str_eq(json_str(type), "integer") &&
					     diff_list_has(taken, json_string(a, "number"))));
	if (!fit && json_len(taken) > 0)
		refuse(c->d->fresh, "TypeChanged", c->place, "changed its type, which was %s",
			json_len(old) == 0
				? "any"
				: json_text(a, json_len(old) > 1 ? old : json_first(old)));
}

/* Most callers cope with a response that has more values, so that is only a warning. */
static void values_report(const struct comparison *c, const char *narrowed, const char *widened)
{
	if (c->is_request)
		refuse(c->d->fresh, "ValuesNarrowed", c->place, "%s", narrowed);
	else
		warn(c->d->fresh, "ValuesWidened", c->place, "%s", widened);
}

static bool parts_keep_bound(const struct vec *parts, const char *keyword, double bound)
{
	double own;

	vec_foreach (const struct json *, part, parts)
		if (json_num(json_get(part, keyword), &own) &&
			(str_starts(keyword, "max") ? own <= bound : own >= bound))
			return true;
	return bound <= 0 && str_starts(keyword, "min") && !str_eq(keyword, "minimum");
}

static void bounds_compare(const struct comparison *c, const struct json *receiver)
{
	struct arena *a = c->d->a;
	double bound;

	for (const char *const *keyword = bounds; *keyword; keyword++)
		if (json_num(json_get(receiver, *keyword), &bound) &&
			!parts_keep_bound(SENDER(c), *keyword, bound))
			values_report(c, arena_printf(a, "has a tighter %s: %g", *keyword, bound),
				arena_printf(a, "no longer keeps %s %g", *keyword, bound));
}

static bool parts_allow(const struct vec *parts, const struct json *value)
{
	vec_foreach (const struct json *, part, parts)
		if (json_get(part, "enum") && !diff_list_has(json_get(part, "enum"), value))
			return false;
	return true;
}

static void enums_compare(const struct comparison *c)
{
	const struct json *sent = parts_get(SENDER(c), "enum", NULL);
	struct arena *a = c->d->a;

	if (!sent && parts_get(RECEIVER(c), "enum", NULL))
		values_report(c, "now accepts only the values of its enum", "lost its enum");
	json_foreach (v, sent)
		if (parts_allow(SENDER(c), v) && !parts_allow(RECEIVER(c), v))
			values_report(c,
				arena_printf(a, "no longer accepts %.100s", json_text(a, v)),
				arena_printf(a, "may now be %.100s", json_text(a, v)));
}

static void defaults_compare(const struct comparison *c)
{
	const struct json *old = parts_get(&c->old, "default", NULL);

	if (c->is_request && old && !json_equal(old, parts_get(&c->fresh, "default", NULL)))
		warn(c->d->fresh, "BehaviorChanged", c->place, "no longer has the default %.100s",
			json_text(c->d->a, old));
}

static bool sender_has_constraint(const struct comparison *c, const struct json *constraint)
{
	vec_foreach (const struct json *, part, SENDER(c)) {
		const struct json *own = json_get(part, json_key(constraint));

		if (c->is_request ? diff_values_are_equal(c->d, own, constraint)
				  : diff_values_are_equal(c->d, constraint, own))
			return true;
	}
	return json_is_bool(constraint) && !json_is_true(constraint) &&
	       (str_eq(json_key(constraint), "uniqueItems") ||
		       str_starts(json_key(constraint), "exclusive"));
}

static void constraint_report(const struct comparison *c, const char *keyword)
{
	refuse(c->d->fresh, "ConstraintChanged", c->place,
		c->is_request ? "has a new or changed %s, which requests of today may not meet"
			      : "has lost or changed its %s, which callers may rely on",
		keyword);
}

static void others_compare(const struct comparison *c, const struct json *receiver)
{
	json_foreach (v, receiver)
		if (!keyword_is_annotation(json_key(v)) && !keyword_has_rule(json_key(v)) &&
			!sender_has_constraint(c, v))
			constraint_report(c, json_key(v));
}

/* ---- schemas inside schemas ---- */

static void comparison_run(const struct comparison *c);

static struct comparison comparison_below(
	const struct comparison *c, const char *keyword, const char *name)
{
	struct comparison below = { c->d, inside(c->d->fresh, c->place, name ? name : keyword),
		parts_below(c->d->old, &c->old, keyword, name),
		parts_below(c->d->fresh, &c->fresh, keyword, name), c->is_request, c->depth + 1 };

	below.place.at = below.fresh.n > 0 ? below.fresh.at[0] : NULL;
	return below;
}

/* A request has no readOnly property, and a response no writeOnly one. */
static bool property_is_left_out(const struct comparison *c, const struct vec *parts)
{
	return parts_have_flag(parts, c->is_request ? "readOnly" : "writeOnly");
}

static void property_compare(const struct comparison *c, const char *name)
{
	const struct comparison property = comparison_below(c, "properties", name);

	if (property_is_left_out(c, &property.old))
		return;
	if (parts_get(&c->fresh, "properties", name) && !property_is_left_out(c, &property.fresh))
		comparison_run(&property);
	else if (!c->is_request || parts_are_closed(&c->fresh))
		refuse(c->d->fresh, "PropertyRemoved", property.place, "was removed");
	else
		warn(c->d->fresh, "BehaviorChanged", property.place,
			"was removed; callers may still send it");
}

static bool parts_require(const struct vec *parts, const struct json *name)
{
	vec_foreach (const struct json *, part, parts)
		if (diff_list_has(json_get(part, "required"), name))
			return true;
	return false;
}

static void required_compare(const struct comparison *c, const struct json *name)
{
	const struct comparison property = comparison_below(c, "properties", json_str(name));

	if (!property_is_left_out(c, RECEIVER(&property)) &&
		(!parts_require(SENDER(c), name) || property_is_left_out(c, SENDER(&property))))
		refuse(c->d->fresh, c->is_request ? "NowRequired" : "PropertyRemoved",
			property.place, "%s",
			c->is_request ? "is now required" : "may now be missing");
}

static void members_compare(const struct comparison *c)
{
	const struct comparison items = comparison_below(c, "items", NULL);
	const struct comparison more = comparison_below(c, "additionalProperties", NULL);

	if (c->is_request && parts_are_closed(&c->fresh) && !parts_are_closed(&c->old))
		refuse(c->d->fresh, "ValuesNarrowed", c->place,
			"no longer accepts other properties than its own");
	vec_foreach (const struct json *, part, &c->old)
		json_foreach (property, json_get(part, "properties"))
			if (json_key(property))
				property_compare(c, json_key(property));
	vec_foreach (const struct json *, part, RECEIVER(c))
		json_foreach (name, json_get(part, "required"))
			if (json_str(name))
				required_compare(c, name);
	comparison_run(&items);
	if (!parts_are_closed(SENDER(c)))
		comparison_run(&more);
}

/* The same text, or else the same position unless that holds another unchanged alternative. */
static const struct json *alternative_find(
	const struct json *taken, const struct json *sent, const struct json *one, size_t i)
{
	json_foreach (v, taken)
		if (json_equal(v, one))
			return v;
	return diff_list_has(sent, json_at(taken, i)) ? NULL : json_at(taken, i);
}

static void alternatives_compare(const struct comparison *c, const struct json *taken)
{
	const struct json *sent = parts_get(SENDER(c), json_key(taken), NULL);
	size_t i = 0;

	if (sender_has_constraint(c, taken))
		return;
	if (!sent)
		constraint_report(c, json_key(taken));
	json_foreach (one, sent) {
		const struct json *other = alternative_find(taken, sent, one, i++);
		struct comparison below = { c->d, inside(c->d->fresh, c->place, json_key(taken)),
			.is_request = c->is_request, .depth = c->depth + 1 };

		parts_add(c->d->old, &below.old, c->is_request ? one : other, 0);
		parts_add(c->d->fresh, &below.fresh, c->is_request ? other : one, 0);
		if (other)
			comparison_run(&below);
		else
			refuse(c->d->fresh, "TypeChanged", below.place, "%s",
				c->is_request ? "lost an alternative" : "has a new alternative");
	}
}

static const void *parts_end(const struct vec *parts, bool is_last)
{
	return parts->n > 0 ? parts->at[is_last ? parts->n - 1 : 0] : NULL;
}

static void comparison_run(const struct comparison *c)
{
	const struct visit visit = { { parts_end(&c->old, false), parts_end(&c->old, true),
		parts_end(&c->fresh, false), parts_end(&c->fresh, true),
		c->is_request ? c->d : NULL } };

	if (RECEIVER(c)->n == 0 || c->depth > MAX_DEPTH ||
		!visit_is_first(c->d->a, &c->d->compared, visit))
		return;
	types_compare(c);
	enums_compare(c);
	defaults_compare(c);
	members_compare(c);
	vec_foreach (const struct json *, part, RECEIVER(c)) {
		bounds_compare(c, part);
		others_compare(c, part);
		if (json_get(part, "oneOf"))
			alternatives_compare(c, json_get(part, "oneOf"));
		if (json_get(part, "anyOf"))
			alternatives_compare(c, json_get(part, "anyOf"));
	}
}

void diff_schemas(struct diff *d, const struct json *old, struct place fresh, bool is_request)
{
	struct comparison c = { .d = d, .place = fresh, .is_request = is_request };

	parts_add(d->old, &c.old, old, 0);
	parts_add(d->fresh, &c.fresh, fresh.at, 0);
	c.place.at = parts_end(&c.fresh, false);
	comparison_run(&c);
}
