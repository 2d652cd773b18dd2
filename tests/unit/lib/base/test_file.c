#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "tests/support/unit.h"

static bool news_take(int fd)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };
	const bool has_news = poll(&p, 1, 0) == 1;

	folders_watch_drain(fd);
	return has_news;
}

static void a_watch_reports_a_file_only_when_it_is_complete_or_gone(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *folder = mkdtemp(arena_dup(a, "/tmp/watch-XXXXXX"));
	const char *path = arena_printf(a, "%s/file", folder);
	const char *const folders[] = { arena_printf(a, "%s/missing", folder), folder };
	const int fd = folders_watch(folders, ARRAY_LEN(folders));
	FILE *file = fopen(path, "we");
	struct err err;

	assert_false(news_take(fd));
	assert_int_equal(fclose(file), 0);
	assert_true(news_take(fd));
	assert_true(file_replace(a, path, "new", &err));
	assert_true(news_take(fd));
	assert_false(news_take(fd));
	assert_int_equal(unlink(path), 0);
	assert_true(news_take(fd));
	assert_int_equal(close(fd), 0);
	assert_int_equal(rmdir(folder), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_watch_reports_a_file_only_when_it_is_complete_or_gone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
