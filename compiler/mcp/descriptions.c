#include "compiler/mcp/descriptions.h"

#include "compiler/mcp/definition.h"
#include "compiler/openapi/reference.h"
#include "compiler/setting/mcp.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_BYTES = 2 * 1024 * 1024, /* half of the size limit of an uncompressed stage */
};

/* Copies only the descriptions in v, or returns NULL if it has none. The items of a list become
 * members with their index as the key. */
static struct json *descriptions_of(struct arena *a, const struct json *v)
{
	struct json *found = NULL;
	size_t i = 0;

	json_foreach (m, v) {
		const bool is_member = json_is_object(v);
		struct json *part =
			is_member && json_is_str(m) && str_eq(json_key(m), "description")
				? json_dup(a, m)
				: descriptions_of(a, m);

		if (part && !found)
			found = json_object(a);
		if (part)
			json_append(a, found, is_member ? json_key(m) : arena_printf(a, "%zu", i),
				part);
		i++;
	}
	return found;
}

struct json *descriptions_export(
	struct reader *whole, struct json *fields, const struct vec *models)
{
	struct arena *a = whole->a;
	struct json *all = json_object(a);
	const char *text;

	vec_foreach (const struct model *, m, models) {
		struct json *own = m->mcp && m->base_path ? json_sub(a, all, m->base_path) : NULL;

		if (!own)
			continue;
		json_set_str(a, own, "instructions", m->mcp->instructions);
		vec_foreach (const struct model_tool *, t, &m->mcp->tools)
			json_set(a, json_sub(a, own, "tools"), t->contract.name,
				descriptions_of(a, t->definition));
	}
	if (!json_first(all))
		return fields;
	text = json_canonical(a, all);
	if (strlen(text) > MAX_BYTES) {
		reader_refuse(whole, "LimitExceeded", (struct place){ .path = "" },
			"the descriptions of all tools have more than %d bytes; shorten them, or disable tools",
			MAX_BYTES);
		return fields;
	}
	fields = fields ? fields : json_object(a);
	/* Sorted, so that the order of the documents causes no rollout. */
	json_set(a, fields, FIELD_DESCRIPTIONS,
		json_parse(a, text, strlen(text), &(struct err){ 0 }));
	return fields;
}

/* Copies each description in `from`, a result of descriptions_of, to the same position in `to`. */
static void descriptions_merge(struct arena *a, struct json *to, const struct json *from)
{
	json_foreach (m, to && json_is_object(from) ? from : NULL)
		if (!json_is_str(m))
			descriptions_merge(
				a, (struct json *)(uintptr_t)reference_child(to, json_key(m)), m);
		else if (json_is_object(to) && str_eq(json_key(m), "description"))
			json_set_str(a, to, "description", json_str(m));
}

void descriptions_import(struct model *m)
{
	const struct json *own =
		m->base_path ? json_path(m->fields.at, FIELD_DESCRIPTIONS, m->base_path, NULL)
			     : NULL;

	if (json_get_str(own, "instructions"))
		m->mcp->instructions = json_get_str(own, "instructions");
	vec_foreach (struct model_tool *, t, &m->mcp->tools)
		descriptions_merge(m->reader.a, t->definition,
			json_path(own, "tools", t->contract.name, NULL));
}
