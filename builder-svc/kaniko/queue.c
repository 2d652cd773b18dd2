#include "builder-svc/kaniko/queue.h"

#include <stdlib.h>
#include <string.h>

#include "builder-svc/build/build.h"
#include "builder-svc/kaniko/job.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define OURS LABEL_PART_OF "=" PART_OF

enum {
	PARALLELISM = 4,
	CANDIDATES = 100, /* suspended Jobs that are read at a time */
	MAX_SELECTOR = 2000,
};

/* Jobs of earlier releases have no such label. */
static const char running[] = OURS "," LABEL_BUILD_STATE "!=queued," LABEL_BUILD_STATE "!=idle";
static const char queued[] = LABEL_BUILD_STATE "=queued";

size_t turn_places(const struct scene *s)
{
	const char *text = json_get_str(s->w->env, "BUILD_PARALLELISM");
	long n = text ? strtol(text, NULL, 10) : 0;

	return n >= 1 && n <= 1000 ? (size_t)n : PARALLELISM;
}

static const struct world_list *jobs_listed(const struct scene *s, const char *selector)
{
	return world_list(s->w, KIND_JOB, s->conf.build_namespace, selector);
}

/* struct object *: the unfinished Jobs of other APIs in that list. */
static struct vec other_jobs(const struct scene *s, const char *selector)
{
	const struct world_list *list = jobs_listed(s, selector);
	struct vec ret = { 0 };

	if (!list)
		return ret;
	vec_foreach (struct object *, job, &list->items)
		if (scene_is_unfinished(s->arena, job->json) &&
			!ref_eq(job_api(job->json), s->w->root_ref))
			vec_add(s->arena, &ret, job);
	return ret;
}

bool turn_is_known(const struct scene *s)
{
	return jobs_listed(s, running) != NULL;
}

/* A new build goes behind those that wait. */
bool turn_has_come(const struct scene *s)
{
	return other_jobs(s, running).n + (s->job ? 0 : other_jobs(s, queued).n) < turn_places(s);
}

static bool job_is_idle(const struct scene *s)
{
	return s->job && str_eq(meta_label(s->job->json, LABEL_BUILD_STATE), "idle");
}

static bool job_leaves_place(const struct scene *s)
{
	return !scene_is_ready(s) && s->job && s->pods && !s->holds_place && !job_is_idle(s);
}

static bool place_is_freed(const struct scene *s)
{
	if (!s->w->root || job_leaves_place(s))
		return true;
	vec_foreach (const struct object *, job, &s->jobs)
		if (job != s->job && scene_is_ours(s, job) &&
			scene_is_unfinished(s->arena, job->json))
			return true;
	return false;
}

/* The namespace whose share a Job uses. */
static const char *job_team(const struct object *job)
{
	const char *ns = job_api(job->json).ns;

	return ns ? ns : job->ref.ns;
}

/* A selector for the suspended Jobs of namespaces for which nothing is built. */
static const char *queued_elsewhere(const struct scene *s)
{
	const struct vec jobs = other_jobs(s, running);
	struct str text;

	str_init(&text, s->arena, MAX_SELECTOR);
	str_addf(&text, "%s," LABEL_OWNER_NAMESPACE "!=%s", queued, s->w->root_ref.ns);
	vec_foreach (const struct object *, job, &jobs)
		str_addf(&text, "," LABEL_OWNER_NAMESPACE "!=%s", job_team(job));
	return text.overflow ? queued : text.ptr;
}

static void need_queued(const struct scene *s, struct needs *n, const char *selector)
{
	need_query(n, &(struct world_list){ .kind = KIND_JOB,
			      .ns = s->conf.build_namespace,
			      .selector = selector,
			      .limit = CANDIDATES });
}

void turn_needs(const struct scene *s, struct needs *n)
{
	const struct world_list *first = jobs_listed(s, queued);

	if (!s->job_ns)
		return;
	if (place_is_freed(s) ||
		(!s->job && turn_is_known(s) && other_jobs(s, running).n + 1 == turn_places(s)))
		need_queued(s, n, queued);
	if ((s->looked && (!s->job || s->is_queued)) || (first && first->items.n > 0))
		need_recent_list(
			n, KIND_JOB, s->conf.build_namespace, running, "status.successful=0");
	/* Lists are sorted, and one namespace may fill the first. */
	if (first && first->items.n >= CANDIDATES && turn_is_known(s))
		need_queued(s, n, queued_elsewhere(s));
}

static void set_state(const struct scene *s, struct plan *p, const char *state, unsigned int flags)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':%s,'namespace':%s,'uid':%s,"
			"'labels':{'" LABEL_BUILD_STATE "':%s}},'spec':{'suspend':false}}",
			s->job->ref.name, s->job_ns, meta_uid(s->job->json), state),
		PLAN_FOREIGN | PLAN_FORCED | flags);
}

void turn_take(const struct scene *s, struct plan *p)
{
	set_state(s, p, "running", 0);
}

/* Sorts as text: the fewest running builds of the namespace, then the longest wait, then the name,
 * so that all replicas agree. */
static const char *job_rank(struct arena *a, const struct object *job, const struct vec *going)
{
	const char *since = meta_annotation(job->json, ANNOTATION_QUEUED_AT);
	size_t n = 0;

	if (!since || !job_api(job->json).name || !job_api(job->json).ns)
		return NULL;
	vec_foreach (const struct object *, other, going) {
		if (other == job)
			return NULL;
		n += str_eq(job_team(other), job_team(job));
	}
	return arena_printf(a, "%8zu %20s %s %s", n, since, job->ref.ns, job->ref.name);
}

static void wake_next(const struct scene *s, struct plan *p)
{
	struct vec going = other_jobs(s, running);
	struct vec waiting = other_jobs(s, queued_elsewhere(s));

	if (waiting.n == 0)
		waiting = other_jobs(s, queued);
	while (going.n < turn_places(s)) {
		struct object *next = NULL;
		const char *best = NULL;

		vec_foreach (struct object *, job, &waiting) {
			const char *rank = job_rank(s->arena, job, &going);

			if (rank && (!best || strcmp(rank, best) < 0)) {
				best = rank;
				next = job;
			}
		}
		if (!next)
			return;
		vec_add(s->arena, &going, next);
		plan_publish_msg(p, SUBJECT_BUILD_REQUEST,
			(struct msg){
				.ref = job_api(next->json), .cause = "a build slot is free" });
	}
}

void turn_update(const struct scene *s, struct plan *p)
{
	if (job_leaves_place(s))
		set_state(s, p, "idle", PLAN_OPTIONAL);
	else if (s->holds_place && !str_eq(meta_label(s->job->json, LABEL_BUILD_STATE), "running"))
		set_state(s, p, "running", PLAN_OPTIONAL);
	if (place_is_freed(s))
		wake_next(s, p);
}
