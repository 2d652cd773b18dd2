#include "portal/people/session.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/http/url.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/keys/grant.h"
#include "portal/keys/marks.h"
#include "portal/keys/seal.h"
#include "portal/people/binding.h"
#include "portal/people/local.h"
#include "portal/people/people.h"
#include "portal/people/person.h"

/* ---- the cookie ---- */

void cookie_set(struct txn *t, const char *name, const char *value, int max_age_s)
{
	web_reply_header(t->arena, &t->response, "Set-Cookie",
		arena_printf(t->arena, "%s=%s; Path=/; Max-Age=%d; Secure; HttpOnly; SameSite=Lax",
			name, value, max_age_s));
}

bool session_begin(struct txn *t, const struct json *person)
{
	const char *text = seal_text(t, SEAL_SESSION, person, t->now_s + SESSION_LIFE_S);

	if (text)
		cookie_set(t, SESSION_COOKIE, text, SESSION_LIFE_S);
	return text != NULL;
}

bool session_begin_local(struct txn *t)
{
	struct local_user local;
	const char *mac;

	if (!local_user_get(t, &local) || !(mac = local_password_mac(t, &local)))
		return false;
	return session_begin(
		t, json_format(t->arena, "{'user':%s,'password':%s}", local.name, mac));
}

/* Returns the content of the request's cookie, or NULL if it has none that is valid. A user's
 * sessions count as the grants of a separate owner, so that a script that starts too many grants
 * does not end them. */
static const struct json *cookie_open(struct txn *t, const struct json **ret_grant)
{
	const char *cookie = web_cookie(t->arena, t->request, SESSION_COOKIE);
	struct seal_stamp stamp = { 0 };
	const struct json *session =
		cookie ? seal_open_stamped(t, SEAL_SESSION, cookie, &stamp) : NULL;
	const char *user = json_get_str(session, "user");

	if (!user)
		return NULL;
	*ret_grant = json_format(t->arena, "{'user':%s,'grant':%s,'end':%l}",
		arena_printf(t->arena, "sessions:%s", user), stamp.id, stamp.expires_s);
	return session;
}

void session_end(struct txn *t)
{
	const struct json *grant = NULL;

	if (!cookie_open(t, &grant) || grant_set_mark(t, grant, MARK_ENDED))
		cookie_set(t, SESSION_COOKIE, "", 0);
}

bool session_read(struct txn *t, const struct json *session, struct caller *ret)
{
	const char *mac = json_get_str(session, "password");
	struct local_user local;

	/* Only the built-in user's session has a password MAC. All others come from OpenID. */
	if (!mac)
		return person_read(t, session, ret);
	if (!local_user_get(t, &local) || !str_eq(local_password_mac(t, &local), mac))
		return false;
	*ret = (struct caller){ .user = local.name, .role = ROLE_ADMIN };
	return true;
}

const struct json *session_get(struct txn *t)
{
	const struct json *grant = NULL;
	const struct json *session = cookie_open(t, &grant);
	int64_t mark = 0;

	return session && grant_get_mark(t, grant, &mark) && mark != MARK_ENDED ? session : NULL;
}

/* ---- requests ---- */

bool request_is_own(const struct txn *t)
{
	const char *origin = web_header(t->request, "origin");
	const char *host = web_header(t->request, "host");
	struct url url;

	/* Without an Origin, require a custom header, which a cross-site form cannot send. */
	if (!origin)
		return web_header(t->request, "x-requested-with") != NULL;
	return host && url_parse(t->arena, t->portal->url, &url) &&
	       str_eq(origin, arena_printf(t->arena, "%s://%s", url.scheme, host));
}

static bool method_is_safe(const char *method)
{
	return str_eq(method, "GET") || str_eq(method, "HEAD") || str_eq(method, "OPTIONS");
}

/* Returns whether an old session must be refused. Earlier releases stored only the user name in a
 * session, without the OpenID subject. If that name has since been bound to an account, the session
 * may belong to a different person. That person could create personal tokens, which would gain the
 * rights of the account when its owner next signs in. */
static bool session_is_superseded(struct txn *t, const struct json *session)
{
	struct binding binding;

	if (!json_get(session, "issuer") || json_get(session, "subject"))
		return false;
	/* Also refuse the session while the binding has not been read. */
	return !binding_get(t, json_get_str(session, "user"), &binding) || binding.user;
}

/* Sets t->caller if the request has a valid session. Returns false only after refusing a cross-site
 * request. */
static bool identify_session(struct txn *t)
{
	const struct json *session = session_get(t);
	struct caller caller;

	/* An ended session is no error: routes that need a user ask for a new sign-in. */
	if (!session || session_is_superseded(t, session) || !session_read(t, session, &caller))
		return true;
	if (!method_is_safe(t->request->method) && !request_is_own(t)) {
		fault_reply(t, 403,
			"cross-site request refused: Origin is \"%s\"; a client that sends no Origin must "
			"send the header X-Requested-With",
			web_header(t->request, "origin") ? web_header(t->request, "origin") : "");
		return false;
	}
	t->caller = caller;
	return true;
}

static bool identify_token(struct txn *t, const char *token)
{
	struct caller caller;

	if (people_token(t, token, &caller)) {
		t->caller = caller;
		return true;
	}
	if (!t->incomplete) {
		fault_reply(t, 401,
			"the token is invalid or has expired: get a new one from /oauth2/token");
		web_reply_header(t->arena, &t->response, "WWW-Authenticate",
			"Bearer error=\"invalid_token\"");
	}
	return false;
}

/* Detects an unauthenticated REST request with an Authorization header. Handlers outside /api/
 * check such credentials themselves. */
static bool has_unsupported_credentials(const struct txn *t)
{
	return str_starts(t->request->path, "/api/") && !t->caller.user && !t->incomplete &&
	       web_header(t->request, "authorization");
}

bool people_identify(struct txn *t)
{
	const char *token = web_bearer(t->request);

	if (token)
		return identify_token(t, token);
	if (!identify_session(t))
		return false;
	if (!has_unsupported_credentials(t))
		return true;
	fault_reply(t, 401,
		"the REST API does not accept passwords: send a token from /oauth2/token as \"Authorization: Bearer\"");
	web_reply_header(t->arena, &t->response, "WWW-Authenticate", "Bearer");
	return false;
}
