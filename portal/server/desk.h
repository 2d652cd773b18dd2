/* Requests under way: each is a transaction in a fiber of its own, so that one that waits for the
 * API server holds up no other. One thread.
 */
#ifndef PORTAL_SERVER_DESK_H
#define PORTAL_SERVER_DESK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/base/clock.h"
#include "lib/kube/ops.h"
#include "portal/core/txn.h"
#include "portal/web/request.h"

struct desk;
struct events;
struct mailer;
struct portal;
struct router;
struct web_exchange;

enum {
	DESK_MAX = 64, /* at a time; others are refused with 503 */
	DESK_CHORES = 16,
};

struct desk_options {
	struct portal *portal;
	const struct router *router;
	struct kube_ops kube;
	struct events *events; /* where those of successful requests go */
	struct mailer *mailer; /* and their notices */
	struct clock_ops clock;
	struct fetch_ops fetch; /* to other servers */
	struct totals_ops usage;
};

struct desk_figures {
	uint64_t requests;
	uint64_t failed; /* answered with 5xx */
};

/* What the portal sees to by itself, as a transaction without a request: at once, and again every
 * every_s. A status below 400 is success; otherwise it runs again soon. */
struct chore {
	const char *name;
	int64_t every_s;
	void (*handle)(struct txn *t);
	void (*then)(void *arg, struct txn *t); /* after it has succeeded; NULL: nothing */
	void *arg;
};

struct desk *desk_new(const struct desk_options *options);
void desk_free(struct desk *d); /* nothing may be under way; accepts NULL */

/* Both fit struct web_handler; self is the desk. */
size_t desk_max_body(void *self, const char *method, const char *path);
void desk_handle(void *self, struct web_exchange *x, const struct web_request *request);

/* Starts the chores that are due. Copied: at most DESK_CHORES, set once. */
void desk_set_chores(struct desk *d, const struct chore *chores, size_t n);

/* Lets everything that waits go on. Returns how many are still under way. */
size_t desk_turn(struct desk *d);

/* Answers what is under way with 503, for the end of the process. */
void desk_abandon(struct desk *d);

const struct desk_figures *desk_figures(const struct desk *d);

#endif
