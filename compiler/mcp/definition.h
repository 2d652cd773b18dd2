/* Turns one operation into an MCP tool, with its arguments and its entry in tools/list. */
#ifndef COMPILER_MCP_DEFINITION_H
#define COMPILER_MCP_DEFINITION_H

#include "compiler/openapi/model.h"
#include "gateway/core/mcp/tool.h"

struct resources;

struct model_tool {
	const struct model_operation *op;
	struct mcp_tool contract; /* without its definition */
	struct json *definition;  /* it has no description if nothing describes the operation */
};

/* Builds the tool. If name or description is NULL, it is taken from the operation. Returns NULL if
 * the operation cannot be a tool; *ret_why then continues "cannot be a tool, because ". */
struct model_tool *definition_make(const struct model *m, struct resources *all,
	const struct model_operation *op, const char *name, const char *description,
	const char **ret_why);

#endif
