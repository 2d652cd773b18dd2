#include "compiler/guard/closed_methods.h"

#include <string.h>

#include "compiler/guard/fall.h"
#include "compiler/guard/rules.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/backend_path.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_SETTINGS_BYTES = 300,
};

/* Returns the next wider route that has the method for all calls of `narrow`, or NULL. `others` are
 * the paths that overlap it. */
static const struct model_path *wider_find(
	const struct vec *others, const struct model_path *narrow, enum method method)
{
	const struct model_path *found = NULL;

	vec_foreach (const struct indexed_path *, other, others) {
		const struct model_path *p = other->path;

		if (p->is_route && p != narrow && model_path_find_operation(p, method) &&
			template_covers(p->template, narrow->template) &&
			(!found || route_template_precedes(p->template, found->template)))
			found = p;
	}
	return found;
}

/* Returns the operation of the wider route from which `narrow` keeps this method, or NULL. */
static const struct model_operation *closed_operation_find(struct model *m,
	const struct vec *others, const struct model_path *narrow, enum method method)
{
	/* The gateway answers OPTIONS itself. */
	if (method == METHOD_OPTIONS || model_path_operation(m, narrow, method))
		return NULL;
	const struct model_path *wide = wider_find(others, narrow, method);

	if (!wide || route_fallback_methods(m, narrow, wide) & method)
		return NULL;
	const struct model_operation *op = model_path_find_operation(wide, method);

	if (!narrow->is_route && !operation_takes_undocumented(op))
		return NULL;
	return operation_is_closed(op) || operation_is_unlisted(op) ? NULL : op;
}

/* Returns the settings of `wide` for a route with the narrower template, each after a comma. */
static const char *settings_copy(
	struct arena *a, const struct model_operation *wide, const char *narrow)
{
	const char *text = "";

	json_foreach (v, wide->route->rule.place.at) {
		const struct json *value = v;

		if (str_eq(json_key(v), "backendPath"))
			value = json_string(a, backend_template_below(a, wide, narrow));
		text = arena_printf(a, "%s, %s: %s", text, json_key(v), json_text(a, value));
	}
	return text;
}

static void note_add(struct model *m, const struct model_path *narrow,
	const struct model_operation *wide, const char *methods)
{
	struct arena *a = m->reader.a;

	if (!narrow->is_route) {
		reader_note(&m->reader, narrow->place,
			arena_printf(a,
				"answers %s with 405, because the route %.200s has weaker guards; document these methods if the backend serves them",
				methods, wide->route->name));
		return;
	}
	const char *settings = settings_copy(a, wide, narrow->template);
	const bool is_short = strlen(settings) <= MAX_SETTINGS_BYTES;

	reader_note(&m->reader, narrow->place,
		arena_printf(a,
			"%.200s answers %s with 405, because the wider route %.200s has weaker guards; "
			"if those suffice for these calls, add the route {path: %s, methods: [%s]%s}%s",
			narrow->template, methods, wide->route->name,
			json_text(a, json_string(a, narrow->template)), methods,
			is_short ? settings : "",
			is_short ? "" : " with the settings of the wider route"));
}

/* Adds one note for each wider route, with all the methods that it loses. */
static void path_check(
	struct model *m, const struct path_index *index, const struct indexed_path *own)
{
	struct arena *a = m->reader.a;
	const struct model_path *narrow = own->path;
	const struct vec others = path_index_find(index, own->template);
	struct vec closed = { 0 };

	for (unsigned int method = METHOD_GET; method < api_methods_end(&m->contract);
		method <<= 1) {
		const struct model_operation *op =
			closed_operation_find(m, &others, narrow, (enum method)method);

		if (op)
			vec_add(a, &closed, (void *)(uintptr_t)op);
	}
	vec_foreach (const struct model_route *, route, &m->routes) {
		const struct model_operation *last = NULL;
		const char *methods = "";

		vec_foreach (const struct model_operation *, op, &closed)
			if (op->route == route) {
				methods = arena_printf(a, "%s%s%s", methods, last ? ", " : "",
					operation_method(op));
				last = op;
			}
		if (last)
			note_add(m, narrow, last, methods);
	}
}

/* A route that is hidden or only responds with an error is meant to close its path. */
static bool path_serves_calls(const struct model_path *p)
{
	vec_foreach (const struct model_operation *, op, &p->operations)
		if (!operation_keeps_callers_out(op))
			return true;
	return false;
}

void closed_methods_note(struct model *m, const struct path_index *index)
{
	vec_foreach (const struct indexed_path *, p, &index->paths)
		if ((p->path->is_route || m->contract.has_partial_document) &&
			path_serves_calls(p->path))
			path_check(m, index, p);
}
