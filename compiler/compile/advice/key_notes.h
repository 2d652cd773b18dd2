/* Tells an API's author which headers, cookies and query parameters have become credentials. A
 * document may declare them as apiKey schemes although they are meant for its backend. */
#ifndef COMPILER_COMPILE_ADVICE_KEY_NOTES_H
#define COMPILER_COMPILE_ADVICE_KEY_NOTES_H

#include "compiler/openapi/model.h"

/* Adds a note for each location in which an operation accepts API keys, besides the location of
 * their Security (document/key_locations.h). */
void key_notes_add(const struct toolkit_inputs *in, struct model *m);

#endif
