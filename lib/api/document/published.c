#include "lib/api/document/published.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define GZIP_IN_BASE64 "H4sI" /* the first three bytes of a gzip file, in base64 */

enum {
	/* Allows for a YAML document of 10 MiB, which is larger as JSON. */
	MAX_UNPACKED = 16 * 1024 * 1024,
};

/* The kind of keys that an object has, which decides how it is filtered. */
enum members {
	FIELDS,	  /* fields of the OpenAPI specification, and extensions */
	NAMES,	  /* names that the author chose; each value has FIELDS */
	PATHS,	  /* names that begin with a slash, and extensions */
	CODES,	  /* status codes of responses, and extensions */
	CALLBACK, /* names of callbacks; each value has NAMES */
	DATA,	  /* arbitrary data, which is copied unchanged */
};

/* The kind of keys in the value of each field. Other fields of the specification contain FIELDS. */
static const struct {
	const char *field;
	enum members members;
} values[] = {
	{ "paths", PATHS },
	{ "webhooks", NAMES },
	{ "pathItems", NAMES },
	{ "callbacks", CALLBACK },
	{ "responses", CODES },
	{ "parameters", NAMES },
	{ "requestBodies", NAMES },
	{ "headers", NAMES },
	{ "links", NAMES },
	{ "content", NAMES },
	{ "mediaTypes", NAMES },
	{ "encoding", NAMES },
	{ "schemas", NAMES },
	{ "definitions", NAMES },
	{ "$defs", NAMES },
	{ "properties", NAMES },
	{ "patternProperties", NAMES },
	{ "dependentSchemas", NAMES },
	{ "securitySchemes", NAMES },
	{ "securityDefinitions", NAMES },
	{ "security", DATA },
	{ "scopes", DATA },
	{ "mapping", DATA },
	{ "example", DATA },
	{ "examples", DATA },
	{ "default", DATA },
	{ "const", DATA },
	{ "enum", DATA },
};

/* These fields are removed: they contain backend addresses, or operations that the gateway does not
 * route. */
static const char *const dropped[] = { "servers", "server", "host", "schemes", "basePath",
	"additionalOperations" };

/* These extensions are kept, because they are meant for readers and their tools. */
static const char *const extensions[] = { "x-auth-type", "x-code-samples", "x-codeSamples",
	"x-deprecated", "x-displayName", "x-enum-descriptions", "x-enum-varnames", "x-enumNames",
	"x-example", "x-examples", "x-logo", "x-nullable", "x-scope", "x-scopes-bindings",
	"x-tagGroups", "x-throttling-tier", "x-wso2-disable-security", "x-wso2-throttling-tier" };

static enum members members_of(const char *field)
{
	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		if (str_eq(field, values[i].field))
			return values[i].members;
	return str_starts(field, "x-") ? DATA : FIELDS;
}

static bool is_kept(const char *key, enum members members)
{
	if (members == PATHS)
		return *key == '/';
	if (members == CODES)
		return !str_starts(key, "x-");
	if (members != FIELDS)
		return true;
	return str_starts(key, "x-") ? str_is_among(key, extensions, ARRAY_LEN(extensions))
				     : !str_is_among(key, dropped, ARRAY_LEN(dropped));
}

static struct json *filtered_copy(struct arena *a, const struct json *v, enum members members)
{
	struct json *copy;

	if (members == DATA || !(json_is_object(v) || json_is_array(v)))
		return json_dup(a, v);
	if (json_is_array(v)) {
		copy = json_array(a);
		json_foreach (item, v) /* such as `parameters` or allOf */
			json_add(copy, filtered_copy(a, item, FIELDS));
		return copy;
	}
	copy = json_object(a);
	json_foreach (m, v) {
		enum members inside = FIELDS;

		if (!is_kept(json_key(m), members))
			continue;
		if (members == FIELDS)
			inside = members_of(json_key(m));
		else if (members == CALLBACK)
			inside = NAMES;
		json_append(a, copy, json_key(m), filtered_copy(a, m, inside));
	}
	return copy;
}

struct json *published_document(struct arena *a, const struct json *root, const char *context)
{
	struct json *copy = filtered_copy(a, root, FIELDS);
	const char *path = str_empty(context) ? "/" : context;

	if (json_get(root, "swagger"))
		json_set_str(a, copy, "basePath", path);
	else
		json_set(a, copy, "servers", json_format(a, "[{'url':%s}]", path));
	return copy;
}

const char *published_pack(struct arena *a, const char *text)
{
	size_t n;
	const char *packed = gzip_pack(a, text, strlen(text), &n);

	return base64_encode(a, packed, n);
}

const char *published_unpack(struct arena *a, const char *stored)
{
	const char *bytes;
	struct err ignored;
	size_t n;

	if (!stored || !str_starts(stored, GZIP_IN_BASE64))
		return stored;
	bytes = base64_decode(a, stored, strlen(stored), &n);
	return bytes && gzip_unpack(a, &bytes, &n, MAX_UNPACKED, &ignored) ? bytes : NULL;
}
