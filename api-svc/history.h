/* status.history and spec.rollbackTo. A rollback reads the documents that were saved with the
 * image, so that routes, sidecars and credentials fit it. */
#ifndef API_SVC_HISTORY_H
#define API_SVC_HISTORY_H

#include <stdbool.h>

struct inputs;
struct plan;

void history_read(struct inputs *in);

/* Call after status.image is set. */
void history_record(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
