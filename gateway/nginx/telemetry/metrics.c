#include "gateway/nginx/telemetry/metrics.h"

#include "gateway/core/auth/authorization.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/fault.h"
#include "gateway/core/telemetry/usage.h"
#include "gateway/hook/hook.h"
#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/limit/replicas.h"
#include "gateway/nginx/overload/footprint.h"
#include "gateway/nginx/overload/headroom.h"
#include "gateway/nginx/overload/workers.h"
#include "gateway/nginx/pod_memory.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/series.h"
#include "gateway/nginx/telemetry/usage.h"
#include "gateway/shared/text.h"
#include "lib/base/str.h"
#include "lib/base/version.h"

enum {
	BUCKETS = 12,
};

static const struct {
	uint64_t ms;
	const char *seconds;
} buckets[BUCKETS] = { { 1, "0.001" }, { 3, "0.003" }, { 5, "0.005" }, { 10, "0.01" },
	{ 25, "0.025" }, { 50, "0.05" }, { 100, "0.1" }, { 250, "0.25" }, { 500, "0.5" },
	{ 1000, "1" }, { 5000, "5" }, { 30000, "30" } };

/* By enum hook_outcome. */
static const char *const hook_results[HOOK_OUTCOMES] = { "ok", "answered", "failed", "time",
	"memory" };

static const char *const upstream_errors[UPSTREAM_ERRORS] = { "name", "connect", "timeout" };

static const char *const classes[STATUS_CLASSES] = { "1xx", "2xx", "3xx", "4xx", "5xx" };

/* In the zone. */
struct counters {
	ngx_atomic_t faults[FAULTS_MAX];
	ngx_atomic_t over_budget[BUDGET_KINDS];
	ngx_atomic_t upstream[UPSTREAM_ERRORS];
	ngx_atomic_t spans[SPANS_OUTCOMES];
	ngx_atomic_t hooks[2][HOOK_OUTCOMES]; /* of requests, of responses */
	ngx_atomic_t authorizations[AUTHORIZATION_OUTCOMES];
	ngx_atomic_t authorization_ms;
	struct live_numbers live;
	ngx_atomic_t lines_lost;
	ngx_atomic_t cache_hits;
	ngx_atomic_t cache_misses;
	ngx_atomic_t duration[BUCKETS + 1]; /* the last one: longer */
	ngx_atomic_t duration_ms;
};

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
	pool->data = ngx_slab_calloc(pool, sizeof(struct counters));
	zone->data = pool->data;
	return pool->data ? NGX_OK : NGX_ERROR;
}

bool metrics_configure(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("apim_metrics");

	/* The slab allocator's own needs, rounded up generously. */
	m->features[FEATURE_METRICS] = ngx_shared_memory_add(
		cf, &name, sizeof(struct counters) + 16 * ngx_pagesize, &ngx_http_apim_module);
	if (!zone_of(m))
		return false;
	zone_of(m)->init = on_zone;
	zone_of(m)->data = m;
	return true;
}

static struct counters *numbers_of(const struct apim *m)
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

static void count_duration(struct counters *c, uint64_t ms)
{
	size_t i = 0;

	while (i < BUCKETS && ms > buckets[i].ms)
		i++;
	count(&c->duration[i], 1);
	count(&c->duration_ms, (ngx_atomic_int_t)ms);
}

void metrics_request(struct apim *m, const struct ctx *ctx, ngx_uint_t status, uint64_t ms)
{
	struct counters *c = numbers_of(m);
	static const struct verdict none;
	const struct verdict *v = ctx ? &ctx->verdict : &none;
	size_t class = status >= 100 && status < 600 ? status / 100 - 1 : STATUS_CLASSES - 1;
	const size_t operation = v->operation ? v->operation->number : m->contract->n_operations;

	count(&requests_of(m, operation)[class], 1);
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
	count(&numbers_of(m)->spans[o], (ngx_atomic_int_t)n);
}

struct live_numbers *metrics_live(const struct apim *m)
{
	return &numbers_of(m)->live;
}

void metrics_lines_lost(const struct apim *m, size_t n)
{
	count(&numbers_of(m)->lines_lost, (ngx_atomic_int_t)n);
}

void metrics_hook(const struct apim *m, bool is_response, unsigned int outcome)
{
	count(&numbers_of(m)->hooks[is_response][outcome], 1);
}

/* ---- the text ---- */

struct out {
	struct str text;
	const char *name; /* of the family that is being written */
};

static void family_begin(struct out *o, const char *name, const char *help)
{
	const char *type = str_ends(name, "_total")   ? "counter"
			   : strstr(name, "duration") ? "histogram"
						      : "gauge";

	o->name = name;
	str_addf(&o->text, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

/* Names and values of labels follow, and NULL. */
__attribute__((sentinel)) static void sample_add(struct out *o, uint64_t n, ...)
{
	static char escaped[2 * CONTRACT_MAX_TEXT];
	char before = '{';
	va_list ap;

	str_add(&o->text, o->name);
	va_start(ap, n);
	for (const char *label; (label = va_arg(ap, const char *)); before = ',') {
		const char *end = text_label(
			escaped, escaped + sizeof(escaped), span_of(va_arg(ap, const char *)));

		str_addf(&o->text, "%c%s=\"%.*s\"", before, label, (int)(end - escaped), escaped);
	}
	va_end(ap);
	str_addf(&o->text, "%s %llu\n", before == ',' ? "}" : "", (unsigned long long)n);
}

static void single_add(struct out *o, const char *name, uint64_t n, const char *help)
{
	family_begin(o, name, help);
	sample_add(o, n, NULL);
}

static void operation_add(struct out *o, const struct apim *m, const struct contract_api *api,
	const char *operation, size_t number)
{
	const ngx_atomic_t *n = requests_of(m, number);

	for (size_t i = 0; i < STATUS_CLASSES; i++)
		if (n[i] > 0)
			sample_add(o, n[i], "api", api ? api->title : "", "version",
				api ? api->version : "", "operation", operation, "status",
				classes[i], NULL);
}

static void requests_add(struct out *o, const struct apim *m, const struct counters *c)
{
	const struct contract *all = m->contract;
	uint64_t sum = 0;

	family_begin(o, "gateway_requests_total",
		"Requests by operation and status class. Label api is absent if no operation matched.");
	for (const struct contract_api *api = all->apis; api < all->apis + all->n_apis; api++)
		for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
			for (size_t i = 0; i < p->n_operations; i++)
				operation_add(
					o, m, api, p->operations[i].id, p->operations[i].number);
	operation_add(o, m, NULL, "", all->n_operations);
	family_begin(o, "gateway_request_duration_seconds",
		"Time from the first byte of the request to the last byte of the response.");
	o->name = "gateway_request_duration_seconds_bucket";
	for (size_t i = 0; i <= BUCKETS; i++) {
		sum += c->duration[i];
		sample_add(o, sum, "le", i < BUCKETS ? buckets[i].seconds : "+Inf", NULL);
	}
	str_addf(&o->text, "gateway_request_duration_seconds_sum %.3f\n",
		(double)c->duration_ms / 1000);
	o->name = "gateway_request_duration_seconds_count";
	sample_add(o, sum, NULL);
}

static void operation_reports_add(struct out *o, const struct apim *m,
	const struct contract_api *api, const struct contract_operation *op)
{
	const ngx_atomic_t *n = reports_of(m, op);

	for (size_t i = 0; i < 2; i++)
		if (n[i] > 0)
			sample_add(o, n[i], "api", api->title, "version", api->version, "operation",
				op->id, "phase", i ? "response" : "request", NULL);
}

static void reports_add(struct out *o, const struct apim *m)
{
	const struct contract *c = m->contract;

	family_begin(o, "gateway_violations_reported_total",
		"Requests and responses that violate the API's document, and were let pass.");
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
			for (size_t i = 0; i < p->n_operations; i++)
				operation_reports_add(o, m, api, &p->operations[i]);
}

static void failures_add(struct out *o, const struct apim *m, const struct counters *c)
{
	static const char *const steps[BUDGET_KINDS] = { "handshake", "login", "validation",
		"refusal", "hook" };

	family_begin(o, "gateway_faults_total",
		"Error responses that the gateway generated, by fault code.");
	for (size_t i = 0; i < n_faults; i++)
		if (faults[i].description || c->faults[i] > 0)
			sample_add(o, c->faults[i], "code",
				arena_printf(o->text.arena, "%d", faults[i].code), NULL);
	family_begin(o, "gateway_upstream_errors_total",
		"Requests that failed because of their backend.");
	for (size_t i = 0; i < UPSTREAM_ERRORS; i++)
		sample_add(o, c->upstream[i], "kind", upstream_errors[i], NULL);
	family_begin(o, "gateway_client_budget_exceeded_total",
		"Operations that were delayed or denied because the client had used up its budget.");
	for (size_t i = 0; i < BUDGET_KINDS; i++)
		sample_add(o, c->over_budget[i], "step", steps[i], NULL);
	single_add(o, "gateway_memory_budget_bytes", pod_memory_budget(),
		"Memory for held bodies and replaced revisions.");
	single_add(o, "gateway_memory_budget_used_bytes", pod_memory_used(),
		"The part of that memory that is in use.");
	if (!feature_is_on(m, FEATURE_HOOKS))
		return;
	family_begin(o, "gateway_hooks_total", "Hook runs, by outcome.");
	for (size_t phase = 0; phase < 2; phase++)
		for (size_t i = 0; i < HOOK_OUTCOMES; i++)
			if (phase == 0 || i != HOOK_ANSWERED)
				sample_add(o, c->hooks[phase][i], "phase",
					phase ? "response" : "request", "result", hook_results[i],
					NULL);
}

static void overload_add(struct out *o)
{
	static const char *const actions[SHED_ACTIONS] = { "refused", "closed", "ended" };
	int64_t n_calls = 0;

	family_begin(o, "gateway_shed_total",
		"New calls that were refused, connections that were closed, and open calls that were ended under overload.");
	for (size_t i = 0; i < SHED_ACTIONS; i++)
		sample_add(o, workers->shed[i], "action", actions[i], NULL);
	for (size_t i = 0; i < workers->n; i++)
		n_calls += workers_get_load(i)->n_calls;
	single_add(o, "gateway_open_calls", (uint64_t)n_calls,
		"Calls in progress, including WebSockets and streams.");
	single_add(o, "gateway_memory_used_bytes", (uint64_t)footprint_measure(),
		"Anonymous and shared memory of the gateway's processes, and their sockets.");
	single_add(o, "gateway_memory_limit_bytes", (uint64_t)headroom.limit,
		"The memory limit, or 0 if there is none.");
}

static bool endpoint_ejects(const struct contract_endpoint *e)
{
	return e->ejection != NULL;
}

/* For each target, whether such an endpoint has it. NULL: none has any. */
static const bool *targets_select(struct arena *a, const struct contract *c,
	bool (*is_wanted)(const struct contract_endpoint *e))
{
	bool *selected = arena_alloc(a, c->n_targets + 1);
	bool has_any = false;

	for (size_t i = 0; i < c->n_endpoints; i++)
		for (size_t k = 0; is_wanted(&c->endpoints[i]) && k < c->endpoints[i].n_urls; k++)
			has_any = selected[c->endpoints[i].targets[k]] = true;
	return has_any ? selected : NULL;
}

static void ejections_add(struct out *o, const struct contract *all, union series *const *c)
{
	const bool *has_ejection = targets_select(o->text.arena, all, endpoint_ejects);

	if (!has_ejection)
		return;
	family_begin(o, "gateway_backend_ejections_total",
		"Ejections of each backend by a worker, also after a failed trial.");
	for (size_t i = 0; i < all->n_targets; i++)
		if (has_ejection[i])
			sample_add(
				o, c[i]->backend.ejections, "backend", all->targets[i].url, NULL);
	family_begin(o, "gateway_backend_ejected", "1 while a worker skips the backend.");
	for (size_t i = 0; i < all->n_targets; i++)
		if (has_ejection[i])
			sample_add(o, c[i]->backend.ejected_until_ms > ngx_current_msec, "backend",
				all->targets[i].url, NULL);
}

/* A backend has all its samples from the start, so that rates begin at 0. */
static void backends_add(struct out *o, const struct contract *all, union series *const *c)
{
	const bool *is_metered = targets_select(o->text.arena, all, endpoint_is_metered);

	if (!is_metered)
		return;
	family_begin(o, "gateway_backend_requests_total",
		"Attempts at each backend, by status class. Status error: there was no response.");
	for (size_t i = 0; i < all->n_targets; i++)
		for (size_t k = 0; is_metered[i] && k <= STATUS_CLASSES; k++)
			sample_add(o, c[i]->backend.attempts[k], "backend", all->targets[i].url,
				"status", k > 0 ? classes[k - 1] : "error", NULL);
	family_begin(o, "gateway_backend_seconds_total", "Time of these attempts.");
	for (size_t i = 0; i < all->n_targets; i++) {
		if (!is_metered[i])
			continue;
		/* Whole seconds, and then the fraction in place of the line's end. */
		sample_add(o, c[i]->backend.ms / 1000, "backend", all->targets[i].url, NULL);
		str_cut(&o->text, o->text.len - 1);
		str_addf(&o->text, ".%03u\n", (unsigned int)(c[i]->backend.ms % 1000));
	}
}

static void authorizations_add(struct out *o, const struct apim *m, const struct counters *c)
{
	static const char *const results[AUTHORIZATION_OUTCOMES] = { "failed", "denied",
		"allowed" };

	if (!feature_is_on(m, FEATURE_AUTHORIZATION))
		return;
	family_begin(
		o, "gateway_authorizations_total", "Calls to authorization services, by result.");
	for (size_t i = 0; i < AUTHORIZATION_OUTCOMES; i++)
		sample_add(o, c->authorizations[i], "result", results[i], NULL);
	family_begin(o, "gateway_authorization_seconds_total", "The time of those calls.");
	str_addf(&o->text, "gateway_authorization_seconds_total %.3f\n",
		(double)c->authorization_ms / 1000);
}

static void caches_add(struct out *o, const struct apim *m, const struct counters *c)
{
	const struct contract_api *apis = m->contract->apis;

	family_begin(o, "gateway_token_cache_total",
		"Accepted tokens that were in the cache (hit) or had their signature verified (miss).");
	sample_add(o, c->cache_hits, "result", "hit", NULL);
	sample_add(o, c->cache_misses, "result", "miss", NULL);
	if (!feature_is_on(m, FEATURE_CACHE))
		return;
	family_begin(o, "gateway_response_cache_total",
		"Requests to APIs with a response cache: served from it (hit) or by the backend (miss).");
	for (size_t i = 0; i < m->contract->n_apis; i++)
		for (size_t k = 0; apis[i].cache_s > 0 && k < 2; k++)
			sample_add(o, answers_of(m, i)[k], "api", apis[i].title, "version",
				apis[i].version, "result", k ? "miss" : "hit", NULL);
}

static void limits_add(struct out *o, struct apim *m)
{
	struct replicas_numbers n;

	single_add(o, "gateway_limit_counters_evicted_total", counters_evicted(m),
		"Rate limit counters that were evicted early because the table was full.");
	if (!replicas_count(m, &n))
		return;
	family_begin(o, "gateway_limit_replicas",
		"Replicas that count limits together, this one included.");
	sample_add(o, n.here, "state", "here", NULL);
	sample_add(o, n.away, "state", "away", NULL);
	single_add(o, "gateway_limit_datagrams_refused_total", n.refused,
		"Datagrams rejected because of a wrong key or clock skew.");
	single_add(o, "gateway_quota_store_up", counters_are_stored(m),
		"1 if the last exchange of quota counts with the bus has succeeded, or none is needed.");
	single_add(o, "gateway_quota_store_full", counters_overflow_store(m),
		"1 if the bus has no room for some quota counts, which only the pods then have.");
	single_add(o, "gateway_limit_alone_total", n.alone,
		"Requests admitted without a reply from the replica that owns their counter.");
}

static void exports_add(struct out *o, const struct apim *m, const struct counters *c)
{
	single_add(o, "gateway_log_lines_lost_total", c->lines_lost,
		"Access log lines dropped because the pipe was full.");
	if (usage_counts_of(m)) {
		family_begin(o, "gateway_usage_requests_total",
			"Requests whose usage was published, or could not be.");
		sample_add(o, __atomic_load_n(&usage_counts_of(m)->published, __ATOMIC_RELAXED),
			"result", "published", NULL);
		sample_add(o, __atomic_load_n(&usage_counts_of(m)->lost, __ATOMIC_RELAXED),
			"result", "lost", NULL);
	}
	if (feature_is_on(m, FEATURE_TRACES)) {
		family_begin(o, "gateway_spans_total", "Spans that were exported or dropped.");
		sample_add(o, c->spans[SPANS_EXPORTED], "result", "exported", NULL);
		sample_add(o, c->spans[SPANS_DROPPED], "result", "dropped", NULL);
	}
}

static void process_add(struct out *o, const struct apim *m, const struct counters *c)
{
	if (feature_is_on(m, FEATURE_REVOCATION_POLL)) {
		single_add(o, "gateway_portal_list_age_seconds",
			(uint64_t)ngx_max(ngx_time() - (time_t)c->live.answered_s, 0),
			"Time since the portal last confirmed the list of revoked tokens and blocked APIs.");
		single_add(o, "gateway_portal_failures_total", c->live.failures,
			"Requests for that list that failed.");
	}
#if (NGX_STAT_STUB)
	family_begin(o, "gateway_connections", "Client connections.");
	sample_add(o, *ngx_stat_active, "state", "active", NULL);
	sample_add(o, *ngx_stat_waiting, "state", "idle", NULL);
#endif
	single_add(o, "gateway_draining", apim_is_ending(m),
		"1 while the gateway drains connections before it exits.");
	family_begin(o, "gateway_build_info", "Build information of this gateway.");
	sample_add(o, 1, "version", APIM_VERSION, "nginx", NGINX_VERSION, "contract",
		m->fingerprint, NULL);
}

ngx_int_t metrics_handler(ngx_http_request_t *r)
{
	struct apim *m = apim_of(r);
	struct ctx *ctx = ctx_ensure(r);
	const struct counters *c = numbers_of(m);
	struct out o;

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	if (!(r->method & (NGX_HTTP_GET | NGX_HTTP_HEAD)))
		return NGX_HTTP_NOT_ALLOWED;
	ctx->is_quiet = true;
	str_init(&o.text, ctx->arena, (size_t)1 << 30); /* the contract bounds it */
	/* api-svc reads this one, from the beginning of the response. */
	if (jwks_error(m)) {
		family_begin(&o, "gateway_issuer_keys_error",
			"The last fetch of an issuer's keys failed.");
		sample_add(&o, 1, "error", jwks_error(m), NULL);
	}
	limits_add(&o, m);
	requests_add(&o, m, c);
	failures_add(&o, m, c);
	overload_add(&o);
	reports_add(&o, m);
	backends_add(&o, m->contract, series_of(m)->backends);
	ejections_add(&o, m->contract, series_of(m)->backends);
	authorizations_add(&o, m, c);
	caches_add(&o, m, c);
	exports_add(&o, m, c);
	process_add(&o, m, c);
	return response_send(r, NGX_HTTP_OK, span_of("text/plain; version=0.0.4; charset=utf-8"),
		span_of(o.text.ptr));
}
