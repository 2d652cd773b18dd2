#include "compiler/document/join.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/extension.h"
#include "compiler/openapi/model.h"
#include "compiler/setting/rule.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* A path with its shape, which is the template without parameter names, such as "/pets/{}". */
struct shape {
	const char *text;
	struct model_path *path;
};

static int by_shape(const void *x, const void *y)
{
	const struct shape *a = x;
	const struct shape *b = y;
	int order = strcmp(a->text, b->text);

	return order ? order : strcmp(a->path->place.path, b->path->place.path);
}

static int by_method(const void *x, const void *y)
{
	const struct model_operation *const *a = x;
	const struct model_operation *const *b = y;

	return (int)(*a)->method - (int)(*b)->method;
}

static bool members_are_equal(struct place x, struct place y, const char *key)
{
	return json_get(x.at, key) == json_get(y.at, key) ||
	       json_equal(json_get(x.at, key), json_get(y.at, key));
}

static bool header_rules_agree(const struct header_rules *x, const struct header_rules *y)
{
	return !header_rules_find_lacking(x, y) && !header_rules_find_lacking(y, x);
}

/* The headers of all rules add up, so equal last rules are not enough. */
static bool headers_are_equal(const struct contract_traffic *x, const struct contract_traffic *y)
{
	return header_rules_agree(x->request_headers, y->request_headers) &&
	       header_rules_agree(x->response_headers, y->response_headers);
}

/* Names the setting in which two operations differ for the gateway, or returns NULL. */
static const char *operations_difference(
	const struct model_operation *x, const struct model_operation *y)
{
	if (x->security != y->security &&
		(!x->security || !y->security ||
			!json_equal(x->security->place.at, y->security->place.at)))
		return "security";
	if (!members_are_equal(x->place, y->place, "servers") ||
		!members_are_equal(x->item, y->item, "servers"))
		return "servers";
	if (!rules_are_equal(x, y) || !headers_are_equal(x->contract.traffic, y->contract.traffic))
		return "rules in spec.operations";
	return extensions_are_equal(x->place.at, y->place.at) ? NULL : "extensions";
}

/* Adds an operation to a path of the same shape. If the path already has that method, the operation
 * becomes a twin of the existing one, and both must have the same settings. */
static void operation_join(struct reader *r, struct model_path *to, struct model_operation *op)
{
	vec_foreach (struct model_operation *, have, &to->operations) {
		if (have->method != op->method)
			continue;
		vec_add(r->a, &have->twins, op);
		if (operations_difference(have, op))
			reader_refuse(r, "DuplicatePath", op->place,
				"matches the same requests as %.200s, but differs in its %s; make them equal, or remove one",
				have->place.path, operations_difference(have, op));
		else if (!reader_has_reported(r, "OperationsJoined"))
			reader_warn(r, "OperationsJoined", op->place,
				"matches the same requests as %.200s; such operations count as one in logs and rate limits",
				have->place.path);
		return;
	}
	vec_add(r->a, &to->operations, op);
}

/* Sorts the paths by shape, and moves the operations of equal shapes to the first of their paths.
 * The paths that are left without operations are then removed. */
void join_paths(struct reader *r, struct model *m)
{
	struct shape *shapes = arena_alloc(r->a, (m->paths.n + 1) * sizeof(*shapes));
	size_t n = 0, kept = 0;

	vec_foreach (struct model_path *, p, &m->paths)
		shapes[n++] = (struct shape){ contract_template_shape(r->a, p->template), p };
	qsort(shapes, n, sizeof(*shapes), by_shape);
	for (size_t i = 1, first = 0; i < n; i++) {
		if (!str_eq(shapes[first].text, shapes[i].text)) {
			first = i;
			continue;
		}
		vec_foreach (struct model_operation *, op, &shapes[i].path->operations)
			operation_join(r, shapes[first].path, op);
		if (!shapes[first].path->spanning)
			shapes[first].path->spanning = shapes[i].path->spanning;
		shapes[first].path->matrix |= shapes[i].path->matrix;
		shapes[first].path->ending |= shapes[i].path->ending;
		shapes[i].path->operations.n = 0;
	}
	vec_foreach (struct model_path *, p, &m->paths)
		if (p->operations.n > 0) {
			qsort(p->operations.at, p->operations.n, sizeof(void *), by_method);
			m->paths.at[kept++] = p;
		}
	m->paths.n = kept;
}
