/* Revoked tokens stand in two files that may change while the gateway runs: the user's list, and
 * the portal's (live.c). Each worker checks once a second whether a file is a new one, and reads it
 * again. A file that is missing or cannot be read changes nothing: its last list stays in use. */
#ifndef GATEWAY_NGINX_AUTH_REVOCATION_FILES_H
#define GATEWAY_NGINX_AUTH_REVOCATION_FILES_H

#include "gateway/nginx/request.h"

bool revocations_start(struct apim *m, ngx_cycle_t *cycle);
void revocations_stop(struct apim *m);
bool revocations_are_known(const struct apim *m); /* this worker read the portal's list, if any */

#endif
