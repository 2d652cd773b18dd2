#include "gateway/schema/format.h"
#include "lib/base/attr.h"
#include "tests/support/unit.h"

static void texts_check(const char *name, const char *list, bool are_valid)
{
	const struct string_format *f = string_format_find(name);
	struct span rest = span_of(list);
	struct span text;

	assert_non_null(f);
	while (span_next(&rest, '|', &text))
		if (f->is_valid(text) != are_valid)
			fail_msg("%s: %.*s", name, (int)text.n, text.at);
}

static void formats_follow_their_rfcs(void **state UNUSED)
{
	/* A format, valid texts, and invalid ones. */
	static const char *const cases[][3] = {
		{ "date", "2024-02-29|2000-02-29|2023-12-31",
			"2023-02-29|1900-02-29|2023-04-31|2023-13-01|2023-1-01|2023-01-00|2023-01-011" },
		{ "time", "23:59:60Z|15:59:60-08:00|08:30:06.283+02:00",
			"22:59:60Z|24:00:00Z|08:30:06|08:30:06.Z|08:30:06+24:00|08:30:06Zx" },
		{ "date-time", "1985-04-12T23:20:50.52Z|1985-04-12t23:20:50z",
			"1985-04-12 23:20:50Z|1985-02-31T23:20:50Z|1985-04-12" },
		{ "duration", "P4Y|P1DT12H|PT0.5S|P2W|PT1H5S|P1M",
			"P|PT|P1YT|P1S|P2D1Y|P1Y2W|1D|P1" },
		{ "email", "a.b+c@x.example|\"a b@\"@x|a@[192.0.2.1]|a@[IPv6:::1]",
			"x|@x|a@|.a@x|a.@x|a..b@x|a@x_y|a@[1.2.3]|a b@x|a@x,b@x|\"a@x" },
		{ "hostname", "a|www.xn--4gbwdl.example|1a-b", "-a|a-|a-.b|a..b|.|a_b|a." },
		{ "ipv4", "192.0.2.1|0.0.0.0", "256.0.0.1|1.2.3|01.2.3.4|1.2.3.4/8" },
		{ "ipv6", "::|2001:db8::1|::ffff:192.0.2.1",
			"1::2::3|12345::|fe80::1%eth0|192.0.2.1" },
		{ "uri",
			"https://u:p@x.example:8/a%20b?c=d/?#e|urn:a:b|mailto:a@x|ldap://[::1]/|file:///a",
			"/a|//x|1a:b|http://x/a b|http://x/%zz|http://x:a/|http://[x]/|http://x/é|a:#b#" },
		{ "uri-reference", "/a|//x|a/b:c|#f|?q", "1:b|\\\\a|#a#" },
		{ "iri", "http://é.example/é", "/é" },
		{ "uuid", "2EB8AA08-aa98-11ea-b4aa-73b441d16380",
			"2eb8aa08aa9811eab4aa73b441d16380|2eb8aa08-aa98-11ea-b4ga-73b441d16380|"
			"2eb8aa0-8aa98-11ea-b4aa-73b441d16380" },
		{ "json-pointer", "/|/a~0~1/0", "a|/a~|/~2" },
		{ "relative-json-pointer", "0|1/a|0#|120/a", "/a|01/a|-1|0##" },
		{ "byte", "YQ==|YWI=|YWJj|+/+/", "YQ|Y===|YQ=a|YW-j" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		texts_check(cases[i][0], cases[i][1], true);
		texts_check(cases[i][0], cases[i][2], false);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(formats_follow_their_rfcs),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
