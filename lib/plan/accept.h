/* The checks that all kinds share: of the object's fields, and of the objects that it names. */
#ifndef LIB_PLAN_ACCEPT_H
#define LIB_PLAN_ACCEPT_H

#include "lib/api/finding.h"
#include "lib/plan/check.h"

struct plan;
struct world;

/* The reason of condition Accepted (or UnusedFields) for a finding. */
const char *finding_reason(enum finding_kind kind);

/* Accepted. It fails with the reason of the first fatal finding and the messages of all. */
struct check accepted_check(struct arena *a, const struct findings *f);

/* UnusedFields, if a field has no effect or was adjusted. */
struct check unused_fields_check(struct arena *a, const struct findings *f);

/* A failed ResolvedRefs. It has patience if the arrival of another object can mend it. */
struct check unresolved_check(const struct world *w, const char *reason, const char *message);

/* One Warning for what is wrong in the operator's configuration, if the object or the
 * configuration has changed. */
void plan_warn_configuration(struct plan *p, const struct findings *f);

#endif
