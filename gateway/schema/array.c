/* Evaluates the JSON Schema keywords for arrays. A frame pairs a schema with the value that it
 * checks. Work is subtracted from e->steps, a budget that limits CPU time. After a failure,
 * should_continue is true only while further violations are wanted. */
#include "gateway/schema/evaluate.h"

enum {
	MAX_COMPARED_ITEMS = 8, /* longer arrays are sorted by hash to find duplicates */
};

static bool duplicate_refuse(
	struct evaluation *e, const struct frame *f, const struct value *x, const struct value *y)
{
	return violate(e, f, NULL, "uniqueItems", "must have unique items: %td and %td are equal",
		(x < y ? x : y) - f->value->items, (x < y ? y : x) - f->value->items);
}

/* Checks uniqueItems by sorting the items by hash, and comparing only those with equal hashes. */
static bool unique_check_sorted(struct evaluation *e, const struct frame *f)
{
	const struct value *v = f->value;
	struct hashed_value *items = malloc(v->n * sizeof(*items));
	bool ok = true;

	if (!items)
		abort();
	for (size_t i = 0; i < v->n; i++)
		items[i] =
			(struct hashed_value){ value_hash(&v->items[i], &e->steps), &v->items[i] };
	e->steps -= 8 * (int64_t)v->n;
	qsort(items, v->n, sizeof(*items), hashed_values_compare);
	for (size_t i = 1; ok && i < v->n && e->steps >= 0; i++)
		for (size_t k = i; ok && k-- > 0 && items[k].hash == items[i].hash;)
			if (value_equal(items[k].value, items[i].value, &e->steps))
				ok = duplicate_refuse(e, f, items[k].value, items[i].value);
	free(items);
	return ok;
}

static bool unique_check(struct evaluation *e, const struct frame *f)
{
	const struct value *v = f->value;

	if (v->n > MAX_COMPARED_ITEMS)
		return unique_check_sorted(e, f);
	for (size_t i = 1; i < v->n; i++)
		for (size_t k = 0; k < i; k++)
			if (value_equal(&v->items[k], &v->items[i], &e->steps))
				return duplicate_refuse(e, f, &v->items[k], &v->items[i]);
	return true;
}

static bool contains_check(struct evaluation *e, const struct frame *f)
{
	const struct array_rules *r = f->schema->array;
	const char *const keywords[] = { r->n_contained.min == 1 ? "contains" : "minContains",
		"maxContains" };
	/* Stop at minContains, unless unevaluatedItems or maxContains needs every match. */
	const bool needs_all = f->seen || r->n_contained.max != SIZE_MAX;
	size_t n = 0;

	for (size_t i = 0; i < f->value->n && (needs_all || n < r->n_contained.min); i++)
		if (schema_matches(e, f, r->contains, &f->value->items[i], NULL)) {
			seen_set(f->seen, i);
			n++;
		}
	return range_check(e, f, r->n_contained, n, keywords, "matching item");
}

static bool items_check(struct evaluation *e, const struct frame *f)
{
	const struct array_rules *r = f->schema->array;
	/* The first items have their own schemas (`prefix`). Any others are checked only if there
	 * is a schema for the rest. */
	const size_t n = r->rest || f->value->n < r->prefix.n ? f->value->n : r->prefix.n;
	bool ok = true;

	for (size_t i = 0; i < n; i++)
		if (!should_continue(e, &ok,
			    part_check(
				    e, f, i < r->prefix.n ? r->prefix.at[i] : r->rest, i, "items")))
			break;
	return ok;
}

bool array_check(struct evaluation *e, const struct frame *f)
{
	static const char *const keywords[] = { "minItems", "maxItems" };
	const struct array_rules *r = f->schema->array;
	bool ok = true;

	return should_continue(
		       e, &ok, range_check(e, f, r->length, f->value->n, keywords, "item")) &&
	       should_continue(e, &ok, items_check(e, f)) &&
	       should_continue(e, &ok, !r->contains || contains_check(e, f)) &&
	       should_continue(e, &ok, !r->is_unique || unique_check(e, f)) && ok;
}
