/* Turns the write of a child into the adoption of an orphan (lib/plan/orphan.h). */
#ifndef LIB_SVC_ADOPT_H
#define LIB_SVC_ADOPT_H

#include "lib/base/attr.h"

struct err;
struct json;
struct kube_apply;
struct runtime;
struct world;

/* Makes `apply` replace the orphan whole. Fails with ERR_CONFLICT if the root has been edited or
 * deleted since it was read. */
bool adoption_prepare(struct runtime *rt, const struct world *w, const struct json *orphan,
	struct kube_apply *apply, struct err *err) MUST_CHECK;

#endif
