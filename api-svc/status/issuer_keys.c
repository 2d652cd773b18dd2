#include "api-svc/status/issuer_keys.h"

#include <string.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/workload/metrics.h"
#include "api-svc/workload/workload.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	FAILING_S = 20, /* the polling interval while an issuer's keys cannot be fetched */
	HASH_DIGITS = 16,
};

static const char *issuer_key(struct arena *a, const struct toolkit_issuer *i)
{
	return json_text(a, json_format(a, "[%s,%s,%s]", i->issuer, i->jwks_url, i->jwks_ca));
}

/* Returns the set of issuers whose keys the gateway fetches. The portal is excluded, because its
 * keys are in the pod template. */
static struct json *fetched_issuers(const struct inputs *in)
{
	const struct json *map =
		world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);
	struct portal_trust portal = { 0 };
	struct json *set = json_object(in->arena);
	struct err ignored;

	if (map && !portal_trust_read(in->arena, map, &portal, &ignored))
		portal.issuer = NULL;
	for (const struct toolkit_security *s = in->securities;
		s < in->securities + in->n_securities; s++)
		for (size_t i = 0; i < s->n_issuers; i++)
			if ((s->issuers[i].jwks_url ||
				    toolkit_issuer_uses_discovery(&s->issuers[i])) &&
				!str_eq(s->issuers[i].issuer, portal.issuer))
				json_set_bool(in->arena, set, issuer_key(in->arena, &s->issuers[i]),
					true);
	return set;
}

static bool keys_are_checked(const struct inputs *in)
{
	return json_len(fetched_issuers(in)) > 0 && gateways_have_started(in);
}

void issuers_need(const struct inputs *in, struct needs *n)
{
	if (keys_are_checked(in))
		metrics_need(in->world, n);
}

/* Extracts the fetch error from the metrics, or returns NULL. A label's value is escaped like a
 * JSON string. */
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

static struct check metrics_check(const struct world *w)
{
	const char *metrics = json_str(json_first(json_get(w->observed, "metrics")));
	const char *error = metrics ? fetch_error(w->arena, metrics) : NULL;

	if (error)
		return check_failed(w->arena, COND_KEYS_AVAILABLE, REASON_FETCH_FAILED,
			PATIENCE_LATE,
			"the gateway cannot fetch the keys at %.600s; check jwksURL or issuer of the Security%s",
			error,
			str_starts(error, "https:")
				? ", and mount a private CA at /etc/gateway/trust"
				: "");
	if (metrics)
		return check_ok(w->arena, COND_KEYS_AVAILABLE, "Fetched",
			"the gateway reports no failed JWKS fetch");
	if (json_get_str(w->observed, "error"))
		return check_failed(w->arena, COND_KEYS_AVAILABLE, REASON_GATEWAY_UNREACHABLE,
			PATIENCE_NONE,
			"%s; allow namespace \"%s\" to reach port %d of the gateway's pods",
			json_get_str(w->observed, "error"), w->system_ns, GATEWAY_METRICS_PORT);
	return CHECK_NONE;
}

struct check issuers_check(const struct inputs *in)
{
	const struct check c = keys_are_checked(in) ? metrics_check(in->world) : CHECK_NONE;

	return check_again(c, str_eq(c.reason, REASON_FETCH_FAILED) ? FAILING_S : 0);
}

/* Sets status.issuersHash once a pod is available. The watcher groups APIs by this hash, and
 * requests a periodic check for only one API of each group. */
void issuers_record(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	if (keys_are_checked(in) && gateways_are_available(in))
		json_set_str(p->arena, p->status, STATUS_ISSUERS_HASH,
			arena_dupn(
				p->arena, json_sha256(p->arena, fetched_issuers(in)), HASH_DIGITS));
}

/* ---- without a reconcile ---- */

void issuers_recheck_need(const struct world *w, struct needs *n)
{
	if (w->root)
		metrics_need(w, n);
}

void issuers_recheck(struct plan *p)
{
	const struct json *stored = status_condition(p->world->root, COND_KEYS_AVAILABLE);

	p->keep_status = true;
	if (!str_eq(metrics_check(p->world).reason, json_get_str(stored, "reason")))
		plan_requeue(p, 1);
}
