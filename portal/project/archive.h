/* Zip archives with one root folder, as clients send and get projects.
 *
 * An archive is refused if it could do harm where it is unpacked, here or by who exports it again:
 * names that lead out of the folder, links, duplicates, too many files or bytes. Bytes are counted
 * while they are unpacked, whatever the archive says about itself.
 */
#ifndef PORTAL_PROJECT_ARCHIVE_H
#define PORTAL_PROJECT_ARCHIVE_H

#include <stdbool.h>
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
	const char *name; /* below the root folder; that of a folder ends in "/" */
	const char *bytes;
	size_t n;
};

/* The files as struct archive_file *, in their order. */
bool archive_read(
	struct arena *a, const char *bytes, size_t n, struct vec *ret, struct err *err) MUST_CHECK;

/* Whether a file of an archive can have this name: UTF-8 without control characters, but for tabs
 * and line breaks. The names from archive_read are valid. */
bool archive_name_is_valid(const char *name);

/* The files must have valid names. The same files give the same bytes. root: any text; what no
 * folder can be named becomes "-". */
const char *archive_write(
	struct arena *a, const char *root, const struct vec *files, size_t *ret_n);

#endif
