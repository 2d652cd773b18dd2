/* The tools of an API, as a contract has them. A tool is an operation with a name and arguments. */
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
	MCP_MAX_LIST_BYTES = 1024 * 1024, /* all definitions of an API */
	MCP_MIN_RESULT_BYTES = 1024,
	MCP_MAX_RESULT_BYTES = 1024 * 1024,
};

/* One member of a call's `arguments`, and its place in the request. */
struct mcp_argument {
	const char *key;
	const char *name; /* of the parameter */
	enum parameter_in in;
	enum parameter_style
		style; /* of a body: STYLE_JSON, STYLE_FORM, or STYLE_SIMPLE for text */
	bool explode;
	bool required;
	bool takes_list;
	bool takes_object;
};

enum mcp_output {
	MCP_OUTPUT_ANY,	    /* there is no output schema */
	MCP_OUTPUT_OBJECT,  /* the response is the structured content */
	MCP_OUTPUT_WRAPPED, /* it is its member `result`: older clients accept only objects */
};

struct mcp_tool {
	const char *name;
	const char *operation_id;	     /* contract_operation.id */
	const char *template;		     /* with the names of its own parameters */
	const char *definition;		     /* its entry in tools/list, as JSON */
	const char *body_type;		     /* NULL: it sends no body */
	const char *accept;		     /* NULL: any type */
	bool has_last_slash;		     /* after the template */
	struct contract_encoding *encodings; /* of the members of a form */
	size_t n_encodings;
	enum mcp_output output;
	struct mcp_argument *arguments;
	size_t n_arguments;

	/* filled by the loader */
	const struct contract_path *path;
	const struct contract_operation *operation;
	size_t login; /* the first tool that accepts the same credentials, scopes aside */
};

struct contract_mcp {
	const char *path;	  /* below the base path; NULL: the default. See mcp_path */
	const char *instructions; /* NULL: none */
	uint32_t max_result_bytes;
	struct mcp_tool *tools; /* sorted by name */
	size_t n_tools;
};

bool mcp_name_is_valid(const char *name);
bool mcp_path_is_valid(const char *path);
const char *mcp_path(const struct contract_mcp *mcp);
const struct mcp_tool *mcp_tool_find(const struct contract_mcp *mcp, struct span name);

/* The place belongs to a credential, to HTTP, to MCP or to the gateway. No argument may have it. */
bool mcp_place_is_reserved(const struct contract *c, const struct contract_api *api,
	enum parameter_in in, struct span name);

/* For the loader, after the API's paths. */
bool mcp_finish(struct loader *l, struct contract_api *api) MUST_CHECK;

#endif
