/* The JSON-RPC responses of an MCP endpoint. */
#ifndef GATEWAY_CORE_MCP_RESULT_H
#define GATEWAY_CORE_MCP_RESULT_H

#include "gateway/core/mcp/exchange.h"

/* Whether the operation's response body was read completely, and if not, why. */
enum mcp_body {
	MCP_BODY_COMPLETE,
	MCP_BODY_TOO_LARGE,
	MCP_BODY_STREAM,
	MCP_BODY_BROKEN,
	MCP_BODY_NO_MEMORY,
};

/* The response that a REST client would have got. */
struct mcp_outcome {
	int status;
	enum refusal_id refusal; /* REFUSAL_NONE for a backend's response or an example */
	const struct violations *violations;
	struct span type; /* the Content-Type */
	struct span retry_after;
	struct span location;
	struct span body;
	enum mcp_body state;
};

/* Returns the response to any method except tools/call. tools/list contains only the tools that
 * x->listing allows. */
struct span mcp_result_of_method(struct arena *a, const struct mcp_exchange *x);

/* Writes the response to a tool call or to a refused message, and returns its HTTP status. A
 * failure that the model can act on becomes a result with isError. One that the MCP client must act
 * on keeps its status. */
int mcp_result_of_outcome(struct arena *a, const struct mcp_exchange *x,
	const struct mcp_outcome *o, struct span *ret);

/* Returns whether the client must sign in, or ask for more scopes. */
bool mcp_refusal_is_challenge(enum refusal_id refusal);

#endif
