/* One turn of the watcher behind tables of effects: what watcher_main runs for ever, and what
 * simulations run in memory.
 *
 * Lease → watches → index → bus. A turn keeps nothing that a restart would miss: everything is
 * listed again and compared with what statuses record.
 */
#ifndef WATCHER_LOOP_H
#define WATCHER_LOOP_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/clock.h"
#include "lib/bus/ops.h"
#include "lib/kube/kube.h"
#include "watcher/index.h"
#include "watcher/lease.h"
#include "watcher/metrics.h"

struct arena;
struct bindings;
struct err;
struct json;

/* What the watcher needs beside the two tables of a service. */
struct loop_ops {
	void *self;
	bool (*connected)(void *self);	     /* to the bus */
	unsigned int (*session)(void *self); /* of the bus: another number, messages may be lost */
	bool (*ensure_topology)(void *self, struct err *err) MUST_CHECK;
	/* Delivers events to loop_on_event for at most timeout_ms. */
	bool (*run_watches)(void *self, int timeout_ms, struct err *err) MUST_CHECK;
	void (*relist)(void *self); /* every watch lists again */
};

struct loop {
	/* to be set before loop_init; strings are borrowed */
	struct clock_ops clock;
	struct kube_ops kube; /* for the Lease */
	struct bus_ops bus;
	struct loop_ops ops;
	const char *ns; /* of the Lease */
	const char *identity;
	long relist_s;
	const struct bindings *bindings; /* NULL: the services have all rights */
	const char *images[2];		 /* see index_expect_images */

	struct index *index;
	struct lease lease;
	struct arena *memory; /* of one turn */
	struct metrics metrics;
	unsigned int session; /* of the bus, for which the topology was seen to */
	int64_t idle_from_us;
	bool saw_event;
	bool topology_due;
	bool upgrade_is_stopped;
	bool lacks_topology;	/* stream WORK or a consumer cannot be created */
	unsigned int relisting; /* watches (bits) whose new list is not complete */
	int64_t topology_us;	/* next look at it */
	int64_t relist_us;
	size_t relist_allowance;  /* objects; grows with each resync that does not list */
	int64_t bus_us;		  /* not before then another attempt at the bus */
	const char *last_trouble; /* what was logged last, so that it is logged once */
	char trouble[512];
};

void loop_init(struct loop *w);
void loop_fini(struct loop *w); /* accepts one that is all zero */

/* What is to be watched, and where the events go (a watch_fn; arg is the turn). */
const struct watch_spec *loop_watches(size_t *ret_n);
void loop_on_event(void *arg, size_t watch, enum watch_event event, const struct json *json,
	const char *version);

void loop_once(struct loop *w);

#endif
