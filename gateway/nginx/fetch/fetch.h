/* HTTP requests of the gateway's own: to key managers, for keys, for what the portal revokes. They
 * block nobody and need no client's request. */
#ifndef GATEWAY_NGINX_FETCH_FETCH_H
#define GATEWAY_NGINX_FETCH_FETCH_H

#include "gateway/core/http/response_parser.h"
#include "gateway/nginx/apim.h"
#include "gateway/nginx/fetch/connection.h"

struct outbound;

struct outbound_call {
	struct connection_to to;
	const char *method;
	const char *target; /* path and query */
	const char
		*headers; /* "Name: value\r\n…" besides Host, Content-Length and Connection; "" */
	struct span body;

	/* A connection that calls to the same place take from here, and leave here for the next. If
	 * it breaks without an answer, the request is sent again on a new one: only for what may be
	 * sent twice. The caller closes it in the end. NULL: a connection for this call alone. */
	struct connection **kept;
	bool is_optional;      /* a worker that ends does not wait: its caller cancels the call */
	size_t max_bytes;      /* of the answer, headers included */
	ngx_msec_t timeout_ms; /* for all of it */

	/* Called once, later, unless the call is cancelled. answer NULL: there is none, and why
	 * says so in words for a log. Both die with the function. */
	void (*done)(void *arg, const struct answer *answer, const char *why);
	void *arg;
};

/* Texts are copied. */
struct outbound *outbound_start(struct apim *m, const struct outbound_call *call);
void outbound_cancel(struct outbound *o);

#endif
