/* Makes a member's release: its stage, and the bundle and variables that the API's own pods would
 * have in their image and environment. */
#ifndef API_SVC_STAGE_RELEASE_H
#define API_SVC_STAGE_RELEASE_H

#include <stddef.h>

#include "api-svc/stage/stage.h"

enum {
	RELEASE_MAX_BYTES =
		384 * 1024, /* a Secret must hold the accepted release and a candidate */
};

/* The revision does not depend on the image, so a rebuild of the same documents reloads nothing. */
struct stage release_make(const struct inputs *in, const struct build *b);

/* Returns the size of a Secret's entries, with an allowance for their names. */
size_t release_files_bytes(const struct json *files);
size_t release_file_bytes(const struct json *file); /* 0 for NULL */

#endif
