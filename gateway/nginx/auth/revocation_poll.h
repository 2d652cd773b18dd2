/* Live state: the tokens that the portal revoked and the APIs that it blocked.
 *
 * One worker requests the list from the portal every two seconds and writes it to a file that all
 * workers watch (revocation_files.c). If a request fails, the last list stays in use, also after a
 * restart of the gateway. Without any list, the portal's credentials get 503. So a new gateway
 * keeps trying for some seconds before it becomes ready for the other callers. */
#ifndef GATEWAY_NGINX_AUTH_REVOCATION_POLL_H
#define GATEWAY_NGINX_AUTH_REVOCATION_POLL_H

#include "gateway/nginx/context.h"

bool revocation_poll_configure(ngx_conf_t *cf, struct apim *m);
bool revocation_poll_start(
	struct apim *m, ngx_cycle_t *cycle); /* does nothing in all workers but one */
void revocation_poll_stop(struct apim *m);
const char *revocation_poll_file(
	const struct apim *m); /* with the portal's last list; NULL: no portal */
bool revocation_poll_is_tried(const struct apim *m); /* the gateway need not wait for the portal */

#endif
