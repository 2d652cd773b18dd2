/* Proxies the calls that the portal's console makes to an API, because browsers restrict
 * cross-origin calls to the gateway. The response is wrapped in JSON, so that it never runs as a
 * page of the portal. */
#include <string.h>
#include <strings.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/people.h"
#include "portal/site/handlers.h"

enum {
	MAX_PATH = 4000,
	MAX_HEADERS = 50,
	FIRST_VISIBLE_CHAR = '!', /* follows the space in ASCII */
};

/* ---- the request ---- */

/* Returns whether the text exists and has no DEL and no character below min_char. */
static bool is_plain(const char *text, char min_char)
{
	if (!text)
		return false;
	for (; *text; text++)
		if (*text < min_char || *text == 0x7f)
			return false;
	return true;
}

static bool is_method(const char *method)
{
	static const char *const methods[] = { "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE",
		"OPTIONS", "QUERY" };

	return str_is_among(method, methods, ARRAY_LEN(methods));
}

/* Detects ".." segments. libcurl resolves them, so they could reach other documents of the same
 * gateway. */
static bool leaves_base_path(struct arena *a, const char *path)
{
	static const char *const parents[] = { "/../", "/%2e./", "/.%2e/", "/%2e%2e/" };
	/* Drop the query, and append "/" so that a final ".." matches too. */
	const char *segments = arena_printf(a, "%.*s/", (int)strcspn(path, "?#"), path);

	for (size_t i = 0; i < ARRAY_LEN(parents); i++)
		if (strcasestr(segments, parents[i]))
			return true;
	return false;
}

/* Returns whether the page must not set this header. These are connection headers, and the
 * headers with the client's address, which gateways trust if the portal sends them. */
static bool header_is_reserved(const char *name)
{
	static const char *const reserved[] = { "Connection", "Content-Length", "Expect",
		"Forwarded", "Host", "Keep-Alive", "TE", "Trailer", "Transfer-Encoding", "Upgrade",
		"X-Forwarded-For", "X-Real-IP" };

	for (size_t i = 0; i < ARRAY_LEN(reserved); i++)
		if (strcasecmp(name, reserved[i]) == 0)
			return true;
	return false;
}

static bool add_header(struct txn *t, const struct json *header, const char **headers, size_t *n)
{
	const char *name = json_key(header);
	const char *value = json_str(header);

	if (*n > MAX_HEADERS) { /* *n also counts the line "Expect:" */
		fault_reply(t, 400, "headers: more than %d", MAX_HEADERS);
		return false;
	}
	/* A value may contain spaces, but a name may not. */
	if (!*name || strchr(name, ':') || !is_plain(name, FIRST_VISIBLE_CHAR) ||
		!is_plain(value, ' ') || header_is_reserved(name)) {
		fault_reply(t, 400, "headers: \"%.100s\" is invalid or reserved: remove it", name);
		return false;
	}
	headers[(*n)++] = arena_printf(t->arena, "%s: %s", name, value);
	return true;
}

/* Returns the NULL-terminated header lines for the gateway, or sets an error response and returns
 * NULL. The empty "Expect:" stops libcurl from adding that header. */
static const char *const *read_headers(struct txn *t)
{
	/* The three extra slots are for Expect, X-Forwarded-For and the final NULL. */
	const char **headers = arena_alloc(t->arena, (MAX_HEADERS + 3) * sizeof(*headers));
	size_t n = 0;

	headers[n++] = "Expect:";
	json_foreach (header, json_get(t->json, "headers"))
		if (!add_header(t, header, headers, &n))
			return NULL;
	if (t->request->peer)
		headers[n] = arena_printf(t->arena, "X-Forwarded-For: %s", t->request->peer);
	return headers;
}

/* Reads the call's body. A file arrives in base64, because JSON cannot hold binary data. */
static bool read_body(struct txn *t, struct txn_fetch *wanted)
{
	const char *encoded = json_get_str(t->json, "bodyBase64");

	wanted->form = encoded ? base64_decode(t->arena, encoded, strlen(encoded), &wanted->form_n)
			       : json_get_str(t->json, "body");
	if (encoded && !wanted->form) {
		fault_reply(t, 400, "bodyBase64 is not base64: encode it, or send a text as body");
		return false;
	}
	return true;
}

/* ---- the response ---- */

static struct json *response_headers(struct arena *a, const struct vec *lines)
{
	struct json *list = json_array(a);

	vec_foreach (const char *, line, lines) {
		const size_t n = strcspn(line, ":");

		/* Split "Name: value" into a pair, and skip lines without a colon. */
		if (line[n])
			json_add(list, json_format(a, "[%s,%s]", arena_dupn(a, line, n),
					       line + n + 1 + strspn(line + n + 1, " \t")));
	}
	return list;
}

/* Explains why there is no response. The client's own message has the Service's address. */
static const char *failure_text(const struct txn_fetch *f)
{
	if (f->is_too_large)
		return "the API has responded, but with more than the 256 kB that this page can show: use the curl command, which has no limit";
	if (f->is_timeout)
		return "no response within 5 seconds: the backend may be slow or down; try the curl command, which has no limit";
	if (f->is_over_limit)
		return f->body;
	return "the connection to the API's gateway has failed: try again later, or use the curl command";
}

static void reply(struct txn *t, const struct txn_fetch *f)
{
	struct json *response;

	if (f->status == 0) {
		t->cause = f->body;
		fault_reply(t, 502, "%s", failure_text(f));
		return;
	}
	response = json_format(t->arena, "{'status':%d,'ms':%d,'headers':%j,'body':%s}", f->status,
		f->took_ms, response_headers(t->arena, &f->lines), f->body);
	/* A JSON string cannot hold every byte of a file. */
	if (strlen(f->body) != f->body_n || !utf8_ok(f->body, f->body_n))
		json_set_str(t->arena, response, "bodyBase64",
			base64_encode(t->arena, f->body, f->body_n));
	web_reply_json(t->arena, &t->response, 200, response);
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

/* ---- the handler ---- */

static const struct entry *find_called_api(struct txn *t)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, t->params[0]);

	if (!e || !people_may_open(&t->caller, e))
		fault_reply(t, 404, "there is no API%s: it may have been deleted",
			fault_detail(t, " \"%.100s\"", t->params[0]));
	else if (!e->api.name)
		fault_reply(t, 409, "no gateway serves %s %s yet", e->title, e->version);
	else if (caller_require_role(t, ROLE_CUSTOMER, e->gateway))
		return e;
	return NULL;
}

void site_call(struct txn *t)
{
	const char *method = json_get_str(t->json, "method");
	const char *path = json_get_str(t->json, "path");
	const struct entry *e = find_called_api(t);
	struct txn_fetch wanted = { .method = method,
		.console_user = t->caller.user,
		.plain_http = true,
		.any_certificate = true };
	const struct txn_fetch *f;

	if (!e)
		return;
	if (!is_method(method)) {
		fault_reply(t, 400,
			"method is \"%.20s\": use GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS or QUERY",
			method ? method : "");
		return;
	}
	/* A call of the base path itself is empty, or has only a query. */
	if (!path || (*path && *path != '/' && *path != '?') || strlen(path) > MAX_PATH ||
		!is_plain(path, FIRST_VISIBLE_CHAR)) {
		fault_reply(t, 400,
			"path must begin with / and contain no spaces: write a space as %%20");
		return;
	}
	if (leaves_base_path(t->arena, path)) {
		fault_reply(t, 400, "path has a segment \"..\": use a path below the base path");
		return;
	}
	wanted.headers = read_headers(t);
	if (!wanted.headers || !read_body(t, &wanted))
		return;
	wanted.url = arena_printf(t->arena, "%s://%s.%s.svc:%lld%s%s", e->scheme, e->api.name,
		e->api.ns, (long long)e->port, str_eq(e->context, "/") ? "" : e->context, path);
	f = txn_fetch(t, wanted);
	if (f)
		reply(t, f);
}
