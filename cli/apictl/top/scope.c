#include "cli/apictl/top/scope.h"

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/since.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

static bool flags_check(struct cli *cli, const struct args *args, struct err *err)
{
	if (args->output && !str_eq(args->output, "json") && !str_eq(args->output, "text"))
		return cli_misused(
			cli, err, "--output is \"%.40s\": use text or json", args->output);
	return !args->all_namespaces || !args->name ||
	       cli_misused(cli, err, "--all-namespaces shows every API: remove it, or the name");
}

bool scope_open(struct pods *p, const struct args *args, const char *since, struct err *err)
{
	const struct json *object;

	p->target = publish_target(p->cli, args->name);
	if (args->all_namespaces)
		p->target.ns = NULL;
	if (!flags_check(p->cli, args, err) ||
		(since && !since_parse(p->cli, since, &p->since_s, err)))
		return false;
	p->since_s = p->since_s > 0 ? p->since_s : 0;
	if (p->target.name && (!api_name_check(p->target.name, err) ||
				      !publish_get_target(p->cli, p->target, &object, err)))
		return false;
	return pods_refresh(p, err);
}

/* Returns whether a retry would fail in the same way. */
static bool failure_is_final(const struct err *err)
{
	return err->code == ERR_DENIED || err->code == ERR_LIMIT;
}

bool scope_read_once(struct pods *p, scope_print_fn *print, bool retries, struct err *err)
{
	size_t failed;

	if (!retries && pods_api(p) && p->list.n == 0)
		return err_set(err, ERR_INVALID,
			"api \"%s\" has no gateway pod that has started: run apictl status %s -n %s",
			p->target.name, p->target.name, p->target.ns);
	while (pods_turn(p, SCOPE_REFRESH_MS))
		continue;
	failed = pods_failed(p, err);
	if ((failed > 0 && failure_is_final(err)) || !print(p->arg, failed, err))
		return false;
	if (failed == 0 || retries)
		return true;
	err->code = ERR_INVALID; /* do not report this as an unreachable API server */
	return err_wrap(err, "%zu of %zu pods are missing above", failed, p->list.n);
}

bool scope_follow(struct pods *p, scope_print_fn *print, struct err *err)
{
	const struct clock_ops clock = clock_real();

	for (;;) {
		const int64_t end_ms = clock.monotonic_us(clock.self) / 1000 + SCOPE_REFRESH_MS;
		size_t failed;
		bool is_complete;

		for (int64_t left = SCOPE_REFRESH_MS; left > 0;
			left = end_ms - clock.monotonic_us(clock.self) / 1000)
			(void)pods_turn(p, (int)left);
		failed = pods_failed(p, err);
		if ((failed > 0 && failure_is_final(err)) || !print(p->arg, failed, err))
			return false;
		is_complete = pods_refresh(p, err) && failed == 0;
		if (!is_complete && failure_is_final(err))
			return false;
		if (!is_complete)
			(void)fprintf(stderr, "warning: %s; trying again\n", err->msg);
	}
}

bool scope_has_gap(const struct pods *p)
{
	return p->latest_start.time_s > p->since_s;
}

void scope_warn_of_gap(const struct pods *p)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (scope_has_gap(p))
		(void)fprintf(stderr,
			"warning: the log of pod %s/%s reaches back only to %s, so earlier calls may be missing; to see who has called before, run apictl usage %s\n",
			p->latest_start.source->ns, p->latest_start.source->pod,
			clock_rfc3339(a, p->latest_start.time_s * 1000),
			pods_api(p) ? pods_api(p) : "NAME");
}

bool scope_fail(const char *command, struct err *err)
{
	return err->code == ERR_DENIED &&
	       err_wrap(err, "apictl %s needs list on pods and get on pods/log, as in role view",
		       command);
}
