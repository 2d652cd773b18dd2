#include "compiler/explain/writer.h"

#include "lib/api/apipolicy.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/lines.h"

void line_add(const struct line_writer *w, const char *name, const char *value, const char *source)
{
	json_add(w->lines,
		json_format(w->a, "{'name':%s,'value':%s,'source':%s}", name, value, source));
}

const char *text_join(struct arena *a, const char *head, const char *separator, const char *more)
{
	return *head ? arena_printf(a, "%s%s%s", head, separator, more) : more;
}

const char *value_text(struct arena *a, const struct json *v)
{
	struct str text;

	if (!json_is_array(v))
		return str_empty(json_str(v)) ? json_text(a, v) : json_str(v);
	str_init(&text, a, JSON_MAX_TEXT);
	json_foreach (element, v) {
		str_add(&text, text.len > 0 ? ", " : "");
		str_add(&text, value_text(a, element));
	}
	return text.len > 0 ? text.ptr : json_text(a, v);
}

const char *place_text(const struct line_writer *w, struct place p)
{
	const char *file = yaml_source(w->r->lines, p.at);

	if (p.is_field)
		return place_settle(w->r, p).path;
	return arena_printf(
		w->a, "%s:%zu", file ? file : w->r->document, yaml_line(w->r->lines, p.at));
}

const char *setting_origin_text(const struct line_writer *w, const struct setting_origin *o)
{
	if (o->policy)
		return arena_printf(w->a, "APIPolicy %s, %s", o->policy,
			o->is_default ? "default" : "override");
	if (o->rule && (o->rule->is_route || o->rule->is_derived))
		return o->rule->place.path;
	if (o->rule)
		return arena_printf(w->a, "%s, %s", o->rule->place.path,
			value_text(w->a, json_get(o->rule->place.at, "match")));
	return place_text(w, o->place);
}

struct merged root_merge(const struct line_writer *w, const struct setting_row *row)
{
	const uintptr_t key = (uintptr_t)row;
	struct merged *root = map_get(w->subject->root_values, MAP_KEY(key));

	if (!root) {
		root = arena_alloc(w->a, sizeof(*root));
		*root = setting_merge(w->subject->m, NULL, row);
		map_set(w->a, w->subject->root_values, MAP_KEY(key), root);
	}
	return *root;
}

const char *source_text(const struct line_writer *w, const struct model_operation *op,
	const char *extension, const char *otherwise)
{
	const struct setting_row *row = setting_row_get(w->subject->m, extension);
	const struct vec origins =
		(op ? setting_merge(w->subject->m, op, row) : root_merge(w, row)).origins;

	return origins.n > 0 ? setting_origin_text(w, origins.at[0]) : otherwise;
}

const char *object_name(const char *name)
{
	return api_policy_object(name) ? api_policy_object(name) : name;
}
