/* gateway-copy FROM TO copies one file for the init containers of a gateway with a pinned image. It
 * first copies itself out of the runtime image, and then the documents out of the pinned image.
 *
 * Nothing in a pinned image is trusted. The program is therefore linked statically, and copies only
 * a regular file of bounded size. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sysexits.h>
#include <unistd.h>

#include "lib/json/json.h"

enum {
	MAX_BYTES = JSON_MAX_TEXT, /* the largest bundle that a gateway reads */
};

static int fail(int status, const char *path, const char *reason)
{
	(void)fprintf(stderr, "gateway-copy: %s: %s\n", path, reason);
	return status;
}

static int content_copy(int from, const struct stat *st, const char *path)
{
	/* Kubernetes runs init containers again if it has to restart the whole pod. */
	(void)unlink(path);
	const int to = open(path, O_WRONLY | O_CREAT | O_EXCL, 0644 | (st->st_mode & 0111));

	if (to < 0)
		return fail(EX_CANTCREAT, path, strerrordesc_np(errno));
	for (off_t at = 0; at < st->st_size;) {
		const ssize_t n = sendfile(to, from, &at, (size_t)(st->st_size - at));

		if (n <= 0)
			return fail(EX_IOERR, path,
				n < 0 ? strerrordesc_np(errno) : "the source ended early");
	}
	return close(to) == 0 ? EXIT_SUCCESS : fail(EX_IOERR, path, strerrordesc_np(errno));
}

/* api-svc reports EX_NOINPUT as an image without documents. */
int main(int argc, char **argv)
{
	struct stat st;

	if (argc != 3)
		return fail(EX_USAGE, "wrong usage", "expected FROM and TO");
	/* Without O_NONBLOCK, opening a named pipe would wait for a writer. */
	const int from = open(argv[1], O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);

	if (from < 0 && errno != ELOOP)
		return fail(EX_NOINPUT, argv[1], strerrordesc_np(errno));
	if (from < 0 || fstat(from, &st) != 0 || !S_ISREG(st.st_mode))
		return fail(EX_NOINPUT, argv[1], "is not a regular file");
	if (st.st_size == 0 || st.st_size > MAX_BYTES)
		return fail(EX_NOINPUT, argv[1], "is empty, or larger than a bundle can be");
	return content_copy(from, &st, argv[2]);
}
