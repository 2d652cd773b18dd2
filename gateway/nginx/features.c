/* Calls the lifecycle functions of the module's features, such as metrics and rate limits. A struct
 * apim is either a revision (one loaded version of the configuration) or the root, which holds the
 * state that outlives revisions. */
#include "gateway/nginx/features.h"

#include "gateway/nginx/auth/authorization.h"
#include "gateway/nginx/auth/introspect.h"
#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/auth/revocation_files.h"
#include "gateway/nginx/auth/revocation_poll.h"
#include "gateway/nginx/body/hook.h"
#include "gateway/nginx/body/validation.h"
#include "gateway/nginx/client/certificates.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/context.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/fetch/lookup.h"
#include "gateway/nginx/fetch/trust.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/limit/replicas.h"
#include "gateway/nginx/log.h"
#include "gateway/nginx/overload/cgroup.h"
#include "gateway/nginx/overload/footprint.h"
#include "gateway/nginx/overload/headroom.h"
#include "gateway/nginx/overload/relief.h"
#include "gateway/nginx/overload/workers.h"
#include "gateway/nginx/pod_memory.h"
#include "gateway/nginx/proxy/backends.h"
#include "gateway/nginx/proxy/cache.h"
#include "gateway/nginx/proxy/cache_size.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/nginx/telemetry/series.h"
#include "gateway/nginx/telemetry/spans.h"
#include "gateway/nginx/telemetry/usage.h"

static void core_unload(void *core)
{
	core_free(core);
}

static bool core_load(struct apim *m, struct err *err UNUSED)
{
	const struct core_counters counters = counters_of(m);

	m->core = core_new(m->contract, &(struct core_options){ .counters = &counters });
	arena_defer(m->arena, core_unload, m->core);
	if (m->member->name)
		core_join_gateway(m->core, pod_memory_cache_budget());
	revocation_files_apply(m);
	return true;
}

/* The lifecycle functions of each feature, all of them optional. A feature without a row has state
 * only in requests, or makes it on demand. */
static const struct {
	bool (*configure)(ngx_conf_t *cf, struct apim *m);
	bool (*start)(struct apim *m, ngx_cycle_t *cycle);
	void (*stop)(struct apim *m);
	bool (*is_ready)(const struct apim *m);
} features[FEATURES] = {
	[FEATURE_LOG] = { .stop = log_stop },
	[FEATURE_POD_MEMORY] = { pod_memory_configure, pod_memory_start, pod_memory_stop, NULL },
	[FEATURE_WORKERS] = { workers_configure, workers_start, workers_stop, NULL },
	[FEATURE_CGROUP] = { .start = cgroup_start },
	[FEATURE_FOOTPRINT] = { .configure = footprint_configure, .start = footprint_start },
	[FEATURE_HEADROOM] = { .start = headroom_start },
	[FEATURE_RELIEF] = { .start = relief_start },
	[FEATURE_CONTEXTS] = { .stop = contexts_stop },
	[FEATURE_METRICS] = { .configure = metrics_configure },
	[FEATURE_SERIES] = { .configure = series_configure },
	[FEATURE_LOOKUP] = { .configure = lookup_configure },
	[FEATURE_TRUST] = { .configure = trust_configure },
	[FEATURE_FETCH] = { .stop = fetch_stop },
	[FEATURE_REPLICAS] = { replicas_configure, replicas_start, replicas_stop,
		replicas_are_known },
	[FEATURE_COUNTERS] = { .configure = counters_configure, .is_ready = counters_are_loaded },
	[FEATURE_CLIENT] = { .start = client_start },
	[FEATURE_CERTIFICATES] = { .configure = certificates_configure, .stop = certificates_stop },
	[FEATURE_JWKS] = { .configure = jwks_configure, .is_ready = jwks_are_tried },
	[FEATURE_REVOCATION_POLL] = { revocation_poll_configure, revocation_poll_start,
		revocation_poll_stop, NULL },
	[FEATURE_REVOCATION_FILES] = { NULL, revocation_files_start, revocation_files_stop, NULL },
	[FEATURE_VALIDATION] = { .configure = validation_configure },
	[FEATURE_HOOKS] = { .configure = hook_configure },
	[FEATURE_CACHE] = { .configure = cache_configure },
	[FEATURE_CACHE_SIZE] = { .configure = cache_size_configure, .start = cache_size_start },
	[FEATURE_TRACES] = { .configure = spans_configure, .stop = spans_stop },
	[FEATURE_USAGE] = { .configure = usage_configure, .stop = usage_stop },
};

/* The features that have separate state for each revision. For all others, a revision shares the
 * root's state. */
static const struct {
	bool (*load)(struct apim *m, struct err *err);
	void (*replace)(struct apim *m, struct apim *old);
} revision_features[FEATURES] = {
	[FEATURE_LOG] = { .load = log_load },
	[FEATURE_SERIES] = { .load = series_load },
	[FEATURE_TRUST] = { .load = trust_load },
	[FEATURE_FETCH] = { .load = fetch_load },
	[FEATURE_COUNTERS] = { .load = counters_load },
	[FEATURE_CORE] = { .load = core_load },
	[FEATURE_CREDENTIALS] = { credential_files_load, credential_files_replace },
	[FEATURE_INTROSPECTION] = { .load = introspect_load },
	[FEATURE_JWKS] = { .load = jwks_load },
	[FEATURE_AUTHORIZATION] = { .load = authorization_load },
	[FEATURE_HOOKS] = { .load = hook_load },
	[FEATURE_UPSTREAM] = { backends_load, backends_replace },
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

bool features_load(struct apim *m, struct err *err)
{
	for (size_t i = 0; i < FEATURES; i++) {
		if (!revision_features[i].load)
			continue;
		m->features[i] = NULL; /* drop the pointer that was copied from the root */
		if (!revision_features[i].load(m, err))
			return false;
	}
	return true;
}

void features_replace(struct apim *m, struct apim *old)
{
	for (size_t i = 0; i < FEATURES; i++)
		if (revision_features[i].replace)
			revision_features[i].replace(m, old);
}

bool features_are_ready(const struct apim *m)
{
	for (size_t i = 0; i < FEATURES; i++)
		if (features[i].is_ready && !features[i].is_ready(m))
			return false;
	return true;
}
