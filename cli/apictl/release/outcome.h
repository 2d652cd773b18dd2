/* Reads from an API's status whether the operator serves the release that its spec names. Other
 * problems of the API, such as a backend that is down, do not count, because they must not undo a
 * rollback or a promotion. */
#ifndef CLI_APICTL_RELEASE_OUTCOME_H
#define CLI_APICTL_RELEASE_OUTCOME_H

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"

bool outcome_has_condition(const struct json *api, const char *type, const char *status);

/* Returns whether the status describes the API's latest spec. The next three imply that. */
bool outcome_is_current(const struct json *api);
bool outcome_is_served(const struct json *api);
bool outcome_is_refused(const struct json *api);
bool outcome_is_final(const struct json *api); /* served or refused */

/* Reads the API of args->name until is_done holds or args->timeout is over, and leaves its last
 * state in *ret. */
bool outcome_await(struct cli *cli, const struct args *args,
	bool (*is_done)(const struct json *api), const struct json **ret,
	struct err *err) MUST_CHECK;

/* Fails with `summary` and the reason why the API is not ready. `state` is that of the JSON output.
 */
bool outcome_fail(struct cli *cli, const struct json *api, const char *state, const char *summary,
	struct err *err);

#endif
