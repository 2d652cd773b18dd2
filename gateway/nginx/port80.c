#include "gateway/nginx/port80.h"

#include "gateway/core/contract/setting.h"
#include "gateway/core/port80.h"
#include "gateway/nginx/fetch/fetch.h"

enum {
	MAX_RESPONSE_BYTES = 4096, /* with the headers */
	TIMEOUT_MS = 5000,	   /* cert-manager and Let's Encrypt wait for ten seconds */
};

/* One request's call to a solver. */
struct challenge {
	struct fetch *call; /* NULL once it has ended */
	struct answer response;
	const char *failure; /* NULL if there is a response */
};

char *port80_directive(ngx_conf_t *cf, ngx_command_t *cmd UNUSED, void *location)
{
	const ngx_str_t *args = cf->args->elts;
	const ngx_int_t port = ngx_atoi(args[1].data, args[1].len);
	struct port80 *listener = ngx_pcalloc(cf->pool, sizeof(*listener));
	struct apim_location *l = location;
	struct err err;

	if (!listener || port < 1 || port > UINT16_MAX)
		return NGX_CONF_ERROR;
	if (!setting_read_text("GATEWAY_ACME_SOLVERS", getenv("GATEWAY_ACME_SOLVERS"),
		    &listener->solvers, &err)) {
		ngx_conf_log_error(NGX_LOG_EMERG, cf, 0, "%s", err.msg);
		return NGX_CONF_ERROR;
	}
	listener->https_port = (uint16_t)port;
	l->port80 = listener;
	return NGX_CONF_OK;
}

static struct challenge *challenge_of(const struct ctx *ctx)
{
	return ctx->features[FEATURE_CHALLENGE];
}

static void challenge_cancel(void *ctx)
{
	fetch_cancel(challenge_of(ctx)->call);
}

static void challenge_on_response(void *arg, const struct answer *response, const char *why)
{
	struct ctx *ctx = arg;
	struct challenge *c = challenge_of(ctx);

	c->call = NULL;
	if (response) {
		c->response.status = response->status;
		c->response.body.at = arena_dupn(ctx->arena, response->body.at, response->body.n);
		c->response.body.n = response->body.n;
	} else {
		c->failure = arena_dup(ctx->arena, why);
	}
	request_resume(ctx);
}

bool challenge_poll(struct ctx *ctx, struct wait *w)
{
	const struct challenge *c = challenge_of(ctx);

	if (!c || c->call)
		return false;
	w->challenge.response = c->failure ? NULL : &c->response;
	w->challenge.failure = c->failure;
	return true;
}

ngx_int_t challenge_wait(struct ctx *ctx, const struct wait *w)
{
	struct challenge *c = ctx_state(ctx, FEATURE_CHALLENGE, sizeof(*c), challenge_cancel);
	const struct fetch_request request = {
		.to = { .target = w->challenge.solver },
		.method = "GET",
		.target = w->challenge.path,
		.headers = "",
		.only_host = w->challenge.host,
		.body = span_of(""),
		.max_bytes = MAX_RESPONSE_BYTES,
		.timeout_ms = TIMEOUT_MS,
		.done = challenge_on_response,
		.arg = ctx,
	};

	c->call = fetch_start(ctx->apim, &request);
	request_wait(ctx, NULL);
	return NGX_AGAIN;
}
