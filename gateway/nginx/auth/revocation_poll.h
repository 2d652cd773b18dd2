/* Live state: the tokens that the portal revoked and the APIs that it blocked.
 *
 * One worker requests the list from the portal every two seconds and writes it to a file that all
 * workers watch (revoked.c). If a request fails, the last list stays in use, also after a restart
 * of the gateway. */
#ifndef GATEWAY_NGINX_AUTH_REVOCATION_POLL_H
#define GATEWAY_NGINX_AUTH_REVOCATION_POLL_H

#include "gateway/nginx/request.h"

bool live_setup(ngx_conf_t *cf, struct apim *m);
bool live_needs_tls(const struct apim *m);
void live_start(struct apim *m, ngx_cycle_t *cycle); /* does nothing in all workers but one */
void live_stop(struct apim *m);
const char *live_file(const struct apim *m); /* with the portal's last list; NULL: no portal */
bool live_is_tried(const struct apim *m);    /* a request has ended, or there is no portal */

#endif
