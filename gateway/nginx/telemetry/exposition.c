#include "gateway/nginx/telemetry/exposition.h"

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/method.h"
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
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/nginx/telemetry/usage.h"
#include "gateway/shared/text.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/base/version.h"

/* By enum hook_outcome. */
static const char *const hook_results[HOOK_OUTCOMES] = { "ok", "answered", "failed", "time",
	"memory" };

static const char *const upstream_errors[UPSTREAM_ERRORS] = { "name", "connect", "timeout" };

static const char *const classes[STATUS_CLASSES] = { "1xx", "2xx", "3xx", "4xx", "5xx" };

/* ---- the text ---- */

struct out {
	struct str text;
	const char *name;   /* of the family that is being written */
	const char *member; /* the value of that label, or NULL */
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
	char before = o->member ? ',' : '{';
	va_list ap;

	str_add(&o->text, o->name);
	if (o->member) /* an API's name needs no escapes */
		str_addf(&o->text, "{member=\"%s\"", o->member);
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

/* Appends the milliseconds to the last sample, which has the whole seconds. */
static void fraction_add(struct out *o, uint64_t ms)
{
	str_cut(&o->text, o->text.len - 1);
	str_addf(&o->text, ".%03u\n", (unsigned int)(ms % 1000));
}

static void seconds_add(struct out *o, uint64_t ms)
{
	sample_add(o, ms / 1000, NULL);
	fraction_add(o, ms);
}

/* ---- the series of a member ---- */

static void issuer_error_add(struct out *o, const struct apim *m)
{
	if (jwks_error(m))
		sample_add(o, 1, "error", jwks_error(m), NULL);
}

static void store_up_add(struct out *o, const struct apim *m)
{
	if (replicas_of(m))
		sample_add(o, counters_are_stored(m), NULL);
}

static void store_full_add(struct out *o, const struct apim *m)
{
	if (replicas_of(m))
		sample_add(o, counters_overflow_store(m), NULL);
}

static void shared_counters_add(struct out *o, const struct apim *m)
{
	uint64_t n;

	if (counters_count_shared(m, &n))
		sample_add(o, n, NULL);
}

static bool operation_was_called(const union series *series)
{
	for (size_t i = 0; i < STATUS_CLASSES; i++)
		if (series->operation.requests[i] > 0)
			return true;
	return false;
}

/* Prometheus' rate() ignores the first value of a series, so an operation's first call also starts
 * the usual classes at 0. Operations without calls have no series, because an API may have
 * thousands of them. */
static void operation_requests_add(struct out *o, const struct contract_api *api,
	const char *operation, const union series *series)
{
	static const bool is_usual[STATUS_CLASSES] = { false, true, false, true, true };
	const ngx_atomic_t *n = series->operation.requests;
	const bool was_called = operation_was_called(series);

	for (size_t i = 0; i < STATUS_CLASSES; i++)
		if (n[i] > 0 || (was_called && is_usual[i]))
			sample_add(o, n[i], "api", api ? api->title : "", "version",
				api ? api->version : "", "operation", operation, "status",
				classes[i], NULL);
}

static void operation_seconds_add(struct out *o, const struct contract_api *api,
	const char *operation, const union series *series)
{
	const uint64_t ms = series->operation.ms;

	if (!operation_was_called(series))
		return;
	sample_add(o, ms / 1000, "api", api->title, "version", api->version, "operation", operation,
		NULL);
	fraction_add(o, ms);
}

static void operation_reports_add(struct out *o, const struct contract_api *api,
	const char *operation, const union series *series)
{
	const ngx_atomic_t *n = series->operation.reports;

	for (size_t i = 0; i < 2; i++)
		if (n[i] > 0)
			sample_add(o, n[i], "api", api->title, "version", api->version, "operation",
				operation, "phase", i ? "response" : "request", NULL);
}

/* Returns any of the path's operations for other methods, which share one series, or NULL. */
static const struct contract_operation *other_operation_find(const struct contract_path *p)
{
	for (size_t i = 0; i < p->n_operations; i++)
		if (method_is_other(p->operations[i].method))
			return &p->operations[i];
	return p->other;
}

static void operations_add(struct out *o, const struct apim *m,
	void (*add)(struct out *o, const struct contract_api *api, const char *operation,
		const union series *series))
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct contract *c = m->contract;
	union series *const *series = series_of(m)->operations;

	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths;
			p++) {
			const struct contract_operation *other = other_operation_find(p);

			for (size_t i = 0; i < p->n_operations; i++)
				if (!method_is_other(p->operations[i].method))
					add(o, api, p->operations[i].id,
						series[p->operations[i].number]);
			if (other)
				add(o, api,
					arena_printf(tmp, "%s %s", method_name(METHOD_OTHER),
						p->template),
					series[other->number]);
		}
}

static void requests_add(struct out *o, const struct apim *m)
{
	operations_add(o, m, operation_requests_add);
	operation_requests_add(o, NULL, "", series_of(m)->operations[m->contract->n_operations]);
}

static void request_seconds_add(struct out *o, const struct apim *m)
{
	operations_add(o, m, operation_seconds_add);
}

static void responses_add(struct out *o, const struct apim *m)
{
	for (size_t i = 0; i < STATUS_CLASSES; i++)
		sample_add(o, series_of(m)->member->responses[i], "status", classes[i], NULL);
}

static void reports_add(struct out *o, const struct apim *m)
{
	operations_add(o, m, operation_reports_add);
}

static void durations_add(struct out *o, const struct apim *m)
{
	const struct member_series *c = series_of(m)->member;
	uint64_t sum = 0;

	o->name = "gateway_request_duration_seconds_bucket";
	for (size_t i = 0; i < DURATION_BUCKETS; i++) {
		sum += c->duration[i];
		sample_add(o, sum, "le",
			arena_printf(o->text.arena, "%g", (double)metrics_buckets_ms[i] / 1000),
			NULL);
	}
	sum += c->duration[DURATION_BUCKETS];
	sample_add(o, sum, "le", "+Inf", NULL);
	o->name = "gateway_request_duration_seconds_sum";
	seconds_add(o, c->duration_ms);
	o->name = "gateway_request_duration_seconds_count";
	sample_add(o, sum, NULL);
}

static void faults_add(struct out *o, const struct apim *m)
{
	const ngx_atomic_t *n = series_of(m)->member->faults;

	for (size_t i = 0; i < n_faults; i++)
		sample_add(
			o, n[i], "code", arena_printf(o->text.arena, "%d", faults[i].code), NULL);
}

static void upstream_errors_add(struct out *o, const struct apim *m)
{
	for (size_t i = 0; i < UPSTREAM_ERRORS; i++)
		sample_add(o, series_of(m)->member->upstream[i], "kind", upstream_errors[i], NULL);
}

static void budgets_add(struct out *o, const struct apim *m)
{
	static const char *const steps[BUDGET_KINDS] = { "handshake", "login", "validation",
		"refusal", "hook" };

	for (size_t i = 0; i < BUDGET_KINDS; i++)
		sample_add(o, series_of(m)->member->over_budget[i], "step", steps[i], NULL);
}

static void hook_runs_add(struct out *o, const struct apim *m)
{
	if (!feature_is_on(m, FEATURE_HOOKS))
		return;
	for (size_t phase = 0; phase < 2; phase++)
		for (size_t i = 0; i < HOOK_OUTCOMES; i++)
			if (phase == 0 || i != HOOK_ANSWERED)
				sample_add(o, series_of(m)->member->hooks[phase][i], "phase",
					phase ? "response" : "request", "result", hook_results[i],
					NULL);
}

static bool endpoint_ejects(const struct contract_endpoint *e)
{
	return e->ejection != NULL;
}

/* Returns for each target whether such an endpoint has it. */
static const bool *targets_select(struct arena *a, const struct contract *c,
	bool (*is_wanted)(const struct contract_endpoint *e))
{
	bool *selected = arena_alloc(a, c->n_targets + 1);

	for (size_t i = 0; i < c->n_endpoints; i++)
		for (size_t k = 0; is_wanted(&c->endpoints[i]) && k < c->endpoints[i].n_urls; k++)
			selected[c->endpoints[i].targets[k]] = true;
	return selected;
}

/* A backend has all its samples from the start, so that rates begin at 0. */
static void attempts_add(struct out *o, const struct apim *m)
{
	const struct contract *c = m->contract;
	const bool *is_shown = targets_select(o->text.arena, c, endpoint_is_metered);
	union series *const *series = series_of(m)->backends;

	for (size_t i = 0; i < c->n_targets; i++)
		for (size_t k = 0; is_shown[i] && k <= STATUS_CLASSES; k++)
			sample_add(o, series[i]->backend.attempts[k], "backend", c->targets[i].url,
				"status", k > 0 ? classes[k - 1] : "error", NULL);
}

static void attempt_seconds_add(struct out *o, const struct apim *m)
{
	const struct contract *c = m->contract;
	const bool *is_shown = targets_select(o->text.arena, c, endpoint_is_metered);
	union series *const *series = series_of(m)->backends;

	for (size_t i = 0; i < c->n_targets; i++) {
		const uint64_t ms = series[i]->backend.ms;

		if (!is_shown[i])
			continue;
		sample_add(o, ms / 1000, "backend", c->targets[i].url, NULL);
		fraction_add(o, ms);
	}
}

static void ejections_add(struct out *o, const struct apim *m)
{
	const struct contract *c = m->contract;
	const bool *is_shown = targets_select(o->text.arena, c, endpoint_ejects);
	union series *const *series = series_of(m)->backends;

	for (size_t i = 0; i < c->n_targets; i++)
		if (is_shown[i])
			sample_add(o, series[i]->backend.ejections, "backend", c->targets[i].url,
				NULL);
}

static void ejected_add(struct out *o, const struct apim *m)
{
	const struct contract *c = m->contract;
	const bool *is_shown = targets_select(o->text.arena, c, endpoint_ejects);
	union series *const *series = series_of(m)->backends;

	for (size_t i = 0; i < c->n_targets; i++)
		if (is_shown[i])
			sample_add(o, series[i]->backend.ejected_until_ms > ngx_current_msec,
				"backend", c->targets[i].url, NULL);
}

static void authorizations_add(struct out *o, const struct apim *m)
{
	static const char *const results[AUTHORIZATION_OUTCOMES] = { "failed", "denied",
		"allowed" };

	if (!feature_is_on(m, FEATURE_AUTHORIZATION))
		return;
	for (size_t i = 0; i < AUTHORIZATION_OUTCOMES; i++)
		sample_add(o, series_of(m)->member->authorizations[i], "result", results[i], NULL);
}

static void authorization_seconds_add(struct out *o, const struct apim *m)
{
	if (feature_is_on(m, FEATURE_AUTHORIZATION))
		seconds_add(o, series_of(m)->member->authorization_ms);
}

static void token_cache_add(struct out *o, const struct apim *m)
{
	sample_add(o, series_of(m)->member->cache_hits, "result", "hit", NULL);
	sample_add(o, series_of(m)->member->cache_misses, "result", "miss", NULL);
}

static void response_cache_add(struct out *o, const struct apim *m)
{
	const struct contract_api *apis = m->contract->apis;

	for (size_t i = 0; i < m->contract->n_apis; i++)
		for (size_t k = 0; apis[i].caches_responses && k < 2; k++)
			sample_add(o, series_of(m)->apis[i]->api.responses[k], "api", apis[i].title,
				"version", apis[i].version, "result", k ? "miss" : "hit", NULL);
}

static void costs_add(struct out *o, const struct apim *m)
{
	const struct contract_api *apis = m->contract->apis;

	for (size_t i = 0; i < m->contract->n_apis; i++)
		for (size_t k = 0; apis[i].cost != COST_NOWHERE && k < 2; k++)
			sample_add(o, series_of(m)->apis[i]->api.cost[k], "api", apis[i].title,
				"version", apis[i].version, "source", k ? "estimated" : "reported",
				NULL);
}

static void missing_costs_add(struct out *o, const struct apim *m)
{
	const struct contract_api *apis = m->contract->apis;

	for (size_t i = 0; i < m->contract->n_apis; i++)
		if (apis[i].cost != COST_NOWHERE)
			sample_add(o, series_of(m)->apis[i]->api.missing_costs, "api",
				apis[i].title, "version", apis[i].version, NULL);
}

static void member_info_add(struct out *o, const struct apim *m)
{
	if (o->member)
		sample_add(o, 1, "contract", m->fingerprint, NULL);
}

static const struct family {
	const char *name;
	void (*add)(struct out *o, const struct apim *m);
	const char *help;
	bool is_always_declared; /* even while it has no samples */
} member_families[] = {
	{ "gateway_issuer_keys_error", issuer_error_add,
		.help = "The last fetch of an issuer's keys failed." },
	{ "gateway_quota_store_up", store_up_add,
		.help = "1 if the last exchange of quota counts with the bus has succeeded, or none is needed." },
	{ "gateway_quota_store_full", store_full_add,
		.help = "1 if the bus has no room for some quota counts, which only the pods then have." },
	{ "gateway_quota_shared_counters", shared_counters_add,
		.help = "The namespace's stored counters of plans with countTogether." },
	{ "gateway_requests_total", requests_add,
		.help = "Requests by operation and status class. Label api is absent if no operation matched.",
		.is_always_declared = true },
	{ "gateway_operation_seconds_total", request_seconds_add,
		.help = "The total duration of the requests of each operation or route." },
	{ "gateway_responses_total", responses_add,
		.help = "Responses of all operations together, by status class. Each class starts at 0." },
	{ "gateway_request_duration_seconds", durations_add,
		.help = "Time from the first byte of the request to the last byte of the response." },
	{ "gateway_faults_total", faults_add,
		.help = "Error responses that the gateway generated, by fault code." },
	{ "gateway_upstream_errors_total", upstream_errors_add,
		.help = "Requests that failed because of their backend." },
	{ "gateway_client_budget_exceeded_total", budgets_add,
		.help = "Operations that were delayed or denied because the client had used up its budget." },
	{ "gateway_hooks_total", hook_runs_add, .help = "Hook runs, by outcome." },
	{ "gateway_violations_reported_total", reports_add,
		.help = "Requests and responses that violate the API's document, and were let pass.",
		.is_always_declared = true },
	{ "gateway_backend_requests_total", attempts_add,
		.help = "Attempts at each backend, by status class. Status error: there was no response." },
	{ "gateway_backend_seconds_total", attempt_seconds_add, .help = "Time of these attempts." },
	{ "gateway_backend_ejections_total", ejections_add,
		.help = "Ejections of each backend by a worker, also after a failed trial." },
	{ "gateway_backend_ejected", ejected_add, .help = "1 while a worker skips the backend." },
	{ "gateway_authorizations_total", authorizations_add,
		.help = "Calls to authorization services, by result." },
	{ "gateway_authorization_seconds_total", authorization_seconds_add,
		.help = "The time of those calls." },
	{ "gateway_token_cache_total", token_cache_add,
		.help = "Accepted tokens that were in the cache (hit) or had their signature verified (miss)." },
	{ "gateway_response_cache_total", response_cache_add,
		.help = "Requests to APIs with a response cache: served from it (hit) or by the backend (miss)." },
	{ "gateway_cost_total", costs_add,
		.help = "The cost of calls, as the backend reported it or as the gateway estimated it." },
	{ "gateway_cost_missing_total", missing_costs_add,
		.help = "Successful responses that reported no cost, and were therefore free." },
	{ "gateway_member_info", member_info_add,
		.help = "The members of a shared gateway, and their contracts." },
};

/* Writes a family for all these revisions, since the format requires its samples in one group. */
static void family_add(
	struct out *o, const struct family *f, const struct vec *revisions, bool is_labelled)
{
	const size_t start = o->text.len;
	size_t samples_start;

	family_begin(o, f->name, f->help);
	samples_start = o->text.len;
	vec_foreach (const struct apim *, m, revisions) {
		o->member = is_labelled ? m->member->name : NULL;
		f->add(o, m);
	}
	o->member = NULL;
	if (o->text.len == samples_start && !f->is_always_declared)
		str_cut(&o->text, start);
}

/* Returns whether the query "api=NAME" selects the revision. A dedicated gateway's API has any
 * name. */
static bool revision_is_named(const struct apim *m, struct span name)
{
	return m->member->name ? span_is(name, m->member->name) : m->contract->n_apis > 0;
}

static void members_add(struct out *o, ngx_http_request_t *r)
{
	static u_char parameter[] = "api";
	ngx_str_t name;
	const bool wants_all = ngx_http_arg(r, parameter, sizeof(parameter) - 1, &name) != NGX_OK;
	struct vec revisions = { 0 };

	for (struct apim *m = apim_root_of(r)->next; m; m = m->next)
		if (apim_is_current(m) && (wants_all || revision_is_named(m, span_of_ngx(&name))))
			vec_add(o->text.arena, &revisions, m);
	for (size_t i = 0; i < ARRAY_LEN(member_families); i++)
		family_add(o, &member_families[i], &revisions, wants_all);
}

/* ---- the series of the pod ---- */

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
	single_add(o, "gateway_memory_budget_bytes", pod_memory_budget(),
		"Memory for held bodies and replaced revisions.");
	single_add(o, "gateway_memory_budget_used_bytes", pod_memory_used(),
		"The part of that memory that is in use.");
	single_add(o, "gateway_memory_used_bytes", (uint64_t)footprint_measure(),
		"Anonymous and shared memory of the gateway's processes, and their sockets.");
	single_add(o, "gateway_memory_limit_bytes", (uint64_t)headroom.limit,
		"The memory limit, or 0 if there is none.");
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
	single_add(o, "gateway_limit_alone_total", n.alone,
		"Requests admitted without a reply from the replica that owns their counter.");
}

static void exports_add(struct out *o, const struct apim *m, const struct pod_series *c)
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

static void process_add(struct out *o, const struct apim *m, const struct pod_series *c)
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
	const struct pod_series *c = metrics_of_pod(m);
	struct out o = { 0 };

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	if (!(r->method & (NGX_HTTP_GET | NGX_HTTP_HEAD)))
		return NGX_HTTP_NOT_ALLOWED;
	ctx->is_quiet = true;
	str_init(&o.text, ctx->arena, (size_t)1 << 30); /* the contract bounds it */
	/* api-svc reads only the beginning, which has the replicas and the issuers' errors. */
	limits_add(&o, m);
	members_add(&o, r);
	overload_add(&o);
	exports_add(&o, m, c);
	process_add(&o, m, c);
	return response_send(r, NGX_HTTP_OK, span_of("text/plain; version=0.0.4; charset=utf-8"),
		span_of(o.text.ptr));
}
