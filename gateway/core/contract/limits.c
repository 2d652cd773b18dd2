#include "gateway/core/contract/limits.h"

#include <stdlib.h>

#include "gateway/core/contract/format.h"
#include "gateway/core/limit/condition.h"
#include "gateway/core/limit/per.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

static int by_name(const void *key, const void *member)
{
	return strcmp(key, ((const struct limit *)member)->name);
}

const struct limit *limits_find(const struct limits *l, enum limit_list list, const char *name)
{
	if (l->n[list] == 0)
		return NULL;
	return bsearch(name, l->lists[list], l->n[list], sizeof(struct limit), by_name);
}

int64_t limit_window_s(const struct limit *l)
{
	return l->unit_s * l->units;
}

/* ---- in the contract's file ---- */

bool limit_finish(struct loader *l, void *object)
{
	struct limit *limit = object;

	if (!per_finish(l, limit))
		return false;
	if (limit->header_value && !limit->header)
		return field_bad(l, "header", "a header name");
	if (limit->claim_value && !limit->claim)
		return field_bad(l, "claim", "a claim's name");
	limit->has_address = limit->address_first || limit->address_last || limit->address_not;
	if (!limit->has_address)
		return true;
	if (!address_parse(span_of(limit->address_first), limit->address_from) ||
		!address_parse(span_of(limit->address_last), limit->address_to))
		return field_bad(l, "addressFirst", "two addresses");
	return memcmp(limit->address_from, limit->address_to, ADDRESS_BYTES) <= 0 ||
	       field_bad(l, "addressLast", "an address that is not below addressFirst");
}

bool limits_finish(struct loader *l, void *object)
{
	struct limits *limits = object;

	limits->given = true;
	for (enum limit_list list = LIMIT_APPLICATION; list < LIMIT_LISTS; list++)
		for (size_t i = 0; i < limits->n[list]; i++)
			if (limits->lists[list][i].per != LIMIT_PER_NOTHING)
				return field_bad(l, "per", "a resource policy");
	for (enum limit_list list = 0; list < LIMIT_LISTS; list++)
		for (size_t i = 1; i < limits->n[list]; i++)
			if (by_name(limits->lists[list][i - 1].name, &limits->lists[list][i]) >= 0)
				return field_bad(l, limits->lists[list][i].name,
					"policies sorted by name, each name once");
	return true;
}
