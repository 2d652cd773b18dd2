/* A worker follows the offer (core/contract/offer.h) and the files of credentials, and reports what
 * it serves. README.md has the rules and the report. */
#ifndef GATEWAY_NGINX_REVISION_FOLLOW_H
#define GATEWAY_NGINX_REVISION_FOLLOW_H

#include "gateway/nginx/apim.h"

bool follow_configure(ngx_conf_t *cf, struct apim *root);

/* After features_start. The worker has a current revision from now on. A failure is logged. */
bool follow_start(struct apim *root);
void follow_stop(struct apim *root);

/* The gateway has taken or refused the candidate of its start, and has the keys of new issuers. */
bool follow_has_started(const struct apim *root);

ngx_int_t follow_report_handler(ngx_http_request_t *r); /* GET /stage */

#endif
