/* Serves an API's Model Context Protocol (MCP) endpoint (ADR 87).
 *
 * The endpoint responds to every message itself, except a valid tool call. That yields
 * VERDICT_TOOL_CALL: the nginx module replaces the request with one for the tool's operation, and
 * decides again.
 */
#ifndef GATEWAY_CORE_MCP_ENDPOINT_H
#define GATEWAY_CORE_MCP_ENDPOINT_H

struct decision;

/* Handles a request for an MCP endpoint or its metadata, sets the verdict and returns true. Returns
 * false for any other request. */
bool mcp_handle(struct decision *d);

/* Completes the verdict of an MCP request. Call it after the last step of the decision. */
void mcp_conclude(struct decision *d);

/* Adds the metadata's URL to the challenge, if the verdict refuses a call to a backend's own MCP
 * server. */
void mcp_challenge_for_backend(struct decision *d);

#endif
