#include "api-svc/follow/response.h"

#include "compiler/bundle.h"
#include "compiler/extension.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_PREFIX = 256,
};

static const char *setting_remedy(struct arena *a, const char *extension, bool is_root)
{
	struct model m = { 0 };

	extensions_attach(&m);
	if (str_eq(extension, "x-wso2-production-endpoints"))
		return "set spec.backends";
	for (const struct setting_row *row = m.settings; row < m.settings + m.n_settings; row++)
		if (row->field && str_eq(row->name, extension))
			return arena_printf(a,
				is_root && !str_eq(row->field, "open")
					? "set spec.%s"
					: "set %s in a rule of spec.operations",
				row->field);
	return "add it with an overlay in spec.definition.overlays";
}

/* Returns whether an extension configures the gateway or the portal. x-apim-multi-segment and
 * x-apim-json-types do not, because they only describe the backend. x-scopes-bindings does, because
 * it decides who is granted a scope. */
static bool key_is_setting(const char *key)
{
	if (str_eq(key, "x-apim-multi-segment") || str_eq(key, "x-apim-json-types"))
		return false;
	return extension_is_ours(key) || str_eq(key, "x-scopes-bindings");
}

/* Fails if the document contains a gateway setting. All of it is searched, because a path item may
 * be a $ref to any place in the document. */
static bool settings_are_absent(
	struct arena *a, const struct json *v, bool is_root, struct err *err)
{
	const bool has_user_chosen_keys =
		str_eq(json_key(v), "properties") || str_eq(json_key(v), "headers");

	json_foreach (member, v) {
		const char *key =
			json_is_object(v) && !has_user_chosen_keys ? json_key(member) : NULL;

		if (key && key_is_setting(key))
			return err_set(err, ERR_INVALID,
				"a fetched document must not have the setting %.64s; remove it, and %s",
				key, setting_remedy(a, key, is_root));
		if (!settings_are_absent(a, member, false, err))
			return false;
	}
	return true;
}

static void member_remove(const struct json *object, const char *key)
{
	if (json_get(object, key))
		json_remove((struct json *)(uintptr_t)object, key);
}

/* Removes the server addresses, because generators write the request's or the pod's address
 * there. */
static void servers_remove(const struct json *root)
{
	member_remove(root, "servers");
	member_remove(root, "host");
	member_remove(root, "schemes");
	json_foreach (item, json_get(root, "paths")) {
		member_remove(item, "servers");
		json_foreach (operation, item)
			member_remove(operation, "servers");
	}
}

/* Returns the path of the first server without a final slash, or NULL if it has none. */
static const char *path_prefix(struct arena *a, const struct json *root)
{
	const char *url = json_get_str(json_first(json_get(root, "servers")), "url");
	const char *host = url ? strstr(url, "//") : NULL;
	struct span path = span_of(url ? url : json_get_str(root, "basePath"));

	if (host)
		path = span_of(strchr(host + 2, '/'));
	if (str_ends(path.at, "/"))
		path.n--;
	return path.n > 0 && path.n <= MAX_PREFIX && *path.at == '/'
		       ? arena_dupn(a, path.at, path.n)
		       : NULL;
}

bool response_read(
	struct arena *a, const char *body, struct span stored, struct fetched *ret, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct toolkit_document fetched = { .text = body, .n = strlen(body) };
	struct toolkit_document before = { .text = stored.at, .n = stored.n };
	struct err ignored;

	if (!toolkit_parse(scratch, &fetched, &ignored) ||
		(!json_get(fetched.root, "openapi") && !json_get(fetched.root, "swagger")) ||
		!json_is_object(json_get(fetched.root, "paths"))) {
		err_set(err, ERR_INVALID,
			"the response is not an OpenAPI document with paths, in JSON or YAML; correct the "
			"service, or the path in its annotation");
		return false;
	}
	if (!settings_are_absent(scratch, fetched.root, true, err))
		return false;
	*ret = (struct fetched){ .path_prefix = path_prefix(a, fetched.root) };
	servers_remove(fetched.root);
	ret->sha256 = arena_dup(a, json_sha256(scratch, fetched.root));
	if (stored.n > 0 && toolkit_parse(scratch, &before, &ignored) &&
		json_get(before.root, "paths"))
		ret->stored_sha256 = arena_dup(a, json_sha256(scratch, before.root));
	ret->is_changed = ret->stored_sha256 && !str_eq(ret->sha256, ret->stored_sha256);
	ret->text =
		document_text(a, str_eq(ret->sha256, ret->stored_sha256) ? &before : &fetched, err);
	return ret->text != NULL;
}
