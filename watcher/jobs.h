/* Follows the Jobs of builds, and queues a change event for builder-svc when one ends. Internal to
 * the watcher's pure part. */
#ifndef WATCHER_JOBS_H
#define WATCHER_JOBS_H

struct index;
struct job;
struct json;
struct node;

/* `state` is the Job's child_state. */
void jobs_update(struct index *ix, struct node *n, const struct json *object, const char *state);

/* Reports a Job as soon as its pod has ended, because the Job controller counts pods only once a
 * second. The index keeps nothing of the pod. */
void jobs_see_pod(struct index *ix, const struct json *pod);

/* Forgets a deleted Job, or first reports it if its end is not published yet. */
void jobs_bury(struct index *ix, struct job *j);

#endif
