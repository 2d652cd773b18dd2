/* Checks the condition KeysAvailable. Only a gateway knows whether it can fetch the keys of an
 * issuer: it has its own network policies and trusted certificates. So api-svc reads the metrics of
 * one pod.
 *
 * Only an API whose fetch fails is requeued. For the others, the watcher requests checks (ADR 103).
 */
#ifndef API_SVC_STATUS_ISSUER_KEYS_H
#define API_SVC_STATUS_ISSUER_KEYS_H

#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;
struct world;

void issuers_need(const struct inputs *in, struct needs *n);
struct check issuers_check(const struct inputs *in);
void issuers_record(struct plan *p, const struct inputs *in, bool rolled_out);

/* These functions replace the reconcile if world.is_key_check is set. They read no document and
 * write nothing. If the pod contradicts the stored condition, the message is redelivered, and that
 * delivery is an ordinary reconcile. */
void issuers_recheck_need(const struct world *w, struct needs *n);
void issuers_recheck(struct plan *p);

#endif
