/* Makes the training run deterministic, so that two builds of a release give the same bytes.
 *
 * lockstep.c is preloaded into nginx. It replaces the clocks and the random numbers, and lets the
 * event loop run only when train.py asks for a step. Every run then executes the same branches. */
#ifndef DEPLOY_DIST_TRAINING_LOCKSTEP_H
#define DEPLOY_DIST_TRAINING_LOCKSTEP_H

/* Registers the module's functions that clear and write its profile. libgcov hides them from other
 * libraries. */
void lockstep_set_profile(void (*reset)(void), void (*dump)(void));

#endif
