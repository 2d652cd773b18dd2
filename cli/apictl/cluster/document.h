/* OpenAPI documents as files of the user: read and checked before anything is created from them. */
#ifndef CLI_APICTL_CLUSTER_DOCUMENT_H
#define CLI_APICTL_CLUSTER_DOCUMENT_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct arena;
struct err;
struct json;
struct toolkit_document;

enum {
	/* What a ConfigMap holds, less some room for its key and metadata. */
	DOCUMENT_MAX = 1024 * 1024 - 4096,
};

struct document {
	const char *path; /* for messages */
	const char *key;  /* file name, as the key of a ConfigMap's entry */
	const char *text;
	size_t n;
	const char *packed; /* gzip, if the text is large or not UTF-8; else NULL */
	size_t packed_n;
	const struct toolkit_document *whole; /* with the files that it refers to */

	/* If there are such files: all entries of the ConfigMap, for `data` or `binaryData`. */
	const struct json *entries;
	bool is_binary;
};

/* Reads a file, a URL, a folder with one document, or the folder of an API Manager project. It
 * refuses missing, empty or too large files, what libyaml cannot read, what is not an OpenAPI
 * document, and projects with interceptors, and says what to do about each. */
bool document_read(
	struct arena *a, const char *path, struct document *ret, struct err *err) MUST_CHECK;

/* Returns an object with the `data` or `binaryData` of the document's ConfigMap. A document of one
 * file gets this key. */
struct json *document_content(struct arena *a, const struct document *d, const char *key);

/* Reads all of `paths` (const char *), and adds them to ret (struct document *). */
bool document_read_all(
	struct arena *a, const struct vec *paths, struct vec *ret, struct err *err) MUST_CHECK;

#endif
