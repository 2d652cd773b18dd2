/* Predicts whether a shared gateway serves an API at a host name, with the gateway's own code. */
#ifndef CLI_MANIFESTS_HOSTS_H
#define CLI_MANIFESTS_HOSTS_H

#include "gateway/core/http/hosts.h"

struct inputs;

/* Returns the selection for a call to `host`, whose `member` is set if it reaches the API. If the
 * API's SharedGateway is not known, it is assumed to list the names in `assumed`. */
struct host_selection hosts_select(
	const struct inputs *in, const struct vec *assumed, const char *host);

#endif
