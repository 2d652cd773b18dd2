#include "gateway/nginx/auth/jwks.h"

#include "gateway/core/auth/jwt/discovery.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/fetch/trust.h"
#include "lib/base/str.h"

enum {
	REFRESH_MS = 300 * 1000,
	LEAST_MS = 1000, /* between two fetches, whatever tokens say */
	FIRST_RETRY_MS = 1000,
	LONGEST_RETRY_MS = 15 * 1000,
	TIMEOUT_MS = 5000,
};

struct fetcher {
	struct apim *apim;
	size_t issuer;
	X509_STORE *trust;   /* NULL: what backends' certificates may lead to */
	struct arena *arena; /* of one refresh */
	const char *url;     /* that is being fetched */
	struct fetch *call;  /* in progress */
	ngx_event_t timer;   /* of the next one */
	ngx_msec_t started;  /* the last one */
	ngx_msec_t retry_ms;
	ngx_uint_t n_done; /* fetches */
	bool has_keys;
	ngx_queue_t waiting; /* requests with an unknown kid */
	char error[600];     /* of the last fetch, with the URL; empty: none */
};

struct fetchers {
	size_t n;
	struct fetcher *at;
	const char *first_issuer; /* the portal, whose keys the gateway starts with; NULL: none */
	const char *first_keys;
	const struct https_proxy *proxy; /* NULL: none */
};

/* A request waits for one fetch of one issuer. */
struct awaited {
	const struct contract_issuer *issuer;
	ngx_uint_t fetch; /* its number */
};

static struct fetchers *fetchers_of(const struct apim *m)
{
	return m->features[FEATURE_JWKS];
}

static const struct contract_issuer *issuer_of(const struct fetcher *f)
{
	return &f->apim->contract->issuers[f->issuer];
}

static void plan(struct fetcher *f, ngx_msec_t ms)
{
	if (f->timer.timer_set)
		ngx_del_timer(&f->timer);
	f->timer.cancelable = 1;
	ngx_add_timer(&f->timer, ms);
}

/* Ends a refresh. why is NULL if it succeeded. */
static void refresh_end(struct fetcher *f, const char *why)
{
	f->n_done++;
	if (why) {
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0,
			"JWKS fetch failed for issuer \"%s\" at \"%s\": %s%s", issuer_of(f)->issuer,
			f->url, why, f->apim->member->log_suffix);
		(void)snprintf(f->error, sizeof(f->error), "%.250s: %.340s", f->url, why);
		plan(f, f->retry_ms);
		f->retry_ms = ngx_min(2 * f->retry_ms, LONGEST_RETRY_MS);
	} else {
		f->retry_ms = FIRST_RETRY_MS;
		f->error[0] = '\0';
		f->has_keys = true;
		plan(f, REFRESH_MS);
	}
	request_resume_all(&f->waiting);
}

static bool response_is_ok(const struct answer *response, const char *why, struct err *err)
{
	if (!response)
		return err_set(err, ERR_UNAVAILABLE, "%s", why);
	return response->status == 200 ||
	       err_set(err, ERR_UNAVAILABLE, "the response status is %d, expected 200",
		       response->status);
}

static void url_get(struct fetcher *f, const char *url, const char *headers,
	void (*done)(void *arg, const struct answer *response, const char *why))
{
	struct contract_target *target = arena_alloc(f->arena, sizeof(*target));
	struct fetch_request request = {
		.to = { .target = target, .trust = f->trust },
		.method = "GET",
		.headers = headers,
		.max_bytes = JWKS_MAX_BYTES,
		.timeout_ms = TIMEOUT_MS,
		.done = done,
		.arg = f,
	};
	struct err err;

	f->url = url;
	if (!jwks_url_parse(f->arena, url, target, &request.target, &err))
		abort(); /* the contract's loader or discovery_read has checked it */
	if (https_proxy_applies(fetchers_of(f->apim)->proxy, target) &&
		!str_eq(issuer_of(f)->issuer, fetchers_of(f->apim)->first_issuer))
		request.to.proxy = fetchers_of(f->apim)->proxy;
	f->call = fetch_start(f->apim, &request);
}

static void keys_on_response(void *fetcher, const struct answer *response, const char *why)
{
	struct fetcher *f = fetcher;
	struct err err = { .code = ERR_NONE };

	f->call = NULL;
	if (response_is_ok(response, why, &err) &&
		core_take_keys(f->apim->core, f->issuer, response->body.at, response->body.n, &err))
		ngx_log_error(NGX_LOG_NOTICE, ngx_cycle->log, 0, "JWKS of issuer \"%s\" loaded%s",
			issuer_of(f)->issuer, f->apim->member->log_suffix);
	refresh_end(f, err.code == ERR_NONE ? NULL : err.msg);
}

static void configuration_on_response(void *fetcher, const struct answer *response, const char *why)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct fetcher *f = fetcher;
	struct err err;
	const char *url = response_is_ok(response, why, &err)
				  ? discovery_read(tmp, issuer_of(f)->issuer, response->body, &err)
				  : NULL;

	f->call = NULL;
	if (url)
		url_get(f, arena_dup(f->arena, url), JWKS_ACCEPT "\r\n", keys_on_response);
	else
		refresh_end(f, arena_printf(tmp, "OpenID discovery: %s", err.msg));
}

/* Discovery is repeated each time, so an issuer may move its keys. */
static void refresh_start(struct fetcher *f)
{
	const struct contract_issuer *s = issuer_of(f);

	if (f->call)
		return;
	f->started = ngx_current_msec;
	arena_reset(f->arena);
	if (s->uses_discovery)
		url_get(f, s->jwks_url, "Accept: application/json\r\n", configuration_on_response);
	else
		url_get(f, s->jwks_url, JWKS_ACCEPT "\r\n", keys_on_response);
}

/* A pod that starts while the portal is away has its keys all the same. */
static void take_first_keys(struct fetcher *f)
{
	const struct apim *m = f->apim;
	struct err err = { .code = ERR_NONE };

	if (!str_eq(issuer_of(f)->issuer, fetchers_of(m)->first_issuer))
		return;
	f->has_keys = true;
	if (!core_take_keys(m->core, f->issuer, fetchers_of(m)->first_keys,
		    strlen(fetchers_of(m)->first_keys), &err) &&
		err.code != ERR_NONE)
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "PORTAL_KEYS: %s", err.msg);
}

static void on_timer(ngx_event_t *ev)
{
	struct fetcher *f = ev->data;

	/* A timer that cannot be cancelled has a request waiting for it. */
	if (!ev->cancelable || (!ngx_exiting && f->apim->retired_bytes == 0))
		refresh_start(f);
}

/* Reads a variable that has two spellings. As in curl, the one in lower case wins. */
static const char *variable_get(const char *lower, const char *upper)
{
	return getenv(str_empty(getenv(lower)) ? upper : lower);
}

/* ---- for the rest of the module ---- */

bool jwks_configure(ngx_conf_t *cf UNUSED, struct apim *m)
{
	struct fetchers *all = arena_alloc(m->arena, sizeof(*all));
	const char *issuer = getenv("PORTAL_ISSUER");
	const char *keys = getenv("PORTAL_KEYS");

	if (!str_empty(issuer) && !str_empty(keys)) {
		all->first_issuer = arena_dup(m->arena, issuer);
		all->first_keys = arena_dup(m->arena, keys);
	}
	all->proxy = https_proxy_parse(m->arena, variable_get("https_proxy", "HTTPS_PROXY"),
		variable_get("no_proxy", "NO_PROXY"));
	m->features[FEATURE_JWKS] = all;
	return true;
}

/* A contract whose operations accept nothing but API keys names no issuer. */
static void trust_portal(struct apim *m)
{
	struct err err;

	if (fetchers_of(m)->first_issuer && !core_set_portal(m->core, fetchers_of(m)->first_issuer,
						    fetchers_of(m)->first_keys, &err))
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "PORTAL_KEYS: %s", err.msg);
}

/* The current revision's fetcher of the same keys, or NULL. */
static const struct fetcher *fetcher_find_current(const struct fetcher *f)
{
	const struct apim *current = f->apim->member->current;
	const struct contract_issuer *x = issuer_of(f);

	for (size_t i = 0; current && i < fetchers_of(current)->n; i++) {
		const struct contract_issuer *y = issuer_of(&fetchers_of(current)->at[i]);

		if (str_eq(x->issuer, y->issuer) && str_eq(x->jwks_url, y->jwks_url) &&
			x->uses_discovery == y->uses_discovery && str_eq(x->jwks_ca, y->jwks_ca))
			return &fetchers_of(current)->at[i];
	}
	return NULL;
}

/* The schedule carries over, so that frequent edits cannot keep a retired key alive. */
static void fetcher_inherit(struct fetcher *f, const struct fetcher *old)
{
	const ngx_msec_int_t left_ms = (ngx_msec_int_t)(old->timer.timer.key - ngx_current_msec);

	core_share_keys(f->apim->core, f->issuer, old->apim->core, old->issuer);
	f->has_keys = old->has_keys;
	f->started = old->started;
	f->retry_ms = old->retry_ms;
	f->n_done = old->n_done;
	memcpy(f->error, old->error, sizeof(f->error));
	if (old->call || !old->timer.timer_set || left_ms <= 0)
		refresh_start(f);
	else
		plan(f, (ngx_msec_t)left_ms);
}

static void fetcher_unload(void *fetcher)
{
	struct fetcher *f = fetcher;

	if (f->timer.timer_set)
		ngx_del_timer(&f->timer);
	fetch_cancel(f->call);
	arena_free(f->arena);
	X509_STORE_free(f->trust);
}

static bool fetcher_load(struct fetcher *f, struct err *err)
{
	const struct contract_issuer *s = issuer_of(f);
	const struct fetcher *old = fetcher_find_current(f);

	f->trust = s->jwks_ca ? trust_store_new(s->jwks_ca) : NULL;
	if (s->jwks_ca && !f->trust)
		return err_set(err, ERR_INVALID,
			"jwksCa of issuer \"%s\" contains no valid PEM certificate", s->issuer);
	f->timer = (ngx_event_t){ .handler = on_timer, .data = f, .log = ngx_cycle->log };
	ngx_queue_init(&f->waiting);
	f->arena = arena_new();
	arena_defer(f->apim->arena, fetcher_unload, f);
	if (old) {
		fetcher_inherit(f, old);
		return true;
	}
	take_first_keys(f);
	refresh_start(f);
	return true;
}

bool jwks_load(struct apim *m, struct err *err)
{
	struct fetchers *all = arena_alloc(m->arena, sizeof(*all));

	*all = *fetchers_of(m->root);
	all->at = arena_alloc(m->arena, m->contract->n_issuers * sizeof(*all->at));
	m->features[FEATURE_JWKS] = all;
	trust_portal(m);
	for (size_t i = 0; i < m->contract->n_issuers; i++) {
		if (!m->contract->issuers[i].jwks_url)
			continue;
		all->at[all->n] =
			(struct fetcher){ .apim = m, .issuer = i, .retry_ms = FIRST_RETRY_MS };
		if (!fetcher_load(&all->at[all->n++], err))
			return false;
	}
	return true;
}

/* While a candidate waited, the current revision may have fetched newer keys. */
void jwks_replace(struct apim *m, struct apim *old UNUSED)
{
	for (size_t i = 0; i < fetchers_of(m)->n; i++) {
		struct fetcher *f = &fetchers_of(m)->at[i];
		const struct fetcher *current = fetcher_find_current(f);

		if (current && current->has_keys)
			fetcher_inherit(f, current);
	}
}

static bool fetcher_fail(const struct fetcher *f, struct err *err)
{
	return err_set(err, ERR_UNAVAILABLE,
		"cannot fetch the keys of the new issuer \"%.150s\": %s", issuer_of(f)->issuer,
		f->error);
}

bool jwks_check_added(const struct apim *m, struct err *err)
{
	for (size_t i = 0; i < fetchers_of(m)->n; i++) {
		const struct fetcher *f = &fetchers_of(m)->at[i];

		if (!f->has_keys && !fetcher_find_current(f))
			return fetcher_fail(f, err);
	}
	return true;
}

bool jwks_check_listed(const struct apim *m, const char *issuers, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *lines = arena_printf(tmp, "\n%s\n", issuers);

	for (size_t i = 0; i < fetchers_of(m)->n; i++) {
		const struct fetcher *f = &fetchers_of(m)->at[i];

		if (!f->has_keys &&
			strstr(lines, arena_printf(tmp, "\n%s\n", issuer_of(f)->issuer)))
			return fetcher_fail(f, err);
	}
	return true;
}

static struct fetcher *fetcher_of(const struct ctx *ctx, const struct wait *w)
{
	const struct apim *m = apim_of(ctx->request);
	struct fetcher *f = fetchers_of(m)->at;

	while (issuer_of(f) != w->keys.issuer)
		f++;
	return f;
}

static ngx_msec_int_t pause_ms(const struct fetcher *f)
{
	return (ngx_msec_int_t)(f->started + LEAST_MS - ngx_current_msec);
}

bool jwks_poll(struct ctx *ctx, struct wait *w)
{
	struct fetcher *f = fetcher_of(ctx, w);
	struct awaited *awaited = ctx_state(ctx, FEATURE_JWKS, sizeof(*awaited), NULL);

	w->keys.has_failed = f->error[0] != '\0';
	/* A fetch that is under way may have begun before the key was published. */
	if (!awaited->issuer) {
		awaited->issuer = w->keys.issuer;
		awaited->fetch = f->n_done + 1 + (f->call != NULL);
	}
	if (awaited->issuer != w->keys.issuer || f->n_done >= awaited->fetch)
		return true;
	if (pause_ms(f) <= 0)
		refresh_start(f);
	return !w->keys.has_kid || w->keys.has_failed;
}

ngx_int_t jwks_wait(struct ctx *ctx, const struct wait *w)
{
	struct fetcher *f = fetcher_of(ctx, w);

	if (!f->call) {
		plan(f, (ngx_msec_t)pause_ms(f));
		f->timer.cancelable = 0;
	}
	request_wait(ctx, &f->waiting);
	return NGX_AGAIN;
}

bool jwks_are_tried(const struct apim *m)
{
	for (size_t i = 0; i < fetchers_of(m)->n; i++)
		if (fetchers_of(m)->at[i].n_done == 0)
			return false;
	return true;
}

const char *jwks_error(const struct apim *m)
{
	for (size_t i = 0; i < fetchers_of(m)->n; i++) {
		const struct fetcher *f = &fetchers_of(m)->at[i];

		if (f->error[0] && !str_eq(issuer_of(f)->issuer, fetchers_of(m)->first_issuer))
			return f->error;
	}
	return NULL;
}
