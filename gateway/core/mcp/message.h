/* One JSON-RPC message of an MCP client: its body, checked against its headers.
 *
 * Version 2026-07-28 repeats version and capabilities in each request. Older clients send
 * `initialize` first. Neither needs a session.
 */
#ifndef GATEWAY_CORE_MCP_MESSAGE_H
#define GATEWAY_CORE_MCP_MESSAGE_H

#include "gateway/schema/value.h"

#define MCP_VERSION "2026-07-28"
#define MCP_LEGACY_VERSIONS "2025-11-25", "2025-06-18", "2025-03-26" /* with `initialize` */
#define MCP_META "io.modelcontextprotocol/"

enum {
	MCP_MAX_MESSAGE_BYTES = 256 * 1024,
};

enum mcp_error_code {
	MCP_PARSE_ERROR = -32700,
	MCP_INVALID_REQUEST = -32600,
	MCP_METHOD_NOT_FOUND = -32601,
	MCP_INVALID_PARAMS = -32602,
	MCP_HEADER_MISMATCH = -32020,
	MCP_UNSUPPORTED_VERSION = -32022,
};

enum mcp_method {
	MCP_NOTIFICATION,
	MCP_INITIALIZE,
	MCP_PING,
	MCP_DISCOVER,
	MCP_LIST,
	MCP_CALL,
};

/* The MCP headers of a request. `at` is NULL if a header is absent. A repeated header is passed as
 * empty, so that it matches nothing. */
struct mcp_headers {
	struct span version;
	struct span method;
	struct span name;
};

struct mcp_error {
	int code; /* 0 if there is no error */
	const char *text;
};

struct mcp_message {
	const struct value *id; /* NULL if it is absent or invalid */
	enum mcp_method method;
	bool is_legacy;		       /* the client uses one of MCP_LEGACY_VERSIONS */
	struct span version;	       /* the client's; for `initialize`, the one agreed on */
	struct span tool;	       /* the tool's name, for MCP_CALL */
	const struct value *arguments; /* an object, or NULL */
	struct mcp_error error;
};

/* Parses and checks a message, allocating in the arena. On failure, ret->error contains the
 * reason. */
bool mcp_message_read(struct arena *a, const struct mcp_headers *headers, struct span body,
	struct mcp_message *ret) MUST_CHECK;

/* Returns the member with that name, or NULL if it is absent or v is not an object. */
const struct value *mcp_member(const struct value *v, const char *name);

#endif
