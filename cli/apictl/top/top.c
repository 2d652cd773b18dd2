/* `apictl top`: summarizes the access logs of one API or of several, once or continuously. */
#include <sys/ioctl.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cli/terminal.h"
#include "cli/apictl/top/calls.h"
#include "cli/apictl/top/report.h"
#include "cli/apictl/top/scope.h"
#include "cli/apictl/top/summary.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/kube/logs.h"

#define CLEAR_SCREEN "\033[H\033[J"

enum {
	DEFAULT_ROWS = 10,
	SPARE_LINES = 4, /* terminal lines reserved for warnings and the cursor */
};

struct top {
	struct cli *cli;
	const struct args *args;
	struct vec apis; /* struct object *: those that get a row even without calls */
	struct pods pods;
	struct calls calls;
	int64_t period_s;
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
	size_t rows = pods_api(&t->pods) ? DEFAULT_ROWS : SIZE_MAX;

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

static bool summary_print(void *top, size_t failed_pods, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct top *t = top;
	const struct vec calls = calls_since(a, &t->calls, t->pods.since_s);
	struct json *summary =
		pods_api(&t->pods) ? summary_of(a, &calls) : summary_of_apis(a, &calls, &t->apis);

	json_set_str(a, summary, "name", title_of(a, t->pods.target));
	json_set_str(a, summary, "since", clock_rfc3339(a, t->pods.since_s * 1000));
	json_set_int(a, summary, "pods", (int64_t)(t->pods.list.n - failed_pods));
	if (scope_has_gap(&t->pods))
		json_set_str(a, summary, "logsBegin",
			clock_rfc3339(a, t->pods.latest_start.time_s * 1000));
	if (str_eq(t->args->output, "json"))
		(void)fprintf(t->cli->out, "%s\n", terminal_json(a, summary));
	else
		summary_print_text(t, a, summary);
	if (fflush(t->cli->out) != 0)
		return err_set(err, ERR_INVALID, "standard output cannot be written");
	if (t->args->since)
		scope_warn_of_gap(&t->pods);
	return true;
}

/* Slides the period forward, so that it keeps its length, and prints its summary. */
static bool summary_refresh(void *top, size_t failed_pods, struct err *err)
{
	const struct clock_ops clock = clock_real();
	struct top *t = top;

	t->pods.since_s = clock.now_ms(clock.self) / 1000 - t->period_s;
	calls_forget(&t->calls, t->pods.since_s);
	return summary_print(t, failed_pods, err);
}

static bool call_add(
	void *top, struct arena *a UNUSED, const struct log_line *line, struct err *err)
{
	return calls_add(&((struct top *)top)->calls, line, err);
}

static bool limit_check(struct cli *cli, const struct args *args, struct err *err)
{
	/* The limit is negative if --limit was not given. */
	if (args->limit >= 0 && str_eq(args->output, "json"))
		return cli_misused(cli, err, "-o json prints all rows: remove --limit");
	return args->limit != 0 || cli_misused(cli, err, "--limit is 0: use 1 or more");
}

/* Lists the target's APIs if it has several. */
static bool apis_list(struct top *t, struct err *err)
{
	const struct ref target = t->pods.target;
	const struct kube_query query = { .kind = KIND_API, .ns = target.ns };
	struct arena *a = t->cli->arena;
	struct vec all = { 0 };

	if (pods_api(&t->pods))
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

static bool top_print(struct top *t, struct err *err)
{
	if (!scope_open(&t->pods, t->args, t->args->since ? t->args->since : "1m", err) ||
		!apis_list(t, err))
		return false;
	t->period_s = t->cli->now_s - t->pods.since_s;
	return t->pods.follows ? scope_follow(&t->pods, summary_refresh, err)
			       : scope_read_once(&t->pods, summary_print, false, err);
}

bool top_run(struct cli *cli, const struct args *args, struct err *err)
{
	AUTO(top_release) struct top t = { .cli = cli, .args = args };

	t.pods = (struct pods){
		.cli = cli, .add = call_add, .arg = &t, .follows = !args->since || args->follow
	};
	return limit_check(cli, args, err) && (top_print(&t, err) || scope_fail("top", err));
}
