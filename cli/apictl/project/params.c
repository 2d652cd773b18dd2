/* api_params.yaml: values for one environment, merged into a project before it is sent. */
#include <stdlib.h>
#include <string.h>

#include "cli/apictl/local/path.h"
#include "cli/apictl/project/folder.h"
#include "cli/apictl/project/variables.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "portal/project/archive.h"

#define PARAMS "api_params.yaml"

/* Removes api_params.yaml from the project and returns it. The file must not be uploaded, because
 * it may contain the passwords of other environments. */
static const struct archive_file *params_file_take(struct project *p)
{
	const struct archive_file *found = project_file(p, PARAMS);
	size_t n = 0;

	for (size_t i = 0; i < p->files.n; i++)
		if (p->files.at[i] != found)
			p->files.at[n++] = p->files.at[i];
	p->files.n = n;
	return found;
}

/* Reads the first parameter file that exists: the one of --params (`path`), the one inside the
 * project, the one beside the project's folder, or the one in the working directory. Sets *ret to
 * NULL if there is none. */
static bool read_text(struct arena *a, const struct archive_file *inside, const char *folder,
	const char *path, const char **ret, size_t *ret_n, struct err *err)
{
	const char *const places[] = { arena_printf(a, "%s/../" PARAMS, folder), PARAMS };

	*ret = NULL;
	if (path)
		return path_read(a, path, ret, ret_n, err) || err_wrap(err, "--params");
	if (inside) {
		*ret = inside->bytes;
		*ret_n = inside->n;
		return true;
	}
	for (size_t i = 0; i < ARRAY_LEN(places); i++)
		if (path_exists(places[i]))
			return path_read(a, places[i], ret, ret_n, err);
	return true;
}

/* Checks the types of the known fields, because a value of another type would be silently
 * ignored. */
static bool check_types(const struct json *v, const char *file, struct err *err)
{
	static const struct {
		const char *key;
		bool (*is_right)(const struct json *v);
		const char *expected;
	} rows[] = {
		{ "environments", json_is_array, "a list, each entry with a name" },
		{ "endpoints", json_is_object, "the keys production and sandbox" },
		{ "certs", json_is_array, "a list" },
		{ "gatewayEnvironments", json_is_array, "a list" },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const struct json *member = json_get(v, rows[i].key);

		if (member && !json_is_null(member) && !rows[i].is_right(member))
			return err_set(err, ERR_INVALID, "%s: %s has type %s, expected %s", file,
				rows[i].key, json_type_name(member), rows[i].expected);
	}
	return true;
}

static const struct json *environment_find(const struct json *root, const char *environment)
{
	json_foreach (e, json_get(root, "environments"))
		if (str_eq(json_get_str(e, "name"), environment))
			return e;
	return NULL;
}

/* Updates endpointConfig, which api.yaml stores as JSON inside a string. */
static bool set_endpoints(struct arena *a, struct json *api, const struct json *endpoints,
	const char *file, struct err *err)
{
	static const struct {
		const char *in_params;
		const char *in_config;
	} names[] = { { "production", "production_endpoints" },
		{ "sandbox", "sandbox_endpoints" } };
	const char *before = json_get_str(api, "endpointConfig");
	struct json *config =
		str_empty(before) ? json_object(a) : json_parse(a, before, strlen(before), err);

	if (!config)
		return err_wrap(err, "Meta-information/api.yaml: endpointConfig");
	if (!json_is_object(config))
		return err_set(err, ERR_INVALID,
			"Meta-information/api.yaml: endpointConfig has type %s, expected an object as JSON",
			json_type_name(config));
	json_set_str(a, config, "endpoint_type", "http");
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		const struct json *e = json_get(endpoints, names[i].in_params);

		if (!json_is_object(e))
			continue;
		if (str_empty(json_get_str(e, "url")))
			return err_set(err, ERR_INVALID,
				"%s: endpoints.%s has no url: add it, or remove %s", file,
				names[i].in_params, names[i].in_params);
		json_set(a, config, names[i].in_config,
			json_format(a, "{'url':%s,'config':%j}", json_get_str(e, "url"),
				json_get(e, "config")));
	}
	json_set_str(a, api, "endpointConfig", json_text(a, config));
	json_remove(api, "productionUrl");
	json_remove(api, "sandboxUrl");
	return true;
}

/* Copies the backend's credentials. Some of WSO2's examples wrap them in a list with one entry. */
static void set_security(struct arena *a, struct json *api, const struct json *security)
{
	if (json_is_array(security))
		security = json_at(security, 0);
	json_set_bool(a, api, "endpointSecured",
		json_get_bool(security, "enabled", false) ||
			str_eq(json_get_str(security, "enabled"), "true"));
	json_set_bool(a, api, "endpointAuthDigest",
		str_eq_nocase(json_get_str(security, "type"), "digest"));
	json_set_str(a, api, "endpointUTUsername", json_get_str(security, "username"));
	json_set_str(a, api, "endpointUTPassword", json_get_str(security, "password"));
}

/* The base64 text of a certificate in PEM. */
static const char *pem_body(struct arena *a, const char *pem)
{
	const char *begin = strstr(pem, "-----BEGIN CERTIFICATE-----");
	const char *end = begin ? strstr(begin, "-----END") : NULL;
	struct str body;

	if (!end)
		return NULL;
	str_init(&body, a, PATH_MAX_BYTES);
	for (const char *p = begin + strlen("-----BEGIN CERTIFICATE-----"); p < end; p++)
		if (!strchr("\r\n ", *p))
			str_addc(&body, *p);
	return body.ptr;
}

static bool add_certificates(struct arena *a, struct project *p, const char *folder,
	const struct json *certs, struct err *err)
{
	struct json *list = json_array(a);
	const char *text;
	size_t n;

	json_foreach (cert, certs) {
		const char *path = json_get_str(cert, "path");
		const char *body;

		if (!path)
			return err_set(err, ERR_INVALID, PARAMS ": a certificate has no path");
		if (*path != '/' && !path_exists(path))
			path = arena_printf(a, "%s/%s", folder, path);
		if (!path_read(a, path, &text, &n, err))
			return err_wrap(err, PARAMS);
		body = pem_body(a, text);
		if (!body)
			return err_set(err, ERR_INVALID, "%s: expected a certificate in PEM", path);
		json_add(list,
			json_format(a, "{'hostName':%s,'alias':%s,'certificate':%s}",
				json_get_str(cert, json_get(cert, "host") ? "host" : "hostName"),
				json_get_str(cert, "alias"), body));
	}
	if (json_len(list) == 0)
		return true;
	text = yaml_text(a, list);
	project_set_file(a, p, "Meta-information/endpoint_certificates.yaml", text, strlen(text));
	return true;
}

/* Sets *ret to the environment's values with variables expanded, or to NULL if the file has
 * none. */
static bool read_values(struct arena *a, const char *text, size_t n, const char *file,
	const char *environment, struct json **ret, struct err *err)
{
	const struct json *root = yaml_parse(a, text, n, NULL, err);
	const struct json *found;

	*ret = NULL;
	if (!root)
		return err_wrap(err, "%s", file);
	if (!json_is_object(root))
		return err_set(err, ERR_INVALID, "%s: has type %s, expected environments", file,
			json_type_name(root));
	if (!check_types(root, file, err))
		return false;
	found = environment_find(root, environment);
	if (!found)
		return true;
	return check_types(found, file, err) &&
	       (variables_replace_all(a, found, ret, err) || err_wrap(err, "%s", file));
}

bool folder_apply_params(struct arena *a, struct project *p, const char *folder, const char *path,
	const char *environment, struct err *err)
{
	const struct archive_file *inside = params_file_take(p);
	const char *file = path ? path : PARAMS;
	struct json *values = NULL;
	struct json *api;
	const char *text;
	size_t n = 0;

	if (!read_text(a, inside, folder, path, &text, &n, err) ||
		(text && !read_values(a, text, n, file, environment, &values, err)))
		return false;
	if (!values)
		return true;
	api = json_dup(a, p->api);
	if (json_len(json_get(values, "endpoints")) &&
		!set_endpoints(a, api, json_get(values, "endpoints"), file, err))
		return false;
	if (json_len(json_get(values, "security")))
		set_security(a, api, json_get(values, "security"));
	if (json_len(json_get(values, "gatewayEnvironments")))
		json_set(a, api, "environments",
			json_dup(a, json_get(values, "gatewayEnvironments")));
	project_set_api(a, p, api);
	return add_certificates(a, p, folder, json_get(values, "certs"), err);
}
