#include "lib/x509/validity.h"

int64_t validity_warning_s(struct validity v)
{
	const int64_t quarter_s = (v.not_after - v.not_before) / 4;

	return v.not_after -
	       (quarter_s < VALIDITY_MAX_WARNING_S ? quarter_s : VALIDITY_MAX_WARNING_S);
}

int64_t validity_rank(struct validity v, int64_t now_s)
{
	const int64_t warning_s = validity_warning_s(v);

	if (v.not_after == 0)
		return INT64_MAX;
	return warning_s <= now_s ? v.not_after : warning_s + VALIDITY_MAX_WARNING_S;
}

struct validity validity_find_most_urgent(const struct vec *all, int64_t now_s)
{
	struct validity first = { 0 };

	vec_foreach (const struct validity *, v, all)
		if (validity_rank(*v, now_s) < validity_rank(first, now_s))
			first = *v;
	return first;
}
