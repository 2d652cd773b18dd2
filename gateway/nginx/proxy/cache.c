#include "gateway/nginx/proxy/cache.h"

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/contract/cache_control.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/nginx/client/client.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/proxy/cache_size.h"
#include "gateway/nginx/send.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

enum {
	SLOTS = 4096,
	MEMBER_SLOTS = 1024,
	MAX_KEY = 1024 * 1024, /* more than all headers may have */
	MAX_ANSWER = 8 * 1024 * 1024,
};

/* Counters in shared memory that are part of the key, so that raising one invalidates entries. */
struct changes {
	ngx_atomic_t n[SLOTS];		  /* writes to the paths that fall into the slot */
	ngx_atomic_t edits[MEMBER_SLOTS]; /* revisions that a worker has begun to serve */
};

static ngx_shm_zone_t *zone_of(const struct apim *m)
{
	return m->features[FEATURE_CACHE];
}

static ngx_int_t on_zone(ngx_shm_zone_t *zone, void *old)
{
	ngx_slab_pool_t *pool = (ngx_slab_pool_t *)zone->shm.addr;

	if (!old && !zone->shm.exists)
		pool->data = ngx_slab_calloc(pool, sizeof(struct changes));
	zone->data = pool->data;
	return pool->data ? NGX_OK : NGX_ERROR;
}

bool cache_configure(ngx_conf_t *cf, struct apim *m)
{
	static ngx_str_t name = ngx_string("apim_changes");

	m->features[FEATURE_CACHE] = ngx_shared_memory_add(
		cf, &name, sizeof(struct changes) * 2 + 16 * ngx_pagesize, &ngx_http_apim_module);
	if (!zone_of(m))
		return false;
	zone_of(m)->init = on_zone;
	zone_of(m)->data = m;
	return true;
}

/* ---- which request ---- */

static ngx_table_elt_t *request_header(const ngx_http_request_t *r, const char *name)
{
	header_foreach (h, &r->headers_in.headers)
		if (header_is(h, name))
			return h;
	return NULL;
}

/* nginx would ignore a range such as "items=0-9", and serve the whole cached response. */
static bool range_has_unknown_unit(const ngx_table_elt_t *range)
{
	return range && !span_starts_nocase(span_of_ngx(&range->value), "bytes=");
}

/* Only the backend may evaluate these conditions (RFC 9111, 4.3.2). */
static bool request_has_origin_condition(const ngx_http_request_t *r)
{
	return request_header(r, "if-match") || request_header(r, "if-unmodified-since");
}

/* A body is no part of the key, and neither is the backend. */
bool cache_has(const struct ctx *ctx)
{
	const ngx_http_request_t *r = ctx->request;

	return verdict_traffic(&ctx->verdict)->cache_s > 0 &&
	       (r->method & (NGX_HTTP_GET | NGX_HTTP_HEAD)) && !ctx->verdict.has_method_override &&
	       r->headers_in.content_length_n <= 0 && !r->headers_in.chunked &&
	       !ctx->is_websocket && !ctx->is_grpc && !ctx->verdict.when &&
	       !range_has_unknown_unit(request_header(r, "range")) &&
	       !request_has_origin_condition(r);
}

/* Makes nginx apply to a cached response the conditions and the range that the backend would
 * receive. Its pointers still lead to the client's headers, which may have been changed since. */
static void conditions_refresh(ngx_http_request_t *r)
{
	ngx_http_headers_in_t *in = &r->headers_in;

	in->range = request_header(r, "range");
	in->if_range = request_header(r, "if-range");
	in->if_match = in->if_unmodified_since = NULL; /* see cache_has */
	in->if_none_match = request_header(r, "if-none-match");
	/* An entity tag takes precedence over a date (RFC 9110, 13.2.2). */
	in->if_modified_since = in->if_none_match ? NULL : request_header(r, "if-modified-since");
}

ngx_int_t cache_forward(ngx_http_request_t *r)
{
	static ngx_str_t location = ngx_string("@cached");
	const struct ctx *ctx = ctx_get(r);

	/* nginx evaluates Vary on this list. The backend gets the values of proxy_set_header. */
	if (!header_add(&r->headers_in.headers, "X-Forwarded-For", ctx->client) ||
		!header_add(&r->headers_in.headers, "X-Request-ID", ctx->id))
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	conditions_refresh(r);
	return ngx_http_named_location(r, &location);
}

static bool request_is_conditional(const ngx_http_request_t *r)
{
	const ngx_http_headers_in_t *in = &r->headers_in;

	return in->range || in->if_none_match || in->if_modified_since;
}

bool cache_forward_conditions(ngx_http_request_t *r)
{
	return !request_is_conditional(r) || compat_upstream_request_rebuild(r);
}

/* Adds the values of `fromRequest`, which keep the caller's spelling of the target. With the
 * address or the request's ID in the key, callers would share nothing, so these need Vary. */
static void key_add_request_values(struct str *key, const struct verdict *v)
{
	const struct header_rules *rules = verdict_traffic(v)->request_headers;

	for (size_t i = 0; rules && i < rules->n_from_request; i++) {
		const enum request_value value = request_value_parse(rules->from_request[i].value);

		if (value != REQUEST_ADDRESS && value != REQUEST_ID)
			str_addf(key, "\r%.*s", (int)v->request_values[i].n,
				v->request_values[i].at);
	}
}

/* Returns the name of a shared gateway's member, or "". */
static const char *member_name(const struct apim *m)
{
	return m->member->name ? m->member->name : "";
}

/* The path below the base path, whatever the query and the last slash: a change concerns all of
 * them. */
static ngx_atomic_t *slot_of(const struct apim *m, const struct ctx *ctx)
{
	struct changes *changes = zone_of(m)->data;
	const ngx_str_t path = span_to_ngx(span_before(ctx->verdict.forward, '?'));
	const bool has_last_slash = path.len > 0 && path.data[path.len - 1] == '/';
	uint32_t hash = ngx_murmur_hash2(path.data, path.len - has_last_slash);
	const ngx_str_t member = span_to_ngx(span_of(member_name(m)));

	hash ^= ngx_murmur_hash2(member.data, member.len);
	return &changes->n[(hash ^ (size_t)(ctx->verdict.api - m->contract->apis) * 31) % SLOTS];
}

static ngx_atomic_t *edits_of(const struct apim *m)
{
	struct changes *changes = zone_of(m)->data;

	return &changes->edits[m->member->id % MEMBER_SLOTS];
}

/* The key has all that the gateway adds about the caller, except its verified address. Callers
 * would share nothing with that in the key, so it counts where the response names it in Vary. */
static struct span key_build(const struct apim *m, const struct ctx *ctx)
{
	const ngx_http_request_t *r = ctx->request;
	const struct verdict *v = &ctx->verdict;
	const struct span parts[] = {
		span_of_ngx(&r->method_name),
		v->forward,
		client_scheme(ctx),
		r->headers_in.host ? span_of_ngx(&r->headers_in.host->value) : span_of(""),
		v->backend_jwt,
		ctx->hooked,
	};
	struct str key;

	str_init(&key, ctx->arena, MAX_KEY);
	str_addf(&key, "%s %s %lu %d %zu %zu %lu", member_name(m), m->fingerprint,
		(unsigned long)*edits_of(m), v->is_base_path, v->operation->number,
		(size_t)(v->endpoint - m->contract->endpoints), (unsigned long)*slot_of(m, ctx));
	for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
		str_addc(&key, '\r'); /* in no header and no target */
		if (parts[i].n > 0)
			str_addn(&key, parts[i].at, parts[i].n);
	}
	for (size_t i = 0;
		v->claim_values && i < verdict_traffic(v)->request_headers->n_from_claims; i++)
		str_addf(&key, "\r%.*s", (int)v->claim_values[i].n, v->claim_values[i].at);
	key_add_request_values(&key, v);
	if (v->has_caller && v->operation->identifies_callers)
		str_add(&key, "\ridentified"); /* never the response for a guest */
	/* The rest may contain tokens. It is hashed, because nginx writes the key to disk. */
	for (size_t i = 0; v->authorization && i < v->authorization->n_headers; i++) {
		const struct answer_header *h = &v->authorization->headers[i];

		str_addf(&key, "\r%s:%s", h->name,
			sha256_hex(ctx->arena, h->value, strlen(h->value)));
	}
	if (v->bearer)
		str_addf(&key, "\r%s", sha256_hex(ctx->arena, v->bearer, strlen(v->bearer)));
	return (struct span){ key.ptr, key.len };
}

struct span cache_key(struct ctx *ctx)
{
	const struct apim *m = apim_of(ctx->request);

	return ctx->verdict.kind == VERDICT_FORWARD ? key_build(m, ctx) : span_of("");
}

/* RFC 9111, 4.4: what a client changed is asked for anew. */
void cache_changed(struct apim *m, const struct ctx *ctx, ngx_uint_t status)
{
	const ngx_uint_t safe = NGX_HTTP_GET | NGX_HTTP_HEAD | NGX_HTTP_OPTIONS;

	/* If nginx has refused the request itself, the verdict is empty. */
	if (ctx && ctx->verdict.operation && ctx->verdict.kind == VERDICT_FORWARD &&
		ctx->verdict.api->caches_responses && !(ctx->request->method & safe) &&
		ctx->verdict.operation->method != METHOD_QUERY && status < NGX_HTTP_BAD_REQUEST)
		(void)ngx_atomic_fetch_add(slot_of(m, ctx), 1);
}

void cache_invalidate_member(const struct apim *m)
{
	(void)ngx_atomic_fetch_add(edits_of(m), 1);
}

/* ---- what requests and answers say ---- */

static bool is_asked_for(struct ctx *ctx, const char *directive)
{
	struct span value;
	size_t n;

	return header_find(ctx->request, "cache-control", &value, &n) &&
	       cache_control_has(value, directive);
}

struct span cache_bypass(struct ctx *ctx)
{
	struct span value;
	size_t n;
	bool fresh = is_asked_for(ctx, "no-cache") || is_asked_for(ctx, "no-store") ||
		     is_asked_for(ctx, "max-age=0") ||
		     (header_find(ctx->request, "pragma", &value, &n) &&
			     cache_control_has(value, "no-cache"));

	return span_of(fresh ? "1" : "");
}

struct span cache_no_store(struct ctx *ctx)
{
	return span_of(is_asked_for(ctx, "no-store") ? "1" : "");
}

static bool answer_says(ngx_http_request_t *r, const char *directive)
{
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && header_is(h, "cache-control") &&
			cache_control_has(span_of_ngx(&h->value), directive))
			return true;
	return false;
}

static bool header_is_backend_key(const struct contract_api *api, struct span name)
{
	for (size_t i = 0; i < api->n_backend_keys; i++)
		if (api->backend_keys[i].in == KEY_IN_HEADER &&
			header_name_is(name, api->backend_keys[i].name))
			return true;
	return false;
}

static bool place_has_credentials(const struct ctx *ctx, enum key_place in, struct span text)
{
	const struct contract *c = apim_of(ctx->request)->contract;

	return place_strip_declared(ctx->arena, c, ctx->verdict.api, in, text).n != text.n;
}

/* The backend of an open operation gets the caller's credentials, and may act on them. */
static bool request_has_credentials(ngx_http_request_t *r, const struct ctx *ctx)
{
	const struct apim *m = apim_of(r);
	const struct verdict *v = &ctx->verdict;
	const struct span query = span_from(v->forward, span_before(v->forward, '?').n);

	header_foreach (h, &r->headers_in.headers) {
		const struct span name = span_of_ngx(&h->key);

		if (header_is(h, "authorization") || header_is(h, v->api->auth_header) ||
			header_name_is_api_key(name, m) || header_is_backend_key(v->api, name))
			return true;
		if (header_is(h, "cookie") &&
			place_has_credentials(ctx, KEY_IN_COOKIE, span_of_ngx(&h->value)))
			return true;
	}
	return place_has_credentials(ctx, KEY_IN_QUERY, query);
}

/* Returns whether other callers may get this response. If the request had credentials, the response
 * must allow that (RFC 9111, 3.5). */
static bool response_is_shareable(ngx_http_request_t *r, const struct ctx *ctx)
{
	const struct verdict *v = &ctx->verdict;

	/* The rules are applied later, so nginx sees only the backend's Cache-Control. */
	if (traffic_forbids_caching(verdict_traffic(v)))
		return false;
	if (answer_says(r, "public") || answer_says(r, "s-maxage"))
		return true;
	/* Any cookie may be the application's session. Frameworks put must-revalidate on personal
	 * pages, too. */
	if (request_header(r, "cookie"))
		return false;
	if (answer_says(r, "must-revalidate"))
		return true;
	return !v->operation->secured && !v->has_caller && !request_has_credentials(r, ctx) &&
	       !api_uses_forward_auth(v->api);
}

/* What it was old when it came here. */
static time_t age_of(const ngx_table_elt_t *h)
{
	ngx_int_t age = h ? ngx_atoi(h->value.data, h->value.len) : 0;

	return age > 0 ? age : 0;
}

static ngx_int_t add_age(ngx_http_request_t *r, struct ctx *ctx)
{
	ngx_table_elt_t *before = response_header(r, "age");
	time_t age = ngx_max(ngx_time() - compat_cache_stored_at(r), 0) + age_of(before);

	if (before)
		before->hash = 0;
	return response_header_add(
		       r, "Age", span_of(arena_printf(ctx->arena, "%lld", (long long)age)))
		       ? NGX_OK
		       : NGX_ERROR;
}

/* Makes all Vary lines of the response select its variant (RFC 9111, 4.1). Returns false if no
 * request can match. nginx recognises only a lone "*", and version 1.22 only the last line. */
static bool variant_select(ngx_http_request_t *r, struct arena *a)
{
	struct str names;

	str_init(&names, a, MAX_KEY);
	if (response_header(r, "content-encoding")) /* many backends compress without Vary */
		str_add(&names, "Accept-Encoding");
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && header_is(h, "vary"))
			for (struct span rest = span_of_ngx(&h->value), name;
				span_next(&rest, ',', &name);) {
				if (span_is(name, "*"))
					return false;
				str_add(&names, names.len > 0 ? "," : "");
				str_addn(&names, name.at, name.n);
			}
	return compat_cache_set_vary(r, (struct span){ names.ptr, names.len });
}

/* Conditions and ranges are not part of the key, so their results must not be stored. */
static bool response_is_unconditional(const ngx_http_request_t *r)
{
	return !request_is_conditional(r) || r->upstream->headers_in.status_n == NGX_HTTP_OK;
}

static void limit(ngx_http_request_t *r, const struct ctx *ctx)
{
	const bool may_store = r->headers_out.content_length_n <= MAX_ANSWER &&
			       response_is_unconditional(r) && response_is_shareable(r, ctx) &&
			       variant_select(r, ctx->arena) && cache_size_has_room(apim_of(r));

	compat_cache_restrict(r, may_store, age_of(response_header(r, "age")),
		ngx_time() + (time_t)verdict_traffic(&ctx->verdict)->cache_s);
	if (!may_store)
		return;
	if (r->headers_out.content_length_n < 0)
		compat_cache_bound(r, MAX_ANSWER);
	cache_size_check_soon(apim_of(r));
}

/* For a response that it might store, nginx replaces Accept-Ranges, whatever its value, by its own
 * support for ranges. Keeps that support only if there is a range to cut out, and otherwise
 * restores the header. Returns false if memory is short. */
static bool accept_ranges_restore(ngx_http_request_t *r)
{
	struct span units = span_of("");

	header_foreach (h, &r->upstream->headers_in.headers)
		if (header_is(h, "accept-ranges"))
			units = span_of_ngx(&h->value);
	r->allow_ranges = r->headers_in.range && r->headers_out.status == NGX_HTTP_OK &&
			  r->headers_out.content_length_n >= 0 && span_is_nocase(units, "bytes");
	if (!r->allow_ranges && !response_header_add(r, "Accept-Ranges", units))
		return false;
	r->headers_out.accept_ranges = response_header(r, "accept-ranges");
	return true;
}

ngx_int_t cache_apply(ngx_http_request_t *r, struct ctx *ctx)
{
	if (!r->cache)
		return NGX_OK;
	if (r->cached)
		compat_cache_declare_length(r);
	else
		limit(r, ctx);
	if (r->allow_ranges && !accept_ranges_restore(r))
		return NGX_ERROR;
	return r->cached ? add_age(r, ctx) : NGX_OK;
}
