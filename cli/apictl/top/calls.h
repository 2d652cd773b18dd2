/* The calls of a recent period, read from lines of the access log. Pure. */
#ifndef CLI_APICTL_TOP_CALLS_H
#define CLI_APICTL_TOP_CALLS_H

#include <stdint.h>

#include "cli/apictl/top/line.h"
#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct err;

enum call_group {
	BY_API,	      /* the API's name, qualified by its namespace */
	BY_OPERATION, /* qualified by the API's title and version */
	BY_BACKEND,
	BY_CALLER,   /* a user, an application or an address; a user is qualified by the application
		      */
	BY_REFUSAL,  /* the reason, qualified by the limit */
	BY_EJECTION, /* the backend that was ejected because of this call */
	CALL_GROUPS,
};

struct call_key {
	const char *name;      /* NULL if the call does not belong to that group */
	const char *qualifier; /* may be NULL */
};

struct logged_call {
	int64_t time_s;
	int status;
	int64_t ms;	     /* -1 if the gateway refused the call */
	int64_t upstream_ms; /* -1 if no backend was called */
	struct call_key keys[CALL_GROUPS];
	const char *refused; /* who was refused: the limit's key, or else the caller */
	const char *detail;  /* explains the refusal; may be NULL */
};

/* A zero-initialized struct is an empty collection. */
struct calls {
	struct call_batch *newest;
	size_t n;
};

/* Adds the call, unless it matched no API. The strings of its source are not copied. Fails with
 * ERR_LIMIT if there are too many calls. */
bool calls_add(struct calls *c, const struct log_line *line, struct err *err) MUST_CHECK;

/* Returns the calls from since_s on (struct logged_call *). They are valid until the next
 * calls_forget. */
struct vec calls_since(struct arena *a, const struct calls *c, int64_t since_s);

/* Frees the batches whose calls are all older than since_s. */
void calls_forget(struct calls *c, int64_t since_s);
void calls_clear(struct calls *c);

#endif
