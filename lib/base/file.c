#include "lib/base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

enum {
	MAX_FILE = 64 * 1024, /* file_replace rewrites a longer file even if it is unchanged */
};

static bool errno_fail(struct err *err, const char *path)
{
	return err_set(err, errno == ENOENT ? ERR_NOT_FOUND : ERR_UNAVAILABLE, "%s: %s", path,
		strerrordesc_np(errno));
}

void dir_auto(DIR **d)
{
	if (*d)
		(void)closedir(*d);
}

void file_auto(FILE **f)
{
	if (*f)
		(void)fclose(*f);
}

char *file_read(struct arena *a, const char *path, size_t max_bytes, size_t *ret_n, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new(); /* holds the buffer while it grows */
	AUTO(file_auto) FILE *f = fopen(path, "rbe");
	char chunk[16 * 1024];
	struct stat st;
	struct str s;
	size_t n;

	if (!f) {
		errno_fail(err, path);
		return NULL;
	}
	str_init(&s, tmp, max_bytes);
	if (fstat(fileno(f), &st) == 0)
		str_reserve(&s, (size_t)st.st_size);
	while (!s.overflow && (n = fread(chunk, 1, sizeof(chunk), f)) > 0)
		str_addn(&s, chunk, n);
	if (ferror(f)) {
		errno_fail(err, path);
		return NULL;
	}
	if (!str_ok(&s, path, err))
		return NULL;
	*ret_n = s.len;
	return arena_dupn(a, s.ptr, s.len);
}

bool file_has_changed(const char *path, struct file_version *seen)
{
	const struct file_version before = *seen;
	struct stat st;

	*seen = (struct file_version){ 0 };
	if (stat(path, &st) == 0)
		*seen = (struct file_version){ st.st_ino, st.st_size, st.st_mtim.tv_sec,
			st.st_mtim.tv_nsec };
	return memcmp(&before, seen, sizeof(before)) != 0;
}

int folders_watch(const char *const *folders, size_t n)
{
	const int fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);

	/* IN_CREATE is left out, because a new file is still empty. IN_DELETE is included, because
	 * the kubelet's last step in updating a volume is to delete the old files. */
	for (size_t i = 0; fd >= 0 && i < n; i++)
		(void)inotify_add_watch(fd, folders[i], IN_CLOSE_WRITE | IN_MOVED_TO | IN_DELETE);
	return fd;
}

void folders_watch_drain(int fd)
{
	char events[4096];

	while (read(fd, events, sizeof(events)) > 0)
		continue;
}

static bool file_has_content(const char *path, const char *text, size_t n)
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

	if (file_has_content(path, text, n))
		return true;
	(void)unlink(fresh);
	fd = open(fresh, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	ok = fd >= 0 && write(fd, text, n) == (ssize_t)n;
	ok = (fd < 0 || close(fd) == 0) && ok && rename(fresh, path) == 0;
	return ok || err_set(err, ERR_UNAVAILABLE, "%s: %s", path, strerror(errno));
}
