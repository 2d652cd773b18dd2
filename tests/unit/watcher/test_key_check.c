#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"
#include "watcher/key_check.h"

#define OF_AN_INDEX(test) cmocka_unit_test_setup_teardown(test, index_begin, index_end)

struct fetching_api {
	const char *ns; /* NULL: "shop" */
	const char *name;
	const char *issuers; /* NULL: "x" */
	const char *reason;  /* of KeysAvailable; NULL: "Fetched" */
	int edits;	     /* that the status has not observed */
};

static void api_put(struct scene *s, struct fetching_api x)
{
	const char *version = text(s, ++s->version);

	index_upsert(s->index, KIND_API,
		json_format(s->arena,
			"{'kind':'API','metadata':{'namespace':%s,'name':%s,'uid':%s,'generation':%d,'resourceVersion':%s},"
			"'status':{'observedGeneration':1,'issuersHash':%s,'conditions':["
			"{'type':'Ready','status':'True'},{'type':'KeysAvailable','reason':%s}]}}",
			x.ns ? x.ns : "shop", x.name, x.name, 1 + x.edits, version,
			x.issuers ? x.issuers : "x", x.reason ? x.reason : "Fetched"),
		version);
}

/* The names of the APIs that are checked in that time. Any other message fails the test. */
static const char *checked_within(struct scene *s, int seconds)
{
	const char *checked = "";

	for (int i = 0; i < seconds; i++) {
		passes(s, 1000);
		for (const struct index_message *m = told(s); m; m = told(s)) {
			assert_true(m->msg.is_key_check);
			checked = arena_printf(s->arena, "%s%s", checked, m->msg.ref.name);
		}
	}
	return checked;
}

/* As after a restart of the watcher. */
static void three_are_listed(struct scene *s)
{
	api_put(s, (struct fetching_api){ .name = "a" });
	api_put(s, (struct fetching_api){ .name = "b" });
	api_put(s, (struct fetching_api){ .name = "c" });
	lists_end(s);
	passes(s, 1000);
}

static void the_apis_of_an_issuer_take_turns(void **state)
{
	SCENE;

	three_are_listed(s);
	assert_string_equal(checked_within(s, 4 * KEY_CHECK_EVERY_S), "abca");
	deletes(s, KIND_API, "b");
	assert_false(told(s)->msg.is_key_check);
	assert_string_equal(checked_within(s, 2 * KEY_CHECK_EVERY_S), "ca");
}

static void each_namespace_and_issuer_has_its_own_check(void **state)
{
	SCENE;

	api_put(s, (struct fetching_api){ .name = "d", .issuers = "y" });
	api_put(s, (struct fetching_api){ .name = "e", .ns = "market" });
	three_are_listed(s);
	assert_int_equal(strlen(checked_within(s, KEY_CHECK_EVERY_S)), 3);
}

static void a_new_api_is_checked_once_after_a_delay(void **state)
{
	SCENE;

	three_are_listed(s);
	api_put(s, (struct fetching_api){ .name = "d" });
	assert_null(strchr(checked_within(s, KEY_CHECK_DELAY_S - 1), 'd'));
	assert_non_null(strchr(checked_within(s, 1), 'd'));
	assert_null(strchr(checked_within(s, KEY_CHECK_EVERY_S), 'd'));
}

static void a_failure_of_one_has_the_others_checked(void **state)
{
	SCENE;

	three_are_listed(s);
	api_put(s, (struct fetching_api){ .name = "a", .reason = "FetchFailed" });
	assert_true(str_ends(checked_within(s, KEY_CHECK_DELAY_S), "bc"));
}

static void a_check_does_not_replace_the_request_for_a_reconcile(void **state)
{
	SCENE;
	const char *id;
	const struct index_message *m;

	lists_end(s);
	api_put(s, (struct fetching_api){ .name = "store", .edits = 1 });
	id = wakes(s, "generation 2")->id;
	passes(s, 1000L * KEY_CHECK_DELAY_S);
	m = wakes(s, "generation 2");
	assert_false(m->msg.is_key_check);
	assert_string_not_equal(m->id, id);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		OF_AN_INDEX(the_apis_of_an_issuer_take_turns),
		OF_AN_INDEX(each_namespace_and_issuer_has_its_own_check),
		OF_AN_INDEX(a_new_api_is_checked_once_after_a_delay),
		OF_AN_INDEX(a_failure_of_one_has_the_others_checked),
		OF_AN_INDEX(a_check_does_not_replace_the_request_for_a_reconcile),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
