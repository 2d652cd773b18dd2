/* Applies changes without a restart. Each worker watches the credential files and the offer, a file
 * that names the configuration to serve (core/contract/offer.h), and reports the result at GET
 * /stage. gateway/nginx/README.md has the details. */
#ifndef GATEWAY_NGINX_REVISION_FOLLOW_H
#define GATEWAY_NGINX_REVISION_FOLLOW_H

#include "gateway/nginx/apim.h"

/* Loads the worker's first revisions and starts following. Call it after features_start. Failures
 * are logged. */
bool follow_start(struct apim *root);
void follow_stop(struct apim *root);

ngx_int_t follow_report_handler(ngx_http_request_t *r); /* GET /stage */

#endif
