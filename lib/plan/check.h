/* The result of one check of an object (ADR 57). plan_check takes it, and plan_readiness sums all
 * of them up.
 */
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

/* How long a failed check leaves its object Reconciling before it is Stalled. */
enum patience {
	PATIENCE_NONE = 0,	      /* only a change by the user helps */
	PATIENCE_PRUNE = 15,	      /* tools prune an object in the way after they have applied */
	PATIENCE_LATE = 300,	      /* a missing object may be applied a little later */
	PATIENCE_ENDLESS = INT32_MAX, /* for what the operator or Kubernetes retries */
};

struct check {
	const char *type; /* of its condition; NULL: there is no result */
	enum check_state state;
	const char *reason;
	const char *message;
	enum patience patience;
	int64_t recheck_s; /* for a change that the watcher does not see; 0: none */
};

#define CHECK_NONE ((struct check){ .type = NULL })

struct check check_ok(struct arena *a, const char *type, const char *reason, const char *fmt, ...)
	PRINTF_LIKE(4, 5);
struct check check_progressing(struct arena *a, const char *type, const char *reason,
	const char *fmt, ...) PRINTF_LIKE(4, 5);
struct check check_failed(struct arena *a, const char *type, const char *reason,
	enum patience patience, const char *fmt, ...) PRINTF_LIKE(5, 6);

/* It cannot be made until the condition `other` is True. */
struct check check_blocked(struct arena *a, const char *type, const char *other);

/* c, to be repeated after that time at the latest. A time that is not positive is ignored. */
struct check check_again(struct check c, int64_t after_s);

/* The worse state, then the shorter patience, then x. It has the earlier recheck of both. So an
 * advisory result with PATIENCE_ENDLESS hides no other failure of its condition. */
struct check check_worse(struct check x, struct check y);

#endif
