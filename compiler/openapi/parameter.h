/* Reads OpenAPI parameters. Response headers are read here too, because they have the same form. */
#ifndef COMPILER_OPENAPI_PARAMETER_H
#define COMPILER_OPENAPI_PARAMETER_H

#include "compiler/openapi/model.h"

/* Returns the parameters (struct model_parameter *) of `owner`, which is a path item or an
 * operation. The `inherited` parameters follow, unless they are overridden. *total counts all
 * parameters of the document, to enforce a limit. */
struct vec parameters_read(
	struct reader *r, struct place owner, const struct vec *inherited, size_t *total);

/* Returns the parameter's style, or the default of its location if the style is not valid there. */
enum parameter_style parameter_style_resolve(const struct model_parameter *p);

struct model_parameter parameter_of_header(struct reader *r, struct place header);

/* Returns the implicit declaration of a path parameter, which accepts any string. */
struct model_parameter parameter_undeclared(struct reader *r, const char *name);

#endif
