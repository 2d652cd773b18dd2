/* Media types and their parameters (RFC 9110, section 8.3), and the types that a document names. */
#ifndef GATEWAY_CORE_VALIDATE_MEDIA_H
#define GATEWAY_CORE_VALIDATE_MEDIA_H

#include <stdbool.h>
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
	const char *types; /* of a file: "image/png, image/gif"; NULL: any */
};

struct contract_media {
	const char *type; /* lower case, without parameters; may be a range */
	size_t schema;	  /* index into contract.schemas; SIZE_MAX: not validated */
	bool is_json;	  /* whatever its type is */
	struct contract_encoding *encodings;
	size_t n_encodings;
};

enum media_format {
	MEDIA_OTHER,
	MEDIA_JSON,
	MEDIA_FORM, /* URL-encoded */
	MEDIA_MULTIPART,
};

/* "Application/JSON; charset=utf-8" → "Application/JSON" */
struct span media_essence(struct span type);
enum media_format media_format_of(struct span essence);

/* Higher for a more specific range; 0: it does not include the type. */
int media_fit(struct span range, struct span essence);

enum media_parameter {
	MEDIA_PARAMETER_ABSENT,
	MEDIA_PARAMETER_FOUND,
	MEDIA_PARAMETER_AMBIGUOUS, /* repeated, in the form of RFC 2231, or with a backslash */
	MEDIA_PARAMETER_MALFORMED, /* the list is */
};

/* Also reads Content-Disposition. *ret is the value without its quotes. */
enum media_parameter media_parameter_find(struct span header, const char *name, struct span *ret);

/* False: the type names a charset in which a backend would read other characters than ASCII. */
bool media_charset_is_ascii(struct span type);

#endif
