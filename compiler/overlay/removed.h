/* The backend still has an operation that an overlay removes, so its calls must not reach the
 * backend through another path that matches. The changed document lists such operations in
 * x-apim-removed, and the gateway hides them. */
#ifndef COMPILER_OVERLAY_REMOVED_H
#define COMPILER_OVERLAY_REMOVED_H

#include "compiler/openapi/model.h"

struct draft;

/* Remembers which paths of the document have x-apim-multi-segment, in case an action removes them.
 */
void removed_note_marks(struct draft *d, const struct json *root);

/* Records the removed operations, after all actions have run. Leaves out a path whose calls go to a
 * path that the overlays have added. */
void removed_record(struct draft *d, const struct json *original);

/* Hides the recorded operations. Call it after access_apply. */
void removed_hide(struct model *m);

#endif
