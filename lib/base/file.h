/* Reads, replaces and watches small files. */
#ifndef LIB_BASE_FILE_H
#define LIB_BASE_FILE_H

#include <dirent.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "lib/base/attr.h"

struct arena;
struct err;

/* With AUTO(...), these close a file or a directory at the end of its scope. */
void file_auto(FILE **f);
void dir_auto(DIR **d);

/* Reads a whole file, and appends a NUL that *ret_n does not count. Returns NULL on an error, or if
 * the file is larger than max_bytes. */
char *file_read(struct arena *a, const char *path, size_t max_bytes, size_t *ret_n,
	struct err *err) MUST_CHECK;

/* Replaces a file atomically, so that a reader sees either the old or the new content. Only the
 * owner can read the new file. */
bool file_replace(struct arena *a, const char *path, const char *text, struct err *err) MUST_CHECK;

/* Identifies a version of a file, whether it is replaced, as Kubernetes does with mounted files, or
 * written in place. All fields are zero for a missing file. */
struct file_version {
	uint64_t inode;
	int64_t size;
	int64_t modified_s;
	int64_t modified_ns;
};

/* Returns whether the file's version differs from *seen, and updates *seen. */
bool file_has_changed(const char *path, struct file_version *seen);

/* Returns an inotify descriptor that becomes readable when a file in one of the folders is written,
 * replaced or removed. The caller must also poll, because a missing folder is skipped, and the
 * result is -1 if the kernel's limit is reached. */
int folders_watch(const char *const *folders, size_t n);

/* Discards the pending events. */
void folders_watch_drain(int fd);

#endif
