/* Reads and writes the user's files. */
#ifndef CLI_APICTL_LOCAL_PATH_H
#define CLI_APICTL_LOCAL_PATH_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;

enum {
	PATH_MAX_BYTES = 64 * 1024 * 1024
};

bool path_exists(const char *path);

/* Reads a file or pipe of up to PATH_MAX_BYTES, and appends a NUL. Fails with ERR_NOT_FOUND if it
 * does not exist. */
bool path_read(struct arena *a, const char *path, const char **ret, size_t *ret_n,
	struct err *err) MUST_CHECK;

/* Fails unless the bytes are UTF-8 text; editors on Windows often write UTF-16. The path is used
 * only in the message. */
bool path_check_text(const char *path, const char *bytes, size_t n, struct err *err) MUST_CHECK;

/* Replaces a file atomically, and creates its parent folders. */
bool path_write(struct arena *a, const char *path, const char *bytes, size_t n, unsigned int mode,
	struct err *err) MUST_CHECK;

/* Creates a folder and its parents. */
bool path_make_folder(struct arena *a, const char *path, struct err *err) MUST_CHECK;

#endif
