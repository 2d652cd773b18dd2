#include "portal/token/oauth/oauth.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"
#include "portal/keys/rest.h"
#include "portal/token/client.h"

enum {
	DESCRIPTION_MAX = 512,
};

/* ---- responses ---- */

static void reply(struct txn *t, int status, const struct json *body)
{
	web_reply_json(t->arena, &t->response, status, body);
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
	web_reply_header(t->arena, &t->response, "Pragma", "no-cache");
}

void oauth_reply(struct txn *t, const struct json *body)
{
	reply(t, 200, body);
}

/* Replaces the characters that RFC 6749, 5.2 forbids in an error description. */
static void description_sanitize(char *text)
{
	for (char *c = text; *c; c++)
		if (*c < ' ' || *c > '~' || *c == '"' || *c == '\\')
			*c = '\'';
}

void oauth_refuse(struct txn *t, int status, const char *error, const char *fmt, ...)
{
	char description[DESCRIPTION_MAX];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(description, sizeof(description), fmt, args);
	va_end(args);
	description_sanitize(description);
	reply(t, status,
		json_format(t->arena, "{'error':%s,'error_description':%s}", error, description));
	if (status == 401)
		web_reply_header(t->arena, &t->response, "WWW-Authenticate",
			"Basic realm=\"wso2apim\", charset=\"UTF-8\"");
}

/* ---- requests ---- */

const char *oauth_field(const struct txn *t, const char *name)
{
	const char *value = web_get(&t->request->form, name);

	return str_empty(value) ? NULL : value;
}

/* Refuses repeated form fields (RFC 6749, 3.2). Only "resource" may be repeated (RFC 8707). */
static bool fields_are_single(struct txn *t)
{
	vec_foreach (const struct web_pair *, p, &t->request->form)
		if (!str_eq(p->name, "resource") && web_count(&t->request->form, p->name) > 1) {
			oauth_refuse(t, 400, "invalid_request", "%s is given twice", p->name);
			return false;
		}
	return true;
}

static bool credentials_read(struct txn *t, const char **ret_id, const char **ret_secret)
{
	const char *id = oauth_field(t, "client_id");

	if (web_header(t->request, "authorization")) {
		if (!web_basic(t->arena, t->request, ret_id, ret_secret)) {
			oauth_refuse(t, 401, "invalid_client",
				"the Authorization header must be Basic, with the client id and secret");
			return false;
		}
		if (!oauth_field(t, "client_secret") && (!id || str_eq(id, *ret_id)))
			return true;
		oauth_refuse(t, 400, "invalid_request",
			"client credentials are in the header and in the body: send them once");
		return false;
	}
	*ret_id = id;
	*ret_secret = oauth_field(t, "client_secret");
	if (*ret_id && *ret_secret)
		return true;
	oauth_refuse(t, 401, "invalid_client",
		"no client credentials: send client id and secret with Authorization: Basic");
	return false;
}

bool oauth_client_read(struct txn *t, struct oauth_client *ret)
{
	const char *secret;
	bool ok;

	*ret = (struct oauth_client){ .id = NULL };
	if (!fields_are_single(t) || !credentials_read(t, &ret->id, &secret))
		return false;
	ret->is_rest = rest_client_is_valid(t, ret->id, secret);
	if (!ret->is_rest && !t->incomplete)
		ret->generation = client_find_by_secret(t, ret->id, secret, &ret->app, &ret->type);
	ok = ret->is_rest || ret->generation > 0;
	if (!ok && !t->incomplete)
		oauth_refuse(t, 401, "invalid_client",
			"unknown client id, or its secret is wrong, expired or revoked: see the application in the portal");
	return ok && !t->incomplete;
}
