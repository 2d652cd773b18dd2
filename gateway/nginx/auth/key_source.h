/* Fetches the keys that an issuer publishes, at a URL or by OpenID discovery, and refreshes them
 * every few minutes. If a fetch fails, the known keys remain.
 *
 * A worker has one source for each combination of issuer, URL and trusted CAs. All revisions of all
 * members that name this combination subscribe to it, so the issuer's load does not grow with them.
 */
#ifndef GATEWAY_NGINX_AUTH_KEY_SOURCE_H
#define GATEWAY_NGINX_AUTH_KEY_SOURCE_H

#include "gateway/nginx/context.h"

struct https_proxy;

/* One issuer of one revision. */
struct key_subscriber {
	ngx_queue_t queue; /* must be first: links are cast to this struct */
	struct apim *apim;
	size_t issuer;			 /* its index in the contract */
	const struct https_proxy *proxy; /* NULL if it is always reached directly */
	struct key_source *source;
	bool has_keys;
};

struct key_source_status {
	ngx_uint_t n_done; /* fetches, including failed ones */
	bool is_fetching;
	const char *error; /* of the last fetch, with the URL; NULL if it succeeded */
};

static inline const struct contract_issuer *key_subscriber_issuer(const struct key_subscriber *s)
{
	return &s->apim->contract->issuers[s->issuer];
}

/* Returns whether both have the same issuer, URL and jwksCa. */
bool key_subscribers_match(const struct key_subscriber *a, const struct key_subscriber *b);

/* Gives the revision's core the source's present keys, and all later ones until the revision is
 * freed. If there are none yet, a fetch follows within a second. */
bool key_source_subscribe(struct key_subscriber *s, struct err *err);

struct key_source_status key_source_get_status(const struct key_source *source);

/* Starts a fetch, unless one is in progress or began less than a second ago. */
void key_source_refresh(struct key_source *source);

/* Pauses the request until a fetch has ended, and schedules one if necessary. */
void key_source_wait(struct key_source *source, struct ctx *ctx);

#endif
