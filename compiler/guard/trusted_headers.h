/* Keeps callers from supplying a header that their backend trusts.
 *
 * A backend that gets a header from a claim on one operation may read it on any other. So the
 * gateway withholds that header from the backend's other operations, unless they set it, too.
 * A hidden or mocked operation counts, because the backend still trusts the header.
 * A rule that matches nothing counts for all backends, because its operation's is unknown.
 * APIs without request headers in rules keep their calls, even if their documents differ.
 *
 * A header that a route fills in another way is withheld from the narrower ones at its backend,
 * unless they lift the route's headers. They do not get its value, which may be a password. */
#ifndef COMPILER_GUARD_TRUSTED_HEADERS_H
#define COMPILER_GUARD_TRUSTED_HEADERS_H

#include "compiler/openapi/model.h"

/* Sets `withheld` in the request headers of the operations of all models (struct model *). Call it
 * after routes_check and rivals_find, which relate the operations. */
void trusted_headers_withhold(struct reader *whole, const struct vec *models);

#endif
