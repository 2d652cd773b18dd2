/* The export of all subscriptions. */
#include "tests/unit/portal/rest/scene.h"

enum {
	OWNERS = 120, /* more than one part of the download */
};

static void export_has_every_subscription_and_keeps_formulas_as_text(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *text;
	int lines = 0;

	for (int i = 0; i < OWNERS; i++)
		put(s, arena_printf(s->a,
			       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication','metadata':{'namespace':'wso2','name':'app%d'},"
			       "'spec':{'owner':'user%d','name':'=1,2','subscriptions':[{'id':'1','api':'%s','policy':'Gold','status':'BLOCKED'},{'id':'2','api':'gone'}]}}",
			       i, i, api));
	as("pat", ROLE_PUBLISHER);
	assert_in_range(ask(s, "POST", "/api/portal/v1/customers/suspend",
				"{'owner':'user7','reason':'overdue'}")
				.status,
		200, 204);
	text = ask(s, "GET", "/api/portal/v1/subscriptions.csv", NULL).text;
	assert_true(str_starts(text, "namespace,name,"));
	assert_non_null(strstr(text,
		arena_printf(s->a,
			"\n\"shop\",\"a0\",\"Shop\",\"v1\",\"%s\",\"user7\",\"'=1,2\",\"app7\",\"Gold\",\"BLOCKED\",\"true\"\r\n",
			api)));
	assert_non_null(strstr(text,
		"\n\"\",\"\",\"\",\"\",\"gone\",\"user99\",\"'=1,2\",\"app99\",\"Unlimited\",\"UNBLOCKED\",\"false\"\r\n"));
	for (const char *c = text; *c; c++)
		lines += *c == '\n';
	assert_int_equal(lines, 1 + 2 * OWNERS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(export_has_every_subscription_and_keeps_formulas_as_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
