/* What pods say of a build. */
#include "builder-svc/kaniko/job.h"
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/svc/cache.h"
#include "tests/support/builder.h"
#include "tests/support/unit.h"

static struct outcome look_after_the_end(struct fixture *f, const char *job)
{
	struct msg wake = { .ref = { KIND_API, "shop", "online-store" }, .cause = "test" };
	struct ref ref = { KIND_JOB, "shop", job };

	vec_add(f->arena, &wake.moved, &ref);
	return runtime_reconcile(&f->rt, f->arena, &wake, 1);
}

/* As kubelet shows it a second before the Job controller has counted it. */
static void pod_succeeds(struct fixture *f, const char *annotations, const char *job_uid)
{
	struct json *labels = json_dup(
		f->arena, json_path(the_job(f), "spec", "template", "metadata", "labels", NULL));

	json_set_str(f->arena, labels, "batch.kubernetes.io/job-name", "online-store-kaniko");
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'x','labels':%s,"
			"'annotations':%s,'ownerReferences':[{'kind':'Job','uid':'%s'}]},'status':{'phase':'Succeeded','containerStatuses':[{'state':"
			"{'terminated':{'exitCode':0,'message':'" DIGEST "'}}}]}}",
			json_text(f->arena, labels), annotations, job_uid));
}

static void a_pod_that_has_succeeded_speaks_for_its_job(void **state)
{
	struct fixture *f = *state;
	struct build_result r;

	f->rt.cache = object_cache_new(); /* it keeps the configuration */
	(void)look(f);
	pod_succeeds(f,
		json_text(f->arena,
			json_path(the_job(f), "spec", "template", "metadata", "annotations", NULL)),
		meta_uid(the_job(f)));
	f->memory.reads = 0;
	(void)look_after_the_end(f, "online-store-kaniko");
	assert_true(result(f, &r));
	assert_int_equal(r.state, BUILD_READY);
	assert_string_equal(r.digest, DIGEST);
	assert_string_equal(r.job, "online-store-kaniko");
	assert_int_equal(f->memory.reads, 5); /* API, ConfigMap, Job, pods, the queue */
}

static void a_pod_that_has_built_something_else_says_nothing(void **state)
{
	struct fixture *f = *state;
	struct build_result r;

	(void)look(f);
	pod_succeeds(f, "{'apim.wso2.com/image':'registry/another:1'}", "of an earlier Job");
	(void)look_after_the_end(f, "online-store-kaniko");
	assert_false(result(f, &r) && r.state == BUILD_READY);
}

static void a_pod_of_an_earlier_job_of_the_name_says_nothing(void **state)
{
	struct fixture *f = *state;
	struct build_result r;

	(void)look(f);
	memory_put(&f->memory,
		"{'kind':'Pod','metadata':{'namespace':'shop','name':'p','labels':"
		"{'batch.kubernetes.io/job-name':'online-store-kaniko'},'ownerReferences':"
		"[{'kind':'Job','name':'online-store-kaniko','uid':'an earlier one','controller':true}]},"
		"'status':{'containerStatuses':[{'state':{'terminated':{'exitCode':0,'message':'" DIGEST
		"'}}}]}}");
	assert_false(look(f).again);
	assert_false(result(f, &r));
}

static void a_pod_that_cannot_start_is_told(void **state)
{
	struct fixture *f = *state;
	struct build_result r;

	(void)look(f);
	memory_put(&f->memory,
		"{'kind':'Pod','metadata':{'namespace':'shop','name':'p','labels':"
		"{'batch.kubernetes.io/job-name':'online-store-kaniko'}},'status':{'containerStatuses':"
		"[{'state':{'waiting':{'reason':'ImagePullBackOff','message':'no such image'}}}]}}");
	assert_false(look(f).again);
	assert_true(result(f, &r));
	assert_int_equal(r.state, BUILD_WAITING);
	assert_string_equal(r.message,
		"Job online-store-kaniko: the image cannot be pulled: no such image; check its name, and imagePullSecretNames in ConfigMap docker-registry-config");
}

static void pod_is_refused(struct fixture *f, const char *name, const char *time, const char *why)
{
	memory_put(&f->memory,
		json_text(f->arena,
			json_format(f->arena,
				"{'kind':'Event','metadata':{'namespace':'shop','name':%s},'reason':'FailedCreate',"
				"'involvedObject':{'uid':%s},'lastTimestamp':%s,'message':%s}",
				name, meta_uid(the_job(f)), time, why)));
}

/* The Job controller reports it nowhere else, and tries again with a pod of another name. */
static void a_pod_that_is_refused_is_told_within_seconds(void **state)
{
	static const char *const pods[] = { "x7k2p", "bbbbb", "c4ff2" };
	struct fixture *f = *state;
	struct build_result r;

	assert_true(look(f).delay_ms <= 2000);
	assert_false(result(f, &r));
	assert_true(look(f).delay_ms <= 2000);
	pod_is_refused(f, "a", "2026-01-01T00:00:00Z", "Error creating: something before");
	for (size_t i = 0; i < ARRAY_LEN(pods); i++) {
		pod_is_refused(f, "b", arena_printf(f->arena, "2026-01-01T00:00:0%zuZ", i + 1),
			arena_printf(f->arena,
				"Error creating: admission webhook \"w\" denied the request: Pod online-store-kaniko-%s is root",
				pods[i]));
		(void)look(f);
	}
	assert_true(result(f, &r));
	assert_int_equal(r.state, BUILD_WAITING);
	assert_string_equal(r.message,
		"Job online-store-kaniko: admission webhook \"w\" denied the request: Pod online-store-kaniko is "
		"root; permit it in the policy of that webhook; if it demands a label, "
		"set that on this resource and list its key in config.inheritedLabels");
	assert_int_equal(memory_published(&f->memory, "build.result."), 1);
}

static void where_root_is_refused_the_job_is_replaced_by_one_without(void **state)
{
	struct fixture *f = *state;

	f->rt.env = json_format(f->arena, "{'KANIKO_IMAGE':'kaniko:1'}");
	(void)look(f);
	assert_false(job_is_rootless(the_job(f)));
	pod_is_refused(f, "a", "2026-01-01T00:00:00Z", "Error creating: violates PodSecurity");
	(void)look(f);
	(void)look(f);
	assert_true(job_is_rootless(the_job(f)));
}

/* Ten minutes later the Job's deadline has passed. */
static void a_build_without_a_pod_fails_with_the_refusal(void **state)
{
	struct fixture *f = *state;
	struct json *job;
	struct build_result r;

	(void)look(f);
	pod_is_refused(f, "a", "2026-01-01T00:00:00Z",
		"Error creating: pods \"online-store-kaniko-x7k2p\" is forbidden: exceeded quota: cpu");
	job = json_dup(f->arena, the_job(f));
	json_set(f->arena, job, "status",
		json_format(f->arena,
			"{'conditions':[{'type':'Failed','status':'True','reason':'DeadlineExceeded'}]}"));
	memory_put(&f->memory, json_text(f->arena, job));
	(void)look(f);
	assert_true(result(f, &r));
	assert_int_equal(r.state, BUILD_FAILED);
	assert_non_null(strstr(r.message, "exceeded quota: cpu; raise the quota"));
}

int main(void)
{
#define OF_A_BUILD(test) cmocka_unit_test_setup_teardown(test, build_begin, build_end)
	const struct CMUnitTest tests[] = {
		OF_A_BUILD(a_pod_that_has_succeeded_speaks_for_its_job),
		OF_A_BUILD(a_pod_that_has_built_something_else_says_nothing),
		OF_A_BUILD(a_pod_of_an_earlier_job_of_the_name_says_nothing),
		OF_A_BUILD(a_pod_that_cannot_start_is_told),
		OF_A_BUILD(where_root_is_refused_the_job_is_replaced_by_one_without),
		OF_A_BUILD(a_pod_that_is_refused_is_told_within_seconds),
		OF_A_BUILD(a_build_without_a_pod_fails_with_the_refusal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
