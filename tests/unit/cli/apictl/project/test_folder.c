/* The folder of a project, as apictl import-api reads it. */
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/apictl/project/folder.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "portal/project/project.h"
#include "tests/support/unit.h"

static void name_that_no_archive_can_have_is_refused(void **state UNUSED)
{
	static const char *const names[][2] = {
		{ "K\xe4se", "\"K\\xe4se/\"" },
		{ "a\x1b[2J", "\"a\\x1b[2J/\"" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	char root[] = "/tmp/folder.XXXXXX";

	assert_non_null(mkdtemp(root));
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		const char *path = arena_printf(a, "%s/%s", root, names[i][0]);
		struct project project;
		const char *name;
		struct err err;

		assert_int_equal(mkdir(path, 0700), 0);
		assert_false(folder_read(a, root, &project, &name, &err));
		assert_int_equal(rmdir(path), 0);
		assert_non_null(strstr(err.msg, names[i][1]));
		assert_non_null(strstr(err.msg, "rename it"));
	}
	assert_int_equal(rmdir(root), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(name_that_no_archive_can_have_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
