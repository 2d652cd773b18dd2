#include "builder-svc/kaniko/status.h"

#include "builder-svc/build/build.h"
#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/pods.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	LABEL_MAX = 63,
	N_CANDIDATES = 4,
};

const struct job_status *job_status_of(const struct build *b)
{
	return b->builder_data;
}

bool job_is_unfinished(struct arena *a, const struct json *job)
{
	return str_empty(child_state(a, KIND_JOB, job));
}

bool job_is_complete(struct arena *a, const struct json *job)
{
	return str_eq(child_state(a, KIND_JOB, job), "Complete");
}

static bool is_owned_by(const struct json *object, const struct json *owner)
{
	json_foreach (o, json_path(object, "metadata", "ownerReferences", NULL))
		if (str_eq(json_get_str(o, "uid"), meta_uid(owner)))
			return true;
	return false;
}

bool job_is_ours(const struct build *b, const struct object *job)
{
	const struct world *w = b->w;

	/* Owner references cannot cross namespaces, so a Job in the build namespace names its
	 * API. */
	if (b->config.conf.build_namespace)
		return ref_eq(job_api(job->json), w->root_ref);
	/* A deleted API has no uid to compare, so use the Job's owner label instead. */
	return w->root ? is_owned_by(job->json, w->root)
		       : str_eq(meta_label(job->json, LABEL_OWNER), w->root_ref.name);
}

/* ---- selectors ---- */

/* Returns the label selector for the API's Jobs. If the API's name is too long for a label, it
 * selects the Jobs of all APIs in the namespace. */
static const char *jobs_selector(const struct build *b)
{
	const struct ref *api = &b->w->root_ref;
	const char *all = b->config.conf.build_namespace
				  ? arena_printf(b->arena, LABEL_OWNER_NAMESPACE "=%s", api->ns)
				  : LABEL_OWNER_KIND "=api";

	if (strlen(api->name) > LABEL_MAX)
		return all;
	return arena_printf(b->arena, "%s," LABEL_OWNER "=%s", all, api->name);
}

static const char *pods_selector(struct arena *a, const struct object *job)
{
	return arena_printf(a, "batch.kubernetes.io/job-name=%s", job->ref.name);
}

/* The Job controller reports a refused pod only in Events of the Job. */
static const char *refusals_selector(struct arena *a, const struct object *job)
{
	return arena_printf(a, "involvedObject.uid=%s,reason=FailedCreate", meta_uid(job->json));
}

/* ---- the Job ---- */

/* Reports whether an unrelated Job has this name. We must not delete it, so we need another
 * name. */
static bool name_is_foreign(const struct build *b, const char *name)
{
	const struct json *job = world_get(b->w, KIND_JOB, b->config.ns, name);

	return job && !ref_eq(job_api(job), b->w->root_ref);
}

/* The names that the request's Job can have, in the order in which they are tried. */
struct candidates {
	const char *names[N_CANDIDATES];
};

static struct candidates candidates_of(const struct build *b, bool is_in_build_namespace)
{
	const struct build_request *request = &b->record.request;
	const struct ref *root = &b->w->root_ref;
	const char *api = is_in_build_namespace
				  ? arena_printf(b->arena, "%s.%s", root->ns, root->name)
				  : root->name;

	return (struct candidates){ {
		job_name(b->arena, api),
		job_name_by_attempt(b->arena, api, request),
		job_name_by_hash(b->arena, api, request),
		job_name_by_all(b->arena, api, request),
	} };
}

/* Returns the index of the first candidate to try. A request that has a result but no image yet
 * keeps the candidate in that result, even if buildNamespace has changed since. Otherwise the first
 * one, which depends only on the API, is skipped if an earlier Job is recorded. */
static size_t first_candidate(const struct build *b)
{
	const struct build_result *result = &b->record.result;

	if (b->record.is_answered && result->state != BUILD_READY) {
		const struct candidates plain = candidates_of(b, false);
		const struct candidates qualified = candidates_of(b, true);

		for (size_t i = 0; i < N_CANDIDATES; i++)
			if (str_eq(result->job, plain.names[i]) ||
				str_eq(result->job, qualified.names[i]))
				return i;
	}
	return result->job ? 1 : 0;
}

/* Returns the first candidate that no unrelated Job uses, or else the last one. All replicas must
 * choose the same name, including those that have not yet seen the request's result (ADR 25). */
static const char *name_choose(const struct build *b)
{
	const struct candidates c = candidates_of(b, b->config.conf.build_namespace != NULL);
	size_t i = first_candidate(b);

	while (i < N_CANDIDATES - 1 && name_is_foreign(b, c.names[i]))
		i++;
	return c.names[i];
}

/* Records a Job as the one for the current request or as another Job of this API, and notes if it
 * occupies the name that we need. */
static void job_classify(const struct build *b, struct job_status *s, struct object *job)
{
	const bool is_ours = job_is_ours(b, job);

	if (is_ours && b->record.has_request &&
		job_is_for(b->arena, job->json, &b->record.request)) {
		s->job = job;
		return;
	}
	if (is_ours)
		vec_add(b->arena, &s->others, job);
	if (str_eq(job->ref.name, s->name))
		s->in_the_way = job;
}

/* Collects the Jobs. One that was read by name takes precedence over its entry in the list, which
 * may be stale. */
static void jobs_read(const struct build *b, struct job_status *s)
{
	const struct world *w = b->w;
	const struct world_list *listed = world_list(w, KIND_JOB, b->config.ns, jobs_selector(b));

	if (s->name)
		s->is_read = world_find(w, KIND_JOB, b->config.ns, s->name) != NULL;
	else
		s->is_read = listed != NULL;
	vec_foreach (struct object *, o, &w->objects)
		if (o->ref.kind == KIND_JOB && o->json)
			job_classify(b, s, o);
	if (!listed)
		return;
	vec_foreach (struct object *, job, &listed->items)
		if (!world_find(w, KIND_JOB, job->ref.ns, job->ref.name))
			job_classify(b, s, job);
}

/* ---- its pods ---- */

static bool pod_is_of_another_job(const struct json *pod, const struct json *job)
{
	json_foreach (o, json_path(pod, "metadata", "ownerReferences", NULL))
		if (str_eq(json_get_str(o, "kind"), "Job"))
			return !str_eq(json_get_str(o, "uid"), meta_uid(job));
	return false;
}

/* Returns the Job's pods, without those that an earlier Job of the same name has left. */
static const struct world_list *pods_read(const struct build *b, const struct object *job)
{
	const struct world_list *all =
		world_list(b->w, KIND_POD, b->config.ns, pods_selector(b->arena, job));
	struct world_list *filtered;

	if (!all)
		return NULL;
	filtered = arena_alloc(b->arena, sizeof(*filtered));
	*filtered = *all;
	filtered->items = (struct vec){ .n = 0 };
	vec_foreach (struct object *, pod, &all->items)
		if (!pod_is_of_another_job(pod->json, job->json))
			vec_add(b->arena, &filtered->items, pod);
	return filtered;
}

static bool job_lacks_pod(const struct job_status *s)
{
	return s->pods && s->pods->items.n == 0;
}

/* Reads the Job's pods. A Job that cannot start gives up its build slot, unless it only waits for
 * room on a node. */
static void progress_read(const struct build *b, struct job_status *s)
{
	const char *refusal = failure_last_event(world_list(b->w, KIND_EVENT, b->config.ns, NULL));
	struct failure pod_failure;

	s->pods = pods_read(b, s->job);
	pod_failure = pods_blocker(b->arena, s->pods);
	/* If no pod was created, only the Job's Events contain the reason. */
	s->blocker = job_lacks_pod(s) && refusal
			     ? failure_of_refused_pod(b->arena, refusal, s->job->ref)
			     : pod_failure.message;
	s->digest = pods_digest(b->arena, s->pods);
	s->holds_slot = !s->digest && job_is_unfinished(b->arena, s->job->json) &&
			(!s->blocker || str_eq(pod_failure.reason, REASON_UNSCHEDULABLE));
}

const struct job_status *job_status_read(const struct build *b)
{
	struct job_status *s = arena_alloc(b->arena, sizeof(*s));

	*s = (struct job_status){ .name = b->record.has_request ? name_choose(b) : NULL };
	jobs_read(b, s);
	s->is_suspended = s->job && json_is_true(json_path(s->job->json, "spec", "suspend", NULL));
	if (s->job && !s->is_suspended)
		progress_read(b, s);
	return s;
}

void job_status_need(const struct build *b, struct needs *n)
{
	const struct job_status *s = job_status_of(b);
	const char *ns = b->config.ns;

	if (!b->record.has_request) {
		need_list(n, KIND_JOB, ns, jobs_selector(b));
		return;
	}
	if (build_is_done(b))
		return;
	need_child(n, KIND_JOB, ns, s->name);
	/* A Job may exist under another name. It even outlasts the result, which is lost when the
	 * API is restored or created again. */
	if (s->is_read && !s->job)
		need_recent_list(n, KIND_JOB, ns, jobs_selector(b), NULL);
	if (!s->job || s->is_suspended)
		return;
	need_recent_list(n, KIND_POD, ns, pods_selector(n->arena, s->job), NULL);
	if (job_lacks_pod(s) && !job_is_complete(n->arena, s->job->json))
		need_recent_list(n, KIND_EVENT, ns, NULL, refusals_selector(n->arena, s->job));
}
