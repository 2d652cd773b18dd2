/* The lists of routes that the compiler refuses or warns of, and its one message for each. */
#include "compiler/document/stub.h"
#include "compiler/toolkit.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "tests/support/unit.h"

#define OFFICE "sourceRanges: {allow: [10.0.0.0/8]}"
#define ANYWHERE "sourceRanges: {allow: [0.0.0.0/0, '::/0']}"
#define WEB "backends: [{url: 'http://web'}]"
#define APP "backends: [{url: 'http://app'}]"
#define ELSEWHERE "whose calls it takes to another backend"
#define ORDERS                                                                                                     \
	"{openapi: 3.0.0, info: {title: T, version: v1}, x-wso2-basePath: /, x-apim-removed: ['GET /internal/*']," \
	"paths: {/admin/users: {get: {}}, '/orders/{id}': {get: {security: [{login: [read]}]}}}}"

/* The columns of an example. */
enum {
	ROUTES,
	MESSAGE, /* the only diagnostic has this text; NULL if there is none */
	RULES,
	N_COLUMNS,
};

/* Returns the diagnostics of an API with these fields. `document` may be NULL. */
static struct toolkit_diagnostics compile(struct arena *a, const char *document, const char *fields)
{
	static const struct toolkit_security securities[] = { { "login", .type = "basic" },
		{ "other", .type = "basic" } };
	static const struct toolkit_endpoint_ref endpoint = { "app", "http://app.shop:80" };
	const char *text = document ? document : stub_text(a, "shop");
	const char *yaml = arena_printf(a,
		"{namespace: shop, security: [login], backends: [{url: 'http://app'}], %s}",
		fields);
	struct toolkit_diagnostics found = { 0 };
	struct yaml_lines *lines;
	struct policies policies;
	struct err err;
	const struct toolkit_inputs in = {
		.documents = &(struct toolkit_document){ "doc", text, .n = strlen(text) },
		.n_documents = 1,
		.fields = yaml_parse(a, yaml, strlen(yaml), &lines, &err),
		.securities = securities,
		.n_securities = ARRAY_LEN(securities),
		.endpoints = &endpoint,
		.n_endpoints = 1,
		.policies = &policies,
		.settings = toolkit_settings_default(),
	};

	assert_non_null(in.fields);
	policies_defaults(a, &policies);
	policies_put(a, &policies, POLICY_RESOURCE,
		&(struct policy){ .name = "few", .count = 1, .unit_time = 1, .time_unit = "min" });
	const struct contract *c = toolkit_compile(a, &in, &found);

	assert_int_equal(c == NULL, found.errors > 0);
	return found;
}

static void examples_check(const char *document, const char *const examples[][N_COLUMNS], size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const char *const *e = examples[i];
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_diagnostics found = compile(a, document,
			arena_printf(a, "routes: [%s], operations: [%s]", e[ROUTES],
				e[RULES] ? e[RULES] : ""));
		const char *all = "";

		vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
			all = arena_printf(a, "%s%s\n", all, toolkit_diagnostic_text(a, d));
		if (found.list.n != (e[MESSAGE] ? 1 : 0) ||
			(e[MESSAGE] && !strstr(all, e[MESSAGE])))
			fail_msg("%s\ngot: %sexpected: %s", e[ROUTES], all,
				e[MESSAGE] ? e[MESSAGE] : "nothing");
	}
}

/* clang-format off */
static void an_invalid_route_gets_one_message_with_the_line_to_write(void **state UNUSED)
{
	static const char *const examples[][N_COLUMNS] = {
		{ "{path: /admin}", "spec.routes[0]: /admin would match only that path, and none below it; write path: /admin/* for a prefix, or add methods: [GET]" },
		{ "{path: /}", "write path: /* for" },
		{ "{path: /admin/}", "write path: /admin/* for" },
		{ "{path: /admin, methods: [GET, HEAD]}" },
		{ "{path: '/api*'}", "write a path such as /api/*" },
		{ "{path: '/app_*'}", "write a path such as \"/app_{id}/*\"" },
		{ "{path: '^/a/app-.*'}", "write a path such as \"/a/app-{id}/*\"" },
		{ "{path: '/app_/(.*)'}", "write a path such as /app_/*" },
		{ "{path: '/app_{id}/*'}" },
		{ "{path: '/v1/(.*)'}", "write a path such as /v1/*" },
		{ "{path: '/v1/{**rest}'}", "write a path such as /v1/*" },
		{ "{path: '~/api/.*'}", "write a path such as /api/*" },
		{ "{path: '^/api/.*$'}", "write a path such as /api/*" },
		{ "{path: 'v1/*'}", "write a path such as /v1/*" },
		{ "{path: '/users/:id/*'}", "write {name} for one segment" },
		{ "{path: '/admin/{everything}', methods: [GET]}", "a final /* for the rest of the path" },
		{ "{path: '/admin/{catchAll}'}", "a final /* for the rest of the path" },
		{ "{path: /a/*, respond: {status: 308, headers: {Location: /b/*}}}", "Location: the final * is sent as written; write {*}" },
		{ "{path: /a/*, respond: {status: 308, headers: {Location: '/b/{*}?q=*'}}}" },
		{ "{methods: [GET]}", "spec.routes[0].path: expected a path" },
		{ "/api/*", "spec.routes[0]: string, expected a route" },
		{ "{path: /*, methods: []}", "write a list such as [GET, POST]" },
		{ "{path: /*, methods: [GET, get]}", "methods[1]: is \"get\", expected GET" },
		{ "{path: /*, methods: [HEAD]}", "write GET, which includes HEAD" },
		{ "{path: /*, match: x}", "match: is not a field of routes" },
		{ "{path: /*, backend: x}", "spec.routes[0].backend: is not a setting of routes; check its spelling with kubectl explain api.spec.routes" },
		{ "{path: /*, open: true, scopes: [x]}", "spec.routes[0].scopes: cannot be checked, because the route is open" },
		{ "{path: /*, backends: [{url: app}]}", "spec.routes[0].backends[0].url: " },
		{ "{path: /a/*}, {path: /a/**}", "spec.routes[1]: takes the same calls as spec.routes[0]" },
		{ "{path: '/{a}', methods: [GET, PUT]}, {path: '/{b}', methods: [PUT]}", "spec.routes[1]: takes the same calls" },
		{ "{path: /a/*, backendPath: /v1}", "write /v1/*" },
		{ "{path: /a/*, backendPath: /v1.0}", "write /v1.0/*" },
		{ "{path: '/{t}/*', backendPath: '/v1/{t}'}", "write /v1/{t}/*" },
		{ "{path: /*, backendPath: /index.html}", "cannot send all calls of /* to one file" },
		{ "{path: '/brand/{id?}'}", "write a path such as /brand/*" },
		{ "{path: '/{t}/brand/{id?}'}", "write a path such as /{t}/brand/*" },
		{ "{path: '/api/[1-9][0-9]*/*'}", "write a path such as /api/*" },
		{ "{path: '/api/v[0-9]*'}", "write a path such as /api/*" },
		{ "{path: '/shop(/|$)(.*)'}", "write a path such as /shop/*" },
		{ "{path: '/shop/.+'}", "is a regular expression, which routes do not support; write a path such as /shop/*" },
		{ "{path: '/api/(admin|internal)/*'}", "spec.routes[0].path: is \"/api/(admin|internal)/*\", which would be matched literally and not as a regular expression; write an entry for each path, or \"/api/{segment2}/*\"" },
		{ "{path: '/api/v[0-9]/*'}", "matched literally" },
		{ "{path: '/api/.+/*'}", "matched literally" },
		{ "{path: '/login$', methods: [GET]}", "matched literally" },
		{ "{path: /a/*}", "spec.operations[0].match: is", "{match: '/(b|c)/*', optional: true, scopes: [x]}" },
		{ "{path: '/Products({id})/*'}, {path: /$metadata, methods: [GET]}, {path: /c++/*}, {path: /a%7Cb/*}" },
		{ "{path: /a, methods: [GET], backendPath: /v1/*}", "only for a path that ends with /*" },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}

static void a_narrower_route_keeps_each_guard_or_states_its_exception(void **state UNUSED)
{
	static const char *const examples[][N_COLUMNS] = {
		{ "{path: /a/*, scopes: [x], " OFFICE "}, {path: /a/b/*, maxBodySize: 1Mi}",
		  "spec.routes[1]: lacks the scope \"x\" and the source ranges of the route /a/*, whose calls it takes; "
		  "add scopes: [\"x\"], sourceRanges: {\"allow\":[\"10.0.0.0/8\"]} to this route, or make it an exception with scopes: [], sourceRanges: {allow: [0.0.0.0/0, \"::/0\"]}" },
		{ "{path: /a/*, scopes: [x], " OFFICE "}, {path: /a/b/*, scopes: [], " ANYWHERE "}" },
		{ "{path: /a/*, scopes: [x], claims: {sub: [ann]}}, {path: /a/b/*, open: true}" },
		{ "{path: /a/*, " OFFICE "}, {path: /a/b/*, open: true}", "lacks the source ranges" },
		{ "{path: /a/*, " OFFICE "}, {path: /A/b/*}", "lacks the source ranges" },
		{ "{path: /a/*, " OFFICE "}, {path: /a/*, methods: [POST]}", "spec.routes[1]: lacks the source ranges" },
		{ "{path: /a/*, " OFFICE "}, {path: /a/b/*, respond: {status: 410}}" },
		{ "{path: /a/*, claims: {sub: [ann]}}, {path: /a/b/*}", "lacks the claim \"sub\"" },
		{ "{path: /a/*, security: [other]}, {path: /a/b/*}", "add security: [\"other\"]" },
		{ "{path: /a/*, hidden: true}, {path: /a/b/*, open: true}", "exception with hidden: false" },
		{ "{path: /a/*, respond: {status: 410}}, {path: /a/b/*}", "exception with respond: {}" },
		{ "{path: /a/*, open: false}, {path: /a/b/*}", "lacks the credentials", "{match: '*', open: true}" },
		/* Only the next wider route of the same backend counts. */
		{ "{path: /a/*, " OFFICE "}, {path: /a/b/*, " ANYWHERE "}, {path: /a/b/c/*}" },
		{ "{path: /a/*, " OFFICE "}, {path: /a/b/*, " WEB ", " ANYWHERE "}, {path: /a/b/c/*, " APP "}", "spec.routes[2]: lacks" },
		{ "{path: '/{t}/admin/*', " OFFICE "}, {path: /acme/*}", "spec.routes[1]: lacks" },
		{ "{path: '/{t}/admin/*', " OFFICE "}, {path: /acme/*}, {path: /acme/admin/*, " OFFICE "}" },
		{ "{path: '/{t}/admin/*', " OFFICE "}, {path: /acme/*}, {path: /acme/admin/*}", "spec.routes[2]: lacks" },
		{ "{path: '/o/{id}', methods: [GET], " OFFICE "}, {path: /o/*}", "spec.routes[1]: lacks the source ranges of the route GET /o/{id}, whose calls with more" },
		{ "{path: '/o/{id}', methods: [GET], scopes: [x]}, {path: /o/*}", "spec.routes[1]: lacks the scope" },
		{ "{path: '/o/{id}', methods: [GET], " OFFICE ", " APP "}, {path: /o/*, " WEB "}" },
		{ "{path: '/{code}', methods: [GET]}, {path: /*, open: true}" },
		/* The backend does not matter, except for a removed header. */
		{ "{path: /a/*, claims: {sub: [x]}}, {path: /a/b/*, " WEB "}",
		  "spec.routes[1]: lacks the claim \"sub\" of the route /a/*, " ELSEWHERE "; add claims: {\"sub\":[\"x\"]}" },
		{ "{path: /a/*, claims: {sub: [x]}}, {path: /a/b/*, claims: {}, " WEB "}" },
		{ "{path: /a/*, " OFFICE "}, {path: /a/*, methods: [PUT], " WEB "}", ELSEWHERE },
		{ "{path: /a/*, headers: {request: {fromClaims: {A: sub}}}}, {path: /a/b/*, " WEB "}", "spec.routes[1]: lacks the rule for the request header \"A\"" },
		{ "{path: /a/*, headers: {request: {remove: [A]}}}, {path: /a/b/*}", "spec.routes[1]: lacks the rule for the request header \"A\"" },
		{ "{path: /a/*, headers: {request: {remove: [A]}}}, {path: /a/b/*, headers: {response: {remove: [A]}}}", "spec.routes[1]: lacks" },
		{ "{path: /a/*, headers: {request: {remove: [A]}}}, {path: /a/b/*, headers: {request: {}}}" },
		{ "{path: /a/*, headers: {request: {remove: [A]}}}, {path: /a/b/*, " WEB "}" },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}

static void a_backend_is_recognized_by_each_of_its_names(void **state UNUSED)
{
#define BELOW(backend) "{path: /a/*, " OFFICE "}, {path: /a/b/*, backends: [" backend "]}"
	static const char *const examples[][N_COLUMNS] = {
		{ BELOW("{url: 'http://APP:80'}"), "lacks" },
		{ BELOW("{url: 'http://app.shop'}"), "lacks" },
		{ BELOW("{url: 'http://app.shop.svc.cluster.local.'}"), "lacks" },
		{ BELOW("{url: 'http://web'}, {url: 'http://app.shop.svc'}"), "lacks" },
		{ BELOW("{targetEndpoint: app}"), "lacks" },
		{ BELOW("{url: 'http://app:81'}"), ELSEWHERE },
		{ BELOW("{url: 'http://app.other.svc'}"), ELSEWHERE },
		{ BELOW("{url: 'http://app.example.com'}"), ELSEWHERE },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}

static void a_route_whose_calls_all_reach_a_stricter_backend_path_is_refused(void **state UNUSED)
{
	static const char *const examples[][N_COLUMNS] = {
		{ "{path: /a/*, " OFFICE "}, {path: /b/*, backendPath: /a/x/*}", "spec.routes[1]: lacks the source ranges of the route /a/*, whose path at the backend all its calls reach" },
		{ "{path: /a/*, " OFFICE "}, {path: /b/*, backends: [{url: 'http://app/a'}], backendPath: /*}", "spec.routes[1]: lacks" },
		{ "{path: /a/*, hidden: true}, {path: /b, methods: [GET], backendPath: /a/x}", "hidden: false" },
		{ "{path: /a/*, " OFFICE "}, {path: /b/*, backendPath: /a/x/*, " ANYWHERE "}" },
		{ "{path: /a/*, " OFFICE "}, {path: /b/*, backendPath: /a/x/*, " WEB "}" },
		{ "{path: /a/*, " OFFICE "}, {path: /a/x/*, " ANYWHERE "}, {path: /b/*, backendPath: /a/x/y/*}" },
		{ "{path: /a/*, " OFFICE "}, {path: /b/*, backendPath: /*}" },
		{ "{path: /api/*, backendPath: /v1/*}, {path: /api/p/*, methods: [GET], open: true, backendPath: /v1/p/*}" },
		/* An alias states both the guard's field and its backendPath. */
		{ "{path: /*, open: true}, {path: /api/*, backendPath: /*}",
		  "spec.routes[0]: lacks the credentials of the route /api/*, whose path at the backend all its calls reach; "
		  "add open: false to this route, or make it an exception with open: true, backendPath: \"/*\"" },
		{ "{path: /*, open: true, backendPath: /*}, {path: /api/*, backendPath: /*}" },
		{ "{path: /a/*, scopes: [x]}, {path: /b/*, backendPath: /a/*}", "spec.routes[1]: lacks the scope" },
		{ "{path: /a/*, open: true}, {path: /api/*, backendPath: /*}" },
		{ "{path: /old/*, respond: {status: 410}}, {path: /new/*, backendPath: /old/*, respond: {}}" },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}

static void a_route_neither_covers_a_document_nor_takes_its_guarded_calls(void **state UNUSED)
{
	static const char *const examples[][N_COLUMNS] = {
		{ "{path: /docs/*, open: true}, {path: /*, open: true, " WEB "}" },
		{ "{path: /*, open: true}", "spec.routes[0]: /* covers the documented path /admin/users and has the same backend" },
		{ "{path: /admin/*, hidden: true}", "{match: \"/admin/*\"}" },
		{ "{path: '/orders/{n}', methods: [POST], " WEB "}", "the document has the path /orders/{id}, too" },
		{ "{path: /orders/export, methods: [GET]}", "lacks the scope \"read\" of GET /orders/{id}" },
		{ "{path: /orders/export, methods: [GET], scopes: [read]}" },
		{ "{path: /internal/status, methods: [GET]}", "lacks the setting hidden of GET /internal/*" },
		{ "{path: /all/*, backendPath: /orders/7/*, open: true}" },
		{ "{path: /site/*, backendPath: /*, open: true}", "spec.routes[0].path: leads to /* at the document's backend, and so would publish the paths there that the document omits" },
		{ "{path: /site/*, backendPath: /admin/*}", "leads to /admin/* at" },
		{ "{path: /site/*, backendPath: /*, " WEB "}" },
		{ "{path: /users, methods: [GET], backendPath: /admin/users}" },
		{ "{path: /orders/export, methods: [GET], " WEB "}", "spec.routes[0]: lacks the scope \"read\" of GET /orders/{id}, " ELSEWHERE },
	};

	examples_check(ORDERS, examples, ARRAY_LEN(examples));
}

static void a_lost_limit_or_fixed_header_gets_only_a_warning(void **state UNUSED)
{
#define EMBEDS "{path: /embed/*, backendPath: /app/*, headers: {request: {set: {X-Embed: a}}}}"
#define MARKED "{path: /a/*, headers: {request: {set: {X-Zone: a}}}}"
	static const char *const examples[][N_COLUMNS] = {
		{ MARKED ", {path: /a/b/*}", "warning: spec.routes[1].headers: lacks the rule for the request header \"X-Zone\" of the route /a/*" },
		{ "{path: /a/*, headers: {request: {set: {A: a}}, response: {remove: [B]}}}, {path: /a/b/*}", "add headers: {request: {\"set\":{\"A\":\"a\"}}} to" },
		{ "{path: /*, headers: {response: {set: {Content-Security-Policy: a}}}}, {path: /a/*}" },
		{ "{path: /*}, {path: /a/*, backendPath: /b/*, headers: {response: {remove: [Content-Disposition]}}}" },
		{ MARKED ", {path: /a/b/*, headers: {}}" },
		{ MARKED ", {path: /a/b/*, " WEB "}" },
		{ MARKED ", {path: /b/*, backendPath: /*}", "warning: spec.routes[1].headers: lacks" },
		{ MARKED ", {path: /b/*, backendPath: /a/*}", "all its calls reach; add headers: {request:" },
		{ EMBEDS ", {path: /app/*}, {path: /*}",
		  "spec.routes[1].headers: lacks the rule for the request header \"X-Embed\" of the route /embed/*, whose path at the backend all its calls reach; "
		  "if that rule is meant only for /embed/*, make it an exception with headers: {request: {}}; otherwise add headers: {request:" },
		{ EMBEDS ", {path: /app/*, headers: {}}, {path: /*}" },
		{ EMBEDS ", {path: /app/a/*, headers: {}}, {path: /*}", "some of its calls reach" },
		{ EMBEDS ", {path: /app/*, methods: [GET], headers: {}}, {path: /*}", "some of its calls reach" },
		{ "{path: /a/*, rateLimits: [few]}, {path: /a/b/*}", "warning: spec.routes[1].rateLimits: lacks the limit \"few\"" },
		{ "{path: /a/*, rateLimits: [few]}, {path: /a/b/*, rateLimits: []}" },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}

static void a_route_that_probably_does_not_mean_what_it_says_gets_a_warning(void **state UNUSED)
{
#define SETS(value) "{path: /*, headers: {request: {set: {X-A: '" value "'}}}}"
	static const char *const examples[][N_COLUMNS] = {
		/* A narrower route inherits no target. */
		{ "{path: /a/*, backendPath: /v1/*}, {path: /a/B/*}",
		  "warning: spec.routes[1].backendPath: is missing, so the backend gets another path than from the route /a/*; add backendPath: \"/v1/B/*\", or backendPath: \"/a/B/*\"" },
		{ "{path: '/{t}/a/*', backendPath: '/x/{t}/*'}, {path: '/{u}/a/{id}', methods: [GET]}", "add backendPath: \"/x/{u}/{id}\"" },
		{ "{path: /a/*, backendPath: /*}, {path: /a, methods: [GET]}", "add backendPath: \"/\"," },
		{ "{path: /*, backendPath: /v1/*}, {path: /a/*}", "add backendPath: \"/v1/a/*\"" },
		{ "{path: /a/*, backendPath: /v1/*}, {path: /a/b/*, backendPath: /a/b/*}" },
		{ "{path: /a/*, " WEB "}, {path: /a/b/*}", "warning: spec.routes[1].backends: is missing, so this route sends calls of the route /a/* to the API's backend; add backends: [{\"url\":\"http://web\"}]" },
		{ "{path: /a/*, " WEB "}, {path: /a/b/*, " APP "}" },
		{ "{path: /a/*, " APP "}, {path: /a/b/*}" },
		{ "{path: /a/*, " WEB ", backendPath: /*}, {path: /a/b/*, hidden: true}" },
		{ "{path: /*, " WEB ", backendPath: /site/*}, {path: /a/*}" },
		/* Other gateways' variables. */
		{ SETS("$scheme://$host"), "warning: spec.routes[0].headers.request.set.X-A: has a variable of nginx" },
		{ SETS("a ${tenant}"), "has a variable of nginx" },
		{ "{path: /*, headers: {response: {set: {X-A: $http_origin}}}}", "has a variable of nginx" },
		{ "{path: /*, respond: {status: 301, headers: {Location: 'https://a$request_uri'}}}", "has a variable of nginx" },
		{ SETS("{remote_host}"), "warning: spec.routes[0].headers.request.set.X-A: has a placeholder of Caddy" },
		{ SETS("https://{http.request.host}/"), "has a placeholder of Caddy" },
		{ SETS("${host}"), "has a variable of nginx" },
		{ "{path: /*, headers: {response: {set: {X-A: 'attachment; filename={query.dl}'}}}}", "has a placeholder of Caddy" },
		{ "{path: /*, respond: {status: 200, headers: {X-A: '{header.X-B}'}}}", "has a placeholder of Caddy" },
		{ "{path: '/{host}/*', respond: {status: 301, headers: {Location: '/a/{host}/{*}'}}}" },
		{ SETS("{\"host\":{\"query.a\":1}}, {}, </users/{user_id}{?query}>, {host") },
		{ SETS("$5 a bag, US$, $filter, $") },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}

static void a_closed_route_guards_the_routes_below_it_unless_it_is_the_fallback(void **state UNUSED)
{
#define INTERNAL "{path: /a/*, backendPath: /v1/*}, {path: /a/b/*, hidden: true}"
	static const char *const examples[][N_COLUMNS] = {
		{ "{path: /*, respond: {status: 404}}, {path: /a/*}, {path: /b/*, backendPath: /*}" },
		{ "{path: /*, hidden: true}, {path: /a/*}, {path: /b/*, " WEB "}" },
		{ "{path: /*, hidden: true, " OFFICE "}, {path: /a/*}", "spec.routes[1]: lacks the source ranges of" },
		{ "{path: /*, methods: [DELETE], respond: {status: 403}}, {path: /a/*}", "spec.routes[1]: lacks the setting respond" },
		{ "{path: /*}, {path: /a/*}", "spec.routes[1]: lacks the setting hidden", "{match: DELETE /*, hidden: true}" },
		{ "{path: /a/*, methods: [GET]}, {path: /a/b/*, hidden: false}", NULL, "{match: '*', hidden: false}, {match: GET /a/*, hidden: true}" },
		{ INTERNAL },
		{ INTERNAL ", {path: /c/*, backendPath: /v1/b/x/*}", "spec.routes[2]: lacks the setting hidden of the route /a/b/*" },
		{ INTERNAL ", {path: /c/*, backendPath: /v1/b/x/*, hidden: false}" },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}

static void a_rule_for_a_prefix_lifts_no_scope_of_a_wider_route(void **state UNUSED)
{
#define USER "{match: /a/*, scopes: [user]}"
	static const char *const examples[][N_COLUMNS] = {
		{ "{path: /a/*}, {path: /a/b/*, scopes: [admin]}", NULL, USER },
		{ "{path: /a/b/*, scopes: [admin]}, {path: /a/b/c/*}", "spec.routes[1]: lacks the scope \"admin\" of the route /a/b/*, whose calls it takes; add scopes: [\"admin\"]", USER },
		{ "{path: /a/b/*, scopes: [admin]}, {path: /a/b/c/*, scopes: []}", NULL, USER },
		{ "{path: /a/b/*, scopes: [admin]}, {path: /c/*, backendPath: /a/b/c/*}", "spec.routes[1]: lacks the scope", USER },
	};

	examples_check(NULL, examples, ARRAY_LEN(examples));
}
/* clang-format on */

static void a_policy_that_closes_a_route_makes_no_list_invalid(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_diagnostics found = compile(a, NULL,
		"apiPolicies: [{name: p, openOperations: ['GET /c/d/*']}], operations: [{match: '*', open: true}],"
		"routes: [{path: /a/*, scopes: [x]}, {path: /a/b/*, open: true}, {path: /c/*}, {path: /c/d/*}]");

	assert_int_equal(found.errors, 0);
	assert_true(found.warnings > 0);
}

static void validation_without_a_document_gets_a_warning(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *asks = "routes: [{path: /docs/*, " WEB "}], validation: {requests: enforce}";
	const struct toolkit_diagnostics found = compile(a, NULL, asks);

	assert_int_equal(found.list.n, 1);
	assert_non_null(strstr(toolkit_diagnostic_text(a, found.list.at[0]),
		"spec.validation: has no effect, because routes have no schemas"));
	assert_int_equal(compile(a, ORDERS, asks).list.n, 0);
	assert_int_equal(
		compile(a, NULL, "routes: [{path: /*}], validation: {requests: none}").list.n, 0);
}

/* Returns the only note for a route with these settings, or "" if there is none. */
static const char *note_of(struct arena *a, const char *settings)
{
	const struct toolkit_diagnostics found =
		compile(a, NULL, arena_printf(a, "routes: [{path: /a/*, %s}]", settings));

	assert_int_equal(found.list.n, 0);
	assert_true(found.notes.n <= 1);
	return found.notes.n > 0 ? found.notes.at[0] : "";
}

static void a_star_in_the_value_of_when_gets_a_note(void **state UNUSED)
{
#define WHEN(value)                                                                                \
	"backends: [{url: 'http://a'}, {url: 'http://b', when: {header: Host" value "}}]"
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_non_null(strstr(note_of(a, WHEN(", value: '*.mock.*'")),
		"spec.routes[0].backends[1].when.value: has a *, which is compared as plain text"));
	assert_string_equal(note_of(a, WHEN(", value: a.mock.example")), "");
	assert_string_equal(note_of(a, WHEN("")), "");
}

static void an_api_has_at_most_128_routes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *routes = "{path: /*, open: true}";

	for (int i = 1; i < 128; i++)
		routes = arena_printf(a, "%s, {path: /r%d/*, backendPath: /v1/*}", routes, i);
	examples_check(NULL,
		(const char *const[][N_COLUMNS]){ { routes },
			{ arena_printf(a, "%s, {path: /more/*}", routes), "at most 128 routes" } },
		2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_invalid_route_gets_one_message_with_the_line_to_write),
		cmocka_unit_test(a_narrower_route_keeps_each_guard_or_states_its_exception),
		cmocka_unit_test(a_backend_is_recognized_by_each_of_its_names),
		cmocka_unit_test(a_route_whose_calls_all_reach_a_stricter_backend_path_is_refused),
		cmocka_unit_test(a_route_neither_covers_a_document_nor_takes_its_guarded_calls),
		cmocka_unit_test(a_lost_limit_or_fixed_header_gets_only_a_warning),
		cmocka_unit_test(a_policy_that_closes_a_route_makes_no_list_invalid),
		cmocka_unit_test(a_route_that_probably_does_not_mean_what_it_says_gets_a_warning),
		cmocka_unit_test(
			a_closed_route_guards_the_routes_below_it_unless_it_is_the_fallback),
		cmocka_unit_test(a_rule_for_a_prefix_lifts_no_scope_of_a_wider_route),
		cmocka_unit_test(validation_without_a_document_gets_a_warning),
		cmocka_unit_test(a_star_in_the_value_of_when_gets_a_note),
		cmocka_unit_test(an_api_has_at_most_128_routes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
