#include "portal/core/route.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"

enum {
	MAX_SEGMENT = 512,
};

/* ---- matching ---- */

static size_t segment_length(const char *path)
{
	return strcspn(path, "/");
}

/* Matches a segment against a parameter. "{version:v0.15|v0.16}" accepts the listed values, and
 * "{id}" any text that is not empty. */
static bool parameter_matches(const char *parameter, size_t n, const char *text, size_t text_n)
{
	const char *word = memchr(parameter, ':', n);
	const char *end = parameter + n - 1;

	if (!word)
		return text_n > 0;
	for (word++; word < end;) {
		size_t length = strcspn(word, "|}");

		if (length == text_n && memcmp(word, text, text_n) == 0)
			return true;
		word += length + 1;
	}
	return false;
}

/* Matches a path against a route's pattern, segment by segment, and stores the values of the
 * pattern's parameters in `params`. */
static bool path_matches(
	const char *pattern, const char *path, struct arena *a, const char *params[TXN_MAX_PARAMS])
{
	size_t found = 0;

	memset(params, 0, TXN_MAX_PARAMS * sizeof(*params));
	while (*pattern && *path) {
		/* Skip the slash in both texts, and measure the segment that follows. */
		size_t n = segment_length(++pattern);
		size_t text_n = *path == '/' ? segment_length(++path) : 0;

		if (str_eq(pattern, ROUTE_ALL_BELOW))
			return true;
		if (text_n > MAX_SEGMENT)
			return false;
		if (*pattern == '{') {
			if (!parameter_matches(pattern, n, path, text_n))
				return false;
			params[found++] = arena_dupn(a, path, text_n);
		} else if (n != text_n || memcmp(pattern, path, n) != 0) {
			return false;
		}
		pattern += n;
		path += text_n;
	}
	return !*pattern && !*path;
}

const struct route *router_find(const struct router *r, struct arena *a, const char *method,
	const char *path, const char *params[TXN_MAX_PARAMS], const char **ret_allow)
{
	const bool head = str_eq(method, "HEAD");
	bool has_exact_route = false; /* a route without ROUTE_ALL_BELOW has this path */
	struct str allow;

	str_init(&allow, a, MAX_SEGMENT);
	for (size_t i = 0; i < r->n; i++)
		for (const struct route *x = r->tables[i]->at;
			x < r->tables[i]->at + r->tables[i]->n; x++) {
			const bool all_below = str_ends(x->path, ROUTE_ALL_BELOW);

			/* Skip catch-all routes once an exact route has matched the path, so that a
			 * wrong method gets 405. */
			if ((all_below && has_exact_route) ||
				!path_matches(x->path, path, a, params))
				continue;
			has_exact_route = !all_below;
			if (str_eq(x->method, head ? "GET" : method))
				return x;
			str_addf(&allow, "%s%s", allow.len > 0 ? ", " : "", x->method);
		}
	*ret_allow = allow.len > 0 ? allow.ptr : NULL;
	return NULL;
}

size_t router_max_body(const struct route *route)
{
	if (route && route->body == BODY_FILE)
		return ROUTE_MAX_FILE;
	return route && route->large ? ROUTE_MAX_DOCUMENT : ROUTE_MAX_BODY;
}

/* ---- access ---- */

static bool word_in(const char *list, const char *word, size_t n)
{
	while (list && *list) {
		size_t length = strcspn(list, " ");

		if (length == n && memcmp(list, word, n) == 0)
			return true;
		/* Skip the word, and the space after it if there is one. */
		list += length + (list[length] == ' ');
	}
	return false;
}

/* Returns whether the caller's token has one of the wanted scopes. Scopes do not limit sessions. */
static bool has_scope(const struct caller *c, const char *wanted)
{
	if (!wanted || !c->scope)
		return true;
	while (*wanted) {
		size_t n = strcspn(wanted, " ");

		if (word_in(c->scope, wanted, n))
			return true;
		wanted += n + (wanted[n] == ' ');
	}
	return false;
}

const char *role_name(enum role r)
{
	static const char *const names[] = { "anybody", "customer", "subscriber", "publisher",
		"admin" };

	return names[r];
}

static bool role_check(struct txn *t, const struct route *route)
{
	const struct caller *c = &t->caller;
	const bool has_namespaces = c->namespaces.n > 0;

	/* Even without another role, a namespace publisher needs applications to try an API. */
	if (c->role >= route->role ||
		(has_namespaces && (route->is_namespaced || route->role == ROLE_CUSTOMER)))
		return true;
	if (has_namespaces)
		fault_reply(t, 403,
			"user \"%s\" is a publisher only for some namespaces, but this request needs role %s for all: ask an administrator",
			c->user, role_name(route->role));
	else
		fault_reply(t, 403,
			"user \"%s\" has role %s, but this request needs role %s: ask an administrator",
			c->user, role_name(c->role), role_name(route->role));
	return false;
}

static bool suspension_check(struct txn *t, const struct route *route)
{
	if (route->role == ROLE_CUSTOMER && (route->only_revokes || str_eq(route->method, "GET")))
		return true;
	fault_reply(t, 403, "your account is suspended until a publisher resumes it: %s",
		t->caller.suspension);
	return false;
}

static bool authorize(struct txn *t, const struct route *route)
{
	if (route->role == ROLE_NONE)
		return true;
	if (!t->caller.user) {
		fault_reply(t, 401,
			"sign in, or send a token from /oauth2/token as \"Authorization: Bearer\"");
		web_reply_header(t->arena, &t->response, "WWW-Authenticate", "Bearer");
		return false;
	}
	if (t->caller.suspension ? !suspension_check(t, route) : !role_check(t, route))
		return false;
	if (!has_scope(&t->caller, route->scope)) {
		fault_reply(t, 403,
			"the token lacks the required scope: request one with scope \"%s\"",
			route->scope);
		web_reply_header(t->arena, &t->response, "WWW-Authenticate",
			"Bearer error=\"insufficient_scope\"");
		return false;
	}
	return true;
}

/* ---- body ---- */

static bool read_json(struct txn *t, const struct route *route)
{
	struct err err;

	if (route->body != BODY_JSON)
		return true;
	if (t->request->body_n == 0) {
		t->json = json_object(t->arena);
		return true;
	}
	t->json = json_parse(t->arena, t->request->body, t->request->body_n, &err);
	if (!t->json)
		fault_reply(t, 400, "the body is not JSON: %s", err.msg);
	else if (!json_is_object(t->json))
		fault_reply(t, 400, "the body is a JSON %s, expected an object",
			json_type_name(t->json));
	return json_is_object(t->json);
}

void router_handle(struct txn *t)
{
	const char *allow;
	const struct route *route = router_find(
		t->router, t->arena, t->request->method, t->request->path, t->params, &allow);

	t->caller = (struct caller){ .user = NULL };
	if (!route && allow) {
		fault_reply(t, 405, "%s does not allow method %s: use %s", t->request->path,
			t->request->method, allow);
		web_reply_header(t->arena, &t->response, "Allow", allow);
		return;
	}
	if (!route) {
		fault_reply(t, 404, "path %s not found", t->request->path);
		return;
	}
	/* An incomplete cache may lack a suspension, a revocation or a restriction. The readiness
	 * probe is no protection, because nginx keeps its connections while portal-svc restarts. */
	if (t->portal->is_loading) {
		fault_reply(t, 503, "the portal is still loading its data: try again");
		return;
	}
	if (t->router->identify && !t->router->identify(t))
		return;
	/* An incomplete transaction runs again once the objects that it needs have been read. */
	if (t->incomplete)
		return;
	if (authorize(t, route) && read_json(t, route))
		route->handle(t);
}

/* ---- the portal's own document ---- */

static struct json *openapi_parameter(
	struct arena *a, const char *name, const char *in, bool is_required)
{
	return json_format(a, "{'name':%s,'in':%s,'required':%b,'schema':{'type':'string'}}", name,
		in, is_required);
}

static struct json *path_parameters(struct arena *a, const char *path)
{
	struct json *list = json_array(a);

	while ((path = strchr(path, '{'))) {
		size_t n = strcspn(path + 1, ":}");

		json_add(list, openapi_parameter(a, arena_dupn(a, path + 1, n), "path", true));
		path++;
	}
	return list;
}

/* Adds a route's query fields to `parameters`, and its other fields to the body's schema. In
 * `fields`, "?limit" is a query field and "name!" is required. */
static void add_fields(
	struct arena *a, const char *fields, struct json *parameters, struct json *schema)
{
	struct json *required = json_array(a);

	while (fields && *fields) {
		const bool is_query = *fields == '?';
		const size_t n = strcspn(fields, " ");
		const bool is_required = fields[n - 1] == '!';
		/* Strip the leading "?" and the trailing "!". */
		const char *name = arena_dupn(a, fields + is_query, n - is_query - is_required);

		if (is_query)
			json_add(parameters, openapi_parameter(a, name, "query", is_required));
		else
			json_set(a, json_sub(a, schema, "properties"), name, json_object(a));
		if (!is_query && is_required)
			json_add_str(a, required, name);
		fields += n;
		fields += *fields == ' ';
	}
	if (json_len(required) > 0)
		json_set(a, schema, "required", required);
}

/* Returns the path as an OpenAPI template: "{version:v0.15|v0.16}" becomes "{version}". */
static const char *openapi_path(struct arena *a, const char *path)
{
	struct str s;

	str_init(&s, a, MAX_SEGMENT);
	while (*path) {
		size_t n = strcspn(path, ":");

		str_addn(&s, path, n);
		path += n;
		path += strcspn(path, "}");
	}
	return s.ptr;
}

static struct json *openapi_operation(struct arena *a, const struct route *x)
{
	static const char *const types[] = { [BODY_JSON] = "application/json",
		[BODY_FORM] = "application/x-www-form-urlencoded",
		[BODY_XML] = "text/xml",
		[BODY_FILE] = "multipart/form-data" };
	struct json *parameters = path_parameters(a, x->path);
	struct json *schema = json_format(a, "{'type':'object'}");
	struct json *o;

	add_fields(a, x->fields, parameters, schema);
	o = json_format(a,
		"{'summary':%s,'parameters':%j,'responses':{'default':{'description':'see code and description'}}}",
		x->summary, parameters);
	if (x->body != BODY_NONE)
		json_set(a, json_sub(a, json_sub(a, o, "requestBody"), "content"), types[x->body],
			json_format(a, "{'schema':%j}", schema));
	if (x->role != ROLE_NONE)
		json_set(a, o, "security", json_format(a, "[{'token':[]}]"));
	return o;
}

struct json *router_openapi(const struct router *r, struct arena *a, const char *url)
{
	struct json *document = json_format(a,
		"{'openapi':'3.0.3','info':{'title':'API portal','version':'v1'},'servers':[{'url':%s}],"
		"'components':{'securitySchemes':{'token':{'type':'http','scheme':'bearer'}}},'paths':{}}",
		url);
	struct json *paths = json_sub(a, document, "paths");

	for (size_t i = 0; i < r->n; i++)
		for (const struct route *x = r->tables[i]->at;
			x < r->tables[i]->at + r->tables[i]->n; x++)
			if (x->summary)
				json_set(a, json_sub(a, paths, openapi_path(a, x->path)),
					str_lower(a, x->method), openapi_operation(a, x));
	return document;
}
