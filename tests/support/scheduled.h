/* Runs a service under the scheduler, with a cluster and a bus in memory. The clock advances only
 * while the scheduler waits. */
#ifndef TESTS_SUPPORT_SCHEDULED_H
#define TESTS_SUPPORT_SCHEDULED_H

#include "lib/base/vec.h"
#include "lib/svc/runtime.h"
#include "tests/support/memory.h"

struct scheduled {
	struct arena *arena;
	struct memory memory;
	struct runtime rt;
	struct scheduler *scheduler;
	struct vec deliveries; /* on the bus */
	size_t fetched;
	char settled[256]; /* what became of the messages, in order */
};

/* The fixture that was started last, for the callbacks of its service. */
extern struct scheduled *scheduled;

void scheduled_start(struct scheduled *f, const struct service *s);
void scheduled_end(struct scheduled *f);

/* Publishes a change event for an API. */
void scheduled_publish(struct scheduled *f, const char *subject, const char *ns, const char *name);

/* Fetches messages if that is due, and gives each reconcile one turn. */
void scheduled_step(struct scheduled *f);

/* Runs until every message is settled. */
void scheduled_run_all(struct scheduled *f);

#endif
