/* Makes sure that the registry has the image that an API requests.
 *
 * The request and its result are annotations of ConfigMap <api>-dockerfile (lib/api/build.h).
 * Messages name the API. Its status belongs to api-svc and is never written here.
 */
#ifndef BUILDER_SVC_RECONCILE_H
#define BUILDER_SVC_RECONCILE_H

#include "lib/base/attr.h"

struct arena;
struct build;
struct err;
struct needs;
struct plan;
struct world;

/* Reads every part of the build, and chooses its builder. */
void build_load(struct arena *a, const struct world *w, struct build *ret);

void build_needs(const struct world *w, struct needs *n);
MUST_CHECK bool build_reconcile(const struct world *w, struct plan *p, struct err *err);

/* The API server has refused a read or a write: records that as the build's result. */
void build_show_refusal(const struct world *w, const struct err *refusal, struct plan *p);

#endif
