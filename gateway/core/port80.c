#include "gateway/core/port80.h"

#include "gateway/core/contract/setting.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/origin.h"
#include "gateway/core/http/response_parser.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

#define CHALLENGE_PATH "/.well-known/acme-challenge/"
#define BASE64URL "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"

enum {
	MAX_TOKEN_BYTES = 255,
	MAX_SOLUTION_BYTES = 1024,
};

static void refuse(struct arena *a, enum refusal_id refusal, const char *reason,
	const char *description, struct verdict *ret)
{
	fault_describe(a, refusal, description, ret);
	ret->reason = reason;
}

/* ---- challenges ---- */

/* Returns the request's target if it is the path of one token, and otherwise NULL. */
static const char *challenge_path(struct arena *a, struct span target)
{
	const size_t n = strlen(CHALLENGE_PATH);

	if (target.n <= n || target.n > n + MAX_TOKEN_BYTES)
		return NULL;
	const char *path = arena_dupn(a, target.at, target.n);

	if (!str_starts(path, CHALLENGE_PATH) || strspn(path + n, BASE64URL) != target.n - n)
		return NULL;
	return path;
}

/* Sets the host and the solver of a challenge. Returns false if the host has no solver. */
static bool solver_find(
	struct arena *a, const char *solvers, const struct origin *called, struct wait *w)
{
	struct span rest = span_of(solvers);
	struct origin solver;
	struct span host;

	while (setting_solver_next(&rest, &host, &solver)) {
		if (!origin_has_host(called, host))
			continue;
		struct contract_target *target = arena_alloc(a, sizeof(*target));

		target->host = arena_dupn(a, solver.host.at, solver.host.n);
		target->port = solver.port;
		w->challenge.solver = target;
		w->challenge.host = arena_dupn(a, host.at, host.n);
		return true;
	}
	return false;
}

/* Returns why the solver's response cannot be passed on, or NULL if it can. */
static const char *solution_fault(struct arena *a, const struct wait *w)
{
	const struct answer *response = w->challenge.response;

	if (!response)
		return w->challenge.failure;
	if (response->status != 200)
		return arena_printf(a, "status %d", response->status);
	return response->body.n > MAX_SOLUTION_BYTES ? "the response is too long" : NULL;
}

/* A solver exists only during a challenge, so a failed call is no error of the gateway. */
static void challenge_answer(struct arena *a, const struct wait *w, struct verdict *ret)
{
	static const struct answer_header headers[] = { { "Cache-Control", "no-store" },
		{ "X-Content-Type-Options", "nosniff" } };
	const char *fault = solution_fault(a, w);

	if (fault) {
		refuse(a, REFUSAL_NOT_FOUND, "no such challenge", "No solver has this token", ret);
		ret->detail = arena_printf(a, "%s: %s", w->challenge.solver->host, fault);
		return;
	}
	fault_text(200, "", ret);
	ret->body = w->challenge.response->body;
	ret->headers = headers;
	ret->n_headers = ARRAY_LEN(headers);
}

/* Returns false if the request is not a challenge for one of the hosts. */
static bool challenge_handle(const struct port80 *listener, struct arena *a,
	const struct core_request *r, const struct origin *called, struct verdict *ret)
{
	struct wait w = { .kind = WAIT_CHALLENGE, .challenge.path = challenge_path(a, r->target) };

	if (r->method != METHOD_GET || !w.challenge.path ||
		!solver_find(a, listener->solvers, called, &w))
		return false;
	if (verdict_await(r, &w, ret))
		challenge_answer(a, &w, ret);
	return true;
}

/* ---- redirects ---- */

void port80_decide(const struct port80 *listener, struct arena *a, const struct core_request *r,
	struct verdict *ret)
{
	struct origin called;
	struct span host;
	size_t n;

	*ret = (struct verdict){ 0 };
	if (!r->header(r->arg, "host", &host, &n) || !origin_parse_authority(host, &called)) {
		refuse(a, REFUSAL_MALFORMED_REQUEST, "malformed host",
			"The Host header is missing or malformed", ret);
	} else if (r->method != METHOD_GET && r->method != METHOD_HEAD) {
		/* A repeated call would hide that its body has travelled in the clear. */
		refuse(a, REFUSAL_METHOD_NOT_ALLOWED, "method needs HTTPS",
			"Only GET and HEAD are redirected. Send this request with HTTPS", ret);
		ret->allow = span_of("GET, HEAD");
	} else if (!challenge_handle(listener, a, r, &called, ret)) {
		fault_redirect(a,
			&(struct origin){ span_of("https"), called.host, listener->https_port },
			r->target, ret);
		ret->reason = "redirected to HTTPS";
	}
}
