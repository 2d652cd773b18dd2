/* Recognizes schemas that restrict only the size of a string, so that an uploaded file can be
 * validated without being kept in memory. */
#include "gateway/schema/node.h"

enum {
	MAX_VISITS = 100,
};

static bool size_find(const struct schema *s, struct schema_size *size, int *visits);

/* Narrows *size by the first alternative that restricts only the size. Returns false if there are
 * alternatives, but none of that kind. */
static bool size_find_in_any(const struct schema_list *list, struct schema_size *size, int *visits)
{
	for (size_t i = 0; i < list->n && *visits <= MAX_VISITS; i++) {
		struct schema_size narrowed = *size;

		if (size_find(list->at[i], &narrowed, visits)) {
			*size = narrowed;
			return true;
		}
	}
	return list->n == 0;
}

/* Narrows *size to the lengths that s allows. Returns false if s allows no string, or also
 * restricts its content. */
static bool size_find(const struct schema *s, struct schema_size *size, int *visits)
{
	const struct string_rules *string = s->string;
	const struct logic_rules *r = s->logic;

	if (++*visits > MAX_VISITS || !(s->types & VALUE_STRING) || s->enums ||
		(string && (string->pattern || string->format)))
		return false;
	size->is_file |= s->is_file;
	if (string && string->length.min > size->min)
		size->min = string->length.min;
	if (string && string->length.max < size->max)
		size->max = string->length.max;
	if (!r)
		return true;
	for (size_t i = 0; i < r->all.n; i++)
		if (!size_find(r->all.at[i], size, visits))
			return false;
	return !r->negated && !r->condition && r->dynamic.n == 0 &&
	       (!r->ref || size_find(r->ref, size, visits)) &&
	       size_find_in_any(&r->any, size, visits) && size_find_in_any(&r->one, size, visits);
}

bool schema_limits_only_size(const struct schema *s, struct schema_size *ret)
{
	int visits = 0;

	return size_find(s, ret, &visits);
}
