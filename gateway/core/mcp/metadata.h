/* How an MCP client finds out where to sign in: RFC 9728. */
#ifndef GATEWAY_CORE_MCP_METADATA_H
#define GATEWAY_CORE_MCP_METADATA_H

#include "gateway/core/verdict.h"

struct decision;

/* True: the request asks for the metadata of an API, and the verdict is final. */
bool mcp_metadata_handle(struct decision *d);

/* Completes WWW-Authenticate of a refusal: with the metadata's URL, and the operation's scopes if
 * the request is a tool call. */
void mcp_challenge_add(struct decision *d, bool names_scopes);

#endif
