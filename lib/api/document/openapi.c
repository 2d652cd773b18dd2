#include "lib/api/document/openapi.h"

#include "lib/base/attr.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns whether a member may be published. Extensions need to be on an allowlist, because an
 * unknown one could contain a password. */
static bool member_is_public(const char *key)
{
	static const char *const shown[] = { "x-auth-type", "x-scope", "x-throttling-tier",
		"x-wso2-throttling-tier", "x-wso2-disable-security", "x-wso2-auth-header" };
	static const char *const addresses[] = { "host", "schemes", "basePath", "servers" };

	for (size_t i = 0; i < ARRAY_LEN(shown); i++)
		if (str_eq(key, shown[i]))
			return true;
	for (size_t i = 0; i < ARRAY_LEN(addresses); i++)
		if (str_eq(key, addresses[i]))
			return false;
	return !str_starts(key, "x-");
}

/* Copies an object without the members that must not be published. Nested objects are filtered too,
 * `depth` levels down. */
static struct json *filtered_copy(struct arena *a, const struct json *v, int depth)
{
	struct json *copy;

	if (!json_is_object(v))
		return json_dup(a, v);
	copy = json_object(a);
	json_foreach (item, v)
		if (member_is_public(json_key(item)))
			json_append(a, copy, json_key(item),
				depth > 0 ? filtered_copy(a, item, depth - 1) : json_dup(a, item));
	return copy;
}

struct json *openapi_published(struct arena *a, const struct json *document, const char *base_path)
{
	struct json *copy = filtered_copy(a, document, 0);
	const struct json *members = json_get(document, "paths");
	struct json *paths = json_object(a);

	if (json_is_object(members))
		json_foreach (item, members)
			json_append(a, paths, json_key(item), filtered_copy(a, item, 1));
	json_set(a, copy, "paths", paths);
	if (json_get(document, "swagger"))
		json_set_str(a, copy, "basePath", base_path);
	else
		json_set(a, copy, "servers", json_format(a, "[{'url':%s}]", base_path));
	return copy;
}
