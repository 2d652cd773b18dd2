/* Reads a document's `security` lists, its security schemes, and the extensions that turn
 * authentication off for an operation. */
#ifndef COMPILER_SETTING_SECURITY_H
#define COMPILER_SETTING_SECURITY_H

#include "compiler/openapi/model.h"

/* What a caller sends. Each value is a bit, so that types can form a set. */
enum credential_type {
	CREDENTIALS_UNKNOWN = 0,
	CREDENTIALS_TOKEN = 1 << 0,
	CREDENTIALS_PASSWORD = 1 << 1,
	CREDENTIALS_KEY = 1 << 2,
};

/* Returns the name of the scheme's Security. Invalid names are mapped, so "api_key" becomes
 * "api-key". */
const char *scheme_object_name(struct arena *a, const char *name);

const struct toolkit_security *security_find(const struct toolkit_inputs *in, const char *name);

/* These functions accept NULL. Issued API keys lack scopes, but those in spec.consumers do not. */
bool security_is_key(const struct toolkit_security *s);
bool security_has_consumers(const struct toolkit_security *s);
bool security_lacks_scopes(const struct toolkit_security *s);
enum credential_type security_credential_type(const struct toolkit_security *s);

/* Returns whether the scheme's type is one for tokens, such as oauth2. */
bool scheme_declares_token(const struct model_name *n);

/* An API key in Authorization counts as a token. */
enum credential_type scheme_credential_type(const struct model_name *n);

/* Returns whether the scheme is declared for the caller's token or password. */
bool security_scheme_is_token(const struct model_name *n);

/* Returns NULL if the place has no `security`. */
struct model_security *security_of(struct reader *r, struct place p);

/* Returns whether name i of the list is the only one of its entry. */
bool security_name_is_alone(const struct model_security *list, size_t i);

/* Returns whether a setting opens the operation, even if a narrower one closes it again. */
bool security_is_disabled(struct model *m, const struct model_operation *op);

/* Returns whether the API requires the gateway's credentials for the operation. */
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
