#include "compiler/openapi/model.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const struct {
	const char *key;
	enum method method;
} methods[] = {
	{ "get", METHOD_GET },
	{ "head", METHOD_HEAD },
	{ "post", METHOD_POST },
	{ "put", METHOD_PUT },
	{ "delete", METHOD_DELETE },
	{ "patch", METHOD_PATCH },
	{ "options", METHOD_OPTIONS },
	{ "query", METHOD_QUERY },
};

enum method model_method_of(const struct reader *r, const char *key)
{
	if (!r->has_query && str_eq(key, "query"))
		return METHOD_OTHER;
	for (size_t i = 0; i < ARRAY_LEN(methods); i++)
		if (str_eq(methods[i].key, key))
			return methods[i].method;
	return METHOD_OTHER;
}

char *model_path_decode(struct arena *a, const char *text)
{
	struct span decoded;

	if (strstr(text, "%00") || strcasestr(text, "%2F") ||
		!percent_decode(a, span_of(text), ' ', &decoded))
		return NULL;
	return arena_dupn(a, decoded.at, decoded.n);
}

bool model_status_parse(const char *key, uint16_t *ret)
{
	bool is_range = key[0] >= '1' && key[0] <= '5' && strcasecmp(key + 1, "XX") == 0;

	*ret = 0;
	if (str_eq(key, "default"))
		return true;
	if (is_range)
		*ret = (uint16_t)(key[0] - '0');
	else if (strlen(key) == 3 && strspn(key, "0123456789") == 3 && key[0] >= '1' &&
		 key[0] <= '5')
		*ret = (uint16_t)strtoul(key, NULL, 10);
	return *ret > 0;
}

bool model_security_is_own(const struct model_operation *op)
{
	return op->security && (op->security->is_copy || json_get(op->place.at, "security"));
}

bool model_checks_credentials(const struct model_operation *op)
{
	return op->secured || op->contract.identifies_callers;
}

struct vec model_security_lists(struct arena *a, const struct model *m, bool secured)
{
	struct vec lists = { 0 };
	bool has_inherited = false;

	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations) {
			if (!op->security || model_checks_credentials(op) != secured ||
				(has_inherited && !model_security_is_own(op)))
				continue;
			has_inherited |= !model_security_is_own(op);
			vec_add(a, &lists, op->security);
		}
	return lists;
}

const struct model_operation *model_path_find_operation(
	const struct model_path *p, enum method method)
{
	vec_foreach (const struct model_operation *, op, &p->operations)
		if (op->method == method)
			return op;
	vec_foreach (const struct model_operation *, op, &p->hidden_operations)
		if (op->method == method)
			return op;
	return NULL;
}

const struct model_operation *operation_removed(
	const struct model *m, enum method method, const char *template)
{
	static const struct vec no_scopes = { 0 };
	struct model_operation *op = arena_alloc(m->reader.a, sizeof(*op));

	*op = (struct model_operation){ .method = method,
		.template = template,
		.is_hidden = true,
		.scopes = &no_scopes,
		.production = m->production,
		.contract.traffic = &m->contract.traffic };
	return op;
}

const struct model_operation *model_path_operation(
	const struct model *m, const struct model_path *p, enum method method)
{
	return p->removed & method ? operation_removed(m, method, p->template)
				   : model_path_find_operation(p, method);
}

const char *operation_method(const struct model_operation *op)
{
	return op->route ? api_method_name(op->route->api, op->method) : method_name(op->method);
}

bool operation_is_unlisted(const struct model_operation *op)
{
	return op->route && !op->route->lists_methods && method_is_other(op->method);
}

bool operation_is_closed(const struct model_operation *op)
{
	return op->is_hidden || op->contract.fixed_response;
}

bool operation_has_rule(const struct model_operation *op, const struct model_rule *rule)
{
	vec_foreach (const struct model_rule *, own, &op->rules)
		if (own->place.at == rule->place.at)
			return true;
	return false;
}

/* The checks change nothing but their results, and so pass operations around as constants. */
static struct model_operation *writable(const struct model_operation *op)
{
	return (struct model_operation *)(uintptr_t)op;
}

void operation_refuse(struct model *m, const struct model_operation *op)
{
	m->n_refused += !op->contract.is_refused;
	writable(op)->contract.is_refused = true;
}

void operation_refuse_for(struct model *m, const struct model_operation *op,
	struct model *stricter_model, const struct model_operation *stricter)
{
	struct arena *a = m->reader.a;

	if (!op->stricter)
		writable(op)->stricter = arena_alloc(a, sizeof(struct vec));
	/* Each lookup of a removed operation makes a new one, so addresses do not identify it. */
	vec_foreach (const struct stricter *, known, op->stricter)
		if (known->model == stricter_model && known->op->method == stricter->method &&
			str_eq(known->op->template, stricter->template))
			return;
	struct stricter *added = arena_alloc(a, sizeof(*added));

	*added = (struct stricter){ stricter_model, stricter };
	vec_add(a, op->stricter, added);
	m->n_refused++;
	writable(op)->contract.is_refused = true;
}

void operation_refuse_part(struct model *m, const struct model_operation *op, const char *template)
{
	struct arena *a = m->reader.a;

	m->n_refused++;
	vec_add(a, &writable(op)->refused_templates, arena_dup(a, template));
}

void operation_add_header_source(
	struct model *m, const struct model_operation *op, const struct model_operation *wider)
{
	if (!op->header_sources)
		writable(op)->header_sources = arena_alloc(m->reader.a, sizeof(struct vec));
	vec_add(m->reader.a, op->header_sources, writable(wider));
}

void model_refuse_all(struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			operation_refuse(m, op);
}

struct place operation_media_list(
	struct reader *r, const struct model_operation *op, const char *key)
{
	const struct place root = { .path = "", .at = r->root };

	return place_get(r, json_get(op->place.at, key) ? op->place : root, key);
}

const char *operation_describe(struct arena *a, const struct model_operation *op)
{
	return op->route ? arena_printf(a, "the route %.200s", op->route->name)
			 : arena_printf(a, "%s %.200s", operation_method(op), op->template);
}

struct map model_paths_by_shape(struct arena *a, const struct model *m)
{
	struct map paths = { 0 };

	vec_foreach (struct model_path *, p, &m->paths)
		map_set(a, &paths, span_of(contract_template_shape(a, p->template)), p);
	return paths;
}
