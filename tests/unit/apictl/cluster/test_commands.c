#include <unistd.h>

#include "apictl/cli/commands.h"
#include "apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

#define INFO                                                                                       \
	"openapi: 3.0.0\ninfo: {title: t, version: v1}\nservers: [{url: 'http://b/t'}]\npaths:\n"
#define SECOND_FILE "deploy/samples/scenario-16/pets_swagger.yaml"
#define OLD INFO "  /x: {get: {}}\n"
#define NEW INFO "  /y: {get: {}}\n"

struct fixture {
	struct arena *arena;
	struct memory memory;
	struct cli cli;
	char output[4096];
	struct err err;
	char *file;
};

static int set_up(void **state)
{
	struct arena *a = arena_new();
	struct fixture *f = arena_alloc(a, sizeof(*f));

	f->arena = a;
	memory_init(&f->memory, a);
	f->cli = (struct cli){ .arena = a, .kube = memory_kube(&f->memory), .ns = "shop" };
	f->cli.now_s = 1572256179;
	f->file = arena_dup(a, "/tmp/apictl-command.XXXXXX");
	(void)close(mkstemp(f->file));
	*state = f;
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	(void)unlink(f->file);
	arena_free(f->arena);
	return 0;
}

static void write_file(struct fixture *f, const char *text)
{
	FILE *out = fopen(f->file, "w");

	assert_true(fputs(text, out) >= 0);
	assert_int_equal(fclose(out), 0);
}

static bool run(struct fixture *f, bool (*command)(struct cli *, const struct args *, struct err *),
	const struct args *args)
{
	bool ok;

	memset(f->output, 0, sizeof(f->output));
	f->err = (struct err){ .code = ERR_NONE };
	f->cli.out = fmemopen(f->output, sizeof(f->output) - 1, "w");
	ok = command(&f->cli, args, &f->err);
	(void)fclose(f->cli.out);
	return ok;
}

static struct args api(struct fixture *f, const char *name, size_t files)
{
	struct args args = { .name = name, .replicas = -1 };

	for (size_t i = 0; i < files; i++)
		vec_add(f->arena, &args.files, arena_dup(f->arena, i == 0 ? f->file : SECOND_FILE));
	return args;
}

static void add_store(struct fixture *f)
{
	struct args args = api(f, "online-store", 1);

	write_file(f, OLD);
	assert_true(run(f, add_run, &args));
}

static const char *key_of(struct fixture *f)
{
	return strrchr(f->file, '/') + 1;
}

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

static void put_api_of(struct fixture *f, const char *name, const char *definition)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'%s','namespace':'shop'},"
			"'spec':{'definition':%s,'replicas':1}}",
			name, definition));
}

static const char *text_of(struct fixture *f, const char *config_map)
{
	return json_str(json_first(
		json_get(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", config_map), "data")));
}

/* The first document of API "both" has the name of API "both-1"'s only one. */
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

/* ---- update ---- */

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

	put_api(f, "shop", "pets", "{}");
	put_api(f, "shop", "books",
		"{'endpoint':'172.30.1.10','conditions':[{'type':'Accepted','status':'True','reason':'Valid'},"
		"{'type':'Ready','status':'True','reason':'Applied'}]}");
	put_api(f, "other", "store", "{}");
	assert_true(run(f, get_run, &args));
	assert_string_equal(f->output, "NAME    READY     REASON    ENDPOINT      REPLICAS   AGE\n"
				       "books   True      Applied   172.30.1.10   2          5m\n"
				       "pets    Unknown   <none>    <none>        2          5m\n");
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
		TEST(an_update_changes_the_entry_under_its_old_key),
		TEST(an_update_checks_the_document_with_its_overlays),
		TEST(an_update_without_a_change_writes_nothing),
		TEST(an_update_mends_a_configmap_of_two_documents),
		TEST(a_persons_configmap_stays_theirs_when_it_is_mended),
		TEST(an_update_brings_a_lost_configmap_back),
		TEST(an_update_gives_all_documents_or_none),
		TEST(only_what_exists_can_be_updated),
		TEST(delete_removes_the_api_and_the_configmap_that_add_made),
		TEST(delete_leaves_the_users_own_configmap),
		TEST(get_prints_a_table_sorted_by_name),
		TEST(get_finds_apis_by_name),
		TEST(no_apis_are_no_error),
		TEST(a_strict_wait_needs_an_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
