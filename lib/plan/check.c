#include "lib/plan/check.h"

#include <stdarg.h>

#include "lib/base/arena.h"
#include "lib/plan/reasons.h"

struct check check_ok(struct arena *a, const char *type, const char *reason, const char *fmt, ...)
{
	struct check c = { .type = type, .state = CHECK_OK, .reason = reason };
	va_list ap;

	va_start(ap, fmt);
	c.message = arena_vprintf(a, fmt, ap);
	va_end(ap);
	return c;
}

struct check check_progressing(
	struct arena *a, const char *type, const char *reason, const char *fmt, ...)
{
	struct check c = { .type = type, .state = CHECK_PROGRESSING, .reason = reason };
	va_list ap;

	va_start(ap, fmt);
	c.message = arena_vprintf(a, fmt, ap);
	va_end(ap);
	return c;
}

struct check check_failed(struct arena *a, const char *type, const char *reason,
	enum patience patience, const char *fmt, ...)
{
	struct check c = {
		.type = type, .state = CHECK_FAILED, .reason = reason, .patience = patience
	};
	va_list ap;

	va_start(ap, fmt);
	c.message = arena_vprintf(a, fmt, ap);
	va_end(ap);
	return c;
}

struct check check_blocked(struct arena *a, const char *type, const char *other)
{
	return check_progressing(a, type, REASON_BLOCKED, "waiting for condition %s", other);
}

struct check check_again(struct check c, int64_t after_s)
{
	if (after_s > 0 && (c.recheck_s == 0 || after_s < c.recheck_s))
		c.recheck_s = after_s;
	return c;
}

/* Orders checks by their state, and then by the shorter grace period. Any check is worse than
 * CHECK_NONE. */
static bool check_is_worse(const struct check *x, const struct check *y)
{
	if (!x->type || !y->type)
		return x->type != NULL;
	return x->state != y->state ? x->state > y->state : x->patience < y->patience;
}

struct check check_worse(struct check x, struct check y)
{
	return check_is_worse(&y, &x) ? check_again(y, x.recheck_s) : check_again(x, y.recheck_s);
}
