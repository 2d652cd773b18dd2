/* Checks an API whose backend is the MCP server (`mcp.server: backend`, ADR 185). */
#ifndef COMPILER_MCP_BACKEND_H
#define COMPILER_MCP_BACKEND_H

#include "compiler/openapi/model.h"

/* Requires POST at the MCP path, and refuses the setting `tool`. */
void mcp_backend_check_operations(struct model *m);

/* Warns if clients cannot discover an issuer. `api` is the compiled form of the model. */
void mcp_backend_check_issuers(
	struct model *m, const struct contract *c, const struct contract_api *api);

#endif
