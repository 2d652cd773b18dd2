#include "compiler/route/read.h"

#include <string.h>

#include "compiler/openapi/pattern.h"
#include "compiler/route/methods.h"
#include "compiler/setting/row.h"
#include "compiler/setting/rule.h"
#include "compiler/setting/value.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_PATH_BYTES = 1024,
};

/* Returns whether the path has another gateway's way to write a parameter or the rest of a path.
 * Such a route would match too little, and leave the intended calls to a wider one. */
static bool path_has_foreign_syntax(const char *path)
{
	static const char *const marks[] = { "/:", "+}", "{everything}", "{catchall}" };

	for (size_t i = 0; i < ARRAY_LEN(marks); i++)
		if (strcasestr(path, marks[i]))
			return true;
	return false;
}

static bool path_read(struct reader *r, struct place p, struct model_route *route)
{
	const char *text = json_str(p.at);
	struct err err = { .msg = "it has a query, an invalid escape or an encoded slash" };

	if (str_empty(text) || strlen(text) > MAX_PATH_BYTES)
		return reader_refuse(r, "InvalidRoute", p,
			"expected a path of at most %d bytes, such as /api/*", MAX_PATH_BYTES);
	route->template = strpbrk(text, "?#") ? NULL : model_path_template(r->a, text);
	if (!route->template || !contract_template_ok(route->template, &err))
		return reader_refuse(r, "InvalidRoute", p,
			"is \"%.200s\": %s; write a path such as %.200s", text, err.msg,
			pattern_suggest_route(r->a, text));
	if (path_has_foreign_syntax(text))
		return reader_refuse(r, "InvalidRoute", p,
			"is \"%.200s\"; write {name} for one segment, and a final /* for the rest of the path",
			text);
	route->has_last_slash = text[1] && str_ends(text, "/");
	return true;
}

static void undocumented_read(struct model *m, struct place p, struct model_route *route)
{
	if (!p.at)
		return;
	route->takes_undocumented = value_flag(&m->reader, p);
	m->contract.has_partial_document |= route->takes_undocumented && !m->is_stub;
}

static const char *name_of(struct arena *a, const struct model_route *route)
{
	const char *name = route->template;
	char separator = ' ';

	for (unsigned int m = api_methods_end(route->api) >> 1; route->lists_methods && m > 0;
		m >>= 1)
		if (route->methods & m) {
			name = arena_printf(a, "%s%c%s",
				api_method_name(route->api, (enum method)m), separator, name);
			separator = ',';
		}
	return name;
}

/* Refuses a field that only a rule may have, and removes it from the route's settings. */
static void rule_field_refuse(
	struct reader *r, struct place p, struct json *settings, const char *field)
{
	if (!json_get(settings, field))
		return;
	reader_refuse(r, "InvalidRoute", place_get(r, p, field),
		"is not a field of routes; remove it, or move it to a rule in spec.operations");
	json_remove(settings, field);
}

/* Makes the route's settings a rule, and checks them. */
static void settings_read(struct model *m, struct place p, struct model_route *route)
{
	struct reader *r = &m->reader;
	struct json *settings = json_dup(r->a, p.at);
	const bool is_open = json_is_true(json_get(settings, "open"));

	json_remove(settings, "path");
	json_remove(settings, "methods");
	json_remove(settings, "undocumented");
	rule_field_refuse(r, p, settings, "match");
	rule_field_refuse(r, p, settings, "optional");
	for (const struct setting_row *row = m->settings; row < m->settings + m->n_settings;
		row++) {
		if (row->levels & SETTING_NOT_IN_ROUTE)
			rule_field_refuse(r, p, settings, row->field);
		if (is_open && row->levels & SETTING_NEEDS_CREDENTIALS &&
			json_first(json_get(settings, row->field))) {
			reader_refuse(r, "InvalidRoute", place_get(r, p, row->field),
				"cannot be checked, because the route is open; remove this field, or open: true");
			json_remove(settings, row->field);
		}
	}
	p.at = settings;
	rule_init(m, &route->rule, p);
	route->rule.is_route = true;
	rule_check_settings(m, &route->rule);
}

/* Returns the route, or NULL if its path or its methods are invalid. */
static struct model_route *route_read(struct model *m, struct place p)
{
	struct reader *r = &m->reader;
	struct model_route *route = arena_alloc(r->a, sizeof(*route));

	if (!json_is_object(p.at)) {
		reader_refuse(r, "InvalidRoute", p, "%s, expected a route such as {path: /api/*}",
			json_type_name(p.at));
		return NULL;
	}
	if (!path_read(r, place_get(r, p, "path"), route) ||
		!methods_read(m, place_get(r, p, "methods"), route))
		return NULL;
	const struct place path = place_get(r, p, "path");
	const char *pattern = pattern_generalize(r->a, json_str(path.at));
	const bool may_mean_prefix = !route->lists_methods && !str_ends(route->template, "/*");

	if (pattern && may_mean_prefix) {
		reader_refuse(r, "InvalidRoute", path,
			"is a regular expression, which routes do not support; write a path such as %.200s",
			pattern_suggest_route(r->a, json_str(path.at)));
		return NULL;
	}
	if (pattern)
		pattern_refuse(r, "InvalidRoute", path, pattern);
	if (may_mean_prefix) {
		reader_refuse(r, "InvalidRoute", p,
			"%.200s would match only that path, and none below it; write path: %.200s/* for a prefix, or add methods: [GET] for just that path",
			route->template, str_eq(route->template, "/") ? "" : route->template);
		return NULL;
	}
	route->name = name_of(r->a, route);
	undocumented_read(m, place_get(r, p, "undocumented"), route);
	settings_read(m, p, route);
	route->rule.pattern = pattern ? model_path_template(r->a, pattern) : NULL;
	return route;
}

/* Divides the methods between two routes for one path: the one that lists a method gets it. */
static bool methods_divide(struct reader *r, struct model_route *earlier, struct model_route *later)
{
	if (earlier->lists_methods != later->lists_methods) {
		struct model_route *general = earlier->lists_methods ? later : earlier;

		general->methods &= ~(earlier->lists_methods ? earlier : later)->methods;
		return general->methods & (METHOD_OTHER - 1) ||
		       reader_refuse(r, "InvalidRoute", general->rule.place,
			       "gets no calls, because other routes for %.200s list all its methods; remove it",
			       general->template);
	}
	return !(earlier->methods & later->methods) ||
	       reader_refuse(r, "InvalidRoute", later->rule.place,
		       "takes the same calls as %s (%.200s); merge the two routes, or give them different methods",
		       earlier->rule.place.path, earlier->name);
}

static bool route_is_distinct(struct model *m, struct model_route *route)
{
	struct reader *r = &m->reader;
	const char *shape = contract_template_shape(r->a, route->template);

	vec_foreach (struct model_route *, earlier, &m->routes)
		if (str_eq(contract_template_shape(r->a, earlier->template), shape) &&
			!methods_divide(r, earlier, route))
			return false;
	return true;
}

void route_list_parse(struct model *m)
{
	struct reader *r = &m->reader;
	const struct place list = place_get(r, m->fields, "routes");
	size_t i = 0;

	if (!list.at)
		return;
	if (!json_is_array(list.at) || json_len(list.at) > CONTRACT_MAX_ROUTES) {
		reader_refuse(r, "InvalidRoute", list,
			"expected a list of at most %d routes; use wider prefixes, or split the API",
			CONTRACT_MAX_ROUTES);
		return;
	}
	methods_add_opened(m);
	json_foreach (v, list.at) {
		struct model_route *route = route_read(m, place_element(r, list, i++, v));

		if (route && route_is_distinct(m, route))
			vec_add(r->a, &m->routes, route);
	}
}

void routes_drop_documented(struct model *m)
{
	struct reader *r = &m->reader;
	const struct map documented =
		m->routes.n > 0 ? model_paths_by_shape(r->a, m) : (struct map){ 0 };
	size_t kept = 0;

	vec_foreach (struct model_route *, route, &m->routes) {
		const struct model_path *same = map_get(
			&documented, span_of(contract_template_shape(r->a, route->template)));

		if (!same) {
			m->routes.at[kept++] = route;
			continue;
		}
		reader_refuse(r, "InvalidRoute", route->rule.place,
			"the document has the path %.200s, too; remove this route, and write a rule such as {match: \"%s %.200s\"} in spec.operations",
			same->template,
			method_name(
				((const struct model_operation *)same->operations.at[0])->method),
			same->template);
	}
	m->routes.n = kept;
}
