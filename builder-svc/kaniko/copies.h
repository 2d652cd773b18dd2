/* Copies an API's documents and settings into the namespace where builds run (the setting
 * buildNamespace, ADR 50), because a pod cannot mount ConfigMaps of another namespace.
 *
 * The copies are made when the Job leaves the build queue, and the Job owns them. Without
 * buildNamespace, these functions do nothing.
 */
#ifndef BUILDER_SVC_KANIKO_COPIES_H
#define BUILDER_SVC_KANIKO_COPIES_H

struct json;
struct needs;
struct plan;
struct build;

void copies_need(const struct build *b, struct needs *n);

/* Reports whether the plan that creates the Job can also create all copies, which needs a slot and
 * all their sources. */
bool copies_fit_new_job(const struct build *b);

/* Plans the next copies, or reports what is missing. Returns true if none is left, so that this
 * plan can resume the Job. */
bool copies_complete(const struct build *b, struct plan *p);

void copies_delete(const struct build *b, struct plan *p);

/* Returns the build mounts of the operator's mgw-deployment-configs, as in struct build_request.
 * The administrator creates their objects in buildNamespace. */
const struct json *copies_mounts(const struct build *b);

#endif
