/* Chooses where callers send their API keys if the API's Securities replace the document's schemes.
 *
 * A Security has one location: that of the document's only apiKey scheme, or else the header
 * api_key. Each operation also accepts the locations that it declares, so that a further scheme in
 * the document locks out no caller. The exception is a scheme that an entry pairs with a token,
 * unless it binds a Security. */
#ifndef COMPILER_DOCUMENT_KEY_LOCATIONS_H
#define COMPILER_DOCUMENT_KEY_LOCATIONS_H

#include "compiler/openapi/model.h"

/* Sets key_locations of each operation, with the preferred location first. Call it after
 * access_apply. */
void key_locations_choose(struct model *m);

/* Returns all apiKey schemes (struct model_name *) of the document whose keys can reach a backend,
 * in an order that does not depend on the document's. */
struct vec key_locations_declared(struct model *m);

#endif
