/* `apictl logs`: prints the calls in the access logs of one API or of several. The calls so far are
 * sorted by time, and those that follow are printed as they arrive. */
#include "lib/kube/logs.h"

#include <stdlib.h>
#include <string.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/top/entry.h"
#include "cli/apictl/top/filter.h"
#include "cli/apictl/top/scope.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_HELD_MIB = 400, /* of the lines that wait to be sorted */
};

struct held_call {
	const char *time;
	size_t arrival; /* keeps the order of a pod's calls within one millisecond */
	const char *text;
};

struct logs {
	const struct args *args;
	struct call_filter filter;
	struct pods pods;
	struct vec held; /* struct held_call * */
	size_t held_bytes;
};

static void logs_release(struct logs *l)
{
	kube_logs_free(l->pods.logs);
}

static bool call_hold(struct logs *l, const char *time, const char *text, struct err *err)
{
	struct arena *a = l->pods.cli->arena;
	struct held_call *call;

	l->held_bytes += strlen(text);
	if (l->held_bytes > (size_t)MAX_HELD_MIB * 1024 * 1024)
		return err_set(err, ERR_LIMIT,
			"the calls take more than %d MiB: select fewer with --since, --status or --caller",
			MAX_HELD_MIB);
	call = arena_alloc(a, sizeof(*call));
	*call = (struct held_call){ arena_dup(a, time), l->held.n, arena_dup(a, text) };
	vec_add(a, &l->held, call);
	return true;
}

static bool call_add(void *logs, struct arena *a, const struct log_line *line, struct err *err)
{
	struct logs *l = logs;
	const char *text;

	if (line->time_s < l->pods.since_s || !call_filter_matches(a, &l->filter, line->fields))
		return true;
	text = str_eq(l->args->output, "json") ? entry_json(a, line)
					       : entry_text(a, line, l->args->all_namespaces);
	if (!l->pods.follows)
		return call_hold(l, json_get_str(line->fields, "time"), text, err);
	/* output_check finds a failure of these. */
	(void)fprintf(l->pods.cli->out, "%s\n", text);
	(void)fflush(l->pods.cli->out);
	return true;
}

static bool output_check(void *logs, size_t failed_pods UNUSED, struct err *err)
{
	FILE *out = ((const struct logs *)logs)->pods.cli->out;

	return (fflush(out) == 0 && !ferror(out)) ||
	       err_set(err, ERR_INVALID, "standard output cannot be written");
}

static int by_time(const void *first, const void *second)
{
	const struct held_call *x = *(void *const *)first, *y = *(void *const *)second;
	const int order = strcmp(x->time, y->time);

	return order != 0 ? order : (x->arrival > y->arrival) - (x->arrival < y->arrival);
}

static bool held_print(void *logs, size_t failed_pods, struct err *err)
{
	struct logs *l = logs;
	const bool has_found_nothing = l->held.n == 0 && !l->args->follow;

	if (l->held.n > 1)
		qsort((void *)l->held.at, l->held.n, sizeof(*l->held.at), by_time);
	vec_foreach (const struct held_call *, call, &l->held)
		(void)fprintf(l->pods.cli->out, "%s\n", call->text);
	if (!output_check(l, failed_pods, err))
		return false;
	if (has_found_nothing)
		(void)fprintf(stderr, "no call matches in the logs of %zu %s\n",
			l->pods.list.n - failed_pods,
			l->pods.list.n - failed_pods == 1 ? "pod" : "pods");
	if (l->args->since || has_found_nothing)
		scope_warn_of_gap(&l->pods);
	return true;
}

static bool logs_print(struct logs *l, struct err *err)
{
	if (!scope_open(&l->pods, l->args, l->args->since, err) ||
		!scope_read_once(&l->pods, held_print, l->args->follow, err))
		return false;
	if (!l->args->follow)
		return true;
	l->pods.follows = true;
	return pods_refresh(&l->pods, err) && scope_follow(&l->pods, output_check, err);
}

bool logs_run(struct cli *cli, const struct args *args, struct err *err)
{
	AUTO(logs_release)
	struct logs l = { .args = args,
		.filter = { args->request_id, args->caller, args->status } };

	if (args->status && !call_filter_status_is_valid(args->status))
		return cli_misused(cli, err,
			"--status is \"%.40s\": use a status such as 502, or a class such as 5xx",
			args->status);
	l.pods = (struct pods){ .cli = cli, .add = call_add, .arg = &l };
	return logs_print(&l, err) || scope_fail("logs", err);
}
