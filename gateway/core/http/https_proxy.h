/* The variables https_proxy and no_proxy: which servers are reached through CONNECT. */
#ifndef GATEWAY_CORE_HTTP_HTTPS_PROXY_H
#define GATEWAY_CORE_HTTP_HTTPS_PROXY_H

#include "gateway/core/contract/contract.h"

struct https_proxy {
	const char *error; /* for a log; NULL if the URL is valid */
	struct contract_target target;
	const char *login; /* a header line, or "" */
	const char *no_proxy;
};

/* NULL if url is NULL or empty. no_proxy may be NULL. Both are copied. */
const struct https_proxy *https_proxy_parse(struct arena *a, const char *url, const char *no_proxy);

/* Never for plain HTTP, loopback, and names of the cluster. p may be NULL. */
bool https_proxy_applies(const struct https_proxy *p, const struct contract_target *to);

#endif
