/* Derives the state of an object from the checks in its plan (ADR 57). */
#ifndef LIB_PLAN_READINESS_H
#define LIB_PLAN_READINESS_H

struct plan;

/* Sets Ready, Reconciling, Stalled, status.problem, the conditions' Events and the requeue, using
 * the tables of lib/plan/conditions.h. Call it once, after the last check.
 *
 * Ready is True if all required checks are ok. A check that is not ok makes the object Reconciling,
 * or instead Stalled once it has failed for longer than its grace period. Degrading checks, which
 * do not affect Ready, are considered only if all required checks are ok.
 */
void plan_readiness(struct plan *p);

/* Sets status.problem; `reason` and `text` are NULL if there is no problem. An API also gets
 * status.problemReason, and a CloudEvent when that changes. plan_readiness calls it. */
void plan_problem(struct plan *p, const char *reason, const char *text);

#endif
