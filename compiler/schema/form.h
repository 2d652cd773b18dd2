/* The fields of URL-encoded and multipart forms. */
#ifndef COMPILER_SCHEMA_FORM_H
#define COMPILER_SCHEMA_FORM_H

#include "compiler/openapi/model.h"

struct contract_media;
struct schemas;

/* OpenAPI 3: sets the encodings from those of a media type's object. */
void form_read_encodings(struct reader *r, struct place media, struct contract_media *ret);

/* Swagger 2: sets the schema and the encodings from the operation's formData parameters. */
void form_read_parameters(struct schemas *all, struct reader *r, const struct model_operation *op,
	bool only_warns, struct contract_media *ret);

#endif
