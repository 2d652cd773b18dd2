/* `apictl top`: summarizes the access logs of one API or of several, once or continuously. */
#include <sys/ioctl.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/since.h"
#include "cli/apictl/cluster/publish.h"
#include "cli/apictl/top/calls.h"
#include "cli/apictl/top/pods.h"
#include "cli/apictl/top/report.h"
#include "cli/apictl/top/summary.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/kube/logs.h"

#define CLEAR_SCREEN "\033[H\033[J"

enum {
	REFRESH_MS = 2000,
	DEFAULT_ROWS = 10,
	SPARE_LINES = 3, /* terminal lines reserved for a warning and the cursor */
};

struct top {
	struct cli *cli;
	const struct args *args;
	struct vec apis; /* struct object *: those that get a row even without calls */
	struct pods pods;
	struct calls calls;
};

static void top_release(struct top *t)
{
	kube_logs_free(t->pods.logs);
	calls_clear(&t->calls);
}

static const char *title_of(struct arena *a, struct ref target)
{
	if (!target.name)
		return target.ns ? arena_printf(a, "namespace %s", target.ns) : "all namespaces";
	return target.kind == KIND_API ? target.name
				       : arena_printf(a, "sharedgateway/%s", target.name);
}

static void summary_print_text(const struct top *t, struct arena *a, const struct json *summary)
{
	FILE *out = t->cli->out;
	struct winsize screen = { 0 };
	/* The ioctl reads the screen's size, and succeeds only on a terminal. */
	const bool redraws = t->pods.follows && ioctl(fileno(out), TIOCGWINSZ, &screen) == 0;
	size_t rows = t->calls.api ? DEFAULT_ROWS : SIZE_MAX;

	if (t->args->limit > 0)
		rows = (size_t)t->args->limit;
	else if (screen.ws_row > SPARE_LINES)
		rows = report_rows_for(summary, (size_t)screen.ws_row - SPARE_LINES);
	if (redraws)
		(void)fputs(CLEAR_SCREEN, out);
	top_report_print(a, summary, rows, out);
	if (t->pods.follows && !redraws)
		(void)fputc('\n', out);
}

static bool summary_print(const struct top *t, size_t failed_pods, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct vec calls = calls_since(a, &t->calls, t->pods.since_s);
	struct json *summary =
		t->calls.api ? summary_of(a, &calls) : summary_of_apis(a, &calls, &t->apis);

	json_set_str(a, summary, "name", title_of(a, t->pods.target));
	json_set_str(a, summary, "since", clock_rfc3339(a, t->pods.since_s * 1000));
	json_set_int(a, summary, "pods", (int64_t)(t->pods.list.n - failed_pods));
	if (str_eq(t->args->output, "json"))
		(void)fprintf(t->cli->out, "%s\n", json_text(a, summary));
	else
		summary_print_text(t, a, summary);
	return fflush(t->cli->out) == 0 ||
	       err_set(err, ERR_INVALID, "standard output cannot be written");
}

/* Reports whether a retry would fail in the same way. */
static bool failure_is_final(const struct err *err)
{
	return err->code == ERR_DENIED || err->code == ERR_LIMIT;
}

static bool top_print_once(struct top *t, struct err *err)
{
	size_t failed;

	if (t->calls.api && t->pods.list.n == 0)
		return err_set(err, ERR_INVALID,
			"api \"%s\" has no gateway pod that has started: run apictl status %s -n %s",
			t->args->name, t->args->name, t->cli->ns);
	/* Read all logs to their end. */
	while (pods_turn(&t->pods, REFRESH_MS))
		continue;
	failed = pods_failed(&t->pods, err);
	if (failed == 0)
		return summary_print(t, 0, err);
	if (failure_is_final(err) || !summary_print(t, failed, err))
		return false;
	err->code = ERR_INVALID; /* do not report this as an unreachable API server */
	return err_wrap(err, "%zu of %zu pods are missing above", failed, t->pods.list.n);
}

static bool top_follow(struct top *t, struct err *err)
{
	const struct clock_ops clock = clock_real();
	const int64_t period_s = t->cli->now_s - t->pods.since_s;

	for (;;) {
		const int64_t end_ms = clock.monotonic_us(clock.self) / 1000 + REFRESH_MS;
		size_t failed;
		bool is_complete;

		/* Read the logs until the next refresh is due. */
		for (int64_t left = REFRESH_MS; left > 0;
			left = end_ms - clock.monotonic_us(clock.self) / 1000)
			(void)pods_turn(&t->pods, (int)left);
		/* Slide the window forward, so that it keeps its length. */
		t->pods.since_s = clock.now_ms(clock.self) / 1000 - period_s;
		calls_forget(&t->calls, t->pods.since_s);
		failed = pods_failed(&t->pods, err);
		if ((failed > 0 && failure_is_final(err)) || !summary_print(t, failed, err))
			return false;
		is_complete = pods_refresh(&t->pods, err) && failed == 0;
		if (!is_complete && failure_is_final(err))
			return false;
		if (!is_complete)
			(void)fprintf(stderr, "warning: %s; trying again\n", err->msg);
	}
}

static bool flags_check(struct cli *cli, const struct args *args, struct err *err)
{
	if (args->output && !str_eq(args->output, "json") && !str_eq(args->output, "text"))
		return cli_misused(
			cli, err, "--output is \"%.40s\": use text or json", args->output);
	/* The limit is negative if --limit was not given. */
	if (args->limit >= 0 && str_eq(args->output, "json"))
		return cli_misused(cli, err, "-o json prints all rows: remove --limit");
	if (args->all_namespaces && args->name)
		return cli_misused(
			cli, err, "--all-namespaces shows every API: remove it, or the name");
	return args->limit != 0 || cli_misused(cli, err, "--limit is 0: use 1 or more");
}

/* Checks that the target exists, and lists its APIs if it has several. */
static bool target_read(struct top *t, struct err *err)
{
	const struct ref target = t->pods.target;
	const struct kube_query query = { .kind = KIND_API, .ns = target.ns };
	struct arena *a = t->cli->arena;
	const struct json *object;
	struct vec all = { 0 };

	if (target.name && (!api_name_check(target.name, err) ||
				   !publish_get_target(t->cli, target, &object, err)))
		return false;
	if (t->calls.api)
		return true;
	if (!t->cli->kube.list(t->cli->kube.self, a, &query, &all, err))
		return false;
	vec_foreach (struct object *, api, &all)
		if (!target.name ||
			str_eq(json_get_str(json_get(api->json, "spec"), "sharedGateway"),
				target.name))
			vec_add(a, &t->apis, api);
	return true;
}

bool top_run(struct cli *cli, const struct args *args, struct err *err)
{
	AUTO(top_release) struct top t = { .cli = cli, .args = args };

	t.pods = (struct pods){ .cli = cli,
		.target = publish_target(cli, args->name),
		.calls = &t.calls,
		.follows = !args->since || args->follow };
	if (args->all_namespaces)
		t.pods.target.ns = NULL;
	if (t.pods.target.kind == KIND_API)
		t.calls.api = args->name;
	if (!flags_check(cli, args, err) ||
		!since_parse(cli, args->since ? args->since : "1m", &t.pods.since_s, err) ||
		!target_read(&t, err))
		return false;
	t.pods.since_s = t.pods.since_s > 0 ? t.pods.since_s : 0;
	if (pods_refresh(&t.pods, err) &&
		(t.pods.follows ? top_follow(&t, err) : top_print_once(&t, err)))
		return true;
	if (err->code != ERR_DENIED)
		return false;
	return err_wrap(err, "apictl top needs list on pods and get on pods/log, as in role view");
}
