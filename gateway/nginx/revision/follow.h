/* A worker follows the offer (core/contract/offer.h) and the files of credentials, and reports what
 * it serves. README.md has the rules and the report. */
#ifndef GATEWAY_NGINX_REVISION_FOLLOW_H
#define GATEWAY_NGINX_REVISION_FOLLOW_H

#include "gateway/nginx/apim.h"

bool follow_configure(ngx_conf_t *cf, struct apim *root);

/* Loads the worker's first revision and starts following. Call it after features_start. Failures
 * are logged. */
bool follow_start(struct apim *root);
void follow_stop(struct apim *root);

/* Returns whether the gateway has accepted or refused the candidate that it started with, and has
 * the keys of new issuers. */
bool follow_has_started(const struct apim *root);

ngx_int_t follow_report_handler(ngx_http_request_t *r); /* GET /stage */

#endif
