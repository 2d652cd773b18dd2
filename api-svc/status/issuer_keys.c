#include "api-svc/status/issuer_keys.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/workload.h"
#include "api-svc/status/metrics.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	SCRAPE_S = 20,
};

/* Gateways get the portal's keys with their pods. */
static bool keys_are_fetched(const struct inputs *in)
{
	const struct json *map =
		world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);
	struct portal_trust portal = { 0 };
	struct err ignored;

	if (map && !portal_trust_read(in->arena, map, &portal, &ignored))
		portal.issuer = NULL;
	for (const struct toolkit_security *s = in->securities;
		s < in->securities + in->n_securities; s++)
		for (size_t i = 0; i < s->n_issuers; i++)
			if ((s->issuers[i].jwks_url ||
				    toolkit_issuer_uses_discovery(&s->issuers[i])) &&
				!str_eq(s->issuers[i].issuer, portal.issuer))
				return true;
	return false;
}

static bool keys_are_checked(const struct inputs *in)
{
	return keys_are_fetched(in) && world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);
}

void issuers_need(const struct inputs *in, struct needs *n)
{
	if (keys_are_checked(in))
		metrics_need(in->world, n);
}

/* A label's value is escaped like a JSON string. */
static const char *fetch_error(struct arena *a, const char *metrics)
{
	static const char series[] = "\ngateway_issuer_keys_error{error=";
	const char *from = strstr(metrics, series);
	const char *to = from ? strstr(from, "} 1\n") : NULL;
	struct err ignored;

	if (!to)
		return NULL;
	from += strlen(series);
	return json_str(json_parse(a, from, (size_t)(to - from), &ignored));
}

static struct check metrics_check(const struct inputs *in)
{
	const char *metrics = json_str(json_first(json_get(in->world->observed, "metrics")));
	const char *error = metrics ? fetch_error(in->arena, metrics) : NULL;

	if (error)
		return check_failed(in->arena, COND_KEYS_AVAILABLE, REASON_FETCH_FAILED,
			PATIENCE_LATE,
			"the gateway cannot fetch the keys at %.600s; check jwksURL or issuer of the Security%s",
			error,
			str_starts(error, "https:")
				? ", and mount a private CA at /etc/gateway/trust"
				: "");
	if (metrics)
		return check_ok(in->arena, COND_KEYS_AVAILABLE, "Fetched",
			"the gateway reports no failed JWKS fetch");
	if (json_get_str(in->world->observed, "error"))
		return check_failed(in->arena, COND_KEYS_AVAILABLE, REASON_GATEWAY_UNREACHABLE,
			PATIENCE_NONE,
			"%s; allow namespace \"%s\" to reach port %d of the gateway's pods",
			json_get_str(in->world->observed, "error"), in->world->system_ns,
			GATEWAY_METRICS_PORT);
	return CHECK_NONE;
}

struct check issuers_check(const struct inputs *in)
{
	return keys_are_checked(in) ? check_again(metrics_check(in), SCRAPE_S) : CHECK_NONE;
}
