/* The other replicas of this gateway, with whom it shares its limits
 * (gateway/core/replica/share.h).
 *
 * Every worker has a UDP socket at the same address and port (SO_REUSEPORT); whichever gets a
 * datagram works in the memory that all share, so a worker may come, go or be replaced at any time.
 * What is to be said is gathered while the events of one turn are handled and sent at its end. The
 * name of the replicas is looked up every two seconds by one of the workers.
 */
#ifndef GATEWAY_NGINX_LIMIT_REPLICAS_H
#define GATEWAY_NGINX_LIMIT_REPLICAS_H

#include "gateway/core/limit/window.h"
#include "gateway/nginx/context.h"

struct counter_memory;
struct share;
struct share_memory;

/* Reads directive apim_replicas and its key. */
bool replicas_configure(ngx_conf_t *cf, struct apim *m);
struct replicas *replicas_of(const struct apim *m); /* NULL: limits count in this replica only */

/* Returns the name of the replicas that a member would have in a dedicated gateway, or this
 * gateway's own if `member` is NULL. */
const char *replicas_name(struct arena *a, const struct replicas *p, const char *member);

/* Derives the secret of the counters' keys from the namespace's key and the name of their log. */
void replicas_window_secret(
	const struct replicas *p, const char *name, unsigned char ret[WINDOW_SECRET_BYTES]);

/* For the zone of counters. Another fingerprint: other replicas. */
const char *replicas_fingerprint(const struct replicas *p);
struct share_memory *replicas_memory(const struct replicas *p, void *memory, size_t counters);

/* When that zone exists. */
void replicas_attach(
	struct replicas *p, struct counter_memory *counters, struct share_memory *memory);
struct share *replicas_share(struct replicas *p);

/* Around every use of the counters. Unlocking sends what the other replicas have to know. */
void replicas_lock(struct replicas *p);
void replicas_unlock(struct replicas *p);

bool replicas_start(struct apim *m, ngx_cycle_t *cycle);
void replicas_stop(struct apim *m);
bool replicas_are_known(const struct apim *m); /* looked up, and heard if they are there */

/* WAIT_QUOTA. The poll is true when the request has waited long enough. */
bool replicas_poll(struct ctx *ctx, struct wait *w);
ngx_int_t replicas_wait(struct ctx *ctx, const struct wait *w);

/* For metrics. */
struct replicas_numbers {
	uint64_t here;
	uint64_t away;
	uint64_t refused;
	uint64_t alone;
};
bool replicas_count(struct apim *m, struct replicas_numbers *ret); /* false: there are none */

#endif
