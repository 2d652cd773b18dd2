/* Files for the command line: the library itself touches none. */
#ifndef CLI_MANIFESTS_FILES_H
#define CLI_MANIFESTS_FILES_H

#include <stddef.h>

#include "cli/manifests/parts.h"
#include "lib/base/attr.h"

struct arena;
struct err;

/* Written whole or not at all: into a new file that then takes the name. */
bool file_write(
	struct arena *a, const char *path, const char *text, size_t n, struct err *err) MUST_CHECK;

bool folder_make(const char *path, struct err *err) MUST_CHECK; /* also when it exists */

/* Every *.yaml, *.yml and *.json below a folder, sorted by name; hidden entries, as of mounted
 * ConfigMaps, are left out. A document's name is its path below the folder. */
bool documents_read(struct arena *a, const char *folder, struct toolkit_document **ret,
	size_t *ret_n, struct err *err) MUST_CHECK;

/* The documents of a folder, or the one of a file, each merged with its other files. */
bool documents_load(struct arena *a, const char *path, enum reach reach,
	struct toolkit_document **ret, size_t *ret_n, struct err *err) MUST_CHECK;

/* const char *: the names that documents_read skips because they lead to no file. */
struct vec broken_links_find(struct arena *a, const char *folder);

/* Every *.lua below a folder, in the same way; there may be none. */
bool scripts_read(struct arena *a, const char *folder, struct toolkit_document **ret, size_t *ret_n,
	struct err *err) MUST_CHECK;

/* One file; "-" is standard input. Its name is the path. */
bool document_file_read(struct arena *a, const char *path, struct toolkit_document *ret,
	struct err *err) MUST_CHECK;

/* Adds a file, or the documents below a folder, to a list of struct toolkit_document. Their names
 * are their paths. */
bool path_files_read(
	struct arena *a, const char *path, struct vec *files, struct err *err) MUST_CHECK;

/* const char *: the paths of the documents and scripts below a folder, or else the path itself. */
struct vec paths_list(struct arena *a, const char *path);

bool path_is_folder(const char *path);
char *path_join(struct arena *a, const char *folder, const char *name);

#endif
