#include "compiler/compile/advice/preflights.h"

#include "compiler/setting/setting.h"
#include "lib/base/arena.h"

static void operation_note(struct model *m, const struct model_operation *op)
{
	struct reader *r = &m->reader;
	const char *remedy = "declare an open OPTIONS operation in the document";

	if (op->route)
		remedy = arena_printf(r->a,
			"add the route {path: %.200s, methods: [OPTIONS], open: true} with the same backend",
			op->template);
	reader_note(r, setting_place(m, op, "x-wso2-cors"),
		arena_printf(r->a,
			"the backend gets preflights only if OPTIONS is open, because browsers send them without credentials; "
			"if pages on other origins should call it, %s",
			remedy));
}

void preflights_note(struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		const struct model_operation *options =
			model_path_find_operation(p, METHOD_OPTIONS);

		if (options && !options->secured && options->contract.sign_in != SIGN_IN_REQUIRED)
			continue;
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->contract.traffic->replaces_cors &&
				!operation_cors(&m->contract, &op->contract))
				operation_note(m, op);
	}
}
