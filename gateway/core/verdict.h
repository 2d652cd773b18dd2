/* A request as the core sees it, and what the core decides about it. */
#ifndef GATEWAY_CORE_VERDICT_H
#define GATEWAY_CORE_VERDICT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/refusal.h"
#include "gateway/core/wait.h"
#include "gateway/schema/violation.h"
#include "lib/base/span.h"

struct arena;
struct pairs;
struct mcp_exchange;
struct window_use;

struct core_request {
	enum method method;
	struct span method_name; /* as sent, for texts */
	struct span target;	 /* raw request target: path and query, not decoded */
	/* value of a request header by lower-case name; false if absent. More than one occurrence:
	 * *ret_n > 1 */
	bool (*header)(void *arg, const char *name, struct span *ret, size_t *ret_n);
	/* All headers, with names in lower case. May be NULL. */
	void (*headers)(void *arg, struct arena *a, struct pairs *ret);
	/* True: the result of the wait is in *w. NULL: there are no budgets, key fetches or
	 * replicas, and bodies are validated in place. */
	bool (*poll)(void *arg, struct wait *w);
	void *arg;
	struct span client; /* its address: see address_of_client */
	bool is_tls;
	bool is_for_key_manager; /* came to the listener that has nothing else: see relay.c */
	bool client_is_verified; /* showed a certificate that one of ours vouches for */
	int64_t now_s;
	int64_t content_length;	 /* -1: not declared */
	bool is_stream;		 /* a call of gRPC: hooks see nothing of its body */
	int64_t body_length;	 /* as announced; -1: a body of unknown length follows */
	const struct span *body; /* after WAIT_BODY: all of it; NULL before */
	struct span early_body;	 /* all of an unread body, if it came with the headers */

	struct mcp_exchange *mcp; /* of the last verdict about this request */
};

/* What every answer to a request says about origins; see cors.h. */
struct cors {
	bool is_on;	    /* the backend's own headers about origins are left out */
	struct span origin; /* empty: none of the headers below */
	bool credentials;
	struct span methods; /* of a preflight's answer; empty: none */
	struct span headers;
};

enum verdict_kind {
	VERDICT_FORWARD,   /* to the backend */
	VERDICT_RELAY,	   /* to the key manager, as it is */
	VERDICT_ANSWER,	   /* status and body below */
	VERDICT_HEALTH,	   /* /health */
	VERDICT_WAIT,	   /* decide again when the result of verdict.wait is there */
	VERDICT_TOOL_CALL, /* replace the request by verdict.mcp->call, and decide again */
};

/* The state of a rate limit after a call. */
struct verdict_limit {
	int64_t count; /* 0: none */
	int64_t remaining;
	int64_t reset_s; /* until the window ends */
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
	struct span allow;		     /* Allow header; empty: none */
	const struct answer_header *headers; /* of an example, or challenges */
	size_t n_headers;
	int fault_code;		 /* 900901 …; 0: none. For logs and metrics */
	enum refusal_id refusal; /* REFUSAL_NONE for an example or a preflight */
	const char *reason;	 /* the refusal's, or a more exact one; only for people */
	const char *detail;	 /* the values that led to it, only for the log; NULL: none */
	const char *description; /* of a fault; NULL: the body is its text */

	/* VERDICT_FORWARD, VERDICT_RELAY; the latter has no operation */
	const struct contract_endpoint *endpoint;
	const struct contract_when *when; /* of the endpoint; NULL: its weights decide */
	struct span forward; /* request target below the target's own path, query kept as sent */
	struct span host;    /* the caller's, for the backend; empty: it gets its own */
	bool is_base_path;   /* the client sent no more than that: the "/" of forward is ours */
	bool strip_auth;     /* remove the credentials header */
	const struct span *claim_values; /* by api->request_headers->from_claims; NULL: none */

	struct cors cors; /* of any kind */

	struct wait wait; /* VERDICT_WAIT */

	struct mcp_exchange *mcp; /* of any kind; NULL: the request is for no MCP endpoint */

	/* what is known, for logs and metrics (NULL/0 when not) */
	const struct contract_api *api;
	const struct contract_path *path;
	const struct contract_operation *operation;
	struct span issuer;	 /* of a caller without an application */
	struct span subject;	 /* claim sub, or the user's name */
	struct span application; /* its name or id; else the OAuth client's id */
	struct span application_id;
	struct span key_id; /* see usage_key_id; also of a genuine token that was refused */
	struct span
		token; /* a JWT that was verified, in the request; empty: none. Shown to nobody */
	struct span consumer;			   /* the claims of a caller that is one, as JSON */
	struct violations violations;		   /* of the request against the document */
	bool is_only_reported;			   /* it has some, and passed */
	const struct authorization *authorization; /* NULL: no service was asked */
	bool sandbox;
	struct verdict_limit limit;	 /* the one that the client meets first */
	struct verdict_limit plan_limit; /* that of the caller's subscription */
	const char *plan;		 /* of a caller with a key_id; NULL: none */
	const char *limit_name;		 /* that refused the call, or that does not exist */
	const char *limit_key; /* the value of its `per`; NULL: none, or it may be a secret */
	const struct window_use *charged; /* limits on bytes: for core_charge */
	size_t n_charged;
	struct span
		backend_jwt;   /* what the token says about its user to backends; empty: nothing */
	bool has_wrong_header; /* a login failed, though an API key may have let the caller in */
	bool token_cached;     /* signature was not verified again */
};

/* True: the result is in *w. False: *v has become VERDICT_WAIT. */
bool verdict_await(const struct core_request *r, struct wait *w, struct verdict *v);

#endif
