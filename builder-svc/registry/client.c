#include "builder-svc/registry/client.h"

#include "builder-svc/registry/challenge.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/http/http.h"
#include "lib/json/json.h"

enum {
	MAX_URL = 8 * 1024,
	REQUEST_MS = 3000,
	RETRY_AFTER_S = 60, /* after a 429 without a number of seconds */
	MAX_RETRY_AFTER_S = 6 * 3600,
	MAX_BODY = 4 * 1024 * 1024, /* what the distribution specification allows for a manifest */
};

const struct http_options registry_http = {
	.agent = "builder-svc",
	.timeout_ms = REQUEST_MS,
	.max_body = MAX_BODY,
};

static const char accepted[] = "Accept: application/vnd.oci.image.manifest.v1+json, "
			       "application/vnd.oci.image.index.v1+json, "
			       "application/vnd.docker.distribution.manifest.v2+json, "
			       "application/vnd.docker.distribution.manifest.list.v2+json";

/* The question, and the connection on which it is asked. */
struct session {
	struct arena *arena;
	struct http *http;
	const struct image *image;
	const char *manifest; /* URL */
	bool plain_http;
	struct login login;
	bool has_token; /* the token service has accepted the login */
	struct registry_answer *answer;
};

static bool exchange(
	struct session *s, struct http_request q, struct http_response *ret, struct err *err)
{
	const char *header;
	long seconds;

	q.whom = arena_printf(s->arena, "registry %s", s->image->host);
	q.plain_http = s->plain_http;
	if (!http_ask(s->arena, s->http, &q, ret, err)) {
		s->answer->is_untrusted = ret->is_untrusted;
		return false;
	}
	if (ret->status != 429)
		return true;
	header = http_header(ret, "Retry-After");
	seconds = header ? strtol(header, NULL, 10) : 0;
	s->answer->retry_after_s =
		seconds > 0 && seconds <= MAX_RETRY_AFTER_S ? (int)seconds : RETRY_AFTER_S;
	return err_set(err, ERR_UNAVAILABLE, "%s limits the rate of requests (HTTP 429)", q.whom);
}

static bool request(struct session *s, const char *url, bool head, const char *authorization,
	struct http_response *ret, struct err *err)
{
	const char *const headers[] = { accepted,
		authorization ? arena_printf(s->arena, "Authorization: %s", authorization) : NULL,
		NULL };

	return exchange(
		s, (struct http_request){ .url = url, .head = head, .headers = headers }, ret, err);
}

/* ---- credentials ---- */

static const char *basic(const struct session *s)
{
	char *pair;

	if (!s->login.username)
		return NULL;
	pair = arena_printf(
		s->arena, "%s:%s", s->login.username, s->login.password ? s->login.password : "");
	return arena_printf(s->arena, "Basic %s", base64_encode(s->arena, pair, strlen(pair)));
}

static bool denied(const struct session *s, struct err *err)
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
	str_add(&url, "scope=");
	str_add_url(&url, scope);
	if (c->service) {
		str_add(&url, "&service=");
		str_add_url(&url, c->service);
	}
	return url.overflow ? NULL : url.ptr;
}

/* An identity token is exchanged by OAuth2, with the query as a form. */
static bool request_token(struct session *s, const struct challenge *c, const char *url,
	struct http_response *ret, struct err *err)
{
	struct str form;

	if (str_empty(s->login.identity_token))
		return request(s, url, false, basic(s), ret, err);
	str_init(&form, s->arena, MAX_BODY);
	str_addf(&form, "%s&client_id=builder-svc&grant_type=refresh_token&refresh_token=",
		url + strlen(c->realm) + 1);
	str_add_url(&form, s->login.identity_token);
	return exchange(s, (struct http_request){ .url = c->realm, .body = form.ptr }, ret, err);
}

static bool bearer(struct session *s, const struct challenge *c, const char **ret_authorization,
	struct err *err)
{
	const char *url = token_url(s, c);
	struct http_response r;
	const struct json *answer;
	const char *token;

	if (!url)
		return err_set(err, ERR_LIMIT,
			"registry %s: the address of its token service is too long",
			s->image->host);
	if (!request_token(s, c, url, &r, err))
		return err_wrap(err, "token service");
	if (r.status == 401 || r.status == 403)
		return denied(s, err);
	if (r.status != 200)
		return err_set(err, ERR_UNAVAILABLE,
			"token service of registry %s answered HTTP %ld", s->image->host, r.status);
	answer = json_parse(s->arena, r.body.ptr, r.body.len, err);
	token = json_get_str(answer, "token");
	if (!token)
		token = json_get_str(answer, "access_token");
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
		*ret_authorization = basic(s);
		return *ret_authorization ? true : denied(s, err);
	case CHALLENGE_BEARER:
		return bearer(s, &c, ret_authorization, err);
	case CHALLENGE_NONE:
		break;
	}
	return err_set(err, ERR_DENIED, "registry %s requires an unsupported authentication scheme",
		s->image->host);
}

/* ---- the question ---- */

static bool is_digest(const char *text)
{
	return text && str_starts(text, "sha256:") && strlen(text) == 7 + 2 * SHA256_BYTES &&
	       strspn(text + 7, "0123456789abcdef") == 2 * SHA256_BYTES;
}

static bool ask(struct session *s, bool head, struct http_response *ret, struct err *err)
{
	const char *authorization = NULL;

	if (!request(s, s->manifest, head, NULL, ret, err))
		return false;
	if (ret->status != 401)
		return true;
	if (!answer_challenge(s, http_header(ret, "WWW-Authenticate"), &authorization, err))
		return false;
	return request(s, s->manifest, head, authorization, ret, err);
}

/* Quay and Docker Hub answer 401 for a repository that does not exist, also to a user who may
 * create it. The first push creates it, so nothing can be said before. */
static bool is_hidden(const struct session *s, const struct http_response *r)
{
	return (r->status == 401 || r->status == 403) && s->has_token &&
	       (s->login.username || s->login.identity_token);
}

static bool judge(struct session *s, const struct http_response *r, struct registry_answer *ret,
	struct err *err)
{
	const char *digest = http_header(r, "Docker-Content-Digest");

	if (r->status == 404 || is_hidden(s, r)) {
		*ret = (struct registry_answer){ .is_hidden = r->status != 404 };
		return true;
	}
	if (r->status == 401 || r->status == 403)
		return denied(s, err);
	if (r->status != 200)
		return err_set(err, ERR_UNAVAILABLE, "registry %s answered HTTP %ld for %s:%s",
			s->image->host, r->status, s->image->repository, s->image->tag);
	*ret = (struct registry_answer){ .present = true, digest };
	if (is_digest(digest))
		return true;
	if (r->body.len == 0)
		return err_set(err, ERR_UNAVAILABLE, "registry %s sent no digest for %s:%s",
			s->image->host, s->image->repository, s->image->tag);
	ret->digest =
		arena_printf(s->arena, "sha256:%s", sha256_hex(s->arena, r->body.ptr, r->body.len));
	return true;
}

/* A registry that knows no HEAD, or names no digest there, is asked for the manifest itself. */
static bool needs_get(const struct http_response *r)
{
	return r->status == 405 ||
	       (r->status == 200 && !is_digest(http_header(r, "Docker-Content-Digest")));
}

bool registry_look(struct arena *a, const struct image *image, bool plain_http, struct login login,
	struct registry_answer *ret, struct err *err)
{
	const struct http_options options = { .agent = registry_http.agent,
		.timeout_ms = REQUEST_MS,
		.max_body = MAX_BODY,
		.ca = login.ca };
	AUTO(http_auto) struct http *http = http_new(&options);
	struct session s = { a, http, image, NULL, plain_http, login, false, ret };
	struct http_response r;

	if (!http)
		return err_set(err, ERR_BUG, "cannot initialize libcurl");
	s.manifest = arena_printf(a, "%s://%s/v2/%s/manifests/%s", plain_http ? "http" : "https",
		image->host, image->repository, image->tag);
	if (!ask(&s, true, &r, err))
		return false;
	if (needs_get(&r) && !ask(&s, false, &r, err))
		return false;
	return judge(&s, &r, ret, err);
}
