#include "compiler/schema/form.h"

#include "compiler/schema/schema.h"
#include "gateway/core/validate/media.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static int encodings_compare(const void *x, const void *y)
{
	const struct contract_encoding *p = x;
	const struct contract_encoding *q = y;

	return strcmp(p->name, q->name);
}

static enum parameter_style style_read(struct reader *r, struct place encoding)
{
	static const enum parameter_style styles[] = { STYLE_FORM, STYLE_SPACE_DELIMITED,
		STYLE_PIPE_DELIMITED, STYLE_DEEP_OBJECT };
	const struct place p = place_get(r, encoding, "style");

	if (!p.at)
		return json_get(encoding.at, "explode") ? STYLE_FORM : STYLE_UNKNOWN;
	for (size_t i = 0; i < ARRAY_LEN(styles); i++)
		if (str_eq(json_str(p.at), style_names[styles[i]]))
			return styles[i];
	reader_warn(r, "UnknownValue", p,
		"is ignored; write form, spaceDelimited, pipeDelimited or deepObject");
	return STYLE_UNKNOWN;
}

static struct contract_encoding encoding_read(struct reader *r, struct place p)
{
	const char *types = json_get_str(p.at, "contentType");
	const enum parameter_style style = style_read(r, p);

	/* octet-stream is the default for files, and clients send the file's own type instead. */
	if (str_empty(types) || strstr(types, "application/octet-stream"))
		types = NULL;
	return (struct contract_encoding){ .name = json_key(p.at),
		.style = style,
		.explode = json_get_bool(p.at, "explode", style == STYLE_FORM),
		.types = types };
}

void form_read_encodings(struct reader *r, struct place media, struct contract_media *ret)
{
	const struct place all = place_get(r, media, "encoding");

	if (!json_is_object(all.at))
		return;
	if (json_len(all.at) > MEDIA_MAX_ENCODINGS) {
		reader_refuse(r, "LimitExceeded", all, "more than %d encodings; remove some",
			MEDIA_MAX_ENCODINGS);
		return;
	}
	ret->encodings = arena_alloc(r->a, json_len(all.at) * sizeof(*ret->encodings));
	json_foreach (v, all.at)
		ret->encodings[ret->n_encodings++] = encoding_read(r, place_member(r, all, v));
	qsort(ret->encodings, ret->n_encodings, sizeof(*ret->encodings), encodings_compare);
}

void form_read_parameters(struct schemas *all, struct reader *r, const struct model_operation *op,
	bool only_warns, struct contract_media *ret)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct json *properties = json_object(a);
	struct json *required = json_array(a);

	ret->encodings = arena_alloc(r->a, op->parameters.n * sizeof(*ret->encodings));
	vec_foreach (const struct model_parameter *, p, &op->parameters) {
		struct place schema = p->schema.at ? p->schema : p->place;
		struct vec places = { 0 };

		if (p->in != PARAMETER_IN_FORM)
			continue;
		vec_add(a, &places, &schema);
		json_set(a, properties, p->name,
			json_format(a, "{'$ref':%l}",
				(int64_t)schemas_add(all, r, &places, only_warns)));
		/* An empty value yields no member, so such a field cannot be required. */
		if (p->required && !p->allows_empty)
			json_add_str(a, required, p->name);
		ret->encodings[ret->n_encodings++] = (struct contract_encoding){ .name = p->name,
			.style = p->style,
			.explode = p->explode,
			.allows_empty = p->allows_empty };
	}
	ret->schema = schemas_add_lowered(all, r, op->place,
		json_format(a, "{'type':'object','properties':%j,'required':%j}", properties,
			required));
}
