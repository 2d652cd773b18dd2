/* MCP in nginx (ADR 87): a tool call becomes the request of its operation, and the finished
 * response becomes its result. gateway/core/mcp has the protocol. */
#ifndef GATEWAY_NGINX_BODY_MCP_H
#define GATEWAY_NGINX_BODY_MCP_H

#include "gateway/nginx/context.h"

/* Before response_init, so that these filters see what a REST client would get. */
void mcp_init(void);

/* After each decision with an exchange. Carries out VERDICT_TOOL_CALL. False: memory is short. */
bool mcp_verdict_apply(ngx_http_request_t *r, struct ctx *ctx);

#endif
