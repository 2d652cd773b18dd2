/* Every use of nginx's internals: replaced handlers, and state that belongs to nginx's own modules.
 *
 * nginx promises none of it, so compat.c compiles only with the versions that it was checked with.
 * hack/layers.awk keeps these members of nginx's structs out of other files. */
#ifndef GATEWAY_NGINX_COMPAT_H
#define GATEWAY_NGINX_COMPAT_H

#include "gateway/nginx/apim.h"

/* ---- connections of clients ---- */

/* `accepted` is called for each new connection, before its TLS handshake. */
void compat_listeners_intercept(
	ngx_cycle_t *cycle, void (*accepted)(ngx_connection_t *c, bool is_tls));
void compat_tls_contexts_visit(
	ngx_cycle_t *cycle, void (*visit)(SSL_CTX *tls, void *arg), void *arg);
void compat_ticket_rotation_stop(SSL_CTX *tls);

/* Replaces the handler with which nginx waits for a handshake or the next request. Returns it. */
ngx_event_handler_pt compat_read_handler_swap(ngx_connection_t *c, ngx_event_handler_pt handler);

ngx_connection_t *compat_client_connection(const ngx_http_request_t *r); /* not a stream's */
bool compat_connection_is_idle(const ngx_connection_t *c, bool is_http2);
void compat_http2_end_after_next_request(ngx_connection_t *c); /* with GOAWAY */

/* ---- requests ---- */

/* For a response with status 400. */
bool compat_headers_were_too_large(const ngx_http_request_t *r);

/* The client gets no "100 Continue". False: it does not wait for one. */
bool compat_continue_suppress(ngx_http_request_t *r);

/* An unread body of HTTP/1, if all of it has arrived with the headers. Otherwise it is empty. */
struct span compat_request_body_peek(const ngx_http_request_t *r);

/* While a body is read unbuffered: removes the buffers that have arrived, and returns them. */
ngx_chain_t *compat_request_body_take(ngx_http_request_t *r);

/* HTTP/1: if reading has failed in mid-body, the rest is dropped and the connection ends. */
void compat_request_body_abandon(ngx_http_request_t *r);

/* HTTP/1: after the response, a client that still sends loses its connection. */
void compat_request_lingering_skip(ngx_http_request_t *r);

/* ---- what proxy_pass and grpc_pass send ---- */

void compat_request_body_set(ngx_http_request_t *r, ngx_chain_t *body);
void compat_request_target_set(ngx_http_request_t *r, struct span target);

/* Makes it another request, whose body has been read. The client's conditions and ranges end. */
void compat_request_line_set(ngx_http_request_t *r, enum method method, struct span target);

/* A backend that switches protocols anyway is not followed. */
void compat_request_upgrade_drop(ngx_http_request_t *r);

/* From outside its own events. Closes its connection, or resets its HTTP/2 stream. */
void compat_request_terminate(ngx_http_request_t *r);

/* ---- upstream ---- */

/* From the balancer's init. Interim responses (1xx) are dropped. `accepts` sees each final header;
 * false makes nginx try the next peer, or respond with 502. When a head has filled its buffer,
 * `grows` gets that size and returns a larger one, or 0. Such a response is not cached. */
void compat_upstream_intercept(ngx_http_request_t *r, bool (*accepts)(ngx_http_request_t *r),
	size_t (*grows)(ngx_http_request_t *r, size_t bytes));

/* A copy of the location's timeouts and retry conditions, for this request alone. */
ngx_http_upstream_conf_t *compat_upstream_conf_copy(ngx_http_request_t *r, struct arena *a);

/* Before an attempt. The first overrides the scheme of proxy_pass. The second evaluates target and
 * headers again. */
void compat_upstream_tls_set(ngx_http_request_t *r, bool is_tls);
bool compat_upstream_request_rebuild(ngx_http_request_t *r);

/* In a body filter: the buffers are the end of the backend's body, and their memory stays. */
bool compat_upstream_is_at_last_bytes(const ngx_http_request_t *r);

/* No buffer of nginx refers to the request's body any more. */
bool compat_upstream_has_sent_body(const ngx_http_request_t *r);

/* In a body filter: nginx reads no more of an unbuffered response, and closes its connection. */
void compat_upstream_abandon(ngx_http_request_t *r);

/* `ended` is called when nginx has finalized the upstream. If the header was held back, it may call
 * compat_upstream_header_unsend: nginx then sends its error, instead of closing the connection.
 * A later call replaces `ended`. */
void compat_upstream_on_end(
	ngx_http_request_t *r, void (*ended)(ngx_http_request_t *r, ngx_int_t rc));
void compat_upstream_header_unsend(ngx_http_request_t *r);

/* ---- responses, in a header filter ---- */

/* nginx takes a backend's bytes that are not HTTP for HTTP/0.9, and changes the request's version.
 * True: it did, and the version is restored. */
bool compat_http09_undo(ngx_http_request_t *r, ngx_uint_t version);

void compat_server_header_hide(ngx_http_request_t *r);	   /* nginx's own; a backend's passes */
void compat_location_keep_relative(ngx_http_request_t *r); /* nginx would add the pod's port */
void compat_gzip_skip(ngx_http_request_t *r);		   /* as if the client did not accept it */

/* ---- proxy_cache ---- */

time_t compat_cache_stored_at(const ngx_http_request_t *r);

/* Sets the comma-separated request headers by which nginx selects the response that it is about to
 * store. Returns false if the list is too long for a cache file. */
bool compat_cache_set_vary(ngx_http_request_t *r, struct span names);

/* Before nginx stores a response of that age: it is fresh until `latest` at most, and never served
 * stale. If it is not stored, it is passed on unbuffered. */
void compat_cache_restrict(ngx_http_request_t *r, bool may_store, time_t age, time_t latest);

#endif
