#include "gateway/nginx/telemetry/metrics.h"

const uint64_t metrics_buckets_ms[DURATION_BUCKETS] = { 1, 3, 5, 10, 25, 50, 100, 250, 500, 1000,
	5000, 30000 };

static ngx_shm_zone_t *zone_of(const struct apim *m)
{
	return m->features[FEATURE_METRICS];
}

static ngx_int_t on_zone(ngx_shm_zone_t *zone, void *old)
{
	ngx_slab_pool_t *pool = (ngx_slab_pool_t *)zone->shm.addr;

	if (old || zone->shm.exists) {
		zone->data = pool->data;
		return NGX_OK;
	}
	pool->data = ngx_slab_calloc(pool, sizeof(struct pod_series));
	zone->data = pool->data;
	return pool->data ? NGX_OK : NGX_ERROR;
}

bool metrics_configure(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("apim_metrics");

	/* The slab allocator's own needs, rounded up generously. */
	m->features[FEATURE_METRICS] = ngx_shared_memory_add(
		cf, &name, sizeof(struct pod_series) + 16 * ngx_pagesize, &ngx_http_apim_module);
	if (!zone_of(m))
		return false;
	zone_of(m)->init = on_zone;
	zone_of(m)->data = m;
	return true;
}

static struct member_series *numbers_of(const struct apim *m)
{
	return series_of(m)->member;
}

struct pod_series *metrics_of_pod(const struct apim *m)
{
	return zone_of(m)->data;
}

static void count(ngx_atomic_t *counter, ngx_atomic_int_t n)
{
	if (n != 0)
		(void)ngx_atomic_fetch_add(counter, n);
}

static ngx_atomic_t *answers_of(const struct apim *m, size_t api)
{
	return series_of(m)->apis[api]->api.responses;
}

static ngx_atomic_t *requests_of(const struct apim *m, size_t operation)
{
	return series_of(m)->operations[operation]->operation.requests;
}

static ngx_atomic_t *reports_of(const struct apim *m, const struct contract_operation *op)
{
	return series_of(m)->operations[op->number]->operation.reports;
}

static void count_answer(struct apim *m, const struct ctx *ctx)
{
	const ngx_http_upstream_t *u = ctx->request->upstream;

	if (ctx->request->cache && u)
		count(&answers_of(m,
			      (size_t)(ctx->verdict.api -
				       m->contract->apis))[u->cache_status != NGX_HTTP_CACHE_HIT],
			1);
}

static void count_cost(const struct apim *m, const struct ctx *ctx)
{
	union series *c = series_of(m)->apis[ctx->verdict.api - m->contract->apis];

	count(&c->api.cost[ctx->cost.source == COST_ESTIMATED], ctx->cost.amount);
	count(&c->api.missing_costs, ctx->cost.source == COST_MISSING);
}

static void count_duration(struct member_series *c, uint64_t ms)
{
	size_t i = 0;

	while (i < DURATION_BUCKETS && ms > metrics_buckets_ms[i])
		i++;
	count(&c->duration[i], 1);
	count(&c->duration_ms, (ngx_atomic_int_t)ms);
}

void metrics_request(struct apim *m, const struct ctx *ctx, ngx_uint_t status, uint64_t ms)
{
	struct member_series *c = numbers_of(m);
	static const struct verdict none;
	const struct verdict *v = ctx ? &ctx->verdict : &none;
	size_t class = status >= 100 && status < 600 ? status / 100 - 1 : STATUS_CLASSES - 1;
	const size_t operation = v->operation ? v->operation->number : m->contract->n_operations;

	count(&requests_of(m, operation)[class], 1);
	count(&series_of(m)->operations[operation]->operation.ms, (ngx_atomic_int_t)ms);
	count(&c->responses[class], 1);
	count_duration(c, ms);
	if (ctx && ctx->fault != 0)
		count(&c->faults[fault_find(ctx->fault) - faults], 1);
	if (v->kind == VERDICT_FORWARD && v->has_caller)
		count(v->token_cached ? &c->cache_hits : &c->cache_misses, 1);
	if (ctx && v->operation) {
		count(&reports_of(m, v->operation)[0], v->is_only_reported);
		count(&reports_of(m, v->operation)[1], ctx->response_violations.n > 0);
	}
	if (ctx && v->kind == VERDICT_FORWARD)
		count_answer(m, ctx);
	if (ctx && ctx->cost.source != COST_FREE)
		count_cost(m, ctx);
}

void metrics_upstream_error(struct apim *m, enum upstream_error e)
{
	count(&numbers_of(m)->upstream[e], 1);
}

void metrics_backend(
	const struct apim *m, const struct contract_target *t, ngx_uint_t status, uint64_t ms)
{
	union series *c = series_of(m)->backends[t - m->contract->targets];

	count(&c->backend.attempts[ngx_min(status / 100, STATUS_CLASSES)], 1);
	count(&c->backend.ms, (ngx_atomic_int_t)ms);
}

void metrics_ejection(const struct apim *m, size_t target)
{
	count(&series_of(m)->backends[target]->backend.ejections, 1);
}

void metrics_ejected_until(const struct apim *m, size_t target, int64_t until_ms)
{
	ngx_atomic_t *until = &series_of(m)->backends[target]->backend.ejected_until_ms;

	if (until_ms == 0 || (ngx_atomic_uint_t)until_ms > *until)
		*until = (ngx_atomic_uint_t)until_ms;
}

void metrics_over_budget(const struct apim *m, enum budget_kind kind)
{
	count(&numbers_of(m)->over_budget[kind], 1);
}

void metrics_authorization(const struct apim *m, const struct authorization *result)
{
	count(&numbers_of(m)->authorizations[result->outcome], 1);
	count(&numbers_of(m)->authorization_ms, (ngx_atomic_int_t)result->ms);
}

void metrics_spans(struct apim *m, enum spans_outcome o, unsigned int n)
{
	count(&metrics_of_pod(m)->spans[o], (ngx_atomic_int_t)n);
}

struct live_numbers *metrics_live(const struct apim *m)
{
	return &metrics_of_pod(m)->live;
}

void metrics_lines_lost(const struct apim *m, size_t n)
{
	count(&metrics_of_pod(m)->lines_lost, (ngx_atomic_int_t)n);
}

void metrics_hook(const struct apim *m, bool is_response, unsigned int outcome)
{
	count(&numbers_of(m)->hooks[is_response][outcome], 1);
}
