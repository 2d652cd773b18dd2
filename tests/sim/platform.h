/* A platform team's part of a history: policies, consumers, rollbacks, and APIs that compete for a
 * base path. It edits the APIs of script.h while their authors do. At its end, no API is rolled
 * back and at most one claims that base path, so all can be Ready. */
#ifndef TESTS_SIM_PLATFORM_H
#define TESTS_SIM_PLATFORM_H

#include <stdint.h>

/* The base path for which the APIs compete. */
#define PLATFORM_CONTESTED_PATH "/contested"

struct sim;
struct vec;

/* Plans edits of these APIs (struct ref *) before and after `end_us`, the end of the authors' work.
 * Returns the time of the last edit. */
int64_t platform_plan(struct sim *s, const struct vec *apis, int64_t end_us);

#endif
