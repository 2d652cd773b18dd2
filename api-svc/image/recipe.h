/* The inputs of an API's image, other than its documents. */
#ifndef API_SVC_IMAGE_RECIPE_H
#define API_SVC_IMAGE_RECIPE_H

#include "lib/base/version.h"

#define BUILT_BY "apim-operator " APIM_VERSION

struct build_recipe;
struct inputs;

/* Returns the configured images, and labels that name the first document. */
const struct build_recipe *recipe_make(const struct inputs *in, const char *documents_sha256);

#endif
