#include "tests/unit/cli/apictl/cluster/fixture.h"

/* ---- add ---- */

static void add_makes_the_configmap_then_the_api_and_says_so(void **state)
{
	struct fixture *f = *state;
	const struct json *live;

	add_store(f);
	assert_string_equal(f->output, "creating configmap with swagger definition\n"
				       "configmap/online-store-swagger created\n"
				       "api.wso2.com/online-store created\n");
	live = memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "online-store-swagger");
	assert_string_equal(json_str(json_path(live, "data", key_of(f), NULL)), OLD);
	live = memory_get(&f->memory, KIND_API, "shop", "online-store");
	assert_true(json_equal(json_get(live, "spec"),
		json_format(f->arena,
			"{'definition':{'type':'swagger','configmapName':'online-store-swagger'},'replicas':1}")));
}

static void unknown_mode_is_misuse(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);

	write_file(f, OLD);
	args.mode = "fast";
	assert_false(run(f, add_run, &args));
	assert_true(f->cli.is_misused);
	assert_null(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "online-store-swagger"));
	args.mode = "PrivateJet";
	assert_true(run(f, add_run, &args));
	args.mode = "fast";
	assert_false(run(f, update_run, &args));
}

/* `delete api -n NAME -v VERSION` without its -e. */
static void version_in_a_portal_deletes_nothing_on_the_cluster(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 0);

	add_store(f);
	args.version = "v1";
	assert_false(run(f, delete_run, &args));
	assert_true(f->cli.is_misused);
	assert_non_null(memory_get(&f->memory, KIND_API, "shop", "online-store"));
}

static void several_documents_are_one_api(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "pets", 2);
	const struct json *live;

	args.mode = "shared";
	args.version = "v2";
	args.replicas = 3;
	write_file(f, OLD);
	assert_true(run(f, add_run, &args));
	assert_non_null(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "pets-1-swagger"));
	assert_non_null(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "pets-2-swagger"));
	live = memory_get(&f->memory, KIND_API, "shop", "pets");
	assert_true(json_equal(json_get(live, "spec"),
		json_format(f->arena,
			"{'definition':{'type':'swagger','swaggerConfigmapNames':"
			"['pets-1-swagger','pets-2-swagger']},'replicas':3,'mode':'shared','version':'v2'}")));
}

static void a_taken_name_leaves_nothing_behind(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);
	unsigned int writes;

	add_store(f);
	writes = f->memory.writes;
	assert_false(run(f, add_run, &args));
	assert_int_equal(f->err.code, ERR_CONFLICT);
	assert_string_equal(f->err.msg, "apis.wso2.com \"online-store\" already exists");
	assert_string_equal(f->output, "");

	memory_delete(&f->memory, KIND_API, "shop", "online-store");
	assert_false(run(f, add_run, &args));
	assert_string_equal(f->err.msg, "configmaps \"online-store-swagger\" already exists");
	assert_int_equal(f->memory.writes, writes);
}

static void override_replaces_what_is_there_and_forces_a_build(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);
	const struct json *live;

	add_store(f);
	write_file(f, NEW);
	args.override = true;
	assert_true(run(f, add_run, &args));
	assert_non_null(strstr(f->output, "configmap/online-store-swagger configured\n"));
	assert_non_null(strstr(f->output, "api.wso2.com/online-store configured\n"));
	live = memory_get(&f->memory, KIND_API, "shop", "online-store");
	assert_true(json_get_bool(json_get(live, "spec"), "override", false));
}

static void override_keeps_the_list_form_which_would_win(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "pets", 1);
	const struct json *live;

	memory_put(&f->memory,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'pets','namespace':'shop'},"
		"'spec':{'definition':{'swaggerConfigmapNames':['a','b']},'replicas':2}}");
	write_file(f, OLD);
	args.override = true;
	assert_true(run(f, add_run, &args));
	live = memory_get(&f->memory, KIND_API, "shop", "pets");
	assert_string_equal(json_text(f->arena, json_path(live, "spec", "definition",
							"swaggerConfigmapNames", NULL)),
		"[\"pets-swagger\"]");
	assert_null(json_path(live, "spec", "definition", "configmapName", NULL));
	assert_int_equal(json_get_int(json_get(live, "spec"), "replicas", 0), 2);
}

static void another_apis_document_is_neither_overwritten_nor_deleted(void **state)
{
	struct fixture *f = *state;
	struct args both = api(f, "both", 2);
	struct args other = api(f, "both-1", 1);

	write_file(f, OLD);
	assert_true(run(f, add_run, &both));
	write_file(f, NEW);
	other.override = true;
	assert_false(run(f, add_run, &other));
	assert_string_equal(f->err.msg,
		"configmaps \"both-1-swagger\" holds a document of API \"both\": choose a name other than \"both-1\"");
	assert_null(memory_get(&f->memory, KIND_API, "shop", "both-1"));
	assert_string_equal(text_of(f, "both-1-swagger"), OLD);

	put_api_of(f, "both-1", "{'configmapName':'both-1-swagger'}");
	assert_false(run(f, add_run, &other));
	assert_string_equal(text_of(f, "both-1-swagger"), OLD);
	assert_true(run(f, delete_run, &other));
	assert_string_equal(f->output,
		"api.wso2.com \"both-1\" deleted\n"
		"configmap/both-1-swagger kept: api.wso2.com/both names it\n");
	assert_string_equal(text_of(f, "both-1-swagger"), OLD);
	assert_true(run(f, delete_run, &both));
	assert_null(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "both-1-swagger"));
}

static struct fixture *paused; /* whose operator is at work */
static unsigned int pauses;

static void operator_deletes_the_document(int ms UNUSED)
{
	if (++pauses == 3)
		memory_delete(&paused->memory, KIND_CONFIG_MAP, "shop", "online-store-swagger");
}

static void an_api_can_be_added_again_right_after_it_was_deleted(void **state)
{
	struct fixture *f = *state;

	add_store(f);
	memory_delete(&f->memory, KIND_API, "shop", "online-store");
	paused = f;
	pauses = 0;
	f->cli.pause = operator_deletes_the_document;
	add_store(f);
	assert_int_equal(pauses, 3);
	assert_non_null(strstr(f->output, "configmap/online-store-swagger created\n"));
}

static void what_was_created_is_taken_back_when_the_api_cannot_be(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);

	write_file(f, OLD);
	/* get API, get ConfigMap, list APIPolicies, create ConfigMap, create API */
	f->memory.fail_call = 5;
	assert_false(run(f, add_run, &args));
	assert_int_equal(f->err.code, ERR_UNAVAILABLE);
	assert_non_null(strstr(f->output, "configmap/online-store-swagger removed again\n"));
	assert_null(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "online-store-swagger"));
	assert_true(run(f, add_run, &args));
}

static void only_a_user_without_the_right_is_checked_without_policies(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);

	write_file(f, OLD);
	f->memory.fail_call = 3; /* list APIPolicies */
	assert_false(run(f, add_run, &args));
	assert_int_equal(f->memory.writes, 0);
	f->memory.fail_call = f->memory.calls + 3;
	f->memory.fail_code = ERR_DENIED;
	assert_true(run(f, add_run, &args));
}

static void a_bad_document_is_refused_before_anything_is_made(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);

	write_file(f, "nothing: here\n");
	assert_false(run(f, add_run, &args));
	assert_int_equal(f->err.code, ERR_INVALID);
	assert_int_equal(f->memory.calls, 0);
}

static void an_api_needs_a_name_and_a_document(void **state)
{
	struct fixture *f = *state;
	const char *const bad[] = { NULL, "", "Store", "1store", "-store", "store-", "a_b", "a.b",
		"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" };
	struct args args;

	write_file(f, OLD);
	for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
		args = api(f, bad[i], 1);
		assert_false(run(f, add_run, &args));
		assert_int_equal(f->err.code, ERR_INVALID);
	}
	args = api(f, "a-63-letter-name-aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa9", 1);
	assert_true(run(f, add_run, &args));
	args = api(f, "store", 0);
	assert_false(run(f, add_run, &args));
	assert_non_null(strstr(f->err.msg, "--from-file"));
}

/* ---- delete ---- */

static void delete_removes_the_api_and_the_configmap_that_add_made(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 0);

	add_store(f);
	assert_true(run(f, delete_run, &args));
	assert_string_equal(f->output, "api.wso2.com \"online-store\" deleted\n");
	assert_null(memory_get(&f->memory, KIND_API, "shop", "online-store"));
	assert_null(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "online-store-swagger"));
	assert_false(run(f, delete_run, &args));
	assert_int_equal(f->err.code, ERR_NOT_FOUND);
}

static void delete_leaves_the_users_own_configmap(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "mine", 0);

	memory_put(&f->memory,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'mine','namespace':'shop'},"
		"'spec':{'definition':{'swaggerConfigmapNames':['text','lost']},'replicas':2}}");
	memory_put(&f->memory, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'text',"
			       "'namespace':'shop'},'data':{'before.yaml':'old'}}");
	assert_true(run(f, delete_run, &args));
	assert_non_null(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "text"));
}

/* ---- get ---- */

static void put_api(struct fixture *f, const char *ns, const char *name, const char *status)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'%s','namespace':'%s',"
			"'creationTimestamp':'2019-10-28T09:44:39Z'},'spec':{'replicas':2},'status':%s}",
			name, ns, status));
}

static void get_prints_a_table_sorted_by_name(void **state)
{
	struct fixture *f = *state;
	struct args args = { 0 };

	put_api(f, "shop", "pets", "{'endpoint':'<pending>','url':'http://pets'}");
	put_api(f, "shop", "books",
		"{'endpoint':'172.30.1.10','conditions':[{'type':'Accepted','status':'True','reason':'Valid'},"
		"{'type':'Ready','status':'True','reason':'Applied'}]}");
	put_api(f, "other", "store", "{}");
	assert_true(run(f, get_run, &args));
	assert_string_equal(f->output, "NAME    READY     REASON    ENDPOINT      REPLICAS   AGE\n"
				       "books   True      Applied   172.30.1.10   2          5m\n"
				       "pets    Unknown   <none>    http://pets   2          5m\n");
	args.all_namespaces = true;
	assert_true(run(f, get_run, &args));
	assert_non_null(strstr(f->output, "NAMESPACE   NAME "));
	assert_non_null(strstr(f->output, "other       store"));
}

static void get_finds_apis_by_name(void **state)
{
	struct fixture *f = *state;
	struct args args = { 0 };

	put_api(f, "shop", "pets", "{}");
	vec_add(f->arena, &args.names, arena_dup(f->arena, "pets"));
	assert_true(run(f, get_run, &args));
	assert_non_null(strstr(f->output, "pets"));
	vec_add(f->arena, &args.names, arena_dup(f->arena, "nobody"));
	assert_false(run(f, get_run, &args));
	assert_int_equal(f->err.code, ERR_NOT_FOUND);
}

static void no_apis_are_no_error(void **state)
{
	struct fixture *f = *state;
	struct args args = { 0 };

	assert_true(run(f, get_run, &args));
	assert_string_equal(f->output, "");
}

/* ---- wait ---- */

static void a_strict_wait_needs_an_address(void **state)
{
	struct fixture *f = *state;
	struct args args = { .name = "store" };

	memory_put(&f->memory,
		"{'kind':'API','metadata':{'namespace':'shop','name':'store'},'spec':{'replicas':1},"
		"'status':{'observedGeneration':1,'conditions':[{'type':'Ready','status':'True'},"
		"{'type':'Exposed','status':'False','reason':'AddressPending','message':'none yet'}]}}");
	assert_true(run(f, wait_run, &args));
	args.strict = true;
	assert_false(run(f, wait_run, &args));
	assert_non_null(strstr(f->err.msg, "is not ready after 0 s (AddressPending): none yet"));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(add_makes_the_configmap_then_the_api_and_says_so),
		TEST(unknown_mode_is_misuse),
		TEST(version_in_a_portal_deletes_nothing_on_the_cluster),
		TEST(several_documents_are_one_api),
		TEST(a_taken_name_leaves_nothing_behind),
		TEST(override_replaces_what_is_there_and_forces_a_build),
		TEST(override_keeps_the_list_form_which_would_win),
		TEST(another_apis_document_is_neither_overwritten_nor_deleted),
		TEST(an_api_can_be_added_again_right_after_it_was_deleted),
		TEST(what_was_created_is_taken_back_when_the_api_cannot_be),
		TEST(only_a_user_without_the_right_is_checked_without_policies),
		TEST(a_bad_document_is_refused_before_anything_is_made),
		TEST(an_api_needs_a_name_and_a_document),
		TEST(delete_removes_the_api_and_the_configmap_that_add_made),
		TEST(delete_leaves_the_users_own_configmap),
		TEST(get_prints_a_table_sorted_by_name),
		TEST(get_finds_apis_by_name),
		TEST(no_apis_are_no_error),
		TEST(a_strict_wait_needs_an_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
