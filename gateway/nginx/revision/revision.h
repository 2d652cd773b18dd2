/* The life of a worker's revisions: loaded, current, replaced, and freed after the last request. */
#ifndef GATEWAY_NGINX_REVISION_REVISION_H
#define GATEWAY_NGINX_REVISION_REVISION_H

#include "gateway/nginx/apim.h"

/* In the master: loads the contract of nginx.conf. */
bool revision_root_load(struct apim *root, struct err *err);

/* Runs all checks of a start. The caller has one hold. name NULL: that of nginx.conf.
 * ERR_CONFLICT: the contract needs another nginx.conf. */
struct apim *revision_load(struct apim *root, const char *path, const char *name, struct err *err);

/* New requests get this revision. Takes over the caller's hold. */
void revision_serve(struct apim *m);

/* Frees the revisions without requests and holds. If replaced revisions take too much memory, it
 * ends the requests of the oldest. Call it from a timer, where no revision is in use. */
void revisions_sweep(struct apim *root);

/* When the worker exits. */
void revisions_free(struct apim *root);

#endif
