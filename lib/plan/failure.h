/* Explains why Kubernetes rejects an object or cannot run a pod. Each message quotes Kubernetes and
 * adds a remedy. Gateways, backends and builds all use these functions. */
#ifndef LIB_PLAN_FAILURE_H
#define LIB_PLAN_FAILURE_H

#include "lib/api/object.h"

struct arena;
struct json;
struct world_list;

struct failure {
	const char *reason; /* NULL if nothing has failed */
	const char *message;
	const char *container; /* the failed container, or NULL if the whole pod failed */
	int exit_code;	       /* from that container's last run, or 0 if it has not exited */
};

/* Returns whether the error text is about an admission webhook that could not be called. */
bool failure_is_webhooks(const char *text);

/* Explains a rejected write. `text` is the API server's error message, to which we may have added a
 * prefix. The remedy is for an object of this kind, or for a build if it is KIND_JOB. */
const char *failure_of_refusal(struct arena *a, const char *text, enum kind kind);

/* Explains a rejected pod of the Job, API or TargetEndpoint `owner`. The generated suffix of the
 * pod's name is removed, since it changes at each attempt. */
const char *failure_of_refused_pod(struct arena *a, const char *text, struct ref owner);

/* Explains why a pod does not run. `events` lists the Warnings about the pod, and may be NULL. */
struct failure failure_of_pod(
	struct arena *a, const struct json *pod, const struct world_list *events);

/* Returns the message of the latest Event, or NULL if there are no Events. */
const char *failure_last_event(const struct world_list *events);

/* Returns the text without colour codes and control characters. Line breaks are kept. */
char *failure_plain(struct arena *a, const char *text);

/* Returns the last whole lines of the text, up to a kilobyte. */
const char *failure_tail(struct arena *a, const char *text);

#endif
