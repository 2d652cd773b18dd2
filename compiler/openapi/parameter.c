#include "compiler/openapi/parameter.h"

#include "compiler/openapi/reference.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_LISTED = 1000, /* parameters in one list; finding duplicates takes quadratic time */
};

static const struct {
	enum parameter_style style;
	const char *name;
	const char *collection_format; /* the equivalent in Swagger 2 */
} styles[] = {
	{ STYLE_SIMPLE, "simple", NULL },
	{ STYLE_FORM, "form", "multi" },
	{ STYLE_MATRIX, "matrix", NULL },
	{ STYLE_LABEL, "label", NULL },
	{ STYLE_SPACE_DELIMITED, "spaceDelimited", "ssv" },
	{ STYLE_PIPE_DELIMITED, "pipeDelimited", "pipes" },
	{ STYLE_TAB_DELIMITED, NULL, "tsv" },
	{ STYLE_DEEP_OBJECT, "deepObject", NULL },
	{ STYLE_COOKIE, "cookie", NULL },
};

/* Reads a parameter's `in`. Returns PARAMETER_UNKNOWN if it is invalid, or if a parameter other
 * than the body has no name. */
static enum parameter_in location_of(const struct json *v)
{
	const char *in = json_get_str(v, "in");

	for (size_t i = 0; in && i < PARAMETER_IN_COUNT; i++)
		if (str_eq(in, parameter_in_names[i]) &&
			(json_get_str(v, "name") || i == PARAMETER_IN_BODY))
			return (enum parameter_in)i;
	return PARAMETER_UNKNOWN;
}

/* Translates OpenAPI 3's `style` (name) or Swagger 2's collectionFormat (format). Without either,
 * returns the default for the parameter's location. */
static enum parameter_style style_of(const char *name, const char *format, enum parameter_in in)
{
	if (!name && (!format || str_eq(format, "csv")))
		return in == PARAMETER_IN_PATH || in == PARAMETER_IN_HEADER ? STYLE_SIMPLE
									    : STYLE_FORM;
	for (size_t i = 0; i < ARRAY_LEN(styles); i++)
		if (name ? str_eq(name, styles[i].name)
			 : str_eq(format, styles[i].collection_format))
			return styles[i].style;
	return STYLE_UNKNOWN;
}

/* Reads a parameter whose `$ref` has already been resolved. */
static struct model_parameter parameter_read(
	struct reader *r, struct place p, const char *name, enum parameter_in in)
{
	const char *format = r->swagger2 ? json_get_str(p.at, "collectionFormat") : NULL;
	const enum parameter_style style = style_of(json_get_str(p.at, "style"), format, in);

	return (struct model_parameter){
		.place = p,
		.name = name ? name : "",
		.in = in,
		.style = style,
		.explode = r->swagger2 ? str_eq(format, "multi")
				       : json_get_bool(p.at, "explode",
						 style == STYLE_FORM || style == STYLE_COOKIE),
		.required = in == PARAMETER_IN_PATH || json_get_bool(p.at, "required", false),
		.allows_empty = json_get_bool(p.at, "allowEmptyValue", false),
		.allows_reserved = json_get_bool(p.at, "allowReserved", false),
		/* In Swagger 2, a parameter with `type` is its own schema. */
		.schema = in != PARAMETER_IN_BODY && json_get(p.at, "type") &&
					  !json_get(p.at, "schema")
				  ? p
				  : place_get(r, p, "schema"),
		.content = place_get(r, p, "content"),
	};
}

static struct model_parameter *entry_read(struct reader *r, struct place p)
{
	struct model_parameter *ret = arena_alloc(r->a, sizeof(*ret));
	const struct json *target = reference_followed(r, p.at);
	const char *ref = json_get_str(p.at, "$ref");

	/* A reference to another file is reported once for the whole document. */
	if (!target && ref && str_starts(ref, "#"))
		reader_warn(r, "UnresolvedReference", p,
			"\"%.100s\" does not exist in this document; correct the $ref", ref);
	p.around = p.at;
	p.at = target ? target : p.at;
	*ret = parameter_read(r, p, json_get_str(target, "name"), location_of(target));
	return ret;
}

static bool parameters_are_same(const struct model_parameter *x, const struct model_parameter *y)
{
	if (x->in != y->in || x->in == PARAMETER_UNKNOWN)
		return false;
	if (x->in == PARAMETER_IN_HEADER)
		return str_eq_nocase(x->name, y->name);
	return x->in == PARAMETER_IN_BODY || str_eq(x->name, y->name);
}

static void parameter_add(struct arena *a, struct vec *list, struct model_parameter *p)
{
	vec_foreach (const struct model_parameter *, existing, list)
		if (parameters_are_same(existing, p))
			return;
	vec_add(a, list, p);
}

struct vec parameters_read(
	struct reader *r, struct place owner, const struct vec *inherited, size_t *total)
{
	const struct place list = place_settle(r, place_get(r, owner, "parameters"));
	const size_t n = json_len(list.at);
	struct vec all = { 0 };
	size_t i = 0;

	*total += n + inherited->n;
	if (n > MAX_LISTED) {
		reader_refuse(r, "LimitExceeded", list,
			"%zu parameters, the limit is %d; remove some", n, MAX_LISTED);
		return all;
	}
	if (*total > PARAMETERS_MAX) {
		reader_refuse(r, "LimitExceeded", (struct place){ .path = "paths", .at = owner.at },
			"the operations have more than %d parameters; split the API",
			PARAMETERS_MAX);
		return all;
	}
	json_foreach (v, list.at)
		parameter_add(r->a, &all, entry_read(r, place_element(r, list, i++, v)));
	vec_foreach (struct model_parameter *, p, inherited)
		parameter_add(r->a, &all, p);
	return all;
}

enum parameter_style parameter_style_resolve(const struct model_parameter *p)
{
	const enum parameter_style s = p->style;

	if (s == STYLE_SPACE_DELIMITED || s == STYLE_PIPE_DELIMITED || s == STYLE_TAB_DELIMITED)
		return s;
	if (p->in == PARAMETER_IN_PATH && (s == STYLE_LABEL || s == STYLE_MATRIX))
		return s;
	if (p->in == PARAMETER_IN_PATH || p->in == PARAMETER_IN_HEADER)
		return STYLE_SIMPLE;
	return s == STYLE_DEEP_OBJECT || s == STYLE_COOKIE ? s : STYLE_FORM;
}

struct model_parameter parameter_of_header(struct reader *r, struct place header)
{
	const char *name = json_key(header.at);

	header.at = reference_followed(r, header.at);
	return parameter_read(r, place_settle(r, header), name, PARAMETER_IN_HEADER);
}

struct model_parameter parameter_undeclared(struct reader *r, const char *name)
{
	const struct place p = { .path = "", .at = json_format(r->a, "{'type':'string'}") };

	return parameter_read(r, p, name, PARAMETER_IN_PATH);
}
