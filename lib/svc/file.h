/* Files that a service writes for a server beside it. */
#ifndef LIB_SVC_FILE_H
#define LIB_SVC_FILE_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct arena;
struct err;

/* Atomic: a reader sees the old file or the new one. Only the owner can read it. */
bool file_replace(struct arena *a, const char *path, const char *text, struct err *err) MUST_CHECK;

#endif
