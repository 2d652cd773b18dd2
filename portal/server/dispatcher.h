/* Runs requests and background tasks on one thread. Each is a transaction in its own fiber, so
 * waiting for the API server does not block the others. */
#ifndef PORTAL_SERVER_DISPATCHER_H
#define PORTAL_SERVER_DISPATCHER_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/clock.h"
#include "lib/kube/ops.h"
#include "portal/core/txn.h"
#include "portal/web/request.h"

struct dispatcher;
struct events;
struct mailer;
struct portal;
struct router;
struct web_exchange;

enum {
	DISPATCHER_MAX_JOBS = 64,     /* further requests wait for a job to end */
	DISPATCHER_MAX_WAITING = 512, /* further requests are refused with 503 */
	DISPATCHER_MAX_TASKS = 16,
};

struct dispatcher_options {
	struct portal *portal;
	const struct router *router;
	struct kube_ops kube;
	struct events *events; /* receives the events of successful transactions */
	struct mailer *mailer; /* receives their notices */
	struct clock_ops clock;
	struct fetch_ops fetch; /* makes requests to other servers */
	struct totals_ops usage;
};

struct dispatcher_counts {
	uint64_t requests;
	uint64_t failed; /* answered with 5xx */
};

/* A background task, which is a transaction without a request. It runs at startup and then every
 * every_s seconds. It is retried sooner if its status is 400 or higher, and runs again at once if
 * its status is 202. */
struct task {
	const char *name;
	int64_t every_s;
	void (*handle)(struct txn *t);
	void (*then)(void *arg, struct txn *t); /* is called after a success; may be NULL */
	void *arg;
	/* Returns a number whose change makes the task due, or 0 while the task must not run. This
	 * function is optional. */
	uint64_t (*revision)(void *arg);
};

struct dispatcher *dispatcher_new(const struct dispatcher_options *options);
void dispatcher_free(struct dispatcher *d); /* no job may be running; accepts NULL */

/* The callbacks for struct web_handler. `self` is the dispatcher. */
size_t dispatcher_max_body(void *self, const char *method, const char *path);
void dispatcher_handle(void *self, struct web_exchange *x, const struct web_request *request);

/* Registers a copy of at most DISPATCHER_MAX_TASKS tasks. Call it only once. */
void dispatcher_set_tasks(struct dispatcher *d, const struct task *tasks, size_t n);

/* Starts the tasks that are due and resumes all jobs. Returns the number of jobs resumed. */
size_t dispatcher_turn(struct dispatcher *d);

/* Aborts the unfinished jobs at shutdown. Their requests get 503. */
void dispatcher_abandon(struct dispatcher *d);

const struct dispatcher_counts *dispatcher_counts(const struct dispatcher *d);

#endif
