/* A revision is one version of the gateway's configuration in a worker. It is loaded, serves new
 * requests until another replaces it, and is freed after its last request. */
#ifndef GATEWAY_NGINX_REVISION_REVISION_H
#define GATEWAY_NGINX_REVISION_REVISION_H

#include "gateway/core/contract/offer.h"
#include "gateway/nginx/apim.h"

/* Loads the contract that nginx.conf names, in the master process. */
bool revision_root_load(struct apim *root, struct err *err);

/* Loads a revision with all the checks of a start, and gives the caller one hold (a reference) on
 * it. If it has no name, the one in nginx.conf is used. Returns NULL on failure, with ERR_CONFLICT
 * if the contract needs a different nginx.conf. */
struct apim *revision_load(struct apim *root, struct apim_member *member,
	const struct offered *offered, struct err *err);

/* Makes this the revision for new requests, and takes over the caller's hold. */
void revision_serve(struct apim *m);

/* Leaves the member without a revision for new requests. */
void revision_withdraw(struct apim_member *member);

/* Frees the revisions without requests and holds. Call it from a timer, where no revision is in
 * use. */
void revisions_free_unused(struct apim *root);

/* Does the same, and ends the requests that must not continue: those of a deleted member after the
 * time to drain, and those of the oldest replaced revisions if these take too much memory. */
void revisions_sweep(struct apim *root);

/* Frees all revisions when the worker exits. */
void revisions_free(struct apim *root);

#endif
