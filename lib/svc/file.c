#include "lib/svc/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"

enum {
	MAX_FILE = 64 * 1024,
};

static bool is_same(const char *path, const char *text, size_t n)
{
	char now[MAX_FILE];
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t got = fd < 0 ? -1 : read(fd, now, sizeof(now));

	if (fd >= 0)
		(void)close(fd);
	return got == (ssize_t)n && memcmp(now, text, n) == 0;
}

bool file_replace(struct arena *a, const char *path, const char *text, struct err *err)
{
	const char *fresh = arena_printf(a, "%s.new", path);
	const size_t n = strlen(text);
	bool ok;
	int fd;

	if (is_same(path, text, n))
		return true;
	(void)unlink(fresh);
	fd = open(fresh, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	ok = fd >= 0 && write(fd, text, n) == (ssize_t)n;
	ok = (fd < 0 || close(fd) == 0) && ok && rename(fresh, path) == 0;
	return ok || err_set(err, ERR_UNAVAILABLE, "%s: %s", path, strerror(errno));
}
