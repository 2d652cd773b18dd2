/* An MCP tool takes one JSON object of arguments. Each parameter of the operation becomes an
 * argument, and so does its body. This file chooses the arguments' keys and media types, and builds
 * the tool's inputSchema. The outputSchema comes from the successful responses. */
#include "compiler/mcp/definition.h"

#include <ctype.h>

#include "compiler/mcp/json_schema.h"
#include "compiler/openapi/parameter.h"
#include "compiler/openapi/reference.h"
#include "compiler/schema/form.h"
#include "compiler/setting/mcp.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define FORM_TYPE "application/x-www-form-urlencoded"

enum {
	MAX_KEY = 56, /* clients allow 64 characters, and a number may follow */
	MAX_OUTPUT_SCHEMAS = 300,
};

struct input {
	struct mcp_argument argument;
	struct place schema;
	const char *description;
};

/* The state while an operation is turned into a tool. If that fails, `why` has the reason. */
struct maker {
	struct reader *r;
	struct resources *all;
	const struct model_operation *op;
	struct mcp_tool *tool;
	struct vec inputs; /* struct input * */
	const char *why;
};

/* Replaces the characters that clients refuse in a name, so "page[size]" becomes "page_size". */
static char *name_make_plain(struct arena *a, const char *text, size_t max)
{
	char *name = arena_alloc(a, max + 1);
	bool has_gap = false;
	size_t n = 0;

	for (const char *c = text; *c && n + has_gap < max; c++) {
		if (!isalnum((unsigned char)*c) && !strchr("_.-", *c)) {
			has_gap = n > 0;
			continue;
		}
		if (has_gap)
			name[n++] = '_';
		name[n++] = *c;
		has_gap = false;
	}
	return name;
}

/* Derives a tool's name from the operationId, or else from the method and path. */
static const char *name_of(struct arena *a, const struct model_operation *op)
{
	const char *name =
		op->id == op->operation_id ? name_make_plain(a, op->id, MCP_MAX_NAME) : "";

	if (*name)
		return name;
	return name_make_plain(a,
		arena_printf(a, "%s %s", str_lower(a, method_name(op->method)), op->template),
		MCP_MAX_NAME);
}

static const char *description_of(struct arena *a, const struct model_operation *op)
{
	const char *summary = json_get_str(op->place.at, "summary");
	const char *text = json_get_str(op->place.at, "description");

	if (str_empty(summary) || (text && str_starts(text, summary)))
		return str_empty(text) ? NULL : text;
	return str_empty(text) ? summary : arena_printf(a, "%s\n\n%s", summary, text);
}

/* ---- media types ---- */

/* How well a media type suits a tool, from worst to best. */
enum media_rank {
	RANK_UNSUITABLE,
	RANK_TEXT,
	RANK_FORM,
	RANK_WILDCARD,
	RANK_OTHER_JSON, /* such as application/problem+json */
	RANK_JSON,
};

struct media {
	const char *type; /* NULL if no media type suits a tool */
	struct place schema;
	enum parameter_style style;
	enum media_rank rank;
};

/* Replaces *best if this media type ranks higher. Ties are broken by name, so the document's order
 * does not matter. */
static void media_consider(
	struct reader *r, const char *key, struct place schema, struct media *best)
{
	const struct span essence = media_essence(span_of(key));
	struct media m = { str_lower(r->a, arena_dupn(r->a, essence.at, essence.n)), schema,
		STYLE_JSON, RANK_UNSUITABLE };

	if (!body_type_ok(m.type))
		return;
	if (str_eq(m.type, "application/json"))
		m.rank = RANK_JSON;
	else if (str_eq(m.type, "*/*") || str_eq(m.type, "application/*"))
		m = (struct media){ "application/json", schema, STYLE_JSON, RANK_WILDCARD };
	else if (strchr(m.type, '*'))
		return;
	else if (media_format_of(span_of(m.type)) == MEDIA_JSON)
		m.rank = RANK_OTHER_JSON;
	else if (str_eq(m.type, FORM_TYPE))
		m = (struct media){ m.type, schema, STYLE_FORM, RANK_FORM };
	else if (str_starts(m.type, "text/") || str_ends(m.type, "xml"))
		m = (struct media){ m.type, { .path = "" }, STYLE_SIMPLE, RANK_TEXT };
	if (m.rank > best->rank || (m.rank > RANK_UNSUITABLE && m.rank == best->rank &&
					   strcmp(m.type, best->type) < 0))
		*best = m;
}

static struct place place_followed(struct reader *r, struct place p)
{
	p.at = reference_followed(r->a, r->root, p.at);
	return p;
}

static struct media media_of_content(struct reader *r, struct place content)
{
	struct media best = { 0 };

	json_foreach (v, json_is_object(content.at) ? content.at : NULL)
		media_consider(r, json_key(v),
			place_get(r, place_followed(r, place_member(r, content, v)), "schema"),
			&best);
	return best;
}

/* Chooses a media type in Swagger 2, which lists the types separately from the schema. */
static struct media media_of_list(struct reader *r, const struct json *types, struct place schema)
{
	struct media best = { 0 };

	json_foreach (v, types)
		if (json_is_str(v))
			media_consider(r, json_str(v), schema, &best);
	if (!json_first(types))
		media_consider(r, "application/json", schema, &best);
	return best;
}

/* ---- arguments ---- */

static struct input *input_add(struct maker *k, struct mcp_argument argument, struct place schema,
	const struct json *described)
{
	const unsigned int types = export_types(k->all, schema);
	struct input *in = arena_alloc(k->r->a, sizeof(*in));

	*in = (struct input){ argument, schema, json_get_str(described, "description") };
	in->argument.takes_list = argument.style != STYLE_JSON && (types & VALUE_ARRAY);
	/* An argument without a name is a whole form, and so takes an object. */
	in->argument.takes_object =
		argument.style != STYLE_JSON &&
		((types & VALUE_OBJECT) || argument.style == STYLE_DEEP_OBJECT ||
			(argument.style == STYLE_FORM && !*argument.name));
	vec_add(k->r->a, &k->inputs, in);
	return in;
}

static void body_add(struct maker *k, struct media m, const struct json *body)
{
	const bool required = json_get_bool(body, "required", false);

	if (!m.type && required)
		k->why = "its body is neither JSON, a URL-encoded form nor text";
	if (!m.type || (k->op->method == METHOD_GET && !required))
		return;
	if (m.style == STYLE_SIMPLE)
		m.schema.at = json_format(k->r->a, "{'type':'string','format':%s}", m.type);
	k->tool->body_type = m.type;
	(void)input_add(k,
		(struct mcp_argument){ .name = "",
			.in = PARAMETER_IN_BODY,
			.style = m.style,
			.explode = m.style == STYLE_FORM,
			.required = required },
		m.schema, body);
}

static bool form_is_possible(const struct maker *k, const struct model_parameter *p)
{
	bool is_listed = !json_first(k->op->consumes.at);

	json_foreach (v, k->op->consumes.at)
		is_listed |= json_is_str(v) && str_starts(json_str(v), FORM_TYPE);
	return is_listed && !str_eq(json_get_str(p->place.at, "type"), "file");
}

/* Adds a parameter as an argument, unless a tool cannot send it. Sets k->why if required form data
 * cannot be sent. */
static void parameter_add(struct maker *k, const struct model_parameter *p)
{
	struct mcp_argument arg = { .name = p->name,
		.in = p->in,
		.style = parameter_style_resolve(p),
		.explode = p->explode,
		.required = p->required };
	struct media m = media_of_content(k->r, p->content);
	const bool is_query = p->in == PARAMETER_IN_QUERYSTRING;

	if (p->in == PARAMETER_IN_BODY) {
		body_add(k, media_of_list(k->r, k->op->consumes.at, p->schema), p->place.at);
		return;
	}
	if (p->in == PARAMETER_UNKNOWN || !*p->name || strlen(p->name) > CONTRACT_MAX_TEXT ||
		(p->in == PARAMETER_IN_PATH &&
			!strstr(k->op->template, arena_printf(k->r->a, "{%s}", p->name))))
		return;
	if ((p->in == PARAMETER_IN_FORM && !form_is_possible(k, p)) ||
		(is_query && m.style != STYLE_FORM)) {
		if (p->required)
			k->why = arena_printf(k->r->a,
				"its parameter \"%.100s\" is not part of a URL-encoded form",
				p->name);
		return;
	}
	if (p->in == PARAMETER_IN_FORM)
		k->tool->body_type = FORM_TYPE;
	if (m.style == STYLE_JSON || is_query) {
		arg.style = m.style;
		arg.explode = is_query;
		arg.name = is_query ? "" : arg.name;
	}
	(void)input_add(k, arg, m.type ? m.schema : p->schema, p->place.at);
}

static bool input_exists(const struct maker *k, enum parameter_in in, const char *name)
{
	vec_foreach (const struct input *, input, &k->inputs)
		if (input->argument.in == in && str_eq(input->argument.name, name))
			return true;
	return false;
}

static void encodings_read(struct maker *k, struct place content)
{
	struct contract_media form = { 0 };

	json_foreach (v, str_eq(k->tool->body_type, FORM_TYPE) ? content.at : NULL)
		if (span_is_nocase(media_essence(span_of(json_key(v))), FORM_TYPE))
			form_read_encodings(
				k->r, place_followed(k->r, place_member(k->r, content, v)), &form);
	k->tool->encodings = form.encodings;
	k->tool->n_encodings = form.n_encodings;
}

static void inputs_read(struct maker *k)
{
	const struct place body = place_followed(k->r, k->op->request_body);

	vec_foreach (const struct model_parameter *, p, &k->op->parameters)
		parameter_add(k, p);
	/* Add the template's parameters that the operation does not declare. */
	for (const char *c = strchr(k->op->template, '{'); c; c = strchr(c + 1, '{')) {
		const char *name = arena_dupn(k->r->a, c + 1, strcspn(c + 1, "}"));
		const struct model_parameter p = parameter_undeclared(k->r, name);

		if (!input_exists(k, PARAMETER_IN_PATH, name))
			parameter_add(k, &p);
	}
	if (body.at && !k->r->swagger2)
		body_add(k, media_of_content(k->r, place_get(k->r, body, "content")), body.at);
	encodings_read(k, place_get(k->r, body, "content"));
}

/* Gives each argument a unique key. The body and the path choose first, so that a new optional
 * parameter renames neither. */
static void keys_choose(struct maker *k)
{
	static const enum parameter_in order[] = { PARAMETER_IN_BODY, PARAMETER_IN_PATH,
		PARAMETER_IN_FORM, PARAMETER_IN_QUERY, PARAMETER_IN_QUERYSTRING,
		PARAMETER_IN_HEADER, PARAMETER_IN_COOKIE };
	struct arena *a = k->r->a;
	struct map taken = { 0 };

	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		vec_foreach (struct input *, in, &k->inputs) {
			const char *place = parameter_in_names[order[i]];
			const char *stem;
			const char *key;

			if (in->argument.in != order[i])
				continue;
			stem = name_make_plain(a, in->argument.name, MAX_KEY);
			if (!*stem || map_get(&taken, span_of(stem)))
				stem = name_make_plain(
					a, arena_printf(a, "%s %s", place, stem), MAX_KEY);
			key = stem;
			for (int n = 2; map_get(&taken, span_of(key)); n++)
				key = arena_printf(a, "%s_%d", stem, n);
			map_set(a, &taken, span_of(key), in);
			in->argument.key = key;
		}
}

static struct json *input_schema_make(struct maker *k)
{
	struct arena *a = k->r->a;
	struct export *e = export_new(a, k->all, EXPORT_REQUEST);
	struct json *root =
		json_format(a, "{'type':'object','properties':{},'additionalProperties':false}");

	vec_foreach (const struct input *, in, &k->inputs)
		export_count(e, in->schema);
	if (export_size(e) > EXPORT_MAX_SCHEMAS) {
		k->why = arena_printf(
			a, "its arguments have more than %d schemas", EXPORT_MAX_SCHEMAS);
		return NULL;
	}
	k->tool->arguments = arena_alloc(a, (k->inputs.n + 1) * sizeof(*k->tool->arguments));
	vec_foreach (const struct input *, in, &k->inputs) {
		struct json *schema =
			export_write_argument(e, in->schema, in->argument.in == PARAMETER_IN_BODY);

		if (!str_empty(in->description))
			json_set_str(a, schema, "description", in->description);
		json_append(a, json_sub(a, root, "properties"), in->argument.key, schema);
		k->tool->arguments[k->tool->n_arguments++] = in->argument;
	}
	export_finish(e, root);
	return root;
}

/* ---- results ---- */

static struct media media_of_response(struct maker *k, struct place response)
{
	const struct place schema = place_get(k->r, response, "schema");

	if (!k->r->swagger2)
		return media_of_content(k->r, place_get(k->r, response, "content"));
	return schema.at && !str_eq(json_get_str(schema.at, "type"), "file")
		       ? media_of_list(k->r, k->op->produces.at, schema)
		       : (struct media){ 0 };
}

/* Returns whether the response may also be JSON lines, or text with another schema. Backends often
 * select these by an argument rather than by Accept. */
static bool response_has_other_form(
	const struct maker *k, const struct json *response, const struct json *schema)
{
	json_foreach (v, k->r->swagger2 ? k->op->produces.at : json_get(response, "content")) {
		const struct span type =
			media_essence(span_of(k->r->swagger2 ? json_str(v) : json_key(v)));

		if (media_format_of(type) == MEDIA_JSON || span_is(type, "text/event-stream"))
			continue;
		if (strstr(type.at, "json") ||
			(!k->r->swagger2 && span_starts_nocase(type, "text/") &&
				!json_equal(json_get(v, "schema"), schema)))
			return true;
	}
	return false;
}

/* Returns the schema that all successful responses share. It is absent if they differ or one is not
 * JSON. */
static struct place success_schema(struct maker *k)
{
	struct place schema = { .path = "" };
	bool is_common = true;
	uint16_t status;

	json_foreach (v, json_is_object(k->op->responses.at) ? k->op->responses.at : NULL) {
		const struct place response =
			place_followed(k->r, place_member(k->r, k->op->responses, v));
		struct media m;

		/* Skip all but successful responses. The range "2XX" is parsed as 2. */
		if (!model_status_parse(json_key(v), &status) || (status != 2 && status / 100 != 2))
			continue;
		m = media_of_response(k, response);
		is_common &= !response_has_other_form(k, response.at, m.schema.at);
		/* Require a concrete JSON type, because a wildcard often means text or files. Two
		 * responses share a schema only if they have the same $ref. */
		is_common &= m.rank > RANK_WILDCARD && m.schema.at &&
			     (!schema.at || (json_get(schema.at, "$ref") &&
						    str_eq(json_get_str(schema.at, "$ref"),
							    json_get_str(m.schema.at, "$ref"))));
		schema = m.schema;
		/* For Accept, choose the JSON type that comes first in alphabetical order. */
		if (m.rank > RANK_WILDCARD &&
			(!k->tool->accept || strcmp(m.type, k->tool->accept) < 0))
			k->tool->accept = m.type;
	}
	schema.at = is_common ? schema.at : NULL;
	return schema;
}

/* Returns the tool's outputSchema, or NULL if it has no type or is too large to be worth its
 * tokens. */
static struct json *output_schema_make(struct maker *k, struct place schema, bool is_enforced)
{
	struct arena *a = k->r->a;
	const unsigned int types = export_types(k->all, schema);
	struct export *e =
		export_new(a, k->all, is_enforced ? EXPORT_ENFORCED_RESPONSE : EXPORT_RESPONSE);
	struct json *root;

	export_count(e, schema);
	if (types == 0 || export_size(e) > MAX_OUTPUT_SCHEMAS)
		return NULL;
	root = export_write(e, schema);
	k->tool->output = types == VALUE_OBJECT ? MCP_OUTPUT_OBJECT : MCP_OUTPUT_WRAPPED;
	if (k->tool->output == MCP_OUTPUT_WRAPPED)
		root = json_format(a, "{'properties':{'result':%j},'required':['result']}", root);
	json_set_str(a, root, "type", "object");
	export_finish(e, root);
	return root;
}

static struct json *hints_make(struct arena *a, enum method method)
{
	const bool is_safe = method & (METHOD_GET | METHOD_QUERY | METHOD_OPTIONS);

	/* Every unsafe method counts as destructive, because even POST may do anything. */
	return json_format(a, "{'readOnlyHint':%b,'destructiveHint':%b,'idempotentHint':%b}",
		is_safe, !is_safe, is_safe || method == METHOD_PUT || method == METHOD_DELETE);
}

struct model_tool *definition_make(const struct model *m, struct resources *all,
	const struct model_operation *op, const char *name, const char *description,
	const char **ret_why)
{
	struct arena *a = all->r->a;
	struct model_tool *t = arena_alloc(a, sizeof(*t));
	struct maker k = { .r = all->r, .all = all, .op = op, .tool = &t->contract };

	t->op = op;
	t->contract = (struct mcp_tool){ .name = name ? name : name_of(a, op),
		.operation_id = op->id,
		.has_last_slash = op->has_last_slash,
		.template = op->template };
	t->definition = json_format(
		a, "{'name':%s,'annotations':%j}", t->contract.name, hints_make(a, op->method));
	json_set_str(
		a, t->definition, "description", description ? description : description_of(a, op));
	inputs_read(&k);
	if (op->method == METHOD_HEAD)
		k.why = "a response to HEAD has no content";
	else if (str_ends(op->template, "/*"))
		k.why = "its path ends with a wildcard";
	else if (k.inputs.n > MCP_MAX_ARGUMENTS)
		k.why = arena_printf(a, "it has more than %d parameters", MCP_MAX_ARGUMENTS);
	if (!k.why) {
		const struct place success = success_schema(&k);
		const bool is_enforced =
			!op->is_mocked &&
			validation_of(&m->contract, &op->contract).responses == VALIDATION_ENFORCE;

		keys_choose(&k);
		json_set(a, t->definition, "inputSchema", input_schema_make(&k));
		if (m->mcp->has_output_schemas)
			json_set(a, t->definition, "outputSchema",
				output_schema_make(&k, success, is_enforced));
	}
	*ret_why = k.why;
	return k.why ? NULL : t;
}
