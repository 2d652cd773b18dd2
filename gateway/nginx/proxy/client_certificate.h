/* The certificate that the gateway presents to a backend. */
#ifndef GATEWAY_NGINX_PROXY_CLIENT_CERTIFICATE_H
#define GATEWAY_NGINX_PROXY_CLIENT_CERTIFICATE_H

#include "gateway/nginx/apim.h"

struct client_certificate;
struct login;

/* Loads the login's certificate and key, which live as long as the arena. Returns NULL if either
 * cannot be read. */
struct client_certificate *client_certificate_load(struct arena *a, const struct login *l);

/* Sets the certificate on a connection, before its handshake. */
bool client_certificate_use(const struct client_certificate *c, SSL *ssl);

#endif
