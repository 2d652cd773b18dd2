#include "compiler/compile/parameter.h"

#include "compiler/openapi/parameter.h"
#include "compiler/openapi/reference.h"
#include "compiler/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct compilation {
	struct reader *r;
	struct schemas *schemas;
	const char *jwt_header;
	bool is_enforced;
};

static void problem_report(const struct compilation *k, struct place p, const char *text)
{
	if (k->is_enforced)
		reader_refuse(k->r, "InvalidParameter", p, "%s", text);
	else
		reader_warn(k->r, "InvalidParameter", p, "%s", text);
}

/* Returns whether a header is exempt from validation. OpenAPI ignores parameters named Accept,
 * Content-Type and Authorization, and the gateway sets the JWT header itself. */
static bool header_is_ignored(const struct compilation *k, const char *name)
{
	return str_eq_nocase(name, "Accept") || str_eq_nocase(name, "Content-Type") ||
	       str_eq_nocase(name, "Authorization") || str_eq_nocase(name, k->jwt_header);
}

/* Locates a path parameter in the template, and sets three indexes. `segment` is the path segment.
 * `slot` is the group of adjacent parameters within that segment. `part` is the position within a
 * group of several parameters, whose size is `n_parts`. For c in "/files/{a}.{b}{c}", all three
 * indexes are 1.
 *
 * Returns false if the template lacks the parameter or the group is too large.
 */
static bool position_find(struct arena *a, const char *template, struct contract_parameter *p)
{
	const char *at = strstr(template, arena_printf(a, "{%s}", p->name));
	uint32_t n_after = 0;

	if (!at)
		return false;
	for (const char *c = template + 1; c < at; c++) {
		if (*c == '/') {
			p->segment++;
			p->slot = 0;
		} else if (*c == '}' && c[1] == '{') {
			p->part++; /* the group continues */
		} else if (*c == '}') {
			p->slot++; /* the group ends */
			p->part = 0;
		}
	}
	/* Count the parameters that follow in the same group. */
	for (const char *end = strchr(at, '}'); end && end[1] == '{'; end = strchr(end + 1, '}'))
		n_after++;
	/* n_parts is 0 for a parameter without an adjacent one. */
	p->n_parts = p->part + n_after > 0 ? p->part + n_after + 1 : 0;
	return p->n_parts <= PARAMETERS_MAX_ADJACENT;
}

/* Sets the style of a parameter with `content`. Returns its schema, which is absent for a media
 * type that the gateway cannot read. */
static struct place content_read(
	struct reader *r, const struct model_parameter *from, struct contract_parameter *to)
{
	struct place media = place_member(r, from->content, json_first(from->content.at));
	const struct span essence = span_trim(span_before(span_of(json_key(media.at)), ';'));
	const char *type = str_lower(r->a, arena_dupn(r->a, essence.at, essence.n));
	const bool is_json = str_ends(type, "/json") || str_ends(type, "+json");
	const bool is_form = from->in == PARAMETER_IN_QUERYSTRING &&
			     str_eq(type, "application/x-www-form-urlencoded");

	to->explode = false;
	to->style = is_json ? STYLE_JSON : is_form ? STYLE_FORM : STYLE_SIMPLE;
	media.at = is_json || is_form || str_eq(type, "text/plain")
			   ? reference_followed(r, media.at)
			   : NULL;
	return place_get(r, media, "schema");
}

/* Returns whether the gateway can validate the schema. Files are excluded, and so are Swagger 2's
 * nested lists, which may have their own collectionFormat. */
static bool schema_is_validated(struct reader *r, struct place schema)
{
	return schema.at && !schema_is_file(r, schema.at) &&
	       !(r->swagger2 &&
		       str_eq(json_get_str(json_get(schema.at, "items"), "type"), "array"));
}

/* Compiles one parameter. Returns false if the gateway does not check it. */
static bool parameter_compile(const struct compilation *k, const struct model_operation *op,
	const struct model_parameter *from, struct contract_parameter *to)
{
	struct place schema = from->schema;
	struct vec places = { 0 };

	if (from->in == PARAMETER_UNKNOWN || strlen(from->name) > CONTRACT_MAX_TEXT)
		problem_report(k, from->place,
			json_get(from->place.at, "$ref")
				? "the $ref has no target, so the parameter cannot be validated; correct it"
				: "cannot be validated; give it a name, and set \"in\" to path, query, header or cookie");
	else if (from->style == STYLE_UNKNOWN)
		problem_report(k, from->place,
			k->r->swagger2
				? "has an unknown collectionFormat; use csv, ssv, tsv, pipes or multi"
				: "has an unknown style; use simple, label, matrix, form, spaceDelimited, pipeDelimited, deepObject or cookie");
	/* Skip the invalid parameters, form fields, bodies and exempt headers. */
	if (from->in == PARAMETER_UNKNOWN || from->in >= PARAMETER_IN_FORM ||
		from->style == STYLE_UNKNOWN || !*from->name ||
		strlen(from->name) > CONTRACT_MAX_TEXT ||
		(from->in == PARAMETER_IN_HEADER && header_is_ignored(k, from->name)))
		return false;
	*to = (struct contract_parameter){ .name = from->name,
		.in = from->in,
		.style = parameter_style_resolve(from),
		.explode = from->explode,
		.required = from->required,
		.allows_empty = from->allows_empty && from->in == PARAMETER_IN_QUERY,
		.schema = SIZE_MAX /* no schema */ };
	if (to->in == PARAMETER_IN_PATH && !position_find(k->r->a, op->template, to))
		return false;
	if (json_is_object(from->content.at) && json_first(from->content.at))
		schema = content_read(k->r, from, to);
	vec_add(k->r->a, &places, &schema);
	if (schema_is_validated(k->r, schema))
		to->schema = schemas_add(k->schemas, k->r, &places, !k->is_enforced);
	return true;
}

/* Operations with the same method and route, such as GET /a/{id} and GET /a/{name}, are joined
 * (document/join.h). op is variant 0, and each of op->twins is another variant with its own
 * parameters. If one variant has none to check, it accepts every call, so no checks are kept. */
void parameters_compile(struct schemas *schemas, const struct toolkit_settings *settings,
	struct model *m, struct model_operation *op)
{
	const struct compilation k = { &m->reader, schemas, settings->jwt_header,
		validation_of(&m->contract, &op->contract).requests == VALIDATION_ENFORCE };
	size_t max = op->parameters.n;
	struct contract_parameter *list;
	bool accepts_all = false;
	size_t n = 0;

	vec_foreach (const struct model_operation *, twin, &op->twins)
		max += twin->parameters.n;
	list = arena_alloc(k.r->a, (max + 1) * sizeof(*list));
	for (size_t i = 0; i <= op->twins.n; i++) {
		const struct model_operation *one = i == 0 ? op : op->twins.at[i - 1];
		const size_t before = n;

		vec_foreach (const struct model_parameter *, p, &one->parameters)
			if (parameter_compile(&k, one, p, &list[n]))
				list[n++].variant = (uint32_t)i;
		if (n == before)
			accepts_all = true;
	}
	op->contract.parameters = list;
	op->contract.n_parameters = accepts_all ? 0 : n;
}
