/* Path items and their operations. */
#ifndef TOOLKIT_OPENAPI_PATHS_H
#define TOOLKIT_OPENAPI_PATHS_H

#include "toolkit/openapi/model.h"

void paths_read(struct reader *r, struct model *m, struct place root);

/* "%20" → " ". Returns NULL for an invalid escape, "%00" or "%2F". */
char *paths_decode(struct arena *a, const char *text);

#endif
