#include "compiler/document/inherit.h"

#include <string.h>

#include "compiler/levels.h"
#include "compiler/openapi/reference.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/backend_path.h"
#include "compiler/setting/backends.h"
#include "compiler/setting/rule.h"
#include "gateway/core/http/route.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define BACKENDS "x-apim-backends"
#define BACKEND_PATH "x-apim-backend-path"

static const char *const forwarding[] = { "x-apim-preserve-host", "x-apim-forward-token",
	"x-apim-buffer-requests", "x-apim-max-body-size", "x-wso2-cors", "x-apim-headers",
	"x-apim-timeout-seconds", "x-apim-rewrite-redirects", "x-apim-rewrite-cookie-paths",
	BACKENDS };

/* Returns the most specific route for the operation's calls, or NULL. */
static struct model_route *route_find_covering(
	const struct model *m, const struct model_operation *op, enum method method)
{
	struct model_route *best = NULL;

	vec_foreach (struct model_route *, route, &m->routes)
		if (route->methods & method && template_covers(route->template, op->template) &&
			(!best || route_template_precedes(route->template, best->template)))
			best = route;
	return best;
}

/* Returns whether the route's value is one that a rule for "*" or a prefix does not give to the
 * operation anyway, and that the operation does not replace by an extension. */
static bool setting_is_inherited(struct model *m, const struct model_operation *op,
	const struct model_operation *whole, const struct setting_row *row)
{
	const struct vec origins = setting_origins(m, whole, row);

	if (levels_allow_extension(row, EXTENSION_AT_OPERATION) &&
		json_get(op->place.at, row->name))
		return false;
	vec_foreach (const struct setting_origin *, o, &origins)
		if (o->value && o->rule && !o->rule->is_for_all && !o->rule->prefix)
			return !str_eq(row->name, BACKENDS) || o->rule->is_route;
	return false;
}

static bool operation_declares_backend(const struct model_operation *op)
{
	return json_get(op->place.at, "x-wso2-production-endpoints") ||
	       json_get(op->place.at, "servers") || json_get(op->item.at, "servers");
}

/* Returns the rule with the settings in the mask, whose bits are indexes into `forwarding`.
 * Operations share it, so that a large value is read once. */
static struct model_rule *settings_rule(
	struct model *m, const struct model_operation *whole, unsigned int mask)
{
	struct arena *a = m->reader.a;
	const uintptr_t key[] = { (uintptr_t)whole->route, whole->method, mask };
	const struct span bytes = { (const char *)key, sizeof(key) };
	struct model_rule *rule = map_get(&m->shared_values, bytes);

	if (rule)
		return rule;
	struct json *settings = json_format(a, "{'match':%s}", whole->route->name);

	for (size_t i = 0; i < ARRAY_LEN(forwarding); i++) {
		const struct setting_row *row = setting_row_get(m, forwarding[i]);

		if (mask & 1U << i)
			json_set(a, settings, row->field,
				json_dup(a, setting_own_value(m, whole, row)));
	}
	rule = rule_derive(m, whole->route->rule.place.path, settings);
	map_set(a, &m->shared_values, bytes, rule);
	return rule;
}

static void settings_inherit(struct model *m, struct model_operation *op,
	const struct model_operation *whole, bool has_backend)
{
	unsigned int mask = 0;

	for (size_t i = 0; i < ARRAY_LEN(forwarding); i++)
		if (!(has_backend && str_eq(forwarding[i], BACKENDS)) &&
			setting_is_inherited(m, op, whole, setting_row_get(m, forwarding[i])))
			mask |= 1U << i;
	if (!mask)
		return;
	struct model_rule *rule = settings_rule(m, whole, mask);

	vec_add(m->reader.a, &op->rules, rule);
	memmove(op->rules.at + 1, op->rules.at, (op->rules.n - 1) * sizeof(*op->rules.at));
	op->rules.at[0] = rule;
	op->inherited = rule;
	op->forwarder = whole->route;
}

/* ---- backendPath ---- */

bool template_can_be_mapped(const char *template)
{
	for (struct span left = span_of(template); left.n > 0;) {
		const struct span segment = segment_cut(&left);

		if (segment_has_parameter(segment) && !segment_is_parameter(segment))
			return false;
	}
	return true;
}

static bool parameters_span_segments(struct reader *r, const struct json *owner)
{
	json_foreach (v, json_get(owner, "parameters"))
		if (json_is_true(json_get(reference_followed(r, v), EXTENSION_MULTI_SEGMENT)))
			return true;
	return false;
}

/* Returns whether any operation of the path has a parameter that takes several segments. */
static bool path_spans_segments(struct reader *r, const struct json *item)
{
	json_foreach (v, item)
		if (parameters_span_segments(r, v))
			return true;
	return parameters_span_segments(r, item);
}

static bool backends_are_shared(
	struct model *m, const struct model_operation *op, const struct model_operation *whole)
{
	const struct json *own = setting_nearest_place(m, op, BACKENDS).at;
	const struct json *of_route = setting_nearest_place(m, whole, BACKENDS).at;

	return own ? json_equal(own, of_route) : !of_route && !operation_declares_backend(op);
}

/* Returns a decoded template as an author would write it. */
static const char *template_encode(struct arena *a, const char *template)
{
	struct str text;

	str_init(&text, a, 3 * strlen(template) + 1);
	for (const char *c = template; *c; c++)
		if (*c == '%')
			str_add(&text, "%25");
		else
			str_addc(&text, *c);
	return text.ptr;
}

static void backend_path_inherit(
	struct model *m, struct model_operation *op, struct model_operation *whole)
{
	struct arena *a = m->reader.a;
	const struct place of_route = setting_place(m, whole, BACKEND_PATH);
	const struct json *own = setting_place(m, op, BACKEND_PATH).at;
	struct reader quiet = m->reader; /* the route's own operations report its errors */

	if (!of_route.at || (own && own != of_route.at))
		return;
	if (!op->route &&
		(!backends_are_shared(m, op, whole) || !template_can_be_mapped(op->template) ||
			path_spans_segments(&m->reader, op->item.at)))
		return;
	quiet.diagnostics = &(struct toolkit_diagnostics){ 0 };
	backend_path_read(&(struct setting){ &quiet, m, whole, .p = of_route });
	const char *moved = backend_template_below(a, whole, op->template);
	const bool adds_slash = op->has_last_slash && !str_eq(moved, "/");

	vec_add(a, &op->rules,
		rule_derive(m, whole->route->rule.place.path,
			json_format(a, "{'match':%s,'backendPath':%s}", whole->route->name,
				arena_printf(a, "%s%s", template_encode(a, moved),
					adds_slash ? "/" : ""))));
	if (!op->route)
		op->forwarder = whole->route;
}

void inherit_from_route(struct model *m, struct model_operation *op, bool has_backend)
{
	const enum method method = op->method == METHOD_HEAD ? METHOD_GET : op->method;
	struct model_route *route = op->route ? op->route : route_find_covering(m, op, method);

	if (op->route ? !op->is_carved : !route || !route->takes_undocumented)
		return;
	struct model_operation whole = rules_preview_route(m, route, method);

	if (!op->route)
		settings_inherit(m, op, &whole,
			has_backend || backends_are_given(m, op) || operation_declares_backend(op));
	backend_path_inherit(m, op, &whole);
}
