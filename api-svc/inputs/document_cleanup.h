/* Cleans up the ConfigMaps that hold an API's documents, and their copies.
 *
 * When an API is deleted, api-svc deletes the ConfigMaps that `apictl add api` or the operator
 * created for it. ConfigMaps that a person created are kept.
 *
 * Owner references cannot do this job. An API that is restored from a backup has a new uid, so
 * Kubernetes would garbage-collect its restored ConfigMaps (ADR 34).
 */
#ifndef API_SVC_INPUTS_DOCUMENT_CLEANUP_H
#define API_SVC_INPUTS_DOCUMENT_CLEANUP_H

struct inputs;
struct needs;
struct plan;
struct world;

/* Requests the ConfigMaps that were removed from spec.definition but still have a copy. */
void documents_need(const struct inputs *in, struct needs *n);

/* Removes the owner references that earlier releases wrote. Once the rollout is complete
 * (rolled_out), this also deletes the copies of documents that the API no longer uses. */
void documents_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* ---- after an API was deleted ---- */

void documents_need_orphans(const struct world *w, struct needs *n);

/* Deletes what apictl created for the API, unless the API was recreated or another API names it. */
void documents_delete_orphans(struct plan *p);

#endif
