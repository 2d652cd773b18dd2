/* Warns of settings for credentials that do not suit the kinds which an API accepts. */
#ifndef COMPILER_COMPILE_ADVICE_CREDENTIAL_PLACES_H
#define COMPILER_COMPILE_ADVICE_CREDENTIAL_PLACES_H

#include "compiler/openapi/model.h"

/* Warns of forwardToken and tokenFrom if no Security accepts tokens, and of an authHeader that
 * moves passwords out of Authorization. A Security that the inputs lack is assumed to accept
 * tokens. */
void credential_places_warn(const struct toolkit_inputs *in, struct model *m);

#endif
