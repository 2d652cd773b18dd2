#include "builder-svc/kaniko/queue.h"

#include <stdlib.h>
#include <string.h>

#include "builder-svc/build/build.h"
#include "builder-svc/kaniko/job.h"
#include "builder-svc/kaniko/status.h"
#include "lib/base/arena.h"
#include "lib/base/integer.h"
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

size_t queue_slots(const struct build *b)
{
	const char *text = json_get_str(b->w->env, "BUILD_PARALLELISM");

	return (size_t)integer_or(text, 1, 1000, PARALLELISM);
}

static const struct world_list *jobs_listed(const struct build *b, const char *selector)
{
	return world_list(b->w, KIND_JOB, b->config.conf.build_namespace, selector);
}

/* struct object *: the unfinished Jobs of other APIs in that list. */
static struct vec other_jobs(const struct build *b, const char *selector)
{
	const struct world_list *list = jobs_listed(b, selector);
	struct vec ret = { 0 };

	if (!list)
		return ret;
	vec_foreach (struct object *, job, &list->items)
		if (job_is_unfinished(b->arena, job->json) &&
			!ref_eq(job_api(job->json), b->w->root_ref))
			vec_add(b->arena, &ret, job);
	return ret;
}

bool queue_is_read(const struct build *b)
{
	return jobs_listed(b, running) != NULL;
}

/* A new build goes behind those that wait. */
bool queue_has_slot(const struct build *b)
{
	return other_jobs(b, running).n + (job_status_of(b)->job ? 0 : other_jobs(b, queued).n) <
	       queue_slots(b);
}

static bool job_has_label(const struct job_status *s, const char *state)
{
	return str_eq(meta_label(s->job->json, LABEL_BUILD_STATE), state);
}

static bool job_frees_slot(const struct build *b)
{
	const struct job_status *s = job_status_of(b);

	return !build_result_is(b, BUILD_READY) && s->pods && !s->holds_slot &&
	       !job_has_label(s, "idle");
}

static bool slot_is_freed(const struct build *b)
{
	if (!b->w->root || job_frees_slot(b))
		return true;
	vec_foreach (const struct object *, job, &job_status_of(b)->others)
		if (job_is_unfinished(b->arena, job->json))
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
static const char *queued_elsewhere(const struct build *b)
{
	const struct vec jobs = other_jobs(b, running);
	struct str text;

	str_init(&text, b->arena, MAX_SELECTOR);
	str_addf(&text, "%s," LABEL_OWNER_NAMESPACE "!=%s", queued, b->w->root_ref.ns);
	vec_foreach (const struct object *, job, &jobs)
		str_addf(&text, "," LABEL_OWNER_NAMESPACE "!=%s", job_team(job));
	return text.overflow ? queued : text.ptr;
}

static void need_queued(const struct build *b, struct needs *n, const char *selector)
{
	need_query(n, &(struct world_list){ .kind = KIND_JOB,
			      .ns = b->config.conf.build_namespace,
			      .selector = selector,
			      .limit = CANDIDATES });
}

void queue_need(const struct build *b, struct needs *n)
{
	const struct world_list *first = jobs_listed(b, queued);
	const struct job_status *s = job_status_of(b);
	const bool wants_slot = b->record.has_request && s->is_read && (!s->job || s->is_suspended);

	if (slot_is_freed(b) ||
		(!s->job && queue_is_read(b) && other_jobs(b, running).n + 1 == queue_slots(b)))
		need_queued(b, n, queued);
	if (wants_slot || (first && first->items.n > 0))
		need_recent_list(n, KIND_JOB, b->config.conf.build_namespace, running,
			"status.successful=0");
	/* Lists are sorted, and one namespace may fill the first. */
	if (first && first->items.n >= CANDIDATES && queue_is_read(b))
		need_queued(b, n, queued_elsewhere(b));
}

static void set_state(const struct build *b, struct plan *p, const char *state, unsigned int flags)
{
	const struct object *job = job_status_of(b)->job;

	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':%s,'namespace':%s,'uid':%s,"
			"'labels':{'" LABEL_BUILD_STATE "':%s}},'spec':{'suspend':false}}",
			job->ref.name, job->ref.ns, meta_uid(job->json), state),
		PLAN_FOREIGN | PLAN_FORCED | flags);
}

void queue_take_slot(const struct build *b, struct plan *p)
{
	set_state(b, p, "running", PLAN_LATE); /* its pod mounts the copies */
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

static void next_builds_request(const struct build *b, struct plan *p)
{
	struct vec going = other_jobs(b, running);
	struct vec waiting = other_jobs(b, queued_elsewhere(b));

	if (waiting.n == 0)
		waiting = other_jobs(b, queued);
	while (going.n < queue_slots(b)) {
		struct object *next = NULL;
		const char *best = NULL;

		vec_foreach (struct object *, job, &waiting) {
			const char *rank = job_rank(b->arena, job, &going);

			if (rank && (!best || strcmp(rank, best) < 0)) {
				best = rank;
				next = job;
			}
		}
		if (!next)
			return;
		vec_add(b->arena, &going, next);
		plan_publish_msg(p, SUBJECT_BUILD_REQUEST,
			(struct msg){
				.ref = job_api(next->json), .cause = "a build slot is free" });
	}
}

void queue_update(const struct build *b, struct plan *p)
{
	const struct job_status *s = job_status_of(b);

	if (job_frees_slot(b))
		set_state(b, p, "idle", PLAN_OPTIONAL);
	else if (s->holds_slot && !job_has_label(s, "running"))
		set_state(b, p, "running", PLAN_OPTIONAL);
	if (slot_is_freed(b))
		next_builds_request(b, p);
}
