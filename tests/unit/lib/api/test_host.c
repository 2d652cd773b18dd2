#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define TEN "abcdefghij"
#define LONGEST_LABEL TEN TEN TEN TEN TEN TEN "abc"
#define THREE_LABELS LONGEST_LABEL "." LONGEST_LABEL "." LONGEST_LABEL "."
#define LONGEST_NAME THREE_LABELS TEN TEN TEN TEN TEN TEN "a"

static void a_manifest_has_dns_names_and_wildcards(void **state)
{
	static const char *const valid[][2] = {
		{ "api.acme.example", "api.acme.example" },
		{ "API.Acme.example.", "api.acme.example" },
		{ "*.Apps.example", "*.apps.example" },
		{ "orders", "orders" },
		{ "1.xn--bcher-kva.example", "1.xn--bcher-kva.example" },
		{ LONGEST_NAME, LONGEST_NAME },
	};
	static const char *const invalid[] = { NULL, "", ".", "*", "*.", "a..b", ".a", "a..",
		"*.*.example", "a.*.example", "*a.example", "a.example:443", "https://a.example",
		"a.example/", "a_b.example", "-a.example", "a-.example", "a b", "a,b", "a=b", "a>b",
		"a\n", "b\xc3\xbc.example", "10.0.0.1", "[::1]", "*.1", LONGEST_LABEL "x.example",
		LONGEST_NAME "x", "*." LONGEST_NAME };

	for (size_t i = 0; i < ARRAY_LEN(valid); i++)
		assert_string_equal(host_normalize(*state, valid[i][0]), valid[i][1]);
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		if (host_normalize(*state, invalid[i]))
			fail_msg("accepted: %s", invalid[i]);
}

static void a_client_may_send_only_letters_digits_dashes_and_underscores(void **state UNUSED)
{
	char buffer[MAX_HOST_BYTES];

	for (int c = 0; c < 256; c++) {
		const char name[] = { 'a', (char)c, 'b' };
		const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
		const bool is_valid = is_letter || (c != 0 && strchr("0123456789-_.", c));

		assert_int_equal(host_fold((struct span){ name, 3 }, buffer).n, is_valid ? 3 : 0);
	}
	assert_true(span_is(host_fold(span_of("A_Z.Example."), buffer), "a_z.example"));
}

static struct vec names(struct arena *a, const char *first, const char *second)
{
	struct vec list = { 0 };

	vec_add(a, &list, arena_dup(a, first));
	vec_add(a, &list, arena_dup(a, second));
	return list;
}

static void members_share_only_equal_entries_unless_one_has_none(void **state)
{
	const struct vec none = { 0 };
	const struct vec exact = names(*state, "a.example", "b.example");
	const struct vec wildcard = names(*state, "*.example", "example");
	const struct vec mixed = names(*state, "c.example", "b.example");

	assert_true(hosts_overlap(&exact, &mixed));
	assert_false(hosts_overlap(&exact, &wildcard));
	assert_true(hosts_overlap(&none, &exact));
	assert_true(hosts_overlap(&wildcard, &none));
	assert_true(hosts_overlap(&none, &none));
}

static void a_list_is_sorted_and_read_strictly(void **state)
{
	static const char *const invalid[] = { ",a", "a,,b", "A", "a=", "a=../b", "a>", "a>b=c",
		"a=b=c", "=a" };
	const char *hundred = "h";
	struct vec list;

	assert_true(host_list_read(*state, "www.b=tls,b=tls>www.b,*.c,a>www.b", &list));
	assert_string_equal(host_list_write(*state, &list), "*.c,a>www.b,b=tls>www.b,www.b=tls");
	assert_true(host_list_read(*state, "", &list));
	assert_string_equal(host_list_write(*state, &list), "");
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		if (host_list_read(*state, invalid[i], &list))
			fail_msg("accepted: %s", invalid[i]);
	for (int i = 1; i < MAX_HOSTS; i++)
		hundred = arena_printf(*state, "%s,h%d", hundred, i);
	assert_true(host_list_read(*state, hundred, &list));
	assert_false(host_list_read(*state, arena_printf(*state, "%s,more", hundred), &list));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_manifest_has_dns_names_and_wildcards),
		cmocka_unit_test(a_client_may_send_only_letters_digits_dashes_and_underscores),
		WITH_ARENA(members_share_only_equal_entries_unless_one_has_none),
		WITH_ARENA(a_list_is_sorted_and_read_strictly),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
