/* Interprets the environment variables https_proxy and no_proxy, which determine the servers that
 * the gateway reaches through a proxy's CONNECT tunnel. */
#ifndef GATEWAY_CORE_HTTP_HTTPS_PROXY_H
#define GATEWAY_CORE_HTTP_HTTPS_PROXY_H

#include "gateway/core/contract/contract.h"

struct https_proxy {
	const char *error; /* for a log; NULL if the URL is valid */
	struct contract_target target;
	const char *login; /* the Proxy-Authorization header line, or "" */
	const char *no_proxy;
};

/* Parses and copies the two variables. Returns NULL if url is NULL or empty. no_proxy may be
 * NULL. */
const struct https_proxy *https_proxy_parse(struct arena *a, const char *url, const char *no_proxy);

/* Returns whether the target is reached through the proxy. Plain HTTP, loopback and names inside
 * the cluster never are. p may be NULL. */
bool https_proxy_applies(const struct https_proxy *p, const struct contract_target *to);

#endif
