#include "gateway/nginx/auth/jwks.h"

#include "gateway/core/http/https_proxy.h"
#include "gateway/nginx/auth/key_source.h"
#include "lib/base/str.h"

struct fetcher {
	struct key_subscriber keys;
	ngx_uint_t first_fetch; /* the number of the source's fetch that a new revision waits for */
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
	return key_subscriber_issuer(&f->keys);
}

static struct key_source_status status_of(const struct fetcher *f)
{
	return key_source_get_status(f->keys.source);
}

static bool fetcher_is_tried(const struct fetcher *f)
{
	return status_of(f).n_done >= f->first_fetch;
}

static bool fetcher_is_for_portal(const struct fetcher *f)
{
	return str_eq(issuer_of(f)->issuer, fetchers_of(f->keys.apim)->first_issuer);
}

/* A pod that starts while the portal is away has its keys all the same. */
static void take_first_keys(struct fetcher *f)
{
	const struct apim *m = f->keys.apim;
	struct err err = { .code = ERR_NONE };

	f->keys.has_keys = true;
	if (!core_take_keys(m->core, f->keys.issuer, fetchers_of(m)->first_keys,
		    strlen(fetchers_of(m)->first_keys), &err) &&
		err.code != ERR_NONE)
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "PORTAL_KEYS: %s", err.msg);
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
	const struct apim *current = f->keys.apim->member->current;

	for (size_t i = 0; current && i < fetchers_of(current)->n; i++)
		if (key_subscribers_match(&f->keys, &fetchers_of(current)->at[i].keys))
			return &fetchers_of(current)->at[i];
	return NULL;
}

/* An edit of the backends' CAs leads to another source. The member keeps its keys until that source
 * has any, so that such an edit works while the issuer is down. */
static bool fetcher_load(struct fetcher *f, struct err *err)
{
	struct key_subscriber *keys = &f->keys;
	const struct fetcher *old = fetcher_find_current(f);

	keys->proxy = fetcher_is_for_portal(f) ? NULL : fetchers_of(keys->apim)->proxy;
	if (!key_source_subscribe(keys, err))
		return false;
	if (keys->has_keys)
		return true;
	if (!old || !fetcher_is_tried(old))
		f->first_fetch = status_of(f).n_done + 1;
	if (old) {
		core_share_keys(
			keys->apim->core, keys->issuer, old->keys.apim->core, old->keys.issuer);
		keys->has_keys = old->keys.has_keys;
	} else if (fetcher_is_for_portal(f)) {
		take_first_keys(f);
	}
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
		all->at[all->n].keys = (struct key_subscriber){ .apim = m, .issuer = i };
		if (!fetcher_load(&all->at[all->n++], err))
			return false;
	}
	return true;
}

static bool fetcher_fail(const struct fetcher *f, struct err *err)
{
	return err_set(err, ERR_UNAVAILABLE,
		"cannot fetch the keys of the new issuer \"%.150s\": %s", issuer_of(f)->issuer,
		status_of(f).error ? status_of(f).error : "it has not responded yet");
}

bool jwks_check_added(const struct apim *m, struct err *err)
{
	for (size_t i = 0; i < fetchers_of(m)->n; i++) {
		const struct fetcher *f = &fetchers_of(m)->at[i];

		if (!f->keys.has_keys && !fetcher_find_current(f))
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

		if (!f->keys.has_keys &&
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

bool jwks_poll(struct ctx *ctx, struct wait *w)
{
	struct fetcher *f = fetcher_of(ctx, w);
	struct awaited *awaited = ctx_state(ctx, FEATURE_JWKS, sizeof(*awaited), NULL);
	const struct key_source_status status = status_of(f);

	w->keys.has_failed = status.error != NULL;
	/* A fetch that is under way may have begun before the key was published. */
	if (!awaited->issuer) {
		awaited->issuer = w->keys.issuer;
		awaited->fetch = status.n_done + 1 + status.is_fetching;
	}
	if (awaited->issuer != w->keys.issuer || status.n_done >= awaited->fetch)
		return true;
	key_source_refresh(f->keys.source);
	return !w->keys.has_kid || w->keys.has_failed;
}

ngx_int_t jwks_wait(struct ctx *ctx, const struct wait *w)
{
	key_source_wait(fetcher_of(ctx, w)->keys.source, ctx);
	return NGX_AGAIN;
}

bool jwks_are_tried(const struct apim *m)
{
	for (size_t i = 0; i < fetchers_of(m)->n; i++)
		if (!fetcher_is_tried(&fetchers_of(m)->at[i]))
			return false;
	return true;
}

const char *jwks_error(const struct apim *m)
{
	for (size_t i = 0; i < fetchers_of(m)->n; i++) {
		const struct fetcher *f = &fetchers_of(m)->at[i];

		if (status_of(f).error && !fetcher_is_for_portal(f))
			return status_of(f).error;
	}
	return NULL;
}
