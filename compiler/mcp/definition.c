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

/* An argument of the tool, with the data for its entry in inputSchema. */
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
	bool has_gap = false; /* characters were skipped, so "_" must precede the next one */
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
	const bool uses_operation_id = op->id == op->operation_id;
	const char *name = uses_operation_id ? name_make_plain(a, op->id, MCP_MAX_NAME) : "";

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
	enum parameter_style style; /* STYLE_JSON, STYLE_FORM, or STYLE_SIMPLE for text */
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
	if (m.rank == RANK_UNSUITABLE)
		return;
	if (m.rank > best->rank || (m.rank == best->rank && strcmp(m.type, best->type) < 0))
		*best = m;
}

static struct place place_followed(struct reader *r, struct place p)
{
	p.at = reference_followed(r, p.at);
	return p;
}

static struct media media_of_content(struct reader *r, struct place content)
{
	struct media best = { 0 };

	if (!json_is_object(content.at))
		return best;
	json_foreach (v, content.at)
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

static struct input *input_add(struct maker *maker, struct mcp_argument argument,
	struct place schema, const struct json *described)
{
	const unsigned int types = export_types(maker->all, schema);
	struct input *in = arena_alloc(maker->r->a, sizeof(*in));

	*in = (struct input){ argument, schema, json_get_str(described, "description") };
	in->argument.takes_list = argument.style != STYLE_JSON && (types & VALUE_ARRAY);
	/* An argument without a name is a whole form, and so takes an object. */
	in->argument.takes_object =
		argument.style != STYLE_JSON &&
		((types & VALUE_OBJECT) || argument.style == STYLE_DEEP_OBJECT ||
			(argument.style == STYLE_FORM && !*argument.name));
	vec_add(maker->r->a, &maker->inputs, in);
	return in;
}

static void body_add(struct maker *maker, struct media m, const struct json *body)
{
	const bool required = json_get_bool(body, "required", false);

	if (!m.type && required)
		maker->why = "its body is neither JSON, a URL-encoded form nor text";
	if (!m.type || (maker->op->method == METHOD_GET && !required))
		return;
	if (m.style == STYLE_SIMPLE)
		m.schema.at = json_format(maker->r->a, "{'type':'string','format':%s}", m.type);
	maker->tool->body_type = m.type;
	(void)input_add(maker,
		(struct mcp_argument){ .name = "",
			.in = PARAMETER_IN_BODY,
			.style = m.style,
			.explode = m.style == STYLE_FORM,
			.required = required },
		m.schema, body);
}

/* Returns whether a formData parameter of Swagger 2 can be sent in a URL-encoded form. An operation
 * without `consumes` accepts such forms. */
static bool form_is_possible(const struct maker *maker, const struct model_parameter *p)
{
	bool accepts_form = !json_first(maker->op->consumes);

	json_foreach (v, maker->op->consumes)
		accepts_form |= json_is_str(v) && str_starts(json_str(v), FORM_TYPE);
	return accepts_form && !str_eq(json_get_str(p->place.at, "type"), "file");
}

/* Adds a parameter as an argument, unless a tool cannot send it. Sets maker->why if required form
 * data cannot be sent. */
static void parameter_add(struct maker *maker, const struct model_parameter *p)
{
	struct mcp_argument arg = { .name = p->name,
		.in = p->in,
		.style = parameter_style_resolve(p),
		.explode = p->explode,
		.required = p->required };
	struct media media = media_of_content(maker->r, p->content);
	/* An `in: querystring` parameter describes the whole query as one form. */
	const bool is_whole_query = p->in == PARAMETER_IN_QUERYSTRING;

	if (p->in == PARAMETER_IN_BODY) {
		body_add(maker, media_of_list(maker->r, maker->op->consumes, p->schema),
			p->place.at);
		return;
	}
	/* Skip invalid parameters, including a path parameter that the template lacks. */
	if (p->in == PARAMETER_UNKNOWN || !*p->name || strlen(p->name) > CONTRACT_MAX_TEXT ||
		(p->in == PARAMETER_IN_PATH &&
			!strstr(maker->op->template, arena_printf(maker->r->a, "{%s}", p->name))))
		return;
	if ((p->in == PARAMETER_IN_FORM && !form_is_possible(maker, p)) ||
		(is_whole_query && media.style != STYLE_FORM)) {
		if (p->required)
			maker->why = arena_printf(maker->r->a,
				"its parameter \"%.100s\" is not part of a URL-encoded form",
				p->name);
		return;
	}
	if (p->in == PARAMETER_IN_FORM)
		maker->tool->body_type = FORM_TYPE;
	/* For a parameter with `content`, the media type decides how it is serialized. */
	if (media.style == STYLE_JSON || is_whole_query) {
		arg.style = media.style;
		arg.explode = is_whole_query;
		arg.name = is_whole_query ? "" : arg.name;
	}
	(void)input_add(maker, arg, media.type ? media.schema : p->schema, p->place.at);
}

static bool input_exists(const struct maker *maker, enum parameter_in in, const char *name)
{
	vec_foreach (const struct input *, input, &maker->inputs)
		if (input->argument.in == in && str_eq(input->argument.name, name))
			return true;
	return false;
}

static void encodings_read(struct maker *maker, struct place content)
{
	struct contract_media form = { 0 };

	if (!str_eq(maker->tool->body_type, FORM_TYPE))
		return;
	json_foreach (v, content.at)
		if (span_is_nocase(media_essence(span_of(json_key(v))), FORM_TYPE))
			form_read_encodings(maker->r,
				place_followed(maker->r, place_member(maker->r, content, v)),
				&form);
	maker->tool->encodings = form.encodings;
	maker->tool->n_encodings = form.n_encodings;
}

static void inputs_read(struct maker *maker)
{
	const struct place body = place_followed(maker->r, maker->op->request_body);

	vec_foreach (const struct model_parameter *, p, &maker->op->parameters)
		parameter_add(maker, p);
	/* Add the template's parameters that the operation does not declare. */
	for (const char *c = strchr(maker->op->template, '{'); c; c = strchr(c + 1, '{')) {
		const char *name = arena_dupn(maker->r->a, c + 1, strcspn(c + 1, "}"));
		const struct model_parameter p = parameter_undeclared(maker->r, name);

		if (!input_exists(maker, PARAMETER_IN_PATH, name))
			parameter_add(maker, &p);
	}
	if (body.at && !maker->r->swagger2)
		body_add(maker, media_of_content(maker->r, place_get(maker->r, body, "content")),
			body.at);
	encodings_read(maker, place_get(maker->r, body, "content"));
}

/* Gives each argument a unique key. The body and the path choose first, so that a new optional
 * parameter renames neither. */
static void keys_choose(struct maker *maker)
{
	static const enum parameter_in order[] = { PARAMETER_IN_BODY, PARAMETER_IN_PATH,
		PARAMETER_IN_FORM, PARAMETER_IN_QUERY, PARAMETER_IN_QUERYSTRING,
		PARAMETER_IN_HEADER, PARAMETER_IN_COOKIE };
	struct arena *a = maker->r->a;
	struct map taken = { 0 };

	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		vec_foreach (struct input *, in, &maker->inputs) {
			const char *place = parameter_in_names[order[i]];
			const char *stem;
			const char *key;

			if (in->argument.in != order[i])
				continue;
			/* For the query parameter "id", try "id", "query_id", "query_id_2" and so
			 * on. */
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

static struct json *input_schema_make(struct maker *maker)
{
	struct arena *a = maker->r->a;
	struct export *e = export_new(a, maker->all, EXPORT_REQUEST);
	struct json *root =
		json_format(a, "{'type':'object','properties':{},'additionalProperties':false}");

	vec_foreach (const struct input *, in, &maker->inputs)
		export_count(e, in->schema);
	if (export_size(e) > EXPORT_MAX_SCHEMAS) {
		maker->why = arena_printf(
			a, "its arguments have more than %d schemas", EXPORT_MAX_SCHEMAS);
		return NULL;
	}
	maker->tool->arguments =
		arena_alloc(a, (maker->inputs.n + 1) * sizeof(*maker->tool->arguments));
	vec_foreach (const struct input *, in, &maker->inputs) {
		struct json *schema =
			export_write_argument(e, in->schema, in->argument.in == PARAMETER_IN_BODY);

		if (!str_empty(in->description))
			json_set_str(a, schema, "description", in->description);
		json_append(a, json_sub(a, root, "properties"), in->argument.key, schema);
		maker->tool->arguments[maker->tool->n_arguments++] = in->argument;
	}
	export_finish(e, root);
	return root;
}

/* ---- results ---- */

static struct media media_of_response(struct maker *maker, struct place response)
{
	const struct place schema = place_get(maker->r, response, "schema");

	if (!maker->r->swagger2)
		return media_of_content(maker->r, place_get(maker->r, response, "content"));
	return schema.at && !str_eq(json_get_str(schema.at, "type"), "file")
		       ? media_of_list(maker->r, maker->op->produces, schema)
		       : (struct media){ 0 };
}

/* Returns whether the response may also be JSON lines, or text with another schema. Backends often
 * select these by an argument rather than by Accept. */
static bool response_has_other_format(
	const struct maker *maker, const struct json *response, const struct json *schema)
{
	const struct json *types =
		maker->r->swagger2 ? maker->op->produces : json_get(response, "content");

	json_foreach (v, types) {
		const struct span type =
			media_essence(span_of(maker->r->swagger2 ? json_str(v) : json_key(v)));

		if (media_format_of(type) == MEDIA_JSON || span_is(type, "text/event-stream"))
			continue;
		if (strstr(type.at, "json") ||
			(!maker->r->swagger2 && span_starts_nocase(type, "text/") &&
				!json_equal(json_get(v, "schema"), schema)))
			return true;
	}
	return false;
}

static bool schemas_have_same_ref(const struct json *x, const struct json *y)
{
	return json_get(x, "$ref") && str_eq(json_get_str(x, "$ref"), json_get_str(y, "$ref"));
}

/* Returns the schema that all successful responses share. It is absent if they differ or one is not
 * JSON. Also chooses the tool's Accept header. */
static struct place success_schema(struct maker *maker)
{
	struct place schema = { .path = "" };
	bool is_common = true;
	uint16_t status;

	if (!json_is_object(maker->op->responses.at))
		return schema;
	json_foreach (v, maker->op->responses.at) {
		const struct place response =
			place_followed(maker->r, place_member(maker->r, maker->op->responses, v));
		struct media m;

		/* Skip all but successful responses. The range "2XX" is parsed as 2. */
		if (!model_status_parse(json_key(v), &status) || (status != 2 && status / 100 != 2))
			continue;
		m = media_of_response(maker, response);
		is_common &= !response_has_other_format(maker, response.at, m.schema.at);
		/* Require a concrete JSON type, because a wildcard often means text or files. */
		is_common &= m.rank > RANK_WILDCARD && m.schema.at;
		if (schema.at && !schemas_have_same_ref(schema.at, m.schema.at))
			is_common = false;
		schema = m.schema;
		/* For Accept, choose the JSON type that comes first in alphabetical order. */
		if (m.rank > RANK_WILDCARD &&
			(!maker->tool->accept || strcmp(m.type, maker->tool->accept) < 0))
			maker->tool->accept = m.type;
	}
	schema.at = is_common ? schema.at : NULL;
	return schema;
}

/* Returns the tool's outputSchema, or NULL if it has no type or is too large to be worth its
 * tokens. */
static struct json *output_schema_make(struct maker *maker, struct place schema, bool is_enforced)
{
	struct arena *a = maker->r->a;
	const unsigned int types = export_types(maker->all, schema);
	struct export *e =
		export_new(a, maker->all, is_enforced ? EXPORT_ENFORCED_RESPONSE : EXPORT_RESPONSE);
	struct json *root;

	export_count(e, schema);
	if (types == 0 || export_size(e) > MAX_OUTPUT_SCHEMAS)
		return NULL;
	root = export_write(e, schema);
	/* MCP requires an object, so any other value is wrapped as {"result": value}. */
	maker->tool->output = types == VALUE_OBJECT ? MCP_OUTPUT_OBJECT : MCP_OUTPUT_WRAPPED;
	if (maker->tool->output == MCP_OUTPUT_WRAPPED)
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
	struct maker maker = { .r = all->r, .all = all, .op = op, .tool = &t->contract };

	t->op = op;
	t->contract = (struct mcp_tool){ .name = name ? name : name_of(a, op),
		.operation_id = op->id,
		.has_last_slash = op->has_last_slash,
		.template = op->template };
	t->definition = json_format(
		a, "{'name':%s,'annotations':%j}", t->contract.name, hints_make(a, op->method));
	json_set_str(
		a, t->definition, "description", description ? description : description_of(a, op));
	inputs_read(&maker);
	if (op->method == METHOD_HEAD)
		maker.why = "a response to HEAD has no content";
	else if (str_ends(op->template, "/*"))
		maker.why = "its path ends with a wildcard";
	else if (maker.inputs.n > MCP_MAX_ARGUMENTS)
		maker.why = arena_printf(a, "it has more than %d parameters", MCP_MAX_ARGUMENTS);
	if (!maker.why) {
		const struct place success = success_schema(&maker);
		const bool is_enforced =
			!op->is_mocked &&
			validation_of(&m->contract, &op->contract).responses == VALIDATION_ENFORCE;

		keys_choose(&maker);
		json_set(a, t->definition, "inputSchema", input_schema_make(&maker));
		if (m->mcp->has_output_schemas)
			json_set(a, t->definition, "outputSchema",
				output_schema_make(&maker, success, is_enforced));
	}
	*ret_why = maker.why;
	return maker.why ? NULL : t;
}
