#include "compiler/mcp/tools.h"

#include <ctype.h>
#include <stdlib.h>

#include "compiler/mcp/backend.h"
#include "compiler/mcp/definition.h"
#include "compiler/mcp/descriptions.h"
#include "compiler/openapi/resource.h"
#include "compiler/setting/mcp.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_INSTRUCTIONS = 2048,
	MAX_PORTABLE_NAME = 64,
	BYTES_PER_TOKEN = 4,
};

/* ---- checks ---- */

/* Drops case and punctuation to detect similar names, so "get_Order" becomes "getorder". */
static const char *name_skeleton(struct arena *a, const char *name)
{
	char *skeleton = arena_alloc(a, strlen(name) + 1);
	size_t n = 0;

	for (const char *c = name; *c; c++)
		if (isalnum((unsigned char)*c))
			skeleton[n++] = (char)tolower((unsigned char)*c);
	return skeleton;
}

/* Reports duplicate, similar and unportable names. The tools are sorted by name, so duplicates are
 * adjacent. */
static void names_check(struct model *m)
{
	struct reader *r = &m->reader;
	const struct model_tool *previous = NULL;
	struct map skeletons = { 0 };

	vec_foreach (struct model_tool *, t, &m->mcp->tools) {
		const char *name = t->contract.name;
		const struct span skeleton = span_of(name_skeleton(r->a, name));
		const struct model_tool *similar = map_get(&skeletons, skeleton);

		if (previous && str_eq(previous->contract.name, name))
			reader_refuse(r, "DuplicateToolName", t->op->place,
				"the tool \"%s\" is also %s %.200s; set tool.name for one of them",
				name, method_name(previous->op->method), previous->op->template);
		else if (similar)
			reader_warn(r, "ToolName", t->op->place,
				"the tools \"%s\" and \"%s\" look alike, and agents may confuse them; set tool.name for one of them",
				similar->contract.name, name);
		else if (strlen(name) > MAX_PORTABLE_NAME)
			reader_warn(r, "ToolName", t->op->place,
				"some clients reject the tool \"%s\", because it has more than %d characters; set tool.name",
				name, MAX_PORTABLE_NAME);
		else if (strchr(name, '.'))
			reader_warn(r, "ToolName", t->op->place,
				"model APIs reject the tool \"%s\", because it has a dot; set tool.name",
				name);
		map_set(r->a, &skeletons, skeleton, t);
		previous = t;
	}
}

static void list_check(struct model *m)
{
	struct reader *r = &m->reader;
	const struct model_tool *largest = NULL;
	size_t largest_bytes = 0;
	size_t total_bytes = 0;

	vec_foreach (const struct model_tool *, t, &m->mcp->tools) {
		const size_t bytes = strlen(json_text(r->a, t->definition));

		if (str_empty(json_get_str(t->definition, "description")))
			reader_warn(r, "ToolDescription", t->op->place,
				"agents cannot know what the tool \"%s\" does; add a summary or a description, or set tool.description",
				t->contract.name);
		if (bytes > largest_bytes) {
			largest = t;
			largest_bytes = bytes;
		}
		total_bytes += bytes;
	}
	if (!largest)
		reader_warn(r, "NoTools", m->mcp->place, "no operation is a tool; %s",
			m->is_stub
				? "routes never are, so add a document, or set mcp.server to backend"
				: "set tool.enabled in a rule of spec.operations");
	else if (total_bytes > MCP_MAX_LIST_BYTES || m->mcp->tools.n > MCP_MAX_TOOLS)
		reader_refuse(r, "LimitExceeded", m->mcp->place,
			"the list of tools exceeds %d tools or %d bytes, and the largest is \"%s\" with %zu bytes; disable tools in spec.operations",
			MCP_MAX_TOOLS, MCP_MAX_LIST_BYTES, largest->contract.name, largest_bytes);
	else if (total_bytes / BYTES_PER_TOKEN > m->mcp->token_budget)
		reader_warn(r, "ToolBudget", m->mcp->place,
			"%zu tools take about %zu tokens of an agent's context, and the largest is \"%s\" with %zu; "
			"disable tools in spec.operations, or raise tokenBudget from %u",
			m->mcp->tools.n, total_bytes / BYTES_PER_TOKEN, largest->contract.name,
			largest_bytes / BYTES_PER_TOKEN, m->mcp->token_budget);
}

static bool path_is_within(const char *path, const char *base)
{
	/* The base must be followed by "/" or the end, which strchr also finds. */
	return str_starts(path, base) && strchr("/", path[strlen(base)]);
}

void tools_check_path(struct model *m, const struct vec *models)
{
	const char *path;

	if (!m->mcp || !m->base_path)
		return;
	path = arena_printf(m->reader.a, "%s%s", m->base_path, m->mcp->path);
	vec_foreach (const struct model_path *, p, &m->paths)
		if (!m->mcp->is_backend && str_eq(p->template, m->mcp->path) && p->operations.n > 0)
			reader_refuse(&m->reader, "DuplicatePath", p->place,
				"is the path of the MCP endpoint; set mcp.path to another one, such as /tools");
	/* The longest base path wins, so another document could take the endpoint's requests. */
	vec_foreach (const struct model *, other, models)
		if (other->base_path && strlen(other->base_path) > strlen(m->base_path) &&
			path_is_within(path, other->base_path))
			reader_refuse(&m->reader, "DuplicateBasePath", m->mcp->place,
				"the MCP endpoint would be in the base path of %.200s; set mcp.path, or change a base path",
				other->reader.document);
	if (!*m->base_path && (path_is_within(path, "/health") || str_eq(path, "/apikey")))
		reader_refuse(&m->reader, "InvalidSetting",
			place_get(&m->reader, m->mcp->place, "path"),
			"\"%s\" is reserved for the gateway; choose another path", path);
}

/* ---- reading ---- */

/* Adds the operation's tool if it is enabled, and returns the size of its definition or 0. */
static size_t tool_read(struct model *m, struct resources *all, const struct model_operation *op)
{
	const struct tool_setting s = tool_setting_read(m, op);
	struct model_tool *t;
	const char *why;

	if (!tool_is_enabled(m, op))
		return 0;
	t = definition_make(m, all, op, json_str(s.name.at), json_str(s.description.at), &why);
	if (t) {
		vec_add(m->reader.a, &m->mcp->tools, t);
		return strlen(json_text(m->reader.a, t->definition));
	}
	if (s.enabled.at)
		reader_refuse(&m->reader, "InvalidTool", s.enabled,
			"%s %.200s cannot be a tool, because %s; set it to false",
			method_name(op->method), op->template, why);
	else
		reader_warn(&m->reader, "InvalidTool", op->place,
			"cannot be a tool, because %s; set tool.enabled to false", why);
	return 0;
}

static int names_compare(const void *x, const void *y)
{
	const struct model_tool *p = *(const struct model_tool *const *)x;
	const struct model_tool *q = *(const struct model_tool *const *)y;
	const int order = strcmp(p->contract.name, q->contract.name);

	return order ? order : strcmp(p->op->id, q->op->id);
}

void tools_read(struct model *m)
{
	const char *text = json_str(json_path(m->reader.root, "info", "description", NULL));
	struct resources *all;
	size_t bytes = 0;

	tool_rules_check(m);
	if (!m->mcp)
		return;
	if (m->mcp->is_backend) {
		mcp_backend_check_operations(m);
		return;
	}
	all = resources_index(&m->reader);
	m->mcp->instructions = str_empty(text) ? NULL : text;
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			/* Stop adding tools beyond a limit, which list_check reports. */
			if (bytes <= MCP_MAX_LIST_BYTES && m->mcp->tools.n <= MCP_MAX_TOOLS)
				bytes += tool_read(m, all, op);
	if (m->mcp->tools.n > 1)
		qsort((void *)m->mcp->tools.at, m->mcp->tools.n, sizeof(void *), names_compare);
	descriptions_import(m);
	if (m->mcp->instructions)
		m->mcp->instructions = utf8_repair(m->reader.a,
			arena_printf(m->reader.a, "%.*s", MAX_INSTRUCTIONS, m->mcp->instructions));
	names_check(m);
	list_check(m);
}

/* ---- the contract ---- */

/* Copies a tool into the contract, without the arguments whose parameters the gateway reserves. */
static void tool_put(struct arena *a, const struct model_tool *from, const struct contract *c,
	const struct contract_api *api, struct mcp_tool *to)
{
	struct json *definition = json_dup(a, from->definition);
	struct json *input = json_sub(a, definition, "inputSchema");
	struct json *required = json_array(a);

	*to = from->contract;
	to->arguments = arena_alloc(a, (to->n_arguments + 1) * sizeof(*to->arguments));
	to->n_arguments = 0;
	for (size_t i = 0; i < from->contract.n_arguments; i++) {
		const struct mcp_argument *arg = &from->contract.arguments[i];

		if (mcp_parameter_is_reserved(
			    c, api, &from->op->contract, arg->in, span_of(arg->name))) {
			json_remove(json_sub(a, input, "properties"), arg->key);
			continue;
		}
		to->arguments[to->n_arguments++] = *arg;
		if (arg->required)
			json_add_str(a, required, arg->key);
	}
	if (json_first(required))
		json_set(a, input, "required", required);
	if (str_empty(json_get_str(definition, "description")))
		json_set_str(a, definition, "description",
			arena_printf(
				a, "%s %s", method_name(from->op->method), from->op->template));
	to->definition = json_canonical(a, definition);
}

void tools_put(struct model *m, const struct contract *c, struct contract_api *api)
{
	struct arena *a = m->reader.a;
	struct contract_mcp *mcp;

	if (!m->mcp)
		return;
	if (m->mcp->is_backend)
		mcp_backend_check_issuers(m, c, api);
	mcp = arena_alloc(a, sizeof(*mcp));
	*mcp = (struct contract_mcp){ .path = str_eq(m->mcp->path, MCP_DEFAULT_PATH) ? NULL
										     : m->mcp->path,
		.is_backend = m->mcp->is_backend,
		.instructions = m->mcp->instructions,
		.max_result_bytes = m->mcp->max_result_bytes,
		.tools = arena_alloc(a, (m->mcp->tools.n + 1) * sizeof(*mcp->tools)) };
	vec_foreach (const struct model_tool *, t, &m->mcp->tools)
		tool_put(a, t, c, api, &mcp->tools[mcp->n_tools++]);
	api->mcp = mcp;
}
