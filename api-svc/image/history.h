/* Maintains status.history and implements spec.rollbackTo. A rollback reads the documents that were
 * saved with the image, so that routes, sidecars and credentials fit it.
 *
 * An image is "promoted" if it came from spec.image. Its entry has no inputHash. */
#ifndef API_SVC_IMAGE_HISTORY_H
#define API_SVC_IMAGE_HISTORY_H

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;

/* Lets spec.rollbackTo win over spec.image. A rollback to a promoted image puts that image into
 * in->api.image, so that it gets no more trust than it had. Call this before anything reads it. */
void history_override_image(struct inputs *in);

void history_read(struct inputs *in);
void history_need(const struct inputs *in, struct needs *n);

/* Returns whether a rollback begins, or ends with a return to the newest image's documents. */
bool history_is_switching(const struct inputs *in);

/* Returns the warnings about what a rollback brings back, or NULL if there are none. They end the
 * message of RolledBack. */
const char *history_warnings(const struct inputs *in);

/* Adds the condition RolledBack while the image of a rollback serves, and fails the check Live if
 * the API's documents or hooks are not those of that image. `is_programmed` means that all pods
 * serve what this reconcile wants. */
void history_add_checks(struct plan *p, const struct inputs *in, bool is_programmed);

/* Writes status.history. Call it after status.image is set. */
void history_record(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
