#include "compiler/document/paths.h"

#include "compiler/document/inherit.h"
#include "compiler/document/join.h"
#include "compiler/extension.h"
#include "compiler/guard/head.h"
#include "compiler/guard/sources.h"
#include "compiler/lint/misplaced.h"
#include "compiler/lint/security_warning.h"
#include "compiler/openapi/endpoint.h"
#include "compiler/openapi/mock.h"
#include "compiler/openapi/model.h"
#include "compiler/openapi/parameter.h"
#include "compiler/openapi/reference.h"
#include "compiler/openapi/spelling.h"
#include "compiler/openapi/transport.h"
#include "compiler/policy/apply.h"
#include "compiler/policy/closure.h"
#include "compiler/route/read.h"
#include "compiler/setting/access.h"
#include "compiler/setting/backends.h"
#include "compiler/setting/rule.h"
#include "compiler/setting/security.h"
#include "compiler/setting/sign_in.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_REF_ITEMS = 1000, /* paths that are references: each is read in full */
};

/* What operations inherit. */
struct root {
	struct place place;
	struct model_security *security;
	struct model_endpoint *production;
	struct model_endpoint *sandbox;
	bool has_backends; /* x-apim-backends: no other production backend is read */
	size_t operations;
	size_t references;
	size_t parameters;
};

/* A path item, with its `$ref` followed. */
struct item {
	struct place place;
	struct vec parameters; /* struct model_parameter * */
	struct model_path *path;
};

/* ---- operations ---- */

static bool key_has_last_slash(const char *key)
{
	const size_t n = strcspn(key, "#?");

	return n > 1 && key[n - 1] == '/';
}

static void choose_endpoints(
	struct reader *r, struct model *m, const struct root *root, struct model_operation *op)
{
	const char *owner = endpoint_owner_name(r->a, m, op->id);

	if (!root->has_backends && !backends_are_given(m, op))
		op->production = endpoint_of_operation(m, op);
	if (!op->production && !op->route && !backends_are_given(m, op))
		endpoint_check_relative_server(r, op);
	if (!op->production)
		op->production = root->production;
	op->sandbox = endpoint_of_extension(r, m, op->place, KEY_SANDBOX, owner);
	/* A route with its own backends is not served by the document's service. */
	if (!op->sandbox && !(op->route && backends_are_given(m, op)))
		op->sandbox = root->sandbox;
}

/* Marks the segments whose parameter is written as ";name=value". */
static void matrix_mark(struct reader *r, const struct model_operation *op, struct model_path *path)
{
	vec_foreach (const struct model_parameter *, p, &op->parameters) {
		uint32_t bit = 1;
		const char *at;

		if (p->in != PARAMETER_IN_PATH || p->style != STYLE_MATRIX)
			continue;
		at = strstr(path->template, arena_printf(r->a, "{%s}", p->name));
		for (const char *c = path->template + 1; at && c < at; c++)
			bit <<= *c == '/';
		path->matrix |= at ? bit : 0;
	}
}

static void spanning_mark(struct model *m, const struct vec *parameters, struct model_path *path)
{
	struct reader *r = &m->reader;

	vec_foreach (const struct model_parameter *, p, parameters) {
		const struct place mark = place_get(r, p->place, EXTENSION_MULTI_SEGMENT);
		const char *at;
		uint32_t segment;

		if (!mark.at || (json_is_bool(mark.at) && !json_is_true(mark.at)))
			continue;
		at = strstr(path->template, arena_printf(r->a, "{%s}", p->name));
		segment = at ? contract_template_segment(path->template, at) : 0;
		if (!json_is_bool(mark.at))
			reader_refuse(r, "InvalidSetting", mark, "is %.60s, expected true or false",
				json_text(r->a, mark.at));
		else if (p->in != PARAMETER_IN_PATH || !at)
			reader_refuse(r, "InvalidSetting", mark,
				"\"%.100s\" is no parameter in the path %.200s; remove the extension",
				p->name, path->template);
		else if (str_ends(path->template, "/*") ||
			 (path->spanning && path->spanning != segment))
			reader_refuse(r, "InvalidSetting", mark,
				"another part of %.200s takes several segments, too; keep one of them",
				path->template);
		else
			path->spanning = segment;
	}
}

/* Its names, and what callers send and receive. */
static void interface_read(
	struct reader *r, struct root *root, const struct item *item, struct model_operation *op)
{
	op->id = op->operation_id;
	if (str_empty(op->id) || strlen(op->id) > 256)
		op->id = arena_printf(r->a, "%s %s", operation_method(op), op->template);
	op->parameters = parameters_read(r, op->place, &item->parameters, &root->parameters);
	op->request_body = place_get(r, op->place, "requestBody");
	op->responses = place_get(r, op->place, "responses");
	op->consumes = operation_media_list(r, op, "consumes").at;
	op->produces = operation_media_list(r, op, "produces").at;
	matrix_mark(r, op, item->path);
}

/* A misspelt `security` would leave the operation with the root's. */
static void operation_check_fields(struct reader *r, struct place p)
{
	static const char *const known[] = { "tags", "summary", "description", "externalDocs",
		"operationId", "parameters", "requestBody", "responses", "callbacks", "deprecated",
		"security", "servers", "consumes", "produces", "schemes" };

	fields_check_extensible(r, p, known, ARRAY_LEN(known));
	misplaced_check_below(r, p);
}

/* Reads the settings of an operation whose place, method and template are set. */
static void operation_complete(
	struct model *m, struct root *root, const struct item *item, struct model_operation *op)
{
	struct reader *r = &m->reader;
	const struct place p = op->place;
	const struct model_operation *get =
		op->method == METHOD_HEAD && !op->route
			? model_path_find_operation(item->path, METHOD_GET)
			: NULL;

	op->item = item->place;
	rules_match(m, op);
	inherit_from_route(m, op, root->production != NULL);
	if (get)
		head_take_settings(m, op, get);
	op->contract = m->inherited;
	op->contract.sign_in = sign_in_read(m, op);
	op->secured = security_is_required(m, op) || policy_closes(m, op);
	op->optional = op->secured && transport_certificate_suffices(r, root->place, p);
	op->security = security_of(r, p);
	if (!op->security)
		op->security = root->security;
	op->declared_security = op->security;
	op->scopes = security_scopes_of(r, p, op->security);
	interface_read(r, root, item, op);
	spanning_mark(m, &op->parameters, item->path);
	endpoint_check_servers(r, p);
	op->tier = extension_tier_of(r, m, p);
	op->hooks = extension_hooks_of(r, p);
	op->is_mocked = !op->route && mock_is_asked(r, root->place, p);
	if (op->is_mocked)
		mock_read_examples(r, op);
	else
		choose_endpoints(r, m, root, op);
	security_check_types(r, p);
	extensions_read(m, op, p, EXTENSION_AT_OPERATION);
	if (get)
		head_take_declarations(m, op, get);
	policy_apply_to_operation(m, op);
	if (op->contract.sign_in == SIGN_IN_SKIPPED)
		policy_restrict_skip(m, op);
	vec_add(r->a, &item->path->operations, op);
}

static void read_operation(struct reader *r, struct model *m, struct root *root,
	const struct item *item, struct place p, enum method method)
{
	struct model_operation *op = arena_alloc(r->a, sizeof(*op));
	const size_t n_ignored_guards = r->n_ignored_guards;

	if (!json_is_object(p.at)) {
		reader_refuse(r, "InvalidDocument", p, "%s, expected an operation (an object)",
			json_type_name(p.at));
		return;
	}
	if (json_get(p.at, "$ref")) {
		reader_refuse(r, "InvalidDocument", place_get(r, p, "$ref"),
			"an operation cannot be a $ref; put the $ref on the path item instead");
		return;
	}
	if (++root->operations > CONTRACT_MAX_OPERATIONS) {
		reader_refuse(r, "LimitExceeded", root->place,
			"more than %d operations; split the API", CONTRACT_MAX_OPERATIONS);
		return;
	}
	op->place = p = place_settle(r, p);
	op->method = method;
	op->template = item->path->template;
	op->has_last_slash = key_has_last_slash(json_key(item->path->place.at));
	op->operation_id = json_get_str(p.at, "operationId");
	op->tags = json_get(p.at, "tags");
	operation_complete(m, root, item, op);
	security_warning_check(m, op);
	misplaced_check_fields(m, p);
	operation_check_fields(r, p);
	if (r->n_ignored_guards > n_ignored_guards)
		operation_refuse(m, op);
	r->n_ignored_guards = n_ignored_guards;
}

static void check_other(struct reader *r, struct place p)
{
	static const char *const known[] = { "summary", "description", "servers", "parameters",
		"$ref" };
	const char *key = json_key(p.at);

	if (str_eq(key, "x-amazon-apigateway-any-method"))
		reader_warn(r, "NotSupported", p,
			"is ignored, so its calls are not routed; write an operation for each method, such as get and post");
	if (str_is_among(key, known, ARRAY_LEN(known)) || key_is_extension(key) ||
		misplaced_report(r, p) || field_refuse_misspelt_security(r, p))
		return;
	if (str_eq(key, "trace"))
		reader_warn(r, "NotSupported", p,
			"the gateway does not route TRACE; remove this operation");
	else if (str_eq(key, "query"))
		reader_warn(r, "UnknownField", p, "is ignored; QUERY needs \"openapi: 3.2.0\"");
	else if (str_eq(key, "additionalOperations"))
		reader_warn(r, "NotSupported", p,
			"the gateway does not route other methods than OpenAPI's own; remove these operations");
	else
		reader_warn(
			r, "UnknownField", p, "is not an HTTP method, ignored; check its spelling");
}

/* ---- path items ---- */

/* What stands beside a reference would be lost without a word. */
static void check_beside(struct reader *r, struct place p)
{
	json_foreach (v, p.at) {
		const char *key = json_key(v);

		if (model_method_of(r, key) != METHOD_OTHER || str_starts(key, "x-") ||
			str_eq(key, "servers"))
			reader_refuse(r, "InvalidDocument", place_member(r, p, v),
				"is not allowed next to \"$ref\"; move it into the referenced path item");
		else
			check_other(r, place_member(r, p, v));
	}
}

static bool follow(struct reader *r, struct root *root, struct place *p)
{
	const char *ref = json_get_str(p->at, "$ref");
	struct place place = place_get(r, *p, "$ref");

	if (!ref)
		return true;
	if (++root->references > MAX_REF_ITEMS)
		return reader_refuse(r, "LimitExceeded", root->place,
			"more than %d paths are a $ref; write some of them inline", MAX_REF_ITEMS);
	check_beside(r, *p);
	p->around = p->at;
	p->at = reference_followed(r, p->at);
	if (p->at)
		return true;
	return reader_refuse(r, "InvalidDocument", place,
		"\"%.100s\" does not refer to a path item of this document; %s", ref,
		reference_remedy(r->a, ref));
}

void model_path_respell_wildcard(char *path)
{
	if (path && str_ends(path, "/{*}"))
		memcpy(strrchr(path, '/'), "/*", sizeof("/*"));
}

char *model_path_template(struct arena *a, const char *key)
{
	/* Publishers add a fragment or a query to describe one operation several times. */
	char *template = model_path_decode(a, arena_dupn(a, key, strcspn(key, "#?")));
	const size_t n = template ? strlen(template) : 0;

	/* A slash at the end is ignored when matching, and two stars mean the same as one. */
	if (n > 1 && (template[n - 1] == '/' || str_ends(template, "/**")))
		template[n - 1] = '\0';
	model_path_respell_wildcard(template);
	return template;
}

static bool read_template(struct reader *r, struct place p, const char *key, struct model_path *ret)
{
	const char *template = model_path_template(r->a, key);
	struct err err = { .msg = "invalid percent-encoding, or an encoded slash" };

	if (strchr(key, '?') && !reader_has_reported(r, "QueryInPath"))
		reader_warn(r, "QueryInPath", p,
			"the query string is ignored in routing; declare it as query parameters");
	if (strstr(key, "/:"))
		reader_warn(r, "NotSupported", p,
			"\":name\" is matched literally; write a parameter as {name}");
	ret->ending = key_has_last_slash(key) ? PATH_ENDS_IN_SLASH : PATH_ENDS_BARE;
	if (!template || !contract_template_ok(template, &err))
		return reader_refuse(r, "InvalidTemplate", p, "%s", err.msg);
	ret->template = template;
	return true;
}

static void read_item(struct reader *r, struct model *m, struct root *root, struct place p)
{
	struct model_path *path = arena_alloc(r->a, sizeof(*path));
	struct item item = { .path = path };
	const size_t n_ignored_guards = r->n_ignored_guards;

	if (!read_template(r, p, json_key(p.at), path))
		return;
	path->place = p = place_settle(r, p);
	if (!json_is_object(p.at)) {
		reader_refuse(r, "InvalidDocument", p, "%s, expected a path item (an object)",
			json_type_name(p.at));
		return;
	}
	item.place = p;
	if (!follow(r, root, &item.place))
		return;
	item.place = place_settle(r, item.place);
	item.parameters = parameters_read(r, item.place, &(struct vec){ 0 }, &root->parameters);
	json_foreach (v, item.place.at) {
		enum method method = model_method_of(r, json_key(v));

		if (method == METHOD_OTHER)
			check_other(r, place_member(r, item.place, v));
		else if (method != METHOD_HEAD)
			read_operation(r, m, root, &item, place_member(r, item.place, v), method);
	}
	/* HEAD comes last, because it takes the guards of GET. */
	if (json_get(item.place.at, "head"))
		read_operation(r, m, root, &item, place_get(r, item.place, "head"), METHOD_HEAD);
	if (strstr(path->template, "+}") && !path->spanning)
		reader_warn(r, "NotSupported", p,
			"\"{name+}\" matches only one segment; write {name}, and set " EXTENSION_MULTI_SEGMENT
			": true in its parameter");
	extensions_read(m, NULL, item.place, EXTENSION_AT_PATH);
	endpoint_check_servers(r, item.place);
	misplaced_check_below(r, item.place);
	if (r->n_ignored_guards > n_ignored_guards)
		vec_foreach (const struct model_operation *, op, &path->operations)
			operation_refuse(m, op);
	r->n_ignored_guards = n_ignored_guards;
	if (path->operations.n == 0)
		return;
	vec_add(r->a, &m->paths, path);
}

/* ---- routes ---- */

/* Adds a path with an operation for each of the route's methods. */
static void route_add(struct model *m, struct root *root, struct model_route *route)
{
	struct arena *a = m->reader.a;
	struct model_path *path = arena_alloc(a, sizeof(*path));
	const struct place place = { .path = route->rule.place.path, .is_field = true };

	*path = (struct model_path){ place, route->template, .is_route = true,
		.ending = route->has_last_slash ? PATH_ENDS_IN_SLASH : PATH_ENDS_BARE };
	for (unsigned int method = METHOD_GET; method < api_methods_end(&m->contract);
		method <<= 1) {
		if (!(route->methods & method))
			continue;
		struct model_operation *op = arena_alloc(a, sizeof(*op));

		*op = (struct model_operation){ place, (enum method)method, route->template,
			.route = route, .has_last_slash = route->has_last_slash };
		operation_complete(m, root, &(struct item){ place, .path = path }, op);
	}
	vec_add(a, &m->paths, path);
}

/* ---- all ---- */

struct named {
	struct model_operation *op;
	const struct model_path *path;
};

static int by_id(const void *x, const void *y)
{
	const struct named *a = x;
	const struct named *b = y;
	int order = strcmp(a->op->id, b->op->id);

	return order ? order : strcmp(a->op->place.path, b->op->place.path);
}

static struct named *sorted_by_id(struct reader *r, const struct model *m, size_t *ret_n)
{
	struct named *all;
	size_t n = 0;

	vec_foreach (const struct model_path *, p, &m->paths)
		n += p->operations.n;
	all = arena_alloc(r->a, (n + 1) * sizeof(*all));
	n = 0;
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (struct model_operation *, op, &p->operations)
			all[n++] = (struct named){ op, p };
	if (n > 1)
		qsort(all, n, sizeof(*all), by_id);
	*ret_n = n;
	return all;
}

/* Operations are told apart by their ids in metrics and logs. What stands in for an id could be
 * another's id as well: then nothing helps. */
static void make_ids_unique(struct reader *r, const struct model *m)
{
	size_t n;
	struct named *all = sorted_by_id(r, m, &n);

	for (size_t i = n; i-- > 1;) {
		struct model_operation *op = all[i].op;

		if (!str_eq(all[i - 1].op->id, op->id))
			continue;
		reader_warn(r, "DuplicateOperationId", place_get(r, op->place, "operationId"),
			"\"%.100s\" is also the operationId of another operation and is ignored here; make it unique",
			op->id);
		op->id = arena_printf(r->a, "%s %s", operation_method(op), all[i].path->template);
	}
	all = sorted_by_id(r, m, &n);
	for (size_t i = 1; i < n; i++)
		if (str_eq(all[i - 1].op->id, all[i].op->id))
			reader_refuse(r, "InvalidDocument",
				place_get(r, all[i].op->place, "operationId"),
				"\"%.100s\" is used twice; make it unique", all[i].op->id);
}

static int by_template(const void *x, const void *y)
{
	const struct model_path *const *a = x;
	const struct model_path *const *b = y;

	return strcmp((*a)->template, (*b)->template);
}

static bool has_paths(struct reader *r, struct place paths)
{
	if (!json_is_object(paths.at))
		return reader_refuse(r, "NoPaths", paths,
			"%s, expected an object with at least one path",
			paths.at ? json_type_name(paths.at) : "missing");
	json_foreach (v, paths.at)
		if (!str_starts(json_key(v), "x-"))
			return true;
	return reader_refuse(r, "NoPaths", paths, "empty, expected at least one path");
}

void paths_read(struct reader *r, struct model *m, struct place root)
{
	struct place paths = place_get(r, root, "paths");
	struct root inherited = { .place = root };
	const char *owner = endpoint_owner_name(r->a, m, NULL);
	size_t errors = r->diagnostics->errors;

	endpoint_check_servers(r, root);
	inherited.security = security_of(r, root);
	inherited.has_backends = backends_are_given(m, NULL);
	inherited.production = inherited.has_backends ? m->backends : endpoint_of_document(m);
	m->production = inherited.production;
	inherited.sandbox = endpoint_of_extension(r, m, root, KEY_SANDBOX, owner);
	if (!m->is_stub && !has_paths(r, paths))
		return;
	route_list_parse(m);
	json_foreach (v, paths.at)
		if (!str_starts(json_key(v), "x-"))
			read_item(r, m, &inherited, place_member(r, paths, v));
		else
			(void)misplaced_report(r, place_member(r, paths, v));
	routes_drop_documented(m);
	vec_foreach (struct model_route *, route, &m->routes)
		route_add(m, &inherited, route);
	if (m->paths.n == 0 && r->diagnostics->errors == errors)
		reader_refuse(r, "NoPaths", paths, "%s",
			m->is_stub
				? "this image was built for an API without a document; add spec.routes"
				: "no path has an operation; add one, such as get");
	if (m->paths.n > 1)
		qsort(m->paths.at, m->paths.n, sizeof(void *), by_template);
	join_paths(r, m);
	if (r->diagnostics->errors == errors)
		make_ids_unique(r, m);
}

static int by_method(const void *x, const void *y)
{
	return (int)(*(const struct model_operation *const *)x)->method -
	       (int)(*(const struct model_operation *const *)y)->method;
}

void paths_carve(struct model *m, struct model_path *path, const struct model_operation *whole,
	enum method method, const char *template)
{
	struct arena *a = m->reader.a;
	struct model_operation *op = arena_alloc(a, sizeof(*op));
	struct root root = { .place = { .path = "", .at = m->reader.root },
		.security = (struct model_security *)(uintptr_t)whole->declared_security,
		.production = m->production,
		.sandbox = whole->sandbox };

	if (!path) {
		path = arena_alloc(a, sizeof(*path));
		*path = (struct model_path){ whole->place, template, .is_route = true,
			.ending = PATH_ENDS_BARE | PATH_ENDS_IN_SLASH };
		vec_add(a, &m->paths, path);
		qsort(m->paths.at, m->paths.n, sizeof(void *), by_template);
	}
	*op = (struct model_operation){ whole->place, method, template, .route = whole->route,
		.is_carved = true };
	operation_complete(m, &root, &(struct item){ whole->place, .path = path }, op);
	qsort(path->operations.at, path->operations.n, sizeof(void *), by_method);
	sources_check_operation(m, op);
	access_apply_to_path(m, path, op);
}
