#include "builder-svc/kaniko/manifest.h"

#include "builder-svc/kaniko/containers.h"
#include "builder-svc/kaniko/job.h"
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/conf/pod.h"
#include "lib/json/json.h"

enum {
	/* Shorter than the Job's deadline, which would delete the pod with its log. */
	POD_DEADLINE_S = 570,
	JOB_DEADLINE_S = 600,
	KEEP_FINISHED_S = 3600,
};

/* Adds the annotations that identify the request, to the Job or to its pod. */
static void annotate(struct arena *a, const struct job *j, struct json *annotations)
{
	json_set_str(a, annotations, ANNOTATION_IMAGE, j->request->image);
	if (*j->force)
		json_set_str(a, annotations, ANNOTATION_FORCE, j->force);
}

static struct json *pod_annotations(struct arena *a, const struct job *j)
{
	struct json *annotations = json_object(a);

	json_set_str(a, annotations, "sidecar.istio.io/inject", "false");
	/* The identity's token allows pushing, so keep it from the untrusted compile step. */
	if (j->service_account) {
		json_set_str(
			a, annotations, "eks.amazonaws.com/skip-containers", CONTAINER_COMPILE);
		json_set_str(a, annotations, "azure.workload.identity/skip-containers",
			CONTAINER_COMPILE);
	}
	annotate(a, j, annotations);
	return annotations;
}

static struct json *pod_template(struct arena *a, const struct job *j)
{
	struct json *pull = json_array(a);
	struct json *pod;

	if (j->credentials)
		json_add(pull, json_format(a, "{'name':%s}", j->credentials));
	pod = json_format(a,
		"{'metadata':{'labels':%j,'annotations':%j},"
		"'spec':{'restartPolicy':'Never','activeDeadlineSeconds':%d,"
		"'automountServiceAccountToken':false,'enableServiceLinks':false,"
		"'terminationGracePeriodSeconds':1,"
		"'securityContext':{'seccompProfile':{'type':'RuntimeDefault'}},"
		"'imagePullSecrets':%j,'serviceAccountName':%s}}",
		job_labels(a, j), pod_annotations(a, j), POD_DEADLINE_S, pull, j->service_account);
	containers_add(a, j, pod);
	/* Variables may be credentials, so container "compile" gets none. */
	conf_pod_apply_to(a, j->pod, pod, job_container_name(a, j->api));
	return pod;
}

struct json *job_manifest(struct arena *a, const struct job *j)
{
	struct json *job = json_format(a,
		"{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':%s,'labels':%j,"
		"'annotations':{}},'spec':{'backoffLimit':0,'activeDeadlineSeconds':%d,"
		"'ttlSecondsAfterFinished':%d,'template':%j}}",
		j->name, job_labels(a, j), JOB_DEADLINE_S, KEEP_FINISHED_S, pod_template(a, j));
	struct json *meta = json_sub(a, job, "metadata");

	annotate(a, j, json_sub(a, meta, "annotations"));
	json_set_str(a, json_sub(a, meta, "labels"), LABEL_BUILD_STATE,
		j->queued_at ? "queued" : "running");
	json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_CONFIG, j->config);
	if (j->build_namespace) {
		json_set_str(a, meta, "namespace", j->build_namespace);
		json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_OWNER, j->api);
		json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_DOCUMENTS,
			arena_printf(a, "%zu", j->request->definitions.n));
	}
	if (j->queued_at) {
		json_set_bool(a, json_sub(a, job, "spec"), "suspend", true);
		json_set_str(a, json_sub(a, meta, "annotations"), ANNOTATION_QUEUED_AT,
			arena_printf(a, "%lld", (long long)j->queued_at));
	}
	return job;
}
