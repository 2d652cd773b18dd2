/* Tells an API's author where `cors: {}` leaves preflights to a backend that may not get them. */
#ifndef COMPILER_COMPILE_ADVICE_PREFLIGHTS_H
#define COMPILER_COMPILE_ADVICE_PREFLIGHTS_H

#include "compiler/openapi/model.h"

/* Adds a note for each such rule or route whose path has no open OPTIONS operation. It is no
 * warning, because `cors: {}` also serves to keep other origins out. */
void preflights_note(struct model *m);

#endif
