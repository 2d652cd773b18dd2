/* Every use of nginx's internals: replaced handlers, and state that belongs to nginx's own modules.
 *
 * These are not a stable API, so compat.c compiles only with the versions that it was checked with.
 * hack/layers.awk keeps these members of nginx's structs out of other files.
 */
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

/* Returns the client's real connection, not the fake one of an HTTP/2 stream. */
ngx_connection_t *compat_client_connection(const ngx_http_request_t *r);
bool compat_connection_is_idle(const ngx_connection_t *c, bool is_http2);
void compat_http2_end_after_next_request(ngx_connection_t *c); /* with GOAWAY */
/* Sends GOAWAY on the request's connection, unless it has been sent or the protocol is HTTP/1.
 * Open streams continue, but a failed write ends them before this function returns. */
void compat_http2_go_away(const ngx_http_request_t *r);
/* Replaces client_body_timeout for one stream, and restarts it if it is running. */
void compat_http2_body_timeout_set(ngx_http_request_t *r, struct arena *a, ngx_msec_t timeout_ms);
/* Lets the responses on an HTTP/2 connection with TLS share one write in each turn of the event
 * loop. Other connections are unchanged. */
void compat_http2_batch_writes(const ngx_http_request_t *r);

/* ---- overload ---- */

/* Calls `turned` each time nginx has handled the ready sockets, before its timers run. */
void compat_event_loop_intercept(void (*turned)(void));

/* Calls `prepare` for each listening socket now, and later for each outgoing connection. */
void compat_sockets_intercept(ngx_cycle_t *cycle, void (*prepare)(int fd, bool is_outgoing));

/* Closes a client's connection in any state. Call it outside of the connection's own events. */
void compat_connection_close(ngx_connection_t *c);

/* Returns the open streams of the request's connection, or 0 for HTTP/1. */
size_t compat_http2_count_streams(const ngx_http_request_t *r);

/* Returns the bytes that the request has sent to its client and its backend. */
off_t compat_request_traffic(const ngx_http_request_t *r);

/* Returns whether the request has data that its client or its backend is not ready to take. */
bool compat_request_is_blocked(const ngx_http_request_t *r);

/* Gives the memory of the request's empty buffers back. They remain usable. */
void compat_request_buffers_release(ngx_http_request_t *r);

/* Returns how much nginx may buffer of an HTTP/2 body that nobody reads yet, or 0 for HTTP/1. */
size_t compat_http2_body_buffer_bytes(const ngx_http_request_t *r);

/* Drops what has arrived of an unread HTTP/2 body, and all that follows. */
void compat_http2_body_discard(ngx_http_request_t *r);

/* Works like compat_request_terminate, but frees the request's memory even if the client does not
 * read. It then resets the connection, which ends all other streams on it, too. */
void compat_request_abort(ngx_http_request_t *r);

/* ---- requests ---- */

/* Returns whether nginx's status 400 was caused by headers that are too large. */
bool compat_headers_were_too_large(const ngx_http_request_t *r);

/* Keeps nginx from sending "100 Continue". Returns false if the client is not waiting for it. */
bool compat_continue_suppress(ngx_http_request_t *r);

/* Returns an unread HTTP/1 body if all of it arrived with the headers, and otherwise an empty
 * span. */
struct span compat_request_body_peek(const ngx_http_request_t *r);

/* Removes and returns the buffers that have arrived while a body is read unbuffered. */
ngx_chain_t *compat_request_body_take(ngx_http_request_t *r);

/* Makes nginx discard the rest of an HTTP/1 body and then close the connection, if reading has
 * failed midway. */
void compat_request_body_abandon(ngx_http_request_t *r);

/* Makes nginx close an HTTP/1 connection after the response, even if the client is still
 * sending. */
void compat_request_lingering_skip(ngx_http_request_t *r);

/* ---- what proxy_pass and grpc_pass send ---- */

void compat_request_body_set(ngx_http_request_t *r, ngx_chain_t *body);
void compat_request_target_set(ngx_http_request_t *r, struct span target);

/* Makes nginx treat the request as a write, which it never sends twice. The backend still gets the
 * client's method. */
void compat_request_mark_write(ngx_http_request_t *r);

/* Replaces the method and target of a request whose body has been read, and drops the client's
 * conditions and ranges. */
void compat_request_line_set(ngx_http_request_t *r, enum method method, struct span target);

/* Keeps nginx from upgrading the connection, even if the backend switches protocols. */
void compat_request_upgrade_drop(ngx_http_request_t *r);

/* Closes the request's connection, or resets its HTTP/2 stream. Call it from outside the request's
 * own event handlers. */
void compat_request_terminate(ngx_http_request_t *r);

/* Returns whether an exiting worker has closed the request's connection at its deadline. */
bool compat_request_is_cut_by_shutdown(const ngx_http_request_t *r);

/* ---- the error log ---- */

/* Returns the line that nginx has written so far, given the arguments of an ngx_log_t's handler. */
struct span compat_log_message(const u_char *buf, size_t n);

/* Returns the text of the system's or OpenSSL's error in such a line, or an empty span. */
struct span compat_log_message_cause(struct span line);

/* Returns what such a line says about a backend's response, without the bytes that it quotes. The
 * result is empty for other lines. */
struct span compat_log_message_summary(struct span line);

/* ---- upstream ---- */

/* Intercepts the backend's response headers. Call it when the balancer initialises the peer.
 *
 * Interim responses (1xx) are dropped. `accepts` sees each final header; if it returns false, nginx
 * tries the next peer or responds with 502. When a header has filled its buffer, `grows` gets that
 * size and returns a larger one, or 0. Such a response is not cached.
 */
void compat_upstream_intercept(ngx_http_request_t *r, bool (*accepts)(ngx_http_request_t *r),
	size_t (*grows)(ngx_http_request_t *r, size_t bytes));

/* Discards what the previous backend has sent before it got the request. Call it first when the
 * balancer chooses a peer. */
bool compat_upstream_begin_attempt(ngx_http_request_t *r);

/* Gives the request its own copy of the location's timeouts and retry conditions, and returns
 * it. */
ngx_http_upstream_conf_t *compat_upstream_conf_copy(ngx_http_request_t *r, struct arena *a);

/* Overrides the scheme of proxy_pass for the next attempt. */
void compat_upstream_tls_set(ngx_http_request_t *r, bool is_tls);
/* Evaluates the target and the headers again for the next attempt. */
bool compat_upstream_request_rebuild(ngx_http_request_t *r);

/* Returns whether the buffers in a body filter are the end of the backend's body, so that nginx
 * will not overwrite them. */
bool compat_upstream_is_at_last_bytes(const ngx_http_request_t *r);

/* Returns whether the request's body has been sent, so that no buffer of nginx refers to it. */
bool compat_upstream_has_sent_body(const ngx_http_request_t *r);

/* Returns whether any attempt has sent a byte of the request to a backend. */
bool compat_upstream_has_sent_request(const ngx_http_request_t *r);

/* Returns whether the body has been sent, and no further attempt will send it again. */
bool compat_upstream_is_done_with_body(const ngx_http_request_t *r);

/* Returns whether the whole body has reached the backend's machine. Call it after a response has
 * arrived, while the connection is open. */
bool compat_upstream_has_delivered_body(const ngx_http_request_t *r);

/* Makes proxy_pass stream a body of which a part has been read, beginning with the buffers of
 * compat_request_body_set. Call it when the balancer initialises the peer. */
bool compat_upstream_stream_body(ngx_http_request_t *r);

/* Makes proxy_pass send the rest of the request's body although the response has begun. nginx would
 * stop as soon as the backend's socket is full. Call it once, from a header filter. */
void compat_upstream_upload_continue(ngx_http_request_t *r, struct arena *a);

/* Makes nginx stop reading an unbuffered response and close its connection. Call it from a body
 * filter. */
void compat_upstream_abandon(ngx_http_request_t *r);

/* Registers `ended`, which is called when nginx has finalized the upstream, and replaces any
 * earlier callback. If a filter has held back the response header, `ended` may call
 * compat_upstream_header_unsend, so that nginx sends an error response instead of closing the
 * connection. */
void compat_upstream_on_end(
	ngx_http_request_t *r, void (*ended)(ngx_http_request_t *r, ngx_int_t rc));
void compat_upstream_header_unsend(ngx_http_request_t *r);

/* Makes the resolver, which may be NULL, ignore its cached answer for a name. */
void compat_resolver_forget(ngx_resolver_t *resolver, const char *name);

/* ---- responses, in a header filter ---- */

/* nginx takes a backend's response that is not HTTP for HTTP/0.9, and changes the request's
 * version. This restores the version, and returns whether it had changed. */
bool compat_http09_undo(ngx_http_request_t *r, ngx_uint_t version);

/* Hides nginx's own Server header, but not a backend's. */
void compat_server_header_hide(ngx_http_request_t *r);
void compat_location_keep_relative(ngx_http_request_t *r); /* nginx would add the pod's port */
void compat_gzip_skip(ngx_http_request_t *r);		   /* as if the client did not accept it */

/* ---- proxy_cache ---- */

struct compat_cache_manager {
	ngx_path_manager_pt run; /* NULL if nginx.conf has no cache */
	ngx_http_file_cache_t *cache;
	char *folder;
};

/* Keeps nginx from starting its cache manager and loader, and returns the manager's function. Call
 * it while the configuration is read. */
struct compat_cache_manager compat_cache_take_manager(ngx_cycle_t *cycle);

/* Tells nginx that its index lists all files, as the loader would at its end. */
void compat_cache_mark_loaded(ngx_http_file_cache_t *cache);

time_t compat_cache_stored_at(const ngx_http_request_t *r);

/* Gives a length to a cached response that arrived without one. nginx needs it to serve a range. */
void compat_cache_declare_length(ngx_http_request_t *r);

/* Sets the comma-separated request headers by which nginx selects the response that it is about to
 * store. Returns false if the list is too long for a cache file. */
bool compat_cache_set_vary(ngx_http_request_t *r, struct span names);

/* Restricts how nginx caches a response of the given age: it expires at `latest` or earlier, and is
 * never served stale. A response that is not stored is passed on unbuffered. */
void compat_cache_restrict(ngx_http_request_t *r, bool may_store, time_t age, time_t latest);

/* Stops storing the response once more than `max_bytes` of it have arrived. The client still gets
 * all of it. Call this from the header filter. */
void compat_cache_bound(ngx_http_request_t *r, off_t max_bytes);

#endif
