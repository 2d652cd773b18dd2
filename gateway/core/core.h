/* The gateway's decision: contract + request + time + counters → verdict. Pure: no nginx, no I/O,
 * no clock.
 *
 * core.c lists the steps. verdict.h has the request and the verdict.
 */
#ifndef GATEWAY_CORE_CORE_H
#define GATEWAY_CORE_CORE_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/verdict.h"
#include "lib/base/span.h"

struct cache_budget;
struct core_counters;
struct credentials;
struct deprecation;
struct err;
struct introspection;
struct revoked;

struct core; /* a loaded contract made fast: routing trie, token cache; one per worker */
struct core_options {
	size_t token_cache_entries;	      /* 0: take the contract's */
	const struct core_counters *counters; /* NULL: own ones */
};

/* Keeps a pointer to c, which must outlive it. */
struct core *core_new(const struct contract *c, const struct core_options *options);
void core_free(struct core *core);

/* Makes a new core that of a shared gateway's member. Such a core does not serve /apikey and the
 * key manager's endpoints, which have no base path. Its caches join the budget, which may be NULL.
 */
void core_join_gateway(struct core *core, struct cache_budget *budget);

size_t core_bytes(const struct core *core); /* without its caches */

/* For a core that only finishes its requests: frees the caches. */
void core_retire(struct core *core);

/* Until the next call; keeps the pointer. Without credentials users are refused as an internal
 * error. */
void core_set_credentials(struct core *core, const struct credentials *credentials);

/* Kept by reference until the next call; NULL: nothing is revoked. The user's list, and what the
 * portal revokes and blocks: a blocked API refuses callers who have proven who they are, and
 * answers those who need not. */
void core_set_revoked(struct core *core, const struct revoked *revoked);
/* While this is NULL, credentials of the issuer of core_set_portal get 503. */
void core_set_live(struct core *core, const struct revoked *live);

/* NULL: the portal has not deprecated the API. Valid until the next core_set_live. */
const struct deprecation *core_deprecation(const struct core *core, const struct contract_api *api);

/* Keys that an issuer publishes: see jwks_take. */
bool core_take_keys(
	struct core *core, size_t issuer, const char *text, size_t n, struct err *err) MUST_CHECK;

/* Replaces an issuer's keys by those that another core has for it. */
void core_share_keys(struct core *core, size_t issuer, const struct core *from, size_t from_issuer);

/* Operations that accept API keys accept those that the portal signed, too: to be called once, with
 * its issuer and its JWK set. */
bool core_set_portal(
	struct core *core, const char *issuer, const char *keys, struct err *err) MUST_CHECK;

/* Texts of the verdict live in the arena given (one per request) or in the contract. */
void core_decide(
	struct core *core, struct arena *a, const struct core_request *r, struct verdict *ret);

/* Sets the CORS headers for a request that was refused before it was routed. It reads only the
 * request's target and headers. */
void core_cors_unrouted(
	const struct core *core, struct arena *a, const struct core_request *r, struct cors *ret);

/* The host at which a call has arrived. Backends always get it, at least in X-Forwarded-Host. */
struct public_site {
	struct span host;
	/* Returns whether another member of the gateway serves a path at this host. */
	bool (*is_path_of_neighbour)(void *arg, struct span path);
	void *arg;
};

/* Returns the gateway's URL for the Location of a backend's response with this status. A URL that
 * does not mean a path of the backend is returned unchanged. */
struct span core_redirect(const struct core *core, struct arena *a, const struct verdict *v,
	const struct public_site *site, unsigned int status, struct span location);

/* Makes a Location relative if it has http:// and the caller's host. Call it for a caller that uses
 * HTTPS, whose scheme the backend may not know. */
struct span core_redirect_keep_https(
	struct arena *a, const struct verdict *v, struct span host, struct span location);

/* Returns whether a rewritten Location leads a call of the API's /health to /health/, where the
 * gateway would report its own health instead. `host` is the caller's Host. */
bool core_redirect_hides_health(
	struct arena *a, const struct verdict *v, struct span host, struct span location);

/* Works like core_redirect for each URL of a Link header (RFC 8288). */
struct span core_redirect_links(const struct core *core, struct arena *a, const struct verdict *v,
	const struct public_site *site, struct span links);

/* A Set-Cookie of that backend, with the Path that callers see. */
struct span core_redirect_cookie(struct arena *a, const struct verdict *v,
	const struct contract_target *t, struct span cookie);

/* Keeps what a key manager said, for the next time it would be asked. Failures are not kept. */
void core_learn(struct core *core, const struct core_question *asked,
	const struct introspection *introspection);

/* When the request has ended: counts its bytes and its cost towards their limits. */
void core_charge(
	struct core *core, const struct verdict *v, int64_t bytes, int64_t cost, int64_t now_s);

/* Gives a call that has ended with a 5xx back to its plan's quota (limit/refund.h), and updates
 * the remainders in the verdict. A second call changes nothing. */
void core_refund(struct core *core, struct verdict *v, bool backend_got_call, int64_t now_s);

struct core_stats {
	uint64_t token_cache_hits;
	uint64_t token_cache_misses;
	uint64_t token_cache_entries;
};
void core_stats(const struct core *core, struct core_stats *ret);

#endif
