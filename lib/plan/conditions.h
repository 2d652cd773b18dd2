/* Tables that define how each status condition affects an object's Ready, Reconciling and Stalled
 * (ADR 57). The services use them to write a status, and apictl and the watcher to interpret it. */
#ifndef LIB_PLAN_CONDITIONS_H
#define LIB_PLAN_CONDITIONS_H

#include "lib/api/object.h"
#include "lib/plan/check.h"

struct json;

/* A check without a condition of its own. It is ok once the object's latest spec serves all calls,
 * and no older pod serves any. */
#define CHECK_LIVE "Live"

enum condition_role {
	ROLE_REQUIRED,	/* part of Ready */
	ROLE_DEGRADING, /* sets Reconciling or Stalled, but leaves Ready alone */
	ROLE_ADVISORY,	/* affects neither Ready, Reconciling nor Stalled */
};

/* Decides when a failed check emits a Warning Event. */
enum condition_event {
	EVENT_NEVER,
	EVENT_ON_REASON,  /* its status or reason has changed */
	EVENT_ON_MESSAGE, /* its message has changed */
	EVENT_ON_STALLED, /* it stalls the object; for checks that often fail briefly */
};

/* Decides where a failed check is shown. */
enum condition_flags {
	SHOW_PROBLEM = 1 << 0,	/* in status.problem; implied unless it is advisory */
	SHOW_WARNING = 1 << 1,	/* apictl wait prints it, and fails with --strict */
	SHOW_PENDING = 1 << 2,	/* apictl wait --strict waits for it */
	SHOW_OBSTACLE = 1 << 3, /* apictl status fails, as it does for each required check */
	SHOW_NO_ALERT = 1 << 4, /* a notice, which a healthy object may have in status.problem */
};

struct condition_rule {
	const char *type;   /* NULL ends a table */
	const char *reason; /* NULL matches any reason without a rule of its own */
	enum condition_role role;
	enum condition_event event;
	unsigned int flags;
	/* The condition's status on failure, or NULL for "False". A condition that names a problem,
	 * such as UnusedFields, fails with "True". */
	const char *failed_status;
	const char *title; /* the title of a failure's row in apictl status, or NULL */
};

/* Returns the kind's rules, the most important first. The table is empty for a kind that is not the
 * operator's. */
const struct condition_rule *condition_rules(enum kind kind);

/* Returns the rule for a condition and reason, or NULL if the kind has no such condition. */
const struct condition_rule *condition_rule(enum kind kind, const char *type, const char *reason);

/* Returns whether a failed check of this rule belongs in status.problem. */
bool condition_is_problem(const struct condition_rule *rule);

/* Returns "True", "False" or "Unknown". */
const char *condition_status(const struct condition_rule *rule, enum check_state state);

/* ---- a stored status ---- */

/* Converts the stored condition to which the rule applies into a check, without a grace period.
 * Returns CHECK_NONE if the object has no such condition. */
struct check status_check(
	enum kind kind, const struct json *object, const struct condition_rule *rule);

/* Returns the condition that the object is waiting for: Ready if it is not True, otherwise
 * Reconciling if it is True, and otherwise NULL. */
const struct json *status_awaited(const struct json *object);

/* Returns whether the operator has nothing left to do: the object is Ready and not Reconciling. */
bool status_is_settled(const struct json *object);

/* Returns whether the object has a problem other than a notice. All conditions are considered,
 * because status.problem shows only the first problem, and that may be a notice. */
bool status_has_failure(enum kind kind, const struct json *object);

#endif
