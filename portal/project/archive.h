/* Zip archives with one root folder, in which clients upload and download projects.
 *
 * An archive is refused if unpacking it could do harm, here or after a later export: if it has
 * paths that leave the folder, links, duplicates, or too many files or bytes. Bytes are counted
 * during unpacking, because the declared sizes may be false.
 */
#ifndef PORTAL_PROJECT_ARCHIVE_H
#define PORTAL_PROJECT_ARCHIVE_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;
struct vec;

enum {
	ARCHIVE_MAX_FILES = 1000, /* folders included */
	ARCHIVE_MAX_BYTES = 8 * 1024 * 1024,
};

struct archive_file {
	const char *name; /* relative to the root folder; a folder's name ends in "/" */
	const char *bytes;
	size_t n;
};

/* Unpacks an archive into a list of struct archive_file *, in the archive's order. */
bool archive_read(
	struct arena *a, const char *bytes, size_t n, struct vec *ret, struct err *err) MUST_CHECK;

/* Returns whether a file of an archive can have this name: UTF-8 without control characters, except
 * for tabs and line breaks. The names from archive_read are valid. */
bool archive_name_is_valid(const char *name);

/* Packs files, which must have valid names, into a reproducible archive. `root` may be any text:
 * characters that a folder name cannot have become "-". */
const char *archive_write(
	struct arena *a, const char *root, const struct vec *files, size_t *ret_n);

#endif
