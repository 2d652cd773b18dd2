/* Maintains status.history and implements spec.rollbackTo. A rollback reads the documents that were
 * saved with the image, so that routes, sidecars and credentials fit it. */
#ifndef API_SVC_IMAGE_HISTORY_H
#define API_SVC_IMAGE_HISTORY_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;

void history_read(struct inputs *in);
void history_need(const struct inputs *in, struct needs *n);

/* Returns whether a rollback begins, or ends with a return to the newest image's documents. */
bool history_is_switching(const struct inputs *in);

/* Returns the warnings about what a rollback brings back, or NULL if there are none. They end the
 * message of RolledBack. */
const char *history_warnings(const struct inputs *in);

/* Returns the condition RolledBack, or CHECK_NONE if there is no rollback. */
struct check history_check(const struct inputs *in);

/* Fails if there is a rollback, and the API's documents or hooks are not those of its image. */
struct check history_edits_check(const struct inputs *in);

/* Writes status.history. Call it after status.image is set. */
void history_record(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
