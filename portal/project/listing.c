/* Builds the catalog's description of an API from its project. */
#include <string.h>

#include "lib/api/document/openapi.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/project/project.h"

static const char *version_substitute(struct arena *a, const char *path, const char *version)
{
	static const char mark[] = "{version}";
	const char *at = strstr(path, mark);

	return at ? arena_printf(
			    a, "%.*s%s%s", (int)(at - path), path, version, at + sizeof(mark) - 1)
		  : path;
}

/* Returns the API's base path. The document takes precedence, because gateways use it, and the
 * context in api.yaml is the fallback. */
static const char *context_of(struct arena *a, const struct project *p)
{
	const char *path = json_get_str(p->document, "x-wso2-basePath");

	if (str_empty(path))
		path = json_get_str(p->document, "basePath");
	if (str_empty(path) || str_eq(path, "/"))
		path = json_get_str(p->api, "context");
	if (str_empty(path))
		path = "/";
	path = version_substitute(a, path, project_version(p));
	return *path == '/' ? path : arena_printf(a, "/%s", path);
}

/* Normalizes a list of strings, a list of objects with a name, or a comma-separated string to a
 * list of names. Returns NULL if there are none. */
static struct json *names_normalize(struct arena *a, const struct json *v)
{
	struct json *list = json_array(a);
	const char *text = json_str(v);

	json_foreach (item, v) {
		const char *name =
			json_is_object(item) ? json_get_str(item, "name") : json_str(item);

		if (!str_empty(name))
			json_add_str(a, list, name);
	}
	while (text && *text) {
		const size_t n = strcspn(text, ",");
		const size_t blanks = strspn(text, " ");
		size_t end = n;

		while (end > blanks && text[end - 1] == ' ')
			end--;
		if (end > blanks)
			json_add_str(a, list, arena_dupn(a, text + blanks, end - blanks));
		text += n;
		text += *text == ',';
	}
	return json_len(list) > 0 ? list : NULL;
}

static const char *visibility_of(const struct project *p)
{
	const char *word = json_get_str(p->api, "visibility");

	if (str_eq_nocase(word, "restricted"))
		return "roles";
	return str_eq_nocase(word, "private") ? "signedIn" : "public";
}

struct json *project_listing(struct arena *a, const struct project *p)
{
	const char *context = context_of(a, p);
	const char *description = json_get_str(p->api, "description");
	const char *provider = json_get_str(json_get(p->api, "id"), "providerName");

	if (str_empty(description))
		description = json_get_str(json_get(p->document, "info"), "description");
	return json_prune(json_format(a,
		"{'title':%s,'version':%s,'context':%s,'description':%s,'provider':%s,'visibility':%s,"
		"'roles':%j,'policies':%j,'tags':%j,'document':%s}",
		project_name(p), project_version(p), context, description, provider,
		visibility_of(p), names_normalize(a, json_get(p->api, "visibleRoles")),
		names_normalize(a, json_get(p->api, "availableTiers")),
		names_normalize(a, json_get(p->api, "tags")),
		json_text(a, openapi_published(a, p->document, context))));
}
