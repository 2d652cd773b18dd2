/* An "entry" is the spec of one PortalAPI. Its descriptions come from the OpenAPI document. Ports,
 * credentials and limits come from the "contract", the gateway's compiled configuration, so that
 * the portal shows what the gateway enforces. */
#include "api-svc/portal/entry.h"

#include "api-svc/expose/service_port.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/scope_names.h"
#include "api-svc/portal/operations.h"
#include "api-svc/portal/scopes.h"
#include "compiler/setting/scope_groups.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/document/hidden.h"
#include "lib/api/document/published.h"
#include "lib/api/host.h"
#include "lib/api/host_fields.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

enum {
	GATEWAY_PORT = 9095,
	MAX_DESCRIPTION = 32 * 1024,
};

/* The sources from which an entry is built. */
struct entry {
	struct arena *a;
	const struct inputs *in;
	const struct toolkit_scanned *scanned;
	const struct json *root; /* of the document */
	const struct json *scope_groups;
	const struct contract *contract;
	const struct contract_api *api; /* the document's part of the contract, or NULL */
};

static void add_once(struct arena *a, struct json *list, const char *text)
{
	if (!json_has_str(list, text))
		json_add_str(a, list, text);
}

/* ---- authentication ---- */

static struct json *auth_types_list(const struct entry *e, const struct json *operations)
{
	const char *api_key_type = security_type_name(SECURITY_APIKEY);
	struct json *list = json_array(e->a);

	json_foreach (operation, operations)
		json_foreach (auth_type, json_get(operation, "security"))
			add_once(e->a, list, json_str(auth_type));
	if (e->api)
		return list;
	/* Without a contract, list the types of all the API's Securities. */
	for (size_t i = 0; i < e->in->n_securities; i++) {
		const char *type = e->in->securities[i].type;

		add_once(e->a, list, str_eq(type, api_key_type) ? "apiKey" : type);
	}
	return list;
}

/* ---- scopes ---- */

static void add_scope(
	const struct entry *e, struct json *list, const char *name, const char *description)
{
	struct json *scope;

	json_foreach (s, list)
		if (str_eq(json_get_str(s, "name"), name))
			return;
	scope = json_format(e->a, "{'name':%s,'description':%s}", name, description);
	json_set(e->a, scope, "roles", json_dup(e->a, json_get(e->scope_groups, name)));
	json_add(list, scope);
}

static struct json *scopes_list(const struct entry *e)
{
	struct json *list = json_array(e->a);

	json_foreach (scope, scopes_declared(e->a, e->root))
		add_scope(e, list, json_key(scope), json_str(scope));
	json_foreach (groups, e->scope_groups)
		add_scope(e, list, json_key(groups), NULL);
	if (!e->api)
		return list;
	/* Add the scopes that operations require, but no scheme declares. */
	for (size_t i = 0; i < e->api->n_paths; i++)
		for (size_t k = 0; k < e->api->paths[i].n_operations; k++) {
			const struct contract_operation *op = &e->api->paths[i].operations[k];

			for (size_t n = 0; n < op->n_scopes; n++)
				add_scope(e, list, op->scopes[n], NULL);
		}
	return list;
}

/* ---- the rest ---- */

static struct json *tags_list(const struct entry *e)
{
	struct json *list = json_array(e->a);

	json_foreach (tag, json_get(e->root, "tags"))
		if (json_get_str(tag, "name"))
			add_once(e->a, list, json_get_str(tag, "name"));
	return list;
}

static const char *description(const struct entry *e)
{
	const char *text = json_get_str(json_get(e->root, "info"), "description");

	return text && strlen(text) > MAX_DESCRIPTION ? arena_dupn(e->a, text, MAX_DESCRIPTION)
						      : text;
}

/* Returns the document to publish. Title and version become strings, so `version: 1.10` keeps its
 * spelling. */
static const char *document_to_publish(struct arena *a, const struct entry *e)
{
	struct json *copy = published_document(a, e->root, e->scanned->base_path);
	struct json *info = json_sub(a, copy, "info");

	json_set_str(a, info, "title", e->scanned->title);
	json_set_str(a, info, "version", e->scanned->published_version);
	return json_text(a, copy);
}

static void find_in_contract(struct entry *e)
{
	for (size_t i = 0; e->contract && i < e->contract->n_apis; i++)
		if (str_eq(e->contract->apis[i].base_path, e->scanned->base_path))
			e->api = &e->contract->apis[i];
}

static void set_list(struct arena *a, struct json *spec, const char *key, struct json *list)
{
	if (json_len(list) > 0)
		json_set(a, spec, key, list);
}

/* Sets the scheme and port, unless they are the defaults https and 9095. */
static void set_listener(const struct entry *e, struct json *spec)
{
	const bool is_http = e->api && e->api->transport.only == TRANSPORT_HTTP;

	if (is_http) {
		json_set_str(e->a, spec, "scheme", "http");
		json_set_int(e->a, spec, "port", e->contract->http_port);
	} else if (service_port_in_use(e->in) != GATEWAY_PORT) {
		json_set_int(e->a, spec, "port", service_port_in_use(e->in));
	}
}

/* Returns whether the SharedGateway has a Secret for itself, or for the host in the API's URLs. */
static bool gateway_has_certificate(const struct inputs *in)
{
	const char *gateway = in->api.shared_gateway;
	const struct api spec = gateways_spec(in, gateway);
	const char *name = in->api.hosts.n > 0 ? hosts_first_exact(&in->api.hosts)
					       : gateways_state(in, gateway).certificate_host;
	const struct host *host = host_list_find(&spec.listed_hosts, name);

	return spec.tls_secret || (host && host->tls_secret);
}

static void set_operations(const struct entry *e, struct json *spec, bool includes_search_text)
{
	const struct world *w = e->in->world;
	const struct json *portal = world_get(w, KIND_CONFIG_MAP, w->system_ns, PORTAL_CONFIG_MAP);
	const struct operations_source from = { e->contract, e->api, e->root,
		json_get_str(json_get(portal, "data"), "issuer"), includes_search_text };

	if (e->api)
		set_list(e->a, spec, "operations", operations_to_json(e->a, &from));
}

static bool spec_fits(const struct json *spec, size_t max_bytes)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	return strlen(json_text(scratch, spec)) <= max_bytes;
}

/* Sets spec.document, compressed if necessary. While the spec is still too large, this drops the
 * operations' search text, then the document, and then the operations. */
static void set_document(const struct entry *e, struct json *spec)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *text = document_to_publish(scratch, e);

	if (strlen(text) <= ENTRY_MAX_PLAIN_BYTES) {
		json_set_str(e->a, spec, "document", text);
		if (spec_fits(spec, ENTRY_MAX_PLAIN_BYTES))
			return;
	}
	json_set_str(e->a, spec, "document", published_pack(scratch, text));
	if (spec_fits(spec, ENTRY_MAX_BYTES))
		return;
	set_operations(e, spec, false);
	if (!spec_fits(spec, ENTRY_MAX_BYTES))
		json_remove(spec, "document");
	if (!spec_fits(spec, ENTRY_MAX_BYTES))
		json_remove(spec, "operations");
}

struct json *entry_spec(const struct inputs *in, size_t number, const struct contract *contract)
{
	struct entry e = { .a = in->arena,
		.in = in,
		.scanned = &in->scan.documents[number],
		.contract = contract };
	struct json *spec;

	e.root = hidden_remove(in->arena, in->documents[number].root, &e.scanned->hidden);
	e.scope_groups = scope_groups_of(in->arena, in->documents[number].root);
	find_in_contract(&e);
	spec = json_prune(json_format(in->arena,
		"{'title':%s,'version':%s,'context':%s,'description':%s,'policies':['Unlimited'],'api':%s}",
		e.scanned->title, e.scanned->published_version,
		str_empty(e.scanned->base_path) ? "/" : e.scanned->base_path, description(&e),
		in->name));
	if (!str_eq(e.scanned->mcp_path, MCP_DEFAULT_PATH))
		json_set_str(e.a, spec, "mcpPath", e.scanned->mcp_path);
	set_listener(&e, spec);
	if (in->api.shared_gateway && gateway_has_certificate(in))
		json_set_bool(e.a, spec, "sharedCertificate", true);
	set_list(e.a, spec, "tags", tags_list(&e));
	set_list(e.a, spec, "scopes", scopes_list(&e));
	if (e.api) {
		json_set(e.a, spec, "limit",
			operations_limit(e.a, &e.api->tier, &e.api->rate_limits));
		set_operations(&e, spec, true);
		if (e.api->error_body)
			json_set_str(e.a, spec, "errors", "custom");
		else if (e.api->errors == ERRORS_PROBLEM)
			json_set_str(e.a, spec, "errors", "problem");
		if (contract->limit_headers)
			json_set_bool(e.a, spec, "limitHeaders", true);
		if (!str_eq_nocase(e.api->auth_header, "authorization"))
			json_set_str(e.a, spec, "authHeader", e.api->auth_header);
	}
	set_list(e.a, spec, "security", auth_types_list(&e, json_get(spec, "operations")));
	set_document(&e, spec);
	return spec;
}
