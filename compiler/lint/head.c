#include "compiler/lint/head.h"

#include "compiler/lint/guard_table.h"
#include "lib/base/arena.h"

/* Warns of the first lacking guard that a rule can set. Any other guard gets a note, because the
 * author could not silence a warning about it. */
static void pair_check(const struct guard_pair *pair)
{
	struct reader *r = &pair->lax_model->reader;
	const struct model_operation *head = pair->lax;

	for (const struct guard *g = NULL; (g = guard_next_weakened(pair, g));) {
		const char *problem = arena_printf(r->a,
			"lacks %s of GET %.200s, although a backend may serve both with one handler",
			g->find_lacking(pair), head->template);

		if (!g->field)
			reader_note(r, head->place,
				arena_printf(r->a, "%s; give both the same %s", problem, g->key));
		else if (!guard_is_set_alone(head, g->field, g->member))
			reader_warn(r, "GuardDropped", head->place,
				"%s; set %s in a rule for \"HEAD %.200s\", to guard it or to make an exception",
				problem, g->field, head->template);
	}
}

void head_check_guards(struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		const struct model_operation *get = model_path_find_operation(p, METHOD_GET);
		const struct model_operation *head = model_path_find_operation(p, METHOD_HEAD);

		/* A fixed response does not come from the backend's handler. */
		if (get && head && !head->contract.fixed_response)
			pair_check(&(struct guard_pair){ m, m, get, head, NULL });
	}
}
