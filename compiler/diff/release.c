#include "compiler/diff/release.h"

#include <string.h>

#include "compiler/compile/defaults.h"
#include "compiler/document/openapi.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

static void operation_add(struct release *r, struct model *m, const struct model_path *p,
	const struct model_operation *op)
{
	struct arena *a = m->reader.a;
	struct routed_operation *o = arena_alloc(a, sizeof(*o));
	const char *path =
		arena_printf(a, "%s%s", m->base_path, str_eq(p->template, "/") ? "" : p->template);
	const uint32_t n_base = contract_template_segment(path, path + strlen(m->base_path));

	*o = (struct routed_operation){
		.model = m,
		.op = op,
		.name = arena_printf(
			a, "%s %.100s%.100s", operation_method(op), m->base_path, p->template),
		.key = span_of(arena_printf(
			a, "%s %s", operation_method(op), contract_template_shape(a, path))),
		.template = span_of(str_lower(a, path)),
		.spanning = p->spanning ? n_base + p->spanning : 0,
	};
	vec_add(a, &r->operations, o);
	map_set(a, &r->by_key, o->key, o);
}

bool release_read(struct arena *a, const struct toolkit_inputs *in, struct release *ret)
{
	struct toolkit_diagnostics found = { 0 };
	struct toolkit_inputs settled = *in;

	settled.is_accepted_revision = true; /* it is only compared here */
	settled.fields = defaults_settle(a, in, &(struct vec){ 0 });
	for (size_t i = 0; i < in->n_documents; i++) {
		struct model *m = openapi_read(a, &in->documents[i], &settled, &found);

		if (!m || !m->base_path)
			return false;
		vec_add(a, &ret->models, m);
		vec_foreach (const struct model_path *, p, &m->paths) {
			vec_foreach (const struct model_operation *, op, &p->operations)
				operation_add(ret, m, p, op);
			vec_foreach (const struct model_operation *, op, &p->hidden_operations)
				operation_add(ret, m, p, op);
		}
	}
	return found.errors == 0;
}
