#include "builder-svc/registry/session.h"

#include <stdlib.h>
#include <string.h>

#include "builder-svc/registry/challenge.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/integer.h"
#include "lib/base/percent.h"
#include "lib/json/json.h"

enum {
	MAX_URL = 8 * 1024,
	REQUEST_MS = 3000,
	BLOCK_MS = 50,
	RETRY_AFTER_S = 60, /* after a 429 without a number of seconds */
	MAX_RETRY_AFTER_S = 6 * 3600,
	MAX_BODY = 4 * 1024 * 1024, /* what the distribution specification allows for a manifest */
};

const struct http_options registry_http = {
	.agent = "builder-svc",
	.timeout_ms = REQUEST_MS,
	.max_body = MAX_BODY,
	.gives_way = true,
	.block_ms = BLOCK_MS,
};

static void session_close(void *session)
{
	http_auto(&((struct session *)session)->http);
}

struct session *session_new(
	struct arena *a, const struct image *image, bool plain_http, struct login login)
{
	struct session *s = arena_alloc(a, sizeof(*s));
	struct http_options options = registry_http;

	options.ca = login.ca;
	*s = (struct session){ .arena = a,
		.image = image,
		.plain_http = plain_http,
		.login = login,
		.http = http_new(&options) };
	if (!s->http)
		abort(); /* out of memory */
	arena_defer(a, session_close, s);
	return s;
}

static char *session_origin(const struct session *s)
{
	return arena_printf(s->arena, "%s://%s/", s->plain_http ? "http" : "https", s->image->host);
}

char *session_url(const struct session *s, const char *path)
{
	return arena_printf(s->arena, "%sv2/%s/%s", session_origin(s), s->image->repository, path);
}

const char *session_location(const struct session *s, const struct http_response *r)
{
	const char *location = http_header(r, "Location");

	if (location && *location == '/')
		return arena_printf(s->arena, "%s%s", session_origin(s), location + 1);
	return arena_dup(s->arena, location);
}

/* Sends one request without answering a challenge. `header` and `authorization` may be NULL. A 429
 * is an error and sets s->retry_after_s; any other status is left to the caller. */
static bool request_send(struct session *s, struct arena *a, struct http_request q,
	const char *header, const char *authorization, struct http_response *ret, struct err *err)
{
	const char *headers[] = { header, NULL, NULL };

	/* Use the first free slot, because NULL ends the list. */
	if (authorization)
		headers[header ? 1 : 0] =
			arena_printf(s->arena, "Authorization: %s", authorization);
	q.whom = arena_printf(s->arena, "registry %s", s->image->host);
	q.plain_http = s->plain_http;
	q.headers = headers;
	if (!http_ask(a, s->http, &q, ret, err)) {
		s->is_untrusted = ret->is_untrusted;
		return false;
	}
	if (ret->status != 429)
		return true;
	s->retry_after_s = (int)integer_or(
		http_header(ret, "Retry-After"), 1, MAX_RETRY_AFTER_S, RETRY_AFTER_S);
	return err_set(err, ERR_UNAVAILABLE, "%s limits the rate of requests (HTTP 429)", q.whom);
}

/* ---- credentials ---- */

static const char *basic_authorization(const struct session *s)
{
	char *pair;

	if (!s->login.username)
		return NULL;
	pair = arena_printf(
		s->arena, "%s:%s", s->login.username, s->login.password ? s->login.password : "");
	return arena_printf(s->arena, "Basic %s", base64_encode(s->arena, pair, strlen(pair)));
}

bool session_denied(const struct session *s, struct err *err)
{
	if (s->login.identity_token)
		return err_set(err, ERR_DENIED, "registry %s refuses the identitytoken for %s",
			s->image->host, s->image->repository);
	if (!s->login.username)
		return err_set(err, ERR_DENIED,
			"registry %s asks for a user and a password for %s, none is configured",
			s->image->host, s->image->repository);
	return err_set(err, ERR_DENIED, "registry %s refuses user \"%.100s\" for %s",
		s->image->host, s->login.username, s->image->repository);
}

static const char *token_url(const struct session *s, const struct challenge *c)
{
	const char *scope = c->scope;
	struct str url;

	if (str_empty(scope))
		scope = arena_printf(s->arena, "repository:%s:pull", s->image->repository);
	str_init(&url, s->arena, MAX_URL);
	str_add(&url, c->realm);
	str_addc(&url, strchr(c->realm, '?') ? '&' : '?');
	/* Add a parameter for each space-separated scope. A cross-repository mount has two. */
	for (const char *separator = ""; *scope; separator = "&") {
		const size_t n = strcspn(scope, " ");

		str_addf(&url, "%sscope=", separator);
		percent_add_component(&url, arena_dupn(s->arena, scope, n));
		scope += n + strspn(scope + n, " ");
	}
	if (c->service) {
		str_add(&url, "&service=");
		percent_add_component(&url, c->service);
	}
	return url.overflow ? NULL : url.ptr;
}

/* Calls the token service. An identity token is exchanged through OAuth2, with the query sent as a
 * form. */
static bool request_token(struct session *s, const struct challenge *c, const char *url,
	struct http_response *ret, struct err *err)
{
	struct str form;

	if (str_empty(s->login.identity_token))
		return request_send(s, s->arena, (struct http_request){ .url = url }, NULL,
			basic_authorization(s), ret, err);
	str_init(&form, s->arena, MAX_BODY);
	/* `url` consists of the realm, one separator and the query. The form begins with that
	 * query. */
	str_addf(&form, "%s&client_id=builder-svc&grant_type=refresh_token&refresh_token=",
		url + strlen(c->realm) + 1);
	percent_add_component(&form, s->login.identity_token);
	return request_send(s, s->arena, (struct http_request){ .url = c->realm, .body = form.ptr },
		NULL, NULL, ret, err);
}

static bool bearer_authorization(struct session *s, const struct challenge *c,
	const char **ret_authorization, struct err *err)
{
	const char *url = token_url(s, c);
	struct http_response r;
	const struct json *body_json;
	const char *token;

	if (!url)
		return err_set(err, ERR_LIMIT,
			"registry %s: the address of its token service is too long",
			s->image->host);
	if (!request_token(s, c, url, &r, err))
		return err_wrap(err, "token service");
	if (r.status == 401 || r.status == 403)
		return session_denied(s, err);
	if (r.status != 200)
		return err_set(err, ERR_UNAVAILABLE,
			"token service of registry %s answered HTTP %ld", s->image->host, r.status);
	body_json = json_parse(s->arena, r.body.ptr, r.body.len, err);
	token = json_get_str(body_json, "token");
	if (!token)
		token = json_get_str(body_json, "access_token");
	if (str_empty(token) || strpbrk(token, "\r\n"))
		return err_set(err, ERR_UNAVAILABLE, "token service of registry %s sent no token",
			s->image->host);
	*ret_authorization = arena_printf(s->arena, "Bearer %s", token);
	s->has_token = true;
	return true;
}

static bool answer_challenge(
	struct session *s, const char *header, const char **ret_authorization, struct err *err)
{
	struct challenge c = challenge_parse(s->arena, header);

	switch (c.scheme) {
	case CHALLENGE_BASIC:
		*ret_authorization = basic_authorization(s);
		return *ret_authorization ? true : session_denied(s, err);
	case CHALLENGE_BEARER:
		return bearer_authorization(s, &c, ret_authorization, err);
	case CHALLENGE_NONE:
		break;
	}
	return err_set(err, ERR_DENIED, "registry %s requires an unsupported authentication scheme",
		s->image->host);
}

bool session_send(struct session *s, struct arena *a, struct http_request q, const char *header,
	struct http_response *ret, struct err *err)
{
	/* Send credentials only to the registry itself, never to a host that it redirects to. */
	const bool is_same_origin = str_starts(q.url, session_origin(s));

	if (!request_send(s, a, q, header, is_same_origin ? s->authorization : NULL, ret, err))
		return false;
	if (ret->status != 401 || !is_same_origin)
		return true;
	return answer_challenge(s, http_header(ret, "WWW-Authenticate"), &s->authorization, err) &&
	       request_send(s, a, q, header, s->authorization, ret, err);
}
