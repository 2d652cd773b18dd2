/* Memoizes expensive functions of a single object, such as decoding the certificate in a Secret.
 *
 * A service has one memo for all reconciles. A result is stored under the object's uid and
 * resourceVersion, so it is never outdated, and a reconcile remains a pure function of its world.
 */
#ifndef LIB_PLAN_MEMO_H
#define LIB_PLAN_MEMO_H

struct arena;
struct json;
struct memo;

enum {
	MEMO_MAX_BYTES = 2 * 1024 * 1024, /* a larger memo is emptied */
};

/* Returns a text that depends only on the object and the argument, or NULL. */
typedef const char *memo_function(struct arena *a, const struct json *object, const char *argument);

/* The memo is freed with `owner`. */
struct memo *memo_new(struct arena *owner);

/* Returns a copy of the function's result in `a`. The function runs each time if the memo is NULL,
 * or the object does not come from an API server. Object and argument may be NULL. */
const char *memo_call(struct memo *m, struct arena *a, memo_function *function,
	const struct json *object, const char *argument);

#endif
