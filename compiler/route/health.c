#include "compiler/route/health.h"

#include "compiler/openapi/model.h"
#include "compiler/setting/sign_in.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

#define BECAUSE_OF_PROBES                                                                          \
	"the gateway answers /health itself, because probes call it; "                             \
	"publish the backend's check with the route {path: /status, methods: [GET], backendPath: /health}"

/* Returns the operation for GET of the path with this template, or NULL. */
static const struct model_operation *operation_find(const struct model *m, const char *template)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		if (!str_eq(p->template, template))
			continue;
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->method == METHOD_GET)
				return op;
	}
	return NULL;
}

static struct place operation_place(const struct model_operation *op)
{
	return op->route ? op->route->rule.place : op->item;
}

static const struct model_operation *named_operation_find(const struct model *m)
{
	const struct model_operation *exact = operation_find(m, "/health");

	return exact ? exact : operation_find(m, "/health/*");
}

void health_check_coverage(const struct toolkit_settings *settings, struct model *m)
{
	if (!str_eq(m->base_path, ""))
		return;
	const struct model_operation *named = named_operation_find(m);

	if (settings->forwards_health) {
		if (named && named->route && !model_operation_is_open(named))
			reader_warn(&m->reader, "Unreachable", operation_place(named),
				"the gateway answers /health itself, unless the route is open; set open: true, "
				"or name a path below it, such as /health/db");
	} else if (named) {
		reader_warn(&m->reader, "Unreachable", operation_place(named), BECAUSE_OF_PROBES);
	}
}

const char *health_note(const struct toolkit_settings *settings, struct model *m)
{
	const struct model_operation *wildcard = operation_find(m, "/*");

	if (!str_eq(m->base_path, "") || settings->forwards_health || named_operation_find(m) ||
		!wildcard || !wildcard->route || wildcard->contract.fixed_response)
		return NULL;
	return arena_printf(m->reader.a, "%s: " BECAUSE_OF_PROBES,
		place_settle(&m->reader, operation_place(wildcard)).path);
}
