#include "lib/kube/config.h"

#include <errno.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"

enum {
	MAX_FILE = 1024 * 1024
};

char *config_read_file(struct arena *a, const char *path, size_t *ret_n, struct err *err)
{
	AUTO(file_auto) FILE *f = fopen(path, "re");
	char *text;
	size_t n;

	if (!f) {
		err_set(err, errno == ENOENT ? ERR_NOT_FOUND : ERR_DENIED, "%s: %s", path,
			strerror(errno));
		return NULL;
	}
	text = arena_alloc(a, MAX_FILE + 1);
	n = fread(text, 1, MAX_FILE + 1, f);
	if (ferror(f)) {
		err_set(err, ERR_INVALID, "%s: %s", path, strerror(errno));
		return NULL;
	}
	if (n > MAX_FILE) {
		err_set(err, ERR_LIMIT, "%s: larger than %d bytes", path, MAX_FILE);
		return NULL;
	}
	*ret_n = n;
	return text;
}
