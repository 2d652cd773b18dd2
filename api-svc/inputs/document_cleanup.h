/* Cleans up the ConfigMaps that hold an API's documents, and their copies.
 *
 * A ConfigMap that a person created is never deleted. One that `apictl add api` created, or that
 * has a fetched document, is deleted after the API, by this service: an owner reference would
 * become part of every backup, and Kubernetes deletes a restored object whose owner has another uid
 * (ADR 34).
 */
#ifndef API_SVC_INPUTS_DOCUMENT_CLEANUP_H
#define API_SVC_INPUTS_DOCUMENT_CLEANUP_H

#include <stdbool.h>

struct inputs;
struct needs;
struct plan;
struct world;

/* Reads the ConfigMaps that the API named before and of which there is still a copy. */
void documents_need(const struct inputs *in, struct needs *n);

/* Removes the owner references that earlier releases wrote. If rolled_out is true, no gateway or
 * build of an earlier state remains, so copies of former documents are deleted. */
void documents_apply(struct plan *p, const struct inputs *in, bool rolled_out);

/* ---- after an API was deleted ---- */

void documents_need_orphans(const struct world *w, struct needs *n);

/* Deletes what apictl created for the API, unless the API was recreated or another API names it. */
void documents_delete_orphans(struct plan *p);

#endif
