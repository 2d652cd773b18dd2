/* Blocks the operations that an overlay removes from a document.
 *
 * The backend still implements them. If /pets/admin were simply removed, its requests would match
 * /pets/{id} and reach the backend anyway. So removed operations are listed in x-apim-removed, and
 * the gateway hides them.
 */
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
