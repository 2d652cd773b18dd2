/* Reads a document's `security` lists, its security schemes, and the extensions that turn
 * authentication off for an operation. */
#ifndef COMPILER_SETTING_SECURITY_H
#define COMPILER_SETTING_SECURITY_H

#include "compiler/openapi/model.h"

/* Returns NULL if the place has no `security`. */
struct model_security *security_of(struct reader *r, struct place p);

/* Returns whether name i of the list is the only one of its entry. */
bool security_name_is_alone(const struct model_security *list, size_t i);

bool security_is_required(struct model *m, const struct model_operation *op);

/* Sets scheme, in and place_name from a declared scheme, which may be NULL. */
void security_scheme_read(const struct json *scheme, struct model_name *ret);

/* Adds a list of scopes to *ret, which is kept sorted and free of duplicates. */
void security_scopes_read(struct reader *r, struct place p, struct vec *ret);

/* Returns the operation's scopes (const char *): its x-scope, or else those of s, which may be
 * NULL. */
const struct vec *security_scopes_of(
	struct reader *r, struct place operation, const struct model_security *s);

/* Returns components.securitySchemes, or securityDefinitions in Swagger 2. */
struct place security_schemes_place(struct reader *r);
/* Returns the declaration of one scheme, with its $ref resolved. */
struct place security_scheme_declared(struct reader *r, const char *name);

bool security_key_header_is_invalid(const struct model_name *n);

/* Checks x-wso2-application-security. */
void security_check_types(struct reader *r, struct place p);

/* Returns where the scheme expects an API key, which is the header api_key if it names no place. */
struct key_location security_key_location(struct arena *a, const struct model_name *n);

bool key_locations_are_equal(struct key_location x, struct key_location y);

/* Returns whether the scheme is an API key in Authorization, as which Swagger 2 declares tokens. */
bool security_scheme_may_be_token(const struct model_name *n);

#endif
