/* One request on its way through the steps that request.c lists. */
#ifndef GATEWAY_NGINX_REQUEST_H
#define GATEWAY_NGINX_REQUEST_H

#include "gateway/nginx/client/budget.h"

/* Bytes of a body, in the request's pool, or what a hook put in their place. */
struct body_buffer {
	u_char *at;
	size_t n;
	size_t room;
	bool is_foreign; /* not the pool's */
};

/* What becomes of a backend's answer; see answer.c. */
enum holding {
	ANSWER_PASSES,
	ANSWER_HELD,	/* until it is complete */
	ANSWER_JUDGED,	/* sent as a whole */
	ANSWER_REFUSED, /* a fault was sent instead */
};

/* Each group of members names the file that writes it. */
struct ctx {
	/* request.c */
	ngx_http_request_t *request;
	struct arena *arena;
	size_t step;
	struct verdict verdict;
	struct span id;		   /* X-Request-ID; empty if nginx refused the request itself */
	struct span client;	   /* its address */
	struct span forwarded_for; /* as it came; only if the contract has a response cache */
	struct trace *trace;	   /* NULL: nothing is traced */
	ngx_uint_t http_version;   /* of the client */
	struct budget_claim login, refusal_claim, hook;
	ngx_queue_t waiting;
	bool is_waiting;
	bool is_websocket;
	bool is_grpc;

	/* any file that responds: for log and metrics */
	enum refusal_id refusal;
	int fault;
	const char *reason;
	bool is_quiet; /* health and metrics */

	/* what the decision waits for: introspect.c, jwks.c, replicas.c, validation.c */
	struct question *question;
	ngx_uint_t jwks_fetch;			   /* its number */
	const struct contract_issuer *jwks_issuer; /* a request waits for one issuer only */
	ngx_msec_t patient_until;
	struct validation *validation;

	/* body.c */
	struct body_buffer request_body;
	struct span body; /* when is_read */
	bool is_read;
	size_t held; /* bytes of request_body and answer */
	ngx_event_t *progress;
	size_t progress_bytes; /* at its last check */

	/* hook.c */
	const struct hook_changes *hook_answer; /* instead of a backend's */
	struct span hooked;			/* a hash of what hooks send to the backend */

	/* upstream.c */
	struct peer *peer;
	const struct contract_target *target; /* that is being tried */
	ngx_str_t sent_target; /* the client's: r->unparsed_uri is the backend's then */

	/* answer.c */
	struct body_buffer answer;
	const struct contract_schema *schema;
	enum holding holding;
	size_t most_answer;
	void (*upstream_end)(ngx_http_request_t *r, ngx_int_t rc); /* nginx' own, while held */
	enum refusal_id hook_failure;

	/* response.c */
	size_t response_step;
	struct span page;  /* replaces nginx' own body when is_page */
	ngx_chain_t *tail; /* the last bytes of the body, until its end */
	bool is_page;
	bool page_sent;
	bool has_limit_headers;
};

struct ctx *ctx_get(const ngx_http_request_t *r); /* NULL when there is none */
struct ctx *ctx_ensure(ngx_http_request_t *r);	  /* NULL when memory is short */

ngx_int_t request_access(ngx_http_request_t *r);	 /* the phase handler */
struct span request_target(const ngx_http_request_t *r); /* as the client sent it */
uint64_t request_random(void);				 /* differs, and is no secret */

/* What a step returns to refuse the request. */
ngx_int_t request_fail(struct ctx *ctx, enum refusal_id refusal);

/* The request pauses, in a queue or in none. When it is resumed it repeats its step. It may end by
 * that, and others too. */
void request_wait(struct ctx *ctx, ngx_queue_t *queue);
void request_resume(void *waiting);
void request_resume_all(ngx_queue_t *queue);

/* False: the request waits for its client's budget, or else it was denied. */
bool request_may_spend(struct ctx *ctx, struct budget_claim *claim, enum budget_kind kind);

void request_worker_exit(void);

#endif
