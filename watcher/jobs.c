#include "watcher/jobs.h"

#include <string.h>

#include "lib/api/build.h"
#include "lib/api/object.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "watcher/compare.h"
#include "watcher/graph.h"

static const char *owner_name(const struct json *job)
{
	json_foreach (o, json_path(job, "metadata", "ownerReferences", NULL))
		if (json_get_bool(o, "controller", false) &&
			str_eq(json_get_str(o, "kind"), kind_info(KIND_API)->kind))
			return json_get_str(o, "name");
	return meta_label(job, LABEL_OWNER);
}

static enum job_state job_state(const char *state)
{
	if (str_eq(state, "Complete"))
		return JOB_COMPLETE;
	return str_eq(state, "Failed") ? JOB_FAILED : JOB_RUNNING;
}

void jobs_update(struct index *ix, struct node *n, const struct json *object, const char *state)
{
	const char *owner = owner_name(object);
	const char *owner_ns = meta_label(object, LABEL_OWNER_NAMESPACE);
	struct job *j = graph_job(ix, n);
	enum job_state before = j->state;
	char uid[UID_SIZE];

	graph_uid_copy(uid, object);
	if (!str_eq(uid, j->uid)) {
		before = JOB_RUNNING;
		j->pod_ended = false;
		j->pod_told = false;
		graph_not_due_job(ix, j);
		memcpy(j->uid, uid, sizeof(uid));
	}
	j->gone = false;
	j->state = job_state(state);
	if (owner)
		graph_own_job(ix, j,
			graph_node(ix, KIND_API, owner_ns ? owner_ns : ref_of(object).ns, owner));
	if (j->state == before || j->state == JOB_RUNNING || !compare_is_active(ix))
		return;
	/* The builder already knows that the pod has ended, and polls for the result. */
	if (j->state == JOB_COMPLETE && j->pod_told)
		return;
	j->since_us = graph_now_us(ix);
	graph_due_job(ix, j);
}

/* Its containers say so up to a second before its phase does. */
static bool pod_has_ended(const struct json *pod)
{
	const struct json *containers = json_path(pod, "status", "containerStatuses", NULL);
	const char *phase = json_str(json_path(pod, "status", "phase", NULL));

	if (str_eq(phase, "Succeeded") || str_eq(phase, "Failed"))
		return true;
	json_foreach (c, containers)
		if (!json_path(c, "state", "terminated", NULL))
			return false;
	return json_len(containers) > 0;
}

void jobs_see_pod(struct index *ix, const struct json *pod)
{
	const char *name = meta_label(pod, "batch.kubernetes.io/job-name");
	struct node *n = name ? graph_find(ix, KIND_JOB, ref_of(pod).ns, name) : NULL;

	if (!n || !n->job || n->job->state != JOB_RUNNING || n->job->pod_ended)
		return;
	if (!pod_has_ended(pod))
		return;
	n->job->pod_ended = true;
	if (!compare_is_active(ix))
		return;
	n->job->since_us = graph_now_us(ix);
	graph_due_job(ix, n->job);
}

void jobs_bury(struct index *ix, struct job *j)
{
	if (j->state != JOB_RUNNING && !j->is_due) {
		graph_drop_job(ix, j);
		return;
	}
	j->gone = true;
	j->since_us = graph_now_us(ix);
	graph_due_job(ix, j);
}
