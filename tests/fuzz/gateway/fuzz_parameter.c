/* Any bytes as a request target and, after it, lines of name:value. If the request is forwarded,
 * a naive backend finds no invalid value of the parameter "n". */
#include <string.h>

#include "compiler/toolkit.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/core.h"
#include "gateway/core/http/pair.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static const char document[] =
	"openapi: 3.2.0\n"
	"info: {title: t, version: '1'}\n"
	"x-wso2-basePath: /t\n"
	"x-wso2-disable-security: true\n"
	"x-wso2-production-endpoints: {urls: ['http://backend']}\n"
	"x-apim-encoded-slashes: true\n"
	"x-apim-validation: {requests: enforce}\n"
	"paths:\n"
	"  /v{a}{z}.{b}-{c}/{m}/{l}:\n"
	"    get:\n"
	"      parameters:\n"
	"      - {name: a, in: path, schema: {type: integer}}\n"
	"      - {name: z, in: path, schema: {enum: ['', rc]}}\n"
	"      - {name: c, in: path, schema: {type: array, maxItems: 2}}\n"
	"      - {name: m, in: path, style: matrix, explode: true, schema: {type: object}}\n"
	"      - {name: l, in: path, style: label, schema: {type: array}}\n"
	"      - {name: n, in: query, schema: {enum: [ok]}}\n"
	"      - {name: o, in: query, schema: {additionalProperties: {type: integer}}}\n"
	"      - {name: d, in: query, style: deepObject, schema: {type: object}}\n"
	"      - {name: n, in: header, schema: {enum: [ok]}}\n"
	"      - {name: j, in: header, content: {application/json: {schema: {type: object}}}}\n"
	"      - {name: k, in: cookie, schema: {type: array, items: {type: boolean}}}\n";

static bool header_find(
	void *arg UNUSED, const char *name UNUSED, struct span *ret UNUSED, size_t *ret_n)
{
	*ret_n = 0;
	return false;
}

static void headers_collect(void *arg, struct arena *a, struct pairs *ret)
{
	struct span rest = *(const struct span *)arg;

	*ret = (struct pairs){ arena_alloc(a, (rest.n + 1) * sizeof(*ret->at)), 0 };
	while (rest.n > 0) {
		const struct span line = span_before(rest, '\n');
		const struct span name = span_before(line, ':');

		ret->at[ret->n++] =
			(struct pair){ .name = name, .value = span_from(line, name.n + 1) };
		rest = span_from(rest, line.n + 1);
	}
}

static void query_check(struct span rest)
{
	while (rest.n > 0) {
		const struct span piece = span_before(rest, '&');

		if (span_is(span_before(piece, '='), "n") && !span_is(piece, "n=ok") &&
			!memchr(piece.at, '%', piece.n))
			abort();
		rest = span_from(rest, piece.n + 1);
	}
}

static void headers_check(struct arena *a, struct span lines)
{
	struct pairs all;

	headers_collect(&lines, a, &all);
	for (size_t i = 0; i < all.n; i++)
		if (span_is(all.at[i].name, "n") && !span_is(span_trim(all.at[i].value), "ok"))
			abort();
}

static struct core *core_make(void)
{
	static struct arena *a; /* reachable to the end, so no leak */
	const struct toolkit_document d = { .name = "t", .text = document, .n = strlen(document) };
	const struct toolkit_inputs in = {
		.documents = &d, .n_documents = 1, .settings = toolkit_settings_default()
	};
	struct toolkit_diagnostics diagnostics = { 0 };
	struct contract *c;
	const char *text;
	struct err err;

	a = arena_new();
	c = toolkit_compile(a, &in, &diagnostics);
	text = c ? toolkit_contract_text(a, c) : "";
	c = contract_load(a, text, strlen(text), &err);
	if (!c)
		abort();
	return core_new(c, NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static struct core *core;
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span all = { (const char *)data, n };
	const struct span target = span_before(all, '\n');
	struct span lines = span_from(all, target.n + 1);
	const struct core_request r = { .method = METHOD_GET,
		.method_name = { "GET", 3 },
		.target = target,
		.header = header_find,
		.headers = headers_collect,
		.arg = &lines,
		.now_s = 1700000000 };
	struct verdict v;

	if (!core)
		core = core_make();
	if (n == 0 || memchr(data, '\0', n))
		return 0;
	core_decide(core, a, &r, &v);
	if (v.kind != VERDICT_FORWARD)
		return 0;
	query_check(span_from(v.forward, span_before(v.forward, '?').n + 1));
	headers_check(a, lines);
	return 0;
}
