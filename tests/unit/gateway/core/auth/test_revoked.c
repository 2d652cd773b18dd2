#include "gateway/core/auth/revoked.h"
#include "lib/base/arena.h"
#include "tests/support/unit.h"

static const struct revoked *of(struct arena *a, const char *text)
{
	return revoked_read(a, text, strlen(text));
}

static void an_id_is_a_line_of_its_own(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct revoked *r = of(a, "b\r\n# a comment\n\n  a b \t\nb\nlonger-id");

	(void)state;
	assert_int_equal(revoked_count(r), 4);
	assert_true(revoked_has(r, "b"));
	assert_true(revoked_has(r, "a b"));
	assert_true(revoked_has(r, "longer-id"));
	assert_false(revoked_has(r, "a"));
	assert_false(revoked_has(r, "longer-i"));
	assert_false(revoked_has(r, "# a comment"));
	assert_false(revoked_has(r, "B"));
}

static void no_id_is_never_revoked(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(revoked_has(NULL, "a"));
	assert_false(revoked_has(of(a, ""), ""));
	assert_false(revoked_has(of(a, "\n\n"), ""));
	assert_int_equal(revoked_count(NULL), 0);
	assert_int_equal(revoked_count(of(a, "\n \n#")), 0);
}

static void many_ids_are_found(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char *text = arena_alloc(a, 20000 * 8 + 1);
	size_t n = 0;

	(void)state;
	for (int i = 0; i < 20000; i++)
		n += (size_t)snprintf(text + n, 9, "%07d\n", i * 7);
	for (int i = 0; i < 20000; i += 997) {
		char id[16];

		(void)snprintf(id, sizeof(id), "%07d", i * 7);
		assert_true(revoked_has(revoked_read(a, text, n), id));
		(void)snprintf(id, sizeof(id), "%07d", i * 7 + 1);
		assert_false(revoked_has(revoked_read(a, text, n), id));
	}
}

/* ---- the portal's live state ---- */

static const struct revoked *live(struct arena *a, const char *text)
{
	return revoked_read_live(a, text, strlen(text), "online/store");
}

static void a_revoked_key_revokes_all_its_tokens(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct revoked *r = live(a, "# keys\r\nk1.*\r\nk2.one\nk3.*");

	assert_int_equal(revoked_count(r), 3);
	assert_true(revoked_has(r, "k1.one"));
	assert_true(revoked_has(r, "k1."));
	assert_true(revoked_has(r, "k3.a.b"));
	assert_true(revoked_has(r, "k2.one"));
	assert_false(revoked_has(r, "k2.two"));
	assert_false(revoked_has(r, "k1"));
	assert_false(revoked_has(r, "k11.one"));
	assert_false(revoked_has(r, "K1.one"));
	assert_true(revoked_has_key(r, "k1"));
	assert_false(revoked_has_key(r, "k2"));
	assert_false(revoked_has_key(r, ""));
	assert_false(revoked_has_key(NULL, "k1"));
}

/* Everybody's tokens would begin with nothing. */
static void no_key_id_revokes_no_key(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct revoked *r = live(a, ".*\n*\n");

	assert_false(revoked_has(r, "k1.one"));
	assert_false(revoked_has(r, ".one"));
	assert_false(revoked_has(r, ""));
}

static void a_user_s_list_has_ids_only(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct revoked *r = of(a, "k1.*\napi:online/store blocked\n");

	assert_true(revoked_has(r, "k1.*"));
	assert_false(revoked_has(r, "k1.one"));
	assert_false(revoked_has_key(r, "k1"));
	assert_false(revoked_blocks_api(r));
}

static void only_the_gateway_s_own_api_is_blocked(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const struct {
		const char *text;
		bool blocked;
	} cases[] = {
		{ "api:online/store blocked", true },
		{ "k1.*\n  api:online/store \t blocked \r\n", true },
		{ "api:online/store blocked\napi:online/other blocked\n", true },
		{ "api:other/store blocked", false },
		{ "api:online/stor blocked", false },
		{ "api:online/store", false },
		{ "api:online/store deprecated", false },
		{ "api:online/store blocked later", false },
		{ "xapi:online/store blocked", false },
		{ "# api:online/store blocked", false },
		{ "", false },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (revoked_blocks_api(live(a, cases[i].text)) != cases[i].blocked)
			fail_msg("%s", cases[i].text);
	assert_false(revoked_blocks_api(NULL));
	assert_false(revoked_blocks_api(
		revoked_read_live(a, cases[0].text, strlen(cases[0].text), NULL)));
}

static void lines_of_a_newer_portal_are_skipped(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct revoked *r = live(a, "application:7 suspended\none\nk1.* until 5\n");

	assert_int_equal(revoked_count(r), 1);
	assert_true(revoked_has(r, "one"));
	assert_false(revoked_has(r, "k1.one"));
}

static void one_secret_of_a_key_can_be_revoked(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct revoked *r = live(a, "k.1.*\nother.*\n");

	assert_true(revoked_has(r, "k.1.abc"));
	assert_false(revoked_has(r, "k.2.abc"));
	assert_false(revoked_has(r, "k.12.abc"));
	assert_true(revoked_has(r, "other.2.abc"));
}

static void documents_are_deprecated_one_by_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *text =
		"api:a/b deprecated 10 20 /v1\napi:a/c deprecated 1 2 /v2\napi:a/b deprecated 5 0 /\n"
		"api:a/b deprecated soon 0 /v3\napi:a/b deprecated 99999999999999999999 0 /v4\napi:a/b deprecated\n";
	const struct revoked *r = revoked_read_live(a, text, strlen(text), "a/b");

	assert_int_equal(revoked_deprecation(r, "/v1")->since_s, 10);
	assert_int_equal(revoked_deprecation(r, "/v1")->sunset_s, 20);
	assert_int_equal(revoked_deprecation(r, "")->since_s, 5);
	assert_null(revoked_deprecation(r, "/v2"));
	assert_null(revoked_deprecation(r, "/v3"));
	assert_null(revoked_deprecation(r, "/v4"));
	assert_null(revoked_deprecation(NULL, "/v1"));
	assert_false(revoked_blocks_api(r));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_id_is_a_line_of_its_own),
		cmocka_unit_test(no_id_is_never_revoked),
		cmocka_unit_test(many_ids_are_found),
		cmocka_unit_test(a_revoked_key_revokes_all_its_tokens),
		cmocka_unit_test(no_key_id_revokes_no_key),
		cmocka_unit_test(a_user_s_list_has_ids_only),
		cmocka_unit_test(only_the_gateway_s_own_api_is_blocked),
		cmocka_unit_test(lines_of_a_newer_portal_are_skipped),
		cmocka_unit_test(one_secret_of_a_key_can_be_revoked),
		cmocka_unit_test(documents_are_deprecated_one_by_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
