#include "api-svc/portal/operations.h"

#include <string.h>
#include <sys/param.h>

#include "compiler/openapi/model.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/limit/period.h"
#include "gateway/core/mcp/tool.h"
#include "lib/api/document/outline.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_SUMMARY = 120, /* bytes */
	MAX_DESCRIPTION = 300,
	MAX_FIELDS = 500, /* bytes of field names for each operation */
};

struct json *operations_limit(
	struct arena *a, const struct tier *tier, const struct tiers *rate_limits)
{
	static const char *const per_words[] = { [LIMIT_PER_CLAIM] = "claim",
		[LIMIT_PER_HEADER] = "header",
		[LIMIT_PER_ADDRESS] = "address" };
	const struct limit *limit = tier->limit;
	struct json *json;

	if (!limit && rate_limits->n > 0)
		limit = rate_limits->at[0].limit;
	if (!limit)
		return NULL;
	json = json_format(a, "{'name':%s,'count':%l,'seconds':%l}", limit->name, limit->count,
		limit->unit_s * limit->units);
	if (period_months(limit) > 0)
		json_set_int(a, json, "months", period_months(limit));
	if (limit->bytes > 0)
		json_set_int(a, json, limit->counts_cost ? "cost" : "bytes", limit->bytes);
	json_set_str(a, json, "per", per_words[limit->per]);
	json_set_str(a, json, "perName", limit->per_name);
	return json;
}

/* Copies at most n bytes of the text, without splitting a UTF-8 character. */
static const char *text_cut(struct arena *a, const char *text, size_t n)
{
	return arena_dupn(a, text, utf8_prefix(text, strlen(text), n));
}

/* Returns the summary, or the first line of the description. */
static const char *summary(struct arena *a, const struct json *operation)
{
	const char *text = json_get_str(operation, "summary");

	if (str_empty(text))
		text = json_get_str(operation, "description");
	return str_empty(text) ? NULL : text_cut(a, text, MIN(strcspn(text, "\r\n"), MAX_SUMMARY));
}

/* Returns the start of the description for the search, or NULL if the summary has all of it. */
static const char *description(struct arena *a, const struct json *operation)
{
	const char *text = json_get_str(operation, "description");

	return str_empty(text) || str_eq(text, summary(a, operation))
		       ? NULL
		       : text_cut(a, text, MAX_DESCRIPTION);
}

static struct json *scopes(struct arena *a, const struct contract_operation *op)
{
	struct json *list = json_array(a);

	for (size_t i = 0; i < op->n_scopes; i++)
		json_add_str(a, list, op->scopes[i]);
	return op->n_scopes > 0 ? list : NULL;
}

/* Returns the scopes of each alternative that accepts tokens by SOAP. Returns NULL if there is
 * none, or if all alternatives need the same scopes. */
static struct json *soap_scopes(
	struct arena *a, const struct contract *c, const struct contract_operation *op)
{
	struct json *alternatives = json_array(a);

	for (size_t i = 0; !op->has_derived_requirements && i < op->n_requirements; i++) {
		const struct contract_requirement *r = &op->requirements[i];
		struct json *list;

		if (r->n_schemes == 0 || !c->schemes[r->schemes[0]].is_soap)
			continue;
		list = json_array(a);
		for (size_t k = 0; k < r->scopes.n; k++)
			json_add_str(a, list, r->scopes.at[k]);
		json_add(alternatives, list);
	}
	return json_len(alternatives) > 0 ? alternatives : NULL;
}

/* Describes where callers should send the scheme's key. */
static struct json *key_json(struct arena *a, const struct operations_source *from,
	const struct contract_operation *op, const struct contract_scheme *s)
{
	const struct key_location k = op->n_key_locations > 0
					      ? from->contract->key_locations[op->key_locations[0]]
					      : scheme_key_location(s);
	struct json *json = json_format(a, "{'name':%s,'in':%s,'required':%b}", k.name,
		k.in == KEY_IN_QUERY ? "query" : "header", op->key_too);

	if (s->has_consumers)
		json_set_bool(a, json, "consumersOnly", true);
	return json;
}

static void set_security(struct arena *a, const struct operations_source *from,
	const struct contract_operation *op, struct json *json)
{
	static const char *const words[] = {
		[SCHEME_BASIC] = "basic", [SCHEME_OAUTH] = "oauth", [SCHEME_API_KEY] = "apiKey"
	};
	struct json *auth_types = json_array(a);

	if (op->n_issuers > 0)
		json_add_str(a, auth_types, "jwt");
	for (size_t i = 0; i < op->n_schemes; i++) {
		const struct contract_scheme *s = &from->contract->schemes[op->schemes[i]];

		json_add_str(a, auth_types, words[s->type]);
		/* A scheme that accepts the portal's keys is described in preference to others. */
		if (s->type == SCHEME_API_KEY && (!s->has_consumers || !json_get(json, "apiKey")))
			json_set(a, json, "apiKey", key_json(a, from, op, s));
	}
	json_set(a, json, "security", auth_types);
}

/* Returns the operation's issuers, or NULL if it accepts the portal's tokens or no JWT at all. */
static struct json *other_issuers(
	struct arena *a, const struct operations_source *from, const struct contract_operation *op)
{
	struct json *list = json_array(a);

	for (size_t i = 0; i < op->n_issuers; i++) {
		const char *issuer = from->contract->issuers[op->issuers[i]].issuer;

		if (!issuer || str_eq(issuer, from->portal_issuer))
			return NULL;
		json_add_str(a, list, issuer);
	}
	return op->n_issuers > 0 ? list : NULL;
}

/* Returns the operation's field names for the search, such as "id passenger_name". */
static const char *field_names(
	struct arena *a, const struct json *root, const char *method, const char *path)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct vec fields = outline_fields(scratch, root, method, path);
	struct str names;

	str_init(&names, scratch, MAX_FIELDS);
	/* Each name has a space on both sides, so that the search for duplicates matches whole
	 * names. The outer spaces are dropped at the end. */
	str_addc(&names, ' ');
	vec_foreach (const struct outline_field *, f, &fields)
		if (names.len + strlen(f->name) + 1 < MAX_FIELDS &&
			!strstr(names.ptr, arena_printf(scratch, " %s ", f->name)))
			str_addf(&names, "%s ", f->name);
	return names.len > 1 ? arena_dupn(a, names.ptr + 1, names.len - 2) : NULL;
}

static const char *tool_name(const struct contract_api *api, const struct contract_operation *op)
{
	for (size_t i = 0; api->mcp && i < api->mcp->n_tools; i++)
		if (str_eq(api->mcp->tools[i].operation_id, op->id))
			return api->mcp->tools[i].name;
	return NULL;
}

/* Describes one operation. `path` is its path in the contract, and `key` is that path's spelling in
 * the document. */
static struct json *operation_json(struct arena *a, const struct operations_source *from,
	const char *path, const char *key, const struct contract_operation *op)
{
	const char *method = api_method_name(from->api, op->method);
	const struct json *in_document = outline_operation(a, from->root, method, key);
	const struct vec tags = json_texts(a, json_get(in_document, "tags"));
	struct json *json = json_format(a, "{'method':%s,'path':%s}", method, path);

	json_set_str(a, json, "documentPath", str_eq(key, path) ? NULL : key);
	if (op->route)
		json_set_bool(a, json, "route", true);
	json_set_str(a, json, "summary", summary(a, in_document));
	json_set_str(a, json, "description",
		from->includes_search_text ? description(a, in_document) : NULL);
	json_set(a, json, "tags", tags.n > 0 ? json_of_texts(a, &tags) : NULL);
	json_set_str(a, json, "fields",
		from->includes_search_text ? field_names(a, from->root, method, key) : NULL);
	json_set(a, json, "scopes", scopes(a, op));
	json_set(a, json, "soapScopes", soap_scopes(a, from->contract, op));
	if (op->all_scopes && op->n_scopes > 1)
		json_set_bool(a, json, "allScopes", true);
	json_set(a, json, "limit", operations_limit(a, &op->tier, &op->rate_limits));
	json_set_str(a, json, "tool", tool_name(from->api, op));
	if (op->n_examples > 0)
		json_set_bool(a, json, "mock", true);
	if (op->sandbox != SIZE_MAX)
		json_set_bool(a, json, "sandbox", true);
	if (op->sign_in == SIGN_IN_REQUIRED)
		json_set_bool(a, json, "signIn", true);
	if (op->secured) {
		set_security(a, from, op, json);
		json_set(a, json, "issuers", other_issuers(a, from, op));
	} else {
		json_set_bool(a, json, "open", true);
	}
	return json;
}

/* A key of the document's `paths`. Its shape is the path without parameter names, such as
 * "/pets/{}". Keys with the same shape match the same requests. */
struct key {
	const char *text;
	const char *shape; /* NULL if the key is not a valid path */
};

static struct vec keys_read(struct arena *a, const struct json *root)
{
	struct vec keys = { .n = 0 };

	json_foreach (item, json_get(root, "paths")) {
		const char *template =
			json_key(item) ? model_path_template(a, json_key(item)) : NULL;
		struct key *k = arena_alloc(a, sizeof(*k));

		*k = (struct key){ json_key(item),
			template ? contract_template_shape(a, template) : NULL };
		vec_add(a, &keys, k);
	}
	return keys;
}

/* Adds an item for each operation of the document that was compiled to `op`. There can be several,
 * because the gateway treats keys such as "/a" and "/a#copy" as one path. */
static void operation_add_variants(struct arena *a, const struct operations_source *from,
	const struct vec *keys, const char *path, const struct contract_operation *op,
	struct json *list)
{
	const char *shape = contract_template_shape(a, path);
	size_t n_variants = 0;

	vec_foreach (const struct key *, k, keys) {
		struct json *json;

		if (!str_eq(k->shape, shape) ||
			!outline_operation(a, from->root, method_name(op->method), k->text))
			continue;
		json = operation_json(a, from, path, k->text, op);
		/* The variants share one MCP tool, so only the first one names it. */
		if (n_variants++ > 0)
			json_remove(json, "tool");
		json_add(list, json);
	}
	if (n_variants == 0)
		json_add(list, operation_json(a, from, path, path, op));
}

struct json *operations_to_json(struct arena *a, const struct operations_source *from)
{
	const struct contract_api *api = from->api;
	const struct vec keys = keys_read(a, from->root);
	struct json *list = json_array(a);

	for (size_t i = 0; i < api->n_paths; i++)
		for (size_t k = 0; k < api->paths[i].n_operations; k++)
			if (!api->paths[i].operations[k].needs_listing)
				operation_add_variants(a, from, &keys, api->paths[i].template,
					&api->paths[i].operations[k], list);
	return list;
}
