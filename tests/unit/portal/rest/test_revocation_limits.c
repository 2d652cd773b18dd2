/* Revocation when one subscriber has filled the list. The list is read as a gateway reads it. */
#include "gateway/core/auth/revoked.h"
#include "gateway/core/telemetry/usage.h"
#include "lib/base/hash.h"
#include "portal/core/application.h"
#include "tests/unit/portal/rest/scene.h"

#define APPLICATIONS "/api/am/store/v1/applications"

enum {
	FULL_BYTES = 450 * 1000, /* the limit of the released portal */
	MAX_LIST_BYTES = 1000 * 1000,
};

struct client {
	const char *application;
	const char *id;
	const char *secret;
};

static struct client client_new(struct scene *s, const char *user, const char *name)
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

static struct answer oauth_post(
	struct scene *s, struct client c, const char *path, const char *name, const char *value)
{
	struct web_request r = scene_request(s, "POST", path);

	web_add(s->a, &r.form, "client_id", c.id);
	web_add(s->a, &r.form, "client_secret", c.secret);
	web_add(s->a, &r.form, name, value);
	return scene_send(s, &s->portal, &r);
}

static struct answer token_request(struct scene *s, struct client c)
{
	return oauth_post(s, c, "/token", "grant_type", "client_credentials");
}

static const char *token_new(struct scene *s, struct client c)
{
	const struct answer a = token_request(s, c);

	assert_int_equal(a.status, 200);
	return text_of(a.json, "access_token");
}

static void token_revoke(struct scene *s, struct client c, const char *token)
{
	assert_int_equal(oauth_post(s, c, "/revoke", "token", token).status, 200);
}

static struct answer api_key_post(
	struct scene *s, struct client c, const char *action, const char *body)
{
	return ask(s, "POST",
		arena_printf(
			s->a, APPLICATIONS "/%s/api-keys/PRODUCTION/%s", c.application, action),
		body);
}

static const char *api_key_new(struct scene *s, struct client c)
{
	const struct answer a = api_key_post(s, c, "generate", "{}");

	assert_int_equal(a.status, 200);
	return text_of(a.json, "apikey");
}

static void api_key_revoke(struct scene *s, struct client c, const char *key)
{
	assert_int_equal(
		api_key_post(s, c, "revoke", arena_printf(s->a, "{'apikey':'%s'}", key)).status,
		200);
}

static void application_delete(struct scene *s, struct client c)
{
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, APPLICATIONS "/%s", c.application), NULL)
			.status,
		200);
}

/* ---- the list ---- */

static const char *jti_of(struct scene *s, const char *token)
{
	const char *payload = strchr(token, '.') + 1;
	struct err err;
	size_t n;

	payload = base64url_decode(s->a, payload, strcspn(payload, "."), &n);
	return json_get_str(json_parse(s->a, payload, n, &err), "jti");
}

static const char *live_text(struct scene *s)
{
	const struct web_request r = scene_request(s, "GET", "/gateway/live");

	return scene_send(s, &s->portal, &r).text;
}

static bool id_is_revoked(struct scene *s, const char *id)
{
	const char *text = live_text(s);

	return revoked_has(revoked_read_live(s->a, text, strlen(text), NULL), id);
}

static bool is_revoked(struct scene *s, const char *token)
{
	return id_is_revoked(s, jti_of(s, token));
}

static struct str list_new(struct scene *s)
{
	struct str list;

	str_init(&list, s->a, MAX_LIST_BYTES);
	return list;
}

/* Adds lines in the released format, "<id> 1 <expiry>", until the list has that size. */
static void list_fill(struct str *list, const char *prefix, const char *suffix, size_t bytes)
{
	for (int i = 1; list->len < bytes; i++)
		str_addf(list, "%s%022d%s 1 0\\n", prefix, i, suffix);
}

static void list_store(struct scene *s, const struct str *list)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
		       "'name':'wso2apim-tokens'},'data':{'revoked':'%s'}}",
		       list->ptr));
}

static void store_full_list(struct scene *s, struct client c, const char *infix, const char *suffix)
{
	struct str list = list_new(s);

	list_fill(&list, arena_printf(s->a, "%s%s", c.id, infix), suffix, FULL_BYTES + 10000);
	list_store(s, &list);
}

/* ---- tests ---- */

static void list_full_of_api_keys_recovers_at_the_cost_of_their_application(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "loop");
	const char *eves_key = api_key_new(s, eve);
	const char *eves_token = token_new(s, eve);
	const struct client ann = client_new(s, "ann", "shop");
	const char *kept = api_key_new(s, ann);
	const char *gone = api_key_new(s, ann);

	store_full_list(s, eve, "-k.", "");
	api_key_revoke(s, ann, gone);
	assert_true(is_revoked(s, gone));
	assert_false(is_revoked(s, kept));
	assert_true(id_is_revoked(s, arena_printf(s->a, "%s-k.%022d", eve.id, 7)));
	assert_true(is_revoked(s, eves_key));
	assert_false(is_revoked(s, eves_token));
	assert_true(strlen(live_text(s)) < 200);

	as("eve", ROLE_SUBSCRIBER);
	eves_key = api_key_new(s, eve);
	assert_false(is_revoked(s, eves_key));
	assert_int_equal(usage_key_id(jti_of(s, eves_key)).n, strlen(jti_of(s, eves_key)));
	application_delete(s, eve);
	assert_true(is_revoked(s, eves_key));
}

static void client_gets_valid_tokens_after_its_overflow(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "busy");
	const char *first = token_new(s, eve);
	const char *second;

	store_full_list(s, eve, ".1.", "");
	token_revoke(s, eve, first);
	second = token_new(s, eve);
	assert_true(is_revoked(s, first));
	assert_false(is_revoked(s, second));
	application_delete(s, eve);
	assert_true(is_revoked(s, second));
}

static void overflow_spread_over_many_applications_harms_only_their_owner(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const char *kept = api_key_new(s, ann);
	const char *gone = api_key_new(s, ann);
	struct str list = list_new(s);

	/* Ann's application has more lines than any of Eve's. */
	list_fill(&list, arena_printf(s->a, "%s-k.", ann.id), "", 40000);
	for (int i = 0; list.len < FULL_BYTES + 10000; i++) {
		const struct client eve = client_new(s, "eve", arena_printf(s->a, "app %d", i));

		list_fill(&list, arena_printf(s->a, "%s-k.", eve.id), "", list.len + 30000);
	}
	list_store(s, &list);
	as("ann", ROLE_SUBSCRIBER);
	api_key_revoke(s, ann, gone);
	assert_true(is_revoked(s, gone));
	assert_false(is_revoked(s, kept));
}

static void owner_of_thousands_of_wildcards_can_revoke_but_gets_nothing_new(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const struct client eve = client_new(s, "eve", "loop");
	const struct client other = client_new(s, "eve", "other");
	const char *token = token_new(s, other);
	const char *kept = token_new(s, ann);
	const char *gone = token_new(s, ann);
	struct answer refused;

	store_full_list(s, eve, "-", ".*");
	application_delete(s, eve);
	assert_int_equal(ask(s, "DELETE",
				 arena_printf(s->a, "/api/portal/v1/applications/%s/keys/%s.1",
					 other.application, other.id),
				 NULL)
				 .status,
		204);
	assert_true(is_revoked(s, token));
	refused = ask(s, "POST", APPLICATIONS, "{'name':'next'}");
	assert_int_equal(refused.status, 429);
	assert_non_null(strstr(refused.text, "too many revocations"));
	assert_int_equal(
		ask(s, "POST",
			arena_printf(s->a, APPLICATIONS "/%s/keys/PRODUCTION/generate-token",
				other.application),
			"{}")
			.status,
		429);

	token_revoke(s, ann, gone);
	token_revoke(s, ann, token_new(s, ann));
	assert_true(is_revoked(s, gone));
	assert_false(is_revoked(s, kept));
	(void)client_new(s, "ann", "second");
}

static void wildcard_replaces_the_lines_that_it_outlasts(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const char *endless = api_key_new(s, ann);

	token_revoke(s, ann, token_new(s, ann));
	api_key_revoke(s, ann, endless);
	assert_int_equal(api_key_post(s, ann, "generate", "{'validityPeriod':60}").status, 200);
	application_delete(s, ann);
	assert_null(strstr(live_text(s), arena_printf(s->a, "%s.1.", ann.id)));
	s->memory.now_ms += 3600 * 1000;
	assert_true(is_revoked(s, endless));
}

static void subscriber_has_at_most_500_applications(void **state)
{
	struct scene *s = *state;

	for (int i = 0; i < 500; i++)
		portal_cache_object(&s->portal,
			(struct ref){ KIND_PORTAL_APPLICATION, "wso2", "any" },
			json_format(s->a,
				"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication',"
				"'metadata':{'namespace':'wso2','name':%s,'resourceVersion':'1'},"
				"'spec':{'owner':'eve','name':'old'}}",
				arena_printf(s->a, "a%d", i)));
	as("eve", ROLE_SUBSCRIBER);
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'next'}").status, 409);
	as("eve", ROLE_ADMIN);
	assert_int_equal(ask(s, "POST", APPLICATIONS, "{'name':'next'}").status, 201);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(list_full_of_api_keys_recovers_at_the_cost_of_their_application),
		SCENE_TEST(client_gets_valid_tokens_after_its_overflow),
		SCENE_TEST(overflow_spread_over_many_applications_harms_only_their_owner),
		SCENE_TEST(owner_of_thousands_of_wildcards_can_revoke_but_gets_nothing_new),
		SCENE_TEST(wildcard_replaces_the_lines_that_it_outlasts),
		SCENE_TEST(subscriber_has_at_most_500_applications),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
