/* What `apictl top` and `apictl logs` share: their common arguments, the loop over the pods' logs,
 * and the messages about logs that are missing. */
#ifndef CLI_APICTL_TOP_SCOPE_H
#define CLI_APICTL_TOP_SCOPE_H

#include "cli/apictl/top/pods.h"

struct args;

enum {
	SCOPE_REFRESH_MS = 2000, /* how often the pods are listed while their logs are followed */
};

/* Checks the arguments and that the named object exists, and begins to read. The caller has set
 * cli, add, arg and follows in *p. Without `since`, the whole logs are read. */
bool scope_open(
	struct pods *p, const struct args *args, const char *since, struct err *err) MUST_CHECK;

/* Prints a command's results. `failed_pods` counts the pods whose logs cannot be read. */
typedef bool scope_print_fn(void *arg, size_t failed_pods, struct err *err);

/* Reads all logs to their end, and calls `print` with p->arg. Fails afterwards if some logs are
 * missing, unless `retries` is set and a later read may succeed. */
bool scope_read_once(
	struct pods *p, scope_print_fn *print, bool retries, struct err *err) MUST_CHECK;

/* Follows the logs until an error that a retry cannot cure. Calls `print` at each refresh. */
bool scope_follow(struct pods *p, scope_print_fn *print, struct err *err) MUST_CHECK;

/* Returns whether a pod's log begins after p->since_s. */
bool scope_has_gap(const struct pods *p);

/* Warns of that on standard error. */
void scope_warn_of_gap(const struct pods *p);

/* Adds the permissions that the command needs to an error of the API server. Returns false. */
bool scope_fail(const char *command, struct err *err);

#endif
