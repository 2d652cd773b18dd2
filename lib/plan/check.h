/* The result of one check of an object (ADR 57). plan_check adds it to a plan, and plan_readiness
 * derives the object's state from all results. */
#ifndef LIB_PLAN_CHECK_H
#define LIB_PLAN_CHECK_H

#include <stdint.h>

#include "lib/base/attr.h"

struct arena;

/* From best to worst. */
enum check_state {
	CHECK_OK,
	CHECK_PROGRESSING,
	CHECK_FAILED,
};

/* The grace period of a failed check, in seconds. The object is Reconciling during that time, and
 * Stalled afterwards. */
enum patience {
	PATIENCE_NONE = 0,   /* only a change by the user helps */
	PATIENCE_PRUNE = 15, /* deployment tools prune a conflicting object after applying */
	PATIENCE_LATE = 300, /* a missing object may still be applied, or a retry may succeed */
	PATIENCE_ENDLESS = INT32_MAX, /* the check never stalls the object */
};

struct check {
	const char *type; /* the type of its condition, or NULL if there is no result */
	enum check_state state;
	const char *reason;
	const char *message;
	enum patience patience;
	int64_t recheck_s; /* if not 0, polls for a change that the watcher cannot see */
};

#define CHECK_NONE ((struct check){ .type = NULL })

struct check check_ok(struct arena *a, const char *type, const char *reason, const char *fmt, ...)
	PRINTF_LIKE(4, 5);
struct check check_progressing(struct arena *a, const char *type, const char *reason,
	const char *fmt, ...) PRINTF_LIKE(4, 5);
struct check check_failed(struct arena *a, const char *type, const char *reason,
	enum patience patience, const char *fmt, ...) PRINTF_LIKE(5, 6);

/* Returns the result of a check that cannot run until the condition `other` is True. */
struct check check_blocked(struct arena *a, const char *type, const char *other);

/* Returns c with a recheck after at most after_s seconds. A delay that is not positive is
 * ignored. */
struct check check_again(struct check c, int64_t after_s);

/* Returns the worse of two results, with the earlier of their rechecks. If the states are equal,
 * the shorter grace period is worse, so that an advisory result with PATIENCE_ENDLESS hides no
 * other failure of its condition. In a tie, x is returned. */
struct check check_worse(struct check x, struct check y);

#endif
