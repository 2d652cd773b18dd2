/* Builds the catalog's description of an API from its project. */
#include <string.h>

#include "lib/api/document/groups.h"
#include "lib/api/document/hidden.h"
#include "lib/api/document/openapi.h"
#include "lib/api/document/outline.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/project/project.h"

#define HIDDEN "x-apim-hidden"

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
const char *project_context(struct arena *a, const struct project *p)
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

	json_foreach (item, json_is_str(v) ? groups_parse(a, v) : v) {
		const char *name =
			json_is_object(item) ? json_get_str(item, "name") : json_str(item);

		if (!str_empty(name))
			json_add_str(a, list, name);
	}
	return json_len(list) > 0 ? list : NULL;
}

/* Returns NULL if the project names no visibility. */
static const char *visibility_of(const struct project *p)
{
	const char *word = json_get_str(p->api, "visibility");

	if (str_empty(word))
		return NULL;
	if (str_eq_nocase(word, "restricted"))
		return "roles";
	return str_eq_nocase(word, "private") ? "signedIn" : "public";
}

/* ---- hidden operations ---- */

/* Collects the hidden operations (const struct json *) of a path item, and returns whether it has
 * no others. A mark that is not a boolean hides, too. */
static bool path_item_hide(struct arena *a, const struct json *item, struct vec *hidden)
{
	const size_t n_before = hidden->n;
	bool has_visible = false;

	if (!json_is_object(item))
		return false;
	json_foreach (operation, item) {
		if (!json_is_object(operation) || str_starts(json_key(operation), "x-"))
			continue;
		if (json_get(operation, HIDDEN) && json_get_bool(operation, HIDDEN, true))
			vec_add(a, hidden, (void *)(uintptr_t)operation);
		else
			has_visible = true;
	}
	return hidden->n > n_before && !has_visible;
}

/* Returns the hidden operations, and the paths that have no others. */
static struct vec hidden_find(struct arena *a, const struct json *document)
{
	const struct json *paths = json_get(document, "paths");
	struct vec hidden = { 0 };

	if (!json_is_object(paths))
		return hidden;
	json_foreach (path, paths) {
		const struct json *item = json_get(path, "$ref")
						  ? outline_path_item(a, document, json_key(path))
						  : path;

		if (path_item_hide(a, item, &hidden))
			vec_add(a, &hidden, (void *)(uintptr_t)path);
	}
	return hidden;
}

struct json *project_published(struct arena *a, const struct project *p)
{
	const struct vec hidden = hidden_find(a, p->document);

	return openapi_published(a, hidden_remove(a, p->document, &hidden), project_context(a, p));
}

/* ---- the listing ---- */

static bool visibility_is_known(const struct json *v)
{
	static const char *const words[] = { "", "public", "private", "restricted" };

	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (str_eq_nocase(json_str(v), words[i]))
			return true;
	return !v || json_is_null(v);
}

bool project_check_restrictions(struct arena *a, const struct project *p, struct err *err)
{
	const struct json *visibility = json_get(p->api, "visibility");
	const struct json *roles = json_get(p->api, "visibleRoles");
	const struct vec hidden = hidden_find(a, p->document);

	if (!visibility_is_known(visibility))
		return err_set(err, ERR_INVALID,
			"visibility is %.50s: use public, private or restricted",
			json_text(a, visibility));
	if (roles && !json_is_null(roles) && !json_is_str(roles) &&
		(!json_is_array(roles) || json_len(names_normalize(a, roles)) != json_len(roles)))
		return err_set(err, ERR_INVALID,
			"visibleRoles is %.100s: use a list of groups, such as [\"hr\"]",
			json_text(a, roles));
	vec_foreach (const struct json *, v, &hidden)
		if (json_get(v, HIDDEN) && !json_is_bool(json_get(v, HIDDEN)))
			return err_set(err, ERR_INVALID,
				HIDDEN " of an operation is %.50s: use true or false",
				json_text(a, json_get(v, HIDDEN)));
	return true;
}

struct json *project_listing(struct arena *a, const struct project *p)
{
	const char *context = project_context(a, p);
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
		json_text(a, project_published(a, p))));
}
