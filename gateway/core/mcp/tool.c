/* Checks and looks up an API's MCP tools, each of which exposes one operation. It also defines the
 * parameters that a tool's arguments must not set, such as credentials. */
#include "gateway/core/mcp/tool.h"

#include <stdlib.h>

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/contract/field.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool mcp_name_is_valid(const char *name)
{
	const size_t n =
		strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-");

	return n > 0 && n <= MCP_MAX_NAME && !name[n];
}

static int name_compare(const void *key, const void *tool)
{
	const struct span *name = key;
	const struct span tool_name = span_of(((const struct mcp_tool *)tool)->name);
	const int order =
		memcmp(name->at, tool_name.at, name->n < tool_name.n ? name->n : tool_name.n);

	/* If one name is a prefix of the other, the shorter one comes first. */
	return order ? order : (name->n > tool_name.n) - (name->n < tool_name.n);
}

/* The path must be safe to use unescaped in URLs, routes and WWW-Authenticate headers. */
bool mcp_path_is_valid(const char *path)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-./";
	const size_t n = strspn(path, letters);
	struct err ignored;

	return n > 0 && n <= MCP_MAX_NAME && !path[n] && !strstr(path, "/.") &&
	       contract_base_path_ok(path, &ignored);
}

const char *mcp_path(const struct contract_mcp *mcp)
{
	return mcp->path ? mcp->path : MCP_DEFAULT_PATH;
}

const struct mcp_tool *mcp_tool_find(const struct contract_mcp *mcp, struct span name)
{
	if (mcp->n_tools == 0)
		return NULL;
	return bsearch(&name, mcp->tools, mcp->n_tools, sizeof(*mcp->tools), name_compare);
}

/* ---- reserved parameters ---- */

static bool header_is(struct span name, const char *other)
{
	return header_names_match(name, span_of(other));
}

static bool service_uses_header(const struct contract_authorization *service, struct span name)
{
	for (size_t i = 0; i < service->headers.n; i++)
		if (header_is(name, service->headers.at[i]))
			return true;
	for (size_t i = 0; i < service->response_headers.n; i++)
		if (header_is(name, service->response_headers.at[i]))
			return true;
	return false;
}

/* Returns whether the gateway sets, removes or relies on the header. That includes the headers that
 * it exchanges with an authorization service. */
static bool header_is_reserved(const struct contract *c, const struct contract_api *api,
	const struct header_rules *rules, struct span name)
{
	static const char *const names[] = { "accept", "accept-encoding", "authorization",
		"content-type", "cookie", "origin", "range", "traceparent", "tracestate" };

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (header_is(name, names[i]))
			return true;
	for (size_t i = 0; api_service(api, i); i++)
		if (service_uses_header(api_service(api, i), name))
			return true;
	return !header_name_is_usual(name) || span_starts_nocase(name, "mcp-") ||
	       header_is_denied(name, HEADER_BY_CLIENT | HEADER_BY_HOOK) ||
	       header_identity_family(name) != IDENTITY_NONE || header_is(name, api->auth_header) ||
	       header_is(name, c->jwt_header) || header_rules_name(rules, name);
}

bool mcp_parameter_is_reserved(const struct contract *c, const struct contract_api *api,
	const struct contract_operation *op, enum parameter_in in, struct span name)
{
	const char *token_name = in == PARAMETER_IN_QUERY ? api->token_query : api->token_cookie;
	struct key_location k;
	struct span keys;

	if (in != PARAMETER_IN_QUERY && in != PARAMETER_IN_HEADER && in != PARAMETER_IN_COOKIE)
		return false;
	/* An API key in the query reserves its name there. Any other API key reserves its name
	 * among both headers and cookies. */
	for (size_t i = 0; contract_key_location(c, i, &k); i++)
		if (k.in != KEY_NOWHERE && (k.in == KEY_IN_QUERY) == (in == PARAMETER_IN_QUERY) &&
			name_may_mean(name, span_of(k.name), &keys))
			return true;
	if (in == PARAMETER_IN_HEADER)
		return header_is_reserved(c, api, op->traffic->request_headers, name);
	return token_name && name_may_mean(name, span_of(token_name), &keys);
}

/* ---- loading ---- */

static bool indices_eq(const size_t *x, size_t n_x, const size_t *y, size_t n_y)
{
	return n_x == n_y && (n_x == 0 || memcmp(x, y, n_x * sizeof(*x)) == 0);
}

/* Returns whether two operations accept the same credentials from the same addresses, ignoring
 * scopes. */
static bool credentials_eq(const struct contract_operation *x, const struct contract_operation *y)
{
	if (x->n_requirements != y->n_requirements || x->optional != y->optional ||
		x->secured != y->secured || x->sign_in != y->sign_in)
		return false;
	if (x->source_ranges != y->source_ranges || x->has_rule_security != y->has_rule_security ||
		!indices_eq(
			x->key_locations, x->n_key_locations, y->key_locations, y->n_key_locations))
		return false;
	for (size_t i = 0; i < x->n_requirements; i++) {
		const struct contract_requirement *p = &x->requirements[i];
		const struct contract_requirement *q = &y->requirements[i];

		if (p->entry != q->entry ||
			!indices_eq(p->issuers, p->n_issuers, q->issuers, q->n_issuers) ||
			!indices_eq(p->schemes, p->n_schemes, q->schemes, q->n_schemes))
			return false;
	}
	return true;
}

/* Sets the tool's path and operation, and finds the first tool with the same credentials, which may
 * be the tool itself. Returns false if the operation is missing or is HEAD. */
static bool operation_link(
	const struct contract_api *api, const struct map *paths, struct mcp_tool *t)
{
	t->path = map_get(paths, span_of(t->operation_id));
	for (size_t i = 0; t->path && i < t->path->n_operations; i++)
		if (str_eq(t->path->operations[i].id, t->operation_id))
			t->operation = &t->path->operations[i];
	if (!t->operation || t->operation->method == METHOD_HEAD)
		return false;
	/* The search begins at index 0, and ends at this tool at the latest. */
	while (!credentials_eq(api->mcp->tools[t->same_credentials_as].operation, t->operation))
		t->same_credentials_as++;
	return true;
}

static bool tool_finish(struct loader *l, const struct contract_api *api, const struct map *paths,
	struct mcp_tool *t)
{
	struct err ignored;

	/* Compare with the previous tool, because mcp_tool_find uses a binary search. */
	if (t > api->mcp->tools && strcmp(t[-1].name, t->name) >= 0)
		return field_bad(l, "name", "tools sorted by name, each name once");
	if (!operation_link(api, paths, t))
		return field_bad(l, "operation", "the id of an operation other than HEAD");
	if (!contract_template_ok(t->template, l->err))
		return err_wrap(l->err, "template");
	if (!json_is_object(json_parse(l->tmp, t->definition, strlen(t->definition), &ignored)))
		return field_bad(l, "definition", "a JSON object as text");
	for (size_t i = 0; i < t->n_arguments; i++) {
		const struct mcp_argument *arg = &t->arguments[i];

		if (mcp_parameter_is_reserved(l->c, api, t->operation, arg->in, span_of(arg->name)))
			return field_bad(l, "arguments", "no credential and no reserved header");
		/* Form fields and bodies need a Content-Type. */
		if (arg->in >= PARAMETER_IN_FORM && !t->body_type)
			return field_bad(l, "bodyType", "a media type");
	}
	return true;
}

static bool backend_finish(struct loader *l, struct contract_api *api)
{
	struct contract_mcp *mcp = api->mcp;

	for (size_t i = 0; i < api->n_paths; i++)
		if (str_eq(api->paths[i].template, mcp_path(mcp)))
			mcp->forwarded = &api->paths[i];
	return (mcp->forwarded && mcp->n_tools == 0) ||
	       field_bad(l, "mcp.backend", "an API that has the MCP path, and no tools");
}

bool mcp_finish(struct loader *l, struct contract_api *api)
{
	struct map paths = { 0 }; /* maps an operation's id to its path */

	l->c->serves_mcp = true;
	if (api->mcp->is_backend)
		return backend_finish(l, api);
	for (struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
		for (size_t i = 0; i < p->n_operations; i++)
			map_set(l->tmp, &paths, span_of(p->operations[i].id), p);
	for (size_t i = 0; i < api->mcp->n_tools; i++)
		if (!tool_finish(l, api, &paths, &api->mcp->tools[i]))
			return field_within(l->err, "mcp.tools", i);
	return true;
}
