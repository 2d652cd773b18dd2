/* An open API with a tool for each way to write an argument, for unit tests and the fuzzer. */
#ifndef TESTS_UNIT_GATEWAY_CORE_MCP_SHOP_H
#define TESTS_UNIT_GATEWAY_CORE_MCP_SHOP_H

#include <stdlib.h>

#include "compiler/toolkit.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/core.h"
#include "gateway/core/mcp/result.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"

#define SHOP_ANY "schema: {type: [string, array, object]}"
#define SHOP_POST "post: {x-apim-tool: {enabled: true}, "

static const char shop_document[] =
	"openapi: 3.1.0\ninfo: {title: Shop, version: v1}\nx-wso2-basePath: /s\n"
	"x-wso2-production-endpoints: {urls: ['http://shop']}\n"
	"x-wso2-disable-security: true\nx-apim-mcp: {enabled: true}\n"
	"components: {securitySchemes: {keys: {type: apiKey, in: query, name: key}}}\n"
	"paths:\n"
	"  /p/me: {get: {x-wso2-disable-security: false, security: [keys: []], x-apim-tool: {enabled: false}}}\n"
	"  /p/{v}: {get: {operationId: simple, parameters: [{name: v, in: path, " SHOP_ANY "}]}}\n"
	"  /l/{v}: {get: {operationId: label, parameters: [{name: v, in: path, style: label, explode: true, " SHOP_ANY
	"}]}}\n"
	"  /m/{v}: {get: {operationId: matrix, parameters: [{name: v, in: path, style: matrix, explode: true, " SHOP_ANY
	"}]}}\n"
	"  /q: {get: {operationId: query, parameters: [\n"
	"    {name: form, in: query, " SHOP_ANY "},\n"
	"    {name: csv, in: query, explode: false, " SHOP_ANY "},\n"
	"    {name: pipes, in: query, style: pipeDelimited, " SHOP_ANY "},\n"
	"    {name: deep, in: query, style: deepObject, schema: {type: object}},\n"
	"    {name: json, in: query, content: {application/json: {}}},\n"
	"    {name: n, in: query, schema: {type: integer}},\n"
	"    {name: n, in: header, " SHOP_ANY "},\n"
	"    {name: c, in: cookie, " SHOP_ANY "}]}}\n"
	"  /json: {" SHOP_POST
	"operationId: json, requestBody: {required: true, content: {application/json: {}}}}}\n"
	"  /form: {" SHOP_POST
	"operationId: form, requestBody: {content: {application/x-www-form-urlencoded: {}}}}}\n"
	"  /text: {" SHOP_POST "operationId: text, requestBody: {content: {text/plain: {}}}}}\n";

static inline const struct contract *shop_contract(struct arena *a)
{
	const struct toolkit_document document = {
		.name = "shop", .text = shop_document, .n = sizeof(shop_document) - 1
	};
	const struct toolkit_security keys = { .name = "keys", .type = "apikey" };
	const struct toolkit_inputs in = { .documents = &document,
		.n_documents = 1,
		.securities = &keys,
		.n_securities = 1,
		.settings = toolkit_settings_default() };
	struct toolkit_diagnostics diagnostics = { 0 };
	const struct contract *c = toolkit_compile(a, &in, &diagnostics);
	const char *text = c ? toolkit_contract_text(a, c) : "";
	struct err err;

	c = contract_load(a, text, strlen(text), &err);
	if (!c)
		abort();
	return c;
}

static inline bool shop_header(void *arg UNUSED, const char *name, struct span *ret, size_t *ret_n)
{
	*ret_n = strcmp(name, "content-type") == 0;
	*ret = span_of(*ret_n > 0 ? "application/json" : "");
	return *ret_n > 0;
}

/* A message of a client that sends no headers of MCP. */
static inline struct verdict shop_decide(struct core *core, struct arena *a, struct span body)
{
	const struct core_request r = { .method = METHOD_POST,
		.target = span_of("/s/mcp"),
		.header = shop_header,
		.body = &body };
	struct verdict v;

	core_decide(core, a, &r, &v);
	return v;
}

#endif
