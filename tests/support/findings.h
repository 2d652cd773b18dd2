/* A question about the findings of a decoded object. */
#ifndef TESTS_SUPPORT_FINDINGS_H
#define TESTS_SUPPORT_FINDINGS_H

#include "lib/api/finding.h"

static inline bool findings_have(const struct findings *f, enum finding_kind kind)
{
	vec_foreach (const struct finding *, x, &f->all)
		if (x->kind == kind)
			return true;
	return false;
}

#endif
