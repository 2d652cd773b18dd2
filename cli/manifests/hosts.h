/* Predicts whether a shared gateway serves an API at a host name, with the gateway's own code. */
#ifndef CLI_MANIFESTS_HOSTS_H
#define CLI_MANIFESTS_HOSTS_H

#include "gateway/core/http/hosts.h"

struct inputs;

/* Returns the table of the API's SharedGateway, with the API as its only member. If that gateway is
 * not known, it is assumed to list the names in `assumed`. */
const struct host_table *hosts_table(const struct inputs *in, const struct vec *assumed);

/* Returns the selection for a call to `host`, whose `member` is set if it reaches the API. */
struct host_selection hosts_select(
	struct arena *a, const struct host_table *table, const char *host);

#endif
