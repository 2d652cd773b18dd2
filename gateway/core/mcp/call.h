/* The arguments of a tool call, as the HTTP request of its operation.
 *
 * Each value is encoded for its place, or is a violation if that place cannot carry it. Values are
 * not compared with schemas here: the request is validated like any other.
 */
#ifndef GATEWAY_CORE_MCP_CALL_H
#define GATEWAY_CORE_MCP_CALL_H

#include "gateway/core/mcp/tool.h"
#include "gateway/core/verdict.h"

struct mcp_call {
	struct span target;
	struct answer_header *headers; /* each replaces the client's header of that name */
	size_t n_headers;
	struct span cookies; /* besides the client's */
	struct span body;
};

/* arguments is an object, or NULL. query is the client's, of which only API keys are kept. False:
 * *ret_violations has at least one entry, whose place is the key of an argument. */
bool mcp_call_make(struct arena *a, const struct contract *c, const struct contract_api *api,
	const struct mcp_tool *tool, const struct value *arguments, struct span query,
	struct mcp_call *ret, struct violations *ret_violations) MUST_CHECK;

/* The client's header of this name is about the MCP message, or an argument replaces it. */
bool mcp_call_drops_header(const struct mcp_call *call, struct span name);

#endif
