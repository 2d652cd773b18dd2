/* The input and output of the gateway's core: an HTTP request, and the verdict on whether to
 * forward it, respond to it or wait. */
#ifndef GATEWAY_CORE_VERDICT_H
#define GATEWAY_CORE_VERDICT_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/refusal.h"
#include "gateway/core/wait.h"
#include "gateway/schema/violation.h"
#include "lib/base/span.h"
#include "lib/base/vec.h"

struct arena;
struct pairs;
struct mcp_exchange;
struct refundable;
struct window_use;

struct core_request {
	enum method method;
	struct span method_name; /* as the client sent it, for messages */
	struct span target;	 /* raw request target: path and query, not decoded */
	/* The host in the caller's URL. The header Host has the one that is passed on, which may
	 * differ (http/hosts.h). If this is empty, that header has both. */
	struct span called_host;
	/* Looks up a request header by its lower-case name, and returns false if it is absent.
	 * *ret_n is greater than 1 if it is repeated. */
	bool (*header)(void *arg, const char *name, struct span *ret, size_t *ret_n);
	/* Lists all headers, with names in lower case. May be NULL. */
	void (*headers)(void *arg, struct arena *a, struct pairs *ret);
	/* Returns true if the result of the wait is available, and stores it in *w. If this
	 * callback is NULL, there are no budgets, key fetches or replicas, and bodies are validated
	 * inline. */
	bool (*poll)(void *arg, struct wait *w);
	/* Returns false if the gateway has no room for a call of the operation. May be NULL. */
	bool (*admit)(void *arg, const struct contract_operation *operation);
	/* Returns the SHA-256 of the client's certificate in base64url, or NULL if the client has
	 * shown none. May be NULL. */
	const char *(*thumbprint)(void *arg, struct arena *a);
	void *arg;
	struct span client; /* the client's IP address; see address_of_client */
	/* The connection's address if it has to pass `sourceRanges`, too. Otherwise it is empty. */
	struct span peer;
	struct span id;	  /* X-Request-ID, as the backend gets it */
	bool is_tls;	  /* the connection to the gateway */
	bool is_https;	  /* the caller's scheme, which a trusted proxy may have reported */
	bool lacks_https; /* httpsOnly applies, and a trusted proxy has reported plain HTTP */
	bool is_for_key_manager; /* it arrived on the key manager's listener; see relay.c */
	bool client_is_verified; /* the client's certificate is signed by a trusted CA */
	int64_t now_s;
	int64_t content_length;	 /* -1 if it is not declared */
	bool is_stream;		 /* a gRPC call, whose body hooks cannot see */
	bool is_websocket;	 /* the handshake of one */
	int64_t body_length;	 /* the announced length, or -1 for a body of unknown length */
	const struct span *body; /* the whole body after WAIT_BODY, and NULL before */
	struct span early_body;	 /* the whole unread body, if it arrived with the headers */

	struct mcp_exchange *mcp; /* from the previous verdict about this request */
};

static inline struct span request_called_host(const struct core_request *r)
{
	struct span host = r->called_host;
	size_t n;

	return host.n > 0 || r->header(r->arg, "host", &host, &n) ? host : span_of("");
}

/* The CORS headers of every response to a request; see cors.h. */
struct cors {
	bool is_on;	    /* the backend's own CORS headers are removed */
	struct span origin; /* if it is empty, no CORS headers are sent */
	bool credentials;
	struct span methods; /* empty unless the request is a preflight */
	struct span headers;
	const char *max_age; /* may be NULL */
	const char *exposed; /* besides the gateway's own headers; may be NULL */
};

enum verdict_kind {
	VERDICT_FORWARD,   /* to the backend */
	VERDICT_RELAY,	   /* to the key manager, as it is */
	VERDICT_ANSWER,	   /* the gateway responds, with verdict.status and verdict.body */
	VERDICT_HEALTH,	   /* /health */
	VERDICT_WAIT,	   /* decide again when the result of verdict.wait is there */
	VERDICT_TOOL_CALL, /* replace the request by verdict.mcp->call, and decide again */
};

/* The state of a rate limit after a call. */
struct verdict_limit {
	int64_t count; /* 0 if no limit applies */
	int64_t remaining;
	int64_t reset_s; /* until the window ends */
	bool is_shared;	 /* all APIs of the namespace count against it */
};

/* The state of the limits on cost. */
struct verdict_cost {
	/* Replaces the limit on calls in the RateLimit headers, unless its count is 0. */
	struct verdict_limit shown;
	/* For the caller's meter: the plan's limit, or else the one that is nearest to its end.
	 * core_charge updates it. */
	struct verdict_limit metered;
	const struct window_use *metered_use;
};

/* The declared consumer whose key a call has, possibly beside a token. */
struct verdict_consumer {
	struct span security;
	struct span name;
	struct span plan; /* empty if it has none */
};

struct answer_header {
	const char *name;
	const char *value;
};

struct verdict {
	enum verdict_kind kind;

	/* VERDICT_ANSWER */
	int status;
	const char *content_type;
	struct span body;
	struct span allow;		     /* the Allow header, if it is not empty */
	const struct answer_header *headers; /* of an example, or challenges */
	size_t n_headers;
	int fault_code;		 /* such as 900901, or 0; for logs and metrics */
	enum refusal_id refusal; /* REFUSAL_NONE for an example or a preflight */
	const char *reason;	 /* the refusal's reason or a more exact one, for people to read */
	const char *detail;	 /* the offending values, only for the log; may be NULL */
	const char *description; /* the fault's description; if NULL, the body serves as one */

	/* VERDICT_FORWARD, VERDICT_RELAY; the latter has no operation */
	const struct contract_endpoint *endpoint;
	/* The endpoint's matching rule, or NULL to use its weights. */
	const struct contract_when *when;
	struct span session; /* see affinity_value; empty if the request has none */
	struct span forward; /* request target below the target's own path, query kept as sent */
	struct span host;    /* the caller's Host, if the module sends it to the present target */
	bool has_planned_consumer; /* who learns how much of the limit is left */
	bool is_base_path;	   /* the client sent only the base path, and we added the "/" */
	bool strip_auth;	   /* remove the credentials header */
	const char *bearer;	   /* the Authorization header for `forwardToken`, or NULL */
	bool has_method_override;  /* the call names another method, and may be forwarded with it */
	/* The methods that the body may name in _method, or 0 if it is not searched. */
	unsigned int body_overrides;
	/* One value for each entry of the request headers' from_claims, or NULL. */
	const struct span *claim_values;
	const struct span *request_values; /* the same for from_request */

	struct cors cors; /* for every kind of verdict */

	struct wait wait; /* VERDICT_WAIT */

	struct mcp_exchange *mcp; /* NULL unless the request is for an MCP endpoint */

	/* The path as it was routed: not decoded, but with merged slashes if the API merges them.
	 * It is empty if the target could not be parsed. */
	struct span routed_path;

	/* For logs and metrics. Fields that are not known are NULL or 0. */
	const struct contract_api *api;
	const struct contract_path *path;
	const struct contract_operation *operation;
	struct span issuer;	 /* the token's issuer, if the caller has no application */
	struct span subject;	 /* claim sub, or the user's name */
	struct span application; /* the application's name or id, or else the OAuth client id */
	struct span application_id;
	struct span key_id; /* see usage_key_id; set even if a genuine token was refused */
	/* Only for the access log: an API key's jti or the start of its hash, and the application
	 * of a genuine credential that was refused. */
	struct span api_key_id;
	struct span refused_application;
	struct span token;    /* the request's verified JWT, or empty; it must never be shown */
	struct span consumer; /* the caller's claims as JSON, if it is a declared consumer */
	const struct verdict_consumer
		*key_holder;	      /* may be NULL; set even if the key has expired */
	struct violations violations; /* how the request violates the OpenAPI document */
	bool is_only_reported;	      /* the request passed despite its violations */
	struct vec repeated_lists;    /* their names, such as "query ids"; empty under `enforce` */
	const struct authorization *authorization; /* NULL if no service was asked */
	bool has_caller; /* a token, a password or an API key has identified the caller */
	bool sandbox;
	struct verdict_limit limit;	 /* the limit that the client will reach first */
	struct verdict_limit plan_limit; /* the limit of the caller's subscription */
	const char *plan;		 /* the plan of a caller with a key_id, or NULL */
	const char *limit_name; /* the limit that refused the call, or that does not exist */
	const char *limit_key;	/* that limit's `per` value; NULL if absent or possibly secret */
	const struct window_use *charged; /* limits on bytes or cost: for core_charge */
	size_t n_charged;
	const struct refundable *refundable; /* the quotas of plans: for core_refund */
	struct verdict_cost *cost;	     /* NULL unless a limit on cost applies */
	struct span backend_jwt; /* the JWT that describes the caller to the backend, or empty */
	/* The document's name in the caller's credential, or NULL if it is the document's own. */
	const char *subscribed_title;
	const char *subscribed_version;
	/* The Authorization header was refused, even if an API key was valid. */
	bool has_wrong_header;
	bool token_cached; /* signature was not verified again */
};

/* Returns the settings of the call's operation, or else those of its API. All of them are off for a
 * call without an API. */
static inline const struct contract_traffic *verdict_traffic(const struct verdict *v)
{
	static const struct contract_traffic none;

	if (v->operation)
		return v->operation->traffic;
	return v->api ? &v->api->traffic : &none;
}

/* Returns whether the call's backend is treated as a web application. That holds for a route, and
 * for the operations of a document that describes a part of one, so that documenting a call does
 * not change its headers, cookies or redirects. v->operation must be set. */
static inline bool verdict_is_for_application(const struct verdict *v)
{
	return v->operation->route || v->api->has_partial_document;
}

/* Polls for the result of a wait. Returns true if it is available in *w. Otherwise it sets *v to
 * VERDICT_WAIT and returns false. */
bool verdict_await(const struct core_request *r, struct wait *w, struct verdict *v);

#endif
