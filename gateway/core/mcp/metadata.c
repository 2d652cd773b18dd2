#include "gateway/core/mcp/metadata.h"

#include <ctype.h>

#include "gateway/core/cors.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/source_ranges.h"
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

/* As the client sees it. The forwarded headers need no trust: only their sender gets the URL. */
static const char *url_of(
	const struct decision *d, const struct contract_api *api, const char *prefix)
{
	const struct span proto = header_first(d, "x-forwarded-proto");
	const bool is_tls = proto.n > 0 ? span_is_nocase(proto, "https") : d->request->is_tls;
	const char *path = arena_printf(d->a, "%s%s%s", prefix, api->base_path, mcp_path(api->mcp));
	struct span host = header_first(d, "x-forwarded-host");
	const struct span encoded = route_forward(
		d->a, &(struct route){ .api = api, .rest = span_of(path) }, span_of(""));

	if (!host_is_valid(host))
		host = header_first(d, "host");
	if (!host_is_valid(host))
		host = span_of("localhost");
	return arena_printf(d->a, "http%s://%.*s%.*s", is_tls ? "s" : "", (int)host.n, host.at,
		(int)encoded.n, encoded.at);
}

static bool issuer_is_url(const struct contract_issuer *s)
{
	return str_starts(s->issuer, "https://") || str_starts(s->issuer, "http://");
}

static void word_add(struct arena *a, struct json *list, struct map *listed, const char *word)
{
	if (!map_get(listed, span_of(word)))
		json_add_str(a, list, word);
	map_set(a, listed, span_of(word), list);
}

/* Clients take the first. An issuer with discovery is known to publish its endpoints. */
static struct json *servers_of(const struct decision *d, const struct contract_api *api)
{
	struct json *list = json_array(d->a);
	struct map listed = { 0 };

	for (int pass = 0; pass < 2 && str_eq(api->auth_header, "authorization"); pass++)
		for (size_t i = 0; i < api->mcp->n_tools; i++) {
			const struct mcp_tool *t = &api->mcp->tools[i];

			for (size_t k = 0; t->login == i && k < t->operation->n_issuers; k++) {
				const struct contract_issuer *s =
					&d->core->contract->issuers[t->operation->issuers[k]];

				if (issuer_is_url(s) && s->uses_discovery == (pass == 0))
					word_add(d->a, list, &listed, s->issuer);
			}
		}
	return list;
}

static struct json *scopes_of(struct arena *a, const struct contract_mcp *mcp)
{
	struct json *list = json_array(a);
	struct map listed = { 0 };

	for (size_t i = 0; i < mcp->n_tools; i++)
		for (size_t k = 0; k < mcp->tools[i].operation->n_scopes; k++)
			word_add(a, list, &listed, mcp->tools[i].operation->scopes[k]);
	return json_len(list) > 0 ? list : NULL;
}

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
	if (api->cors)
		cors_simple(api->cors, d->request, &v->cors);
	if (api->source_ranges && !source_ranges_admit(api->source_ranges, d->request->client))
		return !decision_refuse(d, REFUSAL_SOURCE_ADDRESS);
	if (!decision_has_method(d, METHOD_GET, "GET, OPTIONS"))
		return true;
	fault_text(200,
		json_text(d->a,
			json_prune(json_format(d->a,
				"{'resource':%s,'resource_name':%s,'authorization_servers':%j,"
				"'scopes_supported':%j,'bearer_methods_supported':['header']}",
				url_of(d, api, ""), api->title, servers,
				scopes_of(d->a, api->mcp)))),
		v);
	v->content_type = "application/json";
	v->headers = headers;
	v->n_headers = ARRAY_LEN(headers);
	return true;
}

/* ---- challenges ---- */

static void scopes_add(struct str *s, const struct contract_operation *op)
{
	const char *before = ", scope=\"";

	for (size_t i = 0; i < op->n_scopes; i++)
		if (span_is_printable(span_of(op->scopes[i])) && !strpbrk(op->scopes[i], "\"\\")) {
			str_addf(s, "%s%s", before, op->scopes[i]);
			before = " ";
		}
	str_add(s, *before == ' ' ? "\"" : "");
}

/* Clients read only the first challenge, so Bearer goes before the others. */
void mcp_challenge_add(struct decision *d, bool names_scopes)
{
	struct verdict *v = d->verdict;
	struct answer_header *headers = arena_alloc(d->a, (v->n_headers + 2) * sizeof(*headers));
	const char *bearer =
		v->status == 403 ? "Bearer realm=\"api\", error=\"insufficient_scope\"" : NULL;
	size_t n = 1;
	struct str s;

	for (size_t i = 0; i < v->n_headers; i++)
		if (str_starts(v->headers[i].value, "Bearer "))
			bearer = v->headers[i].value;
		else
			headers[n++] = v->headers[i];
	if (!bearer)
		return;
	str_init(&s, d->a, MAX_CHALLENGE);
	str_add(&s, bearer);
	if (json_len(servers_of(d, v->api)) > 0)
		str_addf(&s, ", resource_metadata=\"%s\"", url_of(d, v->api, MCP_METADATA_PATH));
	if (names_scopes)
		scopes_add(&s, v->operation);
	headers[0] = (struct answer_header){ "WWW-Authenticate", s.overflow ? bearer : s.ptr };
	if (v->cors.origin.n > 0)
		headers[n++] = (struct answer_header){ "Access-Control-Expose-Headers",
			"WWW-Authenticate" };
	v->headers = headers;
	v->n_headers = n;
}
