#include "gateway/nginx/features.h"

#include "gateway/nginx/auth/authorization.h"
#include "gateway/nginx/auth/credential_files.h"
#include "gateway/nginx/auth/introspect.h"
#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/auth/revocation_files.h"
#include "gateway/nginx/auth/revocation_poll.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/body/validation.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/context.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/fetch/lookup.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/limit/replicas.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/upstream.h"
#include "gateway/nginx/telemetry/log.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/nginx/telemetry/spans.h"
#include "gateway/nginx/telemetry/usage.h"

static bool core_start(struct apim *m, ngx_cycle_t *cycle UNUSED)
{
	const struct core_counters counters = counters_of(m);

	m->core = core_new(m->contract, &(struct core_options){ .counters = &counters });
	return true;
}

static void core_stop(struct apim *m)
{
	core_free(m->core);
	m->core = NULL;
}

/* Each function is optional. A feature without a row has state only in requests, or makes it on
 * demand. */
static const struct {
	bool (*configure)(ngx_conf_t *cf, struct apim *m);
	bool (*start)(struct apim *m, ngx_cycle_t *cycle);
	void (*stop)(struct apim *m);
	bool (*is_ready)(const struct apim *m);
} features[FEATURES] = {
	[FEATURE_LOG] = { .stop = log_stop },
	[FEATURE_CONTEXTS] = { .stop = contexts_stop },
	[FEATURE_METRICS] = { .configure = metrics_configure },
	[FEATURE_LOOKUP] = { .configure = lookup_configure },
	[FEATURE_FETCH] = { .stop = fetch_stop },
	[FEATURE_REPLICAS] = { replicas_configure, replicas_start, replicas_stop,
		replicas_are_known },
	[FEATURE_COUNTERS] = { .configure = counters_configure, .is_ready = counters_are_loaded },
	[FEATURE_CORE] = { .start = core_start, .stop = core_stop },
	[FEATURE_CLIENT] = { .start = client_start },
	[FEATURE_CREDENTIALS] = { .start = credential_files_start, .stop = credential_files_stop },
	[FEATURE_INTROSPECTION] = { .configure = introspect_configure, .stop = introspect_stop },
	[FEATURE_JWKS] = { jwks_configure, jwks_start, jwks_stop, jwks_are_tried },
	[FEATURE_AUTHORIZATION] = { .configure = authorization_configure },
	[FEATURE_REVOCATION_POLL] = { revocation_poll_configure, revocation_poll_start,
		revocation_poll_stop, NULL },
	[FEATURE_REVOCATION_FILES] = { NULL, revocation_files_start, revocation_files_stop,
		revocation_files_are_read },
	[FEATURE_VALIDATION] = { .configure = validation_configure },
	[FEATURE_HOOKS] = { hook_configure, hook_start, hook_stop, NULL },
	[FEATURE_UPSTREAM] = { upstream_configure, upstream_start, upstream_stop, NULL },
	[FEATURE_CACHE] = { .configure = cache_configure },
	[FEATURE_TRACES] = { .configure = spans_configure, .stop = spans_stop },
	[FEATURE_USAGE] = { .configure = usage_configure, .stop = usage_stop },
};

bool features_configure(ngx_conf_t *cf, struct apim *m)
{
	for (size_t i = 0; i < FEATURES; i++)
		if (features[i].configure && !features[i].configure(cf, m))
			return false;
	return true;
}

bool features_start(struct apim *m, ngx_cycle_t *cycle)
{
	for (size_t i = 0; i < FEATURES; i++)
		if (features[i].start && !features[i].start(m, cycle))
			return false;
	return true;
}

void features_stop(struct apim *m)
{
	for (size_t i = FEATURES; i-- > 0;)
		if (features[i].stop)
			features[i].stop(m);
}

bool features_are_ready(const struct apim *m)
{
	for (size_t i = 0; i < FEATURES; i++)
		if (features[i].is_ready && !features[i].is_ready(m))
			return false;
	return true;
}
