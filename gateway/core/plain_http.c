/* Keeps calls that have reached a trusted proxy over plain HTTP from the APIs, under httpsOnly. */
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/origin.h"
#include "lib/base/arena.h"

static void redirect(struct decision *d, struct span host)
{
	/* The port in Host is that of plain HTTP, and the proxy's other port is not known. */
	const struct origin to = { span_of("https"), host, 0 };
	const struct span target = d->request->target;
	struct answer_header *headers = arena_alloc(d->a, 2 * sizeof(*headers));

	headers[0] = (struct answer_header){ "Location",
		arena_printf(d->a, "%s%.*s", origin_text(d->a, &to).at, (int)target.n, target.at) };
	/* If a proxy reports the wrong scheme, a stored redirect would loop after the repair. */
	headers[1] = (struct answer_header){ "Cache-Control", "no-store" };
	fault_text(308, "", d->verdict);
	d->verdict->headers = headers;
	d->verdict->n_headers = 2;
	d->verdict->reason = "redirected to HTTPS";
}

bool scheme_is_allowed(struct decision *d)
{
	struct origin called;
	struct span host;

	if (!d->request->lacks_https || route_is_health(&d->route, &d->target))
		return true;
	d->verdict->api = d->route.api;
	d->verdict->detail =
		"the proxy reports X-Forwarded-Proto: http; if a load balancer ends TLS before that proxy, "
		"make both forward this header, or turn httpsOnly off";
	/* A repeated call would hide that its body has travelled in the clear. */
	if (!(d->request->method & (METHOD_GET | METHOD_HEAD)))
		return decision_refuse(d, REFUSAL_NEEDS_HTTPS);
	if (decision_header(d, "host", &host) != 1 || !origin_parse_authority(host, &called))
		return decision_refuse(d, REFUSAL_MALFORMED_REQUEST);
	redirect(d, called.host);
	return false;
}
