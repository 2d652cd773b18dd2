/* Clients with tokens and API keys, and the live list as gateways read it. */
#ifndef TESTS_UNIT_PORTAL_REST_CLIENTS_H
#define TESTS_UNIT_PORTAL_REST_CLIENTS_H

#include "gateway/core/auth/revoked.h"
#include "lib/base/hash.h"
#include "portal/core/application.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/scene.h"

#define APPLICATIONS "/api/am/store/v1/applications"

struct client {
	const char *application;
	const char *id;
	const char *secret;
};

static inline struct client client_new(struct scene *s, const char *user, const char *name)
{
	struct answer made;
	struct client c;

	as(user, ROLE_SUBSCRIBER);
	made = ask(s, "POST", APPLICATIONS, arena_printf(s->a, "{'name':'%s'}", name));
	assert_int_equal(made.status, 201);
	c.application = text_of(made.json, "applicationId");
	made = ask(s, "POST", arena_printf(s->a, APPLICATIONS "/%s/generate-keys", c.application),
		"{'keyType':'PRODUCTION'}");
	assert_int_equal(made.status, 200);
	c.id = text_of(made.json, "consumerKey");
	c.secret = text_of(made.json, "consumerSecret");
	return c;
}

static inline struct answer oauth_post(
	struct scene *s, struct client c, const char *path, const char *name, const char *value)
{
	struct web_request r = scene_request(s, "POST", path);

	web_add(s->a, &r.form, "client_id", c.id);
	web_add(s->a, &r.form, "client_secret", c.secret);
	web_add(s->a, &r.form, name, value);
	return scene_send(s, &s->portal, &r);
}

static inline struct answer token_request(struct scene *s, struct client c)
{
	return oauth_post(s, c, "/token", "grant_type", "client_credentials");
}

static inline const char *token_new(struct scene *s, struct client c)
{
	const struct answer a = token_request(s, c);

	assert_int_equal(a.status, 200);
	return text_of(a.json, "access_token");
}

static inline void token_revoke(struct scene *s, struct client c, const char *token)
{
	assert_int_equal(oauth_post(s, c, "/revoke", "token", token).status, 200);
}

static inline struct answer api_key_post(
	struct scene *s, struct client c, const char *action, const char *body)
{
	return ask(s, "POST",
		arena_printf(
			s->a, APPLICATIONS "/%s/api-keys/PRODUCTION/%s", c.application, action),
		body);
}

static inline const char *api_key_new(struct scene *s, struct client c)
{
	const struct answer a = api_key_post(s, c, "generate", "{}");

	assert_int_equal(a.status, 200);
	return text_of(a.json, "apikey");
}

static inline void api_key_revoke(struct scene *s, struct client c, const char *key)
{
	assert_int_equal(
		api_key_post(s, c, "revoke", arena_printf(s->a, "{'apikey':'%s'}", key)).status,
		200);
}

static inline void application_delete(struct scene *s, struct client c)
{
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, APPLICATIONS "/%s", c.application), NULL)
			.status,
		200);
}

/* ---- the lists ---- */

static inline const struct json *payload_of(struct scene *s, const char *token)
{
	const char *payload = strchr(token, '.') + 1;
	struct err err;
	size_t n;

	payload = base64url_decode(s->a, payload, strcspn(payload, "."), &n);
	return json_parse(s->a, payload, n, &err);
}

static inline const char *jti_of(struct scene *s, const char *token)
{
	return json_get_str(payload_of(s, token), "jti");
}

static inline const struct revoked *list_of(struct scene *s)
{
	const struct answer list = ask(s, "GET", LIVE_PATH, NULL);

	assert_int_equal(list.status, 200);
	assert_in_range(list.n, 0, LIVE_MAX_BYTES);
	return revoked_read_live(s->a, list.text, list.n, "shop/orders");
}

static inline bool list_refuses(struct scene *s, const struct revoked *list, const char *jti)
{
	return revoked_judge(list, s->a, jti) != LIVE_VALID;
}

static inline bool is_revoked(struct scene *s, const char *token)
{
	return list_refuses(s, list_of(s), jti_of(s, token));
}

static inline const struct json *record_of(struct scene *s, struct client c)
{
	return memory_get(&s->memory, KIND_CONFIG_MAP, "wso2",
		arena_printf(s->a, PORTAL_REVOKED_PREFIX "%s", c.application));
}

static inline void task_run(struct scene *s, txn_fn *task)
{
	struct txn t = { .arena = s->a,
		.portal = &s->portal,
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };

	txn_run(&t, task, &s->kube);
	assert_int_equal(t.response.status, 204);
}

#endif
