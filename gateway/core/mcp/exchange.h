/* The state of one request to an API's MCP endpoint. It is kept when the request waits and is
 * decided again. */
#ifndef GATEWAY_CORE_MCP_EXCHANGE_H
#define GATEWAY_CORE_MCP_EXCHANGE_H

#include "gateway/core/mcp/call.h"
#include "gateway/core/mcp/message.h"

enum mcp_access {
	MCP_ACCESS_UNKNOWN,
	MCP_ACCESS_ALLOWED,
	MCP_ACCESS_LACKS_SCOPE, /* or a claim */
	MCP_ACCESS_FORBIDDEN,	/* for another reason, which may concern only this tool */
	MCP_ACCESS_REFUSED,	/* the credentials are not valid */
};

/* The tools that a caller may use, as far as they were checked before the last wait. */
struct mcp_listing {
	enum mcp_access *access; /* one for each tool */
	size_t n_checked;
	/* The verdict that identifies the caller, or the top-ranked refusal. */
	struct verdict *best;
	bool is_known; /* the caller's credentials are valid for a secured tool */
	bool has_failed_login;
};

struct mcp_exchange {
	const struct contract_api *api;
	struct mcp_message message;
	bool has_message;
	struct mcp_listing listing;
	const struct mcp_tool *tool; /* NULL unless the message calls a tool */
	struct mcp_call call;	     /* after VERDICT_TOOL_CALL */
	bool is_called;		     /* the request has become that call */
};

#endif
