/* Tells MCP clients where to get a token. It serves the protected resource metadata (RFC 9728),
 * which lists authorization servers and scopes, and links to it in WWW-Authenticate challenges. */
#include "gateway/core/mcp/metadata.h"

#include <ctype.h>

#include "gateway/core/auth/challenge.h"
#include "gateway/core/cors.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/mcp/tool.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_HOST = 260,
	MAX_CHALLENGE = 16 * 1024,
};

static bool host_is_valid(struct span host)
{
	for (size_t i = 0; i < host.n; i++)
		if (!isalnum((unsigned char)host.at[i]) &&
			(host.at[i] == '\0' || !strchr("-._:[]", host.at[i])))
			return false;
	return host.n > 0 && host.n <= MAX_HOST;
}

static struct span header_first(const struct decision *d, const char *name)
{
	struct span list;

	(void)decision_header(d, name, &list);
	return span_trim(span_before(list, ','));
}

/* Returns the endpoint's URL as the client sees it, with `prefix` before the path. Forged
 * X-Forwarded headers are harmless here, because only their sender receives the URL. */
static const char *url_of(
	const struct decision *d, const struct contract_api *api, const char *prefix)
{
	const struct span proto = header_first(d, "x-forwarded-proto");
	const bool is_tls = proto.n > 0 ? span_is_nocase(proto, "https") : d->request->is_tls;
	const char *path = arena_printf(d->a, "%s%s%s", prefix, api->base_path, mcp_path(api->mcp));
	struct span host = header_first(d, "x-forwarded-host");
	/* route_forward is used only to percent-encode the path. */
	const struct span encoded = route_forward(
		d->a, &(struct route){ .api = api, .rest = span_of(path) }, span_of(""));

	if (!host_is_valid(host))
		host = request_called_host(d->request);
	if (!host_is_valid(host))
		host = span_of("localhost");
	return arena_printf(d->a, "http%s://%.*s%.*s", is_tls ? "s" : "", (int)host.n, host.at,
		(int)encoded.n, encoded.at);
}

bool mcp_issuer_is_url(const struct contract_issuer *s)
{
	return str_starts(s->issuer, "https://") || str_starts(s->issuer, "http://");
}

/* `listed` is the set of the list's words. Its values only need to differ from NULL. */
static void list_add_once(struct arena *a, struct json *list, struct map *listed, const char *word)
{
	if (!map_get(listed, span_of(word)))
		json_add_str(a, list, word);
	map_set(a, listed, span_of(word), list);
}

/* Returns operation i of those that a client can reach through the endpoint, or NULL after the
 * last. */
static const struct contract_operation *operation_at(const struct contract_mcp *mcp, size_t i)
{
	if (mcp->is_backend)
		return i < mcp->forwarded->n_operations ? &mcp->forwarded->operations[i] : NULL;
	return i < mcp->n_tools ? mcp->tools[i].operation : NULL;
}

/* Lists the authorization servers. Clients use the first one, so issuers with discovery come first:
 * they are known to publish their endpoints. */
static struct json *servers_of(const struct decision *d, const struct contract_api *api)
{
	struct json *list = json_array(d->a);
	struct map listed = { 0 };

	/* The list is empty if the API expects tokens in another header than Authorization. */
	if (!str_eq(api->auth_header, "authorization"))
		return list;
	for (int pass = 0; pass < 2; pass++) {
		const bool wants_discovery = pass == 0;
		const struct contract_operation *op;

		for (size_t i = 0; (op = operation_at(api->mcp, i)); i++) {
			if (!api->mcp->is_backend && api->mcp->tools[i].same_credentials_as != i)
				continue; /* an earlier tool has the same issuers */
			for (size_t k = 0; k < op->n_issuers; k++) {
				const struct contract_issuer *s =
					&d->core->contract->issuers[op->issuers[k]];

				if (mcp_issuer_is_url(s) && s->uses_discovery == wants_discovery)
					list_add_once(d->a, list, &listed, s->issuer);
			}
		}
	}
	return list;
}

static struct span server_first(const struct json *servers)
{
	return span_of(json_str(json_first(servers)));
}

static struct json *scopes_of(
	const struct decision *d, const struct contract_mcp *mcp, struct span server)
{
	struct json *list = json_array(d->a);
	struct map listed = { 0 };
	const struct contract_operation *op;

	for (size_t i = 0; (op = operation_at(mcp, i)); i++) {
		for (size_t k = 0; k < op->n_scopes; k++)
			list_add_once(
				d->a, list, &listed, scope_at_server(d, op, server, op->scopes[k]));
	}
	return json_len(list) > 0 ? list : NULL;
}

/* Returns the API whose metadata is requested, or NULL if there is none. The path must consist of
 * MCP_METADATA_PATH, the API's base path and its MCP path. */
static const struct contract_api *api_of_metadata(const struct decision *d)
{
	const struct contract *c = d->core->contract;
	const size_t n = strlen(MCP_METADATA_PATH);
	const struct span rest = span_from(d->target.path, n);

	if (rest.n == 0 || memcmp(d->target.path.at, MCP_METADATA_PATH, n) != 0)
		return NULL;
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++) {
		const size_t base = strlen(api->base_path);

		if (api->mcp && rest.n > base && memcmp(rest.at, api->base_path, base) == 0 &&
			span_is(span_from(rest, base), mcp_path(api->mcp)))
			return decision_reaches(d, api) ? api : NULL;
	}
	return NULL;
}

bool mcp_metadata_handle(struct decision *d)
{
	static const struct answer_header headers[] = { { "Cache-Control", "no-store" } };
	const struct contract_api *api = api_of_metadata(d);
	const struct json *servers = api ? servers_of(d, api) : NULL;
	struct verdict *v = d->verdict;

	if (json_len(servers) == 0)
		return false;
	v->api = api;
	cors_simple(operation_cors(api, NULL), d->request, &v->cors);
	if (!decision_passes_ranges(d, api->source_ranges)) {
		(void)decision_refuse(d, REFUSAL_SOURCE_ADDRESS);
		return true;
	}
	if (!decision_has_method(d, METHOD_GET, "GET, OPTIONS"))
		return true;
	fault_text(200,
		json_text(d->a,
			json_prune(json_format(d->a,
				"{'resource':%s,'resource_name':%s,'authorization_servers':%j,"
				"'scopes_supported':%j,'bearer_methods_supported':['header']}",
				url_of(d, api, ""), api->title, servers,
				scopes_of(d, api->mcp, server_first(servers))))),
		v);
	v->content_type = "application/json";
	v->headers = headers;
	v->n_headers = ARRAY_LEN(headers);
	return true;
}

/* ---- challenges ---- */

/* Clients read only the first challenge, so Bearer goes before the others. */
void mcp_challenge_add(struct decision *d, bool names_scopes)
{
	struct verdict *v = d->verdict;
	struct answer_header *headers = arena_alloc(d->a, (v->n_headers + 2) * sizeof(*headers));
	const char *bearer = v->status == 403 ? CHALLENGE_INSUFFICIENT_SCOPE : NULL;
	const struct json *servers = servers_of(d, v->api);
	size_t n = 1;
	struct str s;

	/* Copy the other headers, and leave headers[0] free for the Bearer challenge. */
	for (size_t i = 0; i < v->n_headers; i++)
		if (str_starts(v->headers[i].value, "Bearer "))
			bearer = v->headers[i].value;
		else
			headers[n++] = v->headers[i];
	if (!bearer)
		return;
	str_init(&s, d->a, MAX_CHALLENGE);
	str_add(&s, bearer);
	if (json_len(servers) > 0)
		str_addf(&s, ", resource_metadata=\"%s\"", url_of(d, v->api, MCP_METADATA_PATH));
	if (names_scopes)
		challenge_add_scopes(d, v->issuer.n > 0 ? v->issuer : server_first(servers), &s);
	headers[0] = (struct answer_header){ "WWW-Authenticate", s.overflow ? bearer : s.ptr };
	if (v->cors.origin.n > 0)
		headers[n++] = (struct answer_header){ "Access-Control-Expose-Headers",
			"WWW-Authenticate" };
	v->headers = headers;
	v->n_headers = n;
}
