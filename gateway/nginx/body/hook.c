#include "gateway/nginx/body/hook.h"

#include <time.h>

#include "gateway/core/fault.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/hook/hook.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/hook_view.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/header.h"
#include "gateway/nginx/send.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

enum {
	MAX_SAID = 16 * 1024 * 1024, /* more than any memory of a hook holds */
};

static struct hooks *hooks_of(const struct apim *m)
{
	return m->features[FEATURE_HOOKS];
}

/* ---- scripts ---- */

static struct hooks *compile(const struct contract_scripts *s, struct err *err)
{
	static struct hook_garbage garbage; /* of all revisions in this worker */
	struct hook_limits limits = { s->ms, s->kilobytes, budget_cpu_ns, &garbage };
	struct hooks *h = hooks_new(&limits);

	if (!h) {
		err_set(err, ERR_LIMIT, "no memory");
		return NULL;
	}
	for (size_t i = 0; i < s->n; i++)
		if (!hooks_add(h, s->at[i].text, strlen(s->at[i].text), err)) {
			err_wrap(err, "hooks.scripts[%zu]", i);
			hooks_free(h);
			return NULL;
		}
	return h;
}

bool hook_configure(ngx_conf_t *cf, struct apim *m)
{
	struct hooks *h;
	struct err err;

	if (m->contract->scripts.n == 0)
		return true;
	h = compile(&m->contract->scripts, &err);
	if (!h)
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0, "%s", err.msg);
	hooks_free(h);
	return h != NULL;
}

static void hook_unload(void *hooks)
{
	hooks_free(hooks);
}

bool hook_load(struct apim *m, struct err *err)
{
	if (m->contract->scripts.n == 0)
		return true;
	m->features[FEATURE_HOOKS] = compile(&m->contract->scripts, err);
	arena_defer(m->arena, hook_unload, hooks_of(m));
	return hooks_of(m) != NULL;
}

/* ---- running ---- */

static const enum refusal_id refusal_of[HOOK_OUTCOMES] = {
	[HOOK_FAILED] = REFUSAL_HOOK_FAILED,
	[HOOK_TOO_LONG] = REFUSAL_HOOK_TOO_LONG,
	[HOOK_TOO_LARGE] = REFUSAL_HOOK_TOO_LARGE,
};

static enum hook_outcome run_one(
	struct looked_at *l, const struct contract_script *script, struct hook_changes *changes)
{
	enum hook_phase phase = l->is_response ? HOOK_RESPONSE : HOOK_REQUEST;
	struct hook_view view = view_of(l, script);
	enum hook_outcome outcome;
	const char *why;

	outcome = hooks_run(
		hooks_of(l->m), l->ctx->arena, script->number, phase, &view, changes, &why);
	metrics_hook(l->m, l->is_response, outcome);
	if (why)
		ngx_log_error(NGX_LOG_WARN, l->r->connection->log, 0, "%s hook of %s, %s: %s",
			l->is_response ? "response" : "request", l->ctx->verdict.api->title,
			l->ctx->verdict.operation->id, why);
	return outcome;
}

/* Both, until one says more than "go on". */
static enum hook_outcome run_both(struct looked_at *l, const struct contract_script *first,
	const struct contract_script *second, struct hook_changes *changes)
{
	enum hook_outcome outcome = first ? run_one(l, first, changes) : HOOK_WENT_ON;

	return outcome == HOOK_WENT_ON && second ? run_one(l, second, changes) : outcome;
}

/* What was said about a body that another one has replaced. */
static bool is_about_body(const ngx_table_elt_t *h)
{
	static const char *const names[] = { "etag", "last-modified", "content-md5", "digest",
		"content-digest", "repr-digest" };

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (header_is(h, names[i]))
			return true;
	return false;
}

/* ---- requests ---- */

static const struct hook_header *change_of(
	const struct hook_changes *changes, const ngx_table_elt_t *h)
{
	for (size_t i = 0; i < changes->n_headers; i++)
		if (header_is(h, changes->headers[i]->lower))
			return changes->headers[i];
	return NULL;
}

static bool push_values(ngx_list_t *list, const struct hook_header *from)
{
	for (size_t i = 0; i < from->n; i++)
		if (!header_push(list, from->name, from->value[i]))
			return false;
	return true;
}

static bool is_kept(const void *arg, ngx_table_elt_t *h)
{
	const struct hook_changes *changes = arg;

	return !change_of(changes, h) && !(changes->has_body && is_about_body(h));
}

static bool change_headers(ngx_http_request_t *r, const struct hook_changes *changes)
{
	bool ok = headers_filter(r, is_kept, changes);

	for (size_t i = 0; ok && i < changes->n_headers; i++)
		ok = push_values(&r->headers_in.headers, changes->headers[i]);
	return ok;
}

static void change_query(struct ctx *ctx, const struct hook_changes *changes)
{
	struct span path = ctx->verdict.forward;
	char *target;

	if (!changes->has_query)
		return;
	(void)view_cut_query(&path);
	target = arena_printf(ctx->arena, "%.*s%s%.*s", (int)path.n, path.at,
		changes->query.n > 0 ? "?" : "", (int)changes->query.n, changes->query.at);
	ctx->verdict.forward = span_of(target);
}

static ngx_int_t answer(ngx_http_request_t *r)
{
	const struct hook_changes *changes = ctx_get(r)->features[FEATURE_HOOKS];
	struct span type = span_of("text/plain");

	for (size_t i = 0; i < changes->answer.n_headers; i++) {
		const struct hook_header *h = changes->answer.headers[i];

		if (strcmp(h->lower, "content-type") == 0 && h->n > 0)
			type = h->value[0];
		else if (!push_values(&r->headers_out.headers, h))
			return NGX_ERROR;
	}
	return response_send(r, (ngx_uint_t)changes->answer.status, type, changes->answer.body);
}

/* A backend may answer by it: answers that are kept are told apart by it, too. */
static struct span digits_of(struct arena *a, const struct hook_changes *changes)
{
	struct str s;

	if (changes->n_headers == 0 && !changes->has_body)
		return span_of("");
	str_init(&s, a, MAX_SAID);
	if (changes->has_body)
		str_addf(&s, "%s\n", sha256_hex(a, changes->body.at, changes->body.n));
	for (size_t i = 0; i < changes->n_headers; i++) {
		const struct hook_header *h = changes->headers[i];

		str_addf(&s, "%s %zu", h->lower, h->n);
		for (size_t k = 0; k < h->n; k++) {
			str_addf(&s, " %zu ", h->value[k].n);
			str_addn(&s, h->value[k].at, h->value[k].n);
		}
		str_addc(&s, '\n');
	}
	return span_of(sha256_hex(a, s.ptr, s.len));
}

static void locked_headers_keep(const struct header_rules *rules, struct hook_changes *changes)
{
	size_t n = 0;

	for (size_t i = 0; i < changes->n_headers; i++)
		if (!header_rules_lock(rules, changes->headers[i]->name))
			changes->headers[n++] = changes->headers[i];
	changes->n_headers = n;
}

/* False: the request cannot go on. */
static bool change_request(
	ngx_http_request_t *r, const struct apim *m, struct ctx *ctx, struct hook_changes *c)
{
	locked_headers_keep(verdict_traffic(&ctx->verdict)->request_headers, c);
	change_query(ctx, c);
	if (m->contract->caches_responses)
		ctx->hooked = digits_of(ctx->arena, c);
	return change_headers(r, c) && (!c->has_body || body_change(r, ctx, c->body));
}

ngx_int_t hook_request(ngx_http_request_t *r, struct apim *m, struct ctx *ctx)
{
	static const char stream[] = "a gRPC call is a stream";
	const struct contract_script *first = ctx->verdict.api->hooks.request;
	const struct contract_script *second = ctx->verdict.operation->hooks.request;
	struct looked_at l = { .r = r,
		.m = m,
		.ctx = ctx,
		.body = ctx->body,
		.most_body = script_least_body(first, second),
		.body_hidden = ctx->is_grpc ? stream : NULL,
		.body_fixed = ctx->is_grpc ? stream : NULL };
	struct hook_changes *changes;
	enum hook_outcome outcome;

	changes = arena_alloc(ctx->arena, sizeof(*changes));
	outcome = run_both(&l, first, second, changes);
	switch (outcome) {
	case HOOK_WENT_ON:
		return change_request(r, m, ctx, changes) ? NGX_OK : NGX_HTTP_SERVICE_UNAVAILABLE;
	case HOOK_ANSWERED:
		ctx->reason = "answered by a hook";
		ctx->features[FEATURE_HOOKS] = changes;
		r->content_handler = answer;
		return NGX_DECLINED;
	case HOOK_TOO_LONG:
		budget_finish(ctx, BUDGET_HOOK, m->contract->scripts.ms);
		break;
	case HOOK_FAILED:
	case HOOK_TOO_LARGE:
	case HOOK_OUTCOMES:
		break;
	}
	return request_fail(ctx, refusal_of[outcome]);
}

/* ---- responses ---- */

static void remove_headers(ngx_http_headers_out_t *out, const struct hook_changes *changes)
{
	header_foreach (h, &out->headers)
		if (!is_kept(changes, h))
			response_header_remove(out, h);
}

static bool change_response(ngx_http_request_t *r, const struct hook_changes *changes)
{
	ngx_http_headers_out_t *out = &r->headers_out;

	remove_headers(out, changes);
	for (size_t i = 0; i < changes->n_headers; i++) {
		const struct hook_header *h = changes->headers[i];

		if (strcmp(h->lower, "content-type") == 0)
			response_set_type(r, h->n > 0 ? h->value[0] : span_of(""));
		else if (!push_values(&out->headers, h))
			return false;
	}
	if (changes->status != 0) {
		out->status = (ngx_uint_t)changes->status;
		ngx_str_null(&out->status_line);
	}
	return true;
}

size_t hook_asks_for_answer(const struct verdict *v)
{
	return script_least_body(v->operation->hooks.response, v->api->hooks.response);
}

enum refusal_id hook_answer(ngx_http_request_t *r, struct apim *m, struct ctx *ctx,
	struct body_buffer *body, enum hook_sight sight)
{
	static const char stream[] = "the response is a stream";
	const struct contract_script *first = ctx->verdict.operation->hooks.response;
	const struct contract_script *second = ctx->verdict.api->hooks.response;
	struct looked_at l = { .r = r,
		.m = m,
		.ctx = ctx,
		.is_response = true,
		.body = { (const char *)body->at, body->n },
		.most_body = script_least_body(first, second),
		.body_hidden = sight == HOOK_SEES_STREAM ? stream : NULL,
		.body_fixed = sight == HOOK_SEES_STREAM ? stream : NULL };
	struct hook_changes *changes;
	enum hook_outcome outcome;

	if (!first && !second)
		return REFUSAL_NONE;
	changes = arena_alloc(ctx->arena, sizeof(*changes));
	outcome = run_both(&l, first, second, changes);
	if (outcome != HOOK_WENT_ON)
		return refusal_of[outcome] ? refusal_of[outcome] : REFUSAL_HOOK_FAILED;
	/* A script that rewrites every body must not fail on HEAD, 204 and 304. */
	if (sight == HOOK_SEES_NONE)
		changes->has_body = false;
	if (change_response(r, changes) &&
		(!changes->has_body || body_replace(ctx, body, changes->body)))
		return REFUSAL_NONE;
	return REFUSAL_HOOK_NO_ROOM;
}
