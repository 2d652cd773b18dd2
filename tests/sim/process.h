/* A replica of a service or of the watcher: the real code, behind tables of effects that take their
 * time, go wrong, and are where it can be killed.
 */
#ifndef TESTS_SIM_PROCESS_H
#define TESTS_SIM_PROCESS_H

#include <stdint.h>

#include "tests/sim/sim.h"

#define STALL_US (40 * US_PER_S) /* the longest time for which a call stalls */

/* A reconcile may act on what it has read this long ago, unless its process is paused. */
#define RECONCILE_US (5 * US_PER_S)

struct process *process_new(struct sim *s, enum role role, const char *name);
void process_free(struct process *p);

int64_t process_due_us(struct process *p);
void process_step(struct process *p); /* until its next call */

/* The process that runs has something to say. */
void process_logs(const char *msg, const char *pairs);

#endif
