/* Builds with buildNamespace: what runs there, and where the two passwords are. */
#include <string.h>

#include "builder-svc/kaniko/job.h"
#include "lib/api/build.h"
#include "lib/api/dockerfile.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "tests/support/builder.h"
#include "tests/support/unit.h"

#define JOB "shop.online-store-kaniko"

/* As 9274c549 wrote it. */
#define DOCKERFILE                                                                                 \
	"FROM toolkit:1 AS build\nARG DOCUMENTS_SHA256\nCOPY swagger/ /in/swagger/\n"              \
	"COPY mgwconf/ /in/mgwconf/\nRUN [\"/usr/bin/build-gateway\", \"/in\", \"/out\"]\n\n"      \
	"FROM runtime:1\nLABEL org.opencontainers.image.title=\"t\"\n"                             \
	"COPY --from=build /out/documents.jsonl /etc/gateway/documents.jsonl\n"

static const struct json *get(struct fixture *f, enum kind kind, const char *ns, const char *name)
{
	return memory_get(&f->memory, kind, ns, name);
}

static const struct json *job(struct fixture *f)
{
	return get(f, KIND_JOB, "builds", JOB);
}

static bool job_runs(struct fixture *f)
{
	return job(f) && !json_is_true(json_path(job(f), "spec", "suspend", NULL));
}

static const char *container_text(struct fixture *f, const char *list, size_t i)
{
	return json_text(
		f->arena, json_at(json_path(job(f), "spec", "template", "spec", list, NULL), i));
}

static void put(
	struct fixture *f, const char *kind, const char *ns, const char *name, const char *data)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'%s','metadata':{'namespace':'%s','name':'%s'},'data':{%s}}", kind,
			ns, name, data));
}

static void put_login(struct fixture *f, const char *secret, const char *user)
{
	put(f, "Secret", "wso2-system", secret,
		arena_printf(f->arena, "'username':'%s','password':'cGFzcw=='",
			base64_encode(f->arena, user, strlen(user))));
}

static bool has_login(struct fixture *f, const char *ns, const char *secret, const char *user)
{
	const char *pair = arena_printf(f->arena, "%s:pass", user);
	const char *config =
		data_entry(f->arena, get(f, KIND_SECRET, ns, secret), ".dockerconfigjson", NULL);

	return config && strstr(config, base64_encode(f->arena, pair, strlen(pair)));
}

static void configure(struct fixture *f, const char *more)
{
	memory_delete(&f->memory, KIND_CONFIG_MAP, "wso2-system", "controller-config");
	put(f, "ConfigMap", "wso2-system", "controller-config",
		arena_printf(f->arena, "'dockerRegistry':'http://reg:5000/gateways'%s", more));
}

/* r: NULL keeps the request. */
static void edit_notes(struct fixture *f, const char *dockerfile, const struct build_request *r)
{
	struct arena *a = f->arena;
	struct json *notes =
		json_dup(a, get(f, KIND_CONFIG_MAP, "shop", "online-store-dockerfile"));

	json_set_str(a, json_sub(a, notes, "data"), "Dockerfile", dockerfile);
	if (r)
		json_set_str(a, json_sub(a, json_sub(a, notes, "metadata"), "annotations"),
			ANNOTATION_BUILD, build_request_text(a, r));
	memory_put(&f->memory, json_text(a, notes));
}

static struct build_request the_request(struct fixture *f)
{
	struct build_request r;

	assert_true(build_request_read(
		f->arena, get(f, KIND_CONFIG_MAP, "shop", "online-store-dockerfile"), &r));
	return r;
}

static int begin(void **state)
{
	const int status = build_begin(state);
	struct fixture *f = *state;

	f->rt.env = json_format(f->arena,
		"{'TOOLKIT_IMAGE':'toolkit:1','RUNTIME_IMAGE':'runtime:1','KANIKO_IMAGE':'kaniko:1'}");
	configure(f, ",'buildNamespace':'builds','builder':'kaniko'");
	edit_notes(f, DOCKERFILE, NULL);
	put(f, "ConfigMap", "shop", "online-store-swagger-mgw", "'a.json':'document'");
	put(f, "Secret", "shop", "online-store-mgw-conf", "'micro-gw.conf':'e30='");
	put_login(f, "docker-secret", "pusher");
	put_login(f, "docker-pull-secret", "puller");
	return status;
}

/* Reconciles for as long as the service wakes itself. */
static void settle(struct fixture *f)
{
	for (int i = 0; i < 20; i++) {
		f->memory.published.n = 0;
		if (!look(f).again && memory_published(&f->memory, "build.request.") == 0)
			return;
	}
	fail_msg("the service does not come to rest");
}

static void pod_ends(struct fixture *f, const char *terminated)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'Pod','metadata':{'namespace':'builds','name':'p','labels':{'batch.kubernetes.io/job-name':'" JOB
			"'}},'status':{'containerStatuses':[{'state':{'terminated':%s}}]}}",
			terminated));
	settle(f);
}

static void assert_noted(struct fixture *f, enum build_state state, const char *words)
{
	struct build_result r;

	assert_true(result(f, &r));
	assert_int_equal(r.state, state);
	if (words && !strstr(r.message, words))
		fail_msg("the message is: %s", r.message);
}

static void the_job_runs_on_copies_which_go_when_it_succeeds(void **state)
{
	struct fixture *f = *state;

	(void)look(f);
	assert_true(job_runs(f));
	assert_string_equal(json_get_str(json_first(json_path(get(f, KIND_SECRET, "builds", JOB),
						 "metadata", "ownerReferences", NULL)),
				    "uid"),
		meta_uid(job(f)));
	assert_null(the_job(f));
	assert_null(json_path(job(f), "metadata", "ownerReferences", NULL));
	assert_string_equal(
		data_entry(f->arena, get(f, KIND_CONFIG_MAP, "builds", JOB "-1"), "a.json", NULL),
		"document");
	assert_string_equal(
		data_entry(f->arena, get(f, KIND_SECRET, "builds", JOB), "micro-gw.conf", NULL),
		"{}");
	pod_ends(f, JOB_BUILT);
	assert_noted(f, BUILD_READY, NULL);
	assert_null(get(f, KIND_CONFIG_MAP, "builds", JOB "-1"));
	assert_null(get(f, KIND_SECRET, "builds", JOB));
}

static void no_failed_call_resumes_a_job_without_its_copies(void **state)
{
	struct fixture *f = *state;

	for (unsigned int i = 1; !job_runs(f); i++) {
		assert_in_range(i, 1, 50);
		f->memory.fail_call = f->memory.calls + i;
		(void)look(f);
	}
	assert_non_null(get(f, KIND_CONFIG_MAP, "builds", JOB "-1"));
	assert_non_null(get(f, KIND_SECRET, "builds", JOB));
}

static void many_documents_are_copied_in_batches(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);

	while (r.definitions.n < 9)
		vec_add(f->arena, &r.definitions, r.definitions.at[0]);
	edit_notes(f, DOCKERFILE, &r);
	(void)look(f);
	(void)look(f);
	assert_null(get(f, KIND_CONFIG_MAP, "builds", JOB "-5"));
	settle(f);
	assert_true(job_runs(f));
	for (size_t i = 0; i < r.definitions.n; i++)
		assert_non_null(get(f, KIND_CONFIG_MAP, "builds", job_copy_name(f->arena, JOB, i)));
}

static void a_copy_of_an_earlier_job_is_replaced(void **state)
{
	struct fixture *f = *state;

	put(f, "ConfigMap", "builds", JOB "-1", "'a.json':'old'");
	settle(f);
	assert_string_equal(
		data_entry(f->arena, get(f, KIND_CONFIG_MAP, "builds", JOB "-1"), "a.json", NULL),
		"document");
}

static void a_missing_input_is_reported_and_starts_no_pod(void **state)
{
	struct fixture *f = *state;

	memory_delete(&f->memory, KIND_SECRET, "shop", "online-store-mgw-conf");
	settle(f);
	assert_false(job_runs(f));
	assert_noted(f, BUILD_WAITING, "online-store-mgw-conf\" not found");
}

static void only_the_container_that_pushes_has_the_push_password(void **state)
{
	struct fixture *f = *state;

	settle(f);
	assert_true(has_login(f, "builds", "docker-registry-push", "pusher"));
	assert_null(get(f, KIND_SECRET, "shop", "docker-registry-credentials"));
	assert_non_null(strstr(container_text(f, "containers", 0), "docker-config"));
	assert_non_null(strstr(container_text(f, "containers", 1), "build-gateway"));
	assert_null(strstr(container_text(f, "containers", 1), "docker-config"));
}

static void kaniko_runs_a_dockerfile_that_the_compiler_cannot_reach(void **state)
{
	struct fixture *f = *state;

	settle(f);
	assert_string_equal(meta_annotation(json_path(job(f), "spec", "template", NULL),
				    "apim.wso2.com/dockerfile"),
		"FROM runtime:1\nCOPY --chown=0:0 documents.jsonl /etc/gateway/documents.jsonl\n");
	assert_null(strstr(container_text(f, "containers", 0), "/usr/wso2"));
	assert_null(strstr(container_text(f, "containers", 1), "/kaniko"));
	assert_non_null(strstr(container_text(f, "containers", 1), "\"runAsNonRoot\":true"));
}

static void the_configuration_chooses_the_builder_and_the_result_names_it(void **state)
{
	static const char *const cases[][3] = {
		{ ",'builder':'kaniko'", "kaniko", "/kaniko/build" },
		{ ",'builder':'kaniko','kanikoImg':'other:1'", "kaniko", "/kaniko/build" },
		{ ",'builder':'kaniko','clusterAssignsUserIds':'true'", "append",
			"/kaniko/append" },
		{ ",'builder':'append'", "append", "/kaniko/append" },
		{ ",'builder':'default'", "append", "/kaniko/append" },
		{ "", "append", "/kaniko/append" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct build_result r;
		struct fixture *f;

		(void)build_end(state);
		(void)begin(state);
		f = *state;
		configure(f, arena_printf(f->arena, ",'buildNamespace':'builds'%s", cases[i][0]));
		settle(f);
		assert_non_null(strstr(container_text(f, "containers", 0), cases[i][2]));
		assert_non_null(strstr(container_text(f, "containers", 0), "\"kaniko:1\""));
		pod_ends(f, JOB_BUILT);
		assert_true(result(f, &r));
		assert_string_equal(r.builder, cases[i][1]);
	}
}

static void the_administrator_sizes_and_places_the_pod(void **state)
{
	struct fixture *f = *state;

	configure(f, ",'buildNamespace':'builds','buildRequestCPU':'300m','buildPod':"
		     "'{nodeSelector: {pool: ci}, env: [{name: https_proxy, value: proxy}]}'");
	settle(f);
	assert_non_null(
		json_path(job(f), "spec", "template", "spec", "nodeSelector", "pool", NULL));
	assert_non_null(strstr(container_text(f, "containers", 0), "300m"));
	assert_non_null(strstr(container_text(f, "containers", 0), "https_proxy"));
	assert_null(strstr(container_text(f, "containers", 1), "https_proxy"));
}

static void a_build_inherits_the_listed_labels_of_its_api(void **state)
{
	struct fixture *f = *state;

	configure(f, ",'buildNamespace':'builds','inheritedLabels':'team'");
	memory_put(&f->memory,
		"{'kind':'API','metadata':{'namespace':'shop','name':'online-store','labels':{'team':'blue'}}}");
	settle(f);
	assert_string_equal(meta_label(job(f), "team"), "blue");
	assert_string_equal(
		meta_label(json_path(job(f), "spec", "template", NULL), "team"), "blue");
}

static void a_refusal_of_root_holds_for_one_request(void **state)
{
	struct fixture *f = *state;
	const struct json *next;

	settle(f);
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'Event','metadata':{'namespace':'builds','name':'e'},'reason':'FailedCreate',"
			"'involvedObject':{'uid':'%s'},'lastTimestamp':'2026-01-01T00:00:00Z','message':'Error creating: violates PodSecurity'}",
			meta_uid(job(f))));
	settle(f);
	assert_true(job_runs(f));
	assert_true(job_is_rootless(job(f)));
	memory_delete(&f->memory, KIND_EVENT, "builds", "e");
	pod_ends(f, JOB_BUILT);
	request(f, HASH_B, false);
	settle(f);
	next = get(f, KIND_JOB, "builds", JOB "-99999999");
	assert_non_null(next);
	assert_false(job_is_rootless(next));
}

static void both_stages_start_together_and_share_a_pipe(void **state)
{
	struct fixture *f = *state;

	settle(f);
	assert_null(strstr(json_text(f->arena, job(f)), "initContainers\":["));
	assert_non_null(strstr(container_text(f, "containers", 0), "PROOF_PIPE"));
	assert_non_null(strstr(container_text(f, "containers", 1), "PROOF_PIPE"));
}

static void another_toolkit_compiles_in_an_init_container(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);

	r.recipe = &(struct build_recipe){ .labels = json_object(f->arena),
		.toolkit_image = "toolkit:0",
		.runtime_image = "runtime:1" };
	edit_notes(f, DOCKERFILE, &r);
	configure(f, ",'buildNamespace':'builds','mgwToolkitImg':'toolkit:0'");
	settle(f);
	assert_non_null(strstr(container_text(f, "initContainers", 0), "toolkit:0"));
	assert_null(strstr(json_text(f->arena, job(f)), "PROOF_PIPE"));
}

static void a_request_for_other_images_starts_nothing(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);
	const struct build_recipe recipes[] = {
		{ "mine:1", "runtime:1", r.recipe->labels },
		{ "toolkit:1", "mine:1", r.recipe->labels },
	};

	for (size_t i = 0; i <= ARRAY_LEN(recipes); i++) {
		r.recipe = i < ARRAY_LEN(recipes) ? &recipes[i] : NULL;
		edit_notes(f, r.recipe ? DOCKERFILE : "FROM mine:1 AS build\n", &r);
		settle(f);
		assert_null(job(f));
		assert_noted(f, BUILD_WAITING, "is not the expected one");
	}
}

static void a_released_request_without_a_recipe_is_built(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);

	r.recipe = NULL;
	edit_notes(f, DOCKERFILE "RUN [\"mine\"]\n", &r);
	settle(f);
	assert_true(job_runs(f));
	assert_non_null(strstr(json_text(f->arena, job(f)), "[\"/kaniko/build\",\"runtime:1\","));
	assert_null(strstr(json_text(f->arena, job(f)), "mine"));
	pod_ends(f, JOB_BUILT);
	assert_noted(f, BUILD_READY, NULL);
}

static void commands_and_mounts_of_a_team_do_not_reach_the_job(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);

	r.mounts = json_format(f->arena, "[{'kind':'Secret','name':'mine','path':'/out/x'}]");
	edit_notes(f, "FROM toolkit:1 AS build\nRUN [\"mine\"]\nFROM runtime:1\n", &r);
	settle(f);
	assert_true(job_runs(f));
	assert_null(strstr(json_text(f->arena, job(f)), "mine"));
	assert_null(strstr(json_text(f->arena, job(f)), "online-store-dockerfile"));
}

static void the_tag_of_another_api_starts_nothing(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);

	r.image = "reg:5000/gateways/bank.online-store:v1-aaaaaaaabbbb";
	edit_notes(f, DOCKERFILE, &r);
	settle(f);
	assert_null(job(f));
}

static void a_document_that_is_no_object_name_starts_nothing(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);

	r.definitions.at[0] = arena_dup(f->arena, "../../wso2-system/secrets/docker-secret");
	edit_notes(f, DOCKERFILE, &r);
	settle(f);
	assert_null(job(f));
}

static void mounts_of_the_administrator_must_exist_beside_the_job(void **state)
{
	struct fixture *f = *state;

	put(f, "ConfigMap", "wso2-system", "mgw-deployment-configs",
		"'mgwSecrets':'[{name: proxy, asEnvVar: true, context: kaniko}]'");
	settle(f);
	assert_false(job_runs(f));
	assert_noted(f, BUILD_WAITING, "Secret \"builds/proxy\" not found");
	put(f, "Secret", "builds", "proxy", "");
	settle(f);
	assert_true(job_runs(f));
	assert_non_null(
		strstr(json_text(f->arena, job(f)), "{\"secretRef\":{\"name\":\"proxy\"}}"));
}

static void a_missing_pull_password_is_reported_until_its_secret_exists(void **state)
{
	struct fixture *f = *state;

	memory_delete(&f->memory, KIND_SECRET, "wso2-system", "docker-pull-secret");
	settle(f);
	assert_null(job(f));
	assert_noted(f, BUILD_WAITING, "create Secret \"wso2-system/docker-pull-secret\"");
	put(f, "Secret", "wso2-system", "docker-pull-secret", "");
	settle(f);
	assert_true(job_runs(f));
	assert_null(get(f, KIND_SECRET, "shop", "docker-registry-credentials"));
}

static void build_before_the_setting(struct fixture *f)
{
	configure(f, "");
	settle(f);
	job_succeeds(f);
	settle(f);
	assert_true(has_login(f, "shop", "docker-registry-credentials", "pusher"));
	configure(f, ",'buildNamespace':'builds'");
}

static void a_new_build_namespace_rebuilds_nothing(void **state)
{
	struct fixture *f = *state;
	struct build_result r;

	build_before_the_setting(f);
	settle(f);
	assert_null(job(f));
	assert_true(result(f, &r));
	assert_int_equal(r.state, BUILD_READY);
}

/* A replica that has not seen the result chooses the first name. With any other name, the two
 * replicas would create a Job each. */
static void a_waiting_build_keeps_the_first_name_if_the_setting_is_removed(void **state)
{
	struct fixture *f = *state;
	struct build_result r;

	memory_delete(&f->memory, KIND_SECRET, "wso2-system", "docker-pull-secret");
	settle(f);
	assert_true(result(f, &r));
	assert_int_equal(r.state, BUILD_WAITING);
	assert_string_equal(r.job, JOB);
	configure(f, "");
	settle(f);
	assert_non_null(the_job(f));
}

/* The result then names a Job that does not exist yet. */
static void wait_for_the_registry(struct fixture *f, const char *job_name)
{
	struct build_result r;

	registry.says = "{\"error\":\"no answer\"}";
	(void)look(f);
	assert_true(result(f, &r));
	assert_int_equal(r.state, BUILD_WAITING);
	assert_string_equal(r.job, job_name);
	registry.says = "{\"present\":false}";
}

static void a_waiting_build_keeps_the_first_name_if_the_setting_is_added(void **state)
{
	struct fixture *f = *state;

	configure(f, "");
	wait_for_the_registry(f, "online-store-kaniko");
	configure(f, ",'buildNamespace':'builds'");
	settle(f);
	assert_true(job_runs(f));
}

static void a_waiting_build_gives_up_a_name_that_a_foreign_job_has_taken(void **state)
{
	struct fixture *f = *state;

	wait_for_the_registry(f, JOB);
	put(f, "Job", "builds", JOB, "");
	settle(f);
	assert_int_equal(f->memory.store.slots[KIND_JOB].n, 2);
	assert_null(json_get(job(f), "spec"));
}

static void a_deleted_api_takes_its_job_and_not_that_of_its_namesake(void **state)
{
	struct fixture *f = *state;

	memory_put(&f->memory,
		"{'kind':'Job','metadata':{'namespace':'builds','name':'other','labels':{'" LABEL_OWNER
		"':'online-store','" LABEL_OWNER_NAMESPACE
		"':'bank'},'annotations':{'" ANNOTATION_OWNER "':'online-store'}}}");
	settle(f);
	assert_true(job_runs(f));
	memory_delete(&f->memory, KIND_API, "shop", "online-store");
	settle(f);
	assert_null(job(f));
	assert_non_null(get(f, KIND_JOB, "builds", "other"));
	assert_null(get(f, KIND_SECRET, "shop", "docker-registry-credentials"));
}

/* api-svc wakes the builder until spec.image is rolled out: an answer would close a loop. */
static void an_api_with_an_image_of_its_own_gets_no_result(void **state)
{
	struct fixture *f = *state;

	settle(f);
	pod_ends(f, JOB_BUILT);
	settle(f);
	assert_int_equal(memory_published(&f->memory, "build.result."), 1);
	memory_put(&f->memory,
		"{'kind':'API','metadata':{'namespace':'shop','name':'online-store'},'spec':{'image':'reg:5000/gateways/test.store:1'}}");
	settle(f);
	assert_int_equal(memory_published(&f->memory, "build.result."), 0);
}

static void annotation_remove(struct fixture *f, const char *key)
{
	struct json *map =
		json_dup(f->arena, get(f, KIND_CONFIG_MAP, "shop", "online-store-dockerfile"));

	json_remove(json_sub(f->arena, json_sub(f->arena, map, "metadata"), "annotations"), key);
	store_update(&f->memory.store, ref_of(map), map, "user");
}

static void a_withdrawn_request_stops_its_job(void **state)
{
	struct fixture *f = *state;

	settle(f);
	assert_true(job_runs(f));
	annotation_remove(f, ANNOTATION_BUILD);
	settle(f);
	assert_null(job(f));
}

/* A restore loses the result, without which the name of an API's first Job is chosen again. */
static void a_running_job_is_found_without_its_result(void **state)
{
	struct fixture *f = *state;
	struct build_request forced = the_request(f);

	settle(f);
	pod_ends(f, JOB_BUILT);
	memory_delete(&f->memory, KIND_JOB, "builds", JOB);
	forced.override = true;
	forced.attempt = "second";
	edit_notes(f, DOCKERFILE, &forced);
	settle(f);
	annotation_remove(f, ANNOTATION_BUILD_RESULT);
	settle(f);
	assert_non_null(get(f, KIND_JOB, "builds", JOB "-second"));
	assert_null(job(f));
}

static void only_the_containers_images_have_the_registrys_host_on_nodes(void **state)
{
	struct fixture *f = *state;
	struct build_request r = the_request(f);
	const struct build_recipe recipe = { "reg:5000/toolkit:1", "reg:5000/runtime:1",
		json_format(f->arena, "{'org.opencontainers.image.title':'t'}") };
	const char *push;

	f->rt.env = json_format(f->arena,
		"{'TOOLKIT_IMAGE':%s,'RUNTIME_IMAGE':%s,'KANIKO_IMAGE':'reg:5000/kaniko:1'}",
		recipe.toolkit_image, recipe.runtime_image);
	configure(f,
		",'buildNamespace':'builds','builder':'kaniko','registryHostOnNodes':'reg:5000=localhost:5001'");
	r.recipe = &recipe;
	edit_notes(f, dockerfile_text(f->arena, &recipe), &r);
	settle(f);
	push = container_text(f, "containers", 0);
	assert_non_null(strstr(push, "\"image\":\"localhost:5001/kaniko:1\""));
	assert_non_null(strstr(push, "--destination=reg:5000/gateways/"));
	assert_non_null(strstr(
		container_text(f, "containers", 1), "\"image\":\"localhost:5001/toolkit:1\""));
	assert_non_null(strstr(json_text(f->arena, job(f)), "FROM reg:5000/runtime:1"));
}

int main(void)
{
#define OF_A_BUILD(test) cmocka_unit_test_setup_teardown(test, begin, build_end)
	const struct CMUnitTest tests[] = {
		OF_A_BUILD(the_job_runs_on_copies_which_go_when_it_succeeds),
		OF_A_BUILD(no_failed_call_resumes_a_job_without_its_copies),
		OF_A_BUILD(many_documents_are_copied_in_batches),
		OF_A_BUILD(a_copy_of_an_earlier_job_is_replaced),
		OF_A_BUILD(a_missing_input_is_reported_and_starts_no_pod),
		OF_A_BUILD(only_the_container_that_pushes_has_the_push_password),
		OF_A_BUILD(kaniko_runs_a_dockerfile_that_the_compiler_cannot_reach),
		OF_A_BUILD(the_configuration_chooses_the_builder_and_the_result_names_it),
		OF_A_BUILD(the_administrator_sizes_and_places_the_pod),
		OF_A_BUILD(a_build_inherits_the_listed_labels_of_its_api),
		OF_A_BUILD(a_refusal_of_root_holds_for_one_request),
		OF_A_BUILD(both_stages_start_together_and_share_a_pipe),
		OF_A_BUILD(another_toolkit_compiles_in_an_init_container),
		OF_A_BUILD(a_request_for_other_images_starts_nothing),
		OF_A_BUILD(a_released_request_without_a_recipe_is_built),
		OF_A_BUILD(commands_and_mounts_of_a_team_do_not_reach_the_job),
		OF_A_BUILD(the_tag_of_another_api_starts_nothing),
		OF_A_BUILD(a_document_that_is_no_object_name_starts_nothing),
		OF_A_BUILD(mounts_of_the_administrator_must_exist_beside_the_job),
		OF_A_BUILD(a_missing_pull_password_is_reported_until_its_secret_exists),
		OF_A_BUILD(a_new_build_namespace_rebuilds_nothing),
		OF_A_BUILD(a_waiting_build_keeps_the_first_name_if_the_setting_is_removed),
		OF_A_BUILD(a_waiting_build_keeps_the_first_name_if_the_setting_is_added),
		OF_A_BUILD(a_waiting_build_gives_up_a_name_that_a_foreign_job_has_taken),
		OF_A_BUILD(a_deleted_api_takes_its_job_and_not_that_of_its_namesake),
		OF_A_BUILD(a_withdrawn_request_stops_its_job),
		OF_A_BUILD(a_running_job_is_found_without_its_result),
		OF_A_BUILD(an_api_with_an_image_of_its_own_gets_no_result),
		OF_A_BUILD(only_the_containers_images_have_the_registrys_host_on_nodes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
