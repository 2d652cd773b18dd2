/* Protected resource metadata (RFC 9728), from which an MCP client learns where to sign in. */
#ifndef GATEWAY_CORE_MCP_METADATA_H
#define GATEWAY_CORE_MCP_METADATA_H

#include "gateway/core/verdict.h"

struct decision;

/* Returns whether the metadata can list the issuer. */
bool mcp_issuer_is_url(const struct contract_issuer *s);

/* Handles a request for an API's metadata, sets the verdict and returns true. Returns false for any
 * other request. */
bool mcp_metadata_handle(struct decision *d);

/* Adds the metadata's URL to the WWW-Authenticate header of a refusal. With names_scopes, which is
 * set for tool calls, it adds the operation's scopes too. */
void mcp_challenge_add(struct decision *d, bool names_scopes);

#endif
