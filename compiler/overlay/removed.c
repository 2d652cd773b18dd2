#include "compiler/overlay/removed.h"

#include <stdlib.h>
#include <string.h>

#include "compiler/openapi/reference.h"
#include "compiler/overlay/action.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define EXTENSION "x-apim-removed"

struct served_path {
	const char *key; /* of `paths` */
	const char *shape;
	unsigned int methods;
};

struct served_paths {
	struct vec list;
	struct map by_shape;
};

/* NULL: the gateway could not route it. */
static const char *template_of(struct arena *a, const char *key)
{
	const char *template = key ? model_path_template(a, key) : NULL;
	struct err ignored;

	return template && contract_template_ok(template, &ignored) ? template : NULL;
}

/* ---- recording ---- */

static struct served_paths paths_of(struct arena *a, const struct json *root)
{
	const struct reader r = { .has_query = true };
	struct served_paths all = { 0 };

	json_foreach (item, json_get(root, "paths")) {
		const char *template = template_of(a, json_key(item));
		struct served_path *p = arena_alloc(a, sizeof(*p)), *twin;

		json_foreach (v, reference_followed(a, root, item))
			p->methods |= model_method_of(&r, json_key(v)) & (METHOD_OTHER - 1);
		if (!template || p->methods == 0)
			continue;
		p->key = json_key(item);
		p->shape = contract_template_shape(a, template);
		twin = map_get(&all.by_shape, span_of(p->shape));
		if (twin) {
			twin->methods |= p->methods;
			continue;
		}
		map_set(a, &all.by_shape, span_of(p->shape), p);
		vec_add(a, &all.list, p);
	}
	return all;
}

/* With all: wide matches each call of the shape. Without: it may match one. */
static bool shape_takes(const char *wide, const char *shape, bool all)
{
	while (*wide && *shape && !str_eq(wide, "/*")) {
		const size_t n = 1 + strcspn(wide + 1, "/"), k = 1 + strcspn(shape + 1, "/");
		const bool is_parameter = memchr(wide, '{', n) && (!all || n == strlen("/{}"));

		if (str_eq(shape, "/*") ||
			(!is_parameter && (n != k || memcmp(wide, shape, n) != 0)))
			return false;
		wide += n;
		shape += k;
	}
	return str_eq(wide, "/*") || (!*wide && !*shape);
}

/* An added path takes the calls, and no path of the original goes before it. */
static bool path_is_replaced(struct draft *d, const struct served_paths *before,
	const struct served_paths *after, const char *shape)
{
	const char *added = NULL;

	d->budget->steps -= (int64_t)after->list.n;
	if (d->budget->steps < 0)
		return false;
	vec_foreach (const struct served_path *, p, &after->list)
		if (shape_takes(p->shape, shape, true) &&
			!map_get(&before->by_shape, span_of(p->shape)) &&
			(!added || shape_takes(added, p->shape, true)))
			added = p->shape;
	if (!added)
		return false;
	vec_foreach (const struct served_path *, p, &after->list)
		if (shape_takes(p->shape, shape, false) && !shape_takes(p->shape, added, true) &&
			map_get(&before->by_shape, span_of(p->shape)))
			return false;
	return true;
}

static int texts_compare(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

void removed_record(struct draft *d, const struct json *original)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct served_paths before = paths_of(a, original), after = paths_of(a, d->root);
	struct vec routes = json_texts(a, json_get(d->root, EXTENSION));
	const size_t n_given = routes.n;

	vec_foreach (const struct served_path *, p, &before.list) {
		const struct served_path *left = map_get(&after.by_shape, span_of(p->shape));

		if (!left && path_is_replaced(d, &before, &after, p->shape))
			continue;
		for (unsigned int m = METHOD_GET; m < METHOD_OTHER; m <<= 1)
			if (p->methods & m && !(left && left->methods & m))
				vec_add(a, &routes,
					arena_printf(d->a, "%s %s", method_name((enum method)m),
						p->key));
	}
	if (routes.n == n_given)
		return;
	/* The order of a document's paths must cause no build. */
	qsort(routes.at, routes.n, sizeof(void *), texts_compare);
	json_set(d->a, d->root, EXTENSION, json_of_texts(d->a, &routes));
}

/* ---- hiding ---- */

static void route_hide(struct model *m, struct place at, struct map *by_shape)
{
	struct arena *a = m->reader.a;
	const char *text = span_of(json_str(at.at)).at;
	const size_t n = strcspn(text, " ");
	const enum method method = method_parse(text, n);
	const char *template = text[n] ? template_of(a, text + n + 1) : NULL;
	struct model_path *p;

	if (method == METHOD_OTHER || !template) {
		reader_refuse(&m->reader, "InvalidSetting", at,
			"is %.100s, expected a method and a path, such as \"GET /export\"",
			json_text(a, at.at));
		return;
	}
	p = map_get(by_shape, span_of(contract_template_shape(a, template)));
	if (!p) {
		p = arena_alloc(a, sizeof(*p));
		*p = (struct model_path){ at, template,
			.ending = PATH_ENDS_BARE | PATH_ENDS_IN_SLASH };
		map_set(a, by_shape, span_of(contract_template_shape(a, template)), p);
		vec_add(a, &m->paths, p);
	}
	vec_foreach (const struct model_operation *, op, &p->operations)
		if (op->method == method)
			return;
	p->hidden |= method;
	p->removed |= method;
}

static int paths_compare(const void *x, const void *y)
{
	return strcmp((*(const struct model_path *const *)x)->template,
		(*(const struct model_path *const *)y)->template);
}

void removed_hide(struct model *m)
{
	struct reader *r = &m->reader;
	const struct place list =
		place_get(r, (struct place){ .path = "", .at = r->root }, EXTENSION);
	struct map by_shape = { 0 };
	size_t i = 0;

	if (!list.at || m->paths.n == 0)
		return;
	if (!json_is_array(list.at))
		reader_refuse(r, "InvalidSetting", list, "expected a list such as [GET /export]");
	vec_foreach (struct model_path *, p, &m->paths)
		map_set(r->a, &by_shape, span_of(contract_template_shape(r->a, p->template)), p);
	json_foreach (v, list.at)
		route_hide(m, place_element(r, list, i++, v), &by_shape);
	if (m->paths.n > CONTRACT_MAX_OPERATIONS)
		reader_refuse(r, "LimitExceeded", list,
			"makes more than %d paths; split the document", CONTRACT_MAX_OPERATIONS);
	qsort(m->paths.at, m->paths.n, sizeof(void *), paths_compare);
}
