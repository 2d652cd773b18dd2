/* The Dockerfile of a gateway image. */
#ifndef API_SVC_IMAGE_DOCKERFILE_H
#define API_SVC_IMAGE_DOCKERFILE_H

#include "lib/base/version.h"

#define BUILT_BY "apim-operator " APIM_VERSION

struct inputs;

/* Two stages. The toolkit bundles the mounted documents, checks their hash, and tests a gateway
 * with them. The runtime image gets the bundle, and labels that name the first document. */
char *dockerfile_text(const struct inputs *in, const char *documents_sha256);

#endif
