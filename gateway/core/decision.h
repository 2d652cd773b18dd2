/* A decision under way, for the files that its steps are in. Nobody outside of this folder includes
 * this one (hack/layers.awk): what others may know is in core.h.
 *
 * A step returns false when the verdict is final.
 */
#ifndef GATEWAY_CORE_DECISION_H
#define GATEWAY_CORE_DECISION_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/auth/jwt/token_cache.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/http/route.h"
#include "gateway/core/verdict.h"
#include "lib/base/hash.h"

struct arena;
struct credentials;
struct jwks;
struct public_paths;
struct throttle;

struct core {
	const struct contract *contract;
	struct arena *arena;
	struct route_table *routes;
	struct public_paths *public_paths; /* may be NULL */
	struct cache *cache;
	struct jwks *jwks;
	struct throttle *throttle;
	struct cache *active;	/* opaque tokens that a key manager vouched for */
	struct cache *inactive; /* those it did not; apart, so that bad ones push no good one out */
	struct cache *keys;	/* API keys that are ours or the portal's */
	struct api_key_portal portal;
	const struct credentials *credentials; /* NULL: none yet */
	const struct revoked *revoked;	       /* by the user's list */
	const struct revoked *live;	       /* by the portal */
	struct live_document *documents;       /* from `live`, for each of contract.apis */
	bool has_deny_lists;		       /* or lacks one that it needs */
	bool has_file_claims;		       /* a Security's file has rules on claims */
	uint64_t file_claims_hash[2];	       /* of the names in those rules */
	bool is_member;			       /* of a shared gateway */
	uint64_t hits;
	uint64_t misses;
};

/* One request on its way through the steps. */
struct decision {
	struct core *core;
	struct arena *a;
	const struct core_request *request;
	struct target target;
	struct route route;
	enum method method; /* the request's, with its bit in the route's API */
	const struct contract_operation *announced;  /* by a CORS preflight; may be NULL */
	const struct contract_requirement *required; /* that is being tried */
	struct span credentials;
	struct span hashed;	    /* the credentials that token_key is for */
	struct cache_key token_key; /* kept, because a list of tools checks a token for each tool */
	struct token_parts parts;
	struct token user; /* a user with a password, a fresh introspection, or a copy of a token */
	struct token key;  /* the last API key */
	struct span key_text;	   /* as it was sent */
	const char *key_security;  /* that knows the key; NULL if this try has accepted none */
	const struct token *token; /* in parts, in the cache, user or key */
	const struct contract_issuer *issuer; /* NULL: not by a token */
	size_t scheme;			      /* that knows the caller, if issuer is NULL */
	bool is_opaque;			      /* a key manager knows the token */
	bool answers_preflight; /* the request is a preflight that reaches no backend */
	struct mcp_exchange *mcp;
	struct verdict *verdict;
};

/* false; always. */
bool decision_refuse(struct decision *d, enum refusal_id refusal);

/* The same for a token with another audience, and tells the log both values. */
bool decision_refuse_audience(
	struct decision *d, const struct token *t, const struct contract_words *expected);

/* The same for the credentials of a Security that admits nobody, and tells the log why. */
bool decision_refuse_closed(struct decision *d, const char *security, const char *closure);

/* Returns false, and refuses the request, if the scheme's Security admits nobody. */
bool decision_may_use_scheme(struct decision *d, size_t scheme);

/* Returns whether the request's addresses pass the ranges, which may be NULL. If only the
 * connection's address fails, the verdict's detail names the remedy. */
bool decision_passes_ranges(const struct decision *d, const struct source_ranges *ranges);

/* For another try: what is known of the request stays. */
void decision_forget_refusal(struct decision *d);

/* By the user's list or the portal. Looked at on every request, whatever is remembered about the
 * token. False: the request is refused. */
bool token_is_not_revoked(struct decision *d, const struct token *t);

static inline bool token_is_from_portal(const struct core *core, const struct token *t)
{
	return core->portal.issuer && strcmp(t->issuer, core->portal.issuer) == 0;
}

/* Returns the portal's state of the document that is called. */
static inline const struct live_document *decision_document(const struct decision *d)
{
	return &d->core->documents[d->route.api - d->core->contract->apis];
}

/* The verdict must have an operation. */
static inline struct routed_call decision_call(const struct decision *d)
{
	return (struct routed_call){ d->a, d->core->routes, &d->target, &d->route,
		d->verdict->operation };
}

/* The requirement's first scheme of that type. */
bool decision_accepts(const struct decision *d, enum scheme_type type, size_t *ret);

/* What follows the scheme's word in a header of credentials; false: it begins otherwise. */
bool credentials_by(struct span header, const char *word, struct span *ret);

/* The same token is something else for another scheme or operation. */
struct cache_key question_key(const struct core_question *q);

/* Before credentials that no cache knows are checked. */
bool decision_may_log_in(struct decision *d);

/* The number of headers of that name. *ret is the first, or empty. */
size_t decision_header(const struct decision *d, const char *name, struct span *ret);

/* Returns whether the API is served over the request's transport. HTTPS only protects the caller,
 * and so judges the caller's scheme. HTTP only selects a listener. */
static inline bool decision_reaches(const struct decision *d, const struct contract_api *api)
{
	if (d->request->is_for_key_manager)
		return false;
	if (api->transport.only == TRANSPORT_HTTPS)
		return d->request->is_https;
	return api->transport.only == TRANSPORT_BOTH || !d->request->is_tls;
}

/* For an endpoint of the gateway within verdict.api. False: the verdict is 405, or the response to
 * OPTIONS. */
bool decision_has_method(struct decision *d, enum method method, const char *allow);

/* Returns the operation that serves the method at the path, or NULL. */
static inline const struct contract_operation *path_operation(
	const struct contract_path *p, enum method method)
{
	const struct contract_operation *op = contract_path_operation(p, method);

	return op && !op->needs_listing ? op : NULL;
}

/* ---- steps ---- */

/* preflight.c. Finds the operation that an OPTIONS request announces, and decides whether the
 * gateway answers. If it answers for a route, decision.route becomes that route. Returns the method
 * whose rules apply to the path. */
enum method preflight_route(struct decision *d);

/* preflight.c. Sets the CORS headers for an OPTIONS request that no operation takes. `methods` are
 * those of the path. */
void preflight_answer(struct decision *d, unsigned int methods);

/* plain_http.c. Redirects or refuses a call that lacks HTTPS, unless it asks for the gateway's
 * health. */
bool scheme_is_allowed(struct decision *d);

/* method_override.c. Refuses a call that names another method, unless its checks cover that one. */
bool method_override_is_safe(struct decision *d);

bool client_is_known(struct decision *d); /* authenticate.c: by a certificate, if one is needed */

/* authenticate.c: the caller satisfies an entry of the operation's `security`, or need not. */
bool caller_is_authorized(struct decision *d);

/* header_values.c. Sets the verdict's claim_values and request_values. */
void header_values_find(struct decision *d);

/* deny.c. The first is called whenever core.credentials change. The second fills t->values from
 * t->payload, before t is cached. */
void deny_lists_update(struct core *core);
void token_select_values(struct arena *a, const struct core *core, struct token *t);

/* services.c. If the operation requires a sign-in, checks that the API has a service for it, and
 * that no other site has caused the call. */
bool sign_in_is_possible(struct decision *d);

/* services.c. Asks each service that the operation does not skip. */
bool services_admit_call(struct decision *d);

/* services.c. If the tool's operation requires a sign-in, asks the forward services about the
 * request to the MCP endpoint. */
bool services_reveal_tool(struct decision *d);

/* bearer.c: decision.credentials is a token that the operation takes. */
bool bearer_is_good(struct decision *d);

/* These return true if the request is theirs. The verdict is final then. */
bool issue_handle(struct decision *d); /* issue.c: /apikey */
bool relay_handle(struct decision *d); /* relay.c: the key manager's endpoints */

#endif
