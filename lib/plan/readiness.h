/* Derives the state of an object from the checks in its plan (ADR 57). */
#ifndef LIB_PLAN_READINESS_H
#define LIB_PLAN_READINESS_H

struct plan;

/* Sets Ready, Reconciling, Stalled, status.problem, the Events of the conditions and the requeue,
 * by the table of the root's kind (lib/plan/conditions.h). Call it once, after the last check.
 *
 * Ready is True if each required check is ok. If one is not, the required checks decide the rest;
 * otherwise the degrading ones do. The object is Stalled if the deciding check has failed for
 * longer than its patience, and else Reconciling. It is never both. */
void plan_readiness(struct plan *p);

/* Sets status.problem; `reason` and `text` are NULL if there is no problem. An API also gets
 * status.problemReason, and a CloudEvent when that changes. plan_readiness calls it. */
void plan_problem(struct plan *p, const char *reason, const char *text);

#endif
