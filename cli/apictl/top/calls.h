/* The calls of a recent period, read from lines of the access log. Pure. */
#ifndef CLI_APICTL_TOP_CALLS_H
#define CLI_APICTL_TOP_CALLS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct err;

enum call_group {
	BY_OPERATION, /* qualified by the API's title and version */
	BY_BACKEND,
	BY_CALLER,   /* a user, an application or an address; a user is qualified by the application
		      */
	BY_REFUSAL,  /* the reason, qualified by the limit */
	BY_EJECTION, /* the backend that the call has caused to be ejected */
	CALL_GROUPS,
};

struct call_key {
	const char *name;      /* NULL: the call is in no row of that group */
	const char *qualifier; /* NULL: none */
};

struct logged_call {
	int64_t time_s;
	int status;
	int64_t ms;	     /* -1: the gateway refused it, so its time is no latency */
	int64_t upstream_ms; /* -1: no backend was called */
	struct call_key keys[CALL_GROUPS];
	const char *refused; /* the key of the limit, or else the caller */
	const char *detail;  /* of the reason; NULL: none */
};

/* Zero-initialised is empty. */
struct calls {
	struct call_batch *newest;
	size_t n;
};

/* Skips a line that is not of the access log. ERR_LIMIT: there are too many calls. */
bool calls_add_line(struct calls *c, const char *text, size_t n, struct err *err) MUST_CHECK;

/* Those from since_s on, as struct logged_call *. They live until the next calls_forget. */
struct vec calls_since(struct arena *a, const struct calls *c, int64_t since_s);

/* Frees most of the calls before since_s. */
void calls_forget(struct calls *c, int64_t since_s);
void calls_clear(struct calls *c);

#endif
