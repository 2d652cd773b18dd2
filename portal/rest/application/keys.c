/* The REST handlers for the OAuth clients of applications, which WSO2 calls keys. An application
 * has at most one production key and one sandbox key.
 *
 * On the v1 routes, t->params has the REST API's version, the application's id and, if the path has
 * one, the key type. Some older routes identify the application in the query or the body. */
#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/rest/apiview.h"
#include "portal/rest/application/appview.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/selection.h"
#include "portal/rest/handlers.h"
#include "portal/rest/page.h"
#include "portal/token/access.h"
#include "portal/token/client.h"
#include "portal/token/revocation/live.h"

enum {
	SCOPE_MAX = 4096,
};

/* ---- finding ---- */

/* Loads the key that the path names: .../applications/{id}/keys/{type}. */
static bool key_load(struct txn *t, struct application *app, enum key_type *type)
{
	if (!key_type_read(t, t->params[2], type) || !application_load_owned(t, t->params[1], app))
		return false;
	if (app->keys[*type].exists)
		return true;
	fault_reply(t, 404, "the application has no %s key: create one with generate-keys",
		key_type_name(*type));
	return false;
}

/* ---- fields ---- */

/* Reads a token lifetime from a number or a numeric string. Some clients send other text by
 * mistake, or -1 for "never". Both get the default, because every access token expires. */
static bool read_validity(struct txn *t, const struct json *v, int64_t default_s, int64_t *ret)
{
	int64_t n = 0;

	if (json_str(v))
		n = integer_or(json_str(v), 0, INT64_MAX, 0);
	else
		(void)json_int(v, &n);
	*ret = n > 0 ? n : default_s;
	if (n <= ACCESS_MAX_LIFE_S)
		return true;
	fault_reply(t, 400, "a token can be valid for at most %d seconds, not %lld",
		ACCESS_MAX_LIFE_S, (long long)n);
	return false;
}

/* Checks that the requested grants include client_credentials. Others are ignored, because WSO2's
 * clients list every grant that they know. */
static bool require_client_credentials(struct txn *t)
{
	/* The field has the first name in generate-keys, and the second in an update. */
	const char *field = json_get(t->json, "grantTypesToBeSupported") ? "grantTypesToBeSupported"
									 : "supportedGrantTypes";
	const struct json *list = json_get(t->json, field);

	json_foreach (grant, list)
		if (str_eq(json_str(grant), "client_credentials"))
			return true;
	if (json_len(list) == 0)
		return true;
	fault_reply(
		t, 400, "%s: client_credentials is missing: add it, or leave the list out", field);
	return false;
}

static bool read_key_fields(struct txn *t, struct client_key *k)
{
	const char *callback = json_get_str(t->json, "callbackUrl");

	if (callback)
		k->callback = callback;
	return require_client_credentials(t) &&
	       read_validity(t, json_get(t->json, "validityTime"), k->validity_s, &k->validity_s);
}

/* Returns the scopes as one space-separated string. The request may have a list or a string. */
static const char *scope_of(struct txn *t, const struct json *v)
{
	struct str s;

	if (!json_is_array(v))
		return json_str(v);
	str_init(&s, t->arena, SCOPE_MAX);
	json_foreach (word, v)
		if (!str_empty(json_str(word)))
			str_addf(&s, "%s%s", s.len > 0 ? " " : "", json_str(word));
	return s.len > 0 ? s.ptr : NULL;
}

/* ---- tokens ---- */

static struct json *split_words(struct arena *a, const char *text)
{
	struct json *list = json_array(a);

	while (text && *text) {
		size_t n = strcspn(text, " ");

		if (n > 0)
			json_add_str(a, list, arena_dupn(a, text, n));
		text += n;
		if (*text == ' ')
			text++;
	}
	return list;
}

/* Returns a token as JSON. The lifetime appears under both names that clients read. */
static struct json *token_view(struct arena *a, const struct access_token *token)
{
	return json_format(a,
		"{'accessToken':%s,'tokenScopes':%j,'validityTime':%l,'expires_in':%l}",
		token->text, split_words(a, token->scope), token->expires_in_s,
		token->expires_in_s);
}

void rest_token_generate(struct txn *t)
{
	const char *secret = json_get_str(t->json, "consumerSecret");
	struct access_request request = { .scope = scope_of(t, json_get(t->json, "scopes")) };
	struct application app;
	enum key_type type;
	struct access_token token;

	if (!key_load(t, &app, &type) ||
		!read_validity(t, json_get(t->json, "validityPeriod"), 0, &request.life_s) ||
		!selection_read(t, &app, type, &request.resources))
		return;
	if (!str_empty(json_get_str(t->json, "revokeToken"))) {
		fault_reply(t, 400,
			"revokeToken is not supported here: send that token to /oauth2/revoke");
		return;
	}
	/* The token ends with the secret that was sent, or else with the newest one. A wrong secret
	 * has the generation 0. */
	if (!str_empty(secret) &&
		!(request.generation = client_secret_generation(t, &app, type, secret))) {
		if (!t->incomplete) /* otherwise the handler runs again (txn.h) */
			fault_reply(t, 400,
				"consumerSecret does not match the key: read it from .../keys/%s, or leave it out",
				key_type_name(type));
		return;
	}
	if (access_token_issue_for(t, &app, type, &request, &token))
		web_reply_json(t->arena, &t->response, 200, token_view(t->arena, &token));
}

/* ---- keys ---- */

void rest_keys(struct txn *t)
{
	struct json *list;
	struct application app;

	if (application_load_owned(t, t->params[1], &app) && (list = keys_view(t, &app)))
		page_of_all_items(t, list);
}

static void reply(struct txn *t, const struct application *app, enum key_type type)
{
	const struct json *key = key_view(t, app, type);

	if (key)
		web_reply_json(t->arena, &t->response, 200, key);
}

void rest_key(struct txn *t)
{
	struct application app;
	enum key_type type;

	if (key_load(t, &app, &type))
		reply(t, &app, type);
}

void rest_key_update(struct txn *t)
{
	struct application app;
	enum key_type type;

	if (!key_load(t, &app, &type) || !read_key_fields(t, &app.keys[type]))
		return;
	application_write(t, &app);
	reply(t, &app, type);
}

void rest_key_generate(struct txn *t)
{
	const char *id =
		is_old_family(t) ? web_get(&t->request->query, "applicationId") : t->params[1];
	const char *type_name = json_get_str(t->json, "keyType");
	struct access_token token;
	struct application app;
	struct client_key *k;
	enum key_type type;
	struct json *v;

	if (!key_type_read(t, type_name ? type_name : "PRODUCTION", &type) ||
		!application_load_owned(t, id, &app))
		return;
	k = &app.keys[type];
	if (k->exists) {
		fault_reply(t, 409,
			"the application already has a %s key: read it from .../keys, or get a new secret with regenerate-secret",
			key_type_name(type));
		return;
	}
	key_renew(t, &app, type);
	if (!read_key_fields(t, k) || !access_token_issue(t, &app, type,
					      scope_of(t, json_get(t->json, "scopes")), &token))
		return;
	v = key_view(t, &app, type);
	if (!v)
		return;
	json_set(t->arena, v, "token", token_view(t->arena, &token));
	application_write(t, &app);
	client_key_queue_event(t, &app, type, "key.generated");
	web_reply_json(t->arena, &t->response, 200, v);
}

static void regenerate(struct txn *t, struct application *app, enum key_type type)
{
	const char *secret;

	/* Replacing a secret takes access away, so only a client without one needs room. */
	if (app->keys[type].n_secrets == 0 && !live_require_room(t, app->owner))
		return;
	key_renew(t, app, type);
	secret = client_secret(t, app, type);
	if (!secret)
		return;
	application_write(t, app);
	client_key_queue_event(t, app, type, "key.generated");
	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena, "{'consumerKey':%s,'consumerSecret':%s}",
			client_id(t->arena, app->id, type), secret));
}

void rest_secret_regenerate(struct txn *t)
{
	struct application app;
	enum key_type type;

	if (key_load(t, &app, &type))
		regenerate(t, &app, type);
}

/* Loads the application to which the body's consumerKey belongs. */
static bool key_load_by_consumer_key(struct txn *t, struct application *app, enum key_type *type)
{
	const char *key = json_get_str(t->json, "consumerKey");
	const char *id;

	if (!client_id_parse(t->arena, key, &id, type)) {
		fault_reply(t, 400,
			"consumerKey \"%.50s\" was not issued by this portal, and keys cannot be imported: use generate-keys",
			key ? key : "");
		return false;
	}
	if (!application_load_owned(t, id, app))
		return false;
	if (app->keys[*type].exists)
		return true;
	fault_reply(t, 404, "there is no key \"%.50s\"", key);
	return false;
}

void rest_secret_regenerate_by_key(struct txn *t)
{
	struct application app;
	enum key_type type;

	if (key_load_by_consumer_key(t, &app, &type))
		regenerate(t, &app, type);
}

/* Handles map-keys without changing anything. A consumer key encodes its application, so it either
 * belongs to this application already or never can. */
void rest_key_map(struct txn *t)
{
	struct application app;
	enum key_type type;

	if (!key_load_by_consumer_key(t, &app, &type))
		return;
	if (str_eq(app.id, t->params[1]))
		reply(t, &app, type);
	else
		fault_reply(t, 409, "the key belongs to application \"%s\": use generate-keys",
			app.name);
}
