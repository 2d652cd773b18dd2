/* The MCP endpoint of an API, as a step of a decision (ADR 87).
 *
 * It responds to every message but a valid tool call. That one becomes VERDICT_TOOL_CALL: the
 * caller of the core replaces the request by the operation's, and decides again.
 */
#ifndef GATEWAY_CORE_MCP_ENDPOINT_H
#define GATEWAY_CORE_MCP_ENDPOINT_H

#include <stdbool.h>

struct decision;

/* True: the request is for an endpoint or its metadata, and the verdict is final. */
bool mcp_handle(struct decision *d);

/* After the last step of a request that has an exchange. */
void mcp_conclude(struct decision *d);

#endif
