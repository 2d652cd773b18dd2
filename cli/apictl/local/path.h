/* Files and folders of the user. */
#ifndef CLI_APICTL_LOCAL_PATH_H
#define CLI_APICTL_LOCAL_PATH_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;

enum {
	PATH_MAX_BYTES = 64 * 1024 * 1024
};

bool path_exists(const char *path);

/* Up to PATH_MAX_BYTES bytes of a file or pipe, with a NUL behind them. ERR_NOT_FOUND: there is no
 * such file. */
bool path_read(struct arena *a, const char *path, const char **ret, size_t *ret_n,
	struct err *err) MUST_CHECK;

/* Refuses what is not text in UTF-8, such as the UTF-16 that editors on Windows write. path: for
 * the message. */
bool path_check_text(const char *path, const char *bytes, size_t n, struct err *err) MUST_CHECK;

/* Makes the folders above it. A reader finds the former content or this one. */
bool path_write(struct arena *a, const char *path, const char *bytes, size_t n, unsigned int mode,
	struct err *err) MUST_CHECK;

/* And the folders above it. */
bool path_make_folder(struct arena *a, const char *path, struct err *err) MUST_CHECK;

#endif
