/* What each condition of a kind means for the object as a whole (ADR 57). The services write a
 * status by these tables, and apictl and the watcher read it by them.
 */
#ifndef LIB_PLAN_CONDITIONS_H
#define LIB_PLAN_CONDITIONS_H

#include <stdbool.h>

#include "lib/api/object.h"
#include "lib/plan/check.h"

struct json;

/* A check without a condition of its own: callers get the present edit and nothing older. */
#define CHECK_LIVE "Live"

enum condition_role {
	ROLE_REQUIRED,	/* part of Ready */
	ROLE_DEGRADING, /* sets Reconciling or Stalled beside Ready */
	ROLE_ADVISORY,	/* changes none of the three */
};

/* When a failed check is a Warning Event. */
enum condition_event {
	EVENT_NEVER,
	EVENT_ON_REASON,  /* its status or reason has changed */
	EVENT_ON_MESSAGE, /* its message has changed */
	EVENT_ON_STALLED, /* it stalls the object; a short failure is usual */
};

/* Where a failed check shows. */
enum condition_flags {
	SHOW_PROBLEM = 1 << 0,	/* in status.problem, as each does that is not advisory */
	SHOW_WARNING = 1 << 1,	/* apictl wait prints it, and fails with --strict */
	SHOW_PENDING = 1 << 2,	/* apictl wait --strict waits for it */
	SHOW_OBSTACLE = 1 << 3, /* apictl status fails, as it does for each required check */
};

struct condition_rule {
	const char *type;   /* NULL ends a table */
	const char *reason; /* NULL: each reason that has no rule of its own */
	enum condition_role role;
	enum condition_event event;
	unsigned int flags;
	const char *failed_status; /* the condition's status if the check failed; NULL: "False" */
	const char *title;	   /* of its row in apictl status, if it failed; NULL: none */
};

/* The kind's table, most important first. It is empty for a kind that is not the operator's. */
const struct condition_rule *condition_rules(enum kind kind);

/* NULL: the kind has no such condition. */
const struct condition_rule *condition_rule(enum kind kind, const char *type, const char *reason);

/* "True", "False" or "Unknown". */
const char *condition_status(const struct condition_rule *rule, enum check_state state);

/* ---- a stored status ---- */

/* The object's condition to which that rule applies, as a check without patience. Its type is NULL
 * if there is none. */
struct check status_check(
	enum kind kind, const struct json *object, const struct condition_rule *rule);

/* Ready if it is not True, else Reconciling if it is True, else NULL. */
const struct json *status_awaited(const struct json *object);

/* The operator has nothing left to do: the object is Ready and not Reconciling. */
bool status_is_settled(const struct json *object);

#endif
