#include <unistd.h>

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"
#include "cli/apictl/cluster/wait.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

static struct arena *arena;
static struct memory memory;
static unsigned int pauses;

/* problem NULL: the API is ready. */
static void api_put(const char *problem)
{
	memory_delete(&memory, KIND_API, "shop", "store");
	memory_put(&memory,
		arena_printf(arena,
			"{'kind':'API','metadata':{'namespace':'shop','name':'store'},'spec':{'replicas':1},"
			"'status':{'observedGeneration':1,'problem':'%s','conditions':[{'type':'Ready','status':'True'},"
			"{'type':'Reconciling','status':'%s','reason':'FetchFailed','message':'%s'}]}}",
			problem ? problem : "", problem ? "True" : "False",
			problem ? problem : ""));
}

static void progressing_api_put(const char *fields, const char *message)
{
	memory_delete(&memory, KIND_API, "shop", "store");
	memory_put(&memory,
		arena_printf(arena,
			"{'kind':'API','metadata':{'namespace':'shop','name':'store'},'spec':{'replicas':1},"
			"'status':{'observedGeneration':1,%s'conditions':[{'type':'Ready','status':'True'},"
			"{'type':'Reconciling','status':'True','reason':'RollingOut','message':'%s'}]}}",
			fields, message));
}

static void operator_reports_problems(int ms UNUSED)
{
	pauses++;
	if (pauses == 2)
		api_put("no keys at a");
	else if (pauses == 40)
		api_put("no keys at b");
	else if (pauses == 80)
		progressing_api_put("'problem':'mere advice',", "starting c");
	else if (pauses == 120)
		progressing_api_put("", "starting d");
	else if (pauses == 160)
		api_put(NULL);
}

static void each_lasting_problem_is_printed_once_on_standard_error(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char output[256] = "", errors[256] = "";
	struct cli cli = { .arena = a, .ns = "shop", .pause = operator_reports_problems };
	const int saved = dup(STDERR_FILENO);
	FILE *file = tmpfile();
	struct err err;
	bool ok;

	arena = a;
	memory_init(&memory, a);
	api_put("of the edit before");
	cli.kube = memory_kube(&memory);
	cli.out = fmemopen(output, sizeof(output) - 1, "w");
	assert_true(dup2(fileno(file), STDERR_FILENO) >= 0);
	ok = wait_for(&cli, &(struct args){ .name = "store", .timeout = 60 }, WAIT_EDIT, &err);
	assert_true(dup2(saved, STDERR_FILENO) >= 0);
	assert_true(pread(fileno(file), errors, sizeof(errors) - 1, 0) >= 0);
	(void)close(saved);
	(void)fclose(file);
	(void)fclose(cli.out);
	assert_true(ok);
	assert_string_equal(
		errors, "waiting: no keys at a\nwaiting: no keys at b\nwaiting: starting c\n");
	assert_string_equal(output, "api.wso2.com/store is ready\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_lasting_problem_is_printed_once_on_standard_error),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
