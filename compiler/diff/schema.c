/* Compares an old schema with its new ("fresh") version, keyword by keyword, starting at
 * comparison_run.
 *
 * Each side is a list of "parts": the schema itself and those that it includes through $ref and
 * allOf. A valid value satisfies all parts. SENDER(c) is the side that produces values, which is
 * the old one for a request and the new one for a response. RECEIVER(c) is the other side.
 *
 * reader_refuse reports a breaking change. diff_spend counts work against a budget, and returns
 * false once that is used up. */
#include "compiler/diff/schema.h"

#include <string.h>

#include "compiler/diff/null.h"
#include "compiler/diff/variant.h"
#include "compiler/openapi/reference.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_TRIVIAL_VALUES = 16,
	PATH_END = 200, /* bytes that are kept at each end of a long path */
};

static comparison_fn comparison_run;

static const char *const bounds[] = { "maximum", "maxLength", "maxItems", "maxProperties",
	"minimum", "minLength", "minItems", "minProperties" };

/* Returns whether a specific rule compares this keyword. The last four occur because Swagger 2
 * mixes a parameter's fields with its schema's keywords. */
static bool keyword_has_rule(const char *keyword)
{
	static const char *const words[] = { "additionalProperties", "allOf", "anyOf",
		"contentEncoding", "contentMediaType", "default", "discriminator", "enum", "items",
		"nullable", "oneOf", "properties", "readOnly", "required", "type", "writeOnly",
		"xml", "allowEmptyValue", "collectionFormat", "in", "name" };

	return str_is_among(keyword, words, ARRAY_LEN(words)) ||
	       str_is_among(keyword, bounds, ARRAY_LEN(bounds));
}

/* ---- types and values ---- */

/* Returns the sender's types, or the types of its const or enum values if it declares none. */
static const struct json *sender_types(const struct comparison *c)
{
	struct json *types = parts_types(c->d, SENDER(c));
	int64_t n;

	if (json_first(types))
		return types;
	json_foreach (v, parts_values(c->d->a, SENDER(c)))
		json_add_str(c->d->a, types, json_int(v, &n) ? "integer" : json_type_name(v));
	return types;
}

static void types_compare(const struct comparison *c)
{
	struct arena *a = c->d->a;
	const struct json *sent = sender_types(c), *accepted = parts_types(c->d, RECEIVER(c));
	const struct json *old = parts_types(c->d, &c->old);
	bool fit = json_len(sent) > 0; /* an empty list means any type */

	/* The receiver must accept every sent type. An integer is also a number, and null is left
	 * to nulls_compare. */
	json_foreach (type, sent)
		fit = fit &&
		      (diff_list_find(c->d, accepted, type) || str_eq(json_str(type), "null") ||
			      (str_eq(json_str(type), "integer") && type_has(accepted, "number")));
	if (!fit && json_len(accepted) > 0)
		reader_refuse(c->d->fresh, "TypeChanged", c->place,
			"changed its type, which was %s",
			json_len(old) == 0
				? "any"
				: json_text(a, json_len(old) > 1 ? old : json_first(old)));
}

/* Reports a changed set of values. Most callers cope with a response that has more values, so that
 * is only a warning. */
static void values_report(const struct comparison *c, const char *narrowed, const char *widened)
{
	if (c->is_request)
		reader_refuse(c->d->fresh, "ValuesNarrowed", c->place, "%s", narrowed);
	else
		reader_warn(c->d->fresh, "ValuesWidened", c->place, "%s", widened);
}

/* Gets the exclusive form of "minimum" or "maximum". Before OpenAPI 3.1, exclusiveMinimum and
 * exclusiveMaximum are flags rather than numbers. */
static bool exclusive_bound_get(const struct json *part, const char *keyword, double *ret)
{
	const struct json *v = json_get(
		part, str_eq(keyword, "minimum") ? "exclusiveMinimum" : "exclusiveMaximum");

	if (!str_eq(keyword, "minimum") && !str_eq(keyword, "maximum"))
		return false; /* other bounds have no exclusive form */
	return json_num(json_is_true(v) ? json_get(part, keyword) : v, ret);
}

/* Returns whether the parts guarantee a bound that is at least as tight. Multiplying by `sign`
 * turns a maximum into a minimum. */
static bool parts_keep_bound(
	const struct vec *parts, const char *keyword, double bound, bool is_exclusive)
{
	const double sign = str_starts(keyword, "max") ? -1 : 1;
	double own;

	vec_foreach (const struct json *, part, parts) {
		/* An inclusive bound must be strictly tighter to guarantee an exclusive one. */
		if (json_num(json_get(part, keyword), &own) &&
			(is_exclusive ? sign * own > sign * bound : sign * own >= sign * bound))
			return true;
		if (exclusive_bound_get(part, keyword, &own) && sign * own >= sign * bound)
			return true;
	}
	/* A minimum length or count of 0 always holds. */
	return bound <= 0 && str_starts(keyword, "min") && !str_eq(keyword, "minimum");
}

static void bounds_compare(const struct comparison *c, const struct json *receiver)
{
	struct arena *a = c->d->a;
	double bound;

	for (const char *const *keyword = bounds; keyword < bounds + ARRAY_LEN(bounds); keyword++)
		if (json_num(json_get(receiver, *keyword), &bound) &&
			!parts_keep_bound(SENDER(c), *keyword, bound, false))
			values_report(c, arena_printf(a, "has a tighter %s: %g", *keyword, bound),
				arena_printf(a, "no longer keeps %s %g", *keyword, bound));
}

static bool enums_allow(struct diff *d, const struct vec *parts, const struct json *value)
{
	vec_foreach (const struct json *, part, parts)
		if (json_get(part, "enum") && !diff_list_find(d, json_get(part, "enum"), value))
			return false;
	return true;
}

static void enums_compare(const struct comparison *c)
{
	const struct json *sent = parts_values(c->d->a, SENDER(c));
	struct arena *a = c->d->a;

	if (!sent && parts_get(RECEIVER(c), "enum"))
		values_report(c, "now accepts only the values of its enum", "lost its enum");
	json_foreach (v, sent)
		if (diff_spend(c->d, 1) && !json_is_null(v) && enums_allow(c->d, SENDER(c), v) &&
			!enums_allow(c->d, RECEIVER(c), v))
			values_report(c,
				arena_printf(a, "no longer accepts %.100s", json_text(a, v)),
				arena_printf(a, "may now be %.100s", json_text(a, v)));
}

static void defaults_compare(const struct comparison *c)
{
	const struct json *old = parts_get(&c->old, "default");

	if (c->is_request && old &&
		!diff_literals_are_equal(c->d, old, parts_get(&c->fresh, "default")))
		reader_warn(c->d->fresh, "BehaviorChanged", c->place,
			"no longer has the default %.100s", json_text(c->d->a, old));
}

static const char *parts_encoded_format(const struct vec *parts)
{
	const char *format = json_str(parts_get(parts, "format"));

	return str_eq(format, "byte") || str_eq(format, "binary") ? format : NULL;
}

static const char *parts_collection_format(const struct vec *parts)
{
	const char *format = json_str(parts_get(parts, "collectionFormat"));

	return format ? format : "csv";
}

/* Returns the keyword by which the two schemas serialize a value differently, or NULL. Unlike a
 * constraint, such a keyword may be neither added nor removed. */
static const char *encodings_differ(const struct comparison *c)
{
	static const char *const keywords[] = { "xml", "contentEncoding", "contentMediaType" };

	for (size_t i = 0; i < ARRAY_LEN(keywords); i++)
		if (!diff_values_are_equal(c->d, parts_get(&c->old, keywords[i]),
			    parts_get(&c->fresh, keywords[i])))
			return keywords[i];
	if (!str_eq(parts_encoded_format(&c->old), parts_encoded_format(&c->fresh)))
		return "format";
	return str_eq(parts_collection_format(&c->old), parts_collection_format(&c->fresh))
		       ? NULL
		       : "collectionFormat";
}

static void encodings_compare(const struct comparison *c)
{
	const char *keyword = encodings_differ(c);

	if (keyword)
		reader_refuse(c->d->fresh, "EncodingChanged", c->place, "has another %s", keyword);
}

static bool sender_has_only(const struct comparison *c, const struct json *value)
{
	const struct json *sent = parts_values(c->d->a, SENDER(c));

	json_foreach (v, sent)
		if (!json_is_null(v) && !diff_literals_are_equal(c->d, v, value))
			return false;
	return sent != NULL;
}

/* Returns whether the sender has the receiver's constraint, or one that implies it. */
static bool sender_has_constraint(
	const struct comparison *c, const struct json *receiver, const struct json *constraint)
{
	const char *inclusive = str_ends(json_key(constraint), "Minimum") ? "minimum" : "maximum";
	double bound;

	if (str_eq(json_key(constraint), "const") && sender_has_only(c, constraint))
		return true;
	if (str_starts(json_key(constraint), "exclusiveM")) {
		/* "exclusiveMinimum: false", for example, sets no bound that could be violated. */
		const bool has_bound = exclusive_bound_get(receiver, inclusive, &bound);

		if (!has_bound || parts_keep_bound(SENDER(c), inclusive, bound, true))
			return true;
	}
	vec_foreach (const struct json *, part, SENDER(c)) {
		const struct json *own =
			reference_get(SENDER_READER(c), part, json_key(constraint));
		const struct json *old = c->is_request ? own : constraint;
		const struct json *fresh = c->is_request ? constraint : own;

		if (diff_values_are_equal(c->d, old, fresh))
			return true;
	}
	/* "uniqueItems: false" constrains nothing. */
	return schema_is_false(constraint) && str_eq(json_key(constraint), "uniqueItems");
}

static void constraint_report(const struct comparison *c, const char *keyword)
{
	reader_refuse(c->d->fresh, "ConstraintChanged", c->place,
		c->is_request ? "has a new or changed %s, which requests of today may not meet"
			      : "has lost or changed its %s, which callers may rely on",
		keyword);
}

/* Compares the keywords that have no specific rule. The sender must satisfy each one that the
 * receiver has. */
static void others_compare(const struct comparison *c, const struct json *receiver)
{
	json_foreach (v, receiver)
		if (!keyword_is_annotation(json_key(v)) && !keyword_has_rule(json_key(v)) &&
			diff_spend(c->d, STEPS_PER_LOOKUP * SENDER(c)->n) &&
			!sender_has_constraint(c, receiver, v))
			constraint_report(c, json_key(v));
}

static bool part_restricts(const struct json *part, const char *keyword)
{
	const struct json *rule = json_get(part, keyword);

	return schema_is_false(rule) || json_first(rule);
}

static bool parts_restrict(const struct vec *parts, const char *keyword)
{
	vec_foreach (const struct json *, part, parts)
		if (part_restricts(part, keyword))
			return true;
	return false;
}

/* Returns whether the receiver or an enclosing schema restricts unevaluated members, which includes
 * those that its alternatives do not declare. */
static bool receiver_restricts(const struct comparison *c, const char *unevaluated)
{
	return c && (parts_restrict(RECEIVER(c), unevaluated) ||
			    receiver_restricts(c->outer, unevaluated));
}

/* Reports a keyword such as patternProperties that only the sender has. It exempts members from a
 * catch-all such as additionalProperties, which the receiver then applies to them. */
static void exemptions_compare(const struct comparison *c)
{
	static const struct {
		const char *exempting;
		const char *catch_all;	 /* in the same schema */
		const char *unevaluated; /* a catch-all that may also be in an enclosing schema */
	} rows[] = {
		{ "patternProperties", "additionalProperties", "unevaluatedProperties" },
		{ "additionalProperties", "unevaluatedProperties", "unevaluatedProperties" },
		{ "prefixItems", "items", "unevaluatedItems" },
		{ "items", "unevaluatedItems", "unevaluatedItems" },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct json *sent = parts_get(SENDER(c), rows[i].exempting);

		if (!sent || schema_is_false(sent) || parts_get(RECEIVER(c), rows[i].exempting))
			continue;
		if (parts_restrict(RECEIVER(c), rows[i].catch_all) ||
			receiver_restricts(c, rows[i].unevaluated))
			reader_refuse(c->d->fresh, "ConstraintChanged", c->place,
				"has %s %s, so %s applies to other values",
				c->is_request ? "lost its" : "new", rows[i].exempting,
				rows[i].catch_all);
	}
}

/* ---- schemas inside schemas ---- */

/* Returns the comparison of the subschemas under a keyword, such as "items". For "properties",
 * `name` selects the property. */
static struct comparison comparison_below(
	const struct comparison *c, const char *keyword, const char *name)
{
	struct comparison below = { c->d, place_get(c->d->fresh, c->place, name ? name : keyword),
		parts_below(c->d, c->d->old, &c->old, keyword, name),
		parts_below(c->d, c->d->fresh, &c->fresh, keyword, name),
		.is_request = c->is_request };

	below.place.at = parts_first(&below.fresh);
	return below;
}

/* Omits the middle of a long path, which would otherwise grow with each schema of a chain. */
static const char *path_shorten(struct arena *a, const char *path)
{
	const size_t n = strlen(path);
	const char *head_end, *tail;

	if (n < 3 * (size_t)PATH_END)
		return path;
	head_end = memrchr(path, '.', PATH_END);
	tail = strchr(path + n - PATH_END, '.');
	return head_end && tail ? arena_printf(a, "%.*s.(…)%s", (int)(head_end - path), path, tail)
				: path;
}

/* Returns whether both sides are equal and have no subschemas, which is the common case.
 * A long enum is queued instead, so that it is compared only once. */
static bool comparison_is_trivial(const struct comparison *c)
{
	json_foreach (keyword, parts_first(&c->old))
		if (json_is_object(keyword) || json_at(keyword, MAX_TRIVIAL_VALUES) ||
			str_eq(json_key(keyword), "discriminator") ||
			(json_is_array(keyword) && !str_eq(json_key(keyword), "enum")))
			return false;
	return c->old.n == 1 && c->fresh.n == 1 &&
	       diff_literals_are_equal(c->d, c->old.at[0], c->fresh.at[0]);
}

/* Queues a comparison. Comparing breadth first needs no depth limit, and reports each change at its
 * shortest path. */
static void comparison_enqueue(const struct comparison *c)
{
	struct comparison *queued;

	if (RECEIVER(c)->n == 0 || comparison_is_trivial(c))
		return;
	queued = arena_alloc(c->d->a, sizeof(*queued));
	*queued = *c;
	queued->place = place_settle(c->d->fresh, c->place);
	queued->place.path = path_shorten(c->d->a, queued->place.path);
	vec_add(c->d->a, &c->d->pending, queued);
}

/* Returns whether the property is readOnly in a request, or writeOnly in a response. */
static bool property_is_left_out(const struct comparison *c, const struct vec *parts)
{
	return parts_have_flag(parts, c->is_request ? "readOnly" : "writeOnly");
}

/* Returns whether a part forbids the property. additionalProperties looks only at the properties
 * beside it, not at those of other parts. */
static bool parts_reject(struct reader *r, const struct vec *parts, const char *name)
{
	vec_foreach (const struct json *, part, parts)
		if (schema_is_false(json_get(part, "additionalProperties")) &&
			!reference_get(r, json_get(part, "properties"), name))
			return true;
	return false;
}

static bool parts_declare(struct reader *r, const struct vec *parts, const char *name)
{
	vec_foreach (const struct json *, part, parts)
		if (reference_get(r, json_get(part, "properties"), name))
			return true;
	return false;
}

/* Compares a property of the old schema with its new version, or reports its removal. */
static void property_compare(const struct comparison *c, const char *name)
{
	const struct comparison property = comparison_below(c, "properties", name);

	if (property_is_left_out(c, &property.old))
		return;
	if (c->is_request && parts_reject(c->d->fresh, &c->fresh, name) &&
		!parts_reject(c->d->old, &c->old, name))
		reader_refuse(c->d->fresh, "PropertyRemoved", property.place,
			"is refused by additionalProperties: false, which knows only the properties beside it");
	else if (parts_declare(c->d->fresh, &c->fresh, name) &&
		 !property_is_left_out(c, &property.fresh))
		comparison_enqueue(&property);
	else if (!c->is_request)
		reader_refuse(c->d->fresh, "PropertyRemoved", property.place, "was removed");
	else
		reader_warn(c->d->fresh, "BehaviorChanged", property.place,
			"was removed; callers may still send it");
}

/* Queues a comparison of a new property with `rule`, an old schema that applied to its name. */
static void former_rule_enqueue(struct comparison property, struct vec rule)
{
	property.old = rule;
	if (json_len(parts_first(&rule)) > 0)
		comparison_enqueue(&property);
}

static bool vec_holds(const struct vec *all, const void *item)
{
	vec_foreach (const void *, have, all)
		if (have == item)
			return true;
	return false;
}

/* Compares a new property with its declarations in the old schema's alternatives. The oneOf and
 * anyOf lists are searched breadth first. Each is queued only once, because an alternative may
 * include the schema that lists it. */
static void alternatives_rules_compare(
	const struct comparison *property, const struct vec *old, const char *name)
{
	struct reader *r = property->d->old;
	struct vec queue = parts_lists(r->a, old);

	for (size_t i = 0; i < queue.n; i++) {
		const struct json *alternatives = queue.at[i];

		/* A subtype inherits its parent's list, but not the rules of its siblings. */
		if (parts_are_alternative(property->d, r, old, alternatives))
			continue;
		json_foreach (alternative, alternatives) {
			const struct vec parts = parts_of(property->d, r, alternative);
			const struct vec nested = parts_lists(r->a, &parts);

			former_rule_enqueue(
				*property, parts_below(property->d, r, &parts, "properties", name));
			vec_foreach (void *, list, &nested)
				if (diff_spend(property->d, queue.n) && !vec_holds(&queue, list))
					vec_add(r->a, &queue, list);
		}
	}
}

/* Compares a new property with each rule directly in `old` that may have applied to its name. */
static void direct_rules_compare(
	const struct comparison *property, const struct vec *old, const char *name)
{
	struct reader *r = property->d->old;

	former_rule_enqueue(*property, parts_below(property->d, r, old, "properties", name));
	former_rule_enqueue(
		*property, parts_below(property->d, r, old, "additionalProperties", NULL));
	vec_foreach (const struct json *, part, old)
		json_foreach (rule, json_get(part, "patternProperties"))
			former_rule_enqueue(*property, parts_of(property->d, r, rule));
}

/* Compares a new property with the rules that applied to its name before. The old schema had such a
 * rule if it described a map, or if a schema around it or one of its alternatives declared the
 * name. Patterns are not evaluated. */
static void added_property_compare(const struct comparison *c, const char *name)
{
	const struct comparison property = comparison_below(c, "properties", name);

	if (property.old.n > 0 || property_is_left_out(c, &property.fresh))
		return;
	if (!c->is_request &&
		(parts_closed(&c->old) > 0 || receiver_restricts(c, "unevaluatedProperties")))
		reader_warn(c->d->fresh, "ValuesWidened", property.place,
			"is new, but the old schema promised no other properties");
	direct_rules_compare(&property, &c->old, name);
	if (!c->is_request)
		return;
	for (const struct comparison *outer = c->outer; outer; outer = outer->outer)
		direct_rules_compare(&property, &outer->old, name);
	alternatives_rules_compare(&property, &c->old, name);
}

/* Reports a property that the receiver requires and the sender may omit. */
static void required_compare(const struct comparison *c, const struct json *name)
{
	const struct comparison property = comparison_below(c, "properties", json_str(name));

	if (!property_is_left_out(c, RECEIVER(&property)) &&
		(!parts_require(c->d, SENDER(c), name) ||
			property_is_left_out(c, SENDER(&property))))
		reader_refuse(c->d->fresh, c->is_request ? "NowRequired" : "PropertyRemoved",
			property.place, "%s",
			c->is_request ? "is now required" : "may now be missing");
}

/* Compares the properties of objects and the items of arrays. */
static void members_compare(const struct comparison *c)
{
	const struct comparison items = comparison_below(c, "items", NULL);
	const struct comparison additional = comparison_below(c, "additionalProperties", NULL);
	/* A part is "closed" if it has `additionalProperties: false`. */
	const size_t n_closed_in_receiver = parts_closed(RECEIVER(c));
	const size_t n_closed_in_sender = parts_closed(SENDER(c));

	if (n_closed_in_receiver > n_closed_in_sender)
		values_report(c, "no longer accepts other properties than its own",
			"may now have other properties than its own");
	vec_foreach (const struct json *, part, &c->old)
		json_foreach (property, json_get(part, "properties"))
			if (json_key(property) && diff_spend(c->d, 1))
				property_compare(c, json_key(property));
	vec_foreach (const struct json *, part, &c->fresh)
		json_foreach (property, json_get(part, "properties"))
			if (json_key(property) && diff_spend(c->d, 1))
				added_property_compare(c, json_key(property));
	vec_foreach (const struct json *, part, RECEIVER(c))
		json_foreach (name, json_get(part, "required"))
			if (json_str(name) && diff_spend(c->d, 1))
				required_compare(c, name);
	comparison_enqueue(&items);
	if (n_closed_in_receiver == 0)
		comparison_enqueue(&additional);
}

static void keywords_compare(const struct comparison *c)
{
	if (!variants_compare(c, comparison_run))
		return;
	if (parts_allow_nothing(RECEIVER(c)))
		values_report(c, "no longer accepts any value", "may now have a value");
	types_compare(c);
	encodings_compare(c);
	enums_compare(c);
	defaults_compare(c);
	members_compare(c);
	exemptions_compare(c);
	vec_foreach (const struct json *, part, RECEIVER(c)) {
		bounds_compare(c, part);
		others_compare(c, part);
	}
}

static void comparison_run(const struct comparison *c)
{
	/* Nothing can break if the receiver accepts everything, or the sender sends nothing. */
	if (RECEIVER(c)->n == 0 || parts_allow_nothing(SENDER(c)) || !diff_spend(c->d, 1))
		return;
	if (comparison_is_new(c)) {
		const struct comparison plain = comparison_without_null(c);

		keywords_compare(&plain);
	}
	if (!c->outer) /* only the outermost schema, because any alternative may allow null */
		nulls_compare(c);
}

void diff_schemas(struct diff *d, const struct json *old, struct place fresh, bool is_request)
{
	struct comparison c = { d, fresh, parts_of(d, d->old, old), parts_of(d, d->fresh, fresh.at),
		.is_request = is_request };

	c.place.at = parts_first(&c.fresh);
	comparison_run(&c);
	for (size_t i = 0; i < d->pending.n; i++) {
		/* One error is enough to know that a single operation breaks. */
		if (d->only && d->fresh->diagnostics->errors > 0)
			break;
		comparison_run(d->pending.at[i]);
	}
	d->pending.n = 0;
}
