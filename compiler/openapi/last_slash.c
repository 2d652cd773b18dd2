#include "compiler/openapi/last_slash.h"

#include <string.h>

#include "gateway/core/http/location.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

bool operation_adds_slash(const struct model *m, const struct model_operation *op)
{
	struct arena *a = m->reader.a;
	const struct contract_example *response = op->contract.fixed_response;
	const struct answer_header *location = response ? location_of_redirect(response) : NULL;

	if (!op->route || !location || !m->base_path || str_ends(op->template, "/*"))
		return false;
	const char *own = arena_printf(
		a, "%s%s/", m->base_path, str_eq(op->template, "/") ? "" : op->template);
	const char *to = model_path_decode(
		a, arena_dupn(a, location->value, strcspn(location->value, "?#")));

	if (!to || str_eq(own, "/"))
		return false;
	if (*to == '/')
		return str_eq(to, own);
	/* A relative URL replaces the last segment. */
	to += str_starts(to, "./") ? strlen("./") : 0;
	return str_eq((const char *)memrchr(own, '/', strlen(own) - 1) + 1, to);
}

unsigned int path_bare_methods(const struct model *m, const struct model_path *p)
{
	unsigned int bare = 0, others = p->hidden;

	vec_foreach (const struct model_operation *, op, &p->operations)
		if (operation_adds_slash(m, op))
			bare |= op->method;
		else
			others |= op->method;
	if (bare && !others)
		return METHOD_ALL;
	return bare & METHOD_GET ? bare | METHOD_HEAD : bare;
}
