#include "cli/apictl/local/path.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"

static bool fail_with_errno(const char *path, struct err *err)
{
	const int why = errno;

	return err_set(
		err, why == ENOENT ? ERR_NOT_FOUND : ERR_INVALID, "%s: %s", path, strerror(why));
}

bool path_exists(const char *path)
{
	return access(path, F_OK) == 0;
}

bool path_read(struct arena *a, const char *path, const char **ret, size_t *ret_n, struct err *err)
{
	AUTO(file_auto) FILE *f = fopen(path, "re");
	char part[64 * 1024];
	struct str bytes;
	struct stat st;
	size_t n;

	if (!f || fstat(fileno(f), &st) != 0)
		return fail_with_errno(path, err);
	if (S_ISDIR(st.st_mode))
		return err_set(err, ERR_INVALID, "%s: is a folder, expected a file", path);
	str_init(&bytes, a, PATH_MAX_BYTES);
	str_reserve(&bytes, (size_t)st.st_size);
	while (!bytes.overflow && (n = fread(part, 1, sizeof(part), f)) > 0)
		str_addn(&bytes, part, n);
	if (ferror(f))
		return fail_with_errno(path, err);
	if (bytes.overflow)
		return err_set(err, ERR_LIMIT, "%s: larger than %d MB", path,
			PATH_MAX_BYTES / 1024 / 1024);
	*ret = bytes.ptr;
	*ret_n = bytes.len;
	return true;
}

bool path_check_text(const char *path, const char *bytes, size_t n, struct err *err)
{
	return (utf8_ok(bytes, n) && !memchr(bytes, '\0', n)) ||
	       err_set(err, ERR_INVALID, "%s: is not UTF-8 text: save it as UTF-8", path);
}

bool path_make_folder(struct arena *a, const char *path, struct err *err)
{
	char *part = arena_dup(a, path);

	for (char *p = part; *p; p++) {
		if (*p != '/' || p == part)
			continue;
		*p = '\0';
		if (mkdir(part, 0777) != 0 && errno != EEXIST)
			return fail_with_errno(part, err);
		*p = '/';
	}
	return mkdir(part, 0777) == 0 || errno == EEXIST || fail_with_errno(part, err);
}

static bool write_all(int fd, const char *bytes, size_t n)
{
	while (n > 0) {
		ssize_t written = write(fd, bytes, n);

		if (written < 0 && errno == EINTR)
			continue;
		if (written < 0)
			return false;
		bytes += written;
		n -= (size_t)written;
	}
	return true;
}

bool path_write(struct arena *a, const char *path, const char *bytes, size_t n, unsigned int mode,
	struct err *err)
{
	const char *slash = strrchr(path, '/');
	char *temporary = arena_printf(a, "%s.XXXXXX", path);
	bool ok;
	int fd;

	if (slash && slash != path &&
		!path_make_folder(a, arena_dupn(a, path, (size_t)(slash - path)), err))
		return false;
	fd = mkostemp(temporary, O_CLOEXEC); /* only the owner can read it */
	if (fd < 0)
		return fail_with_errno(path, err);
	ok = write_all(fd, bytes, n) && fchmod(fd, mode) == 0;
	ok = close(fd) == 0 && ok && rename(temporary, path) == 0;
	if (ok)
		return true;
	(void)fail_with_errno(path, err);
	(void)unlink(temporary);
	return false;
}
