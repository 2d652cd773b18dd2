/* Polls the portal for the tokens that it has revoked and the APIs that it has blocked.
 *
 * One worker requests the list from the portal every two seconds and writes it to a file that all
 * workers watch (revocation_files.c). If a request fails, the last list stays in use, even after a
 * restart of the gateway. first_list.h describes the time before the first list.
 */
#ifndef GATEWAY_NGINX_AUTH_REVOCATION_POLL_H
#define GATEWAY_NGINX_AUTH_REVOCATION_POLL_H

#include "gateway/nginx/context.h"

bool revocation_poll_configure(ngx_conf_t *cf, struct apim *m);
/* Starts polling in the first worker, and does nothing in the other workers. */
bool revocation_poll_start(struct apim *m, ngx_cycle_t *cycle);
void revocation_poll_stop(struct apim *m);
/* Returns the path of the file with the portal's last list, or NULL if there is no portal. */
const char *revocation_poll_file(const struct apim *m);

#endif
