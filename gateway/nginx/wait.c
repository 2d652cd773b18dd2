#include "gateway/nginx/wait.h"

#include "gateway/nginx/auth/authorization.h"
#include "gateway/nginx/auth/introspect.h"
#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/body/body.h"
#include "gateway/nginx/body/request_validation.h"
#include "gateway/nginx/client/budget.h"
#include "gateway/nginx/limit/replicas.h"
#include "gateway/nginx/port80.h"

static bool login_poll(struct ctx *ctx, struct wait *w UNUSED)
{
	return budget_spend(ctx, BUDGET_LOGIN);
}

static bool body_poll(struct ctx *ctx, struct wait *w UNUSED)
{
	return ctx->is_read;
}

/* The handlers for each thing that a request can wait for. `poll` returns whether it is available,
 * and `begin` starts the wait. `poll` is called while the core decides about a request, so it must
 * not resume any request. */
static const struct {
	bool (*poll)(struct ctx *ctx, struct wait *w);
	ngx_int_t (*begin)(struct ctx *ctx, const struct wait *w);
} waits[WAIT_KINDS] = {
	[WAIT_LOGIN_BUDGET] = { login_poll, budget_wait },
	[WAIT_ISSUER_KEYS] = { jwks_poll, jwks_wait },
	[WAIT_INTROSPECTION] = { introspect_poll, introspect_wait },
	[WAIT_AUTHORIZATION] = { authorization_poll, authorization_wait },
	[WAIT_BODY] = { body_poll, body_wait },
	[WAIT_VALIDATION] = { request_validation_poll, budget_wait },
	[WAIT_QUOTA] = { replicas_poll, replicas_wait },
	[WAIT_CHALLENGE] = { challenge_poll, challenge_wait },
};

bool wait_poll(void *request, struct wait *w)
{
	return waits[w->kind].poll(ctx_get(request), w);
}

ngx_int_t wait_begin(struct ctx *ctx, const struct wait *w)
{
	return waits[w->kind].begin(ctx, w);
}
