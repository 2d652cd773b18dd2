#include "compiler/openapi/endpoint.h"

#include <ctype.h>
#include <stdio.h>

#include "compiler/openapi/endpoint_config.h"
#include "compiler/openapi/model.h"
#include "compiler/openapi/spelling.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_IGNORED = 200, /* bytes of URLs in one message */
};

static const char reference[] = "#/x-wso2-endpoints/";

/* ---- servers ---- */

/* Integers too: people forget to quote ports. */
static const char *default_of(struct reader *r, const struct json *variable)
{
	const struct json *v = json_get(variable, "default");
	int64_t n;

	if (json_int(v, &n))
		return arena_printf(r->a, "%lld", (long long)n);
	return json_str(v);
}

/* Puts the defaults of server variables into "https://{host}/v1". */
static const char *filled(struct reader *r, struct place server, const char *url)
{
	const struct json *variables = json_get(server.at, "variables");
	struct str s;

	str_init(&s, r->a, CONTRACT_MAX_TEXT);
	while (*url) {
		size_t n = strcspn(url, "{");
		size_t name_n;
		const char *value;

		str_addn(&s, url, n);
		url += n;
		if (!*url)
			break;
		name_n = strcspn(++url, "}");
		value = default_of(r, json_get(variables, arena_dupn(r->a, url, name_n)));
		if (!value || url[name_n] != '}') {
			reader_refuse(r, "InvalidEndpoint", place_get(r, server, "url"),
				"server variable \"%.*s\" has no default; add one",
				(int)(name_n < 100 ? name_n : 100), url);
			return NULL;
		}
		/* AWS API Gateway exports "/{basePath}" with a default such as "/prod". */
		if (*value == '/' && s.len > 0 && s.ptr[s.len - 1] == '/')
			value++;
		str_add(&s, value);
		url += name_n + 1;
	}
	return s.ptr;
}

/* Swagger 2: schemes, host, basePath. */
static const char *swagger_url(struct reader *r, struct place root)
{
	const char *scheme = json_str(json_first(json_get(root.at, "schemes")));
	const char *host = json_get_str(root.at, "host");
	const char *base = reader_text(r, json_get(root.at, "basePath"));

	if (!host)
		return NULL;
	if (!scheme) /* the default is that by which the document was fetched */
		scheme = "https";
	return arena_printf(r->a, "%.10s://%s%s%s", scheme, host, base && *base != '/' ? "/" : "",
		base ? base : "");
}

static struct place server_at(struct reader *r, struct place servers, size_t i)
{
	return place_element(r, servers, i, json_at(servers.at, i));
}

const char *endpoint_server_url(struct reader *r, struct place p)
{
	struct place servers = place_get(r, p, "servers");
	struct place first;

	if (r->swagger2)
		return p.at == r->root ? swagger_url(r, p) : NULL;
	if (!servers.at || (json_is_array(servers.at) && json_len(servers.at) == 0))
		return NULL;
	first = server_at(r, servers, 0);
	if (json_is_array(servers.at) && json_get_str(first.at, "url"))
		return filled(r, first, json_get_str(first.at, "url"));
	reader_refuse(r, "InvalidEndpoint", servers, "expected a list of objects with \"url\"");
	return NULL;
}

const char *endpoint_url_path(struct arena *a, const char *url)
{
	const char *authority = strstr(url, "://");
	const char *path = authority ? strchr(authority + 3, '/') : url;

	if (str_starts(url, "//"))
		path = strchr(url + 2, '/');
	if (!path)
		return "/";
	return *path == '/' ? path : arena_printf(a, "/%s", path);
}

/* ---- values ---- */

static bool is_object_name(const char *text)
{
	size_t n = strlen(text);

	return n > 0 && n <= 253 + 1 + 63 &&
	       strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789.-") == n &&
	       isalnum((unsigned char)text[0]) && isalnum((unsigned char)text[n - 1]);
}

static struct model_target *keep(struct reader *r, struct model *m, struct model_target t)
{
	struct model_target *kept = arena_alloc(r->a, sizeof(*kept));

	*kept = t;
	vec_add(r->a, &m->targets, kept);
	return kept;
}

static struct model_endpoint *endpoint_new(struct reader *r, struct model *m, struct place p)
{
	struct model_endpoint *e = arena_alloc(r->a, sizeof(*e));

	e->place = p;
	vec_add(r->a, &m->endpoints, e);
	return e;
}

/* "etcd(key, url)": discovery is not available, the default serves. */
static const char *without_etcd(struct reader *r, struct place p, const char *text)
{
	const char *comma = strchr(text, ',');
	size_t n;

	if (!str_starts(text, "etcd(") || !comma || !str_ends(text, ")"))
		return text;
	reader_warn(r, "NotSupported", p,
		"discovery through etcd is not supported: the default URL is used");
	do
		comma++;
	while (*comma == ' ');
	n = strlen(comma) - 1;
	return arena_dupn(r->a, comma, n);
}

struct model_target *endpoint_target_of(
	struct reader *r, struct model *m, struct place p, const char *text)
{
	struct model_target t = { .place = p };
	struct contract_target parsed;
	struct err err;

	text = without_etcd(r, p, text);
	if (strstr(text, "://")) {
		t.url = text;
		if (contract_target_parse(r->a, text, &parsed, &err))
			return keep(r, m, t);
		reader_refuse(r, "InvalidEndpoint", p, "%s", err.msg);
		return NULL;
	}
	t.name = text;
	if (is_object_name(text))
		return keep(r, m, t);
	reader_refuse(r, "InvalidEndpoint", p,
		"\"%.100s\" is neither a URL (http://…, https://…) nor the name of a TargetEndpoint",
		text);
	return NULL;
}

static struct model_endpoint *endpoint_of_text(
	struct reader *r, struct model *m, struct place p, const char *text)
{
	struct model_target *t = endpoint_target_of(r, m, p, text);
	struct model_endpoint *e;

	if (!t)
		return NULL;
	e = endpoint_new(r, m, p);
	vec_add(r->a, &e->targets, t);
	return e;
}

static void check_members(struct reader *r, struct place p)
{
	static const char *const known[] = { "urls", "type", "securityConfig",
		"advanceEndpointConfig", "name" };

	fields_check(r, p, known, ARRAY_LEN(known));
}

/* How many of the URLs count. */
static size_t read_type(struct reader *r, struct place p, size_t urls, bool *ret_failover)
{
	struct place at = place_get(r, p, "type");
	const char *type = json_str(at.at);

	*ret_failover = urls > 1 && str_eq(type, "failover");
	if (at.at && !str_eq(type, "http") && !str_eq(type, "load_balance") &&
		!str_eq(type, "failover"))
		reader_refuse(r, "InvalidEndpoint", at, "expected http, load_balance or failover");
	if (urls < 2 || !str_eq(type, "http"))
		return urls;
	reader_warn(r, "UrlsIgnored", place_get(r, p, "urls"),
		"%zu URLs: type http uses the first; write load_balance or failover to use all",
		urls);
	return 1;
}

/* Every target is read, so that all that is wrong is told; those that count are kept. */
static void read_urls(
	struct reader *r, struct model *m, struct place urls, size_t n, struct model_endpoint *e)
{
	size_t i = 0;

	json_foreach (v, urls.at) {
		struct place at = place_element(r, urls, i, v);
		struct model_target *t = NULL;

		if (json_is_str(v))
			t = endpoint_target_of(r, m, at, json_str(v));
		else
			reader_refuse(r, "InvalidEndpoint", at, "expected a URL");
		if (t && i < n)
			vec_add(r->a, &e->targets, t);
		i++;
	}
}

static struct model_endpoint *endpoint_of_object(struct reader *r, struct model *m, struct place p)
{
	struct place urls = place_get(r, p, "urls");
	size_t n = json_is_array(urls.at) ? json_len(urls.at) : 0;
	struct model_endpoint *e;

	check_members(r, p);
	if (n == 0 || n > CONTRACT_MAX_TARGETS) {
		reader_refuse(r, "InvalidEndpoint", urls, "expected a list of 1 to %d URLs",
			CONTRACT_MAX_TARGETS);
		return NULL;
	}
	e = endpoint_new(r, m, p);
	n = read_type(r, p, n, &e->contract.failover);
	read_urls(r, m, urls, n, e);
	endpoint_config_read_login(r, p, &e->contract);
	endpoint_config_read_resilience(r, p, &e->contract);
	return e->targets.n > 0 ? e : NULL;
}

/* The value of "- name: value" in the root's x-wso2-endpoints. */
static struct place named(struct reader *r, const char *name)
{
	struct place root = { .path = "", .at = r->root };
	struct place list = place_get(r, root, "x-wso2-endpoints");
	size_t i = 0;

	json_foreach (v, list.at) {
		struct place entry = place_element(r, list, i++, v);

		if (json_is_object(v) && json_get(v, name))
			return place_get(r, entry, name);
	}
	return (struct place){ .path = "" };
}

static struct model_endpoint *endpoint_of_value(struct reader *r, struct model *m, struct place p)
{
	struct place target = p;

	if (json_is_str(p.at) && str_starts(json_str(p.at), reference)) {
		const char *name = json_str(p.at) + sizeof(reference) - 1;

		target = named(r, name);
		if (!target.at) {
			reader_refuse(r, "EndpointNotFound", p,
				"\"%.100s\" is not defined in x-wso2-endpoints; add it there or correct the name",
				json_str(p.at));
			return NULL;
		}
	}
	if (json_is_str(target.at))
		return endpoint_of_text(r, m, target, json_str(target.at));
	if (json_is_object(target.at))
		return endpoint_of_object(r, m, target);
	reader_refuse(r, "InvalidEndpoint", target,
		"%s, expected an object with \"urls\" or the name of a TargetEndpoint",
		json_type_name(target.at));
	return NULL;
}

/* ---- names ---- */

/* What may stand in the name of an environment variable; kept: besides letters and digits. */
static char *plain(struct arena *a, const char *text, const char *kept)
{
	char *copy = arena_dup(a, text);

	for (char *c = copy; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr(kept, *c))
			*c = '_';
	return copy;
}

char *endpoint_owner_name(struct arena *a, const struct model *m, const char *operation)
{
	char name[360];

	(void)snprintf(name, sizeof(name), "%s%.100s_%.50s%s%.200s",
		m->title && isdigit((unsigned char)*m->title) ? "_" : "", m->title, m->version,
		operation ? "_" : "", operation ? operation : "");
	return plain(a, name, "_");
}

static void set_name(
	struct reader *r, struct model_endpoint *e, enum key_type type, const char *owner)
{
	if (e)
		e->contract.name = arena_printf(
			r->a, "%s_%s", owner, type == KEY_PRODUCTION ? "prod" : "sand");
}

struct model_endpoint *endpoint_of_backends(
	struct reader *r, struct model *m, struct place p, const char *operation)
{
	struct model_endpoint *e = endpoint_new(r, m, p);

	set_name(r, e, KEY_PRODUCTION, endpoint_owner_name(r->a, m, operation));
	return e;
}

struct model_endpoint *endpoint_of_extension(
	struct reader *r, struct model *m, struct place p, enum key_type type, const char *owner)
{
	static const char *const keys[] = { "x-wso2-production-endpoints",
		"x-wso2-sandbox-endpoints" };
	const char *text = json_get_str(p.at, keys[type]);
	struct model_endpoint *e;

	if (!json_get(p.at, keys[type]))
		return NULL;
	e = endpoint_of_value(r, m, place_get(r, p, keys[type]));
	if (text && str_starts(text, reference))
		owner = plain(r->a, text + sizeof(reference) - 1, "_-.");
	set_name(r, e, type, owner);
	return e;
}

/* Host, port and path of an absolute URL. */
static const char *url_host(const char *url)
{
	const char *host = strstr(url, "://") + 3;
	size_t n = strcspn(host, "/?#");
	const char *at = memrchr(host, '@', n);

	return at ? at + 1 : host;
}

static bool url_is_loopback(const char *url)
{
	const char *host = url_host(url);
	size_t n = strcspn(host, ":/?#");

	if (str_starts(host, "127.") || str_starts(host, "[::1]"))
		return true;
	return (n == 9 || (n > 9 && host[n - 10] == '.')) &&
	       strncasecmp(host + n - 9, "localhost", 9) == 0;
}

/* The absolute URLs of `servers`; relative ones are no backends. */
static struct vec absolute_urls(struct reader *r, struct place servers)
{
	struct vec urls = { 0 };

	for (size_t i = 0; i < json_len(servers.at); i++) {
		struct place server = server_at(r, servers, i);
		const char *text = json_get_str(server.at, "url");
		const char *url = text ? filled(r, server, text) : NULL;

		if (url && strstr(url, "://"))
			vec_add(r->a, &urls, (void *)(uintptr_t)url);
	}
	return urls;
}

static const char *without_credentials(struct reader *r, const char *url)
{
	return arena_printf(r->a, "%.*s://%.80s", (int)strcspn(url, ":"), url, url_host(url));
}

void endpoint_check_servers(struct reader *r, struct place p)
{
	const struct place servers = place_get(r, p, "servers");
	struct reader quiet = *r; /* other faults of an unused server do not count */
	struct vec urls;

	quiet.diagnostics = &(struct toolkit_diagnostics){ 0 };
	urls = absolute_urls(&quiet, servers);
	vec_foreach (const char *, url, &urls) {
		const char *login = strstr(url, "://") + 3;

		if (memchr(login, ':', (size_t)(url_host(url) - login)))
			reader_warn(r, "PasswordInDocument", servers,
				"has a password for %s, which becomes part of the image; remove it",
				without_credentials(r, url));
	}
}

static void warn_of_ignored(
	struct reader *r, struct place servers, const struct vec *urls, const char *backend)
{
	struct str ignored;

	str_init(&ignored, r->a, CONTRACT_MAX_TEXT);
	vec_foreach (const char *, url, urls)
		if (url != backend && ignored.len < MAX_IGNORED)
			str_addf(&ignored, "%s%s", ignored.len > 0 ? ", " : "",
				without_credentials(r, url));
	if (ignored.len > 0)
		reader_warn(r, "UrlsIgnored", servers,
			"requests go to %s only, not to %s; list several backends in "
			"x-wso2-production-endpoints",
			without_credentials(r, backend), ignored.ptr);
}

/* OpenAPI lists alternatives there ("Development server", "Production server"), not replicas: the
 * first one is the backend. A loopback host is the machine of the document's author. */
static const char *backend_of_servers(struct reader *r, struct place servers)
{
	struct vec urls = absolute_urls(r, servers);
	const char *backend = NULL;

	vec_foreach (const char *, url, &urls)
		if (!backend && !url_is_loopback(url))
			backend = url;
	if (!backend && urls.n > 0)
		backend = urls.at[0];
	warn_of_ignored(r, servers, &urls, backend);
	return backend;
}

/* Returns the URL of the document's own `servers` that is its backend, or NULL. */
static const char *root_backend(const struct reader *r)
{
	const struct place root = { .path = "", .at = r->root };
	struct reader quiet = *r; /* its faults are reported for the root */

	quiet.diagnostics = &(struct toolkit_diagnostics){ 0 };
	return json_get(r->root, "x-wso2-production-endpoints")
		       ? NULL
		       : backend_of_servers(&quiet, place_get(&quiet, root, "servers"));
}

/* Resolves the relative server of a path or operation against the document's backend. Returns NULL
 * if there is none, or if the result is that backend. */
static const char *relative_server_resolve(struct reader *r, const char *url)
{
	const char *base = root_backend(r);

	if (!base)
		return NULL;
	const char *authority = strstr(base, "://") + 3;
	const char *resolved =
		str_starts(url, "//")
			? arena_printf(r->a, "%.*s%s", (int)(authority - base), base, url + 2)
			: arena_printf(r->a, "%.*s%s",
				  (int)(authority + strcspn(authority, "/") - base), base,
				  endpoint_url_path(r->a, url));

	return str_eq(resolved, base) ? NULL : resolved;
}

static struct model_endpoint *endpoint_of_servers(
	struct reader *r, struct model *m, struct place p, const char *owner)
{
	struct place servers = place_get(r, p, r->swagger2 ? "host" : "servers");
	const char *first = endpoint_server_url(r, p);
	const char *url = !r->swagger2 && first ? backend_of_servers(r, servers) : first;
	struct model_endpoint *e;

	if (first && !url && p.at != r->root)
		url = relative_server_resolve(r, first);
	if (!url || !strstr(url, "://"))
		return NULL;
	e = endpoint_of_text(r, m, servers, url);
	set_name(r, e, KEY_PRODUCTION, owner);
	return e;
}

struct model_endpoint *endpoint_of_document(struct model *m)
{
	struct reader *r = &m->reader;
	const struct place root = { .path = "", .at = r->root };
	const char *owner = endpoint_owner_name(r->a, m, NULL);

	if (json_get(root.at, "x-wso2-production-endpoints"))
		return endpoint_of_extension(r, m, root, KEY_PRODUCTION, owner);
	return endpoint_of_servers(r, m, root, owner);
}

struct model_endpoint *endpoint_of_operation(struct model *m, const struct model_operation *op)
{
	struct reader *r = &m->reader;
	const char *owner = endpoint_owner_name(r->a, m, op->id);
	struct model_endpoint *e = endpoint_of_extension(r, m, op->place, KEY_PRODUCTION, owner);

	if (!e && json_get(op->place.at, "servers"))
		e = endpoint_of_servers(r, m, op->place, owner);
	if (!e && json_get(op->item.at, "servers"))
		e = endpoint_of_servers(r, m, op->item, owner);
	return e;
}

void endpoint_check_relative_server(struct reader *r, const struct model_operation *op)
{
	const struct place p = json_get(op->place.at, "servers") ? op->place : op->item;
	struct reader quiet = *r; /* other faults of an unused server do not count */

	quiet.diagnostics = &(struct toolkit_diagnostics){ 0 };
	const char *url = endpoint_server_url(&quiet, p);

	if (!url || absolute_urls(&quiet, place_get(r, p, "servers")).n > 0)
		return;
	const char *root_url =
		endpoint_server_url(&quiet, (struct place){ .path = "", .at = r->root });

	if (!str_eq(endpoint_url_path(r->a, url),
		    endpoint_url_path(r->a, root_url ? root_url : "/")))
		reader_warn(r, "UrlsIgnored", place_get(r, p, "servers"),
			"\"%.100s\" is not used, because the backend does not come from the document's servers; "
			"give the operation a backend with that path, in a rule such as {match: \"%s %.200s\", backends: [{url: URL}]}",
			url, operation_method(op), op->template);
}

static bool targets_are_among(const struct model_endpoint *some, const struct model_endpoint *all)
{
	vec_foreach (const struct model_target *, wanted, &some->targets) {
		bool is_found = false;

		vec_foreach (const struct model_target *, t, &all->targets)
			is_found |= wanted->name ? str_eq(wanted->name, t->name)
						 : str_eq(wanted->url, t->url);
		if (!is_found)
			return false;
	}
	return true;
}

bool endpoints_have_same_targets(const struct model_endpoint *x, const struct model_endpoint *y)
{
	return x && y && targets_are_among(x, y) && targets_are_among(y, x);
}

static void named_endpoint_read(
	struct reader *r, struct model *m, struct place list, struct place p)
{
	const struct json *first = json_first(list.at);

	while (!json_get(first, p.key))
		first = json_next(first);
	if (json_get(first, p.key) != p.at)
		reader_warn(r, "DuplicateName", p,
			"is ignored, because an earlier endpoint has the same name; rename or remove one of them");
	(void)endpoint_of_value(r, m, p);
}

void endpoint_read_named(struct reader *r, struct model *m, struct place root)
{
	struct place list = place_get(r, root, "x-wso2-endpoints");
	size_t i = 0;

	if (!list.at)
		return;
	if (!json_is_array(list.at)) {
		reader_refuse(r, "InvalidEndpoint", list,
			"%s, expected a list: \"- name: {urls: […]}\"", json_type_name(list.at));
		return;
	}
	json_foreach (v, list.at) {
		struct place entry = place_element(r, list, i++, v);

		if (!json_is_object(v) || json_len(v) != 1)
			reader_refuse(r, "InvalidEndpoint", entry,
				"expected \"- inventory: {urls: [http://…]}\", with the endpoint's name as the key");
		else
			named_endpoint_read(r, m, list, place_member(r, entry, json_first(v)));
	}
}
