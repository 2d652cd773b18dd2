/* Revoked tokens are listed in two files that may change while the gateway runs: the user's list,
 * and the portal's (revocation_poll.c). Each worker reads a file again when it changes. A file that
 * is missing or cannot be read changes nothing: its last list stays in use. */
#ifndef GATEWAY_NGINX_AUTH_REVOCATION_FILES_H
#define GATEWAY_NGINX_AUTH_REVOCATION_FILES_H

#include "gateway/nginx/context.h"

bool revocation_files_start(struct apim *m, ngx_cycle_t *cycle);
void revocation_files_stop(struct apim *m);
void revocation_files_apply(const struct apim *m); /* gives the lists to a new revision */

/* Adds the hash of the user's list to an object, by its path. */
void revocation_files_describe(struct arena *a, const struct apim *m, struct json *hashes);

void revocation_files_poll(const struct apim *m);

/* Loads the portal's first list if this worker lacks it. Call it before a request, because another
 * worker may already have reported the gateway ready. */
void revocation_files_catch_up(const struct apim *m);

#endif
