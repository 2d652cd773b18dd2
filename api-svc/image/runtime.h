/* Reports a pinned image that may lack the security updates of the operator's runtime image. */
#ifndef API_SVC_IMAGE_RUNTIME_H
#define API_SVC_IMAGE_RUNTIME_H

#include <stdbool.h>

struct inputs;
struct plan;

/* Adds the condition ImageOutdated, unless it has a more specific reason. Call it after
 * status.image is set. */
void image_runtime_report(struct plan *p, const struct inputs *in, bool rolled_out);

#endif
