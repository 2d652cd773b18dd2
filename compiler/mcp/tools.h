/* Selects and checks the MCP tools of a document, and writes them into the contract. */
#ifndef COMPILER_MCP_TOOLS_H
#define COMPILER_MCP_TOOLS_H

#include "compiler/openapi/model.h"

/* Sets the tools of m->mcp. Call it after the paths are read and hidden operations are removed. */
void tools_read(struct model *m);

/* Refuses a path or a base path that the endpoint would hide. */
void tools_check_path(struct model *m, const struct vec *models);

/* Writes the tools to api->mcp. Omits arguments that would set a header or parameter that the
 * gateway reserves. */
void tools_put(struct model *m, const struct contract *c, struct contract_api *api);

#endif
