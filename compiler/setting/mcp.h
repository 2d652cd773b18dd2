/* The settings `mcp` of an API and `tool` of an operation. */
#ifndef COMPILER_SETTING_MCP_H
#define COMPILER_SETTING_MCP_H

#include "compiler/setting/setting.h"

struct model_mcp {
	struct place place;
	const char *path; /* below the base path */
	bool is_backend;  /* the backend is the MCP server, so there are no tools */
	bool has_output_schemas;
	uint32_t max_result_bytes;
	uint32_t token_budget;
	const char *instructions; /* may be NULL */
	struct vec tools;	  /* struct model_tool *, by name: see mcp/definition.h */
};

/* Each member comes from the last source that has it; its value is NULL if none has. */
struct tool_setting {
	struct place enabled;
	struct place name;
	struct place description;
};

void mcp_read_setting(const struct setting *s);

/* Checks `tool` in all rules. Call it after the paths are read. */
void tool_rules_check(struct model *m);

struct tool_setting tool_setting_read(struct model *m, const struct model_operation *op);

/* Returns whether the operation should be a tool. Without tool.enabled, only GET operations are. */
bool tool_is_enabled(struct model *m, const struct model_operation *op);

#endif
