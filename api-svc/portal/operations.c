#include "api-svc/portal/operations.h"

#include <string.h>

#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_SUMMARY = 120, /* bytes */
};

struct json *operations_limit(struct arena *a, const struct tier *tier)
{
	const struct limit *limit = tier->limit;
	struct json *json;

	if (!limit)
		return NULL;
	json = json_format(a, "{'name':%s,'count':%l,'seconds':%l}", limit->name, limit->count,
		limit->unit_s * limit->units);
	if (limit->bytes > 0)
		json_set_int(a, json, "bytes", limit->bytes);
	return json;
}

static const struct json *written(
	struct arena *a, const struct json *root, const char *path, enum method method)
{
	return json_path(root, "paths", path, str_lower(a, method_name(method)), NULL);
}

/* The summary, or the first line of the description. */
static const char *summary(struct arena *a, const struct json *operation)
{
	const char *text = json_get_str(operation, "summary");
	size_t n;

	if (str_empty(text))
		text = json_get_str(operation, "description");
	if (str_empty(text))
		return NULL;
	n = strcspn(text, "\r\n");
	if (n > MAX_SUMMARY)
		for (n = MAX_SUMMARY; ((unsigned char)text[n] & 0xc0) == 0x80;)
			n--;
	return arena_dupn(a, text, n);
}

static struct json *scopes(struct arena *a, const struct contract_operation *op)
{
	struct json *list = json_array(a);

	for (size_t i = 0; i < op->n_scopes; i++)
		json_add_str(a, list, op->scopes[i]);
	return op->n_scopes > 0 ? list : NULL;
}

static void set_security(struct arena *a, const struct contract *c,
	const struct contract_operation *op, struct json *json)
{
	static const char *const words[] = {
		[SCHEME_BASIC] = "basic", [SCHEME_OAUTH] = "oauth", [SCHEME_API_KEY] = "apiKey"
	};
	struct json *ways = json_array(a);

	if (op->n_issuers > 0)
		json_add_str(a, ways, "jwt");
	for (size_t i = 0; i < op->n_schemes; i++) {
		const struct contract_scheme *s = &c->schemes[op->schemes[i]];

		json_add_str(a, ways, words[s->type]);
		if (s->type == SCHEME_API_KEY)
			json_set(a, json, "apiKey",
				json_format(a, "{'name':%s,'in':%s,'required':%b}", s->name,
					s->in == KEY_IN_QUERY ? "query" : "header", op->key_too));
	}
	json_set(a, json, "security", ways);
}

static struct json *listed(struct arena *a, const struct contract *c,
	const struct contract_path *path, const struct contract_operation *op,
	const struct json *root)
{
	struct json *json =
		json_format(a, "{'method':%s,'path':%s}", method_name(op->method), path->template);

	json_set_str(a, json, "summary", summary(a, written(a, root, path->template, op->method)));
	json_set(a, json, "scopes", scopes(a, op));
	json_set(a, json, "limit", operations_limit(a, &op->tier));
	if (op->secured)
		set_security(a, c, op, json);
	else
		json_set_bool(a, json, "open", true);
	return json;
}

struct json *operations_listed(struct arena *a, const struct contract *c,
	const struct contract_api *api, const struct json *root)
{
	struct json *list = json_array(a);

	for (size_t i = 0; i < api->n_paths; i++)
		for (size_t k = 0; k < api->paths[i].n_operations; k++)
			json_add(list,
				listed(a, c, &api->paths[i], &api->paths[i].operations[k], root));
	return list;
}
