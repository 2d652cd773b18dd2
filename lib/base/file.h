/* Small files as a whole. */
#ifndef LIB_BASE_FILE_H
#define LIB_BASE_FILE_H

#include <dirent.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "lib/base/attr.h"

struct arena;
struct err;

/* With AUTO(...), these close a file or a directory at the end of its scope. */
void file_auto(FILE **f);
void dir_auto(DIR **d);

/* Refuses files beyond max_bytes. The text is NUL-terminated behind its *ret_n bytes. */
char *file_read(struct arena *a, const char *path, size_t max_bytes, size_t *ret_n,
	struct err *err) MUST_CHECK;

/* Atomic: a reader sees the old file or the new one. Only the owner can read it. */
bool file_replace(struct arena *a, const char *path, const char *text, struct err *err) MUST_CHECK;

/* Kubernetes replaces mounted files, other programs write into them. All zero for a missing file.
 */
struct file_version {
	uint64_t inode;
	int64_t size;
	int64_t modified_s;
	int64_t modified_ns;
};

/* Compares the file with *seen, and updates that. */
bool file_has_changed(const char *path, struct file_version *seen);

/* A descriptor that becomes readable when a file in one of the folders is written, replaced or
 * removed. It is a hint: a missing folder is left out, and the result is -1 if the kernel's limit
 * is reached. So the caller also looks from time to time. */
int folders_watch(const char *const *folders, size_t n);

/* Reads all that is pending. */
void folders_watch_drain(int fd);

#endif
