/* A project is the set of files in which apictl imports and exports one API.
 *
 * The portal reads two of the files. Meta-information/api.yaml has the API's name and catalog
 * settings, and Meta-information/swagger.yaml is its OpenAPI document. Either may be a .json file
 * instead. All other files are stored unchanged.
 */
#ifndef PORTAL_PROJECT_PROJECT_H
#define PORTAL_PROJECT_PROJECT_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "lib/base/vec.h"

struct archive_file;
struct arena;
struct err;
struct json;

enum {
	PROJECT_MAX_TEXT = 1024 * 1024, /* of each of the two files */
};

struct project {
	struct vec files;	     /* struct archive_file * */
	const struct json *api;	     /* the parsed api.yaml */
	const struct json *document; /* the parsed swagger.yaml */
};

enum project_format {
	PROJECT_YAML,
	PROJECT_JSON,
};

/* Reads a project from a zip archive. An error names the file, the line if there is one, and the
 * remedy. */
bool project_read(struct arena *a, const char *bytes, size_t n, struct project *ret,
	struct err *err) MUST_CHECK;

/* Creates a project that has only api.yaml and swagger.yaml. */
void project_new(
	struct arena *a, const struct json *api, const struct json *document, struct project *ret);

/* Each of these functions adds or replaces one file. */
void project_set_api(struct arena *a, struct project *p, const struct json *api);
void project_set_document(struct arena *a, struct project *p, const struct json *document);
void project_set_file(
	struct arena *a, struct project *p, const char *name, const char *bytes, size_t n);

/* Returns the first file whose name has that prefix, or NULL if there is none. */
const struct archive_file *project_file(const struct project *p, const char *prefix);

/* Converts the two files to that format. A file that already has it is unchanged. */
void project_convert(struct arena *a, struct project *p, enum project_format format);

/* Packs the project into a zip archive whose root folder is "<name>-<version>". */
const char *project_write(struct arena *a, const struct project *p, size_t *ret_n);

const char *project_name(const struct project *p);
const char *project_version(const struct project *p);

/* Checks the audience and the marks of hidden operations, where a typo would reveal too much. */
bool project_check_restrictions(
	struct arena *a, const struct project *p, struct err *err) MUST_CHECK;

/* Returns the document as the portal shows it, without backends and hidden operations. */
struct json *project_published(struct arena *a, const struct project *p);

/* Returns the spec of the project's PortalAPI, without the state. */
struct json *project_listing(struct arena *a, const struct project *p);

/* Parses a Swagger 2 or OpenAPI 3 document in YAML or JSON, and checks that it has a title and a
 * version. Returns NULL on an error, which names the file, the line and the remedy. */
struct json *project_document(
	struct arena *a, const char *file, const char *text, size_t n, struct err *err) MUST_CHECK;

/* Returns the base path under which the project is listed. */
const char *project_context(struct arena *a, const struct project *p);

#endif
