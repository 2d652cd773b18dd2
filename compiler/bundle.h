/* Serializes the two inputs of a gateway, the bundle and the stage (ADR 48).
 *
 * The bundle is the one file that an API's image adds: its documents and scripts. The stage is what
 * differs between namespaces: issuers, limits, backends and settings. A gateway compiles both at
 * its start.
 *
 * A bundle's first line is an object of scripts by name. Each further line is a document as compact
 * JSON, except that numbers and booleans keep their YAML spelling. Formatting, comments,
 * descriptions, and the order of keys and documents do not change a bundle.
 */
#ifndef COMPILER_BUNDLE_H
#define COMPILER_BUNDLE_H

#include <stddef.h>

#include "compiler/toolkit.h"
#include "lib/base/attr.h"
#include "lib/json/json.h"

struct arena;
struct err;

enum {
	BUNDLE_MAX_BYTES = JSON_MAX_TEXT,
	STAGE_MAX_BYTES = 4 * 1024 * 1024,
	STAGE_MAX_PACKED = 200 * 1024, /* all annotations of a pod may have 256 KiB */
};

/* Serializes the documents and scripts. Returns NULL if a document cannot be parsed or the result
 * is too large. */
char *bundle_text(struct arena *a, const struct toolkit_inputs *in, struct err *err) MUST_CHECK;

/* Serializes a merged document as one file, with its descriptions. Bundling that file gives the
 * same result as bundling the original files. */
char *document_text(struct arena *a, const struct toolkit_document *d, struct err *err) MUST_CHECK;

/* Sets documents and scripts of *ret. They point into text. */
bool bundle_read(
	struct arena *a, const char *text, struct toolkit_inputs *ret, struct err *err) MUST_CHECK;

/* Serializes the stage in the format of conf.h, without scripts. The result is compact JSON, or
 * gzip in base64 if that is long. */
const char *stage_text(struct arena *a, const struct toolkit_inputs *in);

/* Returns a phrase for error messages that names the largest part of the compressed stage, and how
 * to make it smaller. */
const char *stage_largest_part(struct arena *a, const struct toolkit_inputs *in);

/* Reads the text of stage_text, or any other file of compiler/conf.h. */
bool stage_read(struct arena *a, const char *text, size_t n, struct toolkit_inputs *ret,
	struct err *err) MUST_CHECK;

#endif
