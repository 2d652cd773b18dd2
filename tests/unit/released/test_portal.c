/* What a released portal stored: the present portal gives the same responses from it.
 *
 * tests/released/<version>/portal.json has the objects, the totals of usage, and requests with
 * their responses. A response may have gained members. */
#include <fnmatch.h>
#include <glob.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/core/txn.h"
#include "portal/keys/keygen.h"
#include "portal/keys/keyring.h"
#include "portal/keys/signing.h"
#include "portal/server/routes.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

struct replay {
	struct arena *arena;
	const struct json *file;
	struct memory memory;
	struct portal portal;
	struct signing_key key;
};

/* The recording has no private keys, so the Secret gets a new one for each role. */
static void keyring_complete(struct replay *r, struct json *secret)
{
	static const char *const entries[] = { "current.pem", "next.pem", "api-keys.pem" };
	struct arena *a = r->arena;
	const char *pem = keygen_rsa(a, r->memory.now_ms / 1000);

	for (size_t i = 0; i < ARRAY_LEN(entries); i++)
		json_set_str(a, json_sub(a, secret, "data"), entries[i],
			base64_encode(a, pem, strlen(pem)));
	assert_true(signing_key_read(a, pem, strlen(pem), &r->key));
}

/* A JSON Web Token with the same claims and the new key's signature. Other values stay. */
static const char *token_sign_again(struct replay *r, const char *value)
{
	const char *claims = strchr(value, '.');
	struct err err;
	size_t n;

	if (!str_starts(value, "eyJ") || !claims)
		return value;
	claims = base64url_decode(r->arena, claims + 1, strcspn(claims + 1, "."), &n);
	return signing_token(r->arena, &r->key, json_parse(r->arena, claims, n, &err));
}

static void objects_load(struct replay *r)
{
	json_foreach (recorded, json_get(r->file, "objects")) {
		struct json *object = json_dup(r->arena, recorded);
		const struct ref ref = ref_of(object);

		if (str_eq(ref.name, KEYRING_SECRET))
			keyring_complete(r, object);
		store_slot(&r->memory.store, ref)->json = object;
		portal_cache_object(&r->portal, ref, object);
	}
}

static void totals_read(void *self, struct arena *a, struct txn_totals *wanted)
{
	const struct replay *r = self;

	json_foreach (total, json_get(r->file, "totals")) {
		const char *subject = arena_printf(a, "totals.%s.%s.day",
			json_get_str(total, "api"), json_get_str(total, "application"));

		if (fnmatch(wanted->filter, subject, 0) == 0)
			vec_add(a, &wanted->texts, json_text(a, total));
	}
}

static struct web_response request_send(struct replay *r, const struct json *dialog)
{
	struct arena *a = r->arena;
	char *query = arena_dup(a, json_get_str(dialog, "path"));
	struct web_request request = { .method = json_get_str(dialog, "method"),
		.path = strsep(&query, "?"),
		.body = "",
		.peer = "10.0.0.1" };
	const char *field = strsep(&query, "=");
	struct clock_ops clock = memory_clock(&r->memory);
	struct kube_ops kube = memory_kube(&r->memory);
	struct txn t = { .arena = a,
		.portal = &r->portal,
		.router = &portal_router,
		.request = &request,
		.usage = &(struct totals_ops){ r, totals_read },
		.clock = &clock,
		.now_s = r->memory.now_ms / 1000 };

	if (field)
		web_add(a, &request.query, field, query);
	web_add(a, &request.headers, "Host", strrchr(json_get_str(r->file, "url"), '/') + 1);
	if (!str_empty(json_get_str(dialog, "authorization")))
		web_add(a, &request.headers, "Authorization",
			json_get_str(dialog, "authorization"));
	json_foreach (value, json_get(dialog, "form"))
		web_add(a, &request.form, json_key(value), token_sign_again(r, json_str(value)));
	txn_run(&t, router_handle, &kube);
	return t.response;
}

static bool json_includes(const struct json *whole, const struct json *part)
{
	size_t i = 0;

	if (json_len(part) == 0)
		return whole && json_equal(whole, part);
	json_foreach (v, part)
		if (!json_includes(
			    json_key(v) ? json_get(whole, json_key(v)) : json_at(whole, i++), v))
			return false;
	return i == 0 || i == json_len(whole);
}

static void dialog_check(struct replay *r, const struct json *dialog)
{
	struct arena *a = r->arena;
	const struct web_response response = request_send(r, dialog);
	const struct json *expected = json_get(dialog, "response");
	const char *text = response.body ? response.body : "";
	struct err err;

	if (response.status != json_get_int(dialog, "status", 0) ||
		!(json_str(expected)
				? str_eq(json_str(expected), text)
				: json_includes(json_parse(a, text, strlen(text), &err), expected)))
		fail_msg("%s: the response was\n%s\nand is now %d\n%s",
			json_get_str(dialog, "name"), json_text(a, expected), response.status,
			text);
}

static void recording_replay(const char *path)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct replay r = { .arena = a };
	struct err err;
	size_t n;
	const char *text = test_file(a, path, &n);

	r.file = json_parse(a, text, n, &err);
	assert_true(json_len(json_get(r.file, "dialogs")) > 0);
	memory_init(&r.memory, a);
	r.memory.now_ms = json_get_int(r.file, "now", 0) * 1000;
	portal_init(&r.portal, "wso2", "wso2-system", json_get_str(r.file, "url"));
	objects_load(&r);
	json_foreach (dialog, json_get(r.file, "dialogs"))
		dialog_check(&r, dialog);
	portal_fini(&r.portal);
}

static void applications_tokens_revocations_and_usage_hold(void **state UNUSED)
{
	glob_t files;

	assert_int_equal(glob("tests/released/*/portal.json", 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++)
		recording_replay(files.gl_pathv[i]);
	globfree(&files);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(applications_tokens_revocations_and_usage_hold),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
