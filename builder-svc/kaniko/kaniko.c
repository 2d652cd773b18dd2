#include "builder-svc/kaniko/kaniko.h"

#include "builder-svc/build/auth.h"
#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "builder-svc/kaniko/copies.h"
#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/manifest.h"
#include "builder-svc/kaniko/pods.h"
#include "builder-svc/kaniko/queue.h"
#include "builder-svc/kaniko/status.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/labels.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	DELETION_MS = 200, /* the time to wait for a deleted Job to disappear */
	POD_LAG_MS = 1000, /* how far a list of pods may lag behind the watcher's change event */
};

/* ---- the attempt ---- */

/* Guesses from the API server's message whether a pod was refused because it runs as root. */
static bool refusal_forbids_root(const char *refusal)
{
	static const char *const signs[] = { "PodSecurity", "security context constraint", "runAs",
		"as root", "capabilities" };

	for (size_t i = 0; refusal && i < ARRAY_LEN(signs); i++)
		if (strstr(refusal, signs[i]))
			return true;
	return false;
}

static bool root_is_refused(const struct job_status *s)
{
	return !job_is_rootless(s->job->json) && refusal_forbids_root(s->blocker);
}

/* Reports whether the configuration has changed since the Job was created. A blocked Job is then
 * replaced, because the change may be the fix and Jobs are immutable. */
static bool config_has_changed(const struct build *b, const struct job_status *s)
{
	const char *config = meta_annotation(s->job->json, ANNOTATION_CONFIG);

	return config && !str_eq(config, b->config.fingerprint);
}

/* Maps a Job to a phase. A digest counts as success, because the pod reports it before the Job's
 * status is updated. */
static enum attempt_phase phase_of_job(const struct build *b, const struct job_status *s)
{
	if (meta_deleting(s->job->json))
		return ATTEMPT_DELETING;
	if (s->is_suspended)
		return queue_has_slot(b) ? ATTEMPT_ADMITTED : ATTEMPT_QUEUED;
	if (s->digest || job_is_complete(b->arena, s->job->json))
		return ATTEMPT_SUCCEEDED;
	if (s->blocker && (root_is_refused(s) || config_has_changed(b, s)))
		return ATTEMPT_OUTDATED;
	if (!job_is_unfinished(b->arena, s->job->json))
		return ATTEMPT_FAILED;
	return s->blocker ? ATTEMPT_BLOCKED : ATTEMPT_RUNNING;
}

static const char *failure_reason(const struct job_status *s)
{
	json_foreach (c, json_path(s->job->json, "status", "conditions", NULL))
		if (str_eq(json_get_str(c, "reason"), "DeadlineExceeded"))
			return REASON_BUILD_DEADLINE;
	if (s->pods)
		vec_foreach (const struct object *, pod, &s->pods->items)
			if (str_eq(json_str(json_path(pod->json, "status", "reason", NULL)),
				    "DeadlineExceeded"))
				return REASON_BUILD_DEADLINE;
	return REASON_BUILD_FAILED;
}

static struct attempt attempt_of_job(const struct build *b, const struct job_status *s)
{
	struct attempt a = {
		.is_read = s->is_suspended || s->pods, /* a suspended Job has no pods to read */
		.phase = phase_of_job(b, s),
		.name = s->job->ref.name,
		.uid = meta_uid(s->job->json),
		.builder = job_is_rootless(s->job->json) ? "append" : "kaniko",
		.has_started = s->pods && s->pods->items.n > 0,
		.digest = s->digest,
		.message = s->blocker,
	};

	if (a.phase == ATTEMPT_QUEUED)
		a.message = arena_printf(b->arena,
			"queued: at most %zu builds run at the same time", queue_slots(b));
	if (a.phase == ATTEMPT_FAILED) {
		a.reason = failure_reason(s);
		/* If the Job never got a pod, keep the message that explains what blocked it. */
		if (a.has_started || !s->blocker)
			a.message = pods_failure(b->arena, s->pods, &b->auth.login);
	}
	return a;
}

/* Reports whether a deleted API has left Jobs in buildNamespace. They are not garbage collected,
 * because owner references cannot cross namespaces. */
static bool jobs_are_orphans(const struct build *b)
{
	return !b->w->root && b->config.conf.build_namespace && job_status_of(b)->others.n > 0;
}

static void kaniko_read(struct build *b)
{
	const struct job_status *s = job_status_read(b);

	b->builder_data = s;
	if (s->job)
		b->attempt = attempt_of_job(b, s);
	else
		b->attempt = (struct attempt){ .is_read = s->is_read,
			.phase = jobs_are_orphans(b) ? ATTEMPT_DELETING : ATTEMPT_NONE,
			.name = s->name };
	if (!b->record.has_request)
		return;
	b->attempt.title = arena_printf(b->arena, "Job %s", b->attempt.name);
	if (!b->config.conf.kaniko_image)
		build_problem_set(b, REASON_BUILD_PENDING,
			arena_printf(b->arena,
				"no Kaniko image is configured: set kanikoImg in ConfigMap \"%s/%s\"",
				b->w->system_ns, conf_object_name(CONF_CONTROLLER)));
}

static void kaniko_needs(const struct build *b, struct needs *n)
{
	job_status_need(b, n);
	queue_need(b, n);
	copies_need(b, n);
}

/* ---- starting ---- */

/* Reports whether the build must run without root. With a build namespace, root is used only if the
 * key `builder` is set to kaniko, because installations that predate this key forbid root there. */
static bool root_is_avoided(const struct build *b)
{
	const struct conf *conf = &b->config.conf;

	return conf->builder == BUILDER_APPEND ||
	       (conf->build_namespace && conf->builder != BUILDER_KANIKO) ||
	       conf->cluster_user_ids || build_root_was_refused(b);
}

/* Reports whether Kaniko runs both stages of the Dockerfile. That is necessary with a custom
 * kanikoImg, which lacks our commands, or if an older api-svc wrote no recipe. */
static bool kaniko_runs_both_stages(const struct build *b)
{
	const struct conf *conf = &b->config.conf;

	return !conf->build_namespace && !root_is_avoided(b) &&
	       (!b->record.request.recipe ||
		       !str_eq(conf->kaniko_image, json_get_str(b->w->env, "KANIKO_IMAGE")));
}

/* Returns the recipe (the images and labels of the build), or NULL. In buildNamespace only a
 * trusted recipe is allowed, because a team that could choose the images could steal the push
 * password. */
static const struct build_recipe *recipe_allowed(const struct build *b)
{
	const struct build_recipe *r = b->record.request.recipe;

	return r && !b->config.conf.build_namespace ? r : build_recipe_trusted(b);
}

/* Returns whether compiling and pushing can run as parallel containers. This saves the second that
 * the kubelet may need to notice the end of an init container.
 *
 * It requires a build namespace, because a team's quota may refuse the doubled resource limits. It
 * also requires our own toolkit image, which supports the pipe between the containers.
 */
static bool stages_can_overlap(const struct build *b)
{
	return b->config.conf.build_namespace &&
	       str_eq(b->config.conf.toolkit_image, json_get_str(b->w->env, "TOOLKIT_IMAGE"));
}

static struct job job_of(const struct build *b)
{
	const struct build_request *request = &b->record.request;
	const struct conf *conf = &b->config.conf;
	const bool runs_both_stages = kaniko_runs_both_stages(b);
	const struct build_recipe *recipe = runs_both_stages ? NULL : recipe_allowed(b);
	const char *toolkit_image = recipe ? recipe->toolkit_image : NULL;
	const char *kaniko_image =
		runs_both_stages ? conf->kaniko_image : json_get_str(b->w->env, "KANIKO_IMAGE");

	return (struct job){
		.name = b->attempt.name,
		.api = b->w->root_ref.name,
		.api_ns = b->w->root_ref.ns,
		.build_namespace = conf->build_namespace,
		.mounts = conf->build_namespace ? copies_mounts(b) : request->mounts,
		.request = request,
		.force = build_force(b->arena, request),
		.kaniko_image = conf_image_on_nodes(b->arena, &conf->registry, kaniko_image),
		.toolkit_image = conf_image_on_nodes(b->arena, &conf->registry, toolkit_image),
		.plain_http = conf->registry.insecure,
		.credentials = b->auth.push_config ? auth_push_secret(b).name : NULL,
		.arguments = conf->kaniko_arguments,
		/* In buildNamespace the Job is always created suspended. Its inputs are copied
		 * afterwards, because their owner references need the Job's uid. */
		.queued_at = queue_has_slot(b) && !conf->build_namespace ? 0 : b->w->now_s,
		.config = b->config.fingerprint,
		.ca = conf->registry.ca,
		.registry = b->config.image.registry,
		.resources = conf->build_resources,
		.pod = conf->build_pod,
		.service_account = conf->build_service_account,
		.cluster_user_ids = conf->cluster_user_ids,
		.recipe = recipe,
		.rootless = root_is_avoided(b),
		.is_side_by_side = stages_can_overlap(b),
	};
}

/* Copies the inputs and resumes the Job in the plan that creates it, which saves a reconcile. If a
 * write fails, job_resume continues later. */
static void created_job_resume(const struct build *b, struct plan *p)
{
	const struct object job = { .ref = { KIND_JOB, b->config.ns, b->attempt.name },
		.json = json_format(p->arena, "{'metadata':{'uid':'" PLAN_CREATED_UID "'}}") };
	struct job_status status = *job_status_of(b);
	struct build created = *b;

	/* Continue with a copy of the build in which the Job already exists. The placeholder for
	 * its uid is replaced when the plan is executed. */
	status.job = &job;
	created.builder_data = &status;
	if (!copies_complete(&created, p))
		return;
	queue_take_slot(&created, p);
	result_started(&created, p);
}

/* Creates the Job. A queued Job is reported only in the next reconcile, because its creation may be
 * refused. */
static void job_create(const struct build *b, struct plan *p)
{
	const struct job j = job_of(b);
	struct json *job;

	if (!j.recipe && !kaniko_runs_both_stages(b)) {
		result_waiting(b, p, REASON_BUILD_PENDING, build_recipe_problem(b));
		return;
	}
	auth_push_write(b, p);
	job = job_manifest(p->arena, &j);
	labels_inherit(p->arena, &p->inherited_labels, b->w->root,
		json_sub(p->arena, json_sub(p->arena, job, "spec"), "template"));
	plan_apply(p, job, PLAN_CREATE | (j.build_namespace ? PLAN_UNOWNED : 0));
	if (copies_fit_new_job(b))
		created_job_resume(b, p);
	else if (j.queued_at)
		plan_publish(p, SUBJECT_BUILD_REQUEST, "the Job is queued");
	else
		result_started(b, p);
}

static void job_resume(const struct build *b, struct plan *p)
{
	auth_push_write(b, p);
	if (!copies_complete(b, p))
		return;
	queue_take_slot(b, p);
	result_started(b, p);
	if (b->record.is_answered) /* reconcile again, to replace the stored result "queued" */
		plan_publish(p, SUBJECT_BUILD_REQUEST, "the Job is resumed");
}

static void job_delete(struct plan *p, const struct object *job)
{
	if (!meta_deleting(job->json))
		plan_delete(p, job->ref, meta_uid(job->json));
}

/* Deletes a finished Job of this API, so that its name can be reused. Unfinished Jobs and those of
 * a deleted API are left to kaniko_finish or the garbage collector. */
static void job_name_release(const struct build *b, struct plan *p, const struct object *job)
{
	if (job_is_ours(b, job) && !job_is_unfinished(b->arena, job->json))
		job_delete(p, job);
	plan_requeue(p, DELETION_MS);
}

static void kaniko_start(const struct build *b, struct plan *p)
{
	const struct job_status *s = job_status_of(b);

	if (s->job)
		job_resume(b, p);
	else if (s->in_the_way)
		job_name_release(b, p, s->in_the_way);
	else
		job_create(b, p);
}

/* ---- ending ---- */

static void kaniko_discard(const struct build *b, struct plan *p)
{
	const struct job_status *s = job_status_of(b);

	if (!s->job)
		return;
	if (b->attempt.phase == ATTEMPT_OUTDATED && root_is_refused(s))
		result_rootless(b, p);
	job_delete(p, s->job);
	plan_requeue(p, DELETION_MS);
}

static bool message_names_job(const struct world *w)
{
	vec_foreach (const struct ref *, r, &w->moved)
		if (r->kind == KIND_JOB)
			return true;
	return false;
}

/* Returns whether the request forces a new build of the Job's image. The tag then moves, so a later
 * request must not get the digest of that Job. */
static bool job_is_superseded(const struct build *b, const struct object *job)
{
	const struct build_request *request = &b->record.request;

	return b->record.has_request && !str_empty(build_force(b->arena, request)) &&
	       str_eq(meta_annotation(job->json, ANNOTATION_IMAGE), request->image);
}

/* Deletes the API's Jobs that still run for earlier requests, are superseded or are orphaned, and
 * updates the build queue. */
static void kaniko_finish(const struct build *b, struct plan *p)
{
	const enum attempt_phase phase = b->attempt.phase;

	vec_foreach (const struct object *, job, &job_status_of(b)->others)
		if (jobs_are_orphans(b) || job_is_unfinished(b->arena, job->json) ||
			job_is_superseded(b, job))
			job_delete(p, job);
	if (jobs_are_orphans(b))
		plan_requeue(p, DELETION_MS);
	/* The Job has changed, but the list of its pods may not show that yet, so look again
	 * soon. */
	if ((phase == ATTEMPT_RUNNING || phase == ATTEMPT_BLOCKED) && message_names_job(b->w))
		plan_requeue(p, POD_LAG_MS);
	queue_update(b, p);
}

/* Records a result for a write that the API server refused, if the cause is a missing Role or a ban
 * on root. Returns false for any other refusal. */
static bool kaniko_explain_refusal(const struct build *b, const char *refusal, struct plan *p)
{
	const char *ns = b->config.conf.build_namespace;

	if (ns && strstr(refusal, arena_printf(p->arena, "in the namespace \"%s\"", ns)))
		result_waiting(b, p, REASON_BUILD_PENDING,
			arena_printf(p->arena,
				"the build is refused: %s; buildNamespace is \"%s\", which needs the Role and RoleBinding of 20-builds.yaml",
				refusal, ns));
	else if (!root_is_avoided(b) && refusal_forbids_root(refusal))
		result_rootless(b, p);
	else
		return false;
	return true;
}

const struct builder kaniko_builder = {
	.read = kaniko_read,
	.needs = kaniko_needs,
	.start = kaniko_start,
	.release = copies_delete,
	.discard = kaniko_discard,
	.finish = kaniko_finish,
	.explain_refusal = kaniko_explain_refusal,
};
