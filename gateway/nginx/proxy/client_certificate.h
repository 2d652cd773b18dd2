/* The certificate that the gateway presents to a backend. */
#ifndef GATEWAY_NGINX_PROXY_CLIENT_CERTIFICATE_H
#define GATEWAY_NGINX_PROXY_CLIENT_CERTIFICATE_H

#include "gateway/nginx/apim.h"

struct client_certificate;
struct login;

/* It lives as long as the arena. NULL: the login's certificate or key cannot be read. */
struct client_certificate *client_certificate_load(struct arena *a, const struct login *l);

/* Before the handshake. */
bool client_certificate_use(const struct client_certificate *c, SSL *ssl);

#endif
