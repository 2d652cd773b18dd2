/* Decodes parameters and form fields according to OpenAPI's `style` and `explode`.
 *
 * Some backends also read "Seats", "seats[]" or a second "seats" as the field "seats". Every such
 * name=value pair is therefore either validated as part of the field or reported as a violation.
 */
#ifndef GATEWAY_CORE_VALIDATE_STYLE_H
#define GATEWAY_CORE_VALIDATE_STYLE_H

#include "gateway/core/validate/decoder.h"

enum parameter_style {
	/* A form field without a style. It is read as `form` with explode, as deepObject or as
	 * JSON. */
	STYLE_UNKNOWN,
	STYLE_SIMPLE,
	STYLE_FORM,
	STYLE_MATRIX,
	STYLE_LABEL,
	STYLE_SPACE_DELIMITED,
	STYLE_PIPE_DELIMITED,
	STYLE_TAB_DELIMITED, /* Swagger 2 */
	STYLE_DEEP_OBJECT,
	STYLE_COOKIE, /* as `form`, without escapes */
	STYLE_JSON,   /* `content` with a JSON type */
	STYLE_COUNT,
};

/* The names of the styles in a contract. The entry of STYLE_UNKNOWN is NULL. */
extern const char *const style_names[STYLE_COUNT];

struct style_field {
	struct span name;
	enum parameter_style style;
	bool explode;
	bool allows_empty;	     /* "name=" is valid, whatever the schema is */
	const struct schema *schema; /* NULL accepts any text */
};

enum field_state {
	FIELD_ABSENT,
	FIELD_FOUND,
	FIELD_MISSPELT,	 /* it was sent only under another spelling, such as "Seats" */
	FIELD_EMPTY,	 /* it is empty, which allows_empty permits */
	FIELD_MALFORMED, /* see decoder.problem */
};

/* Marks the pairs with the field's names. Call it for all fields before decoding the first. */
void field_claim(struct decoder *d, struct pairs pairs, const struct style_field *f);

enum field_state field_decode(
	struct decoder *d, struct pairs pairs, const struct style_field *f, struct value *ret);

/* Decodes the text of a path parameter. */
bool segment_decode(
	struct decoder *d, struct span text, const struct style_field *f, struct value *ret);

/* Decodes a whole URL-encoded form into an object. `encodings` lists the fields that have a style;
 * their schemas are taken from s. On failure, the reason is in d->violations. */
bool form_decode(struct decoder *d, struct span text, const struct schema *s,
	const struct style_field *encodings, size_t n_encodings, struct value *ret) MUST_CHECK;

#endif
