/* The output filter for the bodies of all responses. It streams or buffers a backend's body, and
 * replaces nginx's error pages with faults, the gateway's own error bodies. */
#ifndef GATEWAY_NGINX_RESPONSE_BODY_H
#define GATEWAY_NGINX_RESPONSE_BODY_H

#include "gateway/nginx/apim.h"

void response_body_init(void);

/* Sends the whole body of a response that was held, past this filter. rc is the result of sending
 * the header. */
ngx_int_t response_body_release(ngx_http_request_t *r, ngx_int_t rc, struct span body);

#endif
