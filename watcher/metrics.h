/* What the watcher counts, in Prometheus' text form. */
#ifndef WATCHER_METRICS_H
#define WATCHER_METRICS_H

#include <stdint.h>

#include "lib/bus/fullness.h"

struct arena;
struct bus;
struct index;
struct kube;
struct probe;

enum {
	METRICS_BUCKETS = 6
};

/* Zero-initialised is empty. */
struct metrics {
	uint64_t published;
	uint64_t failures;    /* publishes that have to be repeated */
	uint64_t comparisons; /* complete ones */
	uint64_t latency[METRICS_BUCKETS +
			 1]; /* event → stored by the bus, by bucket; the last is +Inf */
	int64_t latency_sum_us;
	struct bus_fullness fullness;
	bool has_fullness; /* the last measurement succeeded */
};

void metrics_count_event(struct metrics *f, int64_t latency_us);

void metrics_export(const struct metrics *f, struct probe *p, struct arena *a,
	const struct index *ix, const struct kube *k, const struct bus *b, bool leading);

#endif
