#include "builder-svc/turn.h"

#include <stdlib.h>

#include "builder-svc/job.h"
#include "builder-svc/queue.h"
#include "builder-svc/scene.h"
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
static const char queued_elsewhere[] = OURS "," LABEL_BUILD_STATE "=queued";

size_t turn_places(const struct scene *s)
{
	const char *text = json_get_str(s->w->env, "BUILD_PARALLELISM");
	long n = text ? strtol(text, NULL, 10) : 0;

	return n >= 1 && n <= 1000 ? (size_t)n : PARALLELISM;
}

/* struct object *: the unfinished Jobs of other APIs in that list. */
static struct vec other_jobs(const struct scene *s, const char *selector)
{
	const struct world_list *list = world_list(s->w, KIND_JOB, NULL, selector);
	struct vec ret = { 0 };

	if (!list)
		return ret;
	vec_foreach (struct object *, job, &list->items)
		if (scene_is_unfinished(s->arena, job->json) &&
			!ref_eq((struct ref){ KIND_API, job->ref.ns, scene_owner(job->json) },
				s->w->root_ref))
			vec_add(s->arena, &ret, job);
	return ret;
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

/* A field selector for the namespaces in which nothing is built. */
static const char *idle_namespaces(const struct scene *s)
{
	const struct vec jobs = other_jobs(s, running);
	struct str text;

	str_init(&text, s->arena, MAX_SELECTOR);
	str_addf(&text, "metadata.namespace!=%s", s->w->root_ref.ns);
	vec_foreach (const struct object *, job, &jobs)
		str_addf(&text, ",metadata.namespace!=%s", job->ref.ns);
	return text.ptr;
}

void turn_needs(const struct scene *s, struct needs *n)
{
	const struct world_list *first = world_list(s->w, KIND_JOB, NULL, queued);

	if (place_is_freed(s) || (!s->job && world_list(s->w, KIND_JOB, NULL, running) &&
					 other_jobs(s, running).n + 1 == turn_places(s)))
		need_query(n, &(struct world_list){
				      .kind = KIND_JOB, .selector = queued, .limit = CANDIDATES });
	if ((s->looked && (!s->job || s->is_queued)) || (first && first->items.n > 0))
		need_recent_list(n, KIND_JOB, NULL, running, "status.successful=0");
	/* Lists are sorted by namespace, and one namespace may fill the first. */
	if (first && first->items.n >= CANDIDATES && world_list(s->w, KIND_JOB, NULL, running))
		need_query(n, &(struct world_list){ .kind = KIND_JOB,
				      .selector = queued_elsewhere,
				      .fields = idle_namespaces(s),
				      .limit = CANDIDATES });
}

static void set_state(const struct scene *s, struct plan *p, const char *state, unsigned int flags)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':%s,'uid':%s,"
			"'labels':{'" LABEL_BUILD_STATE "':%s}},'spec':{'suspend':false}}",
			s->job->ref.name, meta_uid(s->job->json), state),
		PLAN_FOREIGN | PLAN_FORCED | flags);
}

void turn_take(const struct scene *s, struct plan *p)
{
	set_state(s, p, "running", 0);
}

static void wake_next(const struct scene *s, struct plan *p)
{
	const struct vec going = other_jobs(s, running);
	struct vec waiting = other_jobs(s, queued_elsewhere);
	struct queue q = { .arena = s->arena, .places = turn_places(s) };
	struct vec next;

	if (waiting.n == 0)
		waiting = other_jobs(s, queued);
	vec_foreach (const struct object *, job, &going)
		queue_add_going(&q, job->ref.ns);
	vec_foreach (const struct object *, job, &waiting) {
		const char *since = meta_annotation(job->json, ANNOTATION_QUEUED_AT);
		const struct ref api = { KIND_API, job->ref.ns, scene_owner(job->json) };

		if (api.name && since)
			queue_add_waiting(&q, api, strtoll(since, NULL, 10));
	}
	next = queue_next(&q);
	vec_foreach (const struct ref *, api, &next)
		plan_wake_other(p, "build.request", *api, "a place is free");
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
