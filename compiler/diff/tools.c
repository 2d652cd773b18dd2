#include "compiler/diff/tools.h"

#include "compiler/mcp/definition.h"
#include "compiler/setting/mcp.h"
#include "lib/base/str.h"

static const struct model_tool *tool_by_name(const struct model *m, const char *name)
{
	for (size_t i = 0; m->mcp && i < m->mcp->tools.n; i++)
		if (str_eq(((const struct model_tool *)m->mcp->tools.at[i])->contract.name, name))
			return m->mcp->tools.at[i];
	return NULL;
}

static bool operations_are_same(
	struct arena *a, const struct model_operation *x, const struct model_operation *y)
{
	return x->method == y->method && str_eq(contract_template_shape(a, x->template),
						 contract_template_shape(a, y->template));
}

/* Reports an old tool whose name no longer exists, as renamed or as removed. */
static void missing_report(struct diff *d, const struct model_tool *old, const struct model *fresh)
{
	vec_foreach (const struct model_tool *, t, &fresh->mcp->tools)
		if (t->op->method == old->op->method &&
			str_eq(t->op->template, old->op->template)) {
			reader_refuse(d->fresh, "ToolRemoved", t->op->place,
				"the tool \"%s\" is now \"%s\"; keep its name with tool.name",
				old->contract.name, t->contract.name);
			return;
		}
	reader_refuse(d->old, "ToolRemoved", old->op->place, "the tool \"%s\" was removed",
		old->contract.name);
}

/* Compares a tool's operation, argument names and result form. Other rules compare the schemas, and
 * find new required parameters. */
static void tools_compare(
	struct diff *d, const struct model_tool *old, const struct model_tool *fresh)
{
	const struct mcp_tool *x = &old->contract;
	const struct mcp_tool *y = &fresh->contract;

	if (!operations_are_same(d->a, old->op, fresh->op)) {
		reader_refuse(d->fresh, "ToolChanged", fresh->op->place,
			"the tool \"%s\" called %s %.200s before", x->name,
			operation_method(old->op), old->op->template);
		return;
	}
	for (const struct mcp_argument *p = x->arguments; p < x->arguments + x->n_arguments; p++) {
		bool is_kept = false;

		if (!diff_spend(d, y->n_arguments))
			return;
		for (size_t i = 0; i < y->n_arguments; i++)
			is_kept |=
				str_eq(y->arguments[i].key, p->key) && y->arguments[i].in == p->in;
		if (!is_kept)
			reader_refuse(d->fresh, "ToolChanged", fresh->op->place,
				"the argument \"%s\" of the tool \"%s\" was renamed or removed",
				p->key, x->name);
	}
	if (x->output != MCP_OUTPUT_ANY && x->output != y->output)
		reader_refuse(d->fresh, "ToolChanged", fresh->op->responses,
			"the structured result of the tool \"%s\" has another form, or no schema",
			x->name);
}

void diff_tools(struct diff *d, const struct model *old, const struct model *fresh)
{
	if (old->mcp && !fresh->mcp) {
		reader_refuse(d->old, "ToolRemoved", old->mcp->place, "%s",
			old->mcp->is_backend ? "MCP clients can no longer discover where to sign in"
					     : "the API has no tools any more");
		return;
	}
	if (!fresh->mcp || (old->mcp && !diff_spend(d, old->mcp->tools.n * fresh->mcp->tools.n)))
		return;
	vec_foreach (const struct model_tool *, t, &fresh->mcp->tools) {
		const struct model_tool *before = tool_by_name(old, t->contract.name);

		if (before)
			tools_compare(d, before, t);
		else if (t->op->method != METHOD_GET)
			reader_warn(d->fresh, "OperationOpened", t->op->place,
				"is the new tool \"%s\"; check that agents may call it",
				t->contract.name);
	}
	if (!old->mcp)
		return;
	vec_foreach (const struct model_tool *, t, &old->mcp->tools)
		if (!tool_by_name(fresh, t->contract.name))
			missing_report(d, t, fresh);
	if (!str_eq(old->mcp->path, fresh->mcp->path))
		reader_refuse(d->fresh, "ToolChanged", fresh->mcp->place,
			"the MCP endpoint moved from %s to %s", old->mcp->path, fresh->mcp->path);
	if (!fresh->mcp->is_backend && fresh->mcp->max_result_bytes < old->mcp->max_result_bytes)
		reader_refuse(d->fresh, "ToolChanged", fresh->mcp->place,
			"responses of more than %u bytes are errors now",
			fresh->mcp->max_result_bytes);
}
