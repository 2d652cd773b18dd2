/* Converts the arguments of an MCP tool call into the HTTP request of its operation.
 *
 * Each value is encoded for its location in the request. A value that cannot be represented there
 * is a violation. Schemas are not checked here, since the request is later validated like any
 * other.
 */
#ifndef GATEWAY_CORE_MCP_CALL_H
#define GATEWAY_CORE_MCP_CALL_H

#include "gateway/core/mcp/tool.h"
#include "gateway/core/verdict.h"

struct mcp_call {
	struct span target;
	struct answer_header *headers; /* each replaces the client's header of that name */
	size_t n_headers;
	struct span cookies; /* sent in addition to the client's cookies */
	struct span body;
};

/* Builds the request. `arguments` is an object or NULL. Of the client's `query`, only API keys are
 * kept. On failure, *ret_violations has at least one entry, whose place is the key of an
 * argument. */
bool mcp_call_make(struct arena *a, const struct contract *c, const struct contract_api *api,
	const struct mcp_tool *tool, const struct value *arguments, struct span query,
	struct mcp_call *ret, struct violations *ret_violations) MUST_CHECK;

/* Returns whether a header of the client must be removed, because it describes the MCP message or
 * an argument replaces it. */
bool mcp_call_drops_header(const struct mcp_call *call, struct span name);

#endif
