/* nginx tells a load balancer only that an attempt has failed. The state of the connection shows at
 * which stage, and nginx's own message adds the error of the system or of OpenSSL. */
#include "gateway/nginx/telemetry/failure.h"

#include <netinet/tcp.h>

#include "gateway/nginx/compat.h"

static const char closed_description[] =
	"The backend closed the connection without a complete response";
static const char invalid_description[] = "The backend's response is invalid";

static const char *address_of(const struct ctx *ctx)
{
	const ngx_str_t *name = ctx->request->upstream->peer.name;

	return arena_dupn(ctx->arena, (const char *)name->data, name->len);
}

/* Sets the failure. `cause` is appended to the detail unless it is empty. */
static void failure_set(
	struct ctx *ctx, const char *description, const char *detail, struct span cause)
{
	ctx->failure.description = description;
	ctx->failure.detail =
		cause.n > 0 ? arena_printf(ctx->arena, "%s: %.*s", detail, (int)cause.n, cause.at)
			    : detail;
}

/* A backend may accept a connection and close it before nginx has sent anything. The kernel then
 * has a round-trip time from the TCP handshake. */
static bool attempt_was_connected(const ngx_http_upstream_t *u)
{
	const ngx_connection_t *c = u->peer.connection;
	struct tcp_info info = { 0 };
	socklen_t n = sizeof(info);

	if (!c)
		return false;
	return u->request_sent || c->ssl ||
	       (getsockopt(c->fd, IPPROTO_TCP, TCP_INFO, &info, &n) == 0 && info.tcpi_rtt > 0);
}

static void timeout_record(struct ctx *ctx, const ngx_http_upstream_t *u)
{
	const ngx_connection_t *c = u->peer.connection;
	const char *kind = "read", *event = "sent nothing for";
	ngx_msec_t timeout_ms = u->conf->read_timeout;

	if (!u->request_sent && !c->read->timedout) {
		kind = "connect";
		event = c->ssl ? "did not finish the TLS handshake within"
			       : "did not accept the connection within";
		timeout_ms = u->conf->connect_timeout;
	} else if (!c->read->timedout) {
		kind = "send";
		event = "did not read the request for";
		timeout_ms = u->conf->send_timeout;
	}
	failure_set(ctx, NULL,
		arena_printf(ctx->arena, "%s timeout: %s %s %g s", kind, address_of(ctx), event,
			(double)timeout_ms / 1000),
		span_of(""));
}

static void handshake_record(struct ctx *ctx, const SSL *ssl, struct span cause)
{
	const long verification = SSL_get_verify_result(ssl);

	if (verification != X509_V_OK)
		cause = span_of(X509_verify_cert_error_string(verification));
	failure_set(ctx, NULL,
		arena_printf(ctx->arena, "the TLS handshake with %s failed", address_of(ctx)),
		cause);
}

static void invalid_response_record(struct ctx *ctx, struct span cause)
{
	failure_set(ctx, invalid_description,
		arena_printf(ctx->arena, "invalid response from %s", address_of(ctx)), cause);
}

void failure_record(struct ctx *ctx)
{
	const ngx_http_upstream_t *u = ctx->request->upstream;
	const ngx_connection_t *c = u->peer.connection;
	const struct span cause = compat_log_message_cause(ctx->failure.message);

	if (c && (c->read->timedout || c->write->timedout))
		timeout_record(ctx, u);
	else if (!attempt_was_connected(u))
		failure_set(ctx, NULL,
			arena_printf(ctx->arena, "cannot connect to %s", address_of(ctx)), cause);
	else if (c->ssl && !c->ssl->handshaked)
		handshake_record(ctx, c->ssl->connection, cause);
	else if (u->state->bytes_received > 0 && !c->read->eof && !c->read->error &&
		 !c->write->error)
		invalid_response_record(ctx, compat_log_message_summary(ctx->failure.message));
	else
		failure_set(ctx, closed_description,
			arena_printf(ctx->arena, "%s closed the connection %s the response",
				address_of(ctx), u->headers_in.status_n == 0 ? "before" : "during"),
			cause);
}

void failure_record_status(struct ctx *ctx)
{
	failure_set(ctx, "The backend has responded with an error",
		arena_printf(ctx->arena, "%s responded with status %u", address_of(ctx),
			(unsigned int)ctx->request->upstream->headers_in.status_n),
		span_of(""));
}

void failure_record_not_http(struct ctx *ctx)
{
	invalid_response_record(ctx, span_of("sent no HTTP/1 status line"));
}

void failure_record_lookup(struct ctx *ctx, const char *host, ngx_int_t state)
{
	failure_set(ctx, NULL, arena_printf(ctx->arena, "the DNS lookup of %s failed", host),
		span_of(ngx_resolver_strerror(state)));
}
