/* A worker's state of the backends, for one revision of the configuration.
 *
 * - An endpoint is a group of URLs (targets) with a load balancer, a circuit breaker and outlier
 *   ejection. Failures are counted per protocol, except those that a client may have caused.
 * - A backend is the state of one target: its IP addresses and idle connections.
 *
 * The first request after the DNS TTL starts a new lookup, but still uses the old addresses,
 * unless they expired more than LOOKUP_GRACE_MS ago.
 * Backends never share connections, so a connection that was verified for one host never serves
 * another.
 */
#ifndef GATEWAY_NGINX_PROXY_BACKENDS_H
#define GATEWAY_NGINX_PROXY_BACKENDS_H

#include "gateway/core/upstream/balance.h"
#include "gateway/core/upstream/ejection.h"
#include "gateway/nginx/context.h"
#include "gateway/nginx/fetch/idle.h"
#include "gateway/nginx/proxy/addresses.h"
#include "gateway/nginx/proxy/client_certificate.h"

/* What is known of an endpoint's failures in one protocol. */
struct health {
	struct balance balance;
	struct breaker *breaker;   /* optional */
	struct ejection *ejection; /* optional */
};

struct endpoint {
	struct health health[PROTOCOLS];
	struct span login; /* the Authorization header from a document or variable, or empty */
};

struct backend {
	const struct apim_member *member;
	struct lookup lookup;
	struct addresses addresses;
	ngx_msec_t lookup_at;	/* when the next lookup is due */
	ngx_msec_t expires_at;	/* the end of the addresses' TTL */
	ngx_msec_t checked_at;	/* when the last lookup of backend_recheck ended */
	ngx_int_t lookup_state; /* the result of the last lookup, as in struct lookup_result */
	bool is_rechecking;
	bool has_sessions;   /* an endpoint with session affinity uses it */
	bool is_service;     /* the addresses are those of a Service of the cluster */
	bool has_failed;     /* the last lookup has failed */
	ngx_queue_t waiting; /* requests that need current addresses */
	struct idle_pool idle, idle_grpc;
	struct client_certificate *certificate; /* optional */
};

struct upstreams {
	struct endpoint *endpoints; /* parallel to contract.endpoints */
	struct backend *backends;   /* parallel to contract.targets */
};

static inline struct upstreams *upstreams_of(const struct apim *m)
{
	return m->features[FEATURE_UPSTREAM];
}

bool backends_load(struct apim *m, struct err *err);

/* Copies addresses, failures and breakers from the old revision. Connections are not reused,
 * because the trusted CAs may have changed. */
void backends_replace(struct apim *m, struct apim *old);

/* Has the next request look the name up again, because an address may be out of date. */
void backend_expire(struct backend *b);

/* Asks the name server again even within the TTL, unless that has just been done or DNS is down.
 * Returns whether there is a lookup to wait for. */
bool backend_recheck(struct backend *b);

/* Starts the lookups that are due. Returns a backend to wait for: one whose addresses are unknown
 * or long expired, or one that failed before if no other has an address. Returns NULL if the
 * request need not wait. */
struct backend *backends_refresh(struct apim *m, const struct verdict *v);

/* Writes the change of a target's ejection to the log and the metrics. */
void backends_report(const struct apim *m, const struct contract_endpoint *e, size_t target,
	enum ejection_change change);

#endif
