#include "gateway/nginx/client/client.h"

#include "gateway/core/limit/condition.h"
#include "gateway/core/limit/window.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/client/certificates.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/overload/calls.h"
#include "gateway/nginx/overload/sockets.h"
#include "gateway/nginx/telemetry/error_log.h"
#include "lib/base/hash.h"

static SSL *session_of(const ngx_http_request_t *r)
{
	return r->connection->ssl ? r->connection->ssl->connection : NULL;
}

bool client_is_tls(const ngx_http_request_t *r)
{
	return session_of(r) != NULL;
}

bool client_is_verified(const ngx_http_request_t *r)
{
	SSL *session = session_of(r);

	return session && SSL_get0_peer_certificate(session) &&
	       SSL_get_verify_result(session) == X509_V_OK;
}

const char *client_thumbprint(void *request, struct arena *a)
{
	SSL *session = session_of(request);
	const X509 *certificate = session ? SSL_get0_peer_certificate(session) : NULL;
	unsigned char digest[SHA256_BYTES];

	if (!certificate || X509_digest(certificate, EVP_sha256(), digest, NULL) != 1)
		return NULL;
	return base64url_encode(a, digest, sizeof(digest));
}

/* nginx itself refuses certificates that are worse than unknown: expired, broken. */
bool client_has_bad_certificate(const ngx_http_request_t *r)
{
	SSL *session = session_of(r);

	return session && SSL_get0_peer_certificate(session) &&
	       SSL_get_verify_result(session) != X509_V_OK &&
	       !ngx_ssl_verify_error_optional(SSL_get_verify_result(session));
}

struct span client_address(ngx_http_request_t *r, struct arena *a, struct span *ret_forwarded_for)
{
	const struct span peer = span_of_ngx(&r->connection->addr_text);
	const ngx_uint_t proxies = apim_root_of(r)->proxies;

	*ret_forwarded_for = peer;
	if (proxies == 0)
		return peer;
	const struct span list = header_list(r, a, "x-forwarded-for");
	const struct span client = address_of_client(peer, list, proxies);

	if (client.at != peer.at)
		*ret_forwarded_for = address_list_trusted(a, client, peer, list, proxies);
	return client;
}

/* Most proxies replace X-Forwarded-Proto. If they append to it, the caller's own entries come
 * first, and are skipped. */
static struct span forwarded_scheme(struct span list, unsigned int proxies)
{
	const size_t untrusted = address_list_untrusted(list, proxies).n;

	return span_trim(span_before(span_from(list, untrusted > 0 ? untrusted + 1 : 0), ','));
}

enum transport client_reported_transport(ngx_http_request_t *r, struct arena *a)
{
	const unsigned int proxies = (unsigned int)apim_root_of(r)->proxies;
	struct span scheme;

	if (proxies == 0)
		return TRANSPORT_BOTH;
	scheme = forwarded_scheme(header_list(r, a, "x-forwarded-proto"), proxies);
	/* Some proxies report a WebSocket's own scheme. */
	if (span_is_nocase(scheme, "https") || span_is_nocase(scheme, "wss"))
		return TRANSPORT_HTTPS;
	if (span_is_nocase(scheme, "http") || span_is_nocase(scheme, "ws"))
		return TRANSPORT_HTTP;
	return TRANSPORT_BOTH;
}

/* ---- the budget for handshakes ---- */

static ngx_event_handler_pt handshake_begin; /* nginx' own */

static void claim_cancel(void *claim)
{
	budget_cancel(claim);
}

void client_refund_handshake(const ngx_http_request_t *r)
{
	struct budget_claim *claim =
		client_is_tls(r) ? pool_find(r->connection->pool, claim_cancel) : NULL;

	if (claim)
		budget_settle(claim, 0);
}

static void handshake_admit(void *connection)
{
	ngx_connection_t *c = connection;
	const struct apim *m = apim_of_cycle((ngx_cycle_t *)(uintptr_t)ngx_cycle);
	struct budget_claim *claim = pool_find(c->pool, claim_cancel);
	const uint64_t before_ns = budget_cpu_ns();
	struct budget_claim paid; /* a failed handshake frees the other */

	if (!claim)
		abort();
	if (!c->close && !c->read->timedout &&
		!budget_claim(
			m->member->current, span_of_ngx(&c->addr_text), BUDGET_HANDSHAKE, claim)) {
		if (claim->state == CLAIM_WAITING)
			return;
		c->close = 1;
	}
	paid = *claim;
	(void)compat_read_handler_swap(c, handshake_begin);
	handshake_begin(c->read);
	/* The client chooses the curve, and some take ten times as long as others. */
	budget_raise(c->destroyed ? &paid : claim, (int64_t)(budget_cpu_ns() - before_ns) / 250000);
}

static void handshake_on_readable(ngx_event_t *ev)
{
	handshake_admit(ev->data);
}

static void client_on_connection(ngx_connection_t *c, bool is_tls)
{
	const struct apim *m = apim_of_cycle((ngx_cycle_t *)(uintptr_t)ngx_cycle);
	ngx_pool_cleanup_t *cleanup = NULL;

	c->log->handler = error_log_describe;
	calls_add_connection(c);
	socket_limit_receive_buffer(c->fd);
	/* Behind a proxy the handshakes are the proxy's. */
	if (m && m->proxies == 0 && is_tls)
		cleanup = ngx_pool_cleanup_add(c->pool, sizeof(struct budget_claim));
	if (!cleanup)
		return;
	cleanup->handler = claim_cancel;
	*(struct budget_claim *)cleanup->data =
		(struct budget_claim){ .resume = handshake_admit, .arg = c };
	handshake_begin = compat_read_handler_swap(c, handshake_on_readable);
}

/* ---- session tickets that all replicas accept (ADR 47) ---- */

static bool hello_offers_tls_13(SSL *ssl)
{
	const unsigned char *versions;
	size_t n = 0;

	(void)SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_supported_versions, &versions, &n);
	for (size_t i = 1; i + 1 < n; i += 2)
		if ((versions[i] << 8 | versions[i + 1]) == TLS1_3_VERSION)
			return true;
	return false;
}

static void tickets_enable(const struct apim *m, SSL *ssl)
{
	static unsigned char keys[3][SHA256_BYTES]; /* OpenSSL takes 80 bytes */
	static time_t hour;

	for (int i = 0; hour != ngx_time() / 3600 && i < 3; i++) {
		char label[400];

		(void)snprintf(label, sizeof(label), "ticket %d %lld %s", i,
			(long long)(ngx_time() / 3600), span_of(m->contract->object).at);
		hmac_sha256(counters_secret(m), WINDOW_SECRET_BYTES, label, strlen(label), keys[i]);
	}
	hour = ngx_time() / 3600;
	/* nginx' own context has the certificate in it, and each pod may have its own. */
	if (hello_offers_tls_13(ssl) &&
		SSL_CTX_set_tlsext_ticket_keys(SSL_get_SSL_CTX(ssl), keys, 80) == 1 &&
		SSL_set_session_id_context(ssl, (const unsigned char *)"apim", 4) == 1)
		SSL_clear_options(ssl, SSL_OP_NO_TICKET);
}

/* A host's certificate comes last, because it has its own session context. */
static int client_on_hello(SSL *ssl, int *alert, void *apim)
{
	tickets_enable(apim, ssl);
	if (certificates_select(apim, ssl))
		return SSL_CLIENT_HELLO_SUCCESS;
	*alert = SSL_AD_INTERNAL_ERROR;
	return SSL_CLIENT_HELLO_ERROR;
}

static void hello_intercept(SSL_CTX *tls, void *apim)
{
	SSL_CTX_set_client_hello_cb(tls, client_on_hello, apim);
	compat_ticket_rotation_stop(tls);
	(void)SSL_CTX_set_timeout(tls, 3600);
}

bool client_start(struct apim *m, ngx_cycle_t *cycle)
{
	compat_listeners_intercept(cycle, client_on_connection);
	/* A ticket would outlive the trust in a client's certificate. A gateway with hosts asks for
	 * none. */
	if (!m->contract->asks_for_certificates)
		compat_tls_contexts_visit(cycle, hello_intercept, m);
	return true;
}
