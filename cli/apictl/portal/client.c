#include "cli/apictl/portal/client.h"

#include <limits.h>

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"
#include "cli/apictl/local/path.h"
#include "cli/apictl/local/trust.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/percent.h"
#include "lib/base/version.h"
#include "lib/http/http.h"
#include "lib/http/url.h"
#include "lib/json/json.h"

enum {
	MAX_BODY = 64 * 1024 * 1024,
	MAX_FORM = 64 * 1024,
	DEFAULT_TIMEOUT_MS = 10000,
};

static const char scopes[] = "apim:api_delete apim:api_view apim:app_import_export "
			     "apim:app_owner_change apim:subscribe apim:api_publish "
			     "apim:api_import_export";

void query_add(struct str *path, const char *name, const char *value)
{
	if (!value)
		return;
	str_addf(path, "%c%s=", strchr(path->ptr, '?') ? '&' : '?', name);
	percent_add_component(path, value);
}

/* ---- error messages ---- */

static const char *error_text_of(struct arena *a, const struct str *body)
{
	enum {
		SHOWN = 200
	};
	struct err ignored = { .code = ERR_NONE };
	const struct json *v = json_parse(a, body->ptr, body->len, &ignored);
	const char *const keys[] = { "description", "error_description", "message", "error" };

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (!str_empty(json_get_str(v, keys[i])))
			return json_get_str(v, keys[i]);
	/* An HTML page or unknown JSON would not help in a message. */
	if (v || body->ptr[strspn(body->ptr, " \r\n\t")] == '<')
		return "";
	return arena_printf(a, "%.*s", SHOWN, utf8_repair(a, body->ptr));
}

static const char *status_name(long status)
{
	static const struct {
		long status;
		const char *name;
	} rows[] = { { 400, " Bad Request" }, { 401, " Unauthorized" }, { 403, " Forbidden" },
		{ 404, " Not Found" }, { 409, " Conflict" }, { 413, " Payload Too Large" },
		{ 429, " Too Many Requests" }, { 500, " Internal Server Error" },
		{ 501, " Not Implemented" }, { 503, " Service Unavailable" } };

	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		if (rows[i].status == status)
			return rows[i].name;
	return "";
}

static const char *remedy_for(const struct portal *p, long status, const char *why)
{
	struct arena *a = p->cli->arena;

	if (status >= 300 && status < 400)
		return "; the URL is not that of a portal: see 'apictl list envs'";
	if (status == 401)
		return arena_printf(a, "; sign in again: apictl login %s", p->env.name);
	if (status == 404 && !*why)
		return "; check the URL: apictl list envs";
	if (status >= 500 && status != 501)
		return "; try again later, and see the portal's log";
	return "";
}

static enum err_code status_to_err_code(long status)
{
	if (status == 401 || status == 403)
		return ERR_DENIED;
	if (status == 404)
		return ERR_NOT_FOUND;
	if (status == 409)
		return ERR_CONFLICT;
	return status >= 500 ? ERR_UNAVAILABLE : ERR_INVALID;
}

static bool fail_with_status(const struct portal *p, const struct http_request *q,
	const struct http_response *r, struct err *err)
{
	const char *why = error_text_of(p->cli->arena, &r->body);
	const char *location = http_header(r, "Location");

	if (r->status >= 300 && r->status < 400 && location)
		why = arena_printf(p->cli->arena, "redirects to %s", location);
	return err_set(err, status_to_err_code(r->status), "%.*s answered %ld%s%s%.250s%s",
		(int)strcspn(q->url, "?"), q->url, r->status, status_name(r->status),
		*why ? ": " : "", why, remedy_for(p, r->status, why));
}

/* Appends advice to the error's message. Always returns false, as err_set does. */
static bool add_remedy(struct err *err, const char *text)
{
	const size_t n = strlen(err->msg);

	(void)snprintf(err->msg + n, sizeof(err->msg) - n, "; %s", text);
	return false;
}

static bool host_is_ip_address(const char *host)
{
	return *host == '[' || !host[strspn(host, "0123456789.")];
}

static bool fail_unreachable(const struct portal *p, const struct http_request *q,
	const struct http_response *r, struct err *err)
{
	struct arena *a = p->cli->arena;
	struct url url;
	const char *host = url_parse(a, q->url, &url) ? url.host : "HOST";

	if (r->is_silent)
		return add_remedy(err,
			"try again, or wait longer with 'apictl set --http-request-timeout=MS'");
	/* Match only a part of libcurl's message, because its wording differs between releases. */
	if (r->is_untrusted && strstr(err->msg, "subject name"))
		return add_remedy(err,
			arena_printf(a,
				"the portal's certificate is for the name wso2apim: add the line '%s wso2apim' to "
				"/etc/hosts and use that name, or use -k",
				host_is_ip_address(host) ? host : "ADDRESS"));
	if (r->is_untrusted && trust_has_certificate(a, p->env.name))
		return add_remedy(err,
			"the server's certificate does not match --ca-cert: fetch it again, or use -k");
	if (r->is_untrusted)
		return add_remedy(err,
			"trust it with 'apictl add-env --ca-cert=FILE' or by copying it to "
			"~/.wso2apictl/certs, or accept any certificate with -k");
	if (strstr(err->msg, "resolve host"))
		return add_remedy(err,
			arena_printf(a,
				"add the line 'ADDRESS %s' to /etc/hosts, with the address of a node, or check the "
				"URL: apictl list envs",
				host));
	return add_remedy(err, "check the URL: apictl list envs");
}

/* ---- requests ---- */

static const char *basic_auth_header(struct arena *a, const char *user, const char *password)
{
	const char *pair = arena_printf(a, "%s:%s", user, password);

	return arena_printf(a, "Authorization: Basic %s", base64_encode(a, pair, strlen(pair)));
}

/* Sends a request, and fails unless the response's status is 2xx or equals `accepted`. */
static bool request_send(struct portal *p, struct http_request *q, long accepted,
	struct http_response *ret, struct err *err)
{
	const char *default_method = q->body || q->file ? "POST" : "GET";

	q->whom = arena_dupn(p->cli->arena, q->url, strcspn(q->url, "?"));
	q->plain_http = str_starts(q->url, "http://");
	if (!http_ask(p->cli->arena, p->http, q, ret, err))
		return fail_unreachable(p, q, ret, err);
	if (p->verbose)
		(void)fprintf(stderr, "[INFO]: %s %s: %ld\n",
			q->method ? q->method : default_method, q->url, ret->status);
	return (ret->status >= 200 && ret->status < 300) || ret->status == accepted ||
	       fail_with_status(p, q, ret, err);
}

static const char *part_url(const struct portal *p, enum portal_part part)
{
	switch (part) {
	case PUBLISHER:
		return arena_printf(p->cli->arena, "%s/api/am/publisher/v1", p->env.publisher);
	case STORE:
		return arena_printf(p->cli->arena, "%s/api/am/store/v1", p->env.devportal);
	case SITE:
		return arena_printf(p->cli->arena, "%s/api/portal/v1", p->env.publisher);
	case ADMIN:
		break;
	}
	return arena_printf(p->cli->arena, "%s/api/am/admin/v0.16", p->env.admin);
}

bool portal_send(struct portal *p, const struct portal_request *q, struct portal_response *ret,
	struct err *err)
{
	struct arena *a = p->cli->arena;
	const char *const headers[] = { arena_printf(a, "Authorization: Bearer %s", p->bearer),
		q->body ? "Content-Type: application/json" : "Accept: */*", NULL };
	struct http_request request = {
		.url = arena_printf(a, "%s%s", part_url(p, q->part), q->path),
		.method = q->method,
		.headers = headers,
		/* A POST with neither JSON nor a file gets an empty body. */
		.body = q->body					? json_text(a, q->body)
			: str_eq(q->method, "POST") && !q->file ? ""
								: NULL,
		.file_name = q->file_name,
		.file = q->file,
		.file_n = q->file_n,
	};
	struct err ignored = { .code = ERR_NONE };
	struct http_response r;

	if (!request_send(p, &request, q->accepted, &r, err))
		return false;
	*ret = (struct portal_response){ .status = r.status, .body = r.body };
	ret->json = json_parse(a, r.body.ptr, r.body.len, &ignored);
	return true;
}

bool portal_get(struct portal *p, enum portal_part part, const char *path, const struct json **ret,
	struct err *err)
{
	const struct portal_request q = { .part = part, .method = "GET", .path = path };
	struct portal_response r;

	if (!portal_send(p, &q, &r, err))
		return false;
	*ret = r.json;
	return json_is_object(r.json) ||
	       err_set(err, ERR_UNAVAILABLE,
		       "%s%.*s sent no JSON object; check the URL: apictl list envs",
		       part_url(p, part), (int)strcspn(path, "?"), path);
}

bool portal_signing_keys(struct portal *p, const struct json **ret, struct err *err)
{
	struct arena *a = p->cli->arena;
	struct http_request q = { .url = arena_printf(a, "%s/oauth2/jwks", p->env.publisher) };
	struct http_response r;

	if (!request_send(p, &q, 0, &r, err))
		return false;
	*ret = json_get(json_parse(a, r.body.ptr, r.body.len, err), "keys");
	return *ret || err_set(err, ERR_UNAVAILABLE,
			       "%s sent no JSON object; check the URL: apictl list envs", q.url);
}

bool portal_save(struct portal *p, const struct portal_response *r, const char *path,
	unsigned int mode, struct err *err)
{
	/* Every zip archive begins with "PK". */
	if (!str_starts(r->body.ptr, "PK"))
		return err_set(err, ERR_UNAVAILABLE,
			"portal %s sent no archive; check the URL: apictl list envs", p->env.name);
	return path_write(p->cli->arena, path, r->body.ptr, r->body.len, mode, err);
}

/* ---- tokens ---- */

static void form_add(struct str *form, const char *name, const char *value)
{
	str_addf(form, "%s%s=", form->len ? "&" : "", name);
	percent_add_component(form, value);
}

static bool get_token(struct portal *p, const char *client_id, const char *client_secret,
	const struct str *form, const char **ret, struct err *err)
{
	struct arena *a = p->cli->arena;
	const char *const headers[] = { basic_auth_header(a, client_id, client_secret),
		"Content-Type: application/x-www-form-urlencoded", NULL };
	struct http_request q = { .url = p->env.token, .headers = headers, .body = form->ptr };
	struct err ignored = { .code = ERR_NONE };
	struct http_response r;

	if (!request_send(p, &q, 0, &r, err))
		return false;
	*ret = json_get_str(json_parse(a, r.body.ptr, r.body.len, &ignored), "access_token");
	return !str_empty(*ret) ||
	       err_set(err, ERR_UNAVAILABLE,
		       "%s sent no access token; check the token endpoint: apictl list envs",
		       p->env.token);
}

bool portal_api_token(struct portal *p, const char *client_id, const char *client_secret,
	const char *scope, const char **ret, struct err *err)
{
	struct str form;

	str_init(&form, p->cli->arena, MAX_FORM);
	form_add(&form, "grant_type", "client_credentials");
	form_add(&form, "scope", scope);
	return get_token(p, client_id, client_secret, &form, ret, err);
}

/* Gets an access token for the portal's REST API with the OAuth password grant, and stores it in
 * p->bearer. */
static bool get_bearer(struct portal *p, struct err *err)
{
	struct str form;

	str_init(&form, p->cli->arena, MAX_FORM);
	form_add(&form, "grant_type", "password");
	form_add(&form, "username", p->who.username);
	form_add(&form, "password", p->who.password);
	form_add(&form, "scope", scopes);
	if (get_token(p, p->who.client_id, p->who.client_secret, &form, &p->bearer, err))
		return true;
	/* A wrong password gets status 400, not 401 (RFC 6749, 5.2), so the advice must be added
	 * here. */
	if (err->code != ERR_INVALID)
		return false;
	return add_remedy(
		err, arena_printf(p->cli->arena, "sign in again: apictl login %s", p->env.name));
}

bool portal_register(struct portal *p, const char *username, const char *password, struct err *err)
{
	struct arena *a = p->cli->arena;
	const char *const headers[] = { basic_auth_header(a, username, password),
		"Content-Type: application/json", NULL };
	/* The OAuth client's name includes the user name, because the portal refuses access to a
	 * client that another user has registered. */
	const struct json *body = json_format(a,
		"{'clientName':%s,'callbackUrl':'http://localhost','grantType':'password refresh_token',"
		"'saasApp':%b,'owner':%s,'tokenScope':'Production'}",
		arena_printf(a, "apictl_%s", username), true, username);
	struct http_request q = {
		.url = arena_printf(
			a, "%s/client-registration/v0.16/register", p->env.registration),
		.headers = headers,
		.body = json_text(a, body),
	};
	struct err ignored = { .code = ERR_NONE };
	const struct json *client;
	struct http_response r;

	if (!request_send(p, &q, 401, &r, err))
		return false;
	if (r.status == 401)
		return err_set(
			err, ERR_DENIED, "%s: wrong password for user \"%s\"", q.url, username);
	client = json_parse(a, r.body.ptr, r.body.len, &ignored);
	p->who = (struct credentials){ username, password, json_get_str(client, "clientId"),
		json_get_str(client, "clientSecret") };
	return (p->who.client_id && p->who.client_secret) ||
	       err_set(err, ERR_UNAVAILABLE,
		       "%s sent no client; check the registration endpoint: apictl list envs",
		       q.url);
}

/* ---- a session ---- */

/* Reads the request timeout. As in WSO2's apictl, 0 means no limit. */
static bool get_timeout(const struct config *c, int *ret, struct err *err)
{
	const int64_t ms = json_get_int(
		json_get(c->root, "config"), "http_request_timeout", DEFAULT_TIMEOUT_MS);

	if (ms < 0 || ms > INT_MAX)
		return err_set(err, ERR_INVALID,
			"%s: config.http_request_timeout is %lld: expected milliseconds, such as %d",
			c->path, (long long)ms, DEFAULT_TIMEOUT_MS);
	*ret = (int)ms;
	return true;
}

bool portal_connect(struct cli *cli, const struct args *args, const char *environment,
	struct portal *ret, struct err *err)
{
	struct http_options options = { .agent = "apictl/" APIM_VERSION,
		.limits_silence = true,
		.max_body = MAX_BODY,
		.insecure = args->insecure };
	const struct json *settings;
	struct config c;

	*ret = (struct portal){ .cli = cli, .verbose = args->verbose };
	if (!config_read(cli->arena, &c, err) ||
		!config_environment(cli->arena, &c, environment, &ret->env, err) ||
		!trust_read_certificates(cli->arena, &options.ca, err))
		return false;
	settings = json_get(c.root, "config");
	ret->token_type = json_get_str(settings, "token_type");
	ret->exported = json_get_str(settings, "export_directory");
	if (str_empty(ret->exported) && !config_path(cli->arena, "exported", &ret->exported, err))
		return false;
	if (!get_timeout(&c, &options.timeout_ms, err))
		return false;
	ret->http = http_new(&options);
	return ret->http || err_set(err, ERR_BUG, "cannot initialize libcurl");
}

/* Registers again and retries, because a reinstalled portal no longer knows the stored client. */
static bool get_bearer_again(struct portal *p, struct err *err)
{
	return portal_register(p, p->who.username, p->who.password, err) &&
	       config_set_credentials(p->cli->arena, p->env.name, &p->who, err) &&
	       get_bearer(p, err);
}

bool portal_authorize(struct portal *p, struct err *err)
{
	return get_bearer(p, err) || (err->code == ERR_DENIED && get_bearer_again(p, err));
}

void portal_close(struct portal *p)
{
	http_auto(&p->http);
	p->http = NULL;
}
