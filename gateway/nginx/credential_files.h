/* Loads the mounted files with users, consumers and keys. All revisions of a worker's configuration
 * share them, so a change applies to every revision. If a file becomes missing or invalid, its last
 * contents remain in use.
 *
 * The files of a named member begin with "<member>_". Without such a file, it uses the one that
 * begins with "_", which all members share. A Security refuses all callers while both are missing.
 *
 * The gateway's report (GET /stage) identifies FILE by the optional label in FILE.version. A hash
 * of FILE would let readers of the report test guessed passwords.
 */
#ifndef GATEWAY_NGINX_CREDENTIAL_FILES_H
#define GATEWAY_NGINX_CREDENTIAL_FILES_H

#include "gateway/nginx/context.h"

bool credential_files_load(struct apim *m, struct err *err);
void credential_files_replace(struct apim *m, struct apim *old);

/* Reads the files that have changed. Those of named members are examined only if the folder has
 * changed, or `is_notified` is set. */
void credential_files_poll(struct apim *root, bool is_notified);

/* Fails if m needs a file that the current revision does not, and that file has never been
 * valid. */
bool credential_files_check_added(const struct apim *m, struct err *err);

/* Describes the loaded files for the report. The label of each Security's file is added to the JSON
 * object `labels`, and the hash of any other file to `hashes`. */
void credential_files_describe(
	struct arena *a, const struct apim *m, struct json *labels, struct json *hashes);

const struct credentials *credential_files_get(const struct apim *m);
struct assertions *credential_files_assertions(const struct apim *m); /* if the contract has them */

#endif
