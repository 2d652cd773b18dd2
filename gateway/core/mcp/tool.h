/* The tools that an API offers over the Model Context Protocol (MCP). A tool exposes one operation,
 * such as GET /orders/{id}, under a name and with JSON arguments. These structs are part of the
 * contract, the gateway's compiled configuration. */
#ifndef GATEWAY_CORE_MCP_TOOL_H
#define GATEWAY_CORE_MCP_TOOL_H

#include "gateway/core/contract/contract.h"
#include "gateway/core/validate/parameter.h"

struct contract_encoding;
struct loader;

enum {
	MCP_MAX_TOOLS = 1000,
	MCP_MAX_NAME = 128,
	MCP_MAX_ARGUMENTS = 200,
	MCP_MAX_LIST_BYTES = 1024 * 1024, /* the total size of an API's tool definitions */
	MCP_MIN_RESULT_BYTES = 1024,
	MCP_MAX_RESULT_BYTES = 1024 * 1024,
};

/* An argument of a tool, and the part of the HTTP request that it becomes. `key` is its name in the
 * JSON `arguments` of a tool call. */
struct mcp_argument {
	const char *key;
	const char *name; /* the name of the HTTP parameter */
	enum parameter_in in;
	/* For a body, this is STYLE_JSON, STYLE_FORM, or STYLE_SIMPLE for plain text. */
	enum parameter_style style;
	bool explode;
	bool required;
	bool takes_list;   /* the value may be a JSON array */
	bool takes_object; /* the value may be a JSON object */
};

enum mcp_output {
	MCP_OUTPUT_ANY,	   /* there is no output schema */
	MCP_OUTPUT_OBJECT, /* the response is the structured content */
	/* The response is wrapped in the member `result`, because older clients accept only
	 * objects. */
	MCP_OUTPUT_WRAPPED,
};

struct mcp_tool {
	const char *name;
	const char *operation_id; /* contract_operation.id */
	const char *template;	  /* the path, with the operation's own parameter names */
	const char *definition;	  /* its entry in tools/list, as JSON */
	const char *body_type;	  /* NULL if the tool sends no body */
	const char *accept;	  /* NULL accepts any media type */
	bool has_last_slash;	  /* append a slash to the template */
	struct contract_encoding *encodings; /* how the fields of a form body are serialized */
	size_t n_encodings;
	enum mcp_output output;
	struct mcp_argument *arguments;
	size_t n_arguments;

	/* filled by the loader */
	const struct contract_path *path;
	const struct contract_operation *operation;
	/* The index of the first tool that accepts the same credentials, ignoring scopes. */
	size_t same_credentials_as;
};

struct contract_mcp {
	const char *path;	  /* below the base path, or NULL for the default; see mcp_path */
	const char *instructions; /* may be NULL */
	uint32_t max_result_bytes;
	struct mcp_tool *tools; /* sorted by name */
	size_t n_tools;
	/* The backend is the MCP server, so there are no tools, and the path has ordinary
	 * operations (ADR 185). */
	bool is_backend;
	const struct contract_path *forwarded; /* that path, filled by the loader; otherwise NULL */
};

bool mcp_name_is_valid(const char *name);
bool mcp_path_is_valid(const char *path);
const char *mcp_path(const struct contract_mcp *mcp);
const struct mcp_tool *mcp_tool_find(const struct contract_mcp *mcp, struct span name);

/* Returns whether a parameter name is reserved for a credential, HTTP, MCP or the gateway. No
 * argument may set such a parameter. */
bool mcp_parameter_is_reserved(const struct contract *c, const struct contract_api *api,
	const struct contract_operation *op, enum parameter_in in, struct span name);

/* Checks the API's tools and links them to its operations. The loader calls it after reading the
 * API's paths. */
bool mcp_finish(struct loader *l, struct contract_api *api) MUST_CHECK;

#endif
