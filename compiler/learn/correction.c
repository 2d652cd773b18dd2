/* Most corrections translate directly to overlay actions (correction_write). The exception is
 * "widening" a schema so that it accepts further kinds of values, such as null, which depends on
 * the schema's keywords and the OpenAPI version (values_admit). `values` is always a bit mask of
 * those kinds, and is_2020 means OpenAPI 3.1 or later. */
#include "compiler/learn/correction.h"

#include <stdlib.h>

#include "compiler/learn/locate.h"
#include "compiler/schema/keyword.h"
#include "compiler/schema/schema.h"
#include "gateway/core/validate/body.h"
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct writer {
	struct arena *a;
	const struct resources *all;
	struct json *actions;
	const char *description; /* of the current correction */
};

/* The edits that make one schema accept more kinds of values. */
struct widening {
	const struct json *schema;
	unsigned int values;
	struct json *update; /* the keywords that the overlay merges into the schema */
	struct json *moved;  /* the keywords that become the first alternative of an anyOf */
	struct vec removed;  /* const char *: the keywords to remove */
};

/* ---- sets of values ---- */

/* The index of a name is the position of its bit. */
static const char *const value_names[] = { "string", "number", "integer", "boolean", "object",
	"array", "null", "empty" };

unsigned int values_named(const char *got)
{
	for (size_t i = 0; i < ARRAY_LEN(value_names); i++)
		if (str_eq(got, value_names[i]))
			return 1U << i;
	return 0;
}

/* Compiles a schema as a gateway would. Returns NULL if it is malformed. */
static const struct schema *schema_compile(struct reader *r, const struct json *schema)
{
	struct schema_set *set = schema_set_new(r->a);
	struct schemas *all = schemas_new(r->a);
	struct place p = { .path = "", .at = schema };
	struct contract_schema *list;
	struct vec places = { 0 };
	size_t number, n;
	struct err err;

	vec_add(r->a, &places, &p);
	number = schemas_add(all, r, &places, true);
	(void)schemas_finish(all, false);
	/* The list has our schema at index `number`, and all schemas that it refers to. */
	list = schemas_list(all, &n);
	for (size_t i = 0; i < n; i++) {
		list[i].compiled = schema_set_add(
			set, json_parse(r->a, list[i].text, strlen(list[i].text), &err), &err);
		if (!list[i].compiled)
			return NULL;
	}
	return schema_set_link(set, &n, &err) ? list[number].compiled : NULL;
}

static bool schema_admits(struct arena *a, const struct schema *s, struct value v)
{
	return schema_validate(a, s, &v, &(struct schema_options){ 0 }, NULL) == SCHEMA_VALID;
}

unsigned int values_refused(const struct reader *r, const struct json *schema, unsigned int values)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics ignored = { 0 };
	struct reader own = *r;
	const struct schema *s;

	own.a = a;
	own.diagnostics = &ignored;
	s = schema_compile(&own, schema);
	if (!s)
		return values;
	if (schema_admits(a, s, value_null()))
		values &= ~(unsigned int)VALUE_NULL;
	if (schema_admits(a, s, (struct value){ .text = "", .type = VALUE_STRING }))
		values &= ~(unsigned int)VALUES_EMPTY_STRING;
	/* Also drop the types that the schema allows. Null is exempt, because it was tested
	 * above. */
	return values & (~schema_types(s) | VALUE_NULL);
}

/* Removes kinds of values that another kind in the set includes, such as integer beside number,
 * because the alternatives of a oneOf must not overlap. */
static unsigned int values_distinct(unsigned int values)
{
	if (values & VALUE_NUMBER)
		values &= ~(unsigned int)VALUE_INTEGER;
	if (values & VALUE_STRING)
		values &= ~(unsigned int)VALUES_EMPTY_STRING;
	return values;
}

/* Appends one schema for each kind of value to the list, and returns the list. */
static struct json *alternatives_add(struct arena *a, struct json *list, unsigned int values)
{
	for (size_t i = 0; i < ARRAY_LEN(value_names); i++) {
		const unsigned int bit = values & 1U << i;

		if (bit == VALUES_EMPTY_STRING)
			json_add(list, json_format(a, "{'type':'string','maxLength':0}"));
		else if (bit == VALUE_ARRAY)
			json_add(list, json_format(a, "{'type':'array','items':{}}"));
		else if (bit)
			json_add(list, json_format(a, "{'type':%s}", value_names[i]));
	}
	return list;
}

/* ---- actions ---- */

static void action_add(struct writer *w, const char *target, const char *verb, const struct json *v)
{
	struct json *action = json_format(w->a, "{'target':%s}", target);

	json_set_str(w->a, action, "description", w->description);
	json_set(w->a, action, verb, json_dup(w->a, v));
	json_add(w->actions, action);
}

static void removal_add(struct writer *w, const char *path, const char *below)
{
	action_add(w, arena_printf(w->a, "%s%s", path, below), "remove", json_boolean(w->a, true));
}

/* ---- widening a schema ---- */

/* Removes a keyword from the schema, if it has it, and saves it in edit->moved. */
static void keyword_move(struct arena *a, struct widening *edit, const char *keyword)
{
	if (!json_get(edit->schema, keyword))
		return;
	json_set(a, edit->moved, keyword, json_dup(a, json_get(edit->schema, keyword)));
	vec_add(a, &edit->removed, arena_dup(a, keyword));
}

static void all_of_append(struct arena *a, struct widening *edit, struct json *part)
{
	const struct json *earlier = json_get(edit->update, "allOf");
	struct json *list = earlier ? json_dup(a, earlier) : json_array(a);

	json_add(list, part);
	json_set(a, edit->update, "allOf", list);
}

/* Adds the new values' types to `type`. An overlay appends to a list, but has to remove a single
 * type before it can replace it. */
static void type_widen(struct writer *w, struct widening *edit)
{
	const struct json *type = json_get(edit->schema, "type");
	struct json *list = json_array(w->a);
	unsigned int types = values_named(json_str(type));
	unsigned int added;

	json_foreach (v, type)
		types |= values_named(json_str(v));
	added = values_distinct(types | edit->values) & ~types;
	if (!type || added == 0)
		return;
	/* OpenAPI 3.0 has no lists of types. */
	if (!w->all->is_2020 && !w->all->r->swagger2) {
		keyword_move(w->a, edit, "type");
		return;
	}
	if (json_is_str(type)) {
		json_add_str(w->a, list, json_str(type));
		vec_add(w->a, &edit->removed, arena_dup(w->a, "type"));
	}
	for (size_t i = 0; i < ARRAY_LEN(value_names); i++)
		if (added & 1U << i)
			json_add_str(w->a, list,
				1U << i == VALUES_EMPTY_STRING ? "string" : value_names[i]);
	json_set(w->a, edit->update, "type", list);
	if (added & VALUES_EMPTY_STRING)
		json_set_int(w->a, edit->update, "maxLength", 0);
}

static void enum_widen(struct arena *a, struct widening *edit)
{
	struct json *list = json_array(a);

	/* Beside a wider type, such an enum would no longer apply to the items. */
	if (schema_enum_is_for_items(edit->schema)) {
		all_of_append(a, edit,
			json_format(a, "{'items':{'enum':%j}}", json_get(edit->schema, "enum")));
		vec_add(a, &edit->removed, arena_dup(a, "enum"));
		return;
	}
	if (edit->values & VALUE_NULL)
		json_add(list, json_null(a));
	if (edit->values & VALUES_EMPTY_STRING)
		json_add_str(a, list, "");
	/* Null and "" can be appended to an enum, but a whole type cannot. */
	if (edit->values & ~(unsigned int)(VALUE_NULL | VALUES_EMPTY_STRING))
		keyword_move(a, edit, "enum");
	else if (json_get(edit->schema, "enum"))
		json_set(a, edit->update, "enum", list);
}

static void string_widen(struct arena *a, struct widening *edit)
{
	keyword_move(a, edit, "format");
	keyword_move(a, edit, "pattern");
	keyword_move(a, edit, "minLength");
	/* A minLength of 1 refuses only the empty string, so it is simply dropped. */
	if (json_get_int(edit->moved, "minLength", 0) <= 1)
		json_remove(edit->moved, "minLength");
}

/* Extends each keyword that refuses the new values. A keyword that cannot be extended moves into
 * the first alternative of a new anyOf, whose other alternatives accept those values. Keywords such
 * as `properties` ignore values of other types, and so are unchanged. */
static void keywords_widen(struct writer *w, struct widening *edit)
{
	static const char *const lists[] = { "anyOf", "oneOf" };
	struct arena *a = w->a;
	bool has_alternatives = false;
	struct json *any;

	type_widen(w, edit);
	enum_widen(a, edit);
	keyword_move(a, edit, "const");
	if (edit->values & VALUES_EMPTY_STRING)
		string_widen(a, edit);
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		if (json_get(edit->schema, lists[i])) {
			json_set(a, edit->update, lists[i],
				alternatives_add(a, json_array(a), edit->values));
			has_alternatives = true;
		}
	if (!json_first(edit->moved))
		return;
	any = alternatives_add(a, json_format(a, "[%j]", edit->moved), edit->values);
	/* The existing alternatives must also hold, so the new anyOf goes inside an allOf. */
	if (has_alternatives)
		all_of_append(a, edit, json_format(a, "{'anyOf':%j}", any));
	else
		json_set(a, edit->update, "anyOf", any);
}

/* Writes the actions that make the schema at `path` accept the values, including its allOf
 * parts. */
static void values_admit(
	struct writer *w, const char *path, const struct json *schema, unsigned int values)
{
	struct arena *a = w->a;
	struct widening edit = { .schema = schema,
		.values = values_distinct(values),
		.update = json_object(a),
		.moved = json_object(a) };
	size_t i = 0;

	if (values == 0)
		return;
	/* Before 3.1, null is allowed by a flag rather than by a type. */
	if ((values & VALUE_NULL) && !w->all->is_2020) {
		json_set_bool(
			a, edit.update, w->all->r->swagger2 ? "x-nullable" : "nullable", true);
		edit.values &= ~(unsigned int)VALUE_NULL;
	}
	/* Wrap a $ref instead of editing its target, which other schemas may share. */
	keyword_move(a, &edit, "$ref");
	if (edit.values)
		keywords_widen(w, &edit);
	else if (json_first(edit.moved)) /* before 3.1, keywords beside $ref are ignored */
		json_set(a, edit.update, "allOf", json_format(a, "[%j]", edit.moved));
	if (edit.values)
		json_foreach (v, json_get(schema, "allOf"))
			values_admit(w, arena_printf(a, "%s.allOf[%zu]", path, i++), v,
				values_refused(w->all->r, v, edit.values));
	vec_foreach (const char *, keyword, &edit.removed)
		removal_add(w, path,
			str_eq(keyword, "$ref") ? "['$ref']" : arena_printf(a, ".%s", keyword));
	if (json_first(edit.update))
		action_add(w, path, "update", edit.update);
}

/* ---- corrections ---- */

static const char *reason_describe(struct arena *a, const struct correction *c)
{
	static const char *const words[] = { "a string", "a number", "an integer", "a boolean",
		"an object", "an array", "null", "an empty string" };
	const char *text = NULL;

	if (c->kind == CORRECTION_ANY_OF)
		return "matched several alternatives";
	if (c->kind == CORRECTION_COMMAS)
		return "had a list with commas";
	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (c->values & 1U << i)
			text = text ? arena_printf(a, "%s or %s", text, words[i]) : words[i];
	return text ? arena_printf(a, "had %s", text) : "lacked it";
}

/* Writes the actions of one correction. n_removed counts the members that have been removed from
 * this `required`, including this one. */
static void correction_write(struct writer *w, const struct correction *c, size_t n_removed)
{
	struct arena *a = w->a;

	/* n_calls is 0 for a correction that is only proposed in a comment of the overlay. */
	if (c->n_calls > 0)
		w->description = arena_printf(a, "%zu call%s %s in the %s", c->n_calls,
			c->n_calls == 1 ? "" : "s", reason_describe(a, c),
			!c->in_response ? "request"
			: c->in_request ? "request or response"
					: "response");
	if (c->n_calls > 0 && c->kind == CORRECTION_COMMAS)
		w->description =
			arena_printf(a, "%s; a repeated parameter becomes invalid", w->description);
	switch (c->kind) {
	case CORRECTION_VALUES:
		values_admit(w, c->path, c->at, c->values);
		break;
	case CORRECTION_OPTIONAL_MEMBER:
		removal_add(w, c->path,
			arena_printf(a, ".required[?@ == %s]", site_quote(a, c->member)));
		/* Before 3.1, the list must not be empty. */
		if (!w->all->is_2020 && n_removed == json_len(json_get(c->at, "required")))
			removal_add(w, c->path, ".required");
		break;
	case CORRECTION_ANY_OF:
		/* An overlay cannot rename a key, so create the new one, copy, and remove the
		 * old. */
		action_add(w, c->path, "update", json_format(a, "{'anyOf':[]}"));
		action_add(w, arena_printf(a, "%s.anyOf", c->path), "copy",
			json_string(a, arena_printf(a, "%s.oneOf", c->path)));
		removal_add(w, c->path, ".oneOf");
		break;
	case CORRECTION_OPTIONAL:
		action_add(w, c->path, "update", json_format(a, "{'required':false}"));
		break;
	case CORRECTION_EMPTY_PARAMETER:
		action_add(w, c->path, "update", json_format(a, "{'allowEmptyValue':true}"));
		break;
	case CORRECTION_COMMAS:
		action_add(w, c->path, "update",
			json_format(a, w->all->r->swagger2 ? "{'collectionFormat':'csv'}"
							   : "{'explode':false}"));
		break;
	}
}

/* Sorts nested values before their parents, because correcting a parent may move its children. */
static int corrections_compare(const void *x, const void *y)
{
	const struct correction *p = *(const struct correction *const *)x;
	const struct correction *q = *(const struct correction *const *)y;

	if (p->at == q->at)
		return p->kind != q->kind ? (int)p->kind - (int)q->kind
					  : strcmp(p->member, q->member);
	/* If one path begins with the other, the reversed order puts the longer one first. */
	if (str_starts(p->path, q->path) || str_starts(q->path, p->path))
		return strcmp(q->path, p->path);
	return strcmp(p->path, q->path);
}

struct json *corrections_write(const struct resources *all, struct vec *corrections)
{
	struct writer w = { .a = all->r->a, .all = all, .actions = json_array(all->r->a) };
	const struct json *before = NULL;
	size_t n_removed = 0;

	if (corrections->n > 1)
		qsort(corrections->at, corrections->n, sizeof(void *), corrections_compare);
	vec_foreach (const struct correction *, c, corrections) {
		/* Count the members that are removed from one schema's `required`. The count
		 * restarts with each schema. */
		if (c->at != before)
			n_removed = 0;
		if (c->kind == CORRECTION_OPTIONAL_MEMBER)
			n_removed++;
		before = c->at;
		correction_write(&w, c, n_removed);
	}
	return w.actions;
}
