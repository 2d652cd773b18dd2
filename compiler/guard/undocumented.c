#include "compiler/guard/undocumented.h"

#include <string.h>

#include "compiler/guard/fall.h"
#include "compiler/guard/pair.h"
#include "compiler/openapi/path_index.h"
#include "compiler/openapi/template.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

const struct model_operation *undocumented_find_taker(
	struct model *m, const struct vec *candidates, enum method method, const char *template)
{
	if (method == METHOD_HEAD)
		method = METHOD_GET;
	vec_foreach (const struct model_path *, p, candidates)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->method == method && operation_takes_undocumented(op) &&
				!op->contract.fixed_response &&
				path_gets_calls(m, candidates, p, template, method))
				return op;
	return NULL;
}

/* A backend may read further segments as part of the last parameter. FastAPI, for example,
 * describes {path:path} as a plain parameter. */
static void deeper_paths_close(struct model *m, const struct model_path *documented)
{
	const char *deeper = arena_printf(m->reader.a, "%s/{deeper}/*", documented->template);
	const uint32_t depth =
		contract_template_segment(documented->template, strchr(documented->template, '\0'));

	if (!contract_template_ok(deeper, &(struct err){ 0 }))
		return; /* no call has so many segments */
	vec_foreach (const struct model_route *, route, &m->routes) {
		/* A route with more segments is written for the deeper paths. */
		if (!route->takes_undocumented || !str_ends(route->template, "/*") ||
			!template_covers(route->template, documented->template) ||
			contract_template_segment(route->template, strchr(route->template, '\0')) >
				depth)
			continue;
		vec_foreach (const struct model_operation *, op, &route->rule.operations)
			if (!op->is_carved && !operation_is_closed(op) &&
				!call_may_fall(m, op, documented))
				operation_refuse_part(m, op, deeper);
	}
}

void undocumented_close_deeper_paths(struct model *m)
{
	if (!m->contract.has_partial_document || m->reader.diagnostics->errors > 0)
		return;
	vec_foreach (const struct model_path *, p, &m->paths)
		if (!p->is_route && !p->spanning && str_ends(p->template, "}"))
			deeper_paths_close(m, p);
}

static void path_check_omissions(struct model *before, struct model *after,
	const struct vec *candidates, const struct model_path *old,
	const struct toolkit_settings *settings, struct reader *report)
{
	for (unsigned int bit = METHOD_GET; bit < METHOD_OTHER; bit <<= 1) {
		const enum method method = (enum method)bit;
		const struct model_operation *op = model_path_operation(before, old, method);
		const struct model_operation *taker =
			op ? undocumented_find_taker(after, candidates, method, old->template)
			   : NULL;
		const struct guard_pair pair = { before, after, op, taker, settings };

		if (taker)
			(void)pair_refuse_change(&pair, RELATION_OMITTED,
				pair_next_error(&pair, RELATION_OMITTED, NULL), report);
	}
}

void undocumented_check_omissions(struct model *before, struct model *after,
	const struct toolkit_settings *settings, struct reader *report)
{
	if (!after->contract.has_partial_document && !after->is_stub)
		return;
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct path_index index = path_index_build(scratch, after);

	vec_foreach (const struct model_path *, old, &before->paths) {
		if (old->is_route)
			continue;
		const struct vec candidates = path_index_find_paths(&index, old->template);

		path_check_omissions(before, after, &candidates, old, settings, report);
	}
}
