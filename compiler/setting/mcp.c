#include "compiler/setting/mcp.h"

#include "compiler/setting/rule.h"
#include "compiler/setting/value.h"
#include "gateway/core/mcp/tool.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	/* About 25,000 tokens, where clients begin to truncate. */
	DEFAULT_RESULT_BYTES = 100 * 1024,
	DEFAULT_TOKEN_BUDGET = 10000,
};

static const char *path_read(const struct setting *s)
{
	const struct place p = place_get(s->r, s->p, "path");

	if (!p.at)
		return MCP_DEFAULT_PATH;
	if (json_is_str(p.at) && mcp_path_is_valid(json_str(p.at)))
		return json_str(p.at);
	value_refuse(s->r, p,
		"a path such as /tools, of up to 128 letters, digits, \"_\", \"-\" and inner dots, without a last slash");
	return MCP_DEFAULT_PATH;
}

static bool output_schemas_read(const struct setting *s)
{
	const struct place p = place_get(s->r, s->p, "outputSchemas");

	return !p.at || value_flag(s->r, p);
}

/* Reads `server`, and returns whether it is the backend. */
static bool server_read(const struct setting *s)
{
	const struct place p = place_get(s->r, s->p, "server");
	const bool is_backend = str_eq(json_str(p.at), "backend");

	if (!p.at)
		return false;
	if (!is_backend && !str_eq(json_str(p.at), "gateway"))
		value_refuse(s->r, p, "gateway or backend");
	return is_backend;
}

void mcp_read_setting(const struct setting *s)
{
	static const char *const known[] = { "enabled", "server", "path", "outputSchemas",
		"maxResultBytes", "tokenBudget", NULL };
	const struct place bytes = place_get(s->r, s->p, "maxResultBytes");
	const struct place budget = place_get(s->r, s->p, "tokenBudget");
	struct model_mcp *mcp = arena_alloc(s->r->a, sizeof(*mcp));

	if (!value_is_object(s->r, s->p, known))
		return;
	mcp->place = s->p;
	mcp->is_backend = server_read(s);
	mcp->path = path_read(s);
	mcp->has_output_schemas = output_schemas_read(s);
	mcp->max_result_bytes =
		bytes.at ? value_integer(s->r, bytes, MCP_MIN_RESULT_BYTES, MCP_MAX_RESULT_BYTES)
			 : DEFAULT_RESULT_BYTES;
	mcp->token_budget =
		budget.at ? value_integer(s->r, budget, 1, INT32_MAX) : DEFAULT_TOKEN_BUDGET;
	s->m->mcp = value_flag(s->r, place_get(s->r, s->p, "enabled")) ? mcp : NULL;
}

static struct tool_setting source_read(struct reader *r, struct place p)
{
	return (struct tool_setting){ place_get(r, p, "enabled"), place_get(r, p, "name"),
		place_get(r, p, "description") };
}

static void source_check(struct reader *r, struct place p)
{
	static const char *const known[] = { "enabled", "name", "description", NULL };
	const struct tool_setting t = source_read(r, p);

	if (!value_is_object(r, p, known))
		return;
	if (t.enabled.at)
		(void)value_flag(r, t.enabled);
	if (t.name.at && !(json_is_str(t.name.at) && mcp_name_is_valid(json_str(t.name.at))))
		value_refuse(r, t.name, "up to 128 letters, digits, \"_\", \"-\" and \".\"");
	if (t.description.at && !json_is_str(t.description.at))
		value_refuse(r, t.description, "a text");
}

static bool rule_selects_route(const struct model_rule *rule)
{
	vec_foreach (const struct model_operation *, op, &rule->operations)
		if (op->route)
			return true;
	return false;
}

void tool_rules_check(struct model *m)
{
	struct reader *r = &m->reader;

	vec_foreach (const struct model_rule *, rule, &m->rules) {
		const struct place p = place_get(r, rule->place, "tool");
		const char *kind = rule_group_kind(rule);

		source_check(r, p);
		if (!rule_configures_tool(rule))
			continue;
		if (kind)
			reader_refuse(r, "InvalidRule", p,
				"can only be {enabled: false} with a %s, because a new operation with that %s would be a tool, too; "
				"write one rule for each operation",
				kind, kind);
		else if (rule->is_for_all)
			reader_refuse(r, "InvalidRule", p,
				"can only be {enabled: false} with \"*\", because each new operation would be a tool, too; "
				"write one rule for each operation");
		else if (rule_selects_route(rule))
			reader_refuse(r, "InvalidRule", p,
				"cannot apply to a route, because a tool needs a documented operation; remove it");
		else if (rule->operation_id && !rule->shape && rule->operations.n > 1)
			reader_refuse(r, "InvalidRule", place_get(r, rule->place, "match"),
				"\"%.100s\" is the operationId of several operations; write \"METHOD /path\" to make one of them a tool",
				rule->operation_id);
	}
}

static void source_apply(struct reader *r, struct place p, struct tool_setting *to)
{
	const struct tool_setting t = source_read(r, p);

	if (json_is_bool(t.enabled.at))
		to->enabled = t.enabled;
	if (json_is_str(t.name.at))
		to->name = t.name;
	if (json_is_str(t.description.at))
		to->description = t.description;
}

/* Merges the `tool` settings member by member, so that a rule that only sets a description does not
 * re-enable a disabled tool. */
struct tool_setting tool_setting_read(struct model *m, const struct model_operation *op)
{
	struct reader *r = &m->reader;
	const struct vec origins = setting_origins(m, op, setting_row_get(m, "x-apim-tool"));
	struct tool_setting t = { 0 };

	source_check(r, place_get(r, op->place, "x-apim-tool"));
	for (size_t i = origins.n; i-- > 0;)
		source_apply(r, ((const struct setting_origin *)origins.at[i])->place, &t);
	return t;
}

bool tool_is_enabled(struct model *m, const struct model_operation *op)
{
	const struct json *enabled = tool_setting_read(m, op).enabled.at;

	return !op->route && (enabled ? json_is_true(enabled) : op->method == METHOD_GET);
}
