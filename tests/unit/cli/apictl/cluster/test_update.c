#include "tests/unit/cli/apictl/cluster/fixture.h"

static void an_update_changes_the_entry_under_its_old_key(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "mine", 1);
	const struct json *live;

	memory_put(&f->memory,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'mine','namespace':'shop'},"
		"'spec':{'definition':{'configmapName':'text'},'replicas':2}}");
	memory_put(&f->memory, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'text',"
			       "'namespace':'shop'},'data':{'before.yaml':'old'}}");
	write_file(f, NEW);
	assert_true(run(f, update_run, &args));
	assert_string_equal(f->output, "configmap/text configured\n");
	live = memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "text");
	assert_int_equal(json_len(json_get(live, "data")), 1);
	assert_string_equal(json_str(json_path(live, "data", "before.yaml", NULL)), NEW);
	assert_null(meta_annotation(live, ANNOTATION_CREATED_BY));
}

static void an_update_checks_the_document_with_its_overlays(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "mine", 1);

	memory_put(&f->memory,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'mine','namespace':'shop'},"
		"'spec':{'definition':{'configmapName':'text','overlays':['fixes']},"
		"'operations':[{'match':'GET /z','open':true}]}}");
	write_file(f, NEW);
	assert_false(run(f, update_run, &args));
	memory_put(&f->memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'fixes','namespace':'shop'},"
		"'data':{'a':'{overlay: 1.1.0, actions: [{target: $.paths, update: {/z: {get: {}}}}]}'}}");
	assert_true(run(f, update_run, &args));
}

static void an_update_without_a_change_writes_nothing(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);
	unsigned int writes;

	add_store(f);
	writes = f->memory.writes;
	args.replicas = 1;
	assert_true(run(f, update_run, &args));
	assert_string_equal(f->output, "configmap/online-store-swagger unchanged\n"
				       "api.wso2.com/online-store unchanged\n");
	assert_int_equal(f->memory.writes, writes);
}

static void an_update_mends_a_configmap_of_two_documents(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);
	const struct json *live;

	add_store(f);
	memory_put(&f->memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'online-store-swagger',"
		"'namespace':'shop'},'data':{'a.yaml':'x','b.yaml':'y'}}");
	assert_true(run(f, update_run, &args));
	live = memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "online-store-swagger");
	assert_int_equal(json_len(json_get(live, "data")), 1);
	assert_string_equal(json_str(json_path(live, "data", key_of(f), NULL)), OLD);
}

static void a_persons_configmap_stays_theirs_when_it_is_mended(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "mine", 1);
	const struct json *live;

	put_api_of(f, "mine", "{'configmapName':'text'}");
	memory_put(&f->memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'text','namespace':'shop',"
		"'labels':{'team':'a'},'annotations':{'note':'b'}},'data':{'a.yaml':'x','b.yaml':'y'}}");
	write_file(f, NEW);
	assert_true(run(f, update_run, &args));
	live = memory_get(&f->memory, KIND_CONFIG_MAP, "shop", "text");
	assert_string_equal(meta_label(live, "team"), "a");
	assert_string_equal(meta_annotation(live, "note"), "b");
	assert_true(run(f, delete_run, &args));
	assert_string_equal(text_of(f, "text"), NEW);
}

static void an_update_brings_a_lost_configmap_back(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 1);

	add_store(f);
	memory_delete(&f->memory, KIND_CONFIG_MAP, "shop", "online-store-swagger");
	assert_true(run(f, update_run, &args));
	assert_string_equal(f->output, "configmap/online-store-swagger created\n");
}

static void an_update_gives_all_documents_or_none(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "online-store", 2);

	add_store(f);
	assert_false(run(f, update_run, &args));
	assert_int_equal(f->err.code, ERR_INVALID);
	args = api(f, "online-store", 0);
	assert_false(run(f, update_run, &args));
	assert_non_null(strstr(f->err.msg, "nothing to update"));
	args.replicas = 4;
	assert_true(run(f, update_run, &args));
	assert_string_equal(f->output, "api.wso2.com/online-store configured\n");
}

static void only_what_exists_can_be_updated(void **state)
{
	struct fixture *f = *state;
	struct args args = api(f, "nobody", 1);

	write_file(f, OLD);
	assert_false(run(f, update_run, &args));
	assert_int_equal(f->err.code, ERR_NOT_FOUND);
	assert_string_equal(f->err.msg, "apis.wso2.com \"nobody\" not found");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(an_update_changes_the_entry_under_its_old_key),
		TEST(an_update_checks_the_document_with_its_overlays),
		TEST(an_update_without_a_change_writes_nothing),
		TEST(an_update_mends_a_configmap_of_two_documents),
		TEST(a_persons_configmap_stays_theirs_when_it_is_mended),
		TEST(an_update_brings_a_lost_configmap_back),
		TEST(an_update_gives_all_documents_or_none),
		TEST(only_what_exists_can_be_updated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
