#include "cli/apictl/release/outcome.h"

#include <time.h>

#include "cli/apictl/cluster/publish.h"
#include "cli/apictl/cluster/wait.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

bool outcome_has_condition(const struct json *api, const char *type, const char *status)
{
	return str_eq(json_get_str(api_condition(api, type), "status"), status);
}

bool outcome_is_current(const struct json *api)
{
	return json_get_int(json_get(api, "status"), "observedGeneration", 0) >=
	       meta_generation(api);
}

bool outcome_is_served(const struct json *api)
{
	return outcome_is_current(api) && outcome_has_condition(api, COND_BUILT, "True") &&
	       outcome_has_condition(api, COND_PROGRAMMED, "True");
}

/* The documents may need a build, so Built can be pending without a refusal. */
bool outcome_is_refused(const struct json *api)
{
	const bool is_blocked =
		str_eq(json_get_str(api_condition(api, COND_BUILT), "reason"), REASON_BLOCKED);

	return outcome_is_current(api) && outcome_has_condition(api, COND_STALLED, "True") &&
	       (is_blocked || outcome_has_condition(api, COND_BUILT, "False") ||
		       outcome_has_condition(api, COND_PROGRAMMED, "False"));
}

bool outcome_is_final(const struct json *api)
{
	return outcome_is_served(api) || outcome_is_refused(api);
}

bool outcome_await(struct cli *cli, const struct args *args,
	bool (*is_done)(const struct json *api), const struct json **ret, struct err *err)
{
	const time_t end = time(NULL) + (args->timeout < 0 ? WAIT_DEFAULT_S : args->timeout);

	for (;;) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct json *api = NULL;
		struct cli poll = *cli;

		poll.arena = a;
		if (!publish_get_api(&poll, args->name, &api, err))
			return false;
		if (is_done(api) || !cli->pause || time(NULL) >= end) {
			*ret = json_dup(cli->arena, api);
			return true;
		}
		cli->pause(WAIT_POLL_MS);
	}
}

bool outcome_fail(struct cli *cli, const struct json *api, const char *state, const char *summary,
	struct err *err)
{
	const struct json *ready = outcome_is_current(api) ? api_condition(api, COND_READY) : NULL;
	const char *reason = ready ? json_get_str(ready, "reason") : "NotReconciled";
	const char *message =
		ready ? json_get_str(ready, "message")
		      : "the operator has not seen the last change; check that it runs";

	if (cli->report) {
		json_set_str(cli->arena, cli->report, "state", state);
		json_set_str(cli->arena, cli->report, "reason", reason);
		json_set_str(cli->arena, cli->report, "message", message);
	}
	return err_set(err, ERR_INVALID, "%s (%s): %s", summary, reason, message);
}
