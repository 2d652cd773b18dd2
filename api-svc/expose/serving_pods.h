/* The settings of the pods behind an API's route. For a member, they come from its SharedGateway.
 */
#ifndef API_SVC_EXPOSE_SERVING_PODS_H
#define API_SVC_EXPOSE_SERVING_PODS_H

#include <stdint.h>

struct api;
struct inputs;
struct needs;

struct serving_pods {
	bool has_load_balancer;
	bool has_http_port;
	bool has_users_certificate; /* they do not present one from the operator's CA */
	bool trusts_proxy;
	unsigned int trusted_proxies;
	bool has_default_proxies; /* no setting has the number of trusted proxies */
	/* Nobody knows whether a proxy is in front, so the connection's address has to pass
	 * sourceRanges, too. */
	bool checks_peer;
};

#define PROXIES_VARIABLE "GATEWAY_TRUSTED_PROXIES"

void serving_pods_need(const struct inputs *in, struct needs *n);

/* Returns whether spec.service.type removes the load balancer of the default mode. */
bool spec_declines_balancer(const struct api *spec);

/* Describes the pods of a SharedGateway, or the API's own pods if `gateway` is NULL. A missing
 * SharedGateway has the default fields. */
struct serving_pods serving_pods_of(const struct inputs *in, const char *gateway);

/* Describes the pods that the API's spec asks for. */
struct serving_pods serving_pods(const struct inputs *in);

/* Returns the number of trusted proxies that the operator gives to the reconciled object's own
 * pods, unless a variable of its spec replaces it. */
int64_t serving_pods_configured_proxies(const struct inputs *in);

#endif
