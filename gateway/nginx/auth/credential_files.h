/* Credentials are files that may change while the gateway runs: each worker looks once a second
 * whether they are others, and reads them again. A file that cannot be read changes nothing: the
 * worker goes on with what it has. */
#ifndef GATEWAY_NGINX_AUTH_CREDENTIAL_FILES_H
#define GATEWAY_NGINX_AUTH_CREDENTIAL_FILES_H

#include "gateway/nginx/context.h"

/* Reads the credentials of all schemes for this worker's core, now and whenever they change. */
bool credential_files_start(struct apim *m, ngx_cycle_t *cycle);
void credential_files_stop(struct apim *m);
const struct credentials *credential_files_get(const struct apim *m); /* NULL: none */
struct assertions *credential_files_assertions(const struct apim *m); /* if the contract has them */

#endif
