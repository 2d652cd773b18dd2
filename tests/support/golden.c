#include "tests/support/golden.h"

#include <dirent.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/manifests/files.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static int is_case(const struct dirent *e)
{
	return e->d_type == DT_DIR && e->d_name[0] != '.';
}

int golden_run(const char *dir, void (*test)(void **state))
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct dirent **entries = NULL;
	int n = scandir(dir, &entries, is_case, alphasort);
	struct CMUnitTest *tests;

	if (n <= 0) {
		print_message("not ok - %s has no cases\n", dir);
		return 1;
	}
	tests = arena_alloc(a, (size_t)n * sizeof(*tests));
	for (int i = 0; i < n; i++) {
		char *path = arena_printf(a, "%s/%s", dir, entries[i]->d_name);

		tests[i] = (struct CMUnitTest){ path, test, NULL, NULL, path };
		free(entries[i]);
	}
	free(entries);
	return _cmocka_run_group_tests(dir, tests, (size_t)n, NULL, NULL);
}

/* Returns a path at which diff finds the text. */
static char *text_path(struct arena *a, const char *text)
{
	int fd = memfd_create("text", 0);

	assert_true(fd >= 0);
	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	return arena_printf(a, "/dev/fd/%d", fd);
}

void golden_text(const char *name, const char *expected, const char *found)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char *old = arena_printf(a, "%s (expected)", name);
	char *new = arena_printf(a, "%s (found)", name);
	pid_t pid;

	if (str_eq(expected, found))
		return;
	(void)fflush(NULL);
	pid = fork();
	if (pid == 0) {
		(void)execlp("diff", "diff", "-u", "--label", old, "--label", new,
			text_path(a, expected), text_path(a, found), (char *)NULL);
		_exit(127);
	}
	(void)waitpid(pid, NULL, 0);
	fail_msg("%s differs", name);
}

void golden_file(struct arena *a, const char *path, const char *found)
{
	struct err err;

	if (!getenv("GOLDEN_UPDATE"))
		golden_text(path, access(path, R_OK) == 0 ? test_file(a, path, NULL) : "", found);
	else if (!*found)
		(void)unlink(path);
	else if (!file_write(a, path, found, strlen(found), &err))
		fail_msg("%s", err.msg);
}
