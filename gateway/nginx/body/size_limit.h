/* An operation's limit on request bodies whose length is not declared: chunked ones, and those of
 * HTTP/2. The core checks Content-Length. */
#ifndef GATEWAY_NGINX_BODY_SIZE_LIMIT_H
#define GATEWAY_NGINX_BODY_SIZE_LIMIT_H

/* Installs a filter of request bodies, which ends the request with 413. */
void size_limit_init(void);

#endif
