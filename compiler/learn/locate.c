/* A cause names a part of the request or response, such as "query seats" or a media type, and a
 * location in that part's schema, such as "/properties/id". site_find looks up the part in the
 * operation, and then follows the location's segments ("steps") through the document's schemas. */
#include "compiler/learn/locate.h"

#include <ctype.h>

#include "compiler/openapi/reference.h"
#include "compiler/schema/lower.h"
#include "gateway/core/validate/media.h"
#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *text_or_empty(const char *text)
{
	return text ? text : "";
}

/* ---- the parts of an operation ---- */

static const struct json *dereference(struct reader *r, const struct json *v)
{
	return reference_followed(r, v);
}

/* Finds a parameter by the log's name for it, such as "query seats". */
static const struct model_parameter *parameter_find(
	struct arena *a, const struct model_operation *op, const char *place)
{
	vec_foreach (const struct model_parameter *, p, &op->parameters)
		if (p->in != PARAMETER_UNKNOWN &&
			str_eq(place, arena_printf(a, "%s %s", parameter_in_names[p->in], p->name)))
			return p;
	return NULL;
}

const struct json *site_request(struct reader *r, const struct model_operation *op)
{
	vec_foreach (const struct model_parameter *, p, &op->parameters)
		if (r->swagger2 && p->in == PARAMETER_IN_BODY)
			return p->place.at;
	return dereference(r, op->request_body.at);
}

/* Finds the response for a status such as 404. Tries "404", then "4XX", then "default". */
static const struct json *response_find(
	struct reader *r, const struct model_operation *op, int status)
{
	const int wanted[] = { status, status / 100, 0 };
	uint16_t declared_status;

	for (size_t i = 0; i < ARRAY_LEN(wanted); i++)
		json_foreach (v, op->responses.at)
			if (json_key(v) && model_status_parse(json_key(v), &declared_status) &&
				declared_status == wanted[i])
				return dereference(r, v);
	return NULL;
}

/* Returns the body's schema for a media type, or NULL. `type` is the part that a cause names, so it
 * may also be something else, such as "query seats". */
static const struct json *body_schema(struct reader *r, const struct json *body, const char *type)
{
	json_foreach (v, json_get(body, "content"))
		if (span_is_nocase(media_essence(span_of(json_key(v))), type) &&
			json_get(dereference(r, v), "schema"))
			return json_get(dereference(r, v), "schema");
	if (!strchr(type, '/'))
		return NULL; /* not a media type */
	/* A type in x-apim-json-types uses the schema of the JSON media type. */
	json_foreach (v, json_get(body, "content"))
		if (media_format_of(media_essence(span_of(json_key(v)))) == MEDIA_JSON)
			return json_get(dereference(r, v), "schema");
	/* Swagger 2 has one schema for all media types. */
	return json_get(body, "schema");
}

/* ---- schemas ---- */

/* Splits a JSON pointer into its tokens. "%" is escaped first, because reference_tokens decodes
 * percent escapes. */
static struct vec steps_split(struct arena *a, const char *pointer)
{
	struct str s;

	str_init(&s, a, 3 * strlen(pointer) + 1);
	for (; *pointer; pointer++)
		str_addn(&s, *pointer == '%' ? "%25" : pointer, *pointer == '%' ? 3 : 1);
	return reference_tokens(a, s.ptr);
}

static struct located ref_follow(struct resources *all, struct located s)
{
	const char *ref = json_get_str(s.place.at, "$ref");
	struct located target;

	return ref && resources_resolve(all, s.resource, ref, &target) ? target
								       : (struct located){ 0 };
}

/* Skips schemas that have only a $ref. The compiler removes those, so logged locations have no step
 * for them. */
static struct located aliases_skip(struct resources *all, struct located s, struct site *site)
{
	for (int i = 0; i < SCHEMA_MAX_CHAIN && schema_has_only_ref(all, s); i++) {
		const struct located target = ref_follow(all, s);

		if (!site->schema_is_shared && target.resource && s.resource &&
			target.resource->root == s.resource->root) {
			site->alias = s.place.at;
			site->aliased = target.place.at;
		}
		site->schema_is_shared = true;
		s = target;
	}
	return s;
}

static struct located subtype_find(struct resources *all, struct located s, const char *value)
{
	struct discriminator_table table;

	if (discriminator_read(all, &(struct subtypes){ 0 }, s, &table))
		vec_foreach (const struct selection *, one, &table.selections)
			if (str_eq(one->value, value) && one->named.n == 1) {
				const struct candidate *c = one->named.at[0];

				/* The steps to a nested alternative differ from the document's. */
				return c->parent ? (struct located){ 0 } : c->schema;
			}
	return (struct located){ 0 };
}

/* Descends to the subschema at keyword.name. `name` is NULL for a keyword with a single schema. */
static struct located step_take(
	struct resources *all, struct located s, const char *keyword, const char *name)
{
	const struct json *v = json_get(s.place.at, keyword);

	if (str_eq(keyword, "$ref"))
		return ref_follow(all, s);
	if (str_eq(keyword, "discriminator"))
		return subtype_find(all, s, name);
	if (name)
		v = reference_child(v, name);
	else if (!keyword_has_schema(keyword))
		v = NULL;
	return resources_locate(all, s.resource, (struct place){ .path = "", .at = v });
}

/* Follows the logged schema location from root, and sets ret->schema and ret->use. */
static void steps_follow(
	struct resources *all, const struct json *root, struct vec steps, struct site *ret)
{
	static const char *const same_value_keywords[] = { "$ref", "allOf", "anyOf", "oneOf" };
	struct located s = resources_locate(all, NULL, (struct place){ .path = "", .at = root });
	const struct json *use = root;

	s = aliases_skip(all, s, ret);
	for (size_t i = 0; i < steps.n && s.place.at;) {
		const char *keyword = steps.at[i++];
		/* A keyword with several subschemas is followed by a name or an index, as in
		 * properties/id. */
		const bool has_name = i < steps.n && (keyword_has_schemas(keyword) ||
							     str_eq(keyword, "discriminator"));

		s = step_take(all, s, keyword, has_name ? steps.at[i++] : NULL);
		ret->schema_is_shared |=
			str_eq(keyword, "$ref") || str_eq(keyword, "discriminator");
		/* A step such as properties/id enters a part of the value, so the error is no
		 * longer about a parameter as a whole. */
		if (!str_is_among(keyword, same_value_keywords, ARRAY_LEN(same_value_keywords))) {
			use = s.place.at;
			ret->use_is_shared = ret->schema_is_shared;
			ret->parameter = NULL;
		}
		s = aliases_skip(all, s, ret);
	}
	if (json_is_object(s.place.at)) {
		ret->schema = s.place.at;
		ret->use = use;
	}
}

/* Finds a form field, which is a parameter in Swagger 2, and removes the steps that lead to it. */
static const struct model_parameter *form_field_find(
	struct arena *a, const struct model_operation *op, const char *name, struct vec *steps)
{
	/* The location begins with /properties/NAME, unless the field is missing. */
	if (steps->n >= 2) {
		name = steps->at[1];
		*steps = (struct vec){ .at = steps->at + 2, .n = steps->n - 2 };
	}
	return name ? parameter_find(a, op, arena_printf(a, "formData %s", name)) : NULL;
}

struct site site_find(struct resources *all, const struct model_operation *op, int status,
	const struct json *cause)
{
	struct reader *r = all->r;
	/* Either "request" or "response" names the part, such as "query seats" or a media type. */
	const char *request = json_get_str(cause, "request");
	const char *part = request ? request : text_or_empty(json_get_str(cause, "response"));
	const char *location = json_get_str(cause, "schema");
	const struct json *body = request ? site_request(r, op) : response_find(r, op, status);
	const struct model_parameter *p = parameter_find(r->a, op, request);
	struct vec steps = steps_split(r->a, text_or_empty(location));
	const struct json *schema = body_schema(r, body, part);
	struct site site = { .body = str_eq(request, "body") ? body : NULL };

	/* A part that is neither a parameter nor a declared body may be a Swagger 2 form. */
	if (request && !p && !body)
		p = form_field_find(r->a, op, json_get_str(cause, "member"), &steps);
	/* A parameter has its schema either under its only media type or directly. */
	if (p)
		schema = p->content.at
				 ? json_get(dereference(r, json_first(p->content.at)), "schema")
				 : p->schema.at;
	site.parameter = p;
	site.owner = p ? p->place.at : NULL;
	if (schema && location)
		steps_follow(all, schema, steps, &site);
	return site;
}

/* ---- JSONPath ---- */

/* Prefers single quotes. A text that needs escapes is written as a JSON string, which JSONPath
 * accepts too. */
const char *site_quote(struct arena *a, const char *text)
{
	const char *json = json_text(a, json_string(a, text));

	return strpbrk(json, "\\'") ? json : arena_printf(a, "'%s'", text);
}

static bool name_is_plain(const char *name)
{
	for (const char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && *c != '_')
			return false;
	return *name && !isdigit((unsigned char)*name);
}

void site_index(const struct reader *r, const struct json *parent)
{
	json_foreach (v, parent) {
		const uintptr_t address = (uintptr_t)v;

		if (!json_is_object(v) && !json_is_array(v))
			continue;
		map_set(r->a, r->parents, MAP_KEY(address), (void *)(uintptr_t)parent);
		site_index(r, v);
	}
}

static const char *segment_text(struct arena *a, const struct json *parent, const struct json *v)
{
	size_t i = 0;

	if (!json_is_array(parent))
		return name_is_plain(json_key(v))
			       ? arena_printf(a, ".%s", json_key(v))
			       : arena_printf(a, "[%s]", site_quote(a, json_key(v)));
	/* Select parameters by name, because a generator may change their order. */
	if (json_get_str(v, "name") && json_get_str(v, "in"))
		return arena_printf(a, "[?@.name == %s && @.in == %s]",
			site_quote(a, json_get_str(v, "name")),
			site_quote(a, json_get_str(v, "in")));
	for (const struct json *other = json_first(parent); other && other != v;
		other = json_next(other))
		i++;
	return arena_printf(a, "[%zu]", i);
}

const char *site_path(const struct reader *r, const struct json *v)
{
	const uintptr_t address = (uintptr_t)v;
	const struct json *parent = map_get(r->parents, MAP_KEY(address));

	return parent ? arena_printf(
				r->a, "%s%s", site_path(r, parent), segment_text(r->a, parent, v))
		      : "$";
}
