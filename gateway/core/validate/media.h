/* Media types and their parameters (RFC 9110, section 8.3), and the types that a document names. */
#ifndef GATEWAY_CORE_VALIDATE_MEDIA_H
#define GATEWAY_CORE_VALIDATE_MEDIA_H

#include <stddef.h>

#include "gateway/core/validate/style.h"
#include "lib/base/span.h"

enum {
	MEDIA_MAX_ENCODINGS = 1000,
};

/* How one field of a form is written. */
struct contract_encoding {
	const char *name;
	enum parameter_style style;
	bool explode;
	bool allows_empty;
	const char *types; /* a file's allowed types, "image/png, image/gif"; NULL allows any */
};

struct contract_media {
	const char *type; /* lower case, without parameters; may be a range */
	/* Such as ";version=2", if the body declares its type several times. Otherwise NULL. */
	const char *parameters;
	size_t schema; /* an index into contract.schemas, or SIZE_MAX if it is not validated */
	bool is_json;  /* parse the body as JSON, whatever its type is */
	struct contract_encoding *encodings;
	size_t n_encodings;
};

enum media_format {
	MEDIA_OTHER,
	MEDIA_JSON,
	MEDIA_FORM, /* URL-encoded */
	MEDIA_MULTIPART,
};

/* Strips the parameters: "Application/JSON; charset=utf-8" becomes "Application/JSON". */
struct span media_essence(struct span type);
enum media_format media_format_of(struct span essence);

/* Returns how specifically the range matches the type (higher is more specific), or 0 if it does
 * not match. */
int media_fit(struct span range, struct span essence);

enum media_parameter {
	MEDIA_PARAMETER_ABSENT,
	MEDIA_PARAMETER_FOUND,
	MEDIA_PARAMETER_AMBIGUOUS, /* repeated, in the form of RFC 2231, or with a backslash */
	MEDIA_PARAMETER_MALFORMED, /* the list of parameters cannot be parsed */
};

/* Returns the parameters of a header, beginning with the first ";". */
struct span media_parameters(struct span header);

/* Consumes the next of these parameters. *value has no quotes. */
enum media_parameter media_parameter_next(struct span *rest, struct span *name, struct span *value);

enum {
	MEDIA_FIT_NONE = -1,
	MEDIA_FIT_UNCLEAR = -2, /* backends could read the header in different ways */
};

/* Returns the number of declared parameters if the header has them all, and otherwise one of the
 * values above. */
int media_parameters_fit(const char *declared, struct span header);

/* Finds a parameter in a Content-Type or Content-Disposition. *ret is its value without quotes. */
enum media_parameter media_parameter_find(struct span header, const char *name, struct span *ret);

/* Returns whether the type has no charset, or one that is known to be compatible with ASCII. */
bool media_charset_is_ascii(struct span type);

#endif
