#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/manifest.h"
#include "lib/api/build.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

#define HASH "aaaaaaaabbbbbbbbccccccccddddddddeeeeeeeeffffffff0000000011111111"

static struct build_request a_request(struct arena *a)
{
	struct build_request r = { .input_hash = HASH,
		.contract_sha256 = HASH,
		.documents_sha256 = HASH,
		.image = "reg:5000/shop/store:v1-aa",
		.generation = 3 };

	vec_add(a, &r.definitions, arena_dup(a, "one-mgw"));
	vec_add(a, &r.definitions, arena_dup(a, "two-mgw"));
	return r;
}

static struct job a_job(const struct build_request *r)
{
	return (struct job){ .name = "store-kaniko",
		.toolkit_image = "toolkit:1",
		.api = "store",
		.request = r,
		.force = "",
		.kaniko_image = "reg:5000/kaniko:1" };
}

static const struct json *container(const struct json *job)
{
	return json_first(json_path(job, "spec", "template", "spec", "containers", NULL));
}

static bool has_argument(const struct json *job, const char *argument)
{
	json_foreach (arg, json_get(container(job), "args"))
		if (str_eq(json_str(arg), argument))
			return true;
	return false;
}

static const char *mount_path(const struct json *job, const char *volume)
{
	json_foreach (m, json_get(container(job), "volumeMounts"))
		if (str_eq(json_get_str(m, "name"), volume))
			return json_get_str(m, "mountPath");
	return NULL;
}

static void the_first_arguments_are_those_of_the_original(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job = job_manifest(a, &j);
	const struct json *args = json_get(container(job), "args");

	(void)state;
	assert_string_equal(
		json_str(json_at(args, 0)), "--dockerfile=/usr/wso2/dockerfile/Dockerfile");
	assert_string_equal(json_str(json_at(args, 1)), "--context=/usr/wso2/");
	assert_string_equal(json_str(json_at(args, 2)), "--destination=reg:5000/shop/store:v1-aa");
	assert_true(has_argument(job, "--digest-file=/dev/termination-log"));
	assert_true(has_argument(job, "--build-arg=CONTRACT_SHA256=" HASH));
	assert_true(has_argument(job, "--build-arg=DOCUMENTS_SHA256=" HASH));
	assert_false(has_argument(job, "--insecure"));
	assert_string_equal(json_get_str(container(job), "name"), "storegen-container");
}

static void every_document_has_a_folder_of_its_own(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job = job_manifest(a, &j);

	(void)state;
	assert_string_equal(mount_path(job, "swagger-1"), "/usr/wso2/swagger/project-1");
	assert_string_equal(mount_path(job, "swagger-2"), "/usr/wso2/swagger/project-2");
	assert_string_equal(mount_path(job, "dockerfile"), "/usr/wso2/dockerfile");
	assert_string_equal(mount_path(job, "policy"), "/usr/wso2/policy");
	assert_string_equal(mount_path(job, "mgwconf"), "/usr/wso2/mgwconf");
	assert_null(mount_path(job, "docker-config"));
}

static const struct json *volume(const struct json *job, const char *name)
{
	json_foreach (v, json_path(job, "spec", "template", "spec", "volumes", NULL))
		if (str_eq(json_get_str(v, "name"), name))
			return v;
	return NULL;
}

/* Version 1.x left the document in the same ConfigMap, under a random name. */
static void nothing_but_the_document_is_mounted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job;

	vec_add(a, &r.entries, arena_dup(a, "one.yaml"));
	vec_add(a, &r.entries, arena_dup(a, "two.json"));
	job = job_manifest(a, &j);
	assert_string_equal(json_text(a, volume(job, "swagger-2")),
		"{\"name\":\"swagger-2\",\"configMap\":{\"name\":\"two-mgw\","
		"\"items\":[{\"key\":\"two.json\",\"path\":\"two.json\"}]}}");
}

static void a_quota_of_any_resource_admits_the_container(void **state UNUSED)
{
	static const char *const resources[] = { "cpu", "memory" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	const struct json *c = json_get(container(job_manifest(a, &j)), "resources");

	for (size_t i = 0; i < ARRAY_LEN(resources); i++) {
		assert_non_null(json_get_str(json_get(c, "requests"), resources[i]));
		assert_non_null(json_get_str(json_get(c, "limits"), resources[i]));
	}
}

static void a_plain_registry_needs_its_arguments(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job;

	(void)state;
	j.plain_http = true;
	vec_add(a, &j.arguments, arena_dup(a, "--verbosity=debug"));
	job = job_manifest(a, &j);
	assert_true(has_argument(job, "--insecure"));
	assert_true(has_argument(job, "--insecure-pull"));
	assert_true(has_argument(job, "--verbosity=debug"));
}

static void credentials_are_mounted_where_kaniko_looks(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);

	(void)state;
	j.credentials = "docker-registry-credentials";
	assert_string_equal(mount_path(job_manifest(a, &j), "docker-config"), "/kaniko/.docker");
}

static void credentials_of_the_administrator_replace_those_of_the_operator(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job;

	j.credentials = "docker-registry-credentials";
	j.mounts = json_format(a, "[{'kind':'Secret','name':'proxy'},"
				  "{'kind':'Secret','name':'mine','path':'/kaniko/.docker'}]");
	job = job_manifest(a, &j);
	assert_string_equal(mount_path(job, "mount-1"), "/kaniko/.docker");
	assert_null(mount_path(job, "docker-config"));
}

static void what_administrators_mount_into_builds_is_there(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job;

	(void)state;
	j.mounts = json_format(a,
		"[{'kind':'ConfigMap','name':'store-mount-certs','path':'/kaniko/ssl/ca.pem','subPath':'ca.pem'},"
		"{'kind':'Secret','name':'proxy'}]");
	job = job_manifest(a, &j);
	assert_string_equal(mount_path(job, "mount-1"), "/kaniko/ssl/ca.pem");
	assert_null(mount_path(job, "mount-2"));
	assert_string_equal(json_text(a, json_get(container(job), "envFrom")),
		"[{\"secretRef\":{\"name\":\"proxy\"}}]");
	assert_non_null(strstr(json_text(a, job), "{\"name\":\"store-mount-certs\"}"));
}

static const struct build_recipe *a_recipe(struct arena *a)
{
	struct build_recipe *r = arena_alloc(a, sizeof(*r));

	*r = (struct build_recipe){ "toolkit:1", "runtime:1",
		json_format(a, "{'title':'a $(PASSWORD)'}") };
	return r;
}

static void kaniko_and_append_get_the_same_file_and_labels(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job;

	j.recipe = a_recipe(a);
	job = job_manifest(a, &j);
	assert_true(has_argument(job, "--label=title=a $$(PASSWORD)"));
	assert_true(has_argument(job, "--reproducible"));
	assert_string_equal(json_text(a, json_get(container(job), "command")),
		"[\"/kaniko/build\",\"runtime:1\",\"/out/documents.jsonl\",\"documents.jsonl\"]");
	j.rootless = true;
	job = job_manifest(a, &j);
	assert_true(has_argument(job, "--label=title=a $$(PASSWORD)"));
	assert_string_equal(json_text(a, json_get(container(job), "command")),
		"[\"/kaniko/append\",\"runtime:1\",\"/out/documents.jsonl\",\"/etc/gateway/documents.jsonl\"]");
}

static void a_forced_build_has_another_digest(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);

	j.recipe = a_recipe(a);
	j.force = "2024";
	assert_true(has_argument(job_manifest(a, &j), "--label=apim.wso2.com/force=2024"));
}

static void the_gateways_service_does_not_select_the_job(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);

	(void)state;
	assert_null(json_path(
		job_manifest(a, &j), "spec", "template", "metadata", "labels", "app", NULL));
}

static void a_long_or_dotted_name_still_makes_valid_names(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *api =
		"an-api-with-a.name-that-is-much-too-long-for-a-label-and-for-a-container";
	struct build_request r = a_request(a);
	struct job j = a_job(&r);

	(void)state;
	assert_true(strlen(job_name(a, api)) <= 63);
	assert_true(strlen(job_name_by_hash(a, api, &r)) <= 63);
	assert_true(str_ends(job_name(a, api), "-kaniko"));
	assert_string_not_equal(job_name(a, api), job_name(a, arena_printf(a, "%s2", api)));
	j.api = api;
	assert_true(strlen(json_get_str(container(job_manifest(a, &j)), "name")) <= 63);
	assert_null(strchr(json_get_str(container(job_manifest(a, &j)), "name"), '.'));
}

static void the_update_time_stamp_is_the_suffix_if_it_can(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);

	(void)state;
	assert_string_equal(job_name_by_hash(a, "store", &r), "store-kaniko-aaaaaaaa");
	r.attempt = "1572256179";
	assert_string_equal(job_name_by_attempt(a, "store", &r), "store-kaniko-1572256179");
	r.attempt = "2019-10-28T09:36:19Z";
	assert_string_equal(job_name_by_attempt(a, "store", &r), job_name_by_hash(a, "store", &r));
	assert_string_not_equal(job_name_by_hash(a, "store", &r), "store-kaniko-aaaaaaaa");
}

static void a_job_is_known_by_hash_and_force(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct build_request r = a_request(a);
	struct job j = a_job(&r);
	struct json *job = job_manifest(a, &j);

	(void)state;
	assert_true(job_is_for(a, job, &r));
	r.override = true;
	assert_false(job_is_for(a, job, &r));
	j.force = build_force(a, &r);
	assert_true(job_is_for(a, job_manifest(a, &j), &r));
	r.input_hash = "0000";
	assert_false(job_is_for(a, job, &r));
}

/* Fails unless the name is valid, and is that of 0.5.0 wherever that one was valid. */
static void assert_job_name(struct arena *a, const char *name, const char *stem)
{
	const char *end = strstr(name, "-kaniko");
	const char *released = strlen(stem) + strlen(end) <= 63
				       ? arena_printf(a, "%s%s", stem, end)
				       : arena_printf(a, "%.*s-%.8s%s", (int)(54 - strlen(end)),
						 stem, sha256_hex(a, stem, strlen(stem)), end);

	if (!name_is_subdomain(name) || strlen(name) > 63)
		fail_msg("%s has the Job %s", stem, name);
	if (name_is_subdomain(released))
		assert_string_equal(name, released);
}

static void every_length_of_namespace_and_api_gives_valid_names(void **state UNUSED)
{
	static const char text[] =
		"preview-feature-checkout-with-saved-cards-second-attempt-of-today";

	for (int n_ns = 0; n_ns < 63; n_ns++)
		for (int n_api = 0; n_api < 63; n_api++) {
			AUTO(arena_auto) struct arena *a = arena_new();
			const char *api = arena_printf(a, "%.*sx", n_api, text);
			const char *stem = arena_printf(a, "%.*sx.%s", n_ns, text, api);
			struct build_request r = a_request(a);

			r.attempt = arena_printf(a, "%0*d", 1 + n_api % 16, 0);
			assert_job_name(a, job_name(a, stem), stem);
			assert_job_name(a, job_name_by_attempt(a, stem, &r), stem);
			assert_job_name(a, job_name_by_hash(a, stem, &r), stem);
			assert_true(name_is_label(job_container_name(a, api)));
			json_foreach (
				label, job_labels(a, &(struct job){ .api = api, .request = &r }))
				assert_true(name_is_annotation(json_str(label)));
		}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_first_arguments_are_those_of_the_original),
		cmocka_unit_test(every_document_has_a_folder_of_its_own),
		cmocka_unit_test(nothing_but_the_document_is_mounted),
		cmocka_unit_test(a_quota_of_any_resource_admits_the_container),
		cmocka_unit_test(a_plain_registry_needs_its_arguments),
		cmocka_unit_test(credentials_are_mounted_where_kaniko_looks),
		cmocka_unit_test(credentials_of_the_administrator_replace_those_of_the_operator),
		cmocka_unit_test(what_administrators_mount_into_builds_is_there),
		cmocka_unit_test(kaniko_and_append_get_the_same_file_and_labels),
		cmocka_unit_test(a_forced_build_has_another_digest),
		cmocka_unit_test(the_gateways_service_does_not_select_the_job),
		cmocka_unit_test(a_long_or_dotted_name_still_makes_valid_names),
		cmocka_unit_test(the_update_time_stamp_is_the_suffix_if_it_can),
		cmocka_unit_test(a_job_is_known_by_hash_and_force),
		cmocka_unit_test(every_length_of_namespace_and_api_gives_valid_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
