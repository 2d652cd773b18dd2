/* The inputs of a Job in buildNamespace (ADR 50): copies of the API's documents and settings.
 *
 * They are made when the suspended Job's turn has come, so only running builds have any. The Job
 * owns them. Without buildNamespace, these functions do nothing.
 */
#ifndef BUILDER_SVC_KANIKO_COPIES_H
#define BUILDER_SVC_KANIKO_COPIES_H

#include <stdbool.h>

struct json;
struct needs;
struct plan;
struct scene;

void copies_needs(const struct scene *s, struct needs *n);

/* Returns true if the Job can be resumed. Otherwise plans the next step, or notes what is missing.
 */
bool copies_complete(const struct scene *s, struct plan *p);

void copies_delete(const struct scene *s, struct plan *p);

/* The build mounts of the operator's mgw-deployment-configs, as in struct build_request. The
 * administrator creates their objects in buildNamespace. */
const struct json *copies_mounts(const struct scene *s);

#endif
