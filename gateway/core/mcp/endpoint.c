/* Serves an API's Model Context Protocol (MCP) endpoint, where each tool stands for one operation.
 * The result is a verdict: respond, wait for I/O, or replace the request with the tool's HTTP
 * request.
 *
 * The endpoint has no access rules of its own. A tool call is authorized like its operation. For
 * any other message, the credentials are tried against the tools in turn, and the results are
 * collected in a listing. */
#include "gateway/core/mcp/endpoint.h"

#include "gateway/core/cors.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/reading.h"
#include "gateway/core/mcp/metadata.h"
#include "gateway/core/mcp/result.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

static bool route_is_endpoint(const struct route *r)
{
	struct span rest = r->rest;

	if (!r->api || !r->api->mcp || r->api->mcp->is_backend)
		return false;
	if (rest.n > 0 && rest.at[rest.n - 1] == '/')
		rest.n--;
	return span_is(rest, mcp_path(r->api->mcp));
}

/* ---- the HTTP request ---- */

/* Returns whether the Origin equals the Host and is a loopback name. Equality alone is not enough,
 * because it also holds after DNS rebinding. */
static bool origin_is_own_loopback(const struct decision *d, struct span origin)
{
	static const char *const names[] = { "localhost", "127.0.0.1", "[::1]" };
	const struct span authority = span_from(origin, span_before(origin, ':').n + strlen("://"));
	struct span host;

	if (decision_header(d, "host", &host) != 1 || host.n != authority.n ||
		memcmp(host.at, authority.at, host.n) != 0)
		return false;
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		const struct span port = span_from(host, strlen(names[i]));

		if (span_starts_nocase(host, names[i]) && (port.n == 0 || *port.at == ':'))
			return true;
	}
	return false;
}

static bool origin_is_allowed(struct decision *d)
{
	struct span origin;
	const size_t n = decision_header(d, "origin", &origin);

	/* Allow a request without Origin, an origin that CORS has accepted, and a local page. */
	return n == 0 || d->verdict->cors.origin.n > 0 ||
	       (n == 1 && origin_is_own_loopback(d, origin)) ||
	       decision_refuse(d, REFUSAL_MCP_ORIGIN);
}

/* Returns true if the JSON body is available. Otherwise, sets the verdict to wait for it or to
 * refuse it. */
static bool body_is_read(struct decision *d)
{
	struct wait w = { .kind = WAIT_BODY, .body.max_bytes = MCP_MAX_MESSAGE_BYTES };
	struct span type;

	if (decision_header(d, "content-type", &type) != 1 ||
		!span_is_nocase(span_trim(span_before(type, ';')), "application/json"))
		return decision_refuse(d, REFUSAL_MCP_MEDIA_TYPE);
	if (!d->request->body)
		(void)verdict_await(d->request, &w, d->verdict);
	return d->request->body != NULL;
}

/* Returns a header's value. The span's `at` is NULL if the header is absent, and the span is empty
 * if the header is repeated. */
static struct span header_get(const struct decision *d, const char *name)
{
	struct span value;
	const size_t n = decision_header(d, name, &value);

	if (n == 0)
		return (struct span){ 0 };
	return n == 1 ? value : span_of("");
}

static bool message_refuse(struct decision *d)
{
	const bool is_unknown = d->mcp->message.error.code == MCP_METHOD_NOT_FOUND;

	return decision_refuse(d, is_unknown ? REFUSAL_MCP_METHOD : REFUSAL_MCP_MESSAGE);
}

/* Parses the request's JSON-RPC message once. If it returns false, the verdict is set. */
static bool message_is_valid(struct decision *d)
{
	struct mcp_exchange *exchange = d->mcp;
	struct mcp_headers headers;

	if (exchange->has_message)
		return true;
	if (!origin_is_allowed(d) || !decision_has_method(d, METHOD_POST, "POST, OPTIONS") ||
		!body_is_read(d))
		return false;
	headers = (struct mcp_headers){ header_get(d, "mcp-protocol-version"),
		header_get(d, "mcp-method"), header_get(d, "mcp-name") };
	exchange->has_message =
		mcp_message_read(d->a, &headers, *d->request->body, &exchange->message);
	return exchange->has_message || message_refuse(d);
}

/* ---- the caller ---- */

/* Runs the access checks of the tool's operation. If it returns false, the verdict is a refusal or
 * a wait. */
static bool caller_may_use(struct decision *d, const struct mcp_tool *tool)
{
	d->verdict->path = tool->path;
	d->verdict->operation = tool->operation;
	if (!decision_passes_ranges(d, tool->operation->source_ranges))
		return decision_refuse(d, REFUSAL_SOURCE_ADDRESS);
	return client_is_known(d) && sign_in_is_possible(d) && caller_is_authorized(d);
}

static enum mcp_access access_of(enum refusal_id refusal)
{
	if (refusal == REFUSAL_NONE)
		return MCP_ACCESS_ALLOWED;
	if (refusal == REFUSAL_SCOPE || refusal == REFUSAL_OPAQUE_SCOPE || refusal == REFUSAL_CLAIM)
		return MCP_ACCESS_LACKS_SCOPE;
	return refusals[refusal].rank == RANK_FORBIDDEN ? MCP_ACCESS_FORBIDDEN : MCP_ACCESS_REFUSED;
}

/* Records the result of checking the caller against one tool. It keeps the first verdict that
 * identifies the caller, or else the refusal with the highest rank. */
static void listing_add(struct decision *d, const struct mcp_tool *tool)
{
	struct mcp_listing *listing = &d->mcp->listing;
	const struct verdict *v = d->verdict;
	const enum refusal_rank rank = refusals[v->refusal].rank;
	const enum mcp_access access = access_of(v->refusal);
	/* The credentials are valid if a secured tool accepts them, or misses only a scope or
	 * claim. */
	const bool identifies_caller =
		access == MCP_ACCESS_LACKS_SCOPE ||
		(access == MCP_ACCESS_ALLOWED &&
			(!operation_is_open(tool->operation) || v->has_caller));

	listing->access[listing->n_checked] = access;
	listing->has_failed_login |=
		v->has_wrong_header || rank == RANK_INVALID || rank == RANK_UNAVAILABLE;
	/* A tool for other addresses is only left out, because no credentials would help. */
	if (v->refusal == REFUSAL_SOURCE_ADDRESS)
		return;
	/* Keep `best` if it identifies the caller, or if this tool is open to everyone. */
	if (listing->is_known || (!identifies_caller && !v->refusal))
		return;
	/* A refusal replaces only a refusal of a lower rank. */
	if (!identifies_caller && listing->best && rank <= refusals[listing->best->refusal].rank)
		return;
	listing->is_known = identifies_caller;
	listing->best = memcpy(arena_alloc(d->a, sizeof(*v)), v, sizeof(*v));
}

/* Checks the caller's access to each tool, resuming after the last one checked. Unless needs_all is
 * set, it stops once the caller is identified. Returns false if it has to wait. */
static bool listing_advance(struct decision *d, bool needs_all)
{
	const struct contract_mcp *mcp = d->mcp->api->mcp;
	struct mcp_listing *listing = &d->mcp->listing;

	if (!listing->access)
		listing->access = arena_alloc(d->a, (mcp->n_tools + 1) * sizeof(*listing->access));
	for (; listing->n_checked < mcp->n_tools && (needs_all || !listing->is_known);
		listing->n_checked++) {
		const struct mcp_tool *tool = &mcp->tools[listing->n_checked];

		/* If an earlier tool with the same security schemes has refused the credentials,
		 * reuse that result. Failed checks are not cached, so repeating them would be
		 * costly. */
		if (listing->access[tool->same_credentials_as] == MCP_ACCESS_REFUSED) {
			listing->access[listing->n_checked] = MCP_ACCESS_REFUSED;
			continue;
		}
		decision_forget_refusal(d);
		const bool is_visible = caller_may_use(d, tool) && services_reveal_tool(d);

		if (!is_visible && d->verdict->kind == VERDICT_WAIT)
			return false;
		listing_add(d, tool);
	}
	return true;
}

static bool all_tools_refuse_source(const struct decision *d)
{
	const struct contract_mcp *mcp = d->mcp->api->mcp;

	for (size_t i = 0; i < mcp->n_tools; i++)
		if (decision_passes_ranges(d, mcp->tools[i].operation->source_ranges))
			return false;
	return mcp->n_tools > 0;
}

/* Returns whether the caller has valid credentials for a tool, or all tools are open. */
static bool caller_may_list(struct decision *d)
{
	const struct mcp_listing *listing = &d->mcp->listing;
	struct verdict *v = d->verdict;

	if (all_tools_refuse_source(d))
		return decision_refuse(d, REFUSAL_SOURCE_ADDRESS);
	if (!listing_advance(d, d->mcp->message.method == MCP_LIST))
		return false;
	decision_forget_refusal(d);
	if (listing->is_known) {
		v->issuer = listing->best->issuer;
		v->subject = listing->best->subject;
		v->application = listing->best->application;
		v->api_key_id = listing->best->api_key_id;
		v->key_holder = listing->best->key_holder;
	} else if (listing->best) {
		*v = *listing->best;
	}
	/* The list reveals whether guessed credentials were right, so a failed login is charged to
	 * the client's budget. */
	v->has_wrong_header = listing->has_failed_login;
	/* For an unknown caller, `best` is NULL only if no tool has refused the request. */
	return listing->is_known || !listing->best;
}

/* ---- tool calls ---- */

/* Returns whether the encoded request is routed to the tool's own operation. An argument such as
 * ".." or "me" could lead to another one. */
static bool target_reaches_tool(struct decision *d, struct violations *ret)
{
	const struct mcp_exchange *exchange = d->mcp;
	const struct route_table *table = d->core->routes;
	struct route route = { 0 };
	struct target target;
	const char *why;

	if (target_read(d->a, exchange->call.target, &target, &why)) {
		route_find(table, &target, &route);
		/* The path must not be one that the gateway refuses or answers itself. */
		if (route.path == exchange->tool->path &&
			!route_refusal(
				d->a, table, &route, &target, exchange->tool->operation->method) &&
			!route_is_endpoint(&route) && !route_is_health(&route, &target) &&
			!span_is(target.path, "/apikey") &&
			!span_starts_nocase(target.path, MCP_METADATA_PATH "/"))
			return true;
	}
	for (size_t i = 0; i < exchange->tool->n_arguments; i++)
		if (exchange->tool->arguments[i].in == PARAMETER_IN_PATH)
			violations_add(d->a, ret,
				(struct violation){ exchange->tool->arguments[i].key, "style",
					"must be a plain identifier; this call would lead to another path" });
	return false;
}

static void tool_call(struct decision *d)
{
	struct mcp_exchange *exchange = d->mcp;
	struct verdict *v = d->verdict;
	struct violations violations = { 0 };

	/* Authorize first, because encoding is costly and violations reveal the tool's
	 * arguments. */
	if (!caller_may_use(d, exchange->tool))
		return;
	if (mcp_call_make(d->a, d->core->contract, exchange->api, exchange->tool,
		    exchange->message.arguments, d->target.query, &exchange->call, &violations) &&
		target_reaches_tool(d, &violations)) {
		v->kind = VERDICT_TOOL_CALL;
		exchange->is_called = true;
		return;
	}
	if (!services_reveal_tool(d))
		return;
	v->violations = violations;
	fault_describe(d->a, REFUSAL_MCP_ARGUMENTS, violations_text(d->a, &violations), v);
}

static void message_handle(struct decision *d)
{
	struct mcp_exchange *exchange = d->mcp;
	struct mcp_message *m = &exchange->message;

	exchange->tool = m->method == MCP_CALL ? mcp_tool_find(exchange->api->mcp, m->tool) : NULL;
	if (exchange->tool) {
		tool_call(d);
		return;
	}
	if (!caller_may_list(d))
		return;
	if (m->method == MCP_CALL) {
		m->error = (struct mcp_error){ MCP_INVALID_PARAMS,
			"Unknown tool: tools/list has the names" };
		(void)message_refuse(d);
	} else if (m->method == MCP_NOTIFICATION) {
		fault_text(202, "", d->verdict);
	} else {
		fault_text(200, mcp_result_of_method(d->a, exchange).at, d->verdict);
		d->verdict->content_type = "application/json";
	}
}

bool mcp_handle(struct decision *d)
{
	const struct contract_api *api = d->route.api;

	/* The request has become that of a tool's operation, and is handled like any other. */
	if (d->mcp && d->mcp->is_called)
		return false;
	if (!route_is_endpoint(&d->route))
		return mcp_metadata_handle(d);
	if (!decision_reaches(d, api))
		return false;
	if (!d->mcp) {
		d->mcp = arena_alloc(d->a, sizeof(*d->mcp));
		d->mcp->api = api;
	}
	d->verdict->api = api;
	cors_simple(operation_cors(api, NULL), d->request, &d->verdict->cors);
	if (message_is_valid(d))
		message_handle(d);
	return true;
}

void mcp_challenge_for_backend(struct decision *d)
{
	const struct verdict *v = d->verdict;

	/* The challenge of an ordinary operation already names the missing scopes. */
	if (v->operation && v->api->mcp && v->path == v->api->mcp->forwarded &&
		mcp_refusal_is_challenge(v->refusal))
		mcp_challenge_add(d, false);
}

void mcp_conclude(struct decision *d)
{
	struct verdict *v = d->verdict;

	if (v->operation && mcp_refusal_is_challenge(v->refusal))
		mcp_challenge_add(d, d->mcp->tool != NULL);
	/* A message that calls no tool uses an operation only to check credentials, and must not be
	 * counted as a call of that operation. */
	if (!d->mcp->tool) {
		v->path = NULL;
		v->operation = NULL;
	}
	v->mcp = d->mcp;
}
