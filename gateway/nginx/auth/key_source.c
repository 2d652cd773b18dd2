#include "gateway/nginx/auth/key_source.h"

#include "gateway/core/auth/jwt/discovery.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/fetch/trust.h"
#include "lib/base/str.h"

enum {
	REFRESH_MS = 300 * 1000,
	MIN_INTERVAL_MS = 1000, /* between two fetches, however many unknown keys are asked for */
	FIRST_RETRY_MS = 1000,
	MAX_RETRY_MS = 15 * 1000,
	TIMEOUT_MS = 5000,
};

struct key_source {
	ngx_queue_t queue; /* must be first: links are cast to this struct */
	/* It is never empty. A fetch uses the connections of the first one's revision. */
	ngx_queue_t subscribers;
	X509_STORE *trust;     /* if NULL, the CAs of the subscribers' backends are used */
	struct arena *arena;   /* of one refresh */
	const char *url;       /* that is being fetched */
	struct fetch *call;    /* in progress */
	ngx_event_t timer;     /* of the next refresh */
	ngx_msec_t started_ms; /* of the last refresh */
	ngx_msec_t retry_ms;
	ngx_uint_t n_done;
	bool has_keys;	     /* if set, all subscribers have the same keys */
	ngx_queue_t waiting; /* requests with an unknown kid */
	char error[600];
};

static ngx_queue_t sources = { &sources, &sources };

static struct key_subscriber *first_subscriber(const struct key_source *source)
{
	return (struct key_subscriber *)source->subscribers.next;
}

static const struct contract_issuer *issuer_of(const struct key_source *source)
{
	return key_subscriber_issuer(first_subscriber(source));
}

static void subscriber_update(struct key_subscriber *s)
{
	const struct key_subscriber *first = first_subscriber(s->source);

	core_share_keys(s->apim->core, s->issuer, first->apim->core, first->issuer);
	s->has_keys = true;
}

/* ---- a refresh ---- */

static void refresh_schedule(struct key_source *source, ngx_msec_t ms)
{
	if (source->timer.timer_set)
		ngx_del_timer(&source->timer);
	source->timer.cancelable = 1;
	ngx_add_timer(&source->timer, ms);
}

/* Returns the time until another refresh may start. */
static ngx_msec_t pause_ms(const struct key_source *source)
{
	return MIN_INTERVAL_MS - ngx_min(ngx_current_msec - source->started_ms, MIN_INTERVAL_MS);
}

/* Schedules the next refresh as early as possible. An exiting worker stays for waiting requests. */
static void refresh_hasten(struct key_source *source)
{
	if (source->call)
		return;
	refresh_schedule(source, pause_ms(source));
	source->timer.cancelable = ngx_queue_empty(&source->waiting);
}

/* Ends a refresh. `why` is NULL if it succeeded. */
static void refresh_end(struct key_source *source, const char *why)
{
	source->n_done++;
	if (why) {
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0,
			"JWKS fetch failed for issuer \"%s\" at \"%s\": %s%s",
			issuer_of(source)->issuer, source->url, why,
			first_subscriber(source)->apim->member->log_suffix);
		(void)snprintf(
			source->error, sizeof(source->error), "%.250s: %.340s", source->url, why);
		refresh_schedule(source, source->retry_ms);
		source->retry_ms = ngx_min(2 * source->retry_ms, MAX_RETRY_MS);
	} else {
		source->retry_ms = FIRST_RETRY_MS;
		source->error[0] = '\0';
		source->has_keys = true;
		for (ngx_queue_t *q = source->subscribers.next; q != &source->subscribers;
			q = q->next)
			subscriber_update((struct key_subscriber *)q);
		refresh_schedule(source, REFRESH_MS);
	}
	request_resume_all(&source->waiting);
}

static bool response_is_ok(const struct answer *response, const char *why, struct err *err)
{
	if (!response)
		return err_set(err, ERR_UNAVAILABLE, "%s", why);
	return response->status == 200 ||
	       err_set(err, ERR_UNAVAILABLE, "the response status is %d, expected 200",
		       response->status);
}

static void url_get(struct key_source *source, const char *url, const char *headers,
	void (*done)(void *arg, const struct answer *response, const char *why))
{
	const struct key_subscriber *first = first_subscriber(source);
	struct contract_target *target = arena_alloc(source->arena, sizeof(*target));
	struct fetch_request request = {
		.to = { .target = target, .trust = source->trust },
		.method = "GET",
		.headers = headers,
		.max_bytes = JWKS_MAX_BYTES,
		.timeout_ms = TIMEOUT_MS,
		.done = done,
		.arg = source,
	};
	struct err err;

	source->url = arena_dup(source->arena, url);
	if (!jwks_url_parse(source->arena, source->url, target, &request.target, &err))
		abort(); /* the contract's loader or discovery_read has checked it */
	if (https_proxy_applies(first->proxy, target))
		request.to.proxy = first->proxy;
	source->call = fetch_start(first->apim, &request);
}

static void keys_on_response(void *arg, const struct answer *response, const char *why)
{
	struct key_source *source = arg;
	const struct key_subscriber *first = first_subscriber(source);
	struct err err = { .code = ERR_NONE };

	source->call = NULL;
	if (response_is_ok(response, why, &err) &&
		core_take_keys(first->apim->core, first->issuer, response->body.at,
			response->body.n, &err))
		ngx_log_error(NGX_LOG_NOTICE, ngx_cycle->log, 0, "JWKS of issuer \"%s\" loaded%s",
			issuer_of(source)->issuer, first->apim->member->log_suffix);
	refresh_end(source, err.code == ERR_NONE ? NULL : err.msg);
}

static void configuration_on_response(void *arg, const struct answer *response, const char *why)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct key_source *source = arg;
	struct err err;
	const char *url =
		response_is_ok(response, why, &err)
			? discovery_read(tmp, issuer_of(source)->issuer, response->body, &err)
			: NULL;

	source->call = NULL;
	if (url)
		url_get(source, url, JWKS_ACCEPT "\r\n", keys_on_response);
	else
		refresh_end(source, arena_printf(tmp, "OpenID discovery: %s", err.msg));
}

/* Discovery is repeated each time, so an issuer may move its keys. */
static void refresh_start(struct key_source *source)
{
	const struct contract_issuer *issuer = issuer_of(source);

	if (source->call)
		return;
	source->started_ms = ngx_current_msec;
	arena_reset(source->arena);
	if (issuer->uses_discovery)
		url_get(source, issuer->jwks_url, "Accept: application/json\r\n",
			configuration_on_response);
	else
		url_get(source, issuer->jwks_url, JWKS_ACCEPT "\r\n", keys_on_response);
}

/* Returns whether a revision that has not been replaced uses the source. */
static bool source_is_needed(const struct key_source *source)
{
	for (ngx_queue_t *q = source->subscribers.next; q != &source->subscribers; q = q->next)
		if (((struct key_subscriber *)q)->apim->retired_bytes == 0)
			return true;
	return false;
}

static void refresh_on_timer(ngx_event_t *ev)
{
	struct key_source *source = ev->data;

	if (!ngx_queue_empty(&source->waiting) || (!ngx_exiting && source_is_needed(source)))
		refresh_start(source);
}

/* ---- subscribers ---- */

bool key_subscribers_match(const struct key_subscriber *a, const struct key_subscriber *b)
{
	const struct contract_issuer *x = key_subscriber_issuer(a);
	const struct contract_issuer *y = key_subscriber_issuer(b);

	return str_eq(x->issuer, y->issuer) && str_eq(x->jwks_url, y->jwks_url) &&
	       x->uses_discovery == y->uses_discovery && str_eq(x->jwks_ca, y->jwks_ca);
}

/* Returns the source that the subscriber can share, or NULL. A source that only replaced revisions
 * use is no longer refreshed, so its keys may have been withdrawn. */
static struct key_source *source_find(const struct key_subscriber *s)
{
	for (ngx_queue_t *q = sources.next; q != &sources; q = q->next) {
		struct key_source *source = (struct key_source *)q;
		const struct key_subscriber *first = first_subscriber(source);

		if (key_subscribers_match(s, first) && source_is_needed(source) &&
			(source->trust ||
				trust_default_store(s->apim) == trust_default_store(first->apim)))
			return source;
	}
	return NULL;
}

static struct key_source *source_new(const struct contract_issuer *issuer, struct err *err)
{
	X509_STORE *trust = issuer->jwks_ca ? trust_store_new(issuer->jwks_ca) : NULL;
	struct key_source *source;

	if (issuer->jwks_ca && !trust) {
		(void)err_set(err, ERR_INVALID,
			"jwksCa of issuer \"%s\" contains no valid PEM certificate",
			issuer->issuer);
		return NULL;
	}
	source = malloc(sizeof(*source));
	if (!source)
		abort();
	*source = (struct key_source){
		.trust = trust,
		.arena = arena_new(),
		.timer = { .handler = refresh_on_timer, .data = source, .log = ngx_cycle->log },
		.started_ms = ngx_current_msec - MIN_INTERVAL_MS,
		.retry_ms = FIRST_RETRY_MS,
	};
	ngx_queue_init(&source->subscribers);
	ngx_queue_init(&source->waiting);
	ngx_queue_insert_tail(&sources, &source->queue);
	return source;
}

static void source_free(struct key_source *source)
{
	if (source->timer.timer_set)
		ngx_del_timer(&source->timer);
	ngx_queue_remove(&source->queue);
	arena_free(source->arena);
	X509_STORE_free(source->trust);
	free(source);
}

static void subscriber_remove(void *subscriber)
{
	struct key_subscriber *s = subscriber;
	struct key_source *source = s->source;

	/* The connection ends with this revision, so the next subscriber repeats the fetch. */
	if (source->call && s == first_subscriber(source)) {
		fetch_cancel(source->call);
		source->call = NULL;
		refresh_hasten(source);
	}
	ngx_queue_remove(&s->queue);
	if (ngx_queue_empty(&source->subscribers))
		source_free(source);
}

bool key_source_subscribe(struct key_subscriber *s, struct err *err)
{
	s->source = source_find(s);
	if (!s->source)
		s->source = source_new(key_subscriber_issuer(s), err);
	if (!s->source)
		return false;
	ngx_queue_insert_tail(&s->source->subscribers, &s->queue);
	arena_defer(s->apim->arena, subscriber_remove, s);
	if (s->source->has_keys)
		subscriber_update(s);
	else
		refresh_hasten(s->source);
	return true;
}

struct key_source_status key_source_get_status(const struct key_source *source)
{
	return (struct key_source_status){
		.n_done = source->n_done,
		.is_fetching = source->call != NULL,
		.error = source->error[0] ? source->error : NULL,
	};
}

void key_source_refresh(struct key_source *source)
{
	if (pause_ms(source) == 0)
		refresh_start(source);
}

void key_source_wait(struct key_source *source, struct ctx *ctx)
{
	request_wait(ctx, &source->waiting);
	refresh_hasten(source);
}
