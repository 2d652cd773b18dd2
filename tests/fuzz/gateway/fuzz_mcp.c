/* A message for an MCP endpoint, which is then also the backend's response. A call reaches only the
 * operation of its tool and sets no credential. Every response is JSON. */
#include <stdint.h>

#include "gateway/core/auth/place.h"
#include "gateway/core/http/header.h"
#include "tests/unit/gateway/core/mcp/shop.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static void json_check(struct arena *a, struct span text)
{
	struct value v;
	struct err err;

	/* A backend's JSON is some levels deeper in a result. */
	if (!value_parse(a, text, &v, &err) && !strstr(err.msg, "nested deeper"))
		abort();
}

static void call_check(struct arena *a, struct core *core, struct mcp_exchange *x)
{
	const struct core_request r = { .method = x->tool->operation->method,
		.target = x->call.target,
		.body = &x->call.body,
		.mcp = x };
	const struct span query = span_from(r.target, span_before(r.target, '?').n);
	struct verdict v;
	struct span key;

	core_decide(core, a, &r, &v);
	if (v.operation != x->tool->operation)
		abort();
	if (!span_is_printable(r.target) || query_find(a, query, "key", &key))
		abort();
	for (size_t i = 0; i < x->call.n_headers; i++)
		if (!header_value_is_exact(span_of(x->call.headers[i].value)))
			abort();
	for (size_t i = 0; i < x->call.cookies.n; i++)
		if ((unsigned char)x->call.cookies.at[i] < ' ')
			abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static struct core *core;
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span body = { n > 0 ? (const char *)data : "", n };
	struct mcp_message ignored;
	struct mcp_outcome outcome;
	struct verdict v;
	struct span text;

	if (!core)
		core = core_new(shop_contract(arena_new()), NULL);
	(void)!mcp_message_read(a,
		&(struct mcp_headers){
			span_of(MCP_VERSION), span_of("tools/call"), span_before(body, '\n') },
		body, &ignored);
	v = shop_decide(core, a, body);
	if (v.kind == VERDICT_TOOL_CALL)
		call_check(a, core, v.mcp);
	outcome = (struct mcp_outcome){ .status = v.refusal ? v.status : 200 + 200 * (int)(n % 2),
		.refusal = v.refusal,
		.violations = &v.violations,
		.body = body };
	if (v.refusal || v.mcp->tool) {
		(void)mcp_result_of_outcome(a, v.mcp, &outcome, &text);
		json_check(a, text);
	} else if (v.status == 200) {
		json_check(a, v.body);
	}
	return 0;
}
