/* An HTTP/1.1 server on libmicrohttpd. It listens on one socket and runs in the caller's thread.
 *
 * A proxy in front terminates TLS and buffers for slow clients. The handler is called once for each
 * complete request, and may reply at once or later.
 */
#ifndef PORTAL_WEB_SERVER_H
#define PORTAL_WEB_SERVER_H

#include <stddef.h>

#include "lib/base/attr.h"
#include "portal/web/request.h"

struct err;
struct web_exchange;
struct web_server;

struct web_handler {
	void *self;

	/* Returns the size limit for a request's body, before the body is read. A larger body is
	 * refused with 413. */
	size_t (*max_body)(void *self, const char *method, const char *path);

	/* Handles a complete request, which is valid until web_server_reply is called. */
	void (*handle)(void *self, struct web_exchange *x, const struct web_request *request);
};

/* Starts a server on a listening socket. web_server_free closes the socket. */
struct web_server *web_server_new(
	int socket, const struct web_handler *handler, struct err *err) MUST_CHECK;

/* Stops the server and aborts the requests that have no response yet. Accepts NULL. */
void web_server_free(struct web_server *s);

/* Returns a descriptor that becomes readable when web_server_run has work to do. */
int web_server_fd(const struct web_server *s);
void web_server_run(struct web_server *s);

/* Returns how long the caller may wait for the descriptor before it has to call web_server_run
 * anyway. The result is at most max_ms. */
int web_server_wait_ms(const struct web_server *s, int max_ms);

/* Sends a response with parts, and returns false if one of them fails. It must be called in a
 * fiber, which waits for the client after each part. web_server_reply must still be called. */
bool web_server_stream(struct web_exchange *x, const struct web_response *response);

/* Sends the response and releases the exchange. If web_server_stream has begun another response, it
 * only ends that one, with an error unless it is complete. */
void web_server_reply(struct web_exchange *x, const struct web_response *response);

/* Listens on a Unix socket ("/run/portal/http.sock") or on loopback ("127.0.0.1:8000", where port 0
 * picks a free port). Returns the socket, or -1 on failure. */
int web_listen(const char *where, struct err *err) MUST_CHECK;

#endif
