/* MCP in nginx (ADR 87): a tool call becomes the request of its operation, and the finished
 * response becomes its result. gateway/core/mcp has the protocol. */
#ifndef GATEWAY_NGINX_BODY_MCP_H
#define GATEWAY_NGINX_BODY_MCP_H

#include "gateway/nginx/context.h"

/* Installs the filters. Call it before response_init, so that they see what a REST client would
 * get. */
void mcp_init(void);

/* Applies the verdict about an MCP request, replacing the request for VERDICT_TOOL_CALL. Call it
 * after each decision. Returns false if out of memory. */
bool mcp_verdict_apply(ngx_http_request_t *r, struct ctx *ctx);

#endif
