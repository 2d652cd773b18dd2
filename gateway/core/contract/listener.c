#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"

static const char *on_off(bool is_on)
{
	return is_on ? "on" : "off";
}

/* Summarizes the settings that are written into nginx.conf. A gateway can switch between two
 * contracts (compiled configurations) without a restart only if their summaries are equal. */
const char *contract_listener_text(struct arena *a, const struct contract *c)
{
	bool asks_for_certificates = false;

	/* Derive the flag from the APIs, because a contract that comes straight from the compiler
	 * does not store it. */
	for (size_t i = 0; i < c->n_apis; i++)
		asks_for_certificates |= c->apis[i].transport.client_cert != CLIENT_CERT_NONE;
	return arena_printf(a,
		"ports %u %u %u %u, HTTP/2 %s, sizes %u %u %lld, client certificates %s",
		c->http_port, c->https_port, c->metrics_port, c->token_port, on_off(c->http2),
		c->max_uri_bytes, c->max_header_bytes, (long long)c->max_body_bytes,
		on_off(asks_for_certificates));
}
