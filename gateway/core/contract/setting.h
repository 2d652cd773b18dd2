/* Defines and validates the gateway's environment variables. An invalid value keeps a gateway from
 * starting, so api-svc and `toolkit check` apply the same checks before a rollout. */
#ifndef GATEWAY_CORE_CONTRACT_SETTING_H
#define GATEWAY_CORE_CONTRACT_SETTING_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct err;
struct origin;

/* The launcher passes its process id to nginx in this variable. It is not a setting for users. */
#define SETTING_LAUNCHER_PID "GATEWAY_LAUNCHER_PID"

/* api-svc describes a pod's surroundings in variables, which gateways of any release can be given.
 */
#define SETTING_ROUTED_BY_HOST "GATEWAY_ROUTED_BY_HOST"

enum {
	SETTING_REDIRECT_PORT = 9097, /* the default of GATEWAY_REDIRECT_PORT */
};

struct setting_variable {
	const char *variable;
	bool (*is_valid)(const struct setting_variable *s, const char *text);
	const char *expected;		       /* describes a valid value, for errors */
	const char *meaning;		       /* for --help and the manual */
	const char *default_text;	       /* NULL if there is no default */
	const char *characters;		       /* the characters that a text may contain */
	unsigned int default_number, min, max; /* a number's default and bounds */
	const char *companion;		       /* a variable that has to be set, too */
};

extern const struct setting_variable setting_variables[];
extern const size_t setting_variables_n;

/* Validates a variable's value, and quotes it in the error. A variable that is not in the table is
 * always valid. */
bool setting_check(const char *variable, const char *text, struct err *err) MUST_CHECK;

/* Validates a value that must not be shown. Returns a description of what is expected, or NULL if
 * the value is valid. */
const char *setting_expected(const char *variable, const char *text);

/* Fails if a variable is set without another one that it needs. */
bool setting_check_companions(bool (*is_set)(const void *self, const char *variable),
	const void *self, struct err *err) MUST_CHECK;

/* These validate and return a value, or the default if `text` is NULL. They fail for a variable
 * that is not in the table, so that the launcher cannot use one that api-svc does not check. */
bool setting_read_text(
	const char *variable, const char *text, const char **ret, struct err *err) MUST_CHECK;
bool setting_read_number(
	const char *variable, const char *text, unsigned int *ret, struct err *err) MUST_CHECK;

/* Removes the first entry "host=name:port" from a value of GATEWAY_ACME_SOLVERS, and parses it.
 * Returns false, and changes nothing, if the list is empty or the entry is malformed. */
bool setting_solver_next(struct span *list, struct span *ret_host, struct origin *ret_solver);

/* Returns how long a gateway keeps a client's idle connection. Google's load balancer, which counts
 * as two proxies, reuses one for 600 seconds, and fails the call if the gateway has just closed it.
 */
static inline unsigned int setting_idle_seconds(unsigned int trusted_proxies)
{
	return trusted_proxies >= 2 ? 620 : 120;
}

/* Returns whether the variable seems meant to set the URL of a backend, even if its case is
 * wrong. */
bool setting_looks_like_endpoint(const char *name);

#endif
