/* Keeps a worker's state of the backends, and carries it over to each new revision of the
 * configuration. An endpoint is a group of URLs (targets) with a load balancer and circuit
 * breakers. A struct backend holds one target's IP addresses and idle connections. */
#include "gateway/nginx/proxy/backends.h"

#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/login.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "lib/base/map.h"

enum {
	LOOKUP_RETRY_MS = 1000,
	RECHECK_PAUSE_MS = 100, /* limits the lookups that callers can cause */
	/* Below the size of the idle pool, so that each address can keep a connection. */
	MAX_BALANCED_ADDRESSES = 64,
	MAX_TTL_S = 300,
	IDLE_MS = 4000, /* below the idle time-out of common servers (5 s and up) */
};

static ngx_msec_int_t ms_since(ngx_msec_t time_ms)
{
	return (ngx_msec_int_t)(ngx_current_msec - time_ms);
}

/* Adapts the idle pools to new addresses. Closes idle connections to addresses that the backend no
 * longer has. */
static void backend_update_pools(struct backend *b)
{
	/* With the pods' own addresses, the gateway chooses the pod itself. */
	b->idle.is_short_lived = b->is_service && addresses_are_of_one_host(&b->addresses);
	b->idle_grpc.is_short_lived = b->idle.is_short_lived;
	idle_prune(&b->idle, b->addresses.at, b->addresses.n);
	idle_prune(&b->idle_grpc, b->addresses.at, b->addresses.n);
}

static void backend_on_lookup(void *arg, const struct lookup_result *found)
{
	struct backend *b = arg;

	b->lookup_at =
		ngx_current_msec +
		(ngx_msec_t)ngx_max(ngx_min(found->ttl_s, MAX_TTL_S) * 1000, LOOKUP_RETRY_MS);
	if (b->is_rechecking)
		b->checked_at = ngx_current_msec;
	b->is_rechecking = false;
	b->has_failed = found->n == 0;
	b->lookup_state = found->state;
	if (b->has_failed) {
		ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0,
			"DNS lookup for backend \"%s\" failed: %s%s", b->lookup.host,
			ngx_resolver_strerror(found->state), b->member->log_suffix);
		/* DNS works, and the Service is gone or has no ready pod. */
		if (b->is_service && found->state == NGX_RESOLVE_NXDOMAIN &&
			ms_since(b->expires_at) > LOOKUP_GRACE_MS)
			addresses_clear(&b->addresses);
	} else {
		/* Sessions need all addresses, because name servers shuffle them. */
		const size_t n =
			b->has_sessions ? found->n : ngx_min(found->n, MAX_BALANCED_ADDRESSES);

		/* The last argument lets addresses that were already known keep their state. */
		addresses_set(&b->addresses, found->addresses, n, &b->addresses);
		b->expires_at = b->lookup_at;
		b->is_service = found->is_service;
	}
	backend_update_pools(b);
	request_resume_all(&b->waiting);
}

void backend_expire(struct backend *b)
{
	if (!b->has_failed && ms_since(b->lookup_at) < 0)
		b->lookup_at = ngx_current_msec;
}

bool backend_recheck(struct backend *b)
{
	if (b->has_failed || ms_since(b->checked_at) < RECHECK_PAUSE_MS)
		return false;
	b->is_rechecking = true;
	if (!b->lookup.running) {
		compat_resolver_forget(b->lookup.resolver, b->lookup.names[b->lookup.asked]);
		lookup_start(&b->lookup);
	}
	return b->lookup.running != NULL;
}

/* Starts the DNS lookups that are due for the request's endpoint. Returns a backend whose lookup
 * the request must wait for, or NULL if it can proceed. */
struct backend *backends_refresh(struct apim *m, const struct verdict *v)
{
	const struct contract_endpoint *e = v->endpoint;
	struct backend *resolving = NULL, *retrying = NULL;
	bool is_any_known = false;

	for (size_t i = 0; i < e->n_urls; i++) {
		struct backend *b = &upstreams_of(m)->backends[e->targets[i]];

		/* A matching `when` rule uses only its own URL. Otherwise, all URLs with a share of
		 * the calls are used. */
		if (v->when ? i != v->when->url : !endpoint_url_has_share(e, i))
			continue; /* an unused backend's name may no longer exist */
		if (!b->lookup.running && ms_since(b->lookup_at) >= 0)
			lookup_start(&b->lookup);
		is_any_known |= b->addresses.n > 0;
		if (!b->lookup.running ||
			(b->addresses.n > 0 && ms_since(b->lookup_at) <= LOOKUP_GRACE_MS))
			continue;
		if (b->has_failed && b->addresses.n == 0)
			retrying = b;
		else
			resolving = b;
	}
	/* The request waits for a backend's first lookup, and for the first after a quiet time. It
	 * waits for the retry of a failed lookup only if no backend has an address. */
	if (resolving)
		return resolving;
	return is_any_known ? NULL : retrying;
}

static void endpoint_start(struct arena *a, struct endpoint *e, const struct contract_endpoint *c)
{
	for (struct health *h = e->health; h < e->health + PROTOCOLS; h++) {
		balance_init(&h->balance, c);
		h->ejection = ejection_new(a, c);
		if (c->breaker) {
			h->breaker = arena_alloc(a, sizeof(*h->breaker));
			breaker_init(h->breaker, c->breaker);
		}
	}
	if (c->username)
		e->login = span_of(login_basic_header(a, c->username, c->password));
}

static void backend_unload(void *backend)
{
	struct backend *b = backend;

	lookup_cancel(&b->lookup);
	addresses_clear(&b->addresses);
	backend_update_pools(b);
}

bool backends_load(struct apim *m, struct err *err)
{
	const struct contract *c = m->contract;

	m->features[FEATURE_UPSTREAM] = arena_alloc(m->arena, sizeof(struct upstreams));
	upstreams_of(m)->endpoints =
		arena_alloc(m->arena, (c->n_endpoints + 1) * sizeof(*upstreams_of(m)->endpoints));
	upstreams_of(m)->backends =
		arena_alloc(m->arena, (c->n_targets + 1) * sizeof(*upstreams_of(m)->backends));
	for (size_t i = 0; i < c->n_endpoints; i++) {
		const struct contract_endpoint *e = &c->endpoints[i];

		endpoint_start(m->arena, &upstreams_of(m)->endpoints[i], e);
		for (size_t k = 0; e->affinity && k < e->n_urls; k++)
			upstreams_of(m)->backends[e->targets[k]].has_sessions = true;
	}
	for (size_t i = 0; i < c->n_targets; i++) {
		struct backend *b = &upstreams_of(m)->backends[i];

		b->member = m->member;
		b->lookup = (struct lookup){ .done = backend_on_lookup,
			.arg = b,
			.timeout_ms = LOOKUP_TIMEOUT_MS,
			.port = c->targets[i].port };
		lookup_init(&b->lookup, m->arena, m, c->targets[i].host);
		b->lookup_at = ngx_current_msec;
		ngx_queue_init(&b->waiting);
		idle_init(&b->idle, IDLE_MS);
		idle_init(&b->idle_grpc, IDLE_MS);
		arena_defer(m->arena, backend_unload, b);
		if (!c->targets[i].client)
			continue;
		b->certificate = client_certificate_load(m->arena, c->targets[i].client);
		if (!b->certificate)
			return err_set(err, ERR_INVALID,
				"cannot load the client certificate for backend %s",
				c->targets[i].url);
	}
	return true;
}

static struct span endpoint_key(struct arena *a, const struct contract_endpoint *e)
{
	const char *key = span_of(e->name).at; /* "" if the name is NULL */

	for (size_t i = 0; i < e->n_urls; i++)
		key = arena_printf(a, "%s\n%s", key, e->urls[i]);
	return span_of(key);
}

/* Copies the state of load balancing, circuit breakers and ejections from the old revision, for
 * each endpoint whose name and URLs are unchanged. */
static void endpoints_inherit(const struct apim *m, const struct apim *old)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct map known = { 0 };

	for (size_t i = 0; i < old->contract->n_endpoints; i++)
		map_set(tmp, &known, endpoint_key(tmp, &old->contract->endpoints[i]),
			&upstreams_of(old)->endpoints[i]);
	for (size_t i = 0; i < m->contract->n_endpoints; i++) {
		const struct endpoint *from =
			map_get(&known, endpoint_key(tmp, &m->contract->endpoints[i]));
		struct health *to = upstreams_of(m)->endpoints[i].health;

		for (size_t k = 0; from && k < PROTOCOLS; k++) {
			balance_inherit(&to[k].balance, &from->health[k].balance);
			if (to[k].breaker && from->health[k].breaker)
				breaker_inherit(to[k].breaker, from->health[k].breaker);
			if (to[k].ejection && from->health[k].ejection)
				ejection_inherit(to[k].ejection, from->health[k].ejection);
		}
	}
}

/* Publishes this worker's ejected targets in the metrics, or clears them if the revision no longer
 * serves. */
static void ejections_publish(const struct apim *m, bool is_serving)
{
	for (size_t i = 0; i < m->contract->n_endpoints; i++) {
		const struct contract_endpoint *e = &m->contract->endpoints[i];
		const struct health *health = upstreams_of(m)->endpoints[i].health;

		if (!e->ejection)
			continue;
		for (size_t target = 0; target < e->n_urls; target++)
			for (size_t protocol = 0; protocol < PROTOCOLS; protocol++) {
				const int64_t until_ms =
					ejection_until_ms(health[protocol].ejection, target);

				if (until_ms > (int64_t)ngx_current_msec)
					metrics_ejected_until(
						m, e->targets[target], is_serving ? until_ms : 0);
			}
	}
}

void backends_replace(struct apim *m, struct apim *old)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct map known = { 0 };

	for (size_t i = 0; i < old->contract->n_targets; i++)
		map_set(tmp, &known, span_of(old->contract->targets[i].url),
			&upstreams_of(old)->backends[i]);
	for (size_t i = 0; i < m->contract->n_targets; i++) {
		struct backend *from = map_get(&known, span_of(m->contract->targets[i].url));
		struct backend *to = &upstreams_of(m)->backends[i];

		if (!from)
			continue;
		addresses_set(
			&to->addresses, from->addresses.at, from->addresses.n, &from->addresses);
		to->has_failed = from->has_failed;
		to->lookup_state = from->lookup_state;
		to->is_service = from->is_service;
		to->expires_at = from->expires_at;
		if (ms_since(from->lookup_at) > 0)
			to->lookup_at = from->lookup_at;
		backend_update_pools(to);
		idle_prune(&from->idle, NULL, 0);
		idle_prune(&from->idle_grpc, NULL, 0);
	}
	endpoints_inherit(m, old);
	ejections_publish(old, false);
	ejections_publish(m, true);
}

void backends_report(const struct apim *m, const struct contract_endpoint *e, size_t target,
	enum ejection_change change)
{
	const char *url = e->urls[target];
	const uint32_t seconds = e->ejection->seconds;

	if (change == EJECTION_ENDED) {
		ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0,
			"backend \"%s\" is no longer ejected: its trial has succeeded%s", url,
			m->member->log_suffix);
		return;
	}
	if (change == EJECTION_BEGUN) {
		ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0,
			"backend \"%s\" is ejected for %uD s after %uD failures in a row%s", url,
			seconds, e->ejection->failures, m->member->log_suffix);
	} else {
		ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0,
			"backend \"%s\" is ejected for %uD s more: its trial has failed%s", url,
			seconds, m->member->log_suffix);
	}
	metrics_ejection(m, e->targets[target]);
	metrics_ejected_until(
		m, e->targets[target], (int64_t)ngx_current_msec + (int64_t)seconds * 1000);
}
