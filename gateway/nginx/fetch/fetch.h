/* The HTTP client for the gateway's own calls: to key managers, issuers, authorization services,
 * the portal and the trace collector. It never blocks, and needs no client's request.
 *
 * Each worker keeps idle connections and a TLS session for each server. If a kept connection ends
 * without a response, the request is sent again on a new one. So a call must be safe to repeat.
 */
#ifndef GATEWAY_NGINX_FETCH_FETCH_H
#define GATEWAY_NGINX_FETCH_FETCH_H

#include "gateway/core/http/response_parser.h"
#include "gateway/nginx/fetch/connection.h"

struct fetch;

struct fetch_request {
	struct connection_to to; /* its target and trust outlive the call */
	const char *method;
	const char *target;  /* path and query */
	const char *headers; /* "Name: value\r\n…" without Host and Content-Length, or "" */
	/* If set, the request has this Host instead of the server's, and no other header or body.
	 */
	const char *only_host;
	struct span body;

	bool is_optional;      /* an exiting worker does not wait for it: the caller cancels it */
	size_t max_bytes;      /* of the response, headers included */
	ngx_msec_t timeout_ms; /* for the whole call */

	/* Called once, after fetch_start has returned, unless the call is cancelled. Without a
	 * response, `why` has the cause for a log. Both are valid until the function returns. */
	void (*done)(void *arg, const struct answer *response, const char *why);
	void *arg;
};

/* Texts and keys are copied. */
struct fetch *fetch_start(struct apim *m, const struct fetch_request *request);
void fetch_cancel(struct fetch *f); /* accepts NULL */

/* A revision has its own connections, since it may trust other certificates. */
bool fetch_load(struct apim *m, struct err *err);

/* After all calls have ended. */
void fetch_stop(struct apim *m);

#endif
