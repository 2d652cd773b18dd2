/* Sets a simulation up, and steps its processes and tasks. */
#ifndef TESTS_SIM_RUN_H
#define TESTS_SIM_RUN_H

#include "tests/sim/sim.h"

struct sim *sim_new(uint64_t script, uint64_t seed, const struct trouble *t, bool trace);
void sim_free(struct sim *s);

/* Runs until then, or until an invariant does not hold. False: it does not. */
bool sim_run(struct sim *s, int64_t until_us) MUST_CHECK;

#endif
