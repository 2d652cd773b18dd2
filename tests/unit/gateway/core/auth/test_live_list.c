/* The verdicts under version 2 of the live list, for each kind of the portal's credentials. */
#include <openssl/core_names.h>
#include <openssl/evp.h>

#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/revoked.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/shop.h"
#include "tests/support/unit.h"

#define OBJECT "online/store"
#define ANN "P_0123456789abcdefghijklmnoa"
#define ANN_SANDBOX "S_0123456789abcdefghijklmnoa"
#define BOB "P_onmlkjihgfedcba9876543210a"
#define KEY "0123456789abcdef"

enum form {
	JWT,
	OPAQUE,
	API_KEY,
	FORMS,
};

struct fixture {
	struct arena *a;
	struct core *core;
	const char *issuer;
	const char *gateway; /* of the credential's subscription; may be NULL */
	const char *version; /* likewise */
	const char *path;
};

static struct json *document_json(struct arena *a, const char *version)
{
	return json_format(a,
		"{'title':'Store','version':%s,'basePath':%s,'authHeader':'authorization',"
		"'paths':["
		"{'template':'/x','operations':[{'method':'GET','id':'x','secured':true,"
		"'issuers':[0,1],'schemes':[0,1],'scopes':[],'endpoint':0}]}]}",
		version, arena_printf(a, "/%s", version));
}

static const char *portal_keys(struct arena *a)
{
	unsigned char modulus[256];
	BIGNUM *n = NULL;

	assert_true(EVP_PKEY_get_bn_param(test_key(0), OSSL_PKEY_PARAM_RSA_N, &n));
	assert_int_equal(BN_bn2binpad(n, modulus, sizeof(modulus)), sizeof(modulus));
	BN_free(n);
	return json_text(a, json_format(a, "{'keys':[{'kty':'RSA','e':'AQAB','n':%s}]}",
				    base64url(a, modulus, sizeof(modulus))));
}

static struct fixture fixture_new(struct arena *a)
{
	const char *text = test_key_json(a, test_key(0), 0, 0);
	struct err err;
	const struct json *key = json_parse(a, text, strlen(text), &err);
	const struct json *root = json_format(a,
		"{'version':1,'apis':[%j,%j],'issuers':["
		"{'security':'s','issuer':'portal','validateSubscription':true,'keys':[%j]},"
		"{'security':'s','issuer':'other','validateSubscription':true,'keys':[%j]}],"
		"'schemes':[{'type':'oauth','security':'km','url':'https://km/introspect'},"
		"{'type':'apikey','security':'keys','in':'query','name':'key'}],"
		"'endpoints':[{'url':'http://products'}],'settings':%j}",
		document_json(a, "v1"), document_json(a, "v2"), key, key,
		json_format(a, test_settings));
	struct contract *c = a_contract(a, json_text(a, root));
	struct credentials *credentials = credentials_new(a, c);
	struct core *core;

	c->object = OBJECT;
	core = core_new(c, NULL);
	shop_frees(a, core);
	credentials->sets[1].is_loaded = true;
	core_set_credentials(core, credentials);
	assert_true(core_set_portal(core, "portal", portal_keys(a), &err));
	return (struct fixture){ a, core, "portal", OBJECT, "v1", "/v1/x" };
}

#define LIST(f, ...) list_set(f, arena_printf((f)->a, __VA_ARGS__))

static void list_set(struct fixture *f, const char *text)
{
	core_set_live(f->core, revoked_read_live(f->a, text, strlen(text), OBJECT));
}

static const char *hashed(struct fixture *f, const char *id)
{
	return arena_dup(f->a, live_id_hash(span_of(id)).text);
}

static const char *name_of(struct fixture *f, const char *version)
{
	return arena_dup(
		f->a, live_name_hash(OBJECT, live_document_name(f->a, "Store", version)).text);
}

static struct verdict call_with(struct fixture *f, enum form form, const char *jti)
{
	struct arena *a = f->a;
	const char *claims = json_text(a,
		json_format(a,
			"{'active':true,'iss':%s,'aud':%s,'jti':%s,'subscribedAPIs':["
			"{'name':'Store','version':%s,'gateway':%s,'subscriptionTier':'Unlimited'}]}",
			f->issuer,
			form == API_KEY ? API_KEY_PORTAL_AUDIENCE : SECURITY_GATEWAY_AUDIENCE, jti,
			f->version, f->gateway));
	const char *token = form == OPAQUE ? sha256_hex(a, claims, strlen(claims))
					   : a_token(a, test_key(0), claims);
	struct introspection i;
	struct verdict v;

	if (form == API_KEY)
		return shop_get(a, f->core, arena_printf(a, "%s?key=%s", f->path, token), NULL);
	v = shop_get(a, f->core, f->path, token);
	if (form == JWT || v.kind != VERDICT_WAIT)
		return v;
	introspection_read(a, 200, span_of(claims), NOW, 900, &i);
	core_learn(f->core, &v.wait.introspection.question, &i);
	return shop_get(a, f->core, f->path, token);
}

/* Returns "ok" or the reason for the refusal, which must not depend on the form. */
static const char *outcome(struct fixture *f, const char *jti)
{
	const char *results[FORMS];

	for (enum form form = 0; form < FORMS; form++) {
		const struct verdict v = call_with(f, form, jti);

		results[form] = v.kind == VERDICT_FORWARD ? "ok" : v.reason;
		assert_string_equal(results[form], results[0]);
	}
	return results[0];
}

static void a_client_s_line_revokes_exactly_its_own_credentials(void **state)
{
	static const char *const valid[] = { ANN "-20.2.b", ANN "-20.11.a", ANN "-21.1.a",
		ANN "-k.b", ANN "-3k.a", ANN "-5k.a", ANN "-12k.a", ANN_SANDBOX ".1.a", BOB "-1k.a",
		"foreign" };
	static const char *const revoked[] = { ANN ".2.b", ANN "-19.2.b", ANN "-20.1.x",
		ANN "-20.2.a", ANN "-k.a", ANN "-1k.a", ANN "-4k.a", ANN "-xk.a", ANN "-6k.a" };
	struct fixture f = fixture_new(*state);

	LIST(&f, "client:%s 20 5 +%s +%s -%s -%s -%s\n" ANN "-6k.*", hashed(&f, ANN),
		hashed(&f, ANN "-k"), hashed(&f, ANN "-3k"), hashed(&f, ANN "-k.a"),
		hashed(&f, ANN "-20.1"), hashed(&f, ANN "-20.2.a"));
	for (size_t i = 0; i < ARRAY_LEN(valid); i++)
		assert_string_equal(outcome(&f, valid[i]), "ok");
	for (size_t i = 0; i < ARRAY_LEN(revoked); i++)
		assert_string_equal(outcome(&f, revoked[i]), "revoked");
}

static void a_suspension_needs_no_line_with_a_client_id(void **state)
{
	struct fixture f = fixture_new(*state);

	LIST(&f, "%s suspended", live_application_hash(f.a, ANN));
	assert_string_equal(outcome(&f, ANN "-7k.a"), "owner suspended");
	assert_string_equal(outcome(&f, ANN_SANDBOX ".1.a"), "owner suspended");
	assert_string_equal(outcome(&f, BOB ".1.a"), "ok");
}

/* The portal would not know the application, and would suspend it. */
static void a_token_of_another_installation_is_reported_without_a_key_id(void **state)
{
	struct fixture f = fixture_new(*state);

	list_set(&f, "");
	for (enum form form = 0; form < FORMS; form++)
		assert_true(call_with(&f, form, ANN ".1.a").key_id.n > 0);
	f.issuer = "other";
	for (enum form form = 0; form < API_KEY; form++) {
		const struct verdict v = call_with(&f, form, ANN ".1.a");

		assert_int_equal(v.kind, VERDICT_FORWARD);
		assert_int_equal(v.key_id.n, 0);
	}
}

static void a_blocked_document_leaves_the_others_open(void **state)
{
	struct fixture f = fixture_new(*state);

	LIST(&f, "document:%s " KEY " blocked\ndocument:%s " KEY " blocked",
		revoked_alias(OBJECT, "/v1").text, revoked_alias("other/store", "/v2").text);
	assert_string_equal(outcome(&f, ANN ".1.a"), "API blocked");
	f.version = "v2";
	f.path = "/v2/x";
	assert_string_equal(outcome(&f, ANN ".1.a"), "ok");
}

static void a_former_name_opens_only_its_own_document(void **state)
{
	struct fixture f = fixture_new(*state);

	LIST(&f, "document:%s " KEY " served %s %s", revoked_alias(OBJECT, "/v1").text,
		name_of(&f, "v1"), name_of(&f, "v0"));
	f.version = "v0";
	assert_string_equal(outcome(&f, ANN ".1.a"), "ok");
	assert_string_equal(call_with(&f, JWT, ANN ".1.a").plan, "Unlimited");
	assert_string_equal(call_with(&f, JWT, ANN ".1.a").subscribed_version, "v0");
	f.path = "/v2/x";
	assert_string_equal(outcome(&f, ANN ".1.a"), "subscription");
	f.path = "/v1/x";
	f.gateway = "staging/store";
	assert_string_equal(outcome(&f, ANN ".1.a"), "subscription");
	f.gateway = OBJECT;
	f.version = "v2";
	assert_string_equal(outcome(&f, ANN ".1.a"), "subscription");
	f.version = "v0";
	f.issuer = "other";
	assert_int_equal(call_with(&f, JWT, ANN ".1.a").refusal, REFUSAL_SUBSCRIPTION);
}

static void plans_and_bindings_follow_a_renamed_document(void **state)
{
	struct fixture f = fixture_new(*state);

	LIST(&f, "document:%s " KEY " served %s\n%s Gold\n%s sandbox",
		revoked_alias(OBJECT, "/v1").text, name_of(&f, "v0"),
		live_subscription_hash(f.a, LIVE_PLAN, BOB, OBJECT, KEY),
		live_subscription_hash(f.a, LIVE_BINDING, ANN, OBJECT, KEY));
	f.version = "v0";
	for (enum form form = 0; form < FORMS; form++)
		assert_string_equal(call_with(&f, form, BOB ".1.a").plan, "Gold");
	f.gateway = NULL;
	assert_string_equal(outcome(&f, ANN_SANDBOX ".1.a"), "ok");
	assert_string_equal(outcome(&f, ANN ".1.a"), "subscription");
	assert_string_equal(outcome(&f, BOB ".1.a"), "subscription");
}

static void a_subscription_is_blocked_at_one_document(void **state)
{
	struct fixture f = fixture_new(*state);
	const char *lines = arena_printf(f.a, "document:%s " KEY " served\n%s",
		revoked_alias(OBJECT, "/v1").text,
		live_subscription_hash(f.a, LIVE_BLOCK, ANN, OBJECT, KEY));

	LIST(&f, "%s production", lines);
	assert_string_equal(outcome(&f, ANN ".1.a"), "subscription blocked");
	assert_string_equal(outcome(&f, ANN_SANDBOX ".1.a"), "ok");
	LIST(&f, "%s all", lines);
	assert_string_equal(outcome(&f, ANN_SANDBOX ".1.a"), "subscription blocked");
	assert_string_equal(outcome(&f, BOB ".1.a"), "ok");
	f.version = "v2";
	f.path = "/v2/x";
	assert_string_equal(outcome(&f, ANN ".1.a"), "ok");
}

static void malformed_lines_fail_closed(void **state)
{
	struct fixture f = fixture_new(*state);

	LIST(&f, "client:%s 0", hashed(&f, ANN));
	assert_string_equal(outcome(&f, ANN ".1.a"), "revoked");
	LIST(&f, "document:%s " KEY "0 served", revoked_alias(OBJECT, "/v1").text);
	assert_string_equal(outcome(&f, ANN ".1.a"), "API blocked");
}

static void a_credential_that_does_not_cover_the_api_is_told_the_remedy(void **state)
{
	struct fixture f = fixture_new(*state);

	list_set(&f, "");
	f.path = "/v2/x";
	for (enum form form = 0; form < FORMS; form++) {
		const struct verdict v = call_with(&f, form, ANN ".1.a");

		is_fault(&v, 403, 900908);
		assert_non_null(
			strstr(v.body.at, form == API_KEY ? "create a key" : "parameter resource"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_client_s_line_revokes_exactly_its_own_credentials),
		WITH_ARENA(a_suspension_needs_no_line_with_a_client_id),
		WITH_ARENA(a_token_of_another_installation_is_reported_without_a_key_id),
		WITH_ARENA(a_blocked_document_leaves_the_others_open),
		WITH_ARENA(a_former_name_opens_only_its_own_document),
		WITH_ARENA(plans_and_bindings_follow_a_renamed_document),
		WITH_ARENA(a_subscription_is_blocked_at_one_document),
		WITH_ARENA(malformed_lines_fail_closed),
		WITH_ARENA(a_credential_that_does_not_cover_the_api_is_told_the_remedy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
