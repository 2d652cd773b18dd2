#include "cli/apictl/cli/commands.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

struct fixture {
	struct arena *arena;
	struct memory memory;
	char output[256];
};

static int set_up(void **state)
{
	struct arena *a = arena_new();
	struct fixture *f = arena_alloc(a, sizeof(*f));

	f->arena = a;
	memory_init(&f->memory, a);
	*state = f;
	return unsetenv("SYSTEM_NAMESPACE");
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	arena_free(f->arena);
	return 0;
}

static void system_init(struct fixture *f, const char *ns)
{
	struct cli cli = { .arena = f->arena, .kube = memory_kube(&f->memory), .ns = "shop" };
	struct args args = { .ns = ns };
	struct err err = { .code = ERR_NONE };

	memset(f->output, 0, sizeof(f->output));
	cli.out = fmemopen(f->output, sizeof(f->output) - 1, "w");
	assert_true(system_init_run(&cli, &args, &err));
	assert_int_equal(fclose(cli.out), 0);
}

static const struct json *credentials(struct fixture *f)
{
	return json_get(
		memory_get(&f->memory, KIND_SECRET, "wso2-system", "apim-bus-credentials"), "data");
}

static void passwords_are_made_once(void **state)
{
	struct fixture *f = *state;
	const char *before;

	system_init(f, NULL);
	assert_string_equal(f->output, "secret/apim-bus-credentials created\n");
	assert_int_equal(json_len(credentials(f)), 12);
	before = json_text(f->arena, credentials(f));
	system_init(f, NULL);
	assert_string_equal(f->output, "secret/apim-bus-credentials unchanged\n");
	assert_string_equal(json_text(f->arena, credentials(f)), before);
}

static void passwords_differ_and_read_as_words(void **state)
{
	struct fixture *f = *state;
	const struct json *secret;
	const char *api_svc;
	const char *watcher;

	system_init(f, NULL);
	secret = memory_get(&f->memory, KIND_SECRET, "wso2-system", "apim-bus-credentials");
	api_svc = data_entry(f->arena, secret, "api-svc", NULL);
	watcher = data_entry(f->arena, secret, "watcher", NULL);
	assert_string_not_equal(api_svc, watcher);
	assert_int_equal(strlen(api_svc), 40);
	assert_int_equal(strspn(api_svc, "abcdefghijklmnop"), 40);
}

static void the_portal_gets_its_own_password_alone(void **state)
{
	struct fixture *f = *state;
	const struct json *copy;

	system_init(f, NULL);
	copy = json_get(
		memory_get(&f->memory, KIND_SECRET, "wso2-system", "apim-bus-portal"), "data");
	assert_int_equal(json_len(copy), 1);
	assert_string_equal(
		json_get_str(copy, "password"), json_get_str(credentials(f), "portal-svc"));
}

static void a_missing_password_is_added_and_the_others_stay(void **state)
{
	struct fixture *f = *state;
	const struct json *live;

	memory_put(&f->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'name':"
		"'apim-bus-credentials','namespace':'shop'},'data':{'watcher':'a2VwdA=='}}");
	system_init(f, "shop");
	assert_string_equal(f->output, "secret/apim-bus-credentials configured\n");
	live = memory_get(&f->memory, KIND_SECRET, "shop", "apim-bus-credentials");
	assert_string_equal(data_entry(f->arena, live, "watcher", NULL), "kept");
	assert_non_null(data_entry(f->arena, live, "observer", NULL));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(passwords_are_made_once),
		TEST(passwords_differ_and_read_as_words),
		TEST(the_portal_gets_its_own_password_alone),
		TEST(a_missing_password_is_added_and_the_others_stay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
