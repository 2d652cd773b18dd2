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

/* Builds the HTTP request for a tool call. `arguments` is the call's JSON object, or NULL if it has
 * none. `query` is the query string of the MCP request, from which only credentials are copied.
 *
 * Returns false if the arguments cannot be encoded. *ret_violations then describes the errors, and
 * names the arguments that caused them. */
bool mcp_call_make(struct arena *a, const struct contract *c, const struct contract_api *api,
	const struct mcp_tool *tool, const struct value *arguments, struct span query,
	struct mcp_call *ret, struct violations *ret_violations) MUST_CHECK;

/* Returns whether a header of the client must be removed, because it describes the MCP message or
 * an argument replaces it. */
bool mcp_call_drops_header(const struct mcp_call *call, struct span name);

#endif
