/* The gateway's comparison of two operations (contract/stricter.h) agrees with the compiler's table
 * of guards. Each variant below is one operation, and every variant is compared with every other.
 */
#include "compiler/document/openapi.h"
#include "compiler/guard/table.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/contract/stricter.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define BODY "requestBody: {content: {application/json: {schema: {type: object}}}}"
#define SCHEMES                                                                                    \
	"users: {type: oauth2, flows: {}}, staff: {type: oauth2, flows: {}}, "                     \
	"partner: {type: http, scheme: basic}"
#define FORWARD "authorization: {url: 'http://login', protocol: forward},"

/* Each text has members of a map, and may be NULL. */
struct variant {
	const char *rule;
	const char *operation;
	const char *root; /* of the document; it ends with a comma */
};

/* clang-format off */
static const struct variant variants[] = {
	{ NULL },
	{ .rule = "hidden: true" },
	{ .rule = "open: true" },
	{ .rule = "open: true, identifyCallers: true" },
	{ .rule = "scopes: [read]" },
	{ .rule = "scopes: [read, write]" },
	{ .operation = "security: [users: [read], users: [write]]" },
	{ .operation = "security: [staff: []]" },
	{ .operation = "security: [users: [], partner: []]" },
	{ .rule = "security: [staff]" },
	{ .rule = "security: [staff, partner]" },
	{ .rule = "claims: {team: [a]}" },
	{ .rule = "claims: {team: [a, b]}" },
	{ .rule = "sourceRanges: {allow: [10.0.0.0/8]}" },
	{ .rule = "sourceRanges: {deny: [10.0.0.0/8]}" },
	{ .rule = "respond: {status: 410}" },
	{ .rule = "headers: {request: {remove: [X-Debug]}}" },
	{ .rule = "headers: {request: {fromClaims: {X-User: sub}}}" },
	{ .rule = "headers: {request: {set: {X-Zone: a}}}" },
	{ .rule = "tool: {enabled: true}" },
	{ .rule = "rateLimits: [10kPerMin]" },
	{ .rule = "maxBodySize: 1Ki" },
	{ .rule = "maxBodySize: 1Mi" },
	{ .rule = "validation: {requests: enforce, readOnly: refuse}", .operation = BODY },
	{ .rule = "validation: {requests: enforce, readOnly: allow}", .operation = BODY },
	{ .rule = "validation: {responses: enforce}" },
	{ .operation = "x-throttling-tier: 10kPerMin" },
	{ .operation = "x-apim-request-hook: 'local a = 1'" },
	{ .operation = "x-apim-response-hook: 'local b = 1'" },
	{ .root = "x-apim-source-ranges: {allow: [10.0.0.0/8]}," },
	{ .root = "x-apim-authorization: {url: 'http://opa'}," },
	{ .root = "x-apim-rate-limits: [10kPerMin]," },
	{ .root = "x-wso2-mutual-ssl: mandatory," },
	{ .root = "x-wso2-mutual-ssl: mandatory,", .operation = "x-wso2-application-security: {optional: true}" },
};

/* These need an API with forward authentication. */
static const struct variant sign_ins[] = {
	{ NULL },
	{ .rule = "open: true" },
	{ .rule = "signIn: true" },
	{ .rule = "signIn: false" },
	{ .rule = "open: true, signIn: false" },
	{ .rule = "signIn: true, cors: {allowOrigins: ['https://a.test'], allowCredentials: true}" },
	{ .rule = "signIn: true, cors: {allowOrigins: ['https://a.test']}" },
};

/* The effects of the rows that the gateway's comparison may miss. */
static const char *const not_compared[] = {
	"no longer be hidden",	    /* the contract has no such operation: http/reading.c reads its path */
	"become an MCP tool",	    /* a tool is called by its name, and has no ambiguous path */
	"return invalid responses", /* it protects the caller, who has chosen the path */
	"accept read-only properties", /* it has an effect only with request validation, which is compared */
};
/* clang-format on */

struct side {
	const char *label;
	struct model *m;
	const struct model_operation *op;
	struct api_operation compiled; /* without an operation if that is hidden */
};

static const char *text_or_empty(const char *text)
{
	return text ? text : "";
}

/* Compiles one API. Variant i has the path /i, and variants with the same root share a document. */
static struct toolkit_inputs inputs_build(
	struct arena *a, const struct variant *list, size_t n, const char *fields)
{
	struct toolkit_document *documents = arena_alloc(a, (n + 1) * sizeof(*documents));
	struct policies *policies = arena_alloc(a, sizeof(*policies));
	const char **paths = arena_alloc(a, (n + 1) * sizeof(*paths));
	const char **roots = arena_alloc(a, (n + 1) * sizeof(*roots));
	const char *rules = "";
	size_t n_documents = 1;

	for (size_t i = 0; i < n; i++) {
		size_t d = 0;

		while (d < n_documents &&
			!str_eq(text_or_empty(roots[d]), text_or_empty(list[i].root)))
			d++;
		n_documents += d == n_documents;
		roots[d] = list[i].root;
		paths[d] = arena_printf(a, "%s/%zu: {post: {%s}}, ", text_or_empty(paths[d]), i,
			text_or_empty(list[i].operation));
		if (list[i].rule)
			rules = arena_printf(
				a, "%s{match: POST /%zu, %s}, ", rules, i, list[i].rule);
	}
	for (size_t d = 0; d < n_documents; d++) {
		const char *text = arena_printf(a,
			"{openapi: 3.0.0, info: {title: t%zu, version: v1}, servers: [url: 'http://t/%zu'], %s"
			"security: [users: []], components: {securitySchemes: {" SCHEMES
			"}}, paths: {%s}}",
			d, d, text_or_empty(roots[d]), paths[d]);

		documents[d] = (struct toolkit_document){ "d", text, .n = strlen(text) };
	}
	struct toolkit_inputs in =
		inputs_of(a, "", "", arena_printf(a, "%s operations: [%s]", fields, rules));

	policies_defaults(a, policies);
	in.policies = policies;
	in.documents = documents;
	in.n_documents = n_documents;
	return in;
}

static struct api_operation compiled_find(const struct contract *c, const char *template)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
			if (str_eq(p->template, template) && p->n_operations > 0)
				return (struct api_operation){ api, p->operations };
	return (struct api_operation){ 0 };
}

static struct side *sides_build(
	struct arena *a, const struct variant *list, size_t n, const char *fields)
{
	const struct toolkit_inputs in = inputs_build(a, list, n, fields);
	struct side *sides = arena_alloc(a, n * sizeof(*sides));
	struct toolkit_diagnostics found = { 0 };
	const struct contract *c = toolkit_compile(a, &in, &found);
	struct err err;

	if (!c)
		assert_reported(a, &found, "the variants", "");
	const char *text = toolkit_contract_text(a, c);

	c = contract_load(a, text, strlen(text), &err);
	assert_non_null(c);
	for (size_t d = 0; d < in.n_documents; d++) {
		struct model *m = openapi_read(a, &in.documents[d], &in, &found);

		vec_foreach (const struct model_path *, p, &m->paths) {
			const size_t i = strtoul(p->template + 1, NULL, 10);

			sides[i] = (struct side){ arena_printf(a, "{%s%s %s}",
							  text_or_empty(list[i].root),
							  text_or_empty(list[i].operation),
							  text_or_empty(list[i].rule)),
				m, model_path_find_operation(p, METHOD_POST),
				compiled_find(c, p->template) };
		}
	}
	return sides;
}

/* Fails if the gateway misses a guard that `lax` lacks, and adds the rows that apply to `seen`. */
static void pair_check(
	struct arena *a, const struct side *strict, const struct side *lax, struct vec *seen)
{
	const struct guard_pair pair = { strict->m, lax->m, strict->op, lax->op, NULL };
	const struct api_operation theirs = strict->compiled, ours = lax->compiled;
	bool lacks_access = false;

	for (const struct guard *g = NULL; (g = guard_next_weakened(&pair, g));) {
		vec_add(a, seen, (void *)(uintptr_t)g);
		lacks_access |= (g->flags & GUARD_OF_ACCESS) != 0;
		if (!theirs.operation ||
			str_is_among(g->effect, not_compared, ARRAY_LEN(not_compared)))
			continue;
		if (access_is_stricter(theirs, ours))
			continue;
		if (g->flags & GUARD_OF_ACCESS ||
			!(headers_are_stricter(theirs, ours) || checks_are_stricter(theirs, ours)))
			fail_msg("stricter.c misses that %s lacks %s of %s", lax->label,
				g->find_lacking(&pair), strict->label);
	}
	/* The gateway is more cautious than the table between two guarded operations, so the
	 * reverse holds only beside one without settings or an authorization service. */
	const bool is_plain = str_eq(lax->label, "{ }") && !ours.api->authorization;

	if (is_plain && theirs.api == ours.api && !lacks_access && access_is_stricter(theirs, ours))
		fail_msg(
			"%s restricts access, and needs a row with GUARD_OF_ACCESS", strict->label);
}

static void variants_check(
	struct arena *a, const struct variant *list, size_t n, const char *fields, struct vec *seen)
{
	const struct side *sides = sides_build(a, list, n, fields);

	for (size_t strict = 0; strict < n; strict++)
		for (size_t lax = 0; lax < n; lax++)
			pair_check(a, &sides[strict], &sides[lax], seen);
}

static void the_gateway_notices_the_loss_of_each_guard(void **state)
{
	struct vec seen = { 0 };
	const struct guard *g;

	variants_check(*state, variants, ARRAY_LEN(variants), "mcp: {enabled: true},", &seen);
	variants_check(*state, sign_ins, ARRAY_LEN(sign_ins), FORWARD, &seen);
	for (size_t i = 0; (g = guard_at(i)); i++) {
		bool is_seen = false;

		vec_foreach (const struct guard *, other, &seen)
			is_seen |= other == g;
		if (!is_seen)
			fail_msg("add a variant for row %zu, whose effect is to %s", i, g->effect);
	}
}

static void a_route_can_keep_each_guard_of_access(void **state UNUSED)
{
	const struct guard *g;

	for (size_t i = 0; (g = guard_at(i)); i++)
		if (g->flags & GUARD_OF_ACCESS && !g->advice)
			fail_msg("row %zu, whose effect is to %s, needs an advice", i, g->effect);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(the_gateway_notices_the_loss_of_each_guard),
		WITH_ARENA(a_route_can_keep_each_guard_of_access),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
