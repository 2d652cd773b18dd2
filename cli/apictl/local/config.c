#include "cli/apictl/local/config.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/apictl/local/path.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/http/url.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

bool config_path(struct arena *a, const char *name, const char **ret, struct err *err)
{
	const char *home = getenv("HOME");

	if (str_empty(home))
		return err_set(err, ERR_INVALID,
			"HOME is not set: set it, because apictl keeps its files there");
	*ret = arena_printf(a, "%s/.wso2apictl/%s", home, name);
	return true;
}

/* ---- main_config.yaml ---- */

static struct json *defaults(struct arena *a, const char *export_directory)
{
	return json_format(a,
		"{'config':{'http_request_timeout':10000,'export_directory':%s,'kubernetes_mode':%b,"
		"'token_type':'JWT'},'environments':{}}",
		export_directory, false);
}

/* Validates the file's structure, so that a later write does not discard content that we cannot
 * read. */
static bool check_members(const struct config *c, struct err *err)
{
	static const char *const keys[] = { "config", "environments" };

	if (!json_is_object(c->root))
		return err_set(err, ERR_INVALID,
			"%s: has type %s, expected the keys config and environments", c->path,
			json_type_name(c->root));
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		const struct json *v = json_get(c->root, keys[i]);

		if (v && !json_is_null(v) && !json_is_object(v))
			return err_set(err, ERR_INVALID,
				"%s: %s has type %s, expected a mapping such as \"name: value\"",
				c->path, keys[i], json_type_name(v));
	}
	return true;
}

bool config_read(struct arena *a, struct config *ret, struct err *err)
{
	const char *exported = NULL;
	const char *text;
	size_t n;

	if (!config_path(a, "main_config.yaml", &ret->path, err) ||
		!config_path(a, "exported", &exported, err))
		return false;
	ret->root = defaults(a, exported);
	if (!path_exists(ret->path))
		return true;
	if (!path_read(a, ret->path, &text, &n, err))
		return false;
	ret->root = yaml_parse(a, text, n, NULL, err);
	if (!ret->root)
		return err_wrap(err, "%s: correct or remove it", ret->path);
	return check_members(ret, err);
}

bool config_write(struct arena *a, const struct config *c, struct err *err)
{
	const char *text = yaml_text(a, c->root);

	return path_write(a, c->path, text, strlen(text), 0644, err);
}

/* ---- environments ---- */

bool url_is_http(struct arena *a, const char *text)
{
	struct url url;

	return url_parse(a, text, &url) &&
	       (str_eq(url.scheme, "http") || str_eq(url.scheme, "https"));
}

const char *url_base(struct arena *a, const char *url)
{
	static const char *const paths[] = { "/client-registration", "/api/am/" };
	size_t n;

	if (str_empty(url))
		return NULL;
	n = strlen(url);
	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		const char *at = strstr(url, paths[i]);

		if (at && (size_t)(at - url) < n)
			n = (size_t)(at - url);
	}
	while (n > 0 && url[n - 1] == '/')
		n--;
	return arena_dupn(a, url, n);
}

/* Returns the base URL stored under `key`, as WSO2's apictl 3.1 names it, or else under old_key,
 * its name in 3.0. */
static const char *base_url_get(
	struct arena *a, const struct json *e, const char *key, const char *old_key)
{
	const char *url = json_get_str(e, key);

	return url_base(a, str_empty(url) ? json_get_str(e, old_key) : url);
}

/* Returns the token endpoint. A URL without a path is a base URL, and gets the default path. */
static const char *token_url(struct arena *a, const char *url, const char *apim)
{
	struct url parts;

	if (url_parse(a, url, &parts) && !str_eq(parts.path, "/"))
		return url;
	url = str_empty(url) ? apim : url_base(a, url);
	return url ? arena_printf(a, "%s/oauth2/token", url) : NULL;
}

static bool check_urls(
	struct arena *a, const struct config *c, const struct environment *e, struct err *err)
{
	const char *const urls[] = { e->publisher, e->devportal, e->registration, e->admin,
		e->token };

	for (size_t i = 0; i < ARRAY_LEN(urls); i++) {
		if (!urls[i])
			return err_set(err, ERR_INVALID,
				"%s: environment \"%s\" has no apim: add the portal's URL", c->path,
				e->name);
		if (!url_is_http(a, urls[i]))
			return err_set(err, ERR_INVALID,
				"%s: environment \"%s\" has the URL \"%s\": expected one such as "
				"https://wso2apim:32001",
				c->path, e->name, urls[i]);
	}
	return true;
}

bool config_environment(struct arena *a, const struct config *c, const char *name,
	struct environment *ret, struct err *err)
{
	const struct json *e = json_get(json_get(c->root, "environments"), name);
	const char *token = json_get_str(e, "token");
	const char **const parts[] = { &ret->registration, &ret->publisher, &ret->devportal,
		&ret->admin };

	if (!e)
		return err_set(err, ERR_NOT_FOUND,
			"environment \"%s\" does not exist: add it with 'apictl add-env -e %s --apim=URL'",
			name, name);
	*ret = (struct environment){
		.name = name,
		.apim = base_url_get(a, e, "apim", "api_manager_endpoint"),
		.registration = base_url_get(a, e, "registration", "registration_endpoint"),
		.publisher = base_url_get(a, e, "publisher", "api_list_endpoint"),
		.devportal = base_url_get(a, e, "devportal", "application_list_endpoint"),
		.admin = base_url_get(a, e, "admin", "admin_endpoint"),
	};
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		/* A part without a URL of its own uses the portal's base URL. */
		if (!*parts[i])
			*parts[i] = ret->apim;
	ret->token = token_url(
		a, str_empty(token) ? json_get_str(e, "token_endpoint") : token, ret->apim);
	return check_urls(a, c, ret, err);
}

/* ---- keys.json ---- */

static bool read_keys(struct arena *a, const char **ret_path, struct json **ret, struct err *err)
{
	const char *text;
	size_t n;

	*ret = json_object(a);
	*ret_path = "keys.json";
	if (!config_path(a, "keys.json", ret_path, err))
		return false;
	if (!path_exists(*ret_path))
		return true;
	(void)chmod(*ret_path, 0600); /* WSO2's apictl leaves it world-readable */
	if (!path_read(a, *ret_path, &text, &n, err))
		return false;
	*ret = json_parse(a, text, n, err);
	if (*ret && !json_is_object(*ret))
		return err_set(err, ERR_INVALID,
			"%s: has type %s: remove it and run apictl login again", *ret_path,
			json_type_name(*ret));
	return *ret || err_wrap(err, "%s: remove it and run apictl login again", *ret_path);
}

static const char *credential_decode(struct arena *a, const struct json *keys, const char *key)
{
	const char *text = json_get_str(keys, key);
	size_t n;

	return text ? base64_decode(a, text, strlen(text), &n) : NULL;
}

bool config_credentials(
	struct arena *a, const char *environment, struct credentials *ret, struct err *err)
{
	const char *path;
	const struct json *keys;
	struct json *root;

	if (!read_keys(a, &path, &root, err))
		return false;
	keys = json_get(json_get(root, "environments"), environment);
	*ret = (struct credentials){
		.username = credential_decode(a, keys, "username"),
		.password = credential_decode(a, keys, "password"),
		.client_id = credential_decode(a, keys, "clientId"),
		.client_secret = credential_decode(a, keys, "clientSecret"),
	};
	if (!ret->username || !ret->password || !ret->client_id || !ret->client_secret)
		*ret = (struct credentials){ NULL };
	return true;
}

static const char *credential_encode(struct arena *a, const char *text)
{
	return base64_encode(a, text, strlen(text));
}

bool config_set_credentials(
	struct arena *a, const char *environment, const struct credentials *c, struct err *err)
{
	struct json *environments;
	struct json *root;
	const char *path;
	const char *text;

	if (!read_keys(a, &path, &root, err))
		return false;
	environments = json_sub(a, root, "environments");
	if (c)
		json_set(a, environments, environment,
			json_format(a,
				"{'username':%s,'password':%s,'clientId':%s,'clientSecret':%s}",
				credential_encode(a, c->username),
				credential_encode(a, c->password),
				credential_encode(a, c->client_id),
				credential_encode(a, c->client_secret)));
	else
		json_remove(environments, environment);
	text = json_pretty(a, root);
	return path_write(a, path, text, strlen(text), 0600, err);
}
