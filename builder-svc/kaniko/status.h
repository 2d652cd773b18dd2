/* Reads the state of an API's build Jobs and their pods.
 *
 * A Job's name is derived from the build request and the last recorded result. Two replicas of
 * builder-svc therefore choose the same name, and the API server refuses the duplicate (ADR 25).
 */
#ifndef BUILDER_SVC_KANIKO_STATUS_H
#define BUILDER_SVC_KANIKO_STATUS_H

#include "lib/base/vec.h"

struct arena;
struct build;
struct json;
struct needs;
struct object;
struct world_list;

struct job_status {
	/* The Job called `name` has been looked up. If no build is requested, this means that the
	 * API's Jobs have been listed. */
	bool is_read;
	const char *name;		 /* of the request's Job; NULL without a request */
	const struct object *job;	 /* the request's Job, or NULL */
	const struct object *in_the_way; /* another request's or API's Job of that name */
	struct vec others;		 /* struct object *: this API's Jobs of other requests */

	bool is_suspended;
	const struct world_list *pods; /* NULL until they are read */
	const char *digest;	       /* the digest that a pod has pushed, or NULL */
	const char *blocker;	       /* why no pod starts, or NULL if no cause is known */
	bool holds_slot;	       /* the Job counts as a running build */
};

const struct job_status *job_status_read(const struct build *b);
void job_status_need(const struct build *b, struct needs *n);

/* Returns the result of job_status_read for this build. */
const struct job_status *job_status_of(const struct build *b);

bool job_is_unfinished(struct arena *a, const struct json *job);
bool job_is_complete(struct arena *a, const struct json *job);

/* Reports whether the Job belongs to this API, and not to an earlier one of the same name. */
bool job_is_ours(const struct build *b, const struct object *job);

#endif
